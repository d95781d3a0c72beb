//! A hotel's availability, rates and inventory (ARI): lines in bulk, edits of the calendar, and
//! reading it all back.

mod edit;
mod error;
mod lines;
mod read;
mod rows;
mod steps;
mod undo;
mod warnings;
mod write;

pub use self::error::{CalendarError, UnusedValue};
pub use self::lines::{Source, submit};
pub use self::read::CellPlace;
pub use self::rows::{Row, Stored};
pub use self::warnings::{Shortage, Warning, overbooks};
