//! Tables of every outcome of every command, and the order of refusals.
//!
//! A row has a time, a command and the expected outcome. The rows of a table run in order, in one
//! world.

mod archive;
mod ari;
mod arrivals;
mod blocks;
mod catalogue;
mod changes;
mod decisions;
mod holds;
mod keeps;
mod ledgers;
mod locks;
mod moderation;
mod money;
mod old_records;
mod parties;
mod payments;
mod promos;
mod readers;
pub mod registry;
mod removals;
mod revivals;
mod rules;
mod shares;
mod staged;
mod undos;
mod visitors;
mod waiting;

use std::collections::BTreeSet;

use holdfast_engine::block;
use holdfast_engine::waitlist;
use holdfast_engine::{Code, Outcome, Verb};

use crate::world::World;
use crate::world::answer::NOT_STORED;

/// What a row expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Is {
    Done,
    Hotel,
    RoomType,
    RatePlan,
    Allotted,
    Held,
    Changed,
    Booked,
    Cancelled,
    BookingChanged,
    Swept(u32),
    Ticked(u16),
    Archived(u32),
    Taxes(u32),
    Block(block::Status),
    Waitlist(waitlist::Status),
    /// Its version, and whether it was removed.
    Promo(u32, bool),
    No(Code),
}

use Is::*;

/// Milliseconds after the previous row, the command, and the expected outcome.
type Row = (u64, Verb, Is);

fn kind(outcome: &Outcome) -> Is {
    match outcome {
        Outcome::Done => Done,
        Outcome::Refused(refusal) => No(refusal.code),
        Outcome::Replayed(_) => panic!("rows carry no keys"),
        Outcome::Hotel(_) => Hotel,
        Outcome::RoomType(_) => RoomType,
        Outcome::RatePlan(_) => RatePlan,
        Outcome::Allotted(_) => Allotted,
        Outcome::Held { .. } => Held,
        Outcome::HoldChanged(_) => Changed,
        Outcome::Booked(_) => Booked,
        Outcome::Cancelled(_) => Cancelled,
        Outcome::BookingChanged(_) => BookingChanged,
        Outcome::Swept { expired } => Swept(*expired),
        Outcome::Ticked { retired_nights, .. } => Ticked(*retired_nights),
        Outcome::Archived { bookings } => Archived(*bookings),
        Outcome::Taxes(table) => Taxes(table.version()),
        Outcome::Block(block) => Block(block.status),
        Outcome::Waitlist(entry) => Waitlist(entry.status),
        Outcome::Answered(_) | Outcome::Outdated => unreachable!("no table has a transaction"),
        Outcome::Cold(_) => unreachable!("no table has a cold record"),
        Outcome::Promo(promo) => Promo(promo.version, promo.removed),
    }
}

/// Runs a table. Returns the codes that occurred.
fn play(world: &mut World, rows: Vec<Row>) -> BTreeSet<&'static str> {
    let mut met = BTreeSet::new();
    for (at, (after_ms, verb, expected)) in rows.into_iter().enumerate() {
        world.now += after_ms;
        let outcome = world.run(verb.clone());
        assert_eq!(kind(&outcome), expected, "row {at}: {verb:?} @ {}: {outcome:?}", world.now);
        met.extend(outcome.refusal().map(|refusal| refusal.code.name()));
    }
    met
}

/// All codes. A new code does not compile until it is here.
pub fn every_code() -> Vec<Code> {
    use Code::*;
    let all = [
        NotConfigured,
        Invariant,
        NotFound,
        Malformed,
        CapacityReached,
        VersionMismatch,
        StateConflict,
        KeyReused,
        KeysFull,
        ReferenceDuplicate,
        StayTooShort,
        StayTooLong,
        StayInPast,
        StayBeyondHorizon,
        StayRestricted,
        StayClosed,
        RateMissing,
        OccupancyTooMany,
        InventoryInsufficient,
        InventoryTooLarge,
        PriceChanged,
        PriceOutOfRange,
        QuotaExceeded,
        HoldExpired,
        HoldReleased,
        HoldAlreadyConfirmed,
        HoldConfirming,
        HoldNotConfirming,
        HoldExtensionLimit,
        PaymentDeclined,
        BookingState,
        BlockState,
        WaitlistNotNeeded,
        WaitlistLimit,
        WaitlistState,
        HoldWaitlistWaiting,
        RatePlanParent,
        RatePlanCycle,
        RatePlanTooDeep,
        InUse,
        PromoUnknown,
        PromoNotValid,
        PromoExhausted,
        PromoTaken,
        HotelCurrencyLocked,
        HotelZoneLocked,
        ReferenceLimit,
        KeysShare,
        ShareReached,
        DatesFixed,
        BookingTooLarge,
    ];
    for code in all {
        match code {
            NotConfigured
            | Invariant
            | NotFound
            | Malformed
            | CapacityReached
            | VersionMismatch
            | StateConflict
            | KeyReused
            | KeysFull
            | ReferenceDuplicate
            | StayTooShort
            | StayTooLong
            | StayInPast
            | StayBeyondHorizon
            | StayRestricted
            | StayClosed
            | RateMissing
            | OccupancyTooMany
            | InventoryInsufficient
            | InventoryTooLarge
            | PriceChanged
            | PriceOutOfRange
            | QuotaExceeded
            | HoldExpired
            | HoldReleased
            | HoldAlreadyConfirmed
            | HoldConfirming
            | HoldNotConfirming
            | HoldExtensionLimit
            | PaymentDeclined
            | BookingState
            | BlockState
            | WaitlistNotNeeded
            | WaitlistLimit
            | HotelCurrencyLocked
            | HotelZoneLocked
            | ReferenceLimit
            | WaitlistState
            | HoldWaitlistWaiting
            | RatePlanParent
            | RatePlanCycle
            | RatePlanTooDeep
            | InUse
            | PromoUnknown
            | PromoNotValid
            | PromoExhausted
            | PromoTaken
            | KeysShare
            | ShareReached
            | DatesFixed
            | BookingTooLarge => {}
        }
    }
    all.to_vec()
}

/// Codes that occur in no table.
pub const ELSEWHERE: &[Code] = &[
    // For keys, see `payments::the_same_key_gets_the_same_answer_and_another_body_a_refusal`.
    Code::KeyReused,
    // Needs sixteen million keys.
    Code::KeysFull,
    // Needs ten thousand references: `full::a_full_share_of_references_affects_only_its_principal`.
    Code::ReferenceLimit,
    // Needs full tables of one principal: `owners`.
    Code::KeysShare,
    Code::ShareReached,
    // These need rules 3, but `rules` looks for the codes of the tables under the first rules.
    Code::DatesFixed,
    Code::BookingTooLarge,
    // Needs an inconsistent state, which no log leads to.
    Code::Invariant,
    // Occurs in the outcomes of ARI lines, under the same name.
    Code::InventoryTooLarge,
];

/// Runs all tables. Returns the codes that occurred.
pub fn tables() -> BTreeSet<&'static str> {
    let all = [
        catalogue::tables,
        locks::tables,
        holds::tables,
        money::tables,
        payments::tables,
        arrivals::tables,
        changes::tables,
        revivals::tables,
        blocks::tables,
        waiting::tables,
        removals::tables,
        archive::tables,
        promos::tables,
        decisions::tables,
        undos::tables,
        moderation::tables,
    ];
    all.into_iter().flat_map(|tables| tables()).collect()
}

#[test]
fn every_code_occurs_in_some_table() {
    let met = tables();
    let missing: Vec<_> = every_code()
        .into_iter()
        .filter(|code| !ELSEWHERE.contains(code) && !met.contains(code.name()))
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn names_of_codes_are_distinct() {
    let codes = every_code();
    let names: BTreeSet<_> = codes.iter().map(|code| code.name()).collect();
    assert_eq!(names.len(), codes.len());
}

#[test]
fn refusals_that_a_retry_can_change_are_not_stored() {
    for code in every_code() {
        assert_eq!(code.is_stored(), !NOT_STORED.contains(&code), "{code:?}");
    }
}
