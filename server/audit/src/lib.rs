//! The audit trail: the change feed without personal data, kept for 400 days and searchable.
//!
//! It owns the files, how they follow the feed, and how a node gets what it lacks (docs/operating/audit.md).
//! It knows neither HTTP nor who may read what. **Invariant**: an answer has every matching change
//! once, or says from when on it does.

mod audit;
mod cell;
mod keys;
pub mod limits;
mod peers;
mod query;
mod redact;
mod segment;
mod span;
mod store;

pub use audit::{Audit, Error, Options};
pub use query::{Filter, Found, Order, Query};
pub use redact::redact;
pub use segment::{Damage, Segment};
pub use span::Span;
pub use store::restore;
