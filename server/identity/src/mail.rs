//! The mails about accounts, in Thai and English, as messages in UTF-8 (RFC 5322, RFC 6532).
//!
//! **Invariant:** of all that a client has written, only a checked address is in a header.

use jiff::Timestamp;

use crate::users::Language::{self, English, Thai};

/// A mail with a token.
pub struct Mail<'a> {
    /// A UUIDv7: it begins with the time.
    pub id: u128,
    pub to: &'a str,
    pub language: Language,
    pub kind: Kind<'a>,
    pub token: &'a str,
}

#[derive(Clone, Copy)]
pub enum Kind<'a> {
    Verification,
    Reset,
    Invitation { organisation: &'a str },
}

/// The milliseconds since 1970 in the id of a mail.
pub const fn written_ms(id: u128) -> u64 {
    (id >> 80) as u64
}

impl Mail<'_> {
    pub fn message(&self) -> String {
        let Self { id, to, token, .. } = *self;
        let (subject, text) = self.words();
        let (language, closing) = match self.language {
            English => ("en", "If you did not expect this mail, do not use the token."),
            Thai => ("th", "หากคุณไม่ได้เป็นผู้ขอ โปรดอย่าใช้รหัสนี้"),
        };
        let date = Timestamp::from_millisecond(written_ms(id).cast_signed()).unwrap_or_default();
        let date = date.strftime("%a, %d %b %Y %H:%M:%S +0000");
        let message = format!(
            "From: Holdfast <no-reply@localhost>\nTo: {to}\nSubject: {subject}\nDate: {date}\n\
             Message-ID: <{id:032x}@localhost>\nMIME-Version: 1.0\n\
             Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\
             Content-Language: {language}\nAuto-Submitted: auto-generated\n\n\
             {text}\n\n{token}\n\n{closing}\n"
        );
        message.replace('\n', "\r\n")
    }

    /// The subject, and the text before the token.
    fn words(&self) -> (&'static str, String) {
        match (self.kind, self.language) {
            (Kind::Verification, English) => (
                "Verify your e-mail address",
                "Use this token within 7 days to verify your address:".into(),
            ),
            (Kind::Verification, Thai) => {
                ("ยืนยันอีเมลของคุณ", "โปรดใช้รหัสนี้เพื่อยืนยันอีเมลของคุณภายใน 7 วัน".into())
            }
            (Kind::Reset, English) => (
                "Reset your password",
                "Use this token within an hour to set a new password:".into(),
            ),
            (Kind::Reset, Thai) => ("ตั้งรหัสผ่านใหม่", "โปรดใช้รหัสนี้เพื่อตั้งรหัสผ่านใหม่ภายใน 1 ชั่วโมง".into()),
            (Kind::Invitation { organisation }, English) => (
                "An invitation to join an organisation",
                format!(
                    "You are invited to {organisation}.\nAccept within 7 days with this token:"
                ),
            ),
            (Kind::Invitation { organisation }, Thai) => (
                "คำเชิญให้เข้าร่วมองค์กร",
                format!("คุณได้รับเชิญให้เข้าร่วม {organisation}\nโปรดใช้รหัสนี้เพื่อตอบรับภายใน 7 วัน"),
            ),
        }
    }
}
