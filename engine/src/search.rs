//! Search: the hotels of an area that can take a stay, with prices.
//!
//! It only reads: no disk, and no lock that a writer holds while it works.

mod area;
mod page;
pub mod places;
mod query;
mod summary;

pub use area::{Area, distance_m};
pub use page::Page;
pub use places::Places;
pub use query::{Comparison, Filters, Found, Named, Payable, Query, Sort};
pub(crate) use summary::Summaries;
