//! What Holdfast sends without being asked: partners' webhooks (`docs/webhooks.md`, ADR 0043).
//!
//! The leader follows the change feed and sends; what it has sent is in the registry, so the next
//! leader continues. **Invariant:** no request waits for a receiver, and without a webhook the feed
//! is not read.

mod dial;
pub mod limits;
mod webhooks;

pub use self::webhooks::Webhooks;
