//! Supplements: what each guest beyond the first adds to the price of a night.
//!
//! A booking keeps those that it was sold with, so that a guest who leaves takes away what was paid
//! for them, whatever the plan says by then.

use std::sync::Arc;

use super::{Pricing, Stay};
use crate::booking::account::beyond;
use crate::catalogue::{AgeBands, Hotel, RatePlan, RoomType};
use crate::civil::Night;
use crate::codec::{Decode, Encode, PerNight};
use crate::hold::Line;
use crate::ids::RatePlanIx;
use crate::limits::LINE_SUPPLEMENTS_MAX;
use crate::money::Amount;
use crate::rates::RateWord;
use crate::state::Shared;
use crate::stored;

/// A guest as a price counts them. The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Occupant {
    /// The adult with this number, from 2. A child above the last age band is one, too.
    Adult(u8),
    /// By age in years.
    Child(u8),
}

/// What one guest of each room of a line adds to its nights, as listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Supplement {
    /// Its position.
    pub line: u8,
    pub occupant: Occupant,
    pub amounts: PerNight<Amount>,
}

stored!(Supplement { line, amounts } tagged {} { occupant });

impl Occupant {
    /// The guests of a room beyond the first: the adults, then the children.
    pub(super) fn all(bands: &AgeBands, adults: u8, children: &[u8]) -> Vec<Self> {
        let adults = (2..=bands.count(adults, children).adults).map(Self::Adult);
        let children = children.iter().filter(|age| bands.count(0, &[**age]).adults == 0);
        adults.chain(children.copied().map(Self::Child)).collect()
    }
}

/// A rate plan with what its prices depend on.
pub(super) struct Tariff<'a> {
    shared: &'a Shared,
    hotel: &'a Hotel,
    pub room_type: Arc<RoomType>,
    pub plan: Arc<RatePlan>,
}

impl<'a> Tariff<'a> {
    /// `None` if the hotel has never had this plan.
    pub fn of(shared: &'a Shared, hotel: &'a Hotel, plan: RatePlanIx) -> Option<Self> {
        let plan = shared.rate_plans.get_full(plan.0)?;
        let room_type = shared.room_types.get_full(plan.room_type.0)?;
        (room_type.hotel == hotel.ix).then_some(Self { shared, hotel, room_type, plan })
    }

    pub fn pricing(&self, adults: u8, children: &[u8]) -> Pricing<'_> {
        Pricing::of(&self.hotel.draft, &self.room_type.draft, &self.plan, (adults, children))
    }

    pub fn word(&self, night: Night) -> RateWord {
        let row = self.shared.rates.row(self.plan.ix.0);
        RateWord(row.and_then(|row| Some(row.load(row.slot(night)?))).unwrap_or_default())
    }

    /// What each of the guests who join adds to a night with this word. None is negative, and together
    /// they are the difference between the two parties. `None` if the whole party has no price.
    pub fn supplements(
        &self,
        (night, word): (Night, RateWord),
        present: &[Occupant],
        joining: &[Occupant],
    ) -> Option<Vec<Amount>> {
        let mut party = (1u8, Vec::new());
        let add = |party: &mut (u8, Vec<u8>), occupant: &Occupant| match *occupant {
            Occupant::Adult(_) => party.0 = party.0.saturating_add(1),
            Occupant::Child(age) => party.1.push(age),
        };
        let price = |party: &(u8, Vec<u8>)| {
            let pricing = self.pricing(party.0, &party.1);
            Some(pricing.night(self.shared, word, night).ok()?.saturating_add(pricing.extra()))
        };
        present.iter().for_each(|occupant| add(&mut party, occupant));
        let mut before_each = Vec::with_capacity(joining.len());
        for occupant in joining {
            before_each.push(price(&party));
            add(&mut party, occupant);
        }
        let least = before_each.first().copied().flatten().unwrap_or_default();
        let mut with = price(&party)?;
        let mut amounts = Vec::from_iter(before_each.into_iter().rev().map(|without| {
            let without = without.map_or(with, |price| price.max(least).min(with));
            beyond(std::mem::replace(&mut with, without), without)
        }));
        amounts.reverse();
        Some(amounts)
    }
}

impl Line {
    /// Those of other lines are estimated at their first change. Lines of earlier releases have no meals.
    pub(super) fn keeps_supplements(&self) -> bool {
        let guests = usize::from(self.adults) + self.children.len();
        self.meals.is_some() && guests * self.quote.nightly.nights() <= LINE_SUPPLEMENTS_MAX
    }
}

/// The supplements in the prices of new lines, without those that are 0 on every night.
pub(crate) fn of_lines(
    shared: &Shared,
    hotel: &Hotel,
    stay: Stay,
    lines: &[Line],
) -> Vec<Supplement> {
    let mut found = Vec::new();
    for (position, line) in (0..=u8::MAX).zip(lines).filter(|(_, line)| may_have_any(shared, line))
    {
        let Some(tariff) = Tariff::of(shared, hotel, line.rate_plan) else { continue };
        let guests = Occupant::all(&hotel.draft.age_bands, line.adults, &line.children);
        let of_night = |night| tariff.supplements((night, tariff.word(night)), &[], &guests);
        let nights: Vec<_> =
            stay.dates().map(|night| of_night(night).unwrap_or_default()).collect();
        for (at, occupant) in guests.iter().enumerate() {
            let amounts = nights.iter().map(|night| night.get(at).copied().unwrap_or_default());
            if amounts.clone().any(|amount| amount > Amount::ZERO) {
                found.push(Supplement {
                    line: position,
                    occupant: *occupant,
                    amounts: PerNight(amounts.collect()),
                });
            }
        }
    }
    found
}

/// False for most lines, by records that their hold has just read.
fn may_have_any(shared: &Shared, line: &Line) -> bool {
    let depends_on_adults = || {
        let plan = shared.rate_plans.get(line.rate_plan.0);
        matches!(plan.as_deref(), Some(Some(plan)) if !plan.draft.occupancy.is_flat(line.adults))
            || shared.overlays.of(line.rate_plan.0).is_some()
    };
    line.keeps_supplements()
        && !line.is_agreed
        && (!line.children.is_empty() || (line.adults > 1 && depends_on_adults()))
}
