//! Payments: providers' webhooks, what hotels report about money, and their settings.

pub mod claims;
pub mod corrections;
pub mod marketplace;

use axum::extract::{Path, Request, State};
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::payment::{AmountBody, OpenPayment, PaymentSettings, PaymentSettingsView};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::{BookingId, HotelId};
use holdfast_http::auth::{Admin, Manager, Principal};
use holdfast_http::body::{self, Json, MaybeJson};
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::bookings::view::current_booking;
use holdfast_marketplace::payments::provider_webhooks::Signed;
use holdfast_marketplace::{Done, clock, waits};
use http::StatusCode;

use super::Empty;

/// Confirm a PromptPay transfer
///
/// Says that the amount of the code has arrived, which makes the booking. After the window, it is
/// made at the same price if its rooms are free; otherwise the reply has the payment as `to_refund`.
/// A transfer that is known already changes nothing.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/confirm", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn confirm(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    let done = state.on_behalf_of(&caller).confirm_transfer(id, key).await?;
    reply(&state, &caller, id, &done).await
}

/// Record a payment at the hotel
///
/// The guest has paid outside any provider: what is due after a change or a declined charge, a fee,
/// or a scheduled balance ahead of its date. The card is then not charged for it.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/received", request_body = AmountBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn received(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    Json(body): Json<AmountBody>,
) -> Result<Reply, Problem> {
    let amount = body.check()?;
    let key = key.bind(state.sealer(), &caller, &amount.meaning());
    let done = state.on_behalf_of(&caller).record_received(id, &amount, key).await?;
    reply(&state, &caller, id, &done).await
}

/// Record a refund by hand
///
/// The hotel has returned all or a part of `payment.to_refund`.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/refunded", request_body = AmountBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn refunded(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    Json(body): Json<AmountBody>,
) -> Result<Reply, Problem> {
    let amount = body.check()?;
    let key = key.bind(state.sealer(), &caller, &amount.meaning());
    let done = state.on_behalf_of(&caller).record_refunded(id, &amount, key).await?;
    reply(&state, &caller, id, &done).await
}

/// The booking as it is after a change of its money.
async fn reply(
    state: &AppState,
    caller: &Principal,
    id: BookingId,
    done: &Done<()>,
) -> Result<Reply, Problem> {
    let (view, _) = current_booking(state, caller, id).await?;
    Ok(Reply::ok(&view).etag(view.version).done(done))
}

/// List a hotel's open payments
///
/// PromptPay codes that are not paid, until a week after their window or while a claim is open, money that has to be refunded
/// by hand, and money that guests owe and no card will pay. In no particular order.
#[utoipa::path(get, path = "/v1/hotels/{id}/payments", params(Paging),
    responses((status = 200, body = Page<OpenPayment>)))]
pub async fn of_hotel(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let work =
        async move { app.on_behalf_of(&caller).open_payments(id, &paging).map_err(Problem::from) };
    Ok(Reply::ok(&waits::outside(state.lanes.bulk().run(work)).await?))
}

/// List what has to be refunded by hand
///
/// Of all hotels, hotel by hotel.
#[utoipa::path(get, path = "/v1/admin/refunds", params(Paging),
    responses((status = 200, body = Page<OpenPayment>)))]
pub async fn refunds(
    State(state): State<AppState>,
    _: Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let list = async move { Ok(Reply::ok(&app.refunds_by_hand(&paging)?)) };
    state.lanes.readers().run(list).await
}

/// Read a hotel's payment settings
///
/// Its PromptPay payee, and when the balance after a deposit is charged.
#[utoipa::path(get, path = "/v1/hotels/{id}/payment-settings",
    responses((status = 200, body = PaymentSettingsView)))]
pub async fn settings(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<HotelId>,
) -> Result<Reply, Problem> {
    let settings = state.on_behalf_of(&caller).read_payment_settings(id)?;
    Ok(Reply::ok(&settings).etag(settings.version))
}

/// Change a hotel's payment settings
///
/// For owners. Bookings and codes that exist keep what they were made with.
#[utoipa::path(put, path = "/v1/hotels/{id}/payment-settings", request_body = PaymentSettings,
    params(("If-Match" = String, Header)), responses((status = 200, body = PaymentSettingsView)))]
pub async fn set_settings(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<HotelId>,
    IfMatch(version): IfMatch,
    Json(body): Json<PaymentSettings>,
) -> Result<Reply, Problem> {
    let done =
        state.on_behalf_of(&caller).set_payment_settings(id, version, &body.check()?).await?;
    Ok(Reply::ok(&done.made).etag(done.made.version).done(&done))
}

/// Take a payment provider's webhook
///
/// The provider's signature takes the place of a token: `Stripe-Signature` for `stripe`, Standard
/// Webhooks for `promptpay`. The body is the provider's own. `mock` takes anything and does nothing.
/// Repeat a webhook until it is answered with 204.
#[utoipa::path(post, path = "/v1/payments/webhooks/{provider}",
    params(("provider" = String, Path, description = "The provider's name.", example = "mock",
        pattern = "^(mock|stripe|promptpay)$")),
    responses((status = 204, description = "It is recorded, or needs no action.")))]
pub async fn webhook(
    State(state): State<AppState>,
    provider: Result<Path<String>, axum::extract::rejection::PathRejection>,
    request: Request,
) -> Result<StatusCode, Problem> {
    let provider = provider.map(|Path(name)| name).unwrap_or_default();
    let headers = request.headers().clone();
    let body = body::read(request).await?;
    let signed = Signed { headers: &headers, body: &body, now_s: clock::wall_clock_s() };
    state.provider_webhooks.take(&provider, signed).await?;
    Ok(StatusCode::NO_CONTENT)
}
