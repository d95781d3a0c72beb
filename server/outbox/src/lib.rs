//! What Holdfast sends without being asked: partners' webhooks (`docs/guides/webhooks.md`, ADR 0043),
//! mail (`docs/operating/mail.md`, ADR 0044), and events for SQS and EventBridge (`docs/guides/events.md`, ADR 0061).
//!
//! The leader follows the change feed and sends; what it has sent is in the log, so the next
//! leader continues. **Invariant:** no request waits for a receiver, and without a webhook, a
//! target or a sender's address the feed is not read.

mod dial;
mod error;
pub mod limits;
pub mod mail;
pub mod publish;
mod tls;
mod webhooks;

pub use self::mail::Mailer;
pub use self::webhooks::Webhooks;
