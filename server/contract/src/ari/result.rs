//! What the bulk stream answers: a result a line, a summary, and how far a source has come.
//!
//! It owns the outside words for what became of a line. Why one was rejected is [`super::Refusal`]'s.

use holdfast_engine::ari::LineOutcome;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Refusal;
use crate::language::Language;
use crate::problem::translate;

/// A line of the reply: one result for each line of the request, in order, then a summary.
#[derive(ToSchema)]
#[schema(as = AriReplyLine)]
#[serde(untagged)]
pub enum ReplyLine {
    Result(LineResult),
    Summary(Summary),
}

/// The result of one line.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = AriLineResult)]
pub struct LineResult {
    /// The line's `seq`; absent if the line could not be parsed far enough.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// Position in this request, from 1.
    pub line: u64,
    pub status: LineStatus,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// JSON pointer into the line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pointer: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The log position of the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index: Option<String>,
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

impl LineResult {
    pub fn refused(line: u64, seq: Option<u64>, refusal: Refusal) -> Self {
        Self {
            seq,
            line,
            status: LineStatus::Rejected,
            code: Some(refusal.code),
            pointer: Some(refusal.pointer),
            detail: Some(refusal.detail),
            index: None,
        }
    }

    /// The result with its detail in `language`.
    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        if let (Some(code), Some(detail)) = (&self.code, &mut self.detail) {
            translate::detail(language, code, self.pointer.as_deref().unwrap_or_default(), detail);
        }
        self
    }

    pub fn of(line: u64, seq: u64, outcome: LineOutcome, index: String) -> Self {
        let status = match outcome {
            LineOutcome::Applied => LineStatus::Applied,
            LineOutcome::Unchanged => LineStatus::Unchanged,
            LineOutcome::Superseded => LineStatus::Superseded,
            LineOutcome::Stale => LineStatus::Stale,
            LineOutcome::Rejected(refusal) => {
                return Self::refused(line, Some(seq), refusal.into());
            }
        };
        Self {
            seq: Some(seq),
            line,
            status,
            code: None,
            pointer: None,
            detail: None,
            index: Some(index),
        }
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
#[derive(Debug, Clone, Default, Serialize, ToSchema)]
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
}

impl Counts {
    /// Notes why the stream ended early; `detail` is English.
    pub fn broken(&mut self, code: String, mut detail: String, language: Language) {
        translate::detail(language, &code, "", &mut detail);
        (self.code, self.detail) = (Some(code), Some(detail));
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
