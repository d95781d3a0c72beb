//! Explains why a stay cannot be booked, and finds the nearest stays that can; also used for
//! refused holds.

use axum::extract::State;
use holdfast_api_types::error::refused::{self, NearestStay};
use holdfast_api_types::explain::{
    ExplainParams, ExplainView, ExplainedView, NearestView, more_blockers,
};
use holdfast_api_types::language::Language;
use holdfast_api_types::page;
use holdfast_api_types::problem::{self, Document, Problem};
use holdfast_engine::Reader;
use holdfast_engine::explain::{ExplainRequest, Explained};
use holdfast_engine::ids::{HotelId, RatePlanId, RoomTypeId};
use holdfast_http::auth::MaybePrincipal;
use holdfast_http::caching::Keep;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::Error;
use http::HeaderMap;

use super::offers::{limit, place};

/// Explain a stay
///
/// Every reason why the stay cannot be booked, for each room type and rate plan, and the nearest
/// stays that can.
#[utoipa::path(get, path = "/v1/hotels/{id}/explain", tag = "guests",
    params(("id" = String, Path), ExplainParams), security((), ("bearer" = [])),
    responses((status = 200, body = ExplainView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<ExplainParams>,
) -> Result<Reply, Problem> {
    let (stay, party, code) = params.check()?;
    let most = limit(params.limit)?;
    let last = params.cursor.as_deref().map(page::decode_cursor::<8>).transpose()?;
    let (hotel, _) = state.app.visible_hotel(principal.as_deref(), id)?;
    let reader = state.reader();
    let room_type = match &params.room_type_id {
        None => None,
        Some(text) => {
            let found = text.parse::<RoomTypeId>().ok().and_then(|id| reader.room_type_by_id(id));
            let own = found.filter(|room_type| room_type.hotel == hotel.ix);
            Some(own.ok_or_else(|| Problem::not_found("room_type"))?.ix)
        }
    };
    let rate_plan = match &params.rate_plan_id {
        None => None,
        Some(text) => {
            let found = text.parse::<RatePlanId>().ok().and_then(|id| reader.rate_plan_by_id(id));
            let own = found.filter(|plan| {
                room_type.is_none_or(|room_type| plan.room_type == room_type)
                    && hotel.room_types.contains(&plan.room_type)
            });
            Some(own.ok_or_else(|| Problem::not_found("rate_plan"))?.ix)
        }
    };
    let (hotel_ix, promo) = (hotel.ix, code.as_ref());
    let ask = ExplainRequest { hotel: hotel_ix, stay, party: &party, room_type, rate_plan, promo };
    let found =
        reader.explain(&ask, state.now_ms()).map_err(|refused| Error::judged(refused, reader))?;
    let products = found.offerings.iter().map(|one| (place(one.room_type, one.rate_plan), one));
    let products = products.filter(|(place, _)| last.is_none_or(|last| *place > last));
    let page = page::cut(most, products);
    let language = Language::choose(params.lang, &headers);
    let view = ExplainView {
        hotel_id: hotel.id.to_string(),
        check_in: stay.check_in.to_string(),
        check_out: stay.check_out.to_string(),
        nights: stay.nights(),
        rooms: party.rooms(),
        available: found.offerings.iter().any(|one| one.blockers.is_empty()),
        offers: page.items.iter().map(|one| explained(one, reader, language)).collect(),
        next_cursor: page.next_cursor,
        nearest: found
            .nearest
            .iter()
            .map(|one| NearestView::from(&NearestStay::of(one, &hotel, reader)))
            .collect(),
    };
    let reply = Reply::ok(&view).language(language);
    Ok(reply.by_caller().kept(Keep::Reader))
}

fn explained(one: &Explained, reader: &Reader, language: Language) -> ExplainedView {
    let blockers = one
        .blockers
        .iter()
        .map(|blocker| problem::Blocker::from(&refused::Blocker::of(blocker, reader)));
    let room_type = reader.room_type(one.room_type).map(|found| found.id.to_string());
    let rate_plan = reader.rate_plan(one.rate_plan).map(|found| found.id.to_string());
    ExplainedView {
        // Indexes come from the state itself and never become invalid.
        room_type_id: room_type.unwrap_or_default(),
        rate_plan_id: rate_plan.unwrap_or_default(),
        available: one.blockers.is_empty(),
        blockers: blockers.map(|blocker| blocker.in_language(language)).collect(),
        more_blockers: more_blockers(one.more),
    }
}
