//! The bulk ARI stream: availability, rates and inventory, with one result per line while the
//! request is still being sent.
//!
//! Reading, applying and answering run concurrently: the lines that have arrived become one
//! command, and its results are sent while the next lines are read. **Invariant:** results are in
//! the order of the lines, and a line is answered only after its command was applied. While a slow
//! client does not read its results, nothing more is read from it.

mod ahead;
mod apply;
mod bounds;
mod inflate;
mod lines;
mod replies;
mod streams;

use axum::extract::{Request, State};
use axum::response::{IntoResponse, Response};
use holdfast_app::ari::Source;
use holdfast_app::{origin, waits};
use holdfast_contract::ari::{Line, ReplyLine, SourceView};
use holdfast_contract::problem::{Document, Problem};
use http::{HeaderMap, HeaderValue, StatusCode, header};
use serde::Deserialize;
use tokio::time::timeout;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use self::apply::{Applier, Terms};
use self::bounds::Bounds;
use self::inflate::Encoding;
use self::lines::LineReader;
use super::arrival::pace_of;
use super::body;
use super::query::Query;
use super::reply::Reply;
use crate::auth::Partner;
use crate::limits::ARI_SOURCE_CHARS_MAX;
use crate::state::AppState;

pub use self::streams::Streams;

/// The only door whose body is a stream.
pub const PATH: &str = "/v1/ari";
const NDJSON: &str = "application/x-ndjson";
const SOURCE_DEFAULT: &str = "default";

pub fn router() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(stream_lines)).routes(routes!(source))
}

/// Options of the stream.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Params {
    /// The stream that the `seq` numbers belong to. Default `default`.
    #[param(example = "pms-1")]
    source: Option<String>,
    /// Stop at the first rejected line. This is slower, because each line becomes a separate
    /// command.
    #[serde(default)]
    stop_on_error: bool,
}

/// Write availability, rates and inventory
///
/// Send one JSON object per line (`application/x-ndjson`, optionally gzip), any number of lines.
/// Each line gets a result line as soon as it is on disk, while you are still sending; a summary
/// line ends the reply. If the connection breaks, read `/v1/ari/sources/{source}` for the last
/// processed `seq`, and continue after it.
///
/// Read the results while you send: with about 50,000 unread results the stream pauses, and if you
/// read none for half a minute it is closed. A stream is also closed after two minutes without a
/// valid line; blank and rejected lines do not count. An organisation may have 16 streams open (429
/// `ari.too_many_streams`).
#[utoipa::path(post, path = "/v1/ari", tag = "ari", params(Params),
    security(("bearer" = ["partner"])),
    request_body(content = Line, content_type = "application/x-ndjson"),
    responses(
        (status = 200, description = "One result per line, then a summary.", body = ReplyLine,
            content_type = "application/x-ndjson"),
        (status = "default", body = Document)))]
pub async fn stream_lines(
    State(state): State<AppState>,
    partner: Partner,
    Query(params): Query<Params>,
    request: Request,
) -> Result<Response, Problem> {
    expect_ndjson(request.headers())?;
    let encoding = Encoding::of(request.headers())?;
    let source = Source {
        partner: partner.org,
        principal: partner.principal.acting(),
        name: source_name(params.source.as_deref())?,
    };
    // A client that waits for `100 Continue` must get it before the reply begins; the first read of
    // the body sends it.
    let expects = request.headers().contains_key(header::EXPECT);
    let pace = pace_of(request.extensions());
    let streams = state.streams();
    let place = streams.open(partner.org)?;
    let bounds = Bounds { idle: pace.line, ..Bounds::default() };
    let (sender, receiver) = ahead::queue(bounds.ahead_lines, bounds.ahead_bytes);
    let mut reader = LineReader::new(request.into_body(), encoding, bounds, streams.clone());
    if expects {
        let begun = waits::outside(timeout(pace.body, reader.fill())).await;
        begun.map_err(|_elapsed| body::too_late("No part of the body arrived in time"))?;
    }
    let (replies, body) = replies::channel(&bounds, place);
    let runtime = state.shared_runtime().clone();
    runtime.spawn(reader.run(sender));
    let terms = Terms { stop_on_error: params.stop_on_error, idle: bounds.idle };
    let applier = Applier::new(state, source, terms, replies);
    runtime.spawn(origin::inherit(applier.run(receiver)));
    Ok(([(header::CONTENT_TYPE, HeaderValue::from_static(NDJSON))], body).into_response())
}

fn expect_ndjson(headers: &HeaderMap) -> Result<(), Problem> {
    let found = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let essence = found.unwrap_or_default().split(';').next().unwrap_or_default().trim();
    if essence.eq_ignore_ascii_case(NDJSON) {
        return Ok(());
    }
    let detail = if essence.eq_ignore_ascii_case("text/csv") {
        "CSV is not supported; send one JSON object per line as `application/x-ndjson`."
    } else {
        "Send one JSON object per line as `Content-Type: application/x-ndjson`."
    };
    Err(Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "request.media_type", detail))
}

fn source_name(given: Option<&str>) -> Result<String, Problem> {
    let name = given.unwrap_or(SOURCE_DEFAULT);
    let fits = (1..=ARI_SOURCE_CHARS_MAX).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte));
    if fits {
        return Ok(name.to_owned());
    }
    let detail = format!("must be 1 to {ARI_SOURCE_CHARS_MAX} letters, digits or `-_.:`");
    Err(Problem::field("?source", "field.invalid", detail))
}

/// Read the position of a source
///
/// Returns the last processed `seq`, from which to continue after a broken connection.
#[utoipa::path(get, path = "/v1/ari/sources/{source}", tag = "ari",
    params(("source" = String, Path)), security(("bearer" = ["partner"])),
    responses((status = 200, body = SourceView), (status = "default", body = Document)))]
pub async fn source(
    State(state): State<AppState>,
    partner: Partner,
    axum::extract::Path(name): axum::extract::Path<String>,
) -> Result<Reply, Problem> {
    let source = source_name(Some(&name)).map_err(|_| Problem::not_found("source"))?;
    let last_seq = state.reader().source_seq(partner.org, &source).unwrap_or(0);
    Ok(Reply::ok(&SourceView { source, last_seq }))
}
