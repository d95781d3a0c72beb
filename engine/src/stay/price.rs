//! Prices of stays: of a line in a hold, and of a quote for a door.
//!
//! Reads the listed price of each night; `quote` adds service charge and taxes.

use std::sync::Arc;

use super::{Pricing, Stay};
use crate::catalogue::{Hotel, RatePlan};
use crate::command::HoldLine;
use crate::few::{Few, Rare};
use crate::hold::{Line, Lines};
use crate::ids::RatePlanIx;
use crate::money::{Amount, split};
use crate::prefetch::prefetch_lines;
use crate::quote::{self, Discount, Nights, RoomQuote, Version};
use crate::rates::RateWord;
use crate::refusal::{Code, Refusal};
use crate::rules::Feature;
use crate::state::Shared;

/// A request for the price of one room.
#[derive(Debug, Clone, Copy)]
pub struct RoomRequest<'a> {
    pub stay: Stay,
    /// Of one room.
    pub adults: u8,
    /// Ages in years, of one room.
    pub children: &'a [u8],
    pub discount: Option<Discount>,
    /// A quote made earlier with this discount. It is used if its data are still current.
    pub quoted: Option<&'a (Version, RoomQuote)>,
}

impl<'a> RoomRequest<'a> {
    /// The request of a line, with the door's quote and without a promotion.
    #[must_use]
    pub fn of(stay: Stay, line: &'a HoldLine) -> Self {
        let HoldLine { adults, ref children, ref quote, .. } = *line;
        Self { stay, adults, children, discount: None, quoted: quote.as_ref() }
    }

    /// The same with another promotion or none, to be quoted again.
    #[must_use]
    pub const fn with(self, discount: Option<Discount>) -> Self {
        Self { discount, quoted: None, ..self }
    }
}

/// The line with its fixed price, and the total of all its rooms. An earlier quote is used if its
/// data are still current.
#[inline]
pub fn price_line(
    shared: &Shared,
    hotel: &Hotel,
    asked: RoomRequest<'_>,
    line: &HoldLine,
) -> Result<(Line, Amount), Refusal> {
    let guard = shared.rate_plans.get(line.rate_plan.0);
    let Some(rate_plan) = guard.as_ref().and_then(|guard| guard.as_ref()) else {
        return Err(Code::NotFound.into());
    };
    let standing = standing_version(shared, line.rate_plan);
    let quote = match (line.agreed_total, asked.quoted) {
        (Some(total), _) => {
            agreed_quote(shared, hotel, asked.stay, total).ok_or(Code::PriceOutOfRange)?
        }
        (_, Some((version, quote)))
            if *version == standing && quote.is_whole(asked.stay.nights()) =>
        {
            quote.clone()
        }
        _ => quote_room(shared, hotel, rate_plan, asked).ok_or(Code::RateMissing)?.1,
    };
    let amount = quote.total.checked_mul(i64::from(line.quantity)).ok_or(Code::PriceOutOfRange)?;
    let policy = &rate_plan.draft.policy;
    let priced = Line {
        room_type: line.room_type,
        rate_plan: line.rate_plan,
        quantity: line.quantity,
        adults: line.adults,
        children: by_age(&line.children),
        quote,
        policy: Arc::clone(policy),
        deposit: rate_plan.draft.deposit,
        deadlines: policy.deadlines(asked.stay.check_in, &hotel.zone),
        delay: 0,
        meals: shared.has(Feature::Rooms).then_some(rate_plan.draft.meal_plan),
        date_changes: rate_plan.draft.date_changes,
        is_agreed: line.agreed_total.is_some(),
    };
    Ok((priced, amount))
}

/// An agreed total includes service charge and taxes, and is divided evenly among the nights.
fn agreed_quote(shared: &Shared, hotel: &Hotel, stay: Stay, total: Amount) -> Option<RoomQuote> {
    let prices = split(total, &vec![Amount::ZERO; stay.nights().into()])?.into();
    quote::room(
        Nights { prices, ..Nights::default() },
        true,
        shared.taxes_of(hotel, stay.check_in),
        None,
    )
}

/// Ages in sorted order, because a party is a multiset.
#[must_use]
#[inline]
pub fn by_age(children: &[u8]) -> Rare<u8, 16> {
    let mut ages: Rare<u8, 16> = children.iter().copied().collect();
    ages.sort_unstable();
    ages
}

/// Adds a line to those of a hold or booking. Equal rooms become one line, however they were
/// requested.
#[inline]
pub(crate) fn join(lines: &mut Lines, line: Line) {
    match lines.iter_mut().find(|known| known.is_alike(&line)) {
        Some(known) => known.quantity = known.quantity.saturating_add(line.quantity),
        None => lines.push(line),
    }
}

/// The current versions of the data for a quote on a rate plan.
#[must_use]
pub fn standing_version(shared: &Shared, rate_plan: RatePlanIx) -> Version {
    Version { rates: shared.quote_version(rate_plan), taxes: shared.tax_version() }
}

/// The price of one room for a stay, with the versions of its data. `None` if a night has no price
/// or the sum does not fit.
#[must_use]
pub fn quote_room(
    shared: &Shared,
    hotel: &Hotel,
    rate_plan: &RatePlan,
    asked: RoomRequest<'_>,
) -> Option<(Version, RoomQuote)> {
    // These are far apart in memory: wait for them together.
    if let Some(row) = shared.rates.row(rate_plan.ix.0) {
        row.prefetch(asked.stay.check_in, asked.stay.nights());
    }
    prefetch_lines::<_, 8>(std::ptr::from_ref(hotel));
    prefetch_lines::<_, 4>(std::ptr::from_ref(rate_plan));
    // Read the version first, then the data: if a write comes in between, apply sees the old
    // version and quotes again. Read the records again here, because the caller's may be older than
    // the version.
    let version = standing_version(shared, rate_plan.ix);
    let (hotel, rate_plan) =
        (shared.hotels.get(hotel.ix.0)?, shared.rate_plans.get(rate_plan.ix.0)?);
    let (hotel, rate_plan) = (hotel.as_ref()?, rate_plan.as_ref()?);
    let nights = list_nights(shared, hotel, rate_plan, asked)?;
    let taxes = shared.taxes_of(hotel, asked.stay.check_in);
    let quote = quote::room(nights, rate_plan.draft.tax_inclusive, taxes, asked.discount)?;
    Some((version, quote))
}

/// The sum of [`list_nights`], in minor units.
#[must_use]
pub fn list_sum(
    shared: &Shared,
    hotel: &Hotel,
    rate_plan: RatePlanIx,
    asked: RoomRequest<'_>,
) -> Option<Amount> {
    let rate_plan = shared.rate_plans.get(rate_plan.0)?;
    list_nights(shared, hotel, rate_plan.as_ref()?, asked)?.sum()
}

/// The current listed price of each night of a stay. `None` if a night has no price for the party.
#[must_use]
pub fn list_nights(
    shared: &Shared,
    hotel: &Hotel,
    rate_plan: &RatePlan,
    asked: RoomRequest<'_>,
) -> Option<Nights> {
    let room_type = shared.room_types.get(rate_plan.room_type.0)?;
    let room_type = &room_type.as_ref()?.draft;
    let party = (asked.adults, asked.children);
    let pricing = Pricing::of(&hotel.draft, room_type, rate_plan, party);
    let row = shared.rates.row(rate_plan.ix.0)?;
    let count = asked.stay.nights();
    let mut prices = Few::default();
    let slots = row.nights(asked.stay.check_in, count);
    for (slot, night) in slots.zip(asked.stay.check_in.until(asked.stay.check_out)) {
        let word = RateWord(row.load(slot));
        prices.push(pricing.night(shared, word, night).ok()?);
    }
    let priced = if pricing.extra() == Amount::ZERO { 0 } else { prices.len() };
    let extras = std::iter::repeat_n(pricing.extra(), priced).collect();
    Some(Nights { prices, extras })
}
