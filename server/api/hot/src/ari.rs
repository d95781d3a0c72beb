//! The bulk ARI stream: availability, rates and inventory, with one result per line while the
//! request is still being sent.
//!
//! Reading, applying and answering run concurrently: the lines that have arrived become one
//! command, and its results are sent while the next lines are read. **Invariant:** results are in
//! the order of the lines, and a line is answered only after its command was applied. While a slow
//! client does not read its results, nothing more is read from it.

mod ahead;
mod apply;
pub mod options;
mod read;
mod read_back;
mod workbook;

use axum::extract::{Request, State};
use axum::response::{IntoResponse, Response};
use holdfast_api_types::ari::format::{Charset, Choices, Context, Format, Names, Options};
use holdfast_api_types::ari::{DateOrder, Line, ReplyLine, SourceView};
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::typed::DecimalMark;
use holdfast_http::arrival::pace_of;
use holdfast_http::auth::Partner;
use holdfast_http::auth::extract::OngoingPermission;
use holdfast_http::middleware::streamed;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_http::stream_bounds::Bounds;
use holdfast_http::{body, language, reply_queue};
use holdfast_marketplace::inventory::Source;
use holdfast_marketplace::{origin, waits};
use http::{StatusCode, header};
use serde::Deserialize;
use tokio::time::timeout;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use self::apply::{Applier, Terms};
use self::read::LineReader;
use self::workbook::Reading;
use crate::limits::{ARI_AHEAD_LINES_MAX, ARI_SOURCE_CHARS_MAX};

pub const NDJSON: &str = "application/x-ndjson";
const CSV: &str = "text/csv";
const SOURCE_DEFAULT: &str = "default";

pub fn router() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(stream_lines, read_back::export))
        .routes(routes!(read_back::digest))
        .routes(routes!(source))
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
    /// The currency of all prices. Default: a table's column `currency`, or that of the hotel.
    #[param(example = "THB")]
    currency: Option<String>,
    /// The order of CSV dates such as `01/04/2027`. Without it, ambiguous dates are rejected.
    #[param(inline)]
    dates: Option<DateOrder>,
    /// The decimal mark of a table. Without it, numbers with two readings are rejected.
    #[param(inline)]
    decimal: Option<DecimalMark>,
    /// The encoding of a table in text. Default: that of the content type, or what the text shows.
    #[param(inline)]
    charset: Option<Charset>,
    /// Read only this sheet of a workbook.
    #[param(max_length = 128)]
    sheet: Option<String>,
    /// What a column means, as `Heading:field` or `Heading:ignore`; once for each column.
    #[serde(default)]
    #[param(max_items = 64)]
    columns: Vec<String>,
    /// The only hotel that the lines may write. A table may then use its names and codes instead
    /// of ids, as it may if you have only one hotel.
    #[param(pattern = "^htl_[0-9a-zA-Z]{26}$")]
    hotel: Option<String>,
}

/// Write availability, rates and inventory
///
/// Send any number of lines as NDJSON or CSV, plain or compressed with gzip or zstd.
/// Each line gets a result line as soon as it is on disk, while you are still sending; a summary
/// line ends the reply. If the connection breaks, read `/v1/ari/sources/{source}` for the last
/// processed `seq`, and continue after it. No `Idempotency-Key` is needed: `source` and `seq` do
/// its work, because a line that is sent again is `stale`.
///
/// The header of CSV names the fields of a line, separated by `,`, `;` or tabs. There, `price` is in
/// major units (`1500.00`) and `price_minor` in minor units. CSV without a column `seq` is not
/// tracked under a source and cannot use `allotment_delta`; to retry it, send it again.
///
/// A table may also be sent as `text/plain` or `text/tab-separated-values`, or as a workbook
/// (`.xlsx`, `.xls`, `.ods`) under its own media type. A workbook is checked as a whole first.
///
/// Read the results while you send: with about 50,000 unread results the stream pauses, and if you
/// read none for half a minute it is closed. A stream is also closed after two minutes without a
/// valid line; blank and rejected lines do not count. An organisation may have 16 streams open (429
/// `ari.too_many_streams`).
#[utoipa::path(post, path = "/v1/ari", params(Params),
    request_body(content((Line = "application/x-ndjson"), (String = "text/csv"))),
    responses((status = 200, description = "One result per line, then a summary.", body = ReplyLine,
            content_type = "application/x-ndjson")))]
pub async fn stream_lines(
    State(state): State<AppState>,
    partner: Partner,
    Query(params): Query<Params>,
    request: Request,
) -> Result<Response, Problem> {
    let options = Options {
        format: options::format(request.headers())?,
        encoding: options::encoding(request.headers())?,
        currency: options::currency(params.currency.as_deref())?,
        charset: options::charset(request.headers()),
        ..Options::default()
    };
    let choices = Choices {
        charset: params.charset,
        dates: params.dates,
        decimal: params.decimal,
        sheet: params.sheet,
        columns: options::columns(&params.columns)?,
    };
    let caller = state.on_behalf_of(&partner.principal);
    let hotel = params.hotel.as_deref().map(|id| caller.hotel_of_lines(id)).transpose()?;
    let context = if options.format == Format::Csv {
        state.app.context_of_stream(partner.org, hotel.clone())
    } else {
        Context::default()
    };
    let source = Source {
        partner: partner.org,
        principal: partner.principal.acting(),
        name: source_name(params.source.as_deref())?,
    };
    // A client that waits for `100 Continue` must get it before the reply begins; the first read of
    // the body sends it.
    let expects = request.headers().contains_key(header::EXPECT);
    let language = language::asked(&request);
    let pace = pace_of(request.extensions());
    let place = state.open_stream(Some(partner.org))?;
    let permission = OngoingPermission::of(&request)?;
    let (sender, receiver) = ahead::queue(ARI_AHEAD_LINES_MAX);
    let names = Names::new(state.reader().clone(), partner.org, hotel.map(|it| it.id));
    let mut reader = LineReader::new(state.clone(), request.into_body(), pace.line, names);
    if expects {
        let begun = waits::outside(timeout(pace.body, reader.look_ahead())).await;
        begun.map_err(|_elapsed| body::too_late("No part of the body arrived in time"))?;
    }
    let (replies, body) = reply_queue::channel(&Bounds::default(), place);
    let runtime = state.lanes.bulk().handle().clone();
    runtime.spawn(reader.run(Reading { options, choices, context }, sender));
    let terms =
        Terms { permission, stop_on_error: params.stop_on_error, idle: pace.line, language };
    let applier = Applier::new(state, source, terms, replies);
    runtime.spawn(origin::inherit(applier.run(receiver)));
    let mut response = (streamed(NDJSON), body).into_response();
    language::declare(response.headers_mut(), language);
    Ok(response)
}

fn source_name(given: Option<&str>) -> Result<String, Problem> {
    let name = given.unwrap_or(SOURCE_DEFAULT);
    let fits = (1..=ARI_SOURCE_CHARS_MAX).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte));
    if fits {
        return Ok(name.to_owned());
    }
    let detail =
        message!("must be 1 to {most} letters, digits or `-_.:`", most = ARI_SOURCE_CHARS_MAX);
    Err(Problem::field("?source", "field.invalid", detail))
}

/// Read the position of a source
///
/// Returns the last processed `seq`, from which to continue after a broken connection.
#[utoipa::path(get, path = "/v1/ari/sources/{source}",
    responses((status = 200, body = SourceView)))]
pub async fn source(
    State(state): State<AppState>,
    partner: Partner,
    axum::extract::Path(name): axum::extract::Path<String>,
) -> Result<Reply, Problem> {
    let source = source_name(Some(&name)).map_err(|_| {
        Problem::new(StatusCode::NOT_FOUND, "not_found", "There is no such source here.")
    })?;
    let last_seq = state.reader().source_seq(partner.org, &source).unwrap_or(0);
    Ok(Reply::ok(&SourceView { source, last_seq }))
}
