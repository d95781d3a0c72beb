//! Storage: the data structures of the state. One writer changes them while many readers read.
//!
//! They know nothing of hotels. **Invariant**: nothing that a reader may refer to ever moves, and
//! no call takes longer because a structure is large.

mod arena;
mod aside;
mod growth;
mod ids;
pub mod index;
mod marks;
mod pages;
mod postings;
mod queue;
mod slots;
mod sorted;
mod table;

pub(crate) use arena::{Arena, Slot};
pub(crate) use aside::{Aside, Marked};
pub(crate) use growth::growth;
pub(crate) use ids::Ids;
pub(crate) use marks::Marks;
pub(crate) use pages::Pages;
pub(crate) use postings::Postings;
pub(crate) use queue::{Kept, Queue};
pub(crate) use slots::Slots;
pub(crate) use sorted::Sorted;
pub(crate) use table::Table;
