//! What the survey made of a table, so that its sender can check and correct it.
//!
//! Jobs store it as JSON, so a new field needs a default. Its lists and texts are bounded.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::LineError;
use crate::ari::DateOrder;
use crate::ari::format::Charset;
use crate::typed::DecimalMark;

/// How a text file or a workbook was read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportUnderstood)]
pub struct Understood {
    /// The encoding of the text; absent for a workbook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub charset: Option<Charset>,
    /// What separates the cells; absent for a workbook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 1)]
    pub separator: Option<String>,
    /// The order of day and month; absent if no date needs one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dates: Option<DateOrder>,
    /// The decimal mark; absent if no number shows one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decimal: Option<DecimalMark>,
    /// The sheets of a workbook.
    #[schema(max_items = 256)]
    pub sheets: Vec<SheetView>,
    /// The row of the first header, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub header_row: Option<u64>,
    /// Whether a table has dates, room types, days or parties across its top.
    pub is_grid: bool,
    /// The columns, each heading once. The dates of a grid count as one column.
    #[schema(max_items = 64)]
    pub columns: Vec<UnderstoodColumn>,
    /// The first rows that were skipped, such as titles and totals. Empty rows are not listed.
    #[schema(max_items = 20)]
    pub skipped_rows: Vec<SkippedRow>,
    /// How many rows were skipped, listed or not.
    pub skipped_count: u64,
    /// What is asked, or was answered, about titles, remarks, sheets and rows that overlap.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(max_items = 40)]
    pub questions: Vec<Question>,
    /// In a dry run: the start of each table, with what its cells were taken for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(max_items = 512)]
    pub preview: Vec<PreviewRow>,
    /// A job shows them with those of its prices.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(ignore)]
    pub warnings: Vec<LineError>,
}

impl Understood {
    /// Whether both found the same rows and columns. Released builds store only those.
    pub fn has_layout_of(&self, other: &Self) -> bool {
        let layout = |it: &Self| Self {
            questions: Vec::new(),
            preview: Vec::new(),
            warnings: Vec::new(),
            ..it.clone()
        };
        layout(self) == layout(other)
    }
}

/// Something that has more than one reading. Answer with `columns=subject:answer`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportQuestion)]
pub struct Question {
    /// The start of a title, the name of a sheet or a column, or a word such as `#hidden`.
    #[schema(max_length = 64)]
    pub subject: String,
    /// The answers that it takes.
    #[schema(max_items = 8)]
    pub answers: Vec<String>,
    /// The answer that was used. Without one, nothing is written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 256)]
    pub answer: Option<String>,
    /// Where and why it is asked, until it is answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<LineError>,
}

/// A row of the file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportPreviewRow)]
pub struct PreviewRow {
    /// Its row in its sheet, from 1; 0 for the name of a sheet.
    pub row: u64,
    /// Whether it is a part of a header.
    pub is_header: bool,
    /// Its first cells.
    #[schema(max_items = 14)]
    pub cells: Vec<PreviewCell>,
}

/// A cell of the file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportPreviewCell)]
pub struct PreviewCell {
    /// How it begins.
    #[schema(max_length = 64)]
    pub text: String,
    /// The fields that it gave, separated by spaces; empty if it was not used.
    #[schema(max_length = 128)]
    pub read_as: String,
}

/// A sheet of a workbook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportSheet)]
pub struct SheetView {
    /// The name on its tab.
    #[schema(max_length = 64)]
    pub name: String,
    /// False if it has no table, or if another sheet was chosen.
    pub is_read: bool,
}

/// A column of a table.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportColumn)]
pub struct UnderstoodColumn {
    /// Its position, from 1.
    pub number: usize,
    /// The text by which `columns` can choose its meaning; `#3` for a third column without one.
    #[schema(max_length = 64)]
    pub heading: String,
    /// Its first value; empty if it has none.
    #[schema(max_length = 64)]
    pub sample: String,
    /// What became of it.
    pub meaning: ColumnMeaning,
    /// The field that it was read as.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub field: Option<String>,
    /// If it is asked about: the fields that it most likely means.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(max_items = 8)]
    pub candidates: Vec<String>,
}

/// What became of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportColumnMeaning)]
#[serde(rename_all = "lowercase")]
pub enum ColumnMeaning {
    /// It was read as `field`.
    Field,
    /// It is empty, holds notes, or was chosen to be ignored.
    Ignored,
    /// Nothing is written until its meaning is chosen.
    Asked,
}

/// A row that holds no values.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportSkippedRow)]
pub struct SkippedRow {
    /// Its sheet, in a workbook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub sheet: Option<String>,
    /// Its row in its sheet, from 1.
    pub row: u64,
    /// How it begins.
    #[schema(max_length = 64)]
    pub text: String,
}
