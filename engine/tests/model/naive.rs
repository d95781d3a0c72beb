//! The rules once more, as simply as possible: maps, loops and sums over everything.
//!
//! No totals are stored. Held is the sum over the holds that have not expired, sold is the sum over
//! the bookings. A hold ends exactly on time, so no sweep is needed.

mod archive;
mod ari;
mod blocks;
mod bookings;
mod capacities;
mod catalogue;
mod changes;
mod cold;
mod decisions;
mod guest_keys;
mod holds;
mod imports;
mod ledger;
mod log;
mod moderation;
mod money;
mod parties;
mod promos;
mod quota;
mod registry;
mod removal;
mod rooms;
mod rules;
mod transfers;
mod waiting;

use std::collections::{BTreeMap, BTreeSet};

use holdfast_engine::ari::LineOutcome;
use holdfast_engine::booking::cause::Decision;
use holdfast_engine::booking::{self, WrappedKey};
use holdfast_engine::catalogue::{
    DateChanges, Deposit, HotelDraft, HotelStatus, MealPlan, Policy, RatePlanDraft, RoomTypeDraft,
};
use holdfast_engine::cold::Met;
use holdfast_engine::command::{Genesis, Hold as Wish, SetTaxes};
use holdfast_engine::event::Position;
use holdfast_engine::hold::Status;
use holdfast_engine::ids::{
    BlockId, BookingId, HoldId, HotelId, PartnerId, RatePlanId, RoomTypeId, WaitId,
};
use holdfast_engine::registry::{Key, Record};
use holdfast_engine::{Code, Command, Night, Principal, Reader, Verb, Versioned};

use self::rules::Rate;
use crate::world::answer::{Answer, NOT_STORED};
use crate::world::{DAY, HOUR};

/// What a partner wrote for a night of a room type. Held and sold are computed when needed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Given {
    pub allotment: i64,
    pub out_of_order: i64,
    pub overbook: i64,
    pub closed: bool,
}

impl Given {
    pub fn in_order(self) -> i64 {
        (self.allotment - self.out_of_order).max(0)
    }
}

#[derive(Debug)]
pub struct Hotel {
    pub id: HotelId,
    pub partner: PartnerId,
    pub version: u32,
    pub status: HotelStatus,
    pub draft: HotelDraft,
}

#[derive(Debug)]
pub struct RoomType {
    pub id: RoomTypeId,
    pub hotel: u32,
    pub version: u32,
    pub draft: RoomTypeDraft,
    pub removed: bool,
}

#[derive(Debug)]
pub struct Plan {
    pub id: RatePlanId,
    pub room_type: u32,
    pub version: u32,
    pub draft: RatePlanDraft,
    pub removed: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub room_type: u32,
    pub rate_plan: u32,
    pub rooms: i64,
    /// Adults, and ages of children, in each room.
    pub party: (u8, Vec<u8>),
    pub price: Price,
    pub policy: Policy,
    pub deposit: Deposit,
    /// The children's part of each listed price.
    pub extras: Vec<i64>,
    /// `None` before rules 3.
    pub meals: Option<MealPlan>,
    pub date_changes: DateChanges,
    /// For each night. Empty before rules 3, and for an agreed price.
    pub supplements: Vec<rooms::Supplements>,
    pub is_agreed: bool,
}

/// The price of one room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Price {
    /// The plan's price for the party, for each night.
    pub listed: Vec<i64>,
    /// The promotion's discount for each night. Empty if there is none.
    pub off: Vec<i64>,
    pub inclusive: bool,
    /// The tax rates of each night.
    pub shares: Vec<money::Shares>,
    /// Room, service charge, VAT, fee.
    pub parts: [i64; 4],
    /// Each night with service charge and taxes.
    pub nightly: Vec<i64>,
}

#[derive(Debug, Clone)]
pub struct Hold {
    pub id: HoldId,
    pub hotel: u32,
    pub principal: Principal,
    pub check_in: u16,
    pub check_out: u16,
    pub lines: Vec<Line>,
    /// They replace the lines when a booking first changes under rules 3.
    pub rooms: Vec<rooms::Room>,
    /// The request.
    pub wish: Wish,
    pub total: i64,
    pub reference: Option<String>,
    pub created: u64,
    pub status: Status,
    pub expires: u64,
    pub extensions: u8,
    /// When it was released or confirmed.
    pub ended: Option<u64>,
    /// It expired so long ago that the engine may have removed it, depending on when it was
    /// settled.
    pub perhaps_forgotten: bool,
    /// The block its rooms come from.
    pub block: Option<BlockId>,
    /// The number of entries in the tax table at that time.
    pub taxes: usize,
    /// The hotel's data at that time.
    pub made_in: HotelDraft,
    /// The waitlist entry to which it was offered.
    pub waitlist: Option<WaitId>,
    pub promo: Option<promos::Taken>,
    /// What a complimentary stay takes off every night.
    pub free: Option<holdfast_engine::quote::Discount>,
}

#[derive(Debug, Clone)]
pub struct Booking {
    pub hold: Hold,
    pub version: u32,
    pub ledger: ledger::Ledger,
    /// The last decision about who pays.
    pub decision: Option<Decision>,
    pub status: booking::Status,
    /// The cancellation fee when it was last changed.
    pub fee_floor: i64,
}

/// The whole state.
#[derive(Debug, Default)]
pub struct Model {
    pub now: u64,
    pub settings: Option<Genesis>,
    /// First night kept, first night beyond the horizon.
    pub window: (u16, u16),
    pub partners: BTreeSet<PartnerId>,
    pub hotels: Vec<Hotel>,
    pub room_types: Vec<RoomType>,
    pub plans: Vec<Plan>,
    pub given: BTreeMap<(u32, u16), Given>,
    /// Nights on which a whole hotel is closed.
    pub closed: BTreeSet<(u32, u16)>,
    pub rates: BTreeMap<(u32, u16), Rate>,
    pub holds: BTreeMap<HoldId, Hold>,
    /// The hold that has each client reference, or had it last.
    pub named: BTreeMap<(Principal, String), HoldId>,
    pub bookings: BTreeMap<BookingId, Booking>,
    /// Archived bookings, as they were when they left memory.
    pub archived: BTreeMap<BookingId, Booking>,
    pub sources: BTreeMap<(PartnerId, String), u64>,
    pub taxes: Vec<SetTaxes>,
    pub blocks: BTreeMap<BlockId, blocks::Block>,
    /// Waitlist entries in order of arrival, ended ones included.
    pub waiting: Vec<waiting::Entry>,
    /// Hotels that this command has changed.
    touched: BTreeSet<u32>,
    pub promos: Vec<promos::Promo>,
    keys: BTreeMap<u128, (u128, Answer, u64)>,
    /// The index of the entry, and the place of the command in it, both from 1.
    index: u64,
    command_number: u64,
    versions: BTreeMap<Versioned, u32>,
    pub feed_readers: BTreeMap<String, Position>,
    registry: BTreeMap<Key, Record>,
    guest_keys: BTreeMap<u128, Vec<WrappedKey>>,
    readings: Vec<imports::Reading>,
    cold: cold::ColdRecords,
}

impl Hold {
    /// Whether its rooms are held at this time.
    pub fn holds_at(&self, now: u64) -> bool {
        matches!(self.status, Status::Active | Status::Confirming(_)) && now < self.expires
    }

    fn status_at(&self, now: u64) -> Status {
        if self.ended.is_none() && !self.holds_at(now) { Status::Expired } else { self.status }
    }

    fn ended_a_day_before(&self, now: u64) -> bool {
        now >= self.ended.unwrap_or(self.expires) + DAY
    }

    pub fn nights(&self) -> std::ops::Range<u16> {
        self.check_in..self.check_out
    }

    fn rooms_of(&self, room_type: u32, night: u16) -> i64 {
        if !self.nights().contains(&night) {
            return 0;
        }
        let lines = self.lines.iter().filter(|line| line.room_type == room_type);
        let rooms = self.rooms.iter().filter(|room| room.occupies(room_type, night));
        lines.map(|line| line.rooms).sum::<i64>() + rooms.count() as i64
    }
}

impl Model {
    /// Begins an entry: applies what its time alone causes.
    pub fn begin(&mut self, now: u64) {
        self.index += 1;
        self.command_number = 0;
        let before = self.now;
        self.now = before.max(now);
        self.release_due_blocks();
        self.settle(before);
        self.serve();
    }

    /// Computes the expected answer to a command, and compares the engine's with it.
    pub fn judge(&mut self, command: &Command, actual: &Answer) -> Result<(), String> {
        self.command_number += 1;
        if self.settings.is_none() && !matches!(command.verb, Verb::Genesis(_)) {
            return same(&[Code::NotConfigured.into()], actual);
        }
        let Some(idempotency) = command.idempotency else {
            let expected = self.expect(&command.verb, actual);
            return self.check(command, &expected, actual);
        };
        if let Some((fingerprint, first, _)) = self.keys.get(&idempotency.key) {
            let expected = if *fingerprint == idempotency.fingerprint {
                Answer::Replayed(Box::new(first.clone()))
            } else {
                Code::KeyReused.into()
            };
            return same(&[expected], actual);
        }
        if self.cold.keys.contains_key(&idempotency.key) {
            return self.check(command, &[Answer::Cold(Met::Answer(idempotency))], actual);
        }
        if let Some(refusal) = self.over_key_share(idempotency.key) {
            return self.check(command, &[refusal], actual);
        }
        let expected = self.expect(&command.verb, actual);
        self.check(command, &expected, actual)?;
        if is_kept(&command.verb, actual) {
            let kept = (idempotency.fingerprint, actual.clone(), self.now);
            self.keys.insert(idempotency.key, kept);
        }
        Ok(())
    }

    /// The answers that are allowed. If the hold with this id expired long ago, the engine says
    /// whether the id is free.
    fn expect(&mut self, verb: &Verb, actual: &Answer) -> Vec<Answer> {
        if let Verb::Hold(wish) = verb
            && self.holds.get(&wish.id).is_some_and(|hold| hold.perhaps_forgotten)
            // The engine checks the id second, after the form of the request.
            && ![Code::Malformed.into(), Code::StateConflict.into()].contains(actual)
        {
            self.holds.remove(&wish.id);
        }
        if let Verb::JoinWaitlist(join) = verb
            && ![Code::Malformed.into(), Code::StateConflict.into()].contains(actual)
        {
            self.holds.retain(|id, hold| *id != join.wish.id || !hold.perhaps_forgotten);
            self.waiting.retain(|entry| entry.id != join.id || !entry.perhaps_forgotten);
        }
        if let Some(id) = cold::named_hold(verb) {
            match self.holds.get(&id) {
                None if self.cold.holds.contains_key(&id) => {
                    return vec![Answer::Cold(Met::Hold(id))];
                }
                // The engine also says whether it still has a hold that ended long ago.
                Some(hold) if hold.perhaps_forgotten && *actual == Code::NotFound.into() => {
                    return vec![Code::NotFound.into()];
                }
                _ => {}
            }
        }
        let versions = |model: &Self| {
            let hotels = model.hotels.iter().zip(0..).map(|(hotel, ix)| (ix, hotel.version));
            let kinds = model.room_types.iter().map(|kind| (kind.hotel, kind.version));
            let hotel_of = |plan: &Plan| model.room_types[plan.room_type as usize].hotel;
            let plans = model.plans.iter().map(|plan| (hotel_of(plan), plan.version));
            let mut all = BTreeMap::<u32, Vec<u32>>::new();
            for (hotel, version) in hotels.chain(kinds).chain(plans) {
                all.entry(hotel).or_default().push(version);
            }
            all
        };
        let before = versions(self);
        let answers = self.run(verb);
        for (hotel, _) in versions(self).iter().filter(|&(ix, now)| before.get(ix) != Some(now)) {
            self.touch(*hotel);
        }
        self.settle(self.now);
        self.serve();
        answers
    }

    fn check(&self, command: &Command, expected: &[Answer], actual: &Answer) -> Result<(), String> {
        match (actual, expected) {
            // These numbers depend on what earlier commands have settled.
            (Answer::Swept { expired }, [Answer::Swept { expired: most }]) if expired <= most => {
                Ok(())
            }
            (
                Answer::Ticked { retired_nights, .. },
                [Answer::Ticked { retired_nights: expected, .. }],
            ) if retired_nights == expected => Ok(()),
            _ => same(expected, actual),
        }
        .map_err(|text| format!("at {}: {command:?}\n{text}", self.now))
    }

    /// The answers that are allowed: one, except for holds that expired long ago.
    fn run(&mut self, verb: &Verb) -> Vec<Answer> {
        match verb {
            Verb::Genesis(genesis) => vec![self.genesis(*genesis)],
            Verb::Tick(_) => vec![self.tick()],
            Verb::Sweep(sweep) => {
                let ran_out = |hold: &&Hold| {
                    matches!(hold.status, Status::Active | Status::Confirming(_))
                        && !hold.holds_at(self.now)
                };
                let due = self.holds.values().filter(ran_out).count() as u32;
                vec![Answer::Swept { expired: due.min(sweep.holds_max) }]
            }
            Verb::AddPartner(verb) => {
                self.partners.insert(verb.id);
                vec![Answer::Done]
            }
            Verb::AddHotel(verb) => vec![self.add_hotel(verb)],
            Verb::ChangeHotel(verb) => vec![self.change_hotel(verb)],
            Verb::SetHotelStatus(verb) => vec![self.set_hotel_status(verb)],
            Verb::AddRoomType(verb) => vec![self.add_room_type(verb)],
            Verb::ChangeRoomType(verb) => vec![self.change_room_type(verb)],
            Verb::AddRatePlan(verb) => vec![self.add_rate_plan(verb)],
            Verb::ChangeRatePlan(verb) => vec![self.change_rate_plan(verb)],
            Verb::Allot(verb) => vec![self.allot(verb)],
            Verb::Hold(verb) => vec![self.hold(verb)],
            Verb::Extend(verb) => self.extend(verb),
            Verb::Release(verb) => self.release(verb),
            Verb::BeginPayment(verb) => self.begin_payment(verb),
            Verb::DeclinePayment(verb) => self.decline_payment(verb),
            Verb::Confirm(verb) => self.confirm(verb),
            Verb::Cancel(verb) => vec![self.cancel(verb, None)],
            Verb::CheckIn(verb) => vec![self.check_in(verb)],
            Verb::CheckOut(verb) => vec![self.check_out(verb)],
            Verb::Modify(verb) => vec![self.modify(verb, None)],
            Verb::NoShow(verb) => vec![self.no_show(verb, None)],
            Verb::SetTaxes(verb) => vec![self.set_taxes(*verb)],
            Verb::AddBlock(verb) => vec![self.add_block(verb)],
            Verb::ChangeBlock(verb) => vec![self.change_block(verb)],
            Verb::ReleaseBlock(verb) => vec![self.release_block(verb)],
            Verb::JoinWaitlist(verb) => vec![self.join_waitlist(verb)],
            Verb::LeaveWaitlist(verb) => self.leave_waitlist(verb),
            Verb::RemoveRoomType(verb) => vec![self.remove_room_type(*verb)],
            Verb::RemoveRatePlan(verb) => vec![self.remove_rate_plan(*verb)],
            Verb::Archive(verb) => vec![self.archive(*verb)],
            Verb::AddPromo(verb) => vec![self.add_promo(verb)],
            Verb::ChangePromo(verb) => vec![self.change_promo(verb)],
            Verb::RemovePromo(verb) => vec![self.remove_promo(verb)],
            Verb::SetVersion(verb) => vec![self.set_version(*verb)],
            Verb::ConfirmFeed(verb) => vec![self.confirm_feed(verb)],
            Verb::Transact(verb) => vec![self.transact(verb)],
            Verb::Decide(verb) => vec![self.decide(verb)],
            Verb::Cold(verb) => vec![self.run_cold(verb)],
            Verb::Undo(verb) => vec![self.undo(verb)],
        }
    }

    fn genesis(&mut self, genesis: Genesis) -> Answer {
        if !(30..=1_100).contains(&genesis.horizon_nights) {
            return Code::Malformed.into();
        }
        if let Some(settings) = self.settings {
            return if settings == genesis { Answer::Done } else { Code::StateConflict.into() };
        }
        self.settings = Some(genesis);
        let today = (self.now / DAY) as u16;
        self.window = (today - 1, today + genesis.horizon_nights);
        Answer::Done
    }

    fn tick(&mut self) -> Answer {
        let before = self.window.0;
        let today = (self.now / DAY) as u16;
        let horizon = self.settings.map_or(0, |settings| settings.horizon_nights);
        self.window = (today - 1, today + horizon);
        self.given.retain(|&(_, night), _| night >= self.window.0);
        self.closed.retain(|&(_, night)| night >= self.window.0);
        self.rates.retain(|&(_, night), _| night >= self.window.0);
        self.keys.retain(|_, kept| self.now < kept.2 + 24 * HOUR);
        self.holds.retain(|id, hold| {
            hold.ended.is_none()
                || !hold.ended_a_day_before(self.now)
                || self.cold.once_cold.contains(id)
        });
        for hold in self.holds.values_mut() {
            hold.perhaps_forgotten |= hold.ended_a_day_before(self.now);
        }
        self.registry.retain(|_, record| record.value.expires_ms.is_none_or(|at| self.now < at.0));
        self.forget_waiting();
        self.touch_all();
        Answer::Ticked { retired_nights: self.window.0 - before, forgotten: 0 }
    }

    pub fn held(&self, room_type: u32, night: u16) -> i64 {
        let live = self.holds.values().filter(|hold| hold.holds_at(self.now));
        live.map(|hold| hold.rooms_of(room_type, night)).sum()
    }

    pub fn sold(&self, room_type: u32, night: u16) -> i64 {
        let slept = self.bookings.values().filter(|booking| booking.is_sold(night));
        slept.map(|booking| booking.hold.rooms_of(room_type, night)).sum()
    }

    pub fn given(&self, room_type: u32, night: u16) -> Given {
        self.given.get(&(room_type, night)).copied().unwrap_or_default()
    }

    pub fn rate(&self, plan: u32, night: u16) -> Rate {
        let mut rate = self.rates.get(&(plan, night)).cloned().unwrap_or_default();
        let draft = self.plans.get(plan as usize).map(|plan| &plan.draft);
        if let Some(derivation) = draft.and_then(|draft| draft.derived_from) {
            let listed = self.rate(derivation.parent.0, night).price;
            rate.price = listed.and_then(|listed| money::adjusted(listed, derivation.by));
            let bounds = draft.map(|draft| (draft.price_min, draft.price_max));
            let (least, most) = bounds.unwrap_or_default();
            let fits = |price: &i64| {
                least.is_none_or(|least| *price >= least.0)
                    && most.is_none_or(|most| *price <= most.0)
            };
            rate.price = rate.price.filter(fits);
        }
        rate
    }

    /// Today's date at a hotel.
    fn today_at(&self, hotel: &Hotel) -> u16 {
        Self::date_at(hotel, self.now)
    }

    /// Until 06:00, staff deal with the nights before today as at the end of yesterday.
    fn time_of_sale(&self, hotel: &Hotel, principal: Principal, first: u16) -> u64 {
        self.time_of_sale_at(hotel, principal, first, self.now)
    }

    fn time_of_sale_at(&self, hotel: &Hotel, principal: Principal, first: u16, now: u64) -> u64 {
        let today = Self::date_at(hotel, now);
        let is_late = self.has_rules(3) && principal.is_staff() && first < today;
        let mut ends_of_hours = (0..6).map(|back| (now / HOUR - back) * HOUR - 1);
        ends_of_hours.find(|&at| is_late && Self::date_at(hotel, at) < today).unwrap_or(now)
    }

    fn date_at(hotel: &Hotel, now: u64) -> u16 {
        let hours = crate::world::traffic::ZONES
            .iter()
            .find(|zone| zone.0 == hotel.draft.zone)
            .expect("a zone of the test's own")
            .1;
        ((now as i64 + hours * HOUR as i64) / DAY as i64) as u16
    }

    /// Compares every night of the window, for every room type and plan.
    pub fn compare(&self, reader: &Reader) -> Result<(), String> {
        let (first, end) = self.window;
        let (from, to) = (Night(first), Night(end - 1));
        if reader.window() != Some((from, Night(end))) {
            return Err(format!("window {:?}, expected {:?}", reader.window(), self.window));
        }
        for (room_type, kind) in (0..).zip(&self.room_types) {
            let hotel = kind.hotel;
            let cells = reader.cells(holdfast_engine::ids::RoomTypeIx(room_type), from, to);
            if cells.len() != usize::from(end - first) {
                return Err(format!("{} cells of room type {room_type}", cells.len()));
            }
            for (Night(night), cell) in cells {
                let given = self.given(room_type, night);
                let written = reader
                    .out_of_order(holdfast_engine::ids::RoomTypeIx(room_type))
                    .given(Night(night), cell);
                let unswept = self.unswept(reader, room_type, night);
                let seen = (
                    [cell.allotment(), written.rooms, written.out_of_order].map(i64::from),
                    i64::from(cell.overbook()),
                    (cell.room_type_closed(), cell.hotel_closed()),
                    i64::from(cell.blocked()),
                    i64::from(cell.held()) - unswept,
                    i64::from(cell.sold()),
                );
                let expected = (
                    [given.in_order(), given.allotment, given.out_of_order],
                    given.overbook,
                    (given.closed, self.closed.contains(&(hotel, night))),
                    self.blocked_unswept(reader, room_type, night),
                    self.held(room_type, night),
                    self.sold(room_type, night),
                );
                if seen != expected {
                    return Err(format!(
                        "room type {room_type} on {}: (allotment, overbook, closed, blocked, held, \
                         sold) is {seen:?}, expected {expected:?}",
                        Night(night)
                    ));
                }
            }
        }
        self.compare_hotels(reader)?;
        self.compare_registry(reader)?;
        self.compare_guest_keys(reader)?;
        self.compare_waiting(reader)?;
        self.compare_bookings(reader)?;
        self.compare_promos(reader)?;
        self.compare_rates(reader)
    }

    fn compare_rates(&self, reader: &Reader) -> Result<(), String> {
        let (first, end) = self.window;
        for plan in 0..self.plans.len() as u32 {
            let ix = holdfast_engine::ids::RatePlanIx(plan);
            for (Night(night), word) in reader.rates(ix, Night(first), Night(end - 1)) {
                let dated = reader.dated_rules(ix, Night(night));
                let seen = Rate::seen(word, &dated);
                if word.overlaid() == dated.is_empty() {
                    return Err(format!("plan {plan} on {}: {dated:?} and its flag", Night(night)));
                }
                let expected = self.rate(plan, night);
                if seen != expected {
                    let night = Night(night);
                    return Err(format!("plan {plan} on {night}: {seen:?}, expected {expected:?}"));
                }
            }
        }
        Ok(())
    }

    /// Rooms of expired holds that the engine has not settled yet.
    fn unswept(&self, reader: &Reader, room_type: u32, night: u16) -> i64 {
        let ran_out = self.holds.values().filter(|hold| self.is_unswept(reader, hold));
        ran_out.map(|hold| hold.rooms_of(room_type, night)).sum()
    }

    fn is_unswept(&self, reader: &Reader, hold: &Hold) -> bool {
        hold.ended.is_none()
            && !hold.holds_at(self.now)
            && reader.hold(hold.id).is_some_and(|hold| hold.is_live())
    }
}

fn same(expected: &[Answer], actual: &Answer) -> Result<(), String> {
    if expected.contains(actual) {
        return Ok(());
    }
    Err(format!("answered {actual:#?}\nexpected {expected:#?}"))
}

/// Whether an answer is stored under its key. Not stored: refusals that the client can correct or
/// wait out, and the start of a payment, which does not complete its request. Missing rooms are
/// stored for a revival or a changed booking.
fn is_kept(verb: &Verb, answer: &Answer) -> bool {
    match answer {
        Answer::Refused(no) if no.code == Code::InventoryInsufficient => {
            gives_up_without_rooms(verb)
        }
        Answer::Refused(no) => !NOT_STORED.contains(&no.code),
        Answer::Outdated | Answer::Cold(_) => false,
        _ => !matches!(verb, Verb::BeginPayment(_)),
    }
}

/// Whether missing rooms complete the request.
fn gives_up_without_rooms(verb: &Verb) -> bool {
    match verb {
        Verb::Modify(_) | Verb::Decide(_) => true,
        Verb::BeginPayment(verb) => verb.revive,
        Verb::Confirm(verb) => verb.revive,
        _ => false,
    }
}

/// Whether a line was accepted.
pub fn taken(outcome: LineOutcome) -> bool {
    matches!(outcome, LineOutcome::Applied | LineOutcome::Unchanged)
}
