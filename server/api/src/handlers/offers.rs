//! Offers: every room type and rate plan of a hotel for one stay, with its price or the reasons
//! against it.

use axum::extract::State;
use holdfast_api_types::language::Language;
use holdfast_api_types::offer::{OffersParams, OffersView};
use holdfast_api_types::page;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::ids::{HotelId, RatePlanIx, RoomTypeIx};
use holdfast_engine::offers::{OffersRequest, Product};
use holdfast_http::auth::MaybePrincipal;
use holdfast_http::caching::Keep;
use holdfast_http::limits::OFFERS_PAGE_DEFAULT;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::search::offers::offers_view;
use http::HeaderMap;

/// Read a hotel's offers
///
/// Every room type with every rate plan, oldest first: with its price if available, otherwise with
/// the reasons.
#[utoipa::path(get, path = "/v1/hotels/{id}/offers", tag = "guests",
    params(("id" = String, Path), OffersParams), security((), ("bearer" = [])),
    responses((status = 200, body = OffersView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<OffersParams>,
) -> Result<Reply, Problem> {
    let (stay, party, promo) = params.check()?;
    let (hotel, _) = state.app.visible_hotel(principal.as_deref(), id)?;
    let asked = OffersRequest { hotel: &hotel, stay, party: &party, code: promo.as_ref() };
    let offers = state.app.offers(asked)?;
    let most = limit(params.limit)?;
    let last = params.cursor.as_deref().map(page::decode_cursor::<8>).transpose()?;
    let page = offers.page(most, |product| last.is_some_and(|last| key(product) <= last));
    let last = page.items.last().filter(|_| page.more);
    let next_cursor = last.map(|(product, _)| page::encode_cursor(&key(product)));
    let language = Language::choose(params.lang, &headers);
    let view = offers_view(&offers, &page, next_cursor, state.reader(), language);
    let reply = Reply::ok(&view).language(language);
    Ok(reply.by_caller().kept(Keep::Reader))
}

fn key((room_type, rate_plan): &Product) -> [u8; 8] {
    place(room_type.ix, rate_plan.ix)
}

/// The sort key of an offer, which cursors contain.
pub fn place(room_type: RoomTypeIx, rate_plan: RatePlanIx) -> [u8; 8] {
    (u64::from(room_type.0) << 32 | u64::from(rate_plan.0)).to_be_bytes()
}

/// The page size for a request.
pub fn limit(asked: Option<usize>) -> Result<usize, Problem> {
    asked.map_or(Ok(OFFERS_PAGE_DEFAULT), |asked| page::limit(Some(asked)))
}
