//! Receipts of bookings, in three formats, and the seller that a hotel's receipts name.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::receipt::{
    Format, HotelSellerView, ListParams, ReadParams, ReceiptBody, ReceiptId, ReceiptView,
    SellerBody, VoidBody,
};
use holdfast_engine::ids::{BookingId, HotelId};
use holdfast_http::auth::{AnyPrincipal, Manager};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::language::{self, Requested};
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::receipts::{Receipts, Sheet};
use http::{HeaderMap, HeaderValue, StatusCode, header};
use utoipa::ToSchema;

/// A PDF file.
#[derive(ToSchema)]
#[schema(value_type = String, format = Binary)]
#[expect(dead_code, reason = "the form of a body that is not text")]
struct Pdf(Vec<u8>);

/// Issue a receipt
///
/// For the money that the hotel has received for the booking and keeps, less what its valid receipts
/// state after their credit notes. It gets the hotel's next number, and never changes. It replaces
/// the booking's voided receipts and keeps their buyer; then only the hotel may ask for it.
#[utoipa::path(post, path = "/v1/bookings/{id}/receipts", request_body = Option<ReceiptBody>,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = ReceiptView)))]
pub async fn issue(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Id(booking): Id<BookingId>,
    key: IdempotencyKey,
    MaybeJson(body): MaybeJson<ReceiptBody>,
) -> Result<Reply, Problem> {
    let buyer = body.unwrap_or_default().check()?;
    let key = key.bind(state.sealer(), &caller, &buyer);
    let receipts = Receipts { app: &state.app, caller: &caller };
    let done = Box::pin(receipts.issue(booking, buyer.as_ref(), key)).await?;
    let location = format!("/v1/receipts/{}", done.made.id);
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done).location(&location))
}

/// List a booking's receipts
///
/// Oldest first, with voided ones and credit notes. A credit note is issued by itself, a moment after
/// money that a receipt states has gone back.
#[utoipa::path(get, path = "/v1/bookings/{id}/receipts", params(Paging),
    responses((status = 200, body = Page<ReceiptView>)))]
pub async fn of_booking(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Id(booking): Id<BookingId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let receipts = Receipts { app: &state.app, caller: &caller };
    Ok(Reply::ok(&receipts.of_booking(booking, &paging).await?))
}

/// Read a receipt
///
/// As JSON, or in the requested language as HTML or PDF: by `format`, otherwise by `Accept`. It is
/// kept for 2,000 days.
#[utoipa::path(get, path = "/v1/receipts/{id}", params(ReadParams),
    responses((status = 200, content((ReceiptView = "application/json"), (String = "text/html"),
            (inline(Pdf) = "application/pdf")))))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Id(id): Id<ReceiptId>,
    Query(params): Query<ReadParams>,
    Requested(language): Requested,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let view = Receipts { app: &state.app, caller: &caller }.read(id)?;
    let accept = headers.get(header::ACCEPT).and_then(|it| it.to_str().ok());
    let format = params.format.unwrap_or_else(|| Format::accepted(accept.unwrap_or_default()));
    let render = async move {
        let file = |media: &str, ending: &str| {
            let name = format!("inline;filename=receipt-{:06}.{ending}", view.number);
            [(header::CONTENT_TYPE, media.to_owned()), (header::CONTENT_DISPOSITION, name)]
        };
        let sheet = || Sheet::of(&view, language);
        let mut response = match format {
            Format::Json => return Ok(Reply::ok(&view).into_response()),
            Format::Html => {
                (file("text/html;charset=utf-8", "html"), sheet().html()?).into_response()
            }
            Format::Pdf => (file(format.media_type(), "pdf"), sheet().pdf()?).into_response(),
        };
        language::declare(response.headers_mut(), language);
        Ok(response)
    };
    let mut response = state.lanes.bulk().run(render).await?;
    response.headers_mut().append(header::VARY, HeaderValue::from_static("accept"));
    Ok(response)
}

/// Void a receipt
///
/// It keeps its number and its content, and says that it is void. The booking's next receipt
/// replaces it. Its credit notes become void with it. A credit note that is voided alone is issued
/// again if the money is still gone. No money moves. Voiding it again changes nothing.
#[utoipa::path(post, path = "/v1/receipts/{id}/void", request_body = VoidBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = ReceiptView)))]
pub async fn void(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<ReceiptId>,
    key: IdempotencyKey,
    Json(body): Json<VoidBody>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &body.reason);
    let done = Receipts { app: &state.app, caller: &caller }.void(id, body.reason, key).await?;
    Ok(Reply::ok(&done.made).done(&done))
}

/// List a hotel's receipts
///
/// By number, with voided ones and credit notes.
#[utoipa::path(get, path = "/v1/hotels/{id}/receipts", params(ListParams),
    responses((status = 200, body = Page<ReceiptView>)))]
pub async fn of_hotel(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(hotel): Id<HotelId>,
    Query(params): Query<ListParams>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&Receipts { app: &state.app, caller: &caller }.of_hotel(hotel, &params)?))
}

/// Read a hotel's seller
///
/// The business that its next receipts name. Without one, they name only the hotel.
#[utoipa::path(get, path = "/v1/hotels/{id}/seller",
    responses((status = 200, body = HotelSellerView)))]
pub async fn seller(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(hotel): Id<HotelId>,
) -> Result<Reply, Problem> {
    let view = Receipts { app: &state.app, caller: &caller }.seller(hotel)?;
    Ok(Reply::ok(&view).etag(view.version))
}

/// Name a hotel's seller
///
/// A tax invoice needs it. Receipts that were issued before stay as they are.
#[utoipa::path(put, path = "/v1/hotels/{id}/seller", request_body = SellerBody,
    params(("If-Match" = String, Header)), responses((status = 200, body = HotelSellerView)))]
pub async fn set_seller(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(hotel): Id<HotelId>,
    IfMatch(version): IfMatch,
    Json(body): Json<SellerBody>,
) -> Result<Reply, Problem> {
    let receipts = Receipts { app: &state.app, caller: &caller };
    let done = receipts.set_seller(hotel, version, &body.check()?).await?;
    Ok(Reply::ok(&done.made).etag(done.made.version).done(&done))
}
