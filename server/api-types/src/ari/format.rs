//! The formats of availability, rates and inventory (ARI): from bytes to the engine's lines, and
//! back (`docs/guides/ari.md`).
//!
//! It does no I/O and never waits, so streams, import jobs and the command line share it. A
//! [`Decoder`] makes lines of bytes, [`Names`] resolves their ids, and a [`Tally`] words and counts
//! their results. A stored file passes a [`Survey`] first. An [`Export`] or a [`Digest`] reads a
//! [`Selection`] back.

pub mod csv;
mod decoder;
mod digest;
mod export;
mod inflate;
mod json;
pub mod limits;
mod names;
mod options;
mod split;
mod stored;
mod survey;
mod tally;

pub use self::decoder::{Decoder, Parsed, Step};
pub use self::digest::Digest;
pub use self::export::Export;
pub use self::inflate::Encoding;
pub use self::names::{Names, Resolved, Row};
pub use self::options::{Bounds, Format, Numbering, Options};
pub use self::stored::{Calendar, Selection};
pub use self::survey::{Survey, SurveyStep};
pub use self::tally::Tally;
