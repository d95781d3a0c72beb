//! Prices of a changed booking. Nights that it already has keep their price and their tax rates.
//! New nights cost today's price, with the charges that the hotel has today. All of this uses the
//! version of the tax table that the booking was made under.

use std::ops::Range;
use std::sync::Arc;

use super::Change;
use super::portions::Portion;
use super::promotion::Going;
use crate::catalogue::{DateChanges, RatePlan};
use crate::civil::Night;
use crate::hold::{Line, Lines};
use crate::money::{Amount, split};
use crate::quote::runs::{Shares, in_runs};
use crate::quote::{self, Discount, Nights, RoomQuote, Taxes};
use crate::refusal::{Code, Refusal};
use crate::stay::{RoomRequest, Stay, by_age, join, list_nights};

/// The lines with their prices, and their total. Equal lines are merged.
pub(super) fn price(
    change: &Change<'_>,
    portions: &[Portion<'_>],
    going: Going,
) -> Result<(Lines, Amount), Refusal> {
    let mut lines = Lines::default();
    let mut total = Amount::ZERO;
    for portion in portions {
        let line = price_portion(change, portion, going)?;
        let amount = line.quote.total.checked_mul(i64::from(line.quantity));
        total = amount.and_then(|amount| total.checked_add(amount)).ok_or(Code::PriceOutOfRange)?;
        join(&mut lines, line);
    }
    Ok((lines, total))
}

fn price_portion(
    change: &Change<'_>,
    portion: &Portion<'_>,
    going: Going,
) -> Result<Line, Refusal> {
    let stay = change.moment.stay;
    let (_, rate_plan) = change.product(portion)?;
    let (policy, deposit) = match portion.kept {
        Some(line) => (Arc::clone(&line.policy), line.deposit),
        None => (Arc::clone(&rate_plan.draft.policy), rate_plan.draft.deposit),
    };
    let rooms = Rooms { change, portion, rate_plan: &rate_plan };
    let quote = match portion.kept {
        Some(line) if stay == change.terms.stay() => line.quote.clone(),
        Some(line) => rooms.requote(&line.quote, going)?,
        None => {
            let nights = rooms.list_nights(stay)?;
            let off = discounts(&nights, &[], 0..0, going.discount);
            let off = off.ok_or(Code::PriceOutOfRange)?;
            let mut shares = Shares::default();
            shares.push(stay.nights(), change.taxes_today());
            change.quote(nights, rate_plan.draft.tax_inclusive, off, &shares)?
        }
    };
    let deadlines = match portion.kept {
        // The deadlines that the guest was promised.
        Some(line) if stay.check_in == change.terms.check_in => line.deadlines.clone(),
        // A hotel keeps its time zone while it has bookings.
        _ => policy.deadlines(stay.check_in, &change.hotel.zone),
    };
    let line = Line {
        room_type: portion.room_type,
        rate_plan: portion.rate_plan,
        quantity: portion.quantity,
        adults: portion.adults,
        children: by_age(portion.children),
        quote,
        policy,
        deposit,
        deadlines,
        delay: 0,
        meals: None,
        date_changes: DateChanges::Always,
        is_agreed: false,
    };
    Ok(if change.is_legacy { line.into_legacy(portion.children) } else { line })
}

/// The rooms of a portion, and the rate plan that prices the nights they get.
struct Rooms<'a> {
    change: &'a Change<'a>,
    portion: &'a Portion<'a>,
    rate_plan: &'a RatePlan,
}

impl Rooms<'_> {
    /// The quote for rooms that the booking has, over other dates: its own nights at their price,
    /// new nights at today's.
    fn requote(&self, quote: &RoomQuote, going: Going) -> Result<RoomQuote, Refusal> {
        let change = self.change;
        let (stay, before) = (change.moment.stay, change.terms.stay());
        // If no night is kept, all of the stay is on one side.
        let from = before.check_in.clamp(stay.check_in, stay.check_out);
        let until = before.check_out.clamp(from, stay.check_out);
        let ahead = Stay { check_in: stay.check_in, check_out: from };
        let behind = Stay { check_in: until, check_out: stay.check_out };
        let mut nights = self.list_on_basis(ahead, quote.nightly.inclusive())?;
        let first = usize::from(from.0.saturating_sub(before.check_in.0));
        let count = usize::from(until.0 - from.0);
        let prices = quote.nightly.prices().skip(first).take(count).collect();
        let extras = quote.nightly.extras().iter().skip(first).take(count).copied().collect();
        append(&mut nights, Nights { prices, extras });
        append(&mut nights, self.list_on_basis(behind, quote.nightly.inclusive())?);
        if nights.extras.iter().all(|&extra| extra == Amount::ZERO) {
            // None of the remaining nights has extras: leave the list empty.
            nights.extras.clear();
        }
        // A night that the booking keeps also keeps its discount.
        let had = if going.lost { Vec::new() } else { quote.nightly_discount() };
        let off: Vec<_> = had.into_iter().skip(first).take(count).collect();
        let own = usize::from(ahead.nights())..usize::from(ahead.nights()) + count;
        let discounts = discounts(&nights, &off, own, going.discount);
        let discounts = discounts.ok_or(Code::PriceOutOfRange)?;
        let mut shares = Shares::default();
        shares.push(ahead.nights(), change.taxes_today());
        // A legacy entry taxes all nights by the new check-in date.
        let supply = if change.is_legacy { stay.check_in } else { before.check_in };
        let had = quote.shares(change.taxes_made(supply));
        shares.push_part(&had, from.0.saturating_sub(before.check_in.0), until.0 - from.0);
        shares.push(behind.nights(), change.taxes_today());
        change.quote(nights, quote.nightly.inclusive(), discounts, &shares)
    }

    /// Today's prices of some nights, converted to the basis of the booking: with or without taxes.
    fn list_on_basis(&self, stay: Stay, inclusive: bool) -> Result<Nights, Refusal> {
        if stay.nights() == 0 {
            return Ok(Nights::default());
        }
        let nights = self.list_nights(stay)?;
        let tax_inclusive = self.rate_plan.draft.tax_inclusive;
        if tax_inclusive == inclusive {
            return Ok(nights);
        }
        // The plan has changed its basis since the booking: use what these nights cost on the
        // booking's.
        let quote = quote::room(nights, tax_inclusive, self.change.taxes_today(), None);
        let quote = quote.ok_or(Code::PriceOutOfRange)?;
        let prices = if inclusive { quote.nightly_total() } else { quote.nightly_room() };
        Ok(Nights { prices: prices.into(), ..Nights::default() })
    }

    /// Today's prices of some nights.
    fn list_nights(&self, stay: Stay) -> Result<Nights, Refusal> {
        let Self { change, portion, rate_plan } = self;
        let (adults, children) = (portion.adults, portion.children);
        let asked = RoomRequest { stay, adults, children, discount: None, quoted: None };
        list_nights(change.shared, change.hotel, rate_plan, asked)
            .ok_or_else(|| Code::RateMissing.into())
    }
}

/// The discount of each night. The booking's own nights (at `own`) keep theirs (`off`). New nights
/// get the promotion's percentage. A fixed amount is for the whole room: new nights divide what the
/// own nights have left of it, in proportion to their listed prices. `None` on overflow.
fn discounts(
    nights: &Nights,
    off: &[Amount],
    own: Range<usize>,
    discount: Option<Discount>,
) -> Option<Vec<Amount>> {
    let listed = |(at, price): (usize, &Amount)| {
        let extra = nights.extras.get(at).copied().unwrap_or_default();
        if own.contains(&at) { Some(Amount::ZERO) } else { price.checked_add(extra) }
    };
    let fresh = nights.prices.iter().enumerate().map(listed).collect::<Option<Vec<_>>>()?;
    let sum = Amount::checked_sum(fresh.iter().copied())?;
    let more = match discount {
        None => Amount::ZERO,
        Some(Discount::Fixed(amount)) => {
            Discount::Fixed(amount.saturating_sub(off.iter().sum())).of(sum)?
        }
        Some(percent) => percent.of(sum)?,
    };
    let mut discounts =
        if more > Amount::ZERO { split(more, &fresh)? } else { vec![Amount::ZERO; fresh.len()] };
    for (night, off) in discounts.iter_mut().skip(own.start).zip(off) {
        *night = *off;
    }
    Some(discounts)
}

impl Change<'_> {
    /// The tax rates of nights that the booking gets.
    fn taxes_today(&self) -> Taxes {
        let supply = self.moment.stay.check_in;
        self.shared.taxes_at(self.terms.tax_version, self.hotel, supply)
    }

    /// The tax rates that the booking was made with, for a check-in. They apply to quotes without
    /// runs.
    fn taxes_made(&self, supply: Night) -> Taxes {
        let (province, profile) = self.terms.taxed_by(self.hotel);
        self.shared.taxes_by(self.terms.tax_version, province, profile, supply)
    }

    /// The quote for nights with these discounts and tax rates.
    fn quote(
        &self,
        nights: Nights,
        inclusive: bool,
        discounts: Vec<Amount>,
        shares: &Shares,
    ) -> Result<RoomQuote, Refusal> {
        let usual = self.taxes_made(self.moment.stay.check_in);
        let quote = if shares.all() == Some(usual) {
            let sum = discounts.iter().try_fold(Amount::ZERO, |sum, &off| sum.checked_add(off));
            let off = sum.filter(|&off| off > Amount::ZERO).map(Discount::Fixed);
            quote::room(nights, inclusive, usual, off).map(|quote| quote.with_discounts(discounts))
        } else {
            in_runs(nights, inclusive, discounts, shares)
        };
        quote.ok_or_else(|| Code::PriceOutOfRange.into())
    }
}

/// Appends later nights. If only one side has extras, those of the other are 0.
fn append(nights: &mut Nights, later: Nights) {
    if !nights.extras.is_empty() || !later.extras.is_empty() {
        nights.extras.resize(nights.prices.len(), Amount::ZERO);
        let mut extras = later.extras;
        extras.resize(later.prices.len(), Amount::ZERO);
        nights.extras.extend(extras);
    }
    nights.prices.extend(later.prices);
}
