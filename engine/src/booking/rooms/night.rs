//! One night of one room, with its exact share of the price.
//!
//! Nights that are priced together are rounded as one stay, and then each keeps its share.
//! **Invariant**: `price + extra − discount` is the total if prices are inclusive, else the room part.

use crate::booking::account::beyond;
use crate::catalogue::MealPlan;
use crate::hold::Line;
use crate::ids::{RatePlanIx, RoomTypeIx};
use crate::money::{Amount, split};
use crate::quote::{self, Parts, Taxes};
use crate::stay::Occupant;
use crate::stored;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomNight {
    pub room_type: RoomTypeIx,
    pub rate_plan: RatePlanIx,
    /// See [`Line::meals`].
    pub meals: Option<MealPlan>,
    /// Then its meals are those of the plan that it was sold with.
    pub is_moved_by_hotel: bool,
    /// As listed for the adults.
    pub price: Amount,
    /// What the children add.
    pub extra: Amount,
    pub discount: Amount,
    /// Whether these three include service charge and taxes.
    pub inclusive: bool,
    /// `None` for those that the booking was made with. A stored night has its own.
    pub taxes: Option<Taxes>,
    pub parts: Parts,
    /// What guests add to `price` and `extra`. A guest with 0 has left, and can come back for nothing.
    pub supplements: Vec<(Occupant, Amount)>,
    /// Whether staff have agreed its price.
    pub is_agreed: bool,
}

stored!(RoomNight { room_type, rate_plan, meals, is_moved_by_hotel, price, extra, discount, inclusive, taxes, parts, supplements } tagged {} { is_agreed });

impl RoomNight {
    /// A night that has no price yet.
    pub(crate) fn unpriced(
        room_type: RoomTypeIx,
        rate_plan: RatePlanIx,
        meals: Option<MealPlan>,
    ) -> Self {
        Self {
            room_type,
            rate_plan,
            meals,
            is_moved_by_hotel: false,
            price: Amount::ZERO,
            extra: Amount::ZERO,
            discount: Amount::ZERO,
            inclusive: true,
            taxes: None,
            parts: Parts::default(),
            supplements: Vec::new(),
            is_agreed: false,
        }
    }

    pub(crate) fn without_price(&self) -> Self {
        Self {
            is_moved_by_hotel: self.is_moved_by_hotel,
            ..Self::unpriced(self.room_type, self.rate_plan, self.meals)
        }
    }

    /// The nights of one room of a line, without supplements.
    pub(super) fn all_of(line: &Line) -> Vec<Self> {
        let quote = &line.quote;
        let inclusive = quote.nightly.inclusive();
        let runs = quote.nightly.runs().iter();
        let mut runs: Vec<_> =
            runs.map(|run| (run.nights.into(), Some(run.taxes), run.parts)).collect();
        if runs.is_empty() {
            runs.push((quote.nightly.nights(), None, quote.parts()));
        }
        let mut amounts = quote.nightly_total().into_iter().zip(quote.nightly_room());
        let shares = runs.into_iter().flat_map(|(nights, taxes, whole)| {
            let nights: Vec<_> = amounts.by_ref().take(nights).collect();
            divide(whole, &nights).into_iter().map(move |parts| (taxes, parts))
        });
        let listed = quote.nightly.prices().zip(quote.nightly_listed());
        let night = |((taxes, parts), (price, listed)): ((_, Parts), _)| Self {
            price,
            extra: beyond(listed, price),
            discount: beyond(listed, parts.on_basis(inclusive)),
            inclusive,
            taxes,
            parts,
            is_agreed: line.is_agreed,
            ..Self::unpriced(line.room_type, line.rate_plan, line.meals)
        };
        shares.zip(listed).map(night).collect()
    }

    /// Before the discount.
    pub(crate) const fn listed(&self) -> Amount {
        self.price.saturating_add(self.extra)
    }

    /// Makes it cost exactly this with service charge and taxes, by another discount.
    pub(crate) fn set_total(&mut self, total: Amount) -> Option<()> {
        self.parts = quote::parts(total, true, self.taxes?)?;
        let net = self.parts.on_basis(self.inclusive);
        self.discount = beyond(self.listed(), net);
        // Rounding can put it above the listed price.
        self.price = self.price.checked_add(beyond(net, self.listed()))?;
        Some(())
    }
}

pub(crate) fn total<'a>(nights: impl Iterator<Item = &'a RoomNight>) -> Amount {
    nights.map(|night| night.parts.total).fold(Amount::ZERO, Amount::saturating_add)
}

/// Computes the parts of nights from their prices, discounts and tax rates. `None` on overflow.
pub(crate) fn reprice(nights: &mut [&mut RoomNight]) -> Option<()> {
    for run in nights.chunk_by_mut(|a, b| (a.taxes, a.inclusive) == (b.taxes, b.inclusive)) {
        let net: Vec<_> = run.iter().map(|night| beyond(night.listed(), night.discount)).collect();
        let first = run.first()?;
        let sum = Amount::checked_sum(net.iter().copied())?;
        let whole = quote::parts(sum, first.inclusive, first.taxes?)?;
        let amounts = split(whole.total, &net)?.into_iter().zip(split(whole.room, &net)?);
        for (night, parts) in run.iter_mut().zip(divide(whole, &Vec::from_iter(amounts))) {
            night.parts = parts;
        }
    }
    Some(())
}

/// The parts of nights whose totals and room parts are known. Each part adds up to that of the whole.
fn divide(whole: Parts, nights: &[(Amount, Amount)]) -> Vec<Parts> {
    // All charges begin as VAT, which keeps what the others leave.
    let begun = |&(total, room): &(Amount, Amount)| Parts {
        total,
        room,
        vat: total.saturating_sub(room),
        ..Parts::default()
    };
    let mut nights: Vec<_> = nights.iter().map(begun).collect();
    let mut take = |amount: Amount, part: fn(&mut Parts) -> &mut Amount| {
        let left: Vec<_> = nights.iter().map(|night| night.vat.max(Amount::ZERO)).collect();
        for (night, share) in nights.iter_mut().zip(split(amount, &left).unwrap_or_default()) {
            *part(night) = share;
            night.vat = night.vat.saturating_sub(share);
        }
    };
    take(whole.fee, |night| &mut night.fee);
    take(whole.service, |night| &mut night.service);
    nights
}
