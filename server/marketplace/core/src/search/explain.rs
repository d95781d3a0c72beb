//! Explains why a stay cannot be booked, and finds the nearest stays that can.

use holdfast_api_types::error::refused::{self, NearestStay};
use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::explain::{
    ExplainParams, ExplainView, ExplainedView, NearestView, more_blockers,
};
use holdfast_api_types::language::Language;
use holdfast_api_types::offer::{check_paging, sort_key};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::{page, problem};
use holdfast_engine::Reader;
use holdfast_engine::explain::{ExplainRequest, Explained};
use holdfast_engine::ids::HotelId;

use crate::app::App;

impl App {
    /// One page of the reasons, at a hotel that the caller may see.
    pub fn explain_stay(
        &self,
        principal: Option<&Principal>,
        id: HotelId,
        params: &ExplainParams,
        language: Language,
    ) -> Result<ExplainView, Error> {
        let (stay, party, code) = params.check()?;
        let (most, after) = check_paging(params.limit, params.cursor.as_deref())?;
        let (hotel, _) = self.visible_hotel(principal, id)?;
        let reader = self.reader();
        let room_type = params.room_type_id.as_deref().map(|text| {
            let found = text.parse().ok().and_then(|id| reader.room_type_by_id(id));
            let own = found.filter(|room_type| room_type.hotel == hotel.ix);
            own.map(|room_type| room_type.ix).ok_or(Error::NotFound(Thing::RoomType))
        });
        let room_type = room_type.transpose()?;
        let rate_plan = params.rate_plan_id.as_deref().map(|text| {
            let found = text.parse().ok().and_then(|id| reader.rate_plan_by_id(id));
            let own = found.filter(|plan| {
                room_type.is_none_or(|room_type| plan.room_type == room_type)
                    && hotel.room_types.contains(&plan.room_type)
            });
            own.map(|plan| plan.ix).ok_or(Error::NotFound(Thing::RatePlan))
        });
        let rate_plan = rate_plan.transpose()?;
        let promo = code.as_ref();
        let request =
            ExplainRequest { hotel: hotel.ix, stay, party: &party, room_type, rate_plan, promo };
        let found = reader.explain_at(
            &self.as_offered(principal, &hotel),
            &request,
            self.time_of_sale(principal, &hotel, stay.check_in),
        );
        let found = found.map_err(|refused| Error::judged(refused, reader))?;
        let keyed = found.offerings.iter().map(|one| (sort_key(one.room_type, one.rate_plan), one));
        let page = page::cut(most, keyed.filter(|(key, _)| Some(*key) > after));
        let nearest = found.nearest.iter().map(|one| NearestStay::of(one, &hotel, reader));
        Ok(ExplainView {
            hotel_id: hotel.id.to_string(),
            check_in: stay.check_in.to_string(),
            check_out: stay.check_out.to_string(),
            nights: stay.nights(),
            rooms: party.rooms(),
            available: found.offerings.iter().any(|one| one.blockers.is_empty()),
            offers: page.items.iter().map(|one| explained_view(one, reader, language)).collect(),
            next_cursor: page.next_cursor,
            nearest: nearest.map(|one| NearestView::from(&one)).collect(),
        })
    }
}

fn explained_view(one: &Explained, reader: &Reader, language: Language) -> ExplainedView {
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
