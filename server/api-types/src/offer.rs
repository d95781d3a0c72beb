//! Offers: every room type and rate plan of a hotel for one stay, with its price or the reasons
//! against it.

use holdfast_engine::Reader;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{RatePlanIx, RoomTypeIx};
use holdfast_engine::offers::{Offer, OfferState as EngineState, Product};
use holdfast_engine::party::Party;
use holdfast_engine::promo::PromoCode;
use holdfast_engine::stay::Stay;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::explain::{NearestView, more_blockers};
use super::language::{Language, states};
use super::promo::asked_code;
use super::quote::{Priceable, StayQuote, free_until};
use super::rate_plan::MealPlan;
use super::shown::Shown;
use super::stay::{PartyParams, RoomsView, check_asked};
use super::text::Text;
use crate::error::refused;
use crate::instant::{self, Local};
use crate::limits::OFFERS_PAGE_DEFAULT;
use crate::page;
use crate::problem::{Blocker, Problem};
use crate::variants::same_variants;

/// The stay.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct OffersParams {
    #[param(example = "2027-04-13", format = Date)]
    pub check_in: String,
    #[param(example = "2027-04-15", format = Date)]
    pub check_out: String,
    /// Rooms of one type. Default 1.
    pub rooms: Option<u16>,
    /// Adults in all rooms together. Default 2 per room.
    pub adults: Option<u16>,
    /// Ages of the children in all rooms together, in years.
    #[param(example = "5,8")]
    pub children_ages: Option<String>,
    /// The guests of each room, instead of `rooms`, `adults` and `children_ages`. Repeat it for
    /// each room: the number of adults, then a hyphen and the ages of the children
    /// (`party=2-5,8&party=1`). Without it, the guests are distributed over the rooms at the lowest
    /// price.
    #[param(schema_with = super::stay::party_schema)]
    #[serde(default)]
    pub party: Vec<String>,
    /// A promotion code of the hotel's partner.
    #[param(example = "SONGKRAN")]
    pub promo_code: Option<String>,
    /// Page size, 1 to 200. Default 200.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

impl OffersParams {
    pub fn check(&self) -> Result<(Stay, Party, Option<PromoCode>), Problem> {
        let dates = (self.check_in.as_str(), self.check_out.as_str());
        let params = PartyParams {
            rooms: self.rooms,
            adults: self.adults,
            children_ages: self.children_ages.as_deref(),
            party: &self.party,
        };
        let (stay, party) = check_asked(dates, params)?;
        Ok((stay, party, asked_code(self.promo_code.as_deref())?))
    }
}

/// The size of a page of offers, and the [`sort_key`] after which it begins.
pub fn check_paging(
    limit: Option<usize>,
    cursor: Option<&str>,
) -> Result<(usize, Option<[u8; 8]>), Problem> {
    let most = page::limit(limit.or(Some(OFFERS_PAGE_DEFAULT)))?;
    Ok((most, cursor.map(page::decode_cursor).transpose()?))
}

/// The sort key of an offer, which cursors contain.
pub fn sort_key(room_type: RoomTypeIx, rate_plan: RatePlanIx) -> [u8; 8] {
    (u64::from(room_type.0) << 32 | u64::from(rate_plan.0)).to_be_bytes()
}

/// Whether an offer can be booked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OfferState {
    Available,
    /// No rooms are available, but some are only on hold and may become available.
    HeldOut,
    SoldOut,
    /// Not available for this stay: closed, without a price, or against a stay restriction.
    Closed,
}

impl OfferState {
    pub fn label(self, language: Language) -> &'static str {
        let value = match self {
            Self::Available => "available",
            Self::HeldOut => "held_out",
            Self::SoldOut => "sold_out",
            Self::Closed => "closed",
        };
        states::label(language, "offer", value)
    }
}

/// One room type with one rate plan.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct OfferView {
    pub room_type_id: String,
    pub room_type_name: Text,
    pub rate_plan_id: String,
    pub rate_plan_name: Text,
    pub meal_plan: MealPlan,
    pub state: OfferState,
    /// `state` for people, in the requested language.
    pub state_label: &'static str,
    /// Rooms of the type that are available on every night; 0 if closed.
    pub available: u32,
    /// The price of all rooms; present if the state is `available`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quote: Option<StayQuote>,
    /// The guests of each room, as priced; a hold with these lines costs the same. Present with a
    /// quote.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub party: Vec<RoomsView>,
    /// The end of free cancellation. Present with a quote, while cancelling is still free.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, format = DateTime)]
    pub free_cancellation_until: Option<Shown<Local>>,
    /// For `held_out`: the earliest time at which a hold at the hotel expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = DateTime)]
    pub earliest_expiry: Option<String>,
    /// Why it cannot be booked; present if there is no quote. A page lists at most 10,000 blockers,
    /// evenly divided among its offers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub blockers: Vec<Blocker>,
    /// The number of further blockers that are not listed; explain lists all of them for a single
    /// rate plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub more_blockers: Option<u32>,
}

/// An offer's surroundings.
#[derive(Debug, Clone, Copy)]
pub struct Offered<'a> {
    pub hotel: &'a Hotel,
    pub product: &'a Product,
    pub stay: Stay,
    /// Log time.
    pub now: LogTimeMs,
    pub language: Language,
}

impl OfferView {
    /// Lists at most `named` blockers.
    pub fn of(offer: &Offer, about: Offered<'_>, reader: &Reader, named: usize) -> Self {
        let Offered { hotel, product: (room_type, rate_plan), stay, now, language } = about;
        let state = OfferState::from(offer.state);
        let quote = quote(offer, about);
        let is_quoted = quote.is_some();
        let shares = offer.priced.iter().filter(|_| is_quoted);
        let blockers = offer.blockers.iter().take(named);
        let policy = &rate_plan.draft.policy;
        let expiry = || {
            let at = reader.earliest_expiry(hotel.ix);
            (at != LogTimeMs::MAX).then(|| instant::local(at, &hotel.zone))
        };
        Self {
            room_type_id: room_type.id.to_string(),
            room_type_name: Text::from(&room_type.draft.name),
            rate_plan_id: rate_plan.id.to_string(),
            rate_plan_name: Text::from(&rate_plan.draft.name),
            meal_plan: rate_plan.draft.meal_plan.into(),
            state,
            state_label: state.label(language),
            available: offer.available,
            party: shares.map(|one| RoomsView::from(&one.share)).collect(),
            quote,
            free_cancellation_until: is_quoted
                .then(|| free_until(policy, hotel, stay.check_in, now))
                .flatten(),
            earliest_expiry: (offer.state == EngineState::HeldOut).then(expiry).flatten(),
            blockers: blockers
                .map(|blocker| Blocker::from(&refused::Blocker::of(blocker, reader)))
                .map(|blocker| blocker.in_language(language))
                .collect(),
            more_blockers: more_blockers(offer.blockers.len().saturating_sub(named)),
        }
    }
}

/// The price of all rooms together; `None` if the offer has none.
fn quote(offer: &Offer, about: Offered<'_>) -> Option<StayQuote> {
    let Offered { hotel, product: (_, rate_plan), stay, .. } = about;
    let policy = &rate_plan.draft.policy;
    let deadlines = policy.deadlines(stay.check_in, &hotel.zone);
    let quotes = offer.priced.iter().map(|one| {
        let about = Priceable {
            check_in: stay.check_in,
            quantity: one.share.rooms,
            currency: hotel.draft.currency,
            policy,
            deadlines: &deadlines,
            deposit: rate_plan.draft.deposit,
            zone: &hotel.zone,
        };
        StayQuote::of(&one.quote, about)
    });
    quotes.reduce(StayQuote::plus)
}

same_variants!(OfferState, EngineState: Available, HeldOut, SoldOut, Closed);

/// The offers of a hotel for one stay.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct OffersView {
    pub hotel_id: String,
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    pub nights: u16,
    pub rooms: u16,
    /// By room type, then rate plan; the oldest first.
    pub items: Vec<OfferView>,
    /// `null` on the last page.
    pub next_cursor: Option<String>,
    /// The nearest stays that can be booked, if no offer is available on any page.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nearest: Vec<NearestView>,
}
