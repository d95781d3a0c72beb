//! Imports of files, and presigned uploads.
//!
//! A file is too large to be kept for a second decision, so these handlers catch up with the leader
//! before they decide. **Invariant:** a file is received in a task of its own, which ends in order
//! even if the client disconnects.

mod params;
pub(super) mod uploads;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::response::{IntoResponse, Response};
use holdfast_api_hot::ari::options;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::{ImportAccepted, ImportSummary, ImportView, ObjectBody, Status};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::{HotelId, ImportId};
use holdfast_http::auth::Manager;
use holdfast_http::auth::extract::OngoingPermission;
use holdfast_http::file_body::FileBody;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::language::{self, Requested};
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::imports::{ImportRequest, Reading};
use holdfast_marketplace::waits;
use holdfast_workbooks::XLSX;
use http::{StatusCode, header};
use utoipa::ToSchema;

use self::params::{Params, ReportFormat, ReportParams};

/// An upload, or the lines themselves.
#[derive(ToSchema)]
#[serde(untagged)]
#[expect(dead_code, reason = "only described")]
enum ImportJson {
    Object(ObjectBody),
    Lines(Vec<ImportLine>),
}

/// The description fills it in from the stream's line.
#[derive(ToSchema)]
struct ImportLine {}

/// A form with one file.
#[derive(ToSchema)]
#[expect(dead_code, reason = "only described")]
struct ImportForm {
    /// A workbook, a table as text, or JSON. Its content shows which.
    #[schema(format = Binary)]
    file: String,
}

/// The bytes of a workbook.
#[derive(ToSchema)]
#[schema(value_type = String, format = Binary)]
#[expect(dead_code, reason = "only described")]
struct ImportWorkbook(String);

/// Import a file
///
/// The file has the lines of `POST /v1/ari` for this hotel, as a table, a JSON array or NDJSON; `seq`
/// is not needed. A table is text such as CSV, or a workbook (`.xlsx`, `.xls`, `.ods`), under any of
/// the usual media types. Send at most 256 MiB as the body (text optionally with gzip or zstd) or in
/// a form, or send `{"object": …}` to import an upload.
///
/// The reply comes when the file is stored safely. The import then goes on even if nodes fail, and
/// applies each line once; a rejected line does not stop it, unless `all_or_none` is set. An
/// organisation may have four files in progress, which are imported in the order of their arrival.
#[utoipa::path(post, path = "/v1/hotels/{id}/inventory/import",
    params(("Idempotency-Key" = String, Header), Params),
    request_body(content((ImportJson = "application/json"),
        (ImportLine = "application/x-ndjson"), (ImportForm = "multipart/form-data"),
        (String = "text/csv"), (ImportWorkbook = "application/octet-stream"))),
    responses((status = 202, description = "Accepted.", body = ImportAccepted)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(hotel): Id<HotelId>,
    key: IdempotencyKey,
    Query(params): Query<Params>,
    request: Request,
) -> Result<Reply, Problem> {
    let language = language::asked(&request);
    let permission = OngoingPermission::of(&request)?;
    let body = FileBody::of(request)?.while_permitted(permission, &state);
    let currency = options::currency(params.currency.as_deref())?;
    let reading =
        Reading::new(body.encoding(), currency, params.dates).ok_or(ImportError::Encoding)?;
    let instructions = params.instructions()?;
    let node = state.clone();
    let work = async move {
        node.catch_up().await?;
        let hotel = &node.on_behalf_of(&principal).own_hotel(hotel)?;
        let key = &|meaning: &[u8]| key.bind(node.sealer(), &principal, &meaning);
        let dry_run = params.dry_run;
        let digest = params.digest.as_deref();
        let import = ImportRequest {
            principal: &principal,
            hotel,
            reading,
            instructions,
            dry_run,
            digest,
            language,
            key,
        };
        node.imports.accept(import, body.source().await?).await
    };
    let done = state.detached(work).await?;
    let accepted = ImportAccepted { id: done.made.to_string(), status: Status::Pending };
    let place = format!("/v1/imports/{}", accepted.id);
    Ok(Reply::new(StatusCode::ACCEPTED, &accepted).done(&done).location(&place))
}

/// List a hotel's imports
///
/// Newest first, with dry runs. An import is kept for up to a week after its end.
#[utoipa::path(get, path = "/v1/hotels/{id}/imports", params(Paging),
    responses((status = 200, body = Page<ImportSummary>)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&principal).own_hotel(id)?;
    let imports = state.imports.clone();
    let work = async move { imports.of_hotel(&hotel, &paging).map_err(Problem::from) };
    let jobs = waits::outside(state.lanes.bulk().run(work)).await?;
    Ok(Reply::ok(&jobs.map(|(id, job)| job.into_summary(id))))
}

/// Read an import
///
/// Its status, progress, counts and first hundred errors, and how its file was read. It is kept for up
/// to a week after its end.
#[utoipa::path(get, path = "/v1/imports/{id}", responses((status = 200, body = ImportView)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<ImportId>,
    Requested(language): Requested,
) -> Result<Reply, Problem> {
    let view = state.imports.view(&principal, id).await?;
    Ok(Reply::ok(&view.in_language(language)).language(language))
}

/// Download the report of an import
///
/// CSV or a workbook, in the language of the request that began the import: up to 10,000
/// rejected lines and, after a dry run, each value that would change, up to 32 MiB.
#[utoipa::path(get, path = "/v1/imports/{id}/report", params(ReportParams),
    responses((status = 200, content((String = "text/csv"),
        (ImportWorkbook = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")))))]
pub async fn report(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<ImportId>,
    Query(params): Query<ReportParams>,
) -> Result<Response, Problem> {
    let imports = state.imports.clone();
    if params.format == Some(ReportFormat::Xlsx) {
        let made = state.detached(async move { imports.report_workbook(&principal, id).await });
        let headers = [
            (header::CONTENT_TYPE, XLSX.to_owned()),
            (header::CONTENT_DISPOSITION, format!("attachment;filename={id}.xlsx")),
        ];
        return Ok((headers, made.await?).into_response());
    }
    let found = state.detached(async move { imports.report(&principal, id).await });
    let (bytes, pieces) = found.await?;
    let headers = [
        (header::CONTENT_TYPE, "text/csv;charset=utf-8".to_owned()),
        (header::CONTENT_LENGTH, bytes.to_string()),
        (header::CONTENT_DISPOSITION, format!("attachment;filename={id}.csv")),
    ];
    Ok((headers, Body::from_stream(pieces)).into_response())
}
