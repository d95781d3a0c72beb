//! What a hotel cannot change while prices, holds or bookings depend on it: currency and zone.
//!
//! Amounts are minor units of the currency, and nights are dates in the zone. Under another
//! currency or zone, every price, hold and booking would mean something else.

use crate::catalogue::{Hotel, HotelDraft, RatePlan};
use crate::civil::Night;
use crate::command::{Due, Stop};
use crate::limits::NAMED_BOOKINGS_MAX;
use crate::rates::RateWord;
use crate::refusal::{Blocker, Code, Layer, Reason, Refusal};
use crate::state::{Shared, Writer};
use crate::sync::lock;

/// Refuses another currency or zone while there are prices, holds or bookings. The refusal names
/// the first live hold, the bookings whose stay is not over, and each plan that has a price, with
/// its first such night. Amounts in the plans themselves matter only for the currency.
pub(super) fn check(writer: &Writer, hotel: &Hotel, draft: &HotelDraft) -> Result<(), Stop> {
    let other_currency = hotel.draft.currency != draft.currency;
    let same_zone = hotel.draft.zone.eq_ignore_ascii_case(&draft.zone);
    let code = match same_zone {
        _ if other_currency => Code::HotelCurrencyLocked,
        false => Code::HotelZoneLocked,
        true => return Ok(()),
    };
    writer.check_settled(Due::Hotel(hotel.ix))?;
    let today = hotel.zone.night_at(writer.now_ms);
    let found = writer.standing_in_the_way(hotel.ix, today, |_| true);
    let blockers = priced_plans(writer, hotel, other_currency);
    if found.is_empty() && blockers.is_empty() {
        return Ok(());
    }
    Err(Refusal { blockers, bookings: found.bookings, hold: found.hold, ..code.into() }.into())
}

fn priced_plans(writer: &Writer, hotel: &Hotel, amounts_count: bool) -> Vec<Blocker> {
    let (shared, mut unpriced) = (&writer.shared, lock(&writer.unpriced));
    let Some((first, end)) = shared.window() else { return Vec::new() };
    let room_types = hotel.room_types.iter().filter_map(|ix| shared.room_types.get_full(ix.0));
    let standing = room_types.filter(|room_type| !room_type.removed);
    let mut blockers = Vec::new();
    for rate_plan in standing.flat_map(|room_type| room_type.rate_plans.clone()) {
        let plan = shared.rate_plans.get_full(rate_plan.0).filter(|plan| !plan.removed);
        let Some(plan) = plan else { continue };
        let layer = Layer::RatePlan(rate_plan);
        let is_known = unpriced.contains(&rate_plan);
        let priced = if is_known { None } else { first_priced(shared, &plan, (first, end)) };
        if let Some(night) = priced {
            blockers.push(Blocker { reason: Reason::Priced, layer, night });
        } else {
            unpriced.insert(rate_plan);
            if amounts_count && plan.draft.names_amounts() {
                blockers.push(Blocker { reason: Reason::PlanAmounts, layer, night: first });
            }
        }
        if blockers.len() >= NAMED_BOOKINGS_MAX {
            break;
        }
    }
    blockers
}

/// The first night that has a price, for any number of adults.
fn first_priced(shared: &Shared, plan: &RatePlan, (first, end): (Night, Night)) -> Option<Night> {
    let row = shared.rates.row(plan.ix.0)?;
    let nights = row.nights(first, end.0.saturating_sub(first.0)).zip(first.until(end));
    let is_priced = |night: Night, word: RateWord| {
        let dated = || shared.overlays.at(plan.ix.0, night).occupancy;
        word.price().is_some() || (word.overlaid() && !dated().is_empty())
    };
    let mut words = nights.map(|(slot, night)| (night, RateWord(row.load(slot))));
    words.find(|&(night, word)| is_priced(night, word)).map(|(night, _)| night)
}
