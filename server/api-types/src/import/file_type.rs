//! Which reader a file needs: by its media type or its name, and then by its first bytes.
//!
//! **Invariant:** there are only the three types that released builds store. Every table, also a
//! workbook, is [`FileType::Csv`], and the job tells the kinds of tables apart by their content.

use std::borrow::Cow;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{ObjectBuilder, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

use crate::ari::format::csv::BYTE_ORDER_MARK;

/// The format of a file: a table, one JSON array of lines, or one JSON object per line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileType {
    #[serde(rename = "text/csv")]
    Csv,
    #[serde(rename = "application/json")]
    Json,
    #[serde(rename = "application/x-ndjson")]
    Ndjson,
}

const NAMED_MEDIA_TYPES: [&str; 3] =
    [FileType::Csv.media_type(), FileType::Json.media_type(), FileType::Ndjson.media_type()];

/// What browsers, operating systems and tools call a table, or a file that they do not know.
const GENERAL_MEDIA_TYPES: [&str; 20] = [
    "application/csv",
    "application/excel",
    "application/jsonl",
    "application/msexcel",
    "application/octet-stream",
    "application/vnd.ms-excel",
    "application/vnd.ms-excel.sheet.macroenabled.12",
    "application/vnd.oasis.opendocument.spreadsheet",
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    "application/x-csv",
    "application/x-excel",
    "application/x-msexcel",
    // What curl sends with `--data-binary`.
    "application/x-www-form-urlencoded",
    "application/zip",
    "binary/octet-stream",
    "text/comma-separated-values",
    "text/plain",
    "text/tab-separated-values",
    "text/tsv",
    "text/x-csv",
];

impl FileType {
    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Csv => "text/csv",
            Self::Json => "application/json",
            Self::Ndjson => "application/x-ndjson",
        }
    }

    /// By a `Content-Type` that is exactly that of one format.
    pub fn named_by(media_type: &str) -> Option<Self> {
        let mut all = [Self::Csv, Self::Json, Self::Ndjson].into_iter();
        all.find(|it| has_essence(media_type, it.media_type()))
    }

    /// By any `Content-Type` under which such a file is sent. A `charset` is ignored, because many
    /// clients add one without looking at the file.
    pub fn of_media_type(media_type: &str) -> Option<Self> {
        let is_general = GENERAL_MEDIA_TYPES.iter().any(|it| has_essence(media_type, it));
        Self::named_by(media_type).or(is_general.then_some(Self::Csv))
    }

    pub fn of_file_name(name: &str) -> Option<Self> {
        match name.rsplit_once('.')?.1.to_ascii_lowercase().as_str() {
            "csv" | "tsv" | "tab" | "txt" | "xlsx" | "xlsm" | "xls" | "ods" | "fods" => {
                Some(Self::Csv)
            }
            "json" => Some(Self::Json),
            "ndjson" | "jsonl" => Some(Self::Ndjson),
            _ => None,
        }
    }

    /// The type of a file that was sent as this one, and begins with `start`.
    #[must_use]
    pub fn corrected_by(self, start: &[u8]) -> Self {
        let text = start.strip_prefix(BYTE_ORDER_MARK.as_bytes()).unwrap_or(start);
        let mut symbols = text.iter().copied().filter(|byte| !byte.is_ascii_whitespace());
        match (self, symbols.next(), symbols.next()) {
            (Self::Csv, Some(b'{'), Some(b'"')) => Self::Ndjson,
            (Self::Csv, Some(b'['), Some(b'{')) => Self::Json,
            _ => self,
        }
    }
}

impl PartialSchema for FileType {
    fn schema() -> RefOr<Schema> {
        let description = "The media type of a file, whose parameters are ignored";
        let media_types = NAMED_MEDIA_TYPES.into_iter().chain(GENERAL_MEDIA_TYPES);
        let schema = ObjectBuilder::new().schema_type(Type::String).enum_values(Some(media_types));
        schema.description(Some(description)).into()
    }
}

impl ToSchema for FileType {
    fn name() -> Cow<'static, str> {
        Cow::Borrowed("ImportFileType")
    }
}

fn has_essence(media_type: &str, essence: &str) -> bool {
    media_type.split(';').next().is_some_and(|it| it.trim().eq_ignore_ascii_case(essence))
}

pub(super) fn of_any_media_type<'de, D: Deserializer<'de>>(input: D) -> Result<FileType, D::Error> {
    let text = String::deserialize(input)?;
    FileType::of_media_type(&text).ok_or_else(|| Error::unknown_variant(&text, &NAMED_MEDIA_TYPES))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_general_media_type_leaves_the_decision_to_the_content() {
        for (media_type, start, wanted) in [
            ("Text/CSV; charset=ISO-8859-1", "room_type,from", Some(FileType::Csv)),
            ("application/vnd.ms-excel", "[Draft] rates", Some(FileType::Csv)),
            ("text/plain", "\u{feff} [\n  {\n", Some(FileType::Json)),
            ("application/octet-stream", "{ \"from\":", Some(FileType::Ndjson)),
            ("application/x-ndjson", "[{", Some(FileType::Ndjson)),
            ("application/pdf", "%PDF", None),
        ] {
            let declared = FileType::of_media_type(media_type);
            assert_eq!(declared.map(|it| it.corrected_by(start.as_bytes())), wanted, "{start}");
        }
    }
}
