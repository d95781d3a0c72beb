//! Mail through the API of Amazon SES, which takes the credentials of a role.
//!
//! Its outcomes are those of an SMTP session. **Invariant:** an error has the name of SES's error
//! but not its text, which may quote an address.

use std::io;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use holdfast_blobs::aws::{self, Client};
use lettre::Message;
use serde_json::json;
use tokio::sync::OnceCell;

use super::refusal;
use super::smtp::{Error, Stage};

const SEND_EMAIL: &str = "/v2/email/outbound-emails";
/// The status with which SES refuses a mail over SMTP.
const REJECTED: u16 = 554;

/// Reads the environment at its first mail.
#[derive(Default)]
pub struct Ses(OnceCell<Client>);

impl Ses {
    pub async fn send(&self, message: &Message, stage: &mut Stage) -> Result<(), Error> {
        let bytes = message.formatted();
        // Bodies are encoded, so only an address is not ASCII.
        if !bytes.is_ascii() {
            return Err(Error::Address);
        }
        let client = self.0.get_or_try_init(|| async { Client::from_env(aws::SES, None) }).await;
        let client = client.map_err(|error| io::Error::other(format!("{error:#}")))?;
        let envelope = message.envelope();
        let to: Vec<String> = envelope.to().iter().map(ToString::to_string).collect();
        // SES takes the sender, with its name, from the message.
        let input = json!({
            "Destination": {"ToAddresses": to},
            "Content": {"Raw": {"Data": STANDARD.encode(bytes)}},
        });
        let Err(error) = client.call(SEND_EMAIL, &input).await else { return Ok(()) };
        let error = meaning(error, &envelope.from().map(ToString::to_string).unwrap_or_default());
        if matches!(error, Error::Status(_)) {
            *stage = Stage::Mail;
        }
        Err(error)
    }
}

/// Only a refusal that is known to be about one mail gives it up.
fn meaning(error: aws::Error, sender: &str) -> Error {
    match error {
        aws::Error::Refused { status, code, .. } if status.is_server_error() => {
            io::Error::other(format!("SES answered {code} ({status})")).into()
        }
        aws::Error::Refused { status, code, message } => match code.as_str() {
            "MessageRejected" | "BadRequestException" => refusal::of_account(&message, sender)
                .map_or(Error::Status(REJECTED), |why| Error::Account(why.to_owned())),
            _ => Error::Account(format!("SES answered {code} ({status})")),
        },
        aws::Error::Failed(error) => io::Error::other(format!("{error:#}")).into(),
    }
}

#[cfg(test)]
mod tests {
    use http::StatusCode;

    use super::*;

    #[test]
    fn only_an_error_about_one_mail_gives_it_up() {
        let unverified = |address| {
            format!("Email address is not verified. These failed the check in region X: {address}")
        };
        let of_sender = unverified("desk@example.com");
        let of_guest = unverified("ann@example.com");
        for (status, code, message, expected) in [
            (400, "MessageRejected", "Email contains a virus", "mail"),
            (400, "MessageRejected", of_guest.as_str(), "mail"),
            (400, "BadRequestException", "Illegal address", "mail"),
            (400, "MessageRejected", of_sender.as_str(), "account"),
            (400, "MessageRejected", "Sending paused for this account.", "account"),
            (429, "TooManyRequestsException", "", "account"),
            (400, "LimitExceededException", "", "account"),
            (400, "AccountSuspendedException", "", "account"),
            (400, "SendingPausedException", "", "account"),
            (400, "MailFromDomainNotVerifiedException", "", "account"),
            (404, "NotFoundException", "", "account"),
            (403, "AccessDeniedException", "not on identity/ann@example.com", "account"),
            (503, "ServiceUnavailable", "", "later"),
        ] {
            let status = StatusCode::from_u16(status).unwrap();
            let error = aws::Error::Refused { status, code: code.into(), message: message.into() };
            let error = meaning(error, "desk@example.com");
            assert!(!error.to_string().contains('@'), "{error}");
            let found = match error {
                Error::Status(REJECTED) => "mail",
                Error::Account(_) => "account",
                _ => "later",
            };
            assert_eq!(found, expected, "{code}: {message}");
        }
    }
}
