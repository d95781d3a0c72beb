//! What Holdfast sends without being asked: partners' webhooks (`docs/webhooks.md`, ADR 0043), and
//! mail (`docs/mail.md`, ADR 0044).
//!
//! The leader follows the change feed and sends; what it has sent is in the registry, so the next
//! leader continues. **Invariant:** no request waits for a receiver, and without a webhook or a
//! sender's address the feed is not read.

mod dial;
mod error;
pub mod limits;
pub mod mail;
mod tls;
mod webhooks;

pub use self::mail::Mailer;
pub use self::webhooks::Webhooks;
