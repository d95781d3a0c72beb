//! The prices of a changed room: agreed ones, another party, today's, and a lost discount.

use holdfast_engine::Code;
use holdfast_engine::quote::Discount;
use holdfast_engine::stay::Occupant;

use super::super::money::{self, by_night, half_up};
use super::super::parties::occupants;
use super::super::{Price, promos};
use super::change::Change;
use super::layout::{CARRIED, Layout, Source, UNPRICED};
use super::{Room, RoomNight, evenly};

/// Each of the `others` takes away the first equal item.
pub(super) fn without<T: Copy + PartialEq>(items: &[T], others: &[T]) -> Vec<T> {
    let mut rest = items.to_vec();
    for other in others {
        if let Some(at) = rest.iter().position(|item| item == other) {
            rest.remove(at);
        }
    }
    rest
}

impl Room {
    /// Adds service charge and taxes to these nights. Those that follow each other in the list with
    /// the same rates are rounded together.
    fn reprice(&mut self, positions: &[usize]) {
        let bases: Vec<_> =
            self.nights.iter().map(|night| (night.inclusive, night.shares)).collect();
        for run in positions.chunk_by(|&one, &next| bases[one] == bases[next]) {
            let (inclusive, shares) = bases[run[0]];
            let discounted =
                run.iter().map(|&at| self.nights[at].listed() - self.nights[at].discount);
            let price = Price::of(discounted.collect(), inclusive, shares);
            for (place, &at) in run.iter().enumerate() {
                self.nights[at].total = price.nightly[place];
                self.nights[at].room_part = price.nightly_room()[place];
            }
        }
    }
}

impl RoomNight {
    /// Makes it cost exactly this, by another discount.
    fn set_total(&mut self, total: i64) {
        self.total = total;
        self.room_part = Price::of(vec![total], true, self.shares).parts[0];
        let discounted = if self.inclusive { total } else { self.room_part };
        self.price = self.price.max(discounted - self.extra);
        self.discount = self.listed() - discounted;
    }

    fn remove_guest(&mut self, guest: Occupant, keeps_discount: bool) {
        let found = self.supplements.iter().position(|&(who, paid)| who == guest && paid > 0);
        let Some(at) = found else {
            self.supplements.push((guest, 0));
            return;
        };
        let (_, paid) = self.supplements.remove(at);
        let listed = self.listed();
        let of_extra = if matches!(guest, Occupant::Child(_)) { paid.min(self.extra) } else { 0 };
        self.extra -= of_extra;
        self.price = (self.price - (paid - of_extra)).max(0);
        if !keeps_discount {
            self.discount = half_up(self.discount * self.listed(), listed.max(1));
        }
        self.discount = self.discount.min(self.listed());
    }

    fn add_guest(&mut self, guest: Occupant, amount: i64, discount: Option<Discount>) {
        match guest {
            Occupant::Adult(_) => self.price += amount,
            Occupant::Child(_) => self.extra += amount,
        }
        if let Some(Discount::PercentBp(share)) = discount {
            self.discount += half_up(amount * i64::from(share), 10_000);
        }
        if amount > 0 {
            self.supplements.push((guest, amount));
        }
    }
}

/// The open nights divide evenly what the past ones leave.
fn agree(layout: &mut Layout, agreed: i64) -> Result<(), Code> {
    let past = layout.positions(&[Source::Past]);
    let open = layout.positions(&[CARRIED, UNPRICED].concat());
    let room = &mut layout.after;
    let rest = agreed - past.iter().map(|&at| room.nights[at].total).sum::<i64>();
    if rest < 0 || open.is_empty() {
        return Err(Code::PriceOutOfRange);
    }
    for (&at, price) in open.iter().zip(evenly(rest, open.len())) {
        let RoomNight { date, room_type, rate_plan, meals, is_moved_by_hotel, shares, .. } =
            room.nights[at];
        let unpriced = RoomNight::unpriced(date, room_type, rate_plan, shares);
        room.nights[at] =
            RoomNight { meals, is_moved_by_hotel, price, is_agreed: true, ..unpriced };
    }
    room.reprice(&open);
    Ok(())
}

impl Change<'_> {
    pub(super) fn priced(
        &self,
        layouts: &[Layout],
        promo_has_money: bool,
    ) -> Result<Vec<Layout>, Code> {
        let mut layouts = layouts.to_vec();
        for layout in &mut layouts {
            if let Some(agreed) = layout.agreed_total {
                agree(layout, agreed)?;
            } else if layout.is_edited() {
                let discount = self.model.discount_for(&self.booking.hold, layout.after.stay());
                let discount = discount.filter(|_| promo_has_money);
                self.restore_discount(layout, discount);
                self.change_party(layout, discount)?;
                match self.as_today(layout, &[Source::MovedByHotel], discount) {
                    Some(room) if room.total() < layout.after.total() => layout.after = room,
                    Some(room) => layout.is_free_upgrade = room.total() > layout.after.total(),
                    None => layout.is_free_upgrade = true,
                }
                let moved = layout.positions(&[Source::Moved, Source::MovedByHotel]);
                layout.is_free_upgrade |= self.booking.hold.free.is_some() && !moved.is_empty();
                layout.after =
                    self.as_today(layout, UNPRICED, discount).ok_or(Code::RateMissing)?;
                self.withdraw_discount(layout);
            }
        }
        Ok(layouts)
    }

    /// By the age bands that the booking was made with.
    fn guests(&self, room: &Room) -> Vec<Occupant> {
        occupants(&self.booking.hold.made_in, &room.party)
    }

    /// The room with today's prices on the nights of these sources, if they all have one.
    fn as_today(
        &self,
        layout: &Layout,
        sources: &[Source],
        discount: Option<Discount>,
    ) -> Option<Room> {
        let mut room = layout.after.clone();
        let positions = layout.positions(sources);
        let mut kept: Vec<_> = room.nights.iter().map(|night| Some(night.discount)).collect();
        for &at in &positions {
            let RoomNight { date, room_type, rate_plan, meals, is_moved_by_hotel, .. } =
                room.nights[at];
            let plan = &self.model.plans[rate_plan as usize].draft;
            let listed = self.model.rate(rate_plan, date).price?;
            room.nights[at] = RoomNight {
                price: self.model.adults_price(rate_plan, date, listed, &room.party).ok()?,
                extra: money::extra(&self.hotel.draft, plan, &room.party.1),
                inclusive: plan.tax_inclusive,
                supplements: self.model.sold_supplements(rate_plan, date, &self.guests(&room)),
                meals,
                is_moved_by_hotel,
                ..RoomNight::unpriced(date, room_type, rate_plan, self.shares_today(room.check_in))
            };
            kept[at] = None;
        }
        let listed: Vec<i64> = room.nights.iter().map(RoomNight::listed).collect();
        for (night, off) in room.nights.iter_mut().zip(promos::off_new(&listed, kept, discount)) {
            night.discount = off;
        }
        room.reprice(&positions);
        Some(room)
    }

    fn change_party(&self, layout: &mut Layout, discount: Option<Discount>) -> Result<(), Code> {
        let before = self.guests(&layout.before);
        let after = self.guests(&layout.after);
        let promo = self.model.promo_taken_by(&self.booking.hold);
        let is_fixed =
            promo.is_some_and(|promo| matches!(promo.draft.discount, Discount::Fixed(_)));
        let mut repriced = Vec::new();
        for at in layout.positions(CARRIED) {
            let night = &mut layout.after.nights[at];
            let as_sold = (night.listed(), night.discount);
            let mut new = Vec::new();
            for guest in without(&after, &before) {
                if night.supplements.contains(&(guest, 0)) {
                    night.supplements = without(&night.supplements, &[(guest, 0)]);
                } else {
                    new.push(guest);
                }
            }
            for guest in without(&before, &after) {
                night.remove_guest(guest, is_fixed);
            }
            if !new.is_empty() {
                let amounts = self.supplements_today(night, &without(&after, &new), &new);
                for (guest, amount) in new.into_iter().zip(amounts.ok_or(Code::OccupancyTooMany)?) {
                    night.add_guest(guest, amount, discount);
                }
            }
            if (night.listed(), night.discount) != as_sold {
                repriced.push(at);
            }
        }
        layout.after.reprice(&repriced);
        Ok(())
    }

    /// With or without taxes, like the night. If it has no price today, its own stands in.
    fn supplements_today(
        &self,
        night: &RoomNight,
        present: &[Occupant],
        joining: &[Occupant],
    ) -> Option<Vec<i64>> {
        let plan = night.rate_plan;
        let listed = self.model.rate(plan, night.date).price.unwrap_or(night.price);
        let inclusive = self.model.plans[plan as usize].draft.tax_inclusive;
        let on_basis = |amount: i64| {
            let price = Price::of(vec![amount], inclusive, night.shares);
            if night.inclusive { price.total() } else { price.parts[0] }
        };
        let amounts = self.model.supplements(plan, night.date, listed, present, joining)?;
        Some(amounts.into_iter().map(on_basis).collect())
    }

    /// For a room that earlier rules sold. An adult has today's supplement, but at most an equal
    /// share of the night. The children divide what was paid for them.
    pub(super) fn estimate_supplements(&self, room: &mut Room) {
        let guests = self.guests(room);
        let (adults, children) =
            guests.split_at(guests.partition_point(|guest| matches!(guest, Occupant::Adult(_))));
        for night in room.nights.iter_mut().filter(|night| night.date >= self.today) {
            let [of_adults, of_children] = [adults, children].map(|some| {
                self.supplements_today(night, &[], some).unwrap_or_else(|| vec![0; some.len()])
            });
            let most = night.price / (adults.len() as i64 + 1);
            let amounts = of_adults.into_iter().map(|amount| amount.min(most));
            let amounts = amounts.chain(by_night(night.extra, &of_children));
            night.supplements =
                guests.iter().copied().zip(amounts).filter(|&(_, amount)| amount > 0).collect();
        }
    }

    /// A stay that reaches the promotion's minimum again gets the percentage back on its open nights,
    /// unless they lack only a unit of rounding.
    fn restore_discount(&self, layout: &mut Layout, discount: Option<Discount>) {
        let Some(Discount::PercentBp(share)) = discount else { return };
        let least = self.booking.hold.promo.map_or(0, |taken| usize::from(taken.min_nights));
        if layout.before.nights.len() >= least || layout.after.nights.len() < least {
            return;
        }
        let mut restored = Vec::new();
        for at in layout.positions(CARRIED) {
            let night = &mut layout.after.nights[at];
            let off = half_up(night.listed() * i64::from(share), 10_000);
            if !night.is_agreed && off > night.discount + 1 {
                night.discount = off;
                restored.push(at);
            }
        }
        layout.after.reprice(&restored);
    }

    /// A guest who shortens a stay below the promotion's minimum loses the discount of the open
    /// nights, as far as the room then costs no more than before.
    fn withdraw_discount(&self, layout: &mut Layout) {
        let least = self.booking.hold.promo.map_or(0, |taken| usize::from(taken.min_nights));
        let nights = layout.after.nights.len();
        if !self.is_guests_wish || nights >= least || nights >= layout.before.nights.len() {
            return;
        }
        let mut full = layout.after.clone();
        let mut discounted = layout.positions(CARRIED);
        discounted.retain(|&at| full.nights[at].discount > 0);
        for &at in &discounted {
            full.nights[at].discount = 0;
        }
        full.reprice(&discounted);
        let room = &mut layout.after;
        let allowed = (layout.before.total() - room.total()).max(0);
        if full.total() <= room.total() + allowed {
            *room = full;
            return;
        }
        let rises: Vec<i64> =
            (0..nights).map(|at| (full.nights[at].total - room.nights[at].total).max(0)).collect();
        for (night, rise) in room.nights.iter_mut().zip(by_night(allowed, &rises)) {
            if rise > 0 {
                night.set_total(night.total + rise);
            }
        }
    }
}
