//! Inventory: the counters of each room type and night, and the calendars that store them.

mod cell;
mod out_of_order;
mod rows;

pub use cell::Cell;
pub use out_of_order::{Excess, Given, OutOfOrder};
pub use rows::{Page, Row, Rows, Span, StoredPage, Word};
