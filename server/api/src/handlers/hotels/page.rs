//! The hotel page: the same for everyone, with additional data and an `ETag` for the hotel's
//! partner and admins.

use holdfast_api_types::hotel_page::{HotelPage, RatePlanPage, RoomTypePage};
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use holdfast_engine::catalogue::{Hotel, RoomType};
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Principal;
use holdfast_http::caching::Keep;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::catalogue::moderation::listing_change_view;

/// The page of a hotel as this principal may see it.
pub fn of(
    state: &AppState,
    principal: Option<&Principal>,
    id: HotelId,
    language: Language,
) -> Result<Reply, Problem> {
    let (hotel, own) = state.app.visible_hotel(principal, id)?;
    let mut page = HotelPage::of(&hotel, room_types(state, &hotel, language), own, language);
    state.photos.gallery(hotel.id).show_on(&mut page);
    if let Some(own) = &mut page.own {
        own.change = state.app.change_of(&hotel).map(listing_change_view);
    }
    let reply = Reply::ok(&page).language(language).by_caller();
    Ok(if own {
        reply.etag(hotel.version).kept(Keep::Reader)
    } else {
        reply.etag_of_content().kept(Keep::Minute)
    })
}

fn room_types(state: &AppState, hotel: &Hotel, language: Language) -> Vec<RoomTypePage> {
    let reader = state.reader();
    let rate_plans = |room_type: &RoomType| {
        let found = room_type.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix));
        let found = found.filter(|rate_plan| !rate_plan.removed);
        found.map(|rate_plan| RatePlanPage::of(&rate_plan, language)).collect()
    };
    hotel
        .room_types
        .iter()
        .filter_map(|ix| reader.room_type(*ix))
        .filter(|room_type| !room_type.removed)
        .map(|room_type| RoomTypePage::of(&room_type, rate_plans(&room_type), language))
        .collect()
}
