//! Whether the rooms of a request to hold can be had now, and at what price. It holds nothing.

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::hold::draft::{HoldDraft, LineDraft};
use holdfast_api_types::language::Language;
use holdfast_api_types::offer::{OfferState, OfferView};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::quote::StayQuote;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::offers::OffersRequest;
use holdfast_engine::party::Party;

use crate::app::App;
use crate::search::offers::offers_view;

pub struct HoldPreview {
    pub hotel: Arc<Hotel>,
    /// Of all lines together.
    pub state: OfferState,
    /// The price of each line, in order.
    pub quotes: Vec<Option<StayQuote>>,
}

impl App {
    /// Reads the hotel's offer for each line. Lines of one room type share its rooms.
    pub fn preview_hold(
        &self,
        caller: Option<&Principal>,
        draft: &HoldDraft,
    ) -> Result<HoldPreview, Error> {
        let id = draft.hotel.ok_or(Error::NotFound(Thing::Hotel))?;
        let (hotel, _) = self.visible_hotel(None, id)?;
        let mut state = OfferState::Available;
        let mut quotes = Vec::new();
        for line in &draft.lines {
            let offer = offer_for(self, caller, &hotel, draft, line)?;
            let alike = draft.lines.iter().filter(|other| other.room_type == line.room_type);
            let wanted: u32 = alike.map(|other| u32::from(other.quantity)).sum();
            state = match (state, offer.state) {
                (OfferState::Available, OfferState::Available) if offer.available < wanted => {
                    OfferState::SoldOut
                }
                (OfferState::Closed, _) | (_, OfferState::Available) => state,
                (_, worse) => worse,
            };
            quotes.push(offer.quote);
        }
        Ok(HoldPreview { hotel, state, quotes })
    }
}

fn offer_for(
    app: &App,
    caller: Option<&Principal>,
    hotel: &Hotel,
    draft: &HoldDraft,
    line: &LineDraft,
) -> Result<OfferView, Error> {
    let plan = line.rate_plan.and_then(|id| app.reader().rate_plan_by_id(id));
    let plan = plan.ok_or(Error::NotFound(Thing::RatePlan))?;
    let party = Party::alike(line.quantity, line.adults, &line.children);
    let request =
        OffersRequest { hotel, stay: draft.stay, party: &party, code: draft.promo.as_ref() };
    let offers = app.all_offers(caller, request)?;
    let position = (plan.room_type.0, plan.ix.0);
    let page = offers.page(1, |(room_type, other)| (room_type.ix.0, other.ix.0) < position);
    // No text of the offer is used.
    let found = offers_view(&offers, &page, None, app.reader(), Language::En).items.pop();
    let found = found.filter(|offer| offer.rate_plan_id == plan.id.to_string());
    found.ok_or(Error::NotFound(Thing::RatePlan))
}
