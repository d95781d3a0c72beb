//! The waitlist: wait for rooms, read the entry, leave, and list the entries of a guest or hotel.

use std::sync::Arc;

use axum::extract::State;
use holdfast_api_types::hold::HoldBody;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::waitlist::{WaitBody, WaitlistView};
use holdfast_engine::ids::{HotelId, WaitId};
use holdfast_engine::waitlist::Entry;
use holdfast_http::auth::{AnyPrincipal, Manager};
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waitlist::view::show_entry;
use holdfast_marketplace::{App, waits};
use http::StatusCode;

/// Join a waitlist
///
/// For rooms that cannot be held now. First come, first served. An offer is a hold of up to two
/// hours (`ttl_s`) at the price of that time.
#[utoipa::path(post, path = "/v1/waitlist", request_body = WaitBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = WaitlistView)))]
pub async fn join(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    key: IdempotencyKey,
    Json(body): Json<HoldBody>,
) -> Result<Reply, Problem> {
    let (draft, ttl_s) = body.check_for_waitlist()?;
    let key = key.bind(state.sealer(), &principal, &(draft.meaning(), ttl_s));
    let draft = HoldDraft { ttl_s, ..draft };
    let joined = state.on_behalf_of(&principal).join_waitlist(&draft, key).await;
    let joined = joined.map_err(|error| Problem::from(error).of_stay(&draft))?;
    let view = show_entry(&state.app, &joined.made)?;
    let location = format!("/v1/waitlist/{}", view.id);
    Ok(Reply::new(StatusCode::CREATED, &view).location(&location).done(&joined))
}

/// List your waitlist entries
///
/// Entries that wait or have an offer come first, and those that have ended follow, for as long as
/// they are kept. Both are sorted newest first.
#[utoipa::path(get, path = "/v1/waitlist", params(Paging),
    responses((status = 200, body = Page<WaitlistView>)))]
pub async fn list(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let work = async move { show_page(&app, app.on_behalf_of(&principal).own_waitlist(&paging)?) };
    Ok(Reply::ok(&waits::outside(state.lanes.bulk().run(work)).await?))
}

/// Read a waitlist entry
///
/// Returns its status, and the hold if there is an offer.
#[utoipa::path(get, path = "/v1/waitlist/{id}", responses((status = 200, body = WaitlistView)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<WaitId>,
) -> Result<Reply, Problem> {
    let entry = state.on_behalf_of(&principal).waitlist_entry(id)?;
    Ok(Reply::ok(&show_entry(&state.app, &entry)?))
}

/// Leave a waitlist
///
/// An offer that was not booked is released.
#[utoipa::path(delete, path = "/v1/waitlist/{id}", responses((status = 200, body = WaitlistView)))]
pub async fn leave(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<WaitId>,
) -> Result<Reply, Problem> {
    let left = state.on_behalf_of(&principal).leave_waitlist(id).await?;
    Ok(Reply::ok(&show_entry(&state.app, &left.made)?).done(&left))
}

/// List a hotel's waitlist
///
/// Entries that wait or have an offer come first, in the order in which they are served. Those that
/// have ended follow, for as long as they are kept.
#[utoipa::path(get, path = "/v1/hotels/{id}/waitlist", params(Paging),
    responses((status = 200, body = Page<WaitlistView>)))]
pub async fn of_hotel(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let work =
        async move { show_page(&app, app.on_behalf_of(&principal).hotel_waitlist(id, &paging)?) };
    Ok(Reply::ok(&waits::outside(state.lanes.bulk().run(work)).await?))
}

fn show_page(app: &App, page: Page<Arc<Entry>>) -> Result<Page<WaitlistView>, Problem> {
    let views = page.items.iter().map(|entry| show_entry(app, entry));
    let items = views.collect::<Result<Vec<_>, _>>()?;
    Ok(Page { items, next_cursor: page.next_cursor })
}
