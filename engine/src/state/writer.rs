//! The writer: applies commands in log order. Its outcomes are final.
//!
//! **Invariant**: what it does depends on the log alone: not on a clock, randomness, escrow or the
//! order of a hash map.

use std::collections::{BTreeMap, HashSet};
use std::hash::RandomState;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::Shared;
use super::agents::AgentHolds;
use super::bases::Bases;
use super::blocks::Releases;
use super::bounds::Bounds;
use super::capture::Captures;
use super::check_outs::CheckOuts;
use super::closures::Closures;
use super::cooling::Cooling;
use super::damage::Damage;
use super::expiry::Expiry;
use super::hotel_holds::HotelHolds;
use super::keys::{Answer, Forgetting, Key, Stored};
use super::networks::NetworkHolds;
use super::owners::{Kept, Owners};
use super::prefetching::COMMANDS_AHEAD;
use super::promos::PromoHolds;
use super::references::{NamesOf, Reference};
use super::retirement::Pass;
use super::usage::Usages;
use super::waitlist::Waiting;
use crate::archive::Archived;
use crate::catalogue::{Hotel, Offering, RoomType};
use crate::civil::{LogTimeMs, Night};
use crate::cold::{Met, Name};
use crate::command::{Batch, Command, Due, Principal, Steps, Stop, Verb};
use crate::event::{Before, Event, Position, Run};
use crate::hold::Record;
use crate::ids::{HoldId, HotelIx, PartnerId, RatePlanIx, RoomTypeIx};
use crate::limits::{ENDED_HOLD_MS_KEPT, FORGET_MAX, LOG_TIME_MS_MAX};
use crate::outcome::Outcome;
use crate::refusal::{Code, Refusal};
use crate::released::entries::StoredBatch;
use crate::storage::{Queue, Table};
use crate::sync::Mutex;
use crate::version::{Able, Lacking};
use crate::zone::Zone;

/// Applies the log.
#[derive(Debug)]
pub struct Writer {
    pub(crate) shared: Arc<Shared>,
    pub(crate) now_ms: LogTimeMs,
    pub(crate) index: u64,
    /// Whether the entry being applied is a legacy entry, which the rules of its release decide.
    pub(crate) is_legacy: bool,
    pub(crate) events: Vec<Event>,
    /// See [`Self::event_ends`].
    pub(super) ends: Vec<usize>,
    pub(crate) bounds: Bounds,
    pub(crate) expiry: Expiry,
    /// Sweeps have ended every hold that was due before this instant; new holds are due later.
    pub(crate) swept_ms: LogTimeMs,
    pub(crate) holds_count: usize,
    pub(crate) bookings_count: usize,
    pub(crate) archived: Archived,
    pub(crate) check_outs: CheckOuts,
    pub(crate) closures: Closures,
    pub(super) keys: Forgetting,
    pub(super) cooling: Cooling,
    pub(super) hotel_holds: Vec<HotelHolds>,
    /// The live holds of all hotels.
    pub(super) live_holds: u64,
    pub(super) usage: Arc<Usages>,
    pub(super) agent_holds: AgentHolds,
    pub(super) network_holds: NetworkHolds,
    pub(super) promo_holds: PromoHolds,
    /// Derived from the records.
    pub(crate) owners: Owners,
    /// Hashed with a secret, because clients choose the names.
    pub(super) references: Arc<Table<(Principal, String), Reference, RandomState>>,
    pub(super) references_until: BTreeMap<Night, Queue<(Principal, String)>>,
    pub(super) names_of: NamesOf,
    /// Nights that left the window and are still being zeroed.
    pub(super) retiring: Option<Pass>,
    pub(super) ended: Queue<(LogTimeMs, HoldId)>,
    pub(super) block_releases: Releases,
    pub(super) waiting: Waiting,
    /// The position that each reader of the change feed has confirmed.
    pub(crate) feed_readers: BTreeMap<String, Position>,
    pub(super) captures: Captures,
    pub(super) damage: Damage,
    /// The versions that this build has.
    pub(crate) able: Able,
    pub(crate) lacking: Option<Lacking>,
    /// Time zones by the rules in force, by name in lower case.
    pub(super) zones: Mutex<BTreeMap<String, Zone>>,
    pub(super) bases: Bases,
    /// Rate plans that had no price on any night when last checked, and have got none since. A
    /// cache: plans that are not in it are checked again.
    pub(crate) unpriced: Mutex<HashSet<RatePlanIx>>,
    /// Changes of blocked rooms that have no event yet. Empty between entries.
    pub(super) blocked: Mutex<Vec<(RoomTypeIx, Run)>>,
}

impl Writer {
    pub(super) fn new(shared: Arc<Shared>, bounds: Bounds, able: Able) -> Self {
        Self {
            usage: Arc::clone(&shared.usage),
            shared,
            now_ms: LogTimeMs(0),
            index: 0,
            is_legacy: false,
            events: Vec::new(),
            ends: Vec::new(),
            bounds,
            expiry: Expiry::default(),
            swept_ms: LogTimeMs(0),
            holds_count: 0,
            bookings_count: 0,
            archived: Archived::default(),
            check_outs: CheckOuts::default(),
            closures: Closures::default(),
            keys: Forgetting::default(),
            cooling: Cooling::default(),
            hotel_holds: Vec::new(),
            live_holds: 0,
            agent_holds: AgentHolds::default(),
            network_holds: NetworkHolds::default(),
            promo_holds: PromoHolds::default(),
            owners: Owners::default(),
            references: Arc::default(),
            references_until: BTreeMap::new(),
            names_of: NamesOf::default(),
            retiring: None,
            ended: Queue::default(),
            block_releases: Releases::default(),
            waiting: Waiting::default(),
            feed_readers: BTreeMap::new(),
            captures: Captures::default(),
            damage: Damage::default(),
            able,
            lacking: None,
            zones: Mutex::default(),
            bases: Bases::default(),
            unpriced: Mutex::default(),
            blocked: Mutex::default(),
        }
    }

    /// Applies the entry at `index`. Adds one outcome per command to `out`, in order, and what
    /// happened to `events`. Time never goes back: an `at_ms` before the last one counts as the
    /// last one. Stops at a version that this build lacks: check [`Self::lacking`] afterwards.
    pub fn apply(
        &mut self,
        index: u64,
        batch: &Batch,
        out: &mut Vec<Outcome>,
        events: &mut Vec<Event>,
    ) {
        self.now_ms = self.now_ms.max(batch.at_ms.min(LogTimeMs(LOG_TIME_MS_MAX)));
        self.index = index;
        self.shared.begin_entry(index);
        std::mem::swap(&mut self.events, events);
        let first = self.events.len();
        self.release_due_blocks();
        self.expire_where_waited_for();
        self.offer_what_came_free(first);
        self.ends.clear();
        self.ends.push(self.events.len());
        for commands in batch.commands.chunks(COMMANDS_AHEAD) {
            self.prefetch_commands(commands);
            out.extend(commands.iter().map(|command| {
                let outcome = self.answer(command);
                self.ends.push(self.events.len());
                outcome
            }));
            if self.lacking.is_some() {
                return;
            }
        }
        self.announce_blocked();
        self.cool(batch.commands.len());
        std::mem::swap(&mut self.events, events);
        self.publish(index);
    }

    /// Like [`Self::apply`], for an entry that any release may have written.
    pub fn apply_stored(
        &mut self,
        index: u64,
        stored: &StoredBatch,
        out: &mut Vec<Outcome>,
        events: &mut Vec<Event>,
    ) {
        self.is_legacy = stored.is_legacy;
        self.apply(index, &stored.batch, out, events);
        self.is_legacy = false;
    }

    /// For the last entry: the number of events before its first command, then after each command.
    /// It shows which command caused an event.
    #[must_use]
    pub fn event_ends(&self) -> &[usize] {
        &self.ends
    }

    /// The position that each reader of the change feed has confirmed, by name.
    #[must_use]
    pub const fn feed_readers(&self) -> &BTreeMap<String, Position> {
        &self.feed_readers
    }

    /// Moves the index past an entry without commands (a leader's first, a change of members).
    pub fn skip(&mut self, index: u64) {
        self.index = index;
        self.publish(index);
    }

    fn publish(&self, index: u64) {
        self.shared.publish(index, self.now_ms, self.expiry.earliest());
        self.shared.publish_block_release(self.block_releases.earliest());
        self.shared.publish_check_out(self.check_outs.first());
        // Relaxed: a figure for operators.
        self.shared.references_count.store(self.references.len(), Ordering::Relaxed);
    }

    fn answer(&mut self, command: &Command) -> Outcome {
        if self.shared.settings().is_none() && !matches!(command.verb, Verb::Genesis(_)) {
            return Code::NotConfigured.into();
        }
        let Some(idempotency) = command.idempotency else {
            return self.run(&command.verb);
        };
        let replay = |answer: &Answer| {
            let stored = answer.unpack();
            if idempotency.repeats(stored.fingerprint) {
                Outcome::Replayed(Arc::new(stored.outcome))
            } else {
                Code::KeyReused.into()
            }
        };
        if let Some(outcome) = self.shared.keys.look(&Key(idempotency.key), replay) {
            return outcome;
        }
        if self.shared.cold_block(Name::Key(idempotency.key)).is_some() {
            return Outcome::Cold(Box::new(Met::Answer(idempotency)));
        }
        if let Err(refusal) = self.check_key_share(idempotency, command.verb.principal()) {
            return refusal.into();
        }
        let (keys, owners) = (&self.shared.keys, &mut self.owners);
        let places = self.bounds.keys.saturating_sub(self.cooling.bulk_keys.count());
        if !self.keys.make_room(keys, owners, self.now_ms, places) {
            return Code::KeysFull.into();
        }
        let outcome = self.run(&command.verb);
        if is_stored(&command.verb, &outcome) {
            let (fingerprint, at_ms) = (idempotency.fingerprint, self.now_ms);
            let stored = Stored { fingerprint, outcome: outcome.clone(), at_ms };
            self.store_answer(idempotency.key, stored);
        }
        outcome
    }

    fn run(&mut self, verb: &Verb) -> Outcome {
        if let Some(hold) = self.shared.cold_hold_of(verb) {
            return Outcome::Cold(Box::new(Met::Hold(hold)));
        }
        let first = self.events.len();
        let outcome = self.obey(verb);
        self.offer_what_came_free(first);
        outcome
    }

    fn obey(&mut self, verb: &Verb) -> Outcome {
        match verb {
            Verb::Genesis(verb) => verb.apply(self),
            Verb::Tick(verb) => verb.apply(self),
            Verb::Sweep(verb) => verb.apply(self),
            Verb::AddPartner(verb) => verb.run(self),
            Verb::AddHotel(verb) => verb.run(self),
            Verb::ChangeHotel(verb) => verb.run(self),
            Verb::SetHotelStatus(verb) => verb.run(self),
            Verb::AddRoomType(verb) => verb.run(self),
            Verb::ChangeRoomType(verb) => verb.run(self),
            Verb::AddRatePlan(verb) => verb.run(self),
            Verb::ChangeRatePlan(verb) => verb.run(self),
            Verb::Allot(verb) => verb.apply(self),
            Verb::Hold(verb) => verb.run(self),
            Verb::Extend(verb) => verb.run(self),
            Verb::Release(verb) => verb.run(self),
            Verb::BeginPayment(verb) => verb.run(self),
            Verb::DeclinePayment(verb) => verb.run(self),
            Verb::Confirm(verb) => verb.run(self),
            Verb::Cancel(verb) => verb.run(self),
            Verb::CheckIn(verb) => verb.run(self),
            Verb::CheckOut(verb) => verb.run(self),
            Verb::NoShow(verb) => verb.run(self),
            Verb::Modify(verb) => verb.run(self),
            Verb::SetTaxes(verb) => verb.run(self),
            Verb::AddBlock(verb) => verb.run(self),
            Verb::ChangeBlock(verb) => verb.run(self),
            Verb::ReleaseBlock(verb) => verb.run(self),
            Verb::JoinWaitlist(verb) => verb.run(self),
            Verb::LeaveWaitlist(verb) => verb.run(self),
            Verb::RemoveRoomType(verb) => verb.run(self),
            Verb::RemoveRatePlan(verb) => verb.run(self),
            Verb::Archive(verb) => verb.apply(self),
            Verb::Cold(verb) => verb.apply(self),
            Verb::AddPromo(verb) => verb.run(self),
            Verb::ChangePromo(verb) => verb.run(self),
            Verb::RemovePromo(verb) => verb.run(self),
            Verb::SetVersion(verb) => verb.apply(self),
            Verb::ConfirmFeed(verb) => verb.apply(self),
            Verb::Transact(verb) => verb.apply(self),
            Verb::Decide(verb) => verb.run(self),
            Verb::Undo(verb) => verb.run(self),
        }
    }

    /// Forgets old keys, ended holds, references, waitlist entries and expired records of the
    /// registry. Bounded; returns how many.
    pub(crate) fn forget_old(&mut self) -> u32 {
        let (keys, owners) = (&self.shared.keys, &mut self.owners);
        let keys = self.keys.forget(keys, owners, self.now_ms, FORGET_MAX)
            + self.cooling.bulk_keys.forget(keys, owners, self.now_ms, FORGET_MAX);
        let holds = self.forget_holds(ENDED_HOLD_MS_KEPT, FORGET_MAX);
        let records = self.shared.registry.forget(self.now_ms);
        keys + holds + records + self.forget_references(FORGET_MAX) + self.forget_waitlist()
    }

    /// Refuses if all places for holds are taken and every ended hold is too young to make room.
    pub(crate) fn check_place_for_hold(&self) -> Result<(), Stop<Refusal>> {
        if self.holds_count < self.bounds.holds {
            return Ok(());
        }
        self.check_settled(Due::EndedHold)?;
        Err(Code::CapacityReached.into())
    }

    /// Forgets at most `max` holds that ended `kept_ms` ago or earlier. Returns how many.
    pub(super) fn forget_holds(&mut self, kept_ms: u64, max: u32) -> u32 {
        let mut forgotten = 0;
        while let Some(&(at, hold)) = self.ended.first() {
            if forgotten >= max || self.now_ms < at + kept_ms {
                break;
            }
            if max > 1 && (forgotten as usize).is_multiple_of(COMMANDS_AHEAD) {
                self.prefetch_forgotten();
            }
            self.ended.pop();
            if self.is_recalled(hold) {
                self.ended.push((at, hold));
                forgotten += 1;
                continue;
            }
            // A hold that was revived since has another end, or none, and stays.
            let whose =
                |hold: &Record| (hold.ended_ms() == Some(at)).then_some(hold.terms.principal);
            if let Some(principal) = self.shared.holds.look(&hold, whose).flatten() {
                self.shared.holds.remove(&hold);
                self.owners.remove(principal.owner(), Kept::Holds);
                self.holds_count -= 1;
                forgotten += 1;
            }
        }
        forgotten
    }

    pub(crate) fn partner_hotels(&self, partner: PartnerId, hotel: HotelIx) {
        let mut list = self.shared.partner_hotels.entry(partner).or_default();
        // In the order of their creation, which is also the order after a snapshot.
        let at = list.partition_point(|other| *other < hotel);
        Arc::make_mut(&mut list).insert(at, hotel);
    }

    /// The hotel, if the principal acts for its partner.
    pub(crate) fn hotel_for(&self, hotel: HotelIx, principal: Principal) -> Option<Arc<Hotel>> {
        self.shared.hotels.get_full(hotel.0).filter(|hotel| principal.acts_for(hotel.partner))
    }

    /// The room type and its hotel, if the principal acts for the hotel's partner.
    pub(crate) fn room_type_for(
        &self,
        room_type: RoomTypeIx,
        principal: Principal,
    ) -> Option<(Arc<RoomType>, Arc<Hotel>)> {
        let found = self.shared.room_types.get_full(room_type.0);
        let room_type = found.filter(|room_type| !room_type.removed)?;
        let hotel = self.hotel_for(room_type.hotel, principal)?;
        Some((room_type, hotel))
    }

    /// Publishes a new version of a hotel.
    pub(crate) fn publish_hotel(&mut self, hotel: Hotel) -> Arc<Hotel> {
        let hotel = Arc::new(hotel);
        let before = self.shared.hotels.get_full(hotel.ix.0);
        self.shared.replace_hotel(&hotel, before.as_deref());
        self.events.extend(before.map(|before| Event::Before(Before::Hotel(before))));
        self.events.push(Event::HotelChanged(Arc::clone(&hotel)));
        hotel
    }

    /// Publishes the hotel's flat list of offerings, after one of its room types or plans changed.
    pub(crate) fn republish_offerings(&mut self, hotel: &Hotel) {
        let mut offerings = Vec::new();
        for &room_type in &hotel.room_types {
            let Some(room_type) = self.shared.room_types.get_full(room_type.0) else { continue };
            if !self.shared.is_offered(&room_type) {
                continue;
            }
            for &rate_plan in &room_type.rate_plans {
                let found = self.shared.rate_plans.get_full(rate_plan.0);
                let Some(rate_plan) = found.filter(|plan| !plan.removed) else { continue };
                let policy = &rate_plan.draft.policy;
                let free_cancellation =
                    if self.is_legacy { policy.is_free_at_first() } else { policy.is_ever_free() };
                offerings.push(Offering {
                    room_type: room_type.ix,
                    rate_plan: rate_plan.ix,
                    max_adults: room_type.draft.max_adults,
                    max_children: room_type.draft.max_children,
                    max_occupancy: room_type.draft.max_occupancy,
                    meal_plan: rate_plan.draft.meal_plan,
                    tax_inclusive: rate_plan.draft.tax_inclusive,
                    free_cancellation,
                    limits: rate_plan.draft.rules.limits(),
                    watches_clock: rate_plan.draft.rules.watches_clock(),
                    flat: rate_plan.draft.occupancy.is_flat(room_type.draft.max_adults),
                });
            }
        }
        self.publish_hotel(Hotel { offerings: offerings.into(), ..Hotel::clone(hotel) });
    }

    /// Marks the quotes of these offerings as outdated.
    pub(crate) fn touch_quotes(&self, offerings: &[Offering]) {
        for offering in offerings {
            self.shared.bump_quote_version(offering.rate_plan);
        }
    }
}

/// Whether the outcome is stored under the command's key. Not if a retry is to be decided again
/// (see [`Code::is_stored`]), nor if a payment has begun: that does not complete its request.
fn is_stored(verb: &Verb, outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Refused(refusal) => {
            // A refused revival or change ends its request, even if only rooms are missing.
            let ends = refusal.code == Code::InventoryInsufficient
                && match verb {
                    Verb::BeginPayment(begin) => begin.revive,
                    Verb::Confirm(confirm) => confirm.revive,
                    Verb::Modify(_) | Verb::Decide(_) => true,
                    _ => false,
                };
            ends || refusal.code.is_stored()
        }
        Outcome::Outdated | Outcome::Cold(_) => false,
        _ => !matches!(verb, Verb::BeginPayment(_)),
    }
}
