//! What the bulk stream answers: a result a line, a summary, and how far a source has come.
//!
//! It owns the outside words for what became of a line. Why one was rejected is [`super::Refusal`]'s.

use holdfast_engine::ari::LineOutcome;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{PriceRange, Refusal};
use crate::import::LineError;
use crate::json::push_line;
use crate::language::{Language, Message};
use crate::problem::translate;

/// A line of the reply: one result for each line of the request, in order, then a summary.
#[derive(ToSchema)]
#[schema(as = AriReplyLine)]
#[serde(untagged)]
pub enum ReplyLine {
    Result(LineResult<'static>),
    Summary(Summary),
}

/// The result of one line.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = AriLineResult)]
pub struct LineResult<'a> {
    /// The line's `seq`; absent if the line could not be parsed far enough.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// Position in this request, from 1. Blank lines and the header of CSV count.
    pub line: u64,
    pub status: LineStatus,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// JSON pointer into the line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pointer: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The `detail`, to translate it.
    #[serde(skip)]
    pub message: Option<Message>,
    /// For a rejected row of CSV: its row in a spreadsheet, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub row: Option<u64>,
    /// For a rejected row of CSV: the column at fault, from 1, if it is only one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub column: Option<usize>,
    /// The log position up to which the stream is decided: a read with it as `Min-Engine-Index`
    /// reflects this line and all earlier ones.
    pub index: &'a str,
}

/// The status of one line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = AriLineStatus)]
#[serde(rename_all = "lowercase")]
pub enum LineStatus {
    /// Written to disk.
    Applied,
    /// All values were already set.
    Unchanged,
    /// A later line of the same batch overwrites all its values.
    Superseded,
    /// Its `seq` is not greater than the last one applied.
    Stale,
    Rejected,
}

impl LineStatus {
    /// The status of a line that reached the log, unless the log refused it.
    pub fn of(outcome: LineOutcome) -> Result<Self, Refusal> {
        match outcome {
            LineOutcome::Applied => Ok(Self::Applied),
            LineOutcome::Unchanged => Ok(Self::Unchanged),
            LineOutcome::Superseded => Ok(Self::Superseded),
            LineOutcome::Stale => Ok(Self::Stale),
            LineOutcome::Rejected(refusal) => Err(refusal.into()),
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Applied => "applied",
            Self::Unchanged => "unchanged",
            Self::Superseded => "superseded",
            Self::Stale => "stale",
            Self::Rejected => "rejected",
        }
    }
}

impl<'a> LineResult<'a> {
    /// Rejected, so far without a reason.
    pub fn new(line: u64, seq: Option<u64>, index: &'a str) -> Self {
        Self {
            seq,
            line,
            status: LineStatus::Rejected,
            code: None,
            pointer: None,
            detail: None,
            message: None,
            row: None,
            column: None,
            index,
        }
    }

    /// Appends it as a line of NDJSON. Nearly all results need neither translation nor escapes.
    pub fn push_to(self, text: &mut Vec<u8>, language: Language) {
        let (Some(seq), None) = (self.seq, &self.code) else {
            return push_line(text, &self.in_language(language));
        };
        let mut number = itoa::Buffer::new();
        text.extend_from_slice(br#"{"seq":"#);
        text.extend_from_slice(number.format(seq).as_bytes());
        text.extend_from_slice(br#","line":"#);
        text.extend_from_slice(number.format(self.line).as_bytes());
        text.extend_from_slice(br#","status":""#);
        text.extend_from_slice(self.status.name().as_bytes());
        text.extend_from_slice(br#"","index":""#);
        text.extend_from_slice(self.index.as_bytes());
        text.extend_from_slice(b"\"}\n");
    }

    /// The result with its detail in `language`.
    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        if let Some(code) = &self.code
            && let Some(message) = &self.message
            && let Some(detail) = &mut self.detail
        {
            let pointer = self.pointer.as_deref().unwrap_or_default();
            translate::detail(language, code, pointer, message, detail);
        }
        self
    }
}

/// The last line of the reply.
#[derive(Debug, Clone, Default, Serialize, ToSchema)]
#[schema(as = AriSummary)]
pub struct Summary {
    /// Number of lines by status.
    pub summary: Counts,
}

/// Number of lines by status.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = AriCounts)]
pub struct Counts {
    /// All of them.
    pub lines: u64,
    /// On disk.
    pub applied: u64,
    /// All values were already set.
    pub unchanged: u64,
    /// Overwritten by a later line of the same batch.
    pub superseded: u64,
    /// `seq` not greater than the last one applied.
    pub stale: u64,
    /// Refused.
    pub rejected: u64,
    /// Whether the whole request was read.
    pub complete: bool,
    /// The code of the problem that ended the stream early.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The last `seq` of the source that was processed; continue after it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_seq: Option<u64>,
    /// The lowest and highest accepted price, for each currency.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<PriceRange>,
    /// The first lines that were accepted although they look like mistakes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(max_items = 20)]
    pub warnings: Vec<LineError>,
    /// How many warnings there are, listed or not; absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warnings_total: Option<u64>,
}

impl Counts {
    pub fn translate_warnings(&mut self, language: Language) {
        self.warnings = self.warnings.drain(..).map(|it| it.in_language(language)).collect();
    }

    /// Notes why the stream ended early.
    pub fn broken(&mut self, mut why: Refusal, language: Language) {
        translate::detail(language, &why.code, "", &why.message, &mut why.detail);
        self.code = Some(why.code);
        self.detail = Some(why.detail);
    }

    pub fn by_status(&self) -> [(LineStatus, u64); 5] {
        [
            (LineStatus::Applied, self.applied),
            (LineStatus::Unchanged, self.unchanged),
            (LineStatus::Superseded, self.superseded),
            (LineStatus::Stale, self.stale),
            (LineStatus::Rejected, self.rejected),
        ]
    }

    pub fn count(&mut self, status: LineStatus) {
        self.lines += 1;
        *match status {
            LineStatus::Applied => &mut self.applied,
            LineStatus::Unchanged => &mut self.unchanged,
            LineStatus::Superseded => &mut self.superseded,
            LineStatus::Stale => &mut self.stale,
            LineStatus::Rejected => &mut self.rejected,
        } += 1;
    }
}

/// The position of a source.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = AriSource)]
pub struct SourceView {
    pub source: String,
    /// The last `seq` that was processed; 0 if there is none.
    pub last_seq: u64,
}
