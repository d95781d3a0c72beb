//! Another party on nights that a room keeps. Those who leave take away the supplements that were paid
//! for them, and those who join add today's.

use super::layout::{Layout, Source};
use super::{Change, sum};
use crate::booking::account::beyond;
use crate::booking::rooms::{RoomNight, Rooms, reprice};
use crate::civil::Night;
use crate::limits::PRICE_MAX;
use crate::money::{Amount, ratio, split};
use crate::quote::{self, Discount};
use crate::refusal::Code;
use crate::stay::supplements::{Occupant, Tariff};

impl Change<'_> {
    /// By the age bands that the booking was made with.
    pub(super) fn occupants(&self, rooms: &Rooms) -> Vec<Occupant> {
        let basis = self.booking.terms.basis.as_ref();
        let bands = basis.map_or(&self.hotel.draft.age_bands, |basis| &basis.age_bands);
        Occupant::all(bands, rooms.adults, &rooms.children)
    }

    pub(super) fn change_party(
        &self,
        layout: &mut Layout,
        discount: Option<Discount>,
    ) -> Result<(), Code> {
        let mut joining = self.occupants(&layout.after);
        let (staying, leaving): (Vec<_>, Vec<_>) = self
            .occupants(&layout.before)
            .into_iter()
            .partition(|guest| take(&mut joining, |other| other == guest).is_some());
        let keeps_discount = self.has_fixed_discount();
        let mut repriced = Vec::new();
        for (date, night) in layout.nights(Source::is_carried) {
            let before = (night.listed(), night.discount);
            let (returning, new): (Vec<_>, Vec<_>) = joining.iter().partition(|guest| {
                take(&mut night.supplements, |it| *it == (**guest, Amount::ZERO)).is_some()
            });
            leaving.iter().for_each(|guest| leave(night, *guest, keeps_discount));
            if !new.is_empty() {
                let tariff = self.tariff(night.rate_plan)?;
                let present = [staying.as_slice(), &returning].concat();
                let amounts = supplements_today(&tariff, date, night, &present, &new)
                    .ok_or(Code::OccupancyTooMany)?;
                new.into_iter()
                    .zip(amounts)
                    .for_each(|(guest, amount)| join(night, guest, amount, discount));
            }
            if (night.listed(), night.discount) != before {
                repriced.push(night);
            }
        }
        reprice(&mut repriced).ok_or(Code::PriceOutOfRange)
    }

    /// For rooms that were sold before supplements were kept. An adult has today's, but at most an equal
    /// share of the night. The children divide what was paid for them as today's charges would.
    pub(super) fn estimate_supplements(&self, rooms: &mut Rooms, tariff: &Tariff<'_>) {
        let (adults, children): (Vec<_>, Vec<_>) = self
            .occupants(rooms)
            .into_iter()
            .partition(|guest| matches!(guest, Occupant::Adult(_)));
        let heads = i64::try_from(adults.len() + 1).unwrap_or(i64::MAX);
        let today = self.today();
        for (date, night) in
            rooms.stay().dates().zip(rooms.nights.iter_mut()).filter(|it| it.0 >= today)
        {
            let of = |guests: &[Occupant]| {
                supplements_today(tariff, date, night, &[], guests)
                    .unwrap_or_else(|| vec![Amount::ZERO; guests.len()])
            };
            let of_adults =
                of(&adults).into_iter().map(|amount| amount.min(Amount(night.price.0 / heads)));
            let amounts = of_adults.chain(split(night.extra, &of(&children)).unwrap_or_default());
            let all = adults.iter().chain(&children).copied().zip(amounts);
            night.supplements = all.filter(|(_, amount)| *amount > Amount::ZERO).collect();
        }
    }
}

/// Removes the first such item.
fn take<T>(items: &mut Vec<T>, is_meant: impl Fn(&T) -> bool) -> Option<T> {
    Some(items.remove(items.iter().position(is_meant)?))
}

/// On the basis of the night. If the night has no price today, its own stands in.
fn supplements_today(
    tariff: &Tariff<'_>,
    date: Night,
    night: &RoomNight,
    present: &[Occupant],
    joining: &[Occupant],
) -> Option<Vec<Amount>> {
    let word = tariff.word(date);
    let word = word.with_price(word.price().unwrap_or(night.price.min(Amount(PRICE_MAX))));
    let on_basis = |amount| {
        Some(
            quote::parts(amount, tariff.plan.draft.tax_inclusive, night.taxes?)?
                .on_basis(night.inclusive),
        )
    };
    tariff.supplements((date, word), present, joining)?.into_iter().map(on_basis).collect()
}

fn leave(night: &mut RoomNight, guest: Occupant, keeps_discount: bool) {
    let Some((_, paid)) = take(&mut night.supplements, |it| it.0 == guest && it.1 > Amount::ZERO)
    else {
        night.supplements.push((guest, Amount::ZERO));
        return;
    };
    let listed = night.listed();
    let of_extra =
        if matches!(guest, Occupant::Child(_)) { paid.min(night.extra) } else { Amount::ZERO };
    night.extra = beyond(night.extra, of_extra);
    night.price = beyond(night.price, beyond(paid, of_extra));
    let scaled =
        ratio(night.discount, night.listed().0, listed.0.max(1)).filter(|_| !keeps_discount);
    night.discount = scaled.unwrap_or(night.discount).min(night.listed());
}

fn join(night: &mut RoomNight, guest: Occupant, amount: Amount, discount: Option<Discount>) {
    let part =
        if matches!(guest, Occupant::Child(_)) { &mut night.extra } else { &mut night.price };
    *part = part.saturating_add(amount);
    let off =
        discount.filter(|it| matches!(it, Discount::PercentBp(_))).and_then(|it| it.of(amount));
    night.discount = sum([night.discount].into_iter().chain(off));
    night.supplements.extend(Some((guest, amount)).filter(|_| amount > Amount::ZERO));
}
