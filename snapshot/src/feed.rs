//! The bytes of the change feed: what happened, as records that other systems can rely on.
//!
//! It owns the format of changes and of the blocks that store them (docs/internals/feed-format.md), and makes
//! changes from the engine's events. It does not know where blocks are stored or who reads them.
//!
//! **Invariant**: a change names things by public ids only, and its bytes follow from the log
//! alone, so they are the same on every node.

pub mod block;
mod change;
mod fields;
mod from_event;
mod ids;
mod kind;
pub mod record;

pub use change::{By, Change, ChangeError, Owner, Raw, Role, frames};
pub use fields::Value;
pub use from_event::Applied;
pub use from_event::edits::of as edits_of;
pub use holdfast_engine::event::{Position, PositionError};
pub use ids::PublicIds;
pub use kind::{Kind, What};
