//! The formats of availability, rates and inventory (ARI): from bytes to the engine's lines, and
//! back (`docs/guides/ari.md`).
//!
//! It does no I/O and never waits, so streams, import jobs and the command line share it. A
//! [`Decoder`] makes lines of bytes, [`Names`] resolves their ids, and a [`Tally`] words and counts
//! their results. A stored file passes a [`Survey`] first. An [`Export`] or a [`Digest`] reads a
//! [`Selection`] back.
//!
//! ```text
//! a file:    Survey::new(options, &choices, context), until SurveyStep::End(surveyed) or an error;
//!            survey.understood() in either case; then Decoder::surveyed(surveyed)
//! a stream:  Decoder::new(options), or Decoder::with_context(options, &choices, context)
//! an error:  let row = decoder.header().locate(parsed.number, &mut refusal);
//! ```
//!
//! The decoder replaces the names and codes in a table with ids, by the [`Hotels`] of its
//! [`Context`]. So its lines are as strict as JSON, and can be sent on as JSON.

mod charset;
mod choices;
pub mod csv;
mod decoder;
mod digest;
mod export;
mod hotels;
mod inflate;
mod json;
pub mod limits;
mod names;
mod options;
mod records;
mod source;
mod split;
mod stored;
mod survey;
mod tally;

pub use self::charset::Charset;
pub use self::choices::{Choices, Context};
pub use self::decoder::{Decoder, Parsed, Step};
pub use self::digest::Digest;
pub use self::export::Export;
pub use self::hotels::{Codes, Directory, Hotels, RatePlanEntry, RoomTypeEntry, name_key};
pub use self::inflate::Encoding;
pub use self::names::{Names, Resolved, Row};
pub use self::options::{Bounds, Format, Numbering, Options};
pub use self::stored::{Calendar, Selection};
pub use self::survey::{Survey, SurveyStep, Surveyed};
pub use self::tally::Tally;
