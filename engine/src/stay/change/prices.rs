//! Prices the nights that a change takes: at today's price, at an agreed one, or at the lower of two.

use super::layout::{Layout, Source};
use super::{Change, sum};
use crate::booking::account::beyond;
use crate::booking::rooms::{RoomNight, reprice, total};
use crate::money::{Amount, split};
use crate::quote::Discount;
use crate::refusal::Code;

impl Change<'_> {
    /// The layouts with their prices. Without `promo_has_money`, only what is kept has a discount.
    pub(super) fn priced(
        &self,
        layouts: &[Layout],
        promo_has_money: bool,
    ) -> Result<Vec<Layout>, Code> {
        let mut layouts = layouts.to_vec();
        for layout in &mut layouts {
            if let Some(agreed) = layout.agreed_total {
                self.agree(layout, agreed).ok_or(Code::PriceOutOfRange)?;
            } else if !layout.gives_up && layout.after != layout.before {
                let discount = self.discount_for(&layout.after).filter(|_| promo_has_money);
                self.restore_discount(layout, discount).ok_or(Code::PriceOutOfRange)?;
                self.change_party(layout, discount)?;
                self.take_lower_price(layout, discount);
                layout.is_free_upgrade |= self.booking.terms.is_complimentary()
                    && layout
                        .sources
                        .iter()
                        .any(|it| matches!(it, Source::Moved | Source::MovedByHotel));
                self.price_as_today(layout, Source::is_unpriced, discount)?;
                self.withdraw_discount(layout).ok_or(Code::PriceOutOfRange)?;
            }
        }
        Ok(layouts)
    }

    /// Divides evenly among the open nights what the past ones leave. `None` if they leave too little.
    fn agree(&self, layout: &mut Layout, agreed: Amount) -> Option<()> {
        let taxes = self.taxes_today(&layout.after);
        let past = total(layout.nights(|it| it == Source::Past).iter().map(|(_, night)| &**night));
        let mut open =
            Vec::from_iter(layout.nights(|it| it != Source::Past).into_iter().map(|it| it.1));
        let prices = split(agreed.checked_sub(past)?, &vec![Amount::ZERO; open.len()])?;
        for (night, price) in open.iter_mut().zip(prices) {
            let taxes = night.taxes.or(Some(taxes));
            **night = RoomNight { price, taxes, is_agreed: true, ..night.without_price() };
        }
        reprice(&mut open)
    }

    /// The nights that the hotel has moved cost today's price only if that is lower.
    fn take_lower_price(&self, layout: &mut Layout, discount: Option<Discount>) {
        if !layout.sources.contains(&Source::MovedByHotel) {
            return;
        }
        let mut as_today = layout.clone();
        let has_price =
            self.price_as_today(&mut as_today, |it| it == Source::MovedByHotel, discount).is_ok();
        if has_price && as_today.after.room_total() < layout.after.room_total() {
            *layout = as_today;
        } else {
            layout.is_free_upgrade =
                !has_price || as_today.after.room_total() > layout.after.room_total();
        }
    }

    /// A fixed discount is for the whole room, so these nights get what the others leave of it.
    fn price_as_today(
        &self,
        layout: &mut Layout,
        is_meant: fn(Source) -> bool,
        discount: Option<Discount>,
    ) -> Result<(), Code> {
        let rooms = layout.after.clone();
        let taxes = Some(self.taxes_today(&rooms));
        let guests = self.occupants(&rooms);
        let mut of_others = sum(rooms.nights.iter().map(|night| night.discount));
        let mut nights = Vec::new();
        for (date, night) in layout.nights(is_meant) {
            let tariff = self.tariff(night.rate_plan)?;
            let pricing = tariff.pricing(rooms.adults, &rooms.children);
            let word = tariff.word(date);
            let amounts = tariff.supplements((date, word), &[], &guests).unwrap_or_default();
            of_others = beyond(of_others, night.discount);
            *night = RoomNight {
                price: pricing.night(self.shared, word, date).or(Err(Code::RateMissing))?,
                extra: pricing.extra(),
                inclusive: tariff.plan.draft.tax_inclusive,
                taxes,
                supplements: guests
                    .iter()
                    .copied()
                    .zip(amounts)
                    .filter(|it| it.1 > Amount::ZERO)
                    .collect(),
                ..night.without_price()
            };
            nights.push(night);
        }
        let discount = discount.map(|discount| match discount {
            Discount::Fixed(amount) => Discount::Fixed(beyond(amount, of_others)),
            percent @ Discount::PercentBp(_) => percent,
        });
        let listed: Vec<_> = nights.iter().map(|night| night.listed()).collect();
        let off = discount.and_then(|it| split(it.of(sum(listed.iter().copied()))?, &listed));
        nights
            .iter_mut()
            .zip(off.unwrap_or_default())
            .for_each(|(night, off)| night.discount = off);
        reprice(&mut nights).ok_or(Code::PriceOutOfRange)
    }
}
