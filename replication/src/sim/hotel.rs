//! The only hotel of a simulation. It has few rooms on few nights, so that all clients want the
//! same ones. Contains the commands that make the hotel, and the request for its rooms.

use std::ops::Range;

use holdfast_engine::ari::{Change, Line, OnConflict, Target};
use holdfast_engine::catalogue::{
    Adjustment, DateChanges, Deposit, Derivation, HotelStatus, MealPlan, Occupancies, Policy,
    RatePlanDraft, StayRules,
};
use holdfast_engine::civil::DAY_MS;
use holdfast_engine::command::{
    AddHotel, AddPartner, AddRatePlan, AddRoomType, Allot, Cold, Genesis, Hold, HoldLine,
    SetHotelStatus, SetVersion, Verb,
};
use holdfast_engine::hold::Strictness;
use holdfast_engine::ids::{
    HoldId, HotelId, HotelIx, PartnerId, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx,
};
use holdfast_engine::inventory::Cell;
use holdfast_engine::money::Amount;
use holdfast_engine::stay::Stay;
use holdfast_engine::{Able, Command, Idempotency, Night, Principal, Reader, Versioned, Weekdays};

use super::versions::Switch;
use super::world::world;
use crate::fixture::{START_MS, hotel_draft, room_type_draft, text};

pub(crate) const PARTNER: PartnerId = PartnerId(1);
pub(crate) const ADMIN: Principal = Principal::Admin(1);
pub(crate) const HOTEL: HotelIx = HotelIx(0);
pub(crate) const ROOM_TYPE: RoomTypeIx = RoomTypeIx(0);
/// A second plan of the room type, to which guests move.
pub(crate) const DEARER_PLAN: RatePlanIx = RatePlanIx(1);
/// Nights that are on sale.
pub(crate) const NIGHTS: u16 = 3;
/// Longest lifetime of a hold here, in seconds.
pub(crate) const TTL_S_MAX: u32 = 6;
/// Answers that stay in memory. Older ones become cold, in blocks of as many.
const ANSWERS_KEPT: u32 = 24;

/// The day of the run, so that guests can check in.
pub(crate) fn first_night() -> Night {
    Night(u16::try_from(START_MS / DAY_MS).expect("a day of this age"))
}

/// The current counters of the nights on sale.
pub(crate) fn cells(reader: &Reader) -> Vec<Cell> {
    let nights = reader.cells(ROOM_TYPE, first_night(), first_night().plus(NIGHTS - 1));
    nights.into_iter().map(|(_, cell)| cell).collect()
}

/// Which of [`cells`] a stay needs, as a range of indexes.
pub(crate) fn cells_of(stay: Stay) -> Range<usize> {
    let first = usize::from(stay.check_in.0 - first_night().0);
    first..first + usize::from(stay.check_out.0 - stay.check_in.0)
}

pub(crate) fn keyed(key: u128, verb: Verb) -> Command {
    Command::keyed(Idempotency { key, fingerprint: key }, verb)
}

/// A stay on these of the [`NIGHTS`], counted from 0.
pub(crate) fn stay(nights: Range<u16>) -> Stay {
    Stay { check_in: first_night().plus(nights.start), check_out: first_night().plus(nights.end) }
}

/// A hold of some rooms. Its id is its idempotency key.
pub(crate) fn hold(key: u128, nights: Range<u16>, quantity: u16, ttl_s: u32) -> Hold {
    let line = HoldLine {
        room_type: ROOM_TYPE,
        rate_plan: RatePlanIx(0),
        quantity,
        adults: 2,
        children: Vec::new(),
        quote: None,
        agreed_total: None,
        stay: None,
    };
    Hold {
        id: HoldId(key),
        hotel: HOTEL,
        principal: ADMIN,
        stay: stay(nights),
        lines: vec![line],
        ttl_s,
        expected_total: None,
        client_reference: None,
        block: None,
        promo: None,
        sale: None,
        strictness: Strictness::None,
    }
}

pub(crate) fn keep_few_answers() -> Verb {
    // With one, a world has several files of cold records.
    Verb::Cold(Cold::Keep(if world().bad_machine().is_some() { 1 } else { ANSWERS_KEPT }))
}

pub(crate) fn rate_plan_draft() -> RatePlanDraft {
    RatePlanDraft {
        name: text("Flexible"),
        meal_plan: MealPlan::Breakfast,
        tax_inclusive: false,
        policy: Policy { tiers: Vec::new() }.into(),
        deposit: Deposit::Whole,
        rules: StayRules::default(),
        price_min: None,
        price_max: None,
        occupancy: Occupancies::default(),
        derived_from: None,
        date_changes: DateChanges::Always,
    }
}

/// The commands for a hotel with this many rooms per night. They have keys, so repeating them
/// changes nothing.
pub(crate) fn founding(rooms: u16) -> Vec<Command> {
    let line = Line {
        seq: 1,
        target: Target::RoomType(ROOM_TYPE),
        rate_plan: Some(RatePlanIx(0)),
        from: first_night(),
        to: first_night().plus(NIGHTS - 1),
        days: Weekdays::ALL,
        change: Change {
            allotment: Some(rooms),
            price: Some(Amount(100_000)),
            ..Change::default()
        },
        on_conflict: OnConflict::Accept,
    };
    let status =
        |status| Verb::SetHotelStatus(SetHotelStatus { hotel: HOTEL, principal: ADMIN, status });
    let (id, hotel, principal) = (RoomTypeId(1), HOTEL, ADMIN);
    let mut verbs = vec![Verb::Genesis(Genesis { horizon_nights: 30, quota: <_>::default() })];
    if Switch::of_world() == Switch::AtFounding {
        let able = Able::default();
        let newest = |of| Verb::SetVersion(SetVersion { of, version: able.newest(of) });
        verbs.extend(Versioned::ALL.map(newest));
        verbs.push(keep_few_answers());
    }
    let dearer = Derivation { parent: RatePlanIx(0), by: Adjustment::PercentBp(1_000) };
    verbs.extend([
        Verb::AddPartner(AddPartner { id: PARTNER, name: "P".into() }),
        Verb::AddHotel(AddHotel { id: HotelId(1), partner: PARTNER, draft: hotel_draft() }),
        status(HotelStatus::Pending),
        status(HotelStatus::Live),
        Verb::AddRoomType(AddRoomType { id, hotel, principal, draft: room_type_draft() }),
        Verb::AddRatePlan(AddRatePlan {
            id: RatePlanId(1),
            room_type: ROOM_TYPE,
            principal,
            draft: rate_plan_draft(),
        }),
        Verb::AddRatePlan(AddRatePlan {
            id: RatePlanId(3),
            room_type: ROOM_TYPE,
            principal,
            draft: RatePlanDraft { derived_from: Some(dearer), ..rate_plan_draft() },
        }),
        Verb::Allot(Allot {
            principal,
            partner: PARTNER,
            source: "simulation".into(),
            lines: vec![line],
        }),
    ]);
    (1u128..).zip(verbs).map(|(number, verb)| keyed(number << 100, verb)).collect()
}
