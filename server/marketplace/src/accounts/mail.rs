//! The mails about accounts, in Thai and English, as messages in UTF-8 (RFC 5322, RFC 6532).
//!
//! **Invariant:** of all that a client has written, only a checked address is in a header.

use holdfast_api_types::email::with_ascii_domain;
use holdfast_api_types::language::Language;
use holdfast_api_types::message;
use holdfast_engine::codec::{Decode, Encode};
use jiff::Timestamp;

use crate::mail::page::page_for_token;
use crate::mail::words::Words;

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
    FirstAdmin,
    Invitation {
        organisation: &'a str,
    },
    /// From an organisation whose name no admin has approved.
    UnapprovedInvitation,
    /// To the former address of an account.
    AddressChanged,
    WebhookDisabled,
    Booking,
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
        let to = self.to.into();
        let token = self.token.into();
        let closing = self.closing().into();
        Written { to, language: self.language, subject: subject.into(), text, token, closing }
    }

    fn t(&self, english: &'static str) -> &'static str {
        self.language.text_in("mail", english)
    }

    fn closing(&self) -> &'static str {
        match self.kind {
            Kind::WebhookDisabled => self.t(
                "Read its delivery log, repair the receiver, and set the status to \"active\".\n\
                 It then continues with the first undelivered event, if that is still kept.",
            ),
            Kind::AddressChanged => {
                self.t("If you did not expect this, contact the marketplace at once.")
            }
            _ => self.t("If you did not expect this mail, do not use the token."),
        }
    }

    /// With a link to the pages, if `site` says where they are.
    pub fn message(&self, site: Option<&str>) -> String {
        let id = self.id;
        let Written { to, subject, text, token, closing, .. } = self.written();
        let to = with_ascii_domain(&to);
        let language = self.language.tag();
        let date = Timestamp::from_millisecond(written_ms(id).cast_signed()).unwrap_or_default();
        let date = date.strftime("%a, %d %b %Y %H:%M:%S +0000");
        let link = site.zip(page_for_token(Words(self.language), &token));
        let link = link.map(|(site, (label, path))| format!("{label}: {site}{path}\n\n"));
        let link = link.unwrap_or_default();
        let message = format!(
            "From: Holdfast <no-reply@localhost>\nTo: {to}\nSubject: {subject}\nDate: {date}\n\
             Message-ID: <{id:032x}@localhost>\nMIME-Version: 1.0\n\
             Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\
             Content-Language: {language}\nAuto-Submitted: auto-generated\n\n\
             {text}\n\n{token}\n\n{link}{closing}\n"
        );
        message.replace('\n', "\r\n")
    }

    /// The subject, and the text before the token.
    fn words(&self) -> (&'static str, String) {
        match self.kind {
            Kind::Verification => (
                self.t("Verify your e-mail address"),
                self.t("Use this token within 7 days to verify your address:").into(),
            ),
            Kind::FirstAdmin => (
                self.t("Your marketplace is running"),
                self.t("You are its first admin. Set your password within 7 days with this token:")
                    .into(),
            ),
            Kind::Booking => (
                self.t("Your booking"),
                self.t("Use this token within a day to open your booking:").into(),
            ),
            Kind::Reset => (
                self.t("Reset your password"),
                self.t("Use this token within an hour to set a new password:").into(),
            ),
            Kind::Invitation { organisation } => {
                let text = message!(
                    "You are invited to {organisation}.\nAccept within 7 days with this token:",
                    organisation
                );
                (self.t("An invitation to join an organisation"), text.in_language(self.language))
            }
            Kind::UnapprovedInvitation => (
                self.t("An invitation to join an organisation"),
                self.t("You are invited to an organisation that is not approved.\n\
                     Accept within 7 days with this token:")
                    .into(),
            ),
            Kind::AddressChanged => (
                self.t("Security notice"),
                self.t("Your account now has another e-mail address.").into(),
            ),
            Kind::WebhookDisabled => {
                let text = self
                    .t("This webhook has failed for three days, or has answered 410 Gone.\n\
                     No more events are sent to it:");
                (self.t("A webhook was disabled"), text.into())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_of_a_mail_names_its_language() {
        let to = "ann@example.com";
        let mail = Mail { id: 1, to, language: Language::Th, kind: Kind::Reset, token: "hfp_1" };
        assert!(mail.message(None).contains("\r\nContent-Language: th\r\n"));
    }
}
