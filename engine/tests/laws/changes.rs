//! What an accepted change must have made of a booking.

use holdfast_engine::booking::rooms::{Conditions, Rooms};
use holdfast_engine::catalogue::DateChanges;

use super::findings::{Findings, Law};
use super::hotel::{Hotel, PROMO_NIGHTS_MIN, QUOTA, ROUNDING};
use super::record::{Party, Record, Shape, fee_due, nights_of};
use super::requests::{Kind, Request};

pub struct Comparison<'a> {
    pub hotel: &'a Hotel,
    pub request: &'a Request,
    pub before: &'a Record,
    pub after: &'a Record,
    pub findings: &'a mut Findings,
}

impl Comparison<'_> {
    fn check(&mut self, law: Law, holds: bool, what: &str) {
        self.findings.check(law, holds, || {
            let before = self.before.describe();
            let after = self.after.describe();
            let clock = self.hotel.clock();
            format!("{what}, at {clock}\n{:?}\nbefore: {before}\nafter: {after}", self.request)
        });
    }

    fn check_between(&mut self, law: Law, amount: i64, least: i64, most: i64) {
        if (least..=most).contains(&amount) {
            self.check(law, true, "");
        } else {
            self.check(law, false, &format!("{amount} is not in {least}..={most}"));
        }
    }

    pub fn check_all(&mut self) {
        let Self { request, before, after, hotel, .. } = *self;
        self.check_booking();
        self.check_past();
        let Some(expected) = &request.expected else { return };
        self.check_giving_up(expected);
        if !self.check_shapes(expected) {
            return;
        }
        for (index, new) in after.rooms.iter().enumerate() {
            let old = before.rooms.get(index);
            self.check_added_nights(old, new);
            if let Some(old) = old {
                self.check_room(index, old, new);
                self.check_fee(index, old, new);
            } else {
                let plan = hotel.plan(new.nights[0].rate_plan);
                self.check(
                    Law::AsRequested,
                    plan.has_conditions(&new.conditions),
                    "the added room",
                );
            }
        }
    }

    /// The laws that hold however the request is matched to the rooms.
    fn check_booking(&mut self) {
        let Self { request, before, after, hotel, .. } = *self;
        let old = &before.booking.terms;
        let new = &after.booking.terms;
        if request.kind == Kind::OwnLines {
            self.check(Law::OwnLines, old == new && before.retained() == after.retained(), "terms");
        }
        if request.kind == Kind::AgreedPrice {
            self.check_between(Law::AgreedPrice, after.retained(), 0, before.retained());
        } else if !request.is_guests_wish() {
            self.check_between(Law::HotelRetainsNothing, after.retained(), 0, before.retained());
        } else if request.cause.fee.is_none() {
            let due = before.cancellation_fee(hotel.world.now);
            let fee = after.cancellation_fee(hotel.world.now);
            self.check_between(Law::FeeStaysDue, fee, due, after.booking.price_of_stay().0);
        }
        if request.caller.is_guest() && new.room_nights() > old.room_nights() {
            let fits = new.rooms() <= old.rooms() + QUOTA.rooms
                && new.room_nights() <= old.room_nights() + u64::from(QUOTA.room_nights);
            self.check(Law::QuotaOfChanges, fits, "added rooms");
        }
        let names_rooms = request.wanted.lines.is_some() || request.wanted.room.is_some();
        if hotel.has_new_rules && names_rooms && old == new {
            self.check(Law::OwnLines, before.booking == after.booking, "a new version");
            return;
        }
        let is_noted = after.booking.decision().is_some_and(|decision| {
            decision.initiator == request.cause.initiator
                && decision.overrides == request.wanted.overrides
                && decision.agrees_price == (request.kind == Kind::AgreedPrice)
        });
        self.check(Law::AuditTrail, is_noted, "the decision");
    }

    fn check_past(&mut self) {
        let Self { request, before, after, .. } = *self;
        for (index, new) in after.rooms.iter().enumerate() {
            let old = before.rooms.get(index);
            let may_cost_more = old.is_some_and(|old| self.may_lose_discount(old, new));
            let old_nights = old.map(nights_of).unwrap_or_default();
            let new_nights = nights_of(new);
            for (date, was) in old_nights.range(..request.first_open) {
                let stays = new_nights.get(date).is_some_and(|night| {
                    night.rate_plan == was.rate_plan && (may_cost_more || night.parts == was.parts)
                });
                self.check(Law::PastStays, stays, "a night has changed");
            }
            for (date, _) in new_nights.range(..request.first_open) {
                let has_overstayed = *date >= before.booking.terms.check_out;
                let is_allowed = has_overstayed || old_nights.contains_key(date);
                self.check(Law::PastStays, is_allowed, "a night was added");
            }
        }
    }

    /// Reads only the price of the whole booking, which means the same under the old rules.
    fn check_giving_up(&mut self, expected: &[Shape]) {
        let Self { request, before, after, hotel, .. } = *self;
        let Some(index) = request.room else { return };
        if expected[index].nights.is_empty()
            && request.is_guests_wish()
            && before.has_fees_by_room()
        {
            let room = &before.rooms[index];
            let of_others = before.booking.price().0 - room.total().max(room.fee_floor).0;
            let price = of_others + self.after_waiver(fee_due(room, hotel.world.now));
            self.check_between(Law::GivingUp, after.booking.price().0, price, price);
        }
    }

    /// Returns whether all rooms are as expected, so that their prices can be compared.
    fn check_shapes(&mut self, expected: &[Shape]) -> bool {
        let before = self.before.shapes();
        let mut after = self.after.shapes();
        self.check(Law::AsRequested, after.len() <= expected.len(), "too many rooms");
        after.resize(after.len().max(expected.len()), Shape::default());
        for (index, shape) in expected.iter().enumerate() {
            let is_named = before.get(index) != Some(shape);
            let law = if is_named { Law::AsRequested } else { Law::NumbersStay };
            self.check(law, after[index] == *shape, "nights or guests");
        }
        after == expected
    }

    fn check_room(&mut self, index: usize, old: &Rooms, new: &Rooms) {
        let request = self.request;
        if new.is_given_up {
            return;
        }
        let old_nights = nights_of(old);
        for (date, night) in new.dated_nights() {
            let kept = old_nights.get(&date).filter(|was| was.rate_plan == night.rate_plan);
            if let Some(meals) = kept.and_then(|was| was.meals) {
                self.check(Law::ConditionsStay, night.meals == Some(meals), "meals");
            }
        }
        let is_named = request.room == Some(index);
        if request.kind == Kind::Move && Shape::of(old) != Shape::of(new) {
            self.check_move(old, new);
        } else {
            let dated = if old.check_in == new.check_in { old } else { new };
            // Under the old rules, a line forgets the rooms that have left it.
            let grouped = if self.hotel.has_new_rules { old } else { new };
            let as_sold = Conditions {
                deadlines: dated.conditions.deadlines.clone(),

                sold_with: grouped.conditions.sold_with.clone(),
                ..old.conditions.clone()
            };
            self.check(Law::ConditionsStay, new.conditions == as_sold, "conditions");
        }
        match request.wanted.room.as_ref().and_then(|change| change.agreed_total) {
            Some(agreed) if is_named => {
                self.check(Law::AgreedPrice, new.total() == agreed, "total");
            }
            _ if is_named && request.kind == Kind::Party => self.check_party(index, old, new),
            _ if self.may_lose_discount(old, new) => self.check_lost_discount(old, new),
            _ => self.check_kept_nights(old, new),
        }
    }

    fn is_cut_below_minimum(&self, old: &Rooms, new: &Rooms) -> bool {
        self.before.has_promotion
            && new.stay().nights() < PROMO_NIGHTS_MIN
            && Shape::of(old).has_dates_beyond(&Shape::of(new))
    }

    fn may_lose_discount(&self, old: &Rooms, new: &Rooms) -> bool {
        self.request.is_guests_wish() && self.is_cut_below_minimum(old, new)
    }

    fn check_kept_nights(&mut self, old: &Rooms, new: &Rooms) {
        let is_cut = self.is_cut_below_minimum(old, new);
        let law = if is_cut { Law::HotelKeepsDiscount } else { Law::PricesStay };
        let reaches_minimum = self.before.booking.terms.promo().is_some()
            && old.stay().nights() < PROMO_NIGHTS_MIN
            && new.stay().nights() >= PROMO_NIGHTS_MIN;
        let restored = self.hotel.percentage.filter(|_| reaches_minimum);
        let old_nights = nights_of(old);
        for (date, night) in new.dated_nights() {
            if let Some(was) = old_nights.get(&date).filter(|was| was.rate_plan == night.rate_plan)
            {
                let is_open = date >= self.request.first_open && !was.is_agreed;
                let full = restored.and_then(|percentage| percentage.of(was.price + was.extra));
                if let Some(full) = full.filter(|full| is_open && full.0 > was.discount.0 + 1) {
                    let is_restored = night.discount == full
                        && night.parts.total.0 <= was.parts.total.0 + ROUNDING;
                    self.check(Law::PromotionMinimum, is_restored, "the discount is not back");
                } else {
                    let stays = night.parts == was.parts && night.discount == was.discount;
                    self.check(law, stays, "a kept night");
                }
            }
        }
    }

    fn check_lost_discount(&mut self, old: &Rooms, new: &Rooms) {
        if Shape::of(new).has_dates_beyond(&Shape::of(old)) {
            return;
        }
        let kept = old.dated_nights().filter(|(date, _)| new.stay().contains(*date));
        let discounted: i64 = kept.map(|(_, night)| night.parts.total.0).sum();
        let must_lose = self.before.booking.version == 1
            && self.after.booking.terms.nights() < PROMO_NIGHTS_MIN
            && old.check_in >= self.request.first_open;
        let least = discounted + i64::from(must_lose);
        self.check_between(Law::PromotionMinimum, new.total().0, least, old.total().0);
    }

    fn check_added_nights(&mut self, old: Option<&Rooms>, new: &Rooms) {
        let old_nights = old.map(nights_of).unwrap_or_default();
        for (date, night) in nights_of(new) {
            if !old_nights.contains_key(&date) {
                let listed = self.hotel.plan(night.rate_plan).night_total(date, &Party::of(new));
                self.check_todays_price(night.parts.total.0, listed);
            }
        }
    }

    fn check_todays_price(&mut self, total: i64, listed: i64) {
        // No promotion here takes half of the price.
        let least = if self.before.has_promotion { listed / 2 } else { listed - ROUNDING };
        self.check_between(Law::TodaysPrice, total, least, listed + ROUNDING);
    }

    fn check_move(&mut self, old: &Rooms, new: &Rooms) {
        let Self { request, before, hotel, .. } = *self;
        let plan = hotel.plan(new.nights.last().unwrap().rate_plan);
        let keeps_policy = new.conditions.policy == old.conditions.policy;
        let is_hotels_move = request.is_explicit && !request.is_guests_wish();
        let mut moved = Vec::new();
        let mut changes_room_type = true;
        for ((date, was), night) in old.dated_nights().zip(new.nights.iter()) {
            if was.rate_plan != night.rate_plan {
                let listed = plan.night_total(date, &Party::of(new));
                moved.push(MovedNight { old: was.parts.total.0, new: night.parts.total.0, listed });
                changes_room_type &= was.room_type != night.room_type;
                if request.is_guests_wish() {
                    self.check(Law::GuestMove, plan.has_meals(night), "meals");
                }
            }
        }
        if !is_hotels_move {
            for night in &moved {
                self.check_todays_price(night.new, night.listed);
            }
        } else if changes_room_type {
            // The lower price may be taken night by night, or for all nights together.
            let sum = |of: fn(&MovedNight) -> i64| moved.iter().map(of).sum::<i64>();
            let lowest = sum(|night| night.old.min(night.listed) - ROUNDING);
            let least = if before.has_promotion { lowest / 2 } else { lowest };
            let most = sum(|night| night.old).min(sum(|night| night.listed + ROUNDING));
            self.check_between(Law::HotelMove, sum(|night| night.new), least, most);
            self.check(Law::HotelMove, keeps_policy, "the policy");
        }
        if request.is_guests_wish() {
            // Dates that are fixed stay so on any plan.
            let is_fixed = old.conditions.date_changes == DateChanges::WhileFree
                && fee_due(old, hotel.world.now) > 0;
            let mut expected = plan.clone();
            if is_fixed {
                expected.draft.date_changes = DateChanges::WhileFree;
            }
            self.check(Law::GuestMove, expected.has_conditions(&new.conditions), "conditions");
        }
    }

    fn check_party(&mut self, index: usize, old: &Rooms, new: &Rooms) {
        let Self { request, before, hotel, .. } = *self;
        let old_party = Party::of(old);
        let new_party = Party::of(new);
        let open = || old.dated_nights().filter(|(date, _)| *date >= request.first_open);
        let nights = i64::try_from(open().count()).unwrap();
        let rounding = nights * ROUNDING;
        let added = new.total().0 - old.total().0;
        let as_sold = before.plans_as_sold.get(&index);
        let exact = if new_party.size() < old_party.size() {
            self.check_between(Law::SmallerParty, new.total().0, 0, old.total().0);
            as_sold.map(|plan| -nights * plan.difference(&new_party, &old_party))
        } else {
            let plans = open().map(|(_, night)| hotel.plan(night.rate_plan));
            let today: i64 = plans.map(|plan| plan.difference(&old_party, &new_party)).sum();
            self.check_between(Law::LargerParty, added, 0, today + rounding);
            as_sold.is_some().then_some(today)
        };
        if let Some(exact) = exact {
            let rounding = if exact == 0 { 0 } else { rounding };
            self.check_between(Law::Supplements, added, exact - rounding, exact + rounding);
        }
        if before.unrefunded == Some((index, new_party)) {
            self.check_between(Law::ComingBack, added, 0, 0);
        }
    }

    fn after_waiver(&self, fee: i64) -> i64 {
        self.request.cause.fee.map_or(fee, |lower| lower.0.min(fee))
    }

    fn check_fee(&mut self, index: usize, old: &Rooms, new: &Rooms) {
        let Self { request, before, after, hotel, .. } = *self;
        if !before.has_fees_by_room() || !after.has_fees_by_room() {
            return;
        }
        let due = fee_due(old, hotel.world.now);
        self.check_between(Law::Retained, new.fee_floor.0, 0, due);
        if Shape::of(old) == Shape::of(new) {
            if request.room != Some(index) {
                self.check(Law::Retained, new.retained() == old.retained(), "another room");
                self.check_between(Law::FeeStaysDue, fee_due(new, hotel.world.now), due, due);
            }
        } else if request.is_guests_wish() {
            let retained = self.after_waiver((due - new.total().0).max(0));
            self.check_between(Law::Retained, new.retained().0, retained, retained);
            if request.cause.fee.is_none() {
                self.check_between(Law::FeeStaysDue, fee_due(new, hotel.world.now), due, i64::MAX);
            }
        }
    }
}

/// The totals of a night before and after a move, and in today's calendar.
struct MovedNight {
    old: i64,
    new: i64,
    listed: i64,
}
