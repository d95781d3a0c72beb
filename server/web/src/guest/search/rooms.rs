//! The room types of a hotel with their offers for one stay: the part of its page that is live.
//!
//! **Invariant:** a room type is priced for the fewest rooms that take the party, and never for fewer
//! than the guest asked for.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_api_types::explain::NearestView;
use holdfast_api_types::promo::asked_code;
use holdfast_api_types::room_type::beds_of;
use holdfast_api_types::words;
use holdfast_engine::catalogue::{Hotel, HotelStatus, RoomType};
use holdfast_engine::money::fx::Rates;
use holdfast_engine::offers::OffersRequest;
use holdfast_marketplace::photos::Gallery;
use holdfast_marketplace::search::offers::offers_view;

use super::advice::Proposal;
use super::offer::{Offer, Terms};
use super::trip::{Trip, at_its_field};
use super::{hotel, labels};
use crate::guest::booking::line_fields::LineFields;
use crate::limits::{COMBINED_LINES, ROOM_TYPES_PER_PAGE};
use crate::photos::Photo;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/search/rooms.html")]
pub struct Rooms<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    trip: &'a Trip,
    /// Those that can be booked first, the cheapest first.
    rooms: Vec<Room>,
    /// The stays that can be booked, if this one cannot.
    nearest: Vec<Proposal>,
    next: Option<String>,
    rate_note: Option<String>,
    /// Why the promotion code does not apply to some offer.
    against_code: Option<String>,
    /// Whether these are all of its room types.
    is_whole: bool,
}

impl askama::filters::HtmlSafe for Rooms<'_> {}

struct Room {
    room_type: Arc<RoomType>,
    /// How many the offers are for.
    quantity: u16,
    photos: Vec<Photo>,
    offers: Vec<Offer>,
}

impl<'a> Rooms<'a> {
    pub fn of(ctx: &'a PageContext, hotel: &'a Hotel, trip: &'a Trip) -> Result<Self, Problem> {
        let page = ctx.param("page").and_then(|it| it.parse::<u16>().ok()).unwrap_or(1).max(1);
        let all = hotel.room_types.iter().filter_map(|ix| ctx.state.reader().room_type(*ix));
        let all = all.filter(|it| ctx.state.reader().is_offered(it));
        let mut all = all.skip(usize::from(page - 1) * ROOM_TYPES_PER_PAGE);
        let mut by_quantity: BTreeMap<u16, Vec<Arc<RoomType>>> = BTreeMap::new();
        for room_type in all.by_ref().take(ROOM_TYPES_PER_PAGE) {
            by_quantity.entry(needed(hotel, &room_type, trip)).or_default().push(room_type);
        }
        let rates = match trip.currency {
            Some(currency) if currency != hotel.draft.currency => ctx.state.app.fx_rates()?,
            _ => Rates::NONE,
        };
        let next = hotel::query(ctx, trip).with("page", page.saturating_add(1)).at(ctx.path());
        let next = all.next().map(|_| next + "#rooms");
        let rooms = Vec::new();
        let nearest = Vec::new();
        let is_whole = page == 1 && next.is_none();
        let rate_note = None;
        let against_code = None;
        let mut shown =
            Self { ctx, hotel, trip, rooms, nearest, next, rate_note, against_code, is_whole };
        let gallery = ctx.state.photos.gallery(hotel.id);
        for (quantity, room_types) in by_quantity {
            shown.add(quantity, room_types, &rates, &gallery)?;
        }
        if let Some(why) = shown.against_code.as_ref().filter(|_| shown.has_none()) {
            return Err(ctx.own_fault("promo_code", why));
        }
        shown.rooms.retain(|room| !room.offers.is_empty());
        shown.rooms.sort_by_key(|room| room.offers.first().map(Offer::rank));
        if shown.offers().any(|offer| offer.price.as_ref().is_some_and(|it| it.approx.is_some())) {
            shown.rate_note = Some(labels::rate_note(ctx, &rates.source, rates.date));
        }
        Ok(shown)
    }

    /// Prices room types of which the party needs `quantity`. They are in the order of the offers.
    fn add(
        &mut self,
        quantity: u16,
        room_types: Vec<Arc<RoomType>>,
        rates: &Rates,
        gallery: &Gallery,
    ) -> Result<(), Problem> {
        let Self { ctx, hotel, trip, .. } = *self;
        let party = trip.party(quantity);
        let code = asked_code(ctx.param("promo_code").as_deref())?;
        let request = OffersRequest { hotel, stay: trip.stay, party: &party, code: code.as_ref() };
        let offers =
            ctx.state.app.offers(None, request).map_err(|error| at_its_field(ctx, error.into()))?;
        let (Some(first), Some(last)) = (room_types.first(), room_types.last()) else {
            return Ok(());
        };
        let range = first.ix.0..=last.ix.0;
        let count = hotel.offerings.iter().filter(|it| range.contains(&it.room_type.0)).count();
        let page = offers.page(count, |(room_type, _)| room_type.ix.0 < first.ix.0);
        let view = offers_view(&offers, &page, None, ctx.state.reader(), ctx.language);
        let blockers = view.items.iter().flat_map(|offer| &offer.blockers);
        let mut against_code =
            blockers.filter(|it| it.layer == "promo").map(|it| it.detail.clone());
        self.against_code = self.against_code.take().or_else(|| against_code.next());
        let terms = Terms { ctx, hotel, trip, party: &party, rates };
        for room_type in room_types {
            let both = page.items.iter().zip(&view.items);
            let own = both.filter(|((product, _), _)| product.0.ix == room_type.ix);
            let mut offers: Vec<Offer> =
                own.map(|((product, _), view)| Offer::of(terms, &product.1, view)).collect();
            offers.sort_by_key(Offer::rank);
            let photos = ctx.shown(hotel, &gallery.of_room_type(room_type.id));
            self.rooms.push(Room { room_type, quantity, photos, offers });
        }
        if self.nearest.is_empty() {
            self.nearest = self.proposals(&view.nearest);
        }
        Ok(())
    }

    /// One for each pair of dates.
    fn proposals(&self, nearest: &[NearestView]) -> Vec<Proposal> {
        let ctx = self.ctx;
        let mut proposals = Vec::<Proposal>::new();
        for stay in nearest {
            let query = hotel::query(ctx, self.trip).with("check_in", &stay.check_in);
            let href = query.with("check_out", &stay.check_out).at(ctx.path()) + "#rooms";
            if proposals.iter().all(|known| known.href != href) {
                let detail = ctx.t("{0}, from {1}").with(ctx.nights(stay.nights));
                let label = ctx.stay(&stay.check_in, &stay.check_out);
                proposals.push(Proposal {
                    href,
                    label,
                    detail: detail.with(ctx.money(&stay.total)),
                });
            }
        }
        proposals
    }

    /// The form in which different rooms are combined, if several can be booked.
    pub fn choice(&self) -> Option<LineFields> {
        let mut choice = LineFields::new(self.ctx, self.hotel, &[], COMBINED_LINES);
        // A room that is too small for the whole party may still take a part of it.
        let free = self.rooms.iter().filter(|room| room.available() > 0);
        let plans: Vec<_> = free
            .flat_map(|it| self.ctx.state.rate_plans_of(&it.room_type))
            .map(|it| it.id.to_string())
            .collect();
        choice.plans.retain(|(id, _)| plans.contains(id));
        (choice.plans.len() > 1).then_some(choice)
    }

    fn offers(&self) -> impl Iterator<Item = &Offer> {
        self.rooms.iter().flat_map(|room| &room.offers)
    }

    fn has_none(&self) -> bool {
        self.offers().all(|offer| offer.price.is_none())
    }

    /// The address of the events of these nights; empty for a hotel that is not on sale.
    fn stream(&self) -> String {
        let id = self.hotel.id;
        let stay = self.trip.stay;
        if self.hotel.status != HotelStatus::Live {
            return String::new();
        }
        let from = stay.check_in;
        let to = stay.check_out.minus(1);
        format!("/v1/hotels/{id}/availability/stream?from={from}&to={to}")
    }
}

impl Room {
    fn facts(&self, ctx: &PageContext) -> String {
        let draft = &self.room_type.draft;
        let guests =
            ctx.plural(draft.max_occupancy, ctx.t("For {0} guest"), ctx.t("Up to {0} guests"));
        let size = (draft.size_m2 > 0).then(|| ctx.t("{0} m²").with(draft.size_m2));
        let beds = beds_of(&draft.beds).into_iter();
        let beds = beds.map(|bed| labels::times(bed.count.into(), ctx.feature(&bed.kind)));
        // A limit below the total may be why a party needs more rooms.
        let adults = (draft.max_adults < draft.max_occupancy).then(|| ctx.adults(draft.max_adults));
        let children = (draft.max_children < draft.max_occupancy.saturating_sub(1))
            .then(|| ctx.children(draft.max_children));
        let limits: Vec<_> = adults.into_iter().chain(children).collect();
        let limits = (!limits.is_empty()).then(|| ctx.t("at most {0}").with(limits.join(", ")));
        let guests = limits.map_or_else(|| guests.clone(), |limits| format!("{guests} ({limits})"));
        [guests].into_iter().chain(size).chain(beds).collect::<Vec<_>>().join(" · ")
    }

    fn amenities(&self, ctx: &PageContext) -> String {
        let all = words::amenities(self.room_type.draft.amenities);
        all.map(|word| ctx.feature(word)).collect::<Vec<_>>().join(" · ")
    }

    /// The rooms that are free on every night, as far as an offer tells.
    fn available(&self) -> u32 {
        self.offers.iter().map(|offer| offer.available).max().unwrap_or(0)
    }
}

/// The fewest rooms that take the party. If no number does, the offers say so.
fn needed(hotel: &Hotel, room_type: &RoomType, trip: &Trip) -> u16 {
    let fits = |rooms: &u16| {
        trip.party(*rooms).even().iter().all(|share| {
            let counted = hotel.draft.age_bands.count(share.guests.adults, &share.guests.children);
            room_type.draft.takes(counted.adults, counted.children)
        })
    };
    let least = trip.rooms.unwrap_or(1);
    (least..=trip.rooms_max()).find(fits).unwrap_or(least)
}
