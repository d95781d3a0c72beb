//! Imports of files: jobs, their errors and changes, and presigned uploads.
//!
//! Jobs store some of these types as JSON, so a new field of those needs a default.

mod file_type;
mod understood;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

pub use self::file_type::FileType;
use crate::ari::{Counts, Refusal};
use crate::check::Check;
use crate::language::Language;
use crate::limits::IMPORT_BYTES_MAX;
use crate::problem::{Problem, translate};

pub use understood::{
    ColumnMeaning, PreviewCell, PreviewRow, Question, SheetView, SkippedRow, Understood,
    UnderstoodColumn,
};

/// A file that was uploaded before.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(as = ImportObject)]
#[serde(deny_unknown_fields)]
pub struct ObjectBody {
    pub object: String,
}

/// The file that will be uploaded.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UploadBody {
    /// Its media type.
    #[serde(deserialize_with = "file_type::of_any_media_type")]
    pub content_type: FileType,
    pub bytes: u64,
}

impl UploadBody {
    pub fn check(self) -> Result<Self, Problem> {
        Check::one(|check| check.range("/bytes", self.bytes, 1..=IMPORT_BYTES_MAX)).map(|_| self)
    }

    /// What makes two such requests the same.
    pub fn meaning(&self) -> (&'static str, u64) {
        (self.content_type.media_type(), self.bytes)
    }
}

/// A presigned upload.
#[derive(Debug, Serialize, ToSchema)]
pub struct UploadView {
    pub object: String,
    /// The request that sends the file.
    pub upload: UploadTarget,
    /// Until when the file can surely be sent and imported. Begin to send it at once.
    pub expires_at: String,
}

/// A request whose body is the file. It needs no `Authorization`.
#[derive(Debug, Serialize, ToSchema)]
pub struct UploadTarget {
    pub method: &'static str,
    /// Keep it secret: whoever has it can replace the file.
    pub url: String,
    /// The headers to send.
    pub headers: BTreeMap<String, String>,
}

impl UploadTarget {
    pub fn put(url: String, file: UploadBody) -> Self {
        Self::of_type(url, file.content_type.media_type())
    }

    pub fn of_type(url: String, media_type: &str) -> Self {
        let headers = [("Content-Type".to_owned(), media_type.to_owned())];
        Self { method: "PUT", url, headers: headers.into() }
    }
}

/// `done`: every line was read, though some may be rejected. `failed`: it stopped before the end of
/// the file; the lines that it counts as applied stay applied.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
#[schema(as = ImportStatus)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    Pending,
    Running,
    Done,
    Failed,
}

/// An import at the moment it was accepted.
#[derive(Debug, Serialize, ToSchema)]
pub struct ImportAccepted {
    pub id: String,
    pub status: Status,
}

/// An import in a list.
#[derive(Debug, Serialize, ToSchema)]
pub struct ImportSummary {
    pub id: String,
    pub status: Status,
    /// Whether it only says what would happen.
    pub dry_run: bool,
    pub created_at: String,
    /// The lines so far, by status.
    pub counts: Counts,
}

/// An import.
#[derive(Debug, Serialize, ToSchema)]
pub struct ImportView {
    pub id: String,
    pub hotel_id: String,
    pub status: Status,
    /// Whether it only says what would happen.
    pub dry_run: bool,
    /// Whether it writes nothing unless it can write every line.
    pub all_or_none: bool,
    /// How its table was read, once all of it has been looked at; also if it was refused. Absent for
    /// JSON.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub understood: Option<Understood>,
    pub created_at: String,
    /// When it was done or failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = DateTime)]
    pub ended_at: Option<String>,
    /// How far it has come.
    pub progress: ProgressView,
    /// The lines so far, by status.
    pub counts: Counts,
    /// The first hundred rejected lines.
    pub errors: Vec<LineError>,
    /// The first rows that look like mistakes, or that say something which was not used.
    #[schema(max_items = 40)]
    pub warnings: Vec<LineError>,
    /// Why it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<Failure>,
    /// After a dry run: how many values would change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes_total: Option<u64>,
    /// After a dry run: the first hundred of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<Vec<CellChange>>,
    /// Once it has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub report: Option<ReportView>,
}

impl ImportView {
    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        self.errors = self.errors.into_iter().map(|error| error.in_language(language)).collect();
        self.warnings = self.warnings.into_iter().map(|it| it.in_language(language)).collect();
        for question in self.understood.iter_mut().flat_map(|it| &mut it.questions) {
            question.cause = question.cause.take().map(|it| it.in_language(language));
        }
        if let Some(Failure { code, detail }) = &mut self.failure {
            translate::stored_detail(language, code, "", detail);
        }
        self
    }
}

/// How much of a file was read.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = ImportProgress)]
pub struct ProgressView {
    /// The size of the file.
    pub bytes: u64,
    /// Rises in steps of 1 MiB.
    pub bytes_read: u64,
}

/// The report of an import.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = ImportReport)]
pub struct ReportView {
    /// The path to download it from.
    pub url: String,
    /// Whether there were more errors or changes than a report holds.
    pub truncated: bool,
    /// When import and report are forgotten; earlier if many newer ones follow.
    pub expires_at: String,
}

/// A line that was rejected, or that has a warning.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportError)]
pub struct LineError {
    /// From 1: the row in a spreadsheet, the line in an editor, or the item of a JSON array.
    pub line: u64,
    /// In CSV: the column at fault, from 1, if it is only one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub column: Option<usize>,
    pub code: String,
    pub pointer: String,
    pub detail: String,
}

impl LineError {
    pub fn of(line: u64, Refusal { code, pointer, detail, column, .. }: Refusal) -> Self {
        Self { line, column, code, pointer, detail }
    }

    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        translate::stored_detail(language, &self.code, &self.pointer, &mut self.detail);
        self
    }
}

/// Why an import stopped before the end of its file.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportFailure)]
pub struct Failure {
    pub code: String,
    pub detail: String,
}

impl<P: Into<Problem>> From<P> for Failure {
    fn from(problem: P) -> Self {
        let problem = problem.into();
        Self { code: problem.code.clone(), detail: problem.detail.clone() }
    }
}

/// One value of one night that the whole file would change.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportChange)]
pub struct CellChange {
    pub room_type: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_plan: Option<String>,
    pub night: String,
    /// Such as `allotment`, `price_minor` or `min_stay_arrival`.
    pub field: String,
    /// The value now; `null` if none is set, `lifted` if the plan's default is cancelled.
    pub before: Value,
    /// The value after the import.
    pub after: Value,
}
