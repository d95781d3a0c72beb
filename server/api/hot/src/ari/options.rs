//! What the head of a request says about the ARI in its body.

use std::collections::BTreeMap;

use holdfast_api_types::ari::format::limits::{COLUMNS_LISTED_MAX, LABEL_BYTES_MAX};
use holdfast_api_types::ari::format::{Charset, Choices, Encoding, Format};
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::money::{Currency, iso4217};
use holdfast_workbooks::XLSX;
use http::{HeaderMap, StatusCode, header};

use super::{CSV, NDJSON};

/// The media types of tables. Their first bytes say whether they are text or a workbook.
const TABLES: [&str; 8] = [
    CSV,
    "text/plain",
    "text/tab-separated-values",
    XLSX,
    "application/vnd.ms-excel",
    "application/vnd.ms-excel.sheet.macroenabled.12",
    "application/vnd.oasis.opendocument.spreadsheet",
    "application/octet-stream",
];

fn content_type(headers: &HeaderMap) -> &str {
    headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

pub fn format(headers: &HeaderMap) -> Result<Format, Problem> {
    let essence = content_type(headers).split(';').next().unwrap_or_default().trim();
    match essence.to_ascii_lowercase().as_str() {
        NDJSON => Ok(Format::Ndjson),
        other if TABLES.contains(&other) => Ok(Format::Csv),
        _ => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.media_type",
            "Send lines as `Content-Type: application/x-ndjson` or `text/csv`.",
        )),
    }
}

/// The `charset` of the content type. Libraries label any text as ISO 8859-1 or ASCII by default,
/// so those say nothing.
pub fn charset(headers: &HeaderMap) -> Option<Charset> {
    let mut parameters = content_type(headers).split(';').filter_map(|it| it.split_once('='));
    let (_, label) = parameters.find(|(name, _)| name.trim().eq_ignore_ascii_case("charset"))?;
    let charset = Charset::named(label.trim().trim_matches('"'));
    charset.filter(|it| *it != Charset::Windows1252 || label.contains("1252"))
}

/// The parameter `columns`.
pub fn columns(choices: &[String]) -> Result<BTreeMap<String, String>, Problem> {
    let mut columns = BTreeMap::new();
    for text in choices {
        let pair = text.rsplit_once([':', '=']).filter(|(heading, meaning)| {
            (1..=LABEL_BYTES_MAX).contains(&heading.len()) && Choices::is_meaning(meaning)
        });
        let is_new = pair.is_some_and(|(heading, meaning)| {
            columns.insert(heading.to_owned(), meaning.to_owned()).is_none()
        });
        if !is_new || columns.len() > COLUMNS_LISTED_MAX {
            let detail = message!(
                "must be `Heading:field` or `Heading:ignore`, for at most {most} different \
                 headings; the fields are `{names}`",
                most = COLUMNS_LISTED_MAX,
                names = Choices::fields().collect::<Vec<_>>().join("`, `")
            );
            return Err(Problem::field("?columns", "field.invalid", detail));
        }
    }
    Ok(columns)
}

pub fn encoding(headers: &HeaderMap) -> Result<Encoding, Problem> {
    let mut values = headers.get_all(header::CONTENT_ENCODING).iter();
    let Some(first) = values.next() else { return Ok(Encoding::Identity) };
    let only = first.to_str().ok().filter(|_| values.next().is_none());
    only.and_then(Encoding::named).ok_or_else(|| {
        Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.content_encoding",
            "Bulk streams support only `Content-Encoding: gzip`, `zstd` or none.",
        )
    })
}

/// The parameter `currency`.
pub fn currency(code: Option<&str>) -> Result<Option<Currency>, Problem> {
    let detail = "must be an ISO 4217 code such as `THB`";
    let unknown = || Problem::field("?currency", "currency.unknown", detail);
    code.map(|code| iso4217::find(code).ok_or_else(unknown)).transpose()
}
