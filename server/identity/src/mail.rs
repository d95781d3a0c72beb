//! The mails about accounts, in Thai and English, as messages in UTF-8 (RFC 5322, RFC 6532).
//!
//! **Invariant:** of all that a client has written, only a checked address is in a header.

use holdfast_app::email::with_ascii_domain;
use holdfast_engine::codec::{Decode, Encode};
use jiff::Timestamp;

use crate::users::Language::{self, English, Thai};

/// A mail with a token, or with the id of what it is about.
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
    WebhookDisabled,
}

/// A mail in words. The layout is stored, encrypted, while it waits to be sent.
#[derive(Encode, Decode)]
pub struct Written {
    pub to: String,
    pub language: Language,
    pub subject: String,
    pub text: String,
    pub token: String,
    pub closing: String,
}

/// The milliseconds since 1970 in the id of a mail.
pub const fn written_ms(id: u128) -> u64 {
    (id >> 80) as u64
}

impl Mail<'_> {
    pub fn written(&self) -> Written {
        let (subject, text) = self.words();
        let (to, token, closing) = (self.to.into(), self.token.into(), self.closing().into());
        Written { to, language: self.language, subject: subject.into(), text, token, closing }
    }

    const fn closing(&self) -> &'static str {
        match (self.kind, self.language) {
            (Kind::WebhookDisabled, English) => {
                "Read its delivery log, repair the receiver, and set the status to \"active\".\n\
                 It then continues with the first undelivered event, if that is still kept."
            }
            (Kind::WebhookDisabled, Thai) => {
                "โปรดดูบันทึกการส่ง แก้ไขระบบปลายทาง แล้วตั้งสถานะเป็น \"active\"\n\
                 ระบบจะส่งต่อจากเหตุการณ์แรกที่ยังส่งไม่สำเร็จ หากยังเก็บเหตุการณ์นั้นอยู่"
            }
            (_, English) => "If you did not expect this mail, do not use the token.",
            (_, Thai) => "หากคุณไม่ได้เป็นผู้ขอ โปรดอย่าใช้รหัสนี้",
        }
    }

    pub fn message(&self) -> String {
        let (id, Written { to, language, subject, text, token, closing }) =
            (self.id, self.written());
        let to = with_ascii_domain(&to);
        let language = if language == Thai { "th" } else { "en" };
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
            (Kind::WebhookDisabled, English) => (
                "A webhook was disabled",
                "This webhook has failed for three days, or has answered 410 Gone.\n\
                 No more events are sent to it:"
                    .into(),
            ),
            (Kind::WebhookDisabled, Thai) => (
                "เว็บฮุกถูกปิดใช้งาน",
                "เว็บฮุกนี้ส่งไม่สำเร็จติดต่อกัน 3 วัน หรือปลายทางตอบ 410 Gone\nระบบจึงหยุดส่งเหตุการณ์:".into(),
            ),
        }
    }
}
