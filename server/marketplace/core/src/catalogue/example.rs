//! What a guest would pay under a rate plan that need not be saved. The engine computes every
//! amount, as for a hold.

use std::iter::{empty, repeat_n};

use holdfast_api_types::quote::{Priceable, StayQuote};
use holdfast_engine::Night;
use holdfast_engine::catalogue::{Hotel, RatePlanDraft, RoomType};
use holdfast_engine::money::Amount;
use holdfast_engine::quote::{self, Nights};

use crate::app::App;

pub struct ExampleStay {
    pub check_in: Night,
    pub nights: u16,
    pub adults: u8,
    /// Each night's price in the calendar, which for a derived plan is its parent's.
    pub price: Amount,
}

impl App {
    /// The price of each night, and the quote of one room. `None` if the nights get no price.
    pub fn example_quote(
        &self,
        hotel: &Hotel,
        room_type: &RoomType,
        plan: &RatePlanDraft,
        stay: &ExampleStay,
    ) -> Option<(Amount, StayQuote)> {
        let ExampleStay { check_in, nights, adults, price } = *stay;
        let listed = plan.derived_from.map_or(Some(price), |it| it.by.of(price))?;
        let night =
            plan.occupancy.price((adults, room_type.draft.max_adults), listed, empty()).ok()?;
        let nights =
            Nights { prices: repeat_n(night, nights.into()).collect(), ..Nights::default() };
        let taxes = self.reader().taxes_of(hotel, check_in);
        let quote = quote::room(nights, plan.tax_inclusive, taxes, None)?;
        let about = Priceable {
            check_in,
            quantity: 1,
            currency: hotel.draft.currency,
            policy: &plan.policy,
            deadlines: &plan.policy.deadlines(check_in, &hotel.zone),
            deposit: plan.deposit,
            zone: &hotel.zone,
        };
        Some((night, StayQuote::of(&quote, about)))
    }
}
