//! The audit trail: the change feed without personal data, kept for 400 days and searchable.
//!
//! It owns the files, how they follow the feed, and how a node gets what it lacks (docs/operating/audit.md).
//! Who may read what is decided outside `core/`. **Invariant**: an answer has every matching change
//! once, or says from when on it does.

mod cell;
mod index;
mod keys;
pub mod limits;
pub mod params;
mod peers;
mod query;
mod redact;
mod scrub;
mod segment;
mod span;
mod store;
mod trail;
pub mod values;
pub mod view;

pub use self::index::{Changes, Index, Topic};
pub use self::query::{ChangePage, Filter, Order, Query};
pub use self::redact::redact;
pub use self::segment::{Damage, Segment};
pub use self::span::Span;
pub use self::store::restore;
pub use self::trail::{Audit, Error, Options, PartInBackup};
