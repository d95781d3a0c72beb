//! One random sequence of steps in one hotel.

use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::command::{Act, Archive, Decide, Modify};
use holdfast_engine::limits::ARCHIVE_DAYS_MIN;
use holdfast_engine::{Outcome, Verb, Verifier};

use super::acceptance::verdict;
use super::changes::Comparison;
use super::findings::{Findings, Law};
use super::hotel::{Hotel, instant};
use super::record::{Party, Record, Shape, single_rooms};
use super::requests::{Kind, Request};
use super::rng::Rng;
use crate::world::changes::change;
use crate::world::{DAY, HOUR};

const STEPS: u32 = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum History {
    OldRules,
    /// The first third of the steps is under the old rules, and is not checked.
    Upgraded,
    NewRules,
}

pub struct Run<'a> {
    pub rng: Rng,
    pub hotel: Hotel,
    /// The bookings that are not archived, oldest first.
    pub records: Vec<Record>,
    pub findings: &'a mut Findings,
}

impl<'a> Run<'a> {
    pub fn play(seed: u64, history: History, findings: &'a mut Findings) {
        findings.seed = seed;
        findings.is_muted = history == History::Upgraded;
        let mut rng = Rng::new(seed);
        let hotel = Hotel::open(&mut rng, if history == History::NewRules { 3 } else { 2 });
        let mut run = Self { rng, hotel, records: Vec::new(), findings };
        for step in 0..STEPS {
            run.findings.step = step;
            if history == History::Upgraded && step == STEPS / 3 {
                run.hotel.set_rules(3);
                run.findings.is_muted = false;
            }
            run.take_step();
            run.check_state();
            run.hotel.world.events.clear();
        }
        let mut verifier = Verifier::new(0);
        verifier.begin(&run.hotel.world.writer);
        let found = verifier.findings();
        run.findings.check(Law::Verifier, found.is_empty(), || format!("{found:?}"));
        run.hotel.world.now += 20 * DAY;
        run.archive();
    }

    fn take_step(&mut self) {
        let today = self.hotel.today();
        let plan = self.rng.index(self.hotel.plans.len());
        let is_live = |booking: &Booking| booking.ended_ms().is_none();
        let is_at_desk = |booking: &Booking| {
            booking.terms.check_in <= today && !matches!(booking.status, Status::Cancelled(_))
        };
        match self.rng.below(100) {
            0..13 => self.sell(),
            13..20 => self.pass_time(),
            20..24 => self.hotel.edit_plan(&mut self.rng, plan),
            24..28 => self.hotel.edit_rates(&mut self.rng, plan),
            28..31 => self.hotel.close_night(&mut self.rng, plan),
            31 => self.wait_for_rooms(),
            32..34 => {
                self.with_booking(|booking| booking.status == Status::Confirmed, Self::cancel);
            }
            34..37 => self.with_booking(|_| true, Self::settle),
            37..47 => self.with_booking(is_at_desk, Self::work_at_desk),
            _ => self.with_booking(is_live, Self::change_booking),
        }
    }

    /// Takes a step with a booking that fits, usually a recent one. Sells one if none fits.
    fn with_booking(&mut self, fits: impl Fn(&Booking) -> bool, step: fn(&mut Self, usize)) {
        let most = if self.rng.one_in(4) { usize::MAX } else { 5 };
        let newest_first = (0..self.records.len()).rev();
        let found: Vec<usize> =
            newest_first.filter(|index| fits(&self.records[*index].booking)).take(most).collect();
        if found.is_empty() {
            self.sell();
        } else {
            let index = self.rng.pick(&found);
            step(self, index);
        }
    }

    fn change_booking(&mut self, index: usize) {
        let before = &self.records[index];
        let request = Request::random(&mut self.rng, &self.hotel, before);
        let verdict = verdict(&self.hotel, before, &request);
        let usual = change(before.booking.id, request.wanted.clone());
        let act = Act::Modify(Box::new(Modify { principal: request.caller, ..usual }));
        let decide = Decide { act, cause: request.cause.clone() };
        let outcome = self.hotel.world.run(Verb::Decide(Box::new(decide)));
        let hotel = &self.hotel;
        if let Some((law, verdict)) = verdict {
            let refusal = outcome.refusal();
            self.findings.check(law, verdict.allows(refusal), || {
                let what = format!("expected {verdict:?}, but the refusal is {refusal:?}");
                format!("{what}, at {}\n{request:?}\n{}", hotel.clock(), before.describe())
            });
        }
        let Outcome::BookingChanged(booking) = outcome else { return };
        let rooms = single_rooms(&booking);
        let mut after = Record { booking, rooms, unrefunded: None, ..before.clone() };
        let findings = &mut *self.findings;
        Comparison { hotel, request: &request, before, after: &after, findings }.check_all();
        for (room, (old, new)) in before.rooms.iter().zip(&after.rooms).enumerate() {
            let is_same_price = old.total() == new.total();
            if !is_same_price || Shape::of(old) != Shape::of(new) {
                after.plans_as_sold.remove(&room);
            }
            let party = Party::of(old);
            let has_left = request.kind == Kind::Party && Party::of(new).size() < party.size();
            if hotel.has_new_rules && request.expected.is_some() && has_left && is_same_price {
                after.unrefunded = Some((room, party));
            }
        }
        self.records[index] = after;
        self.check_sums(index);
    }

    /// Some hours pass, or the rest of the day and a part of the night.
    fn pass_time(&mut self) {
        if self.rng.one_in(3) {
            let minute = self.rng.pick(&[0, 90, 6 * 60 - 1, 6 * 60]);
            self.hotel.world.now = instant(self.hotel.today().plus(1), minute);
        } else {
            self.hotel.world.now += u64::from(1 + self.rng.below(12)) * HOUR;
        }
        self.archive();
    }

    fn archive(&mut self) {
        let today = self.hotel.today();
        let world = &mut self.hotel.world;
        world.tick();
        world.sweep();
        world.run(Verb::Archive(Archive::after(ARCHIVE_DAYS_MIN)));
        self.records.retain(|record| {
            let is_kept = world.reader.booking(record.booking.id).is_some();
            let is_over = record.booking.terms.check_out.plus(ARCHIVE_DAYS_MIN) < today;
            if is_over && record.owed_by_guest() + record.owed_to_guest() > 0 {
                self.findings.check(Law::OpenMoneyStays, is_kept, || record.describe());
            }
            is_kept
        });
    }
}
