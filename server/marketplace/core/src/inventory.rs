//! A hotel's availability, rates and inventory (ARI): lines in bulk, edits of the calendar, and
//! reading it all back.

pub mod columns;
mod edit;
mod lines;
mod read;
mod steps;
mod undo;
mod warnings;
mod write;

pub use holdfast_api_types::calendar::rows::{Row, Stored};
pub use holdfast_api_types::error::calendar::{CalendarError, Shortage, UnusedValue, Warning};

pub use self::lines::{Source, submit};
pub use self::warnings::shortage_after;
pub use self::write::first_refusal;
