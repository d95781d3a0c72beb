//! Holds: read, extend, release, and the ways to pay for them.

use std::sync::Arc;

use axum::extract::State;
use holdfast_api_types::hold::{ExtendBody, HoldView};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::payment::PaymentOptions;
use holdfast_api_types::problem::Problem;
use holdfast_engine::hold::Hold;
use holdfast_engine::ids::{HoldId, HotelId};
use holdfast_http::auth::{AnyPrincipal, Manager};
use holdfast_http::body::MaybeJson;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::holds::view::show_hold;
use holdfast_marketplace::{Done, waits};

/// Read a hold
///
/// Returns its current status. A hold is expired as soon as its time is over, even if its rooms are
/// not yet available again.
#[utoipa::path(get, path = "/v1/holds/{id}", responses((status = 200, body = HoldView)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<HoldId>,
) -> Result<Reply, Problem> {
    let (hold, hotel) = state.on_behalf_of(&principal).visible_hold(Some(id))?;
    Ok(Reply::ok(&show_hold(&state.app, &hotel, &hold, hold.status_at(state.now_ms()))?))
}

/// List a hotel's holds
///
/// Those that keep rooms off sale now, oldest first. The hotel can release each.
#[utoipa::path(get, path = "/v1/hotels/{id}/holds", params(Paging),
    responses((status = 200, body = Page<HoldView>)))]
pub async fn of_hotel(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let work = async move {
        let Page { items, next_cursor } = app.on_behalf_of(&principal).hotel_holds(id, &paging)?;
        let views = items
            .iter()
            .map(|hold| show_hold(&app, &*app.hotel_of(&hold.terms)?, hold, hold.status));
        Ok(Page { items: views.collect::<Result<_, _>>()?, next_cursor })
    };
    Ok(Reply::ok(&waits::outside(state.lanes.bulk().run(work)).await?))
}

/// Extend a hold
///
/// The hold lasts `ttl_s` seconds from now (default 900). It can be extended twice, up to 45
/// minutes after its creation. If it already lasts that long, it is returned unchanged, and the
/// request does not count as an extension.
#[utoipa::path(post, path = "/v1/holds/{id}/extend", request_body = Option<ExtendBody>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = HoldView)))]
pub async fn extend(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<HoldId>,
    key: IdempotencyKey,
    MaybeJson(body): MaybeJson<ExtendBody>,
) -> Result<Reply, Problem> {
    let ttl_s = body.unwrap_or_default().check()?;
    let key = key.bind(state.sealer(), &principal, &ttl_s);
    changed(&state, &state.on_behalf_of(&principal).extend_hold(id, ttl_s, key).await?)
}

/// Release a hold
///
/// Its rooms are available immediately. Repeating the request returns the first answer.
#[utoipa::path(delete, path = "/v1/holds/{id}", responses((status = 200, body = HoldView)))]
pub async fn release(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<HoldId>,
) -> Result<Reply, Problem> {
    changed(&state, &state.on_behalf_of(&principal).release_hold(id).await?)
}

/// List the payment methods for a hold
///
/// Each method of this deployment, and whether it can pay for this hold.
#[utoipa::path(get, path = "/v1/holds/{id}/payment-methods",
    responses((status = 200, body = PaymentOptions)))]
pub async fn payment_methods(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<HoldId>,
) -> Result<Reply, Problem> {
    let by = state.on_behalf_of(&principal);
    let (hold, hotel) = by.visible_hold(Some(id))?;
    Ok(Reply::ok(&PaymentOptions { methods: by.payment_options(&hotel, &hold.terms)? }))
}

/// Abandon the payment of a hold
///
/// Stops waiting for a guest who is on the provider's page, or for a transfer. The hold goes on, and
/// can be paid in another way with a new key. Otherwise nothing changes, so check `status`: it is
/// `confirmed` if the money came first.
#[utoipa::path(delete, path = "/v1/holds/{id}/payment", responses((status = 200, body = HoldView)))]
pub async fn abandon_payment(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<HoldId>,
) -> Result<Reply, Problem> {
    let caller = state.on_behalf_of(&principal);
    Box::pin(caller.abandon_payment_of_hold(id)).await?;
    let (hold, hotel) = caller.visible_hold(Some(id))?;
    Ok(Reply::ok(&show_hold(&state.app, &hotel, &hold, hold.status_at(state.now_ms()))?))
}

/// The reply to a command whose outcome is a hold: the hold as it was then, so that retries get the
/// same reply.
fn changed(state: &AppState, done: &Done<Arc<Hold>>) -> Result<Reply, Problem> {
    let hold: &Hold = &done.made;
    let hotel = state.app.hotel_of(&hold.terms)?;
    Ok(Reply::ok(&show_hold(&state.app, &hotel, hold, hold.status)?).done(done))
}
