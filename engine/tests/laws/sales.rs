//! Steps that take rooms: new bookings, and offers from the waitlist.

use std::collections::BTreeMap;
use std::iter::repeat_n;

use holdfast_engine::ari::Change;
use holdfast_engine::booking::ledger::Kind;
use holdfast_engine::command::{Confirm, Hold, JoinWaitlist, LeaveWaitlist};
use holdfast_engine::hold::Sale;
use holdfast_engine::ids::WaitId;
use holdfast_engine::money::Amount;
use holdfast_engine::promo::{PromoCode, PromoRequest};
use holdfast_engine::stay::Stay;
use holdfast_engine::{Outcome, Principal, Verb};

use super::acceptance::Verdict;
use super::findings::Law;
use super::hotel::{BLOCK, BLOCK_STAY, PROMO_CODE, PROMO_NIGHTS_MIN, QUOTA, ROUNDING, instant};
use super::record::{Party, Record, Shape, single_rooms};
use super::requests::any_party;
use super::run::Run;
use crate::world::{HORIZON, OWNER, TODAY, line, payment, stay};

impl Run<'_> {
    pub fn sell(&mut self) {
        let (hold, shapes) = self.any_hold();
        let verdict = self.verdict_of_sale(&hold, &shapes);
        let outcome = self.hotel.world.run(Verb::Hold(hold.clone()));
        if let Some((law, verdict)) = verdict {
            let detail = || format!("at {}: {hold:?}\n{outcome:?}", self.hotel.clock());
            self.findings.check(law, verdict.allows(outcome.refusal()), detail);
        }
        let Outcome::Held { terms, .. } = outcome else { return };
        let deposit = terms.deposit_due().0;
        let usual = self.hotel.world.confirmation(hold.id);
        let confirm = Confirm { principal: hold.principal, payment: payment(deposit), ..usual };
        let outcome = self.hotel.world.run(Verb::Confirm(confirm));
        let Outcome::Booked(booking) = outcome else { panic!("{outcome:?}") };
        let mut record = Record {
            rooms: single_rooms(&booking),
            booking,
            has_promotion: hold.promo.is_some(),
            plans_as_sold: BTreeMap::new(),
            unrefunded: None,
            paid: deposit,
            forgiven_fee: 0,
            forgiven_stay: 0,
        };
        let mut is_right = record.shapes() == shapes;
        for (index, room) in record.rooms.iter().enumerate() {
            let rate_plan = room.nights[0].rate_plan;
            let plan = self.hotel.plan(rate_plan);
            let deadlines = plan
                .draft
                .policy
                .tiers
                .iter()
                .map(|tier| instant(room.check_in.minus(tier.until_days), tier.until_minute));
            is_right &= plan.has_conditions(&room.conditions)
                && deadlines.eq(room.conditions.deadlines.iter().copied())
                && room.nights.iter().all(|night| plan.has_meals(night))
                && room.nights[0].meals.is_some() == self.hotel.has_new_rules;
            let party = Party::of(room);
            let listed: i64 = hold.stay.dates().map(|date| plan.night_total(date, &party)).sum();
            let requested = hold.lines.iter().find(|line| line.rate_plan == rate_plan);
            if let Some(agreed) = requested.and_then(|line| line.agreed_total) {
                is_right &= room.total() == agreed;
            } else if record.has_promotion {
                is_right &= (listed / 2..listed - ROUNDING).contains(&room.total().0);
            } else {
                is_right &= (room.total().0 - listed).abs() <= ROUNDING;
                if self.hotel.has_new_rules {
                    record.plans_as_sold.insert(index, plan.clone());
                }
            }
        }
        self.findings.check(Law::Sale, is_right, || format!("{hold:?}\n{}", record.describe()));
        self.records.push(record);
        self.record_step(self.records.len() - 1, Kind::Capture, deposit);
    }

    fn any_hold(&mut self) -> (Hold, Vec<Shape>) {
        let Self { rng, hotel, .. } = self;
        let check_in = hotel.today().minus(1).plus(rng.pick(&[0, 1, 1, 1, 2, 2, 3, 4, 5]));
        let stay = Stay::of(check_in, 1 + rng.index(4));
        let guest = Principal::Guest(hotel.world.mint());
        let mut hold = hotel.world.wish(hotel.awaited, stay, 1);
        hold.principal = rng.pick(&[guest, guest, Principal::Agent(5), OWNER]);
        if check_in < hotel.today() && rng.one_in(2) {
            hold.principal = OWNER;
        }
        hold.block = (stay.within(BLOCK_STAY) == stay && rng.one_in(6)).then_some(BLOCK);
        let plans = if hold.block.is_some() { &hotel.plans[..2] } else { &hotel.plans[..] };
        let first = rng.index(plans.len());
        let mut shapes = Vec::new();
        hold.lines.clear();
        for plan in plans.iter().cycle().skip(first).take(1 + rng.index(2)) {
            let party = any_party(rng);
            let quantity: u16 = rng.pick(&[1, 1, 2, 3]);
            hold.lines.push(plan.line(&party, quantity));
            shapes.extend(repeat_n(Shape::new(stay, plan, party), usize::from(quantity)));
        }
        let has_powers = hotel.has_new_rules && hold.principal.is_staff();
        if has_powers && rng.one_in(2) {
            hold.sale = Some(Box::new(Sale { overrides: true, ..Sale::default() }));
        }
        if has_powers && rng.one_in(4) {
            hold.lines[0].agreed_total = Some(Amount(rng.price()));
        } else if stay.nights() >= PROMO_NIGHTS_MIN && rng.one_in(2) {
            hold.promo = Some(PromoRequest::of(&PromoCode::new(PROMO_CODE).unwrap()));
        }
        (hold, shapes)
    }

    fn verdict_of_sale(&self, hold: &Hold, shapes: &[Shape]) -> Option<(Law, Verdict)> {
        let hotel = &self.hotel;
        let is_restricted = hold.lines.iter().map(|line| hotel.plan(line.rate_plan)).any(|plan| {
            hold.stay.nights() < plan.min_stay()
                || hold.stay.dates().any(|date| plan.closed.contains(&date))
        });
        if hold.stay.check_in < hotel.first_open_night(hold.principal) {
            Some((Law::PastStays, Verdict::Refused))
        } else if !hotel.has_rooms(&[], shapes, hold.block.is_some()) {
            hold.block.is_none().then_some((Law::RoomCount, Verdict::Refused))
        } else if is_restricted && hold.overrides() {
            Some((Law::Overrides, Verdict::Accepted))
        } else if is_restricted {
            hold.block.is_none().then_some((Law::RestrictionsBind, Verdict::Refused))
        } else if hold.stay.check_in < hotel.today() {
            Some((Law::WalkIn, Verdict::Accepted))
        } else {
            Some((Law::Sale, Verdict::Accepted))
        }
    }

    /// A guest waits for several stays, and then the hotel finds rooms for all of them.
    pub fn wait_for_rooms(&mut self) {
        let day = self.hotel.today().0 - TODAY.0 + 1;
        let product = self.hotel.awaited;
        let allotment = |rooms| {
            line(product, day, HORIZON - 1, Change { allotment: Some(rooms), ..Change::default() })
        };
        let world = &mut self.hotel.world;
        let principal = Principal::Guest(world.mint());
        let mut entries = Vec::new();
        for _ in 0..3 {
            let dates = stay(day + self.rng.below(4), 1 + self.rng.below(7));
            let wish = Hold { principal, ..world.wish(product, dates, 2 + self.rng.below(3)) };
            let id = WaitId(world.mint());
            entries.push((id, wish.id));
            world.run(Verb::JoinWaitlist(JoinWaitlist { id, wish }));
        }
        world.allot(&[allotment(20)]);
        world.tick();
        let offers: Vec<_> =
            entries.iter().filter_map(|entry| world.reader.hold(entry.1)).collect();
        let rooms: u32 = offers.iter().map(|offer| offer.terms.rooms()).sum();
        let room_nights: u64 = offers.iter().map(|offer| offer.terms.room_nights()).sum();
        if rooms > 0 {
            let fits = rooms <= QUOTA.rooms && room_nights <= u64::from(QUOTA.room_nights);
            let detail = || format!("{rooms} rooms and {room_nights} room-nights are held");
            self.findings.check(Law::QuotaOfOffers, fits, detail);
        }
        for (id, _) in entries {
            world.run(Verb::LeaveWaitlist(LeaveWaitlist { id, principal }));
        }
        world.allot(&[allotment(1)]);
    }
}
