//! The records of a job. A change of their layout needs a new [`Row::VERSION`].
//!
//! **Invariant:** every line before a job's position is either counted or unsettled, and
//! [`Outcomes`] has one outcome for each unsettled line that was sent.

use bincode::{Decode, Encode};
use holdfast_api_types::ari::format::{Bounds, Encoding, Format, Numbering, Options};
use holdfast_api_types::ari::{Counts, DateOrder, PriceChange};
use holdfast_api_types::import::{CellChange, Failure, FileType, LineError, Status};
use holdfast_api_types::language::Language;
use holdfast_api_types::limits::IMPORT_BYTES_MAX;
use holdfast_engine::Principal;
use holdfast_engine::ari::LineOutcome;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{HotelId, ImportId, PartnerId};
use holdfast_engine::money::{Amount, Currency};

use crate::imports::files::File;
use crate::imports::stored::Json;
use crate::origin::Origin;
use crate::registry::{Row, Table};

/// Has the id of its file.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Job {
    pub hotel: HotelId,
    pub partner: PartnerId,
    /// Whose quotas it counts towards.
    pub share: PartnerId,
    pub principal: Principal,
    pub origin: Option<Origin>,
    pub file: File,
    pub file_type: Json<FileType>,
    pub reading: Reading,
    pub dry_run: bool,
    /// The language of its report.
    pub language: Json<Language>,
    pub created_ms: LogTimeMs,
    /// Rises with every write, so that a runner notices another. 0 until it starts.
    pub step: u64,
    pub progress: Progress,
    pub end: Option<End>,
}

/// What a sender says about its file.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Reading {
    encoding: String,
    currency: Option<Currency>,
    dates: Json<Option<DateOrder>>,
}

#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct Progress {
    pub bytes_read: u64,
    pub counts: Json<Counts>,
    /// The lines of the last step, in order.
    pub unsettled: Vec<Unsettled>,
}

/// A line that is not counted yet.
#[derive(Debug, Clone, Encode, Decode)]
pub enum Unsettled {
    /// With its lowest and its highest price.
    Sent {
        line: u64,
        prices: Option<(Currency, [Amount; 2])>,
    },
    Refused(Json<LineError>),
    /// Sent with a suspect price. Needs [`holdfast_engine::Feature::CalendarHistory`].
    Suspect {
        line: u64,
        prices: Option<(Currency, [Amount; 2])>,
        change: PriceChange,
    },
}

#[derive(Debug, Clone, Encode, Decode)]
pub struct End {
    pub at_ms: LogTimeMs,
    pub failure: Json<Option<Failure>>,
    pub report: Report,
}

/// The rows of a report, without its header.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Report {
    pub file: File,
    pub is_truncated: bool,
    /// The values that a dry run would change, listed or not.
    pub changes: u64,
}

/// What became of the lines of the last step. The engine writes it.
#[derive(Debug, Default, Encode, Decode)]
pub struct Outcomes(pub Vec<LineOutcome>);

/// A hundred errors. Only the first page outlives the run, and only it lists changes.
#[derive(Debug, Default, Encode, Decode)]
pub struct Page {
    pub errors: Json<Vec<LineError>>,
    pub changes: Json<Vec<CellChange>>,
}

impl Row for Job {
    type Id = ImportId;
    const TABLE: Table = Table::Imports;
}

impl Row for Outcomes {
    type Id = ImportId;
    const TABLE: Table = Table::ImportOutcomes;
}

impl Row for Page {
    type Id = u128;
    const TABLE: Table = Table::ImportErrors;
}

impl Page {
    /// The number goes into the bits of the Raft group, which all jobs of a registry share.
    pub fn id(job: u128, number: usize) -> u128 {
        job ^ number as u128
    }
}

impl Reading {
    /// `None` if `encoding` is no supported `Content-Encoding`.
    pub fn new(
        encoding: &str,
        currency: Option<Currency>,
        dates: Option<DateOrder>,
    ) -> Option<Self> {
        Encoding::named(encoding)?;
        Some(Self { encoding: encoding.trim().to_ascii_lowercase(), currency, dates: Json(dates) })
    }
}

impl Job {
    pub fn status(&self) -> Status {
        match &self.end {
            None if self.step == 0 => Status::Pending,
            None => Status::Running,
            Some(end) if end.failure.0.is_some() => Status::Failed,
            Some(_) => Status::Done,
        }
    }

    pub fn options(&self) -> Options {
        Options {
            format: match self.file_type.0 {
                FileType::Csv => Format::Csv,
                FileType::Json => Format::JsonArray,
                FileType::Ndjson => Format::Ndjson,
            },
            encoding: Encoding::named(&self.reading.encoding).unwrap_or_default(),
            currency: self.reading.currency,
            dates: self.reading.dates.0,
            numbering: Numbering::ByCaller,
            bounds: Bounds { stream_bytes: IMPORT_BYTES_MAX, ..Bounds::default() },
            ..Options::default()
        }
    }
}
