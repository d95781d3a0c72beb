//! What the head of a request says about the ARI in its body.

use holdfast_api_types::ari::format::{Encoding, Format};
use holdfast_api_types::problem::Problem;
use holdfast_engine::money::{Currency, iso4217};
use http::{HeaderMap, StatusCode, header};

use super::{CSV, NDJSON};

pub fn format(headers: &HeaderMap) -> Result<Format, Problem> {
    let found = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let essence = found.unwrap_or_default().split(';').next().unwrap_or_default().trim();
    match essence.to_ascii_lowercase().as_str() {
        NDJSON => Ok(Format::Ndjson),
        CSV => Ok(Format::Csv),
        _ => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.media_type",
            "Send lines as `Content-Type: application/x-ndjson` or `text/csv`.",
        )),
    }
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
