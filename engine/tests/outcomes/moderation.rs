//! A hotel that is added in a transaction or returned, and a room type that is withheld.

use std::collections::BTreeSet;

use holdfast_engine::catalogue::HotelStatus::{Draft, Live, Pending, Suspended};
use holdfast_engine::command::{AddHotel, AddRatePlan, Along, SetHotelStatus, Transact, Withhold};
use holdfast_engine::ids::{HotelId, PartnerId, RatePlanId, RoomTypeIx};
use holdfast_engine::limits::{RATE_PLANS_PER_HOTEL_MAX, RATE_PLANS_PER_ROOM_TYPE_MAX};
use holdfast_engine::refusal::Cap;
use holdfast_engine::registry::{Key, Value, WITHHELD};
use holdfast_engine::{Code, Verb, codec};

use super::arrivals::missed;
use super::decisions::second_rules;
use super::ledgers::verified;
use super::undos::undo;
use super::{Is::*, play};
use crate::world::{ADMIN, OWNER, PARTNER, World, drafts, stay};

const RECORD: Key = Key { table: 1, id: 1 };

fn with_record(along: Along) -> Verb {
    let writes = vec![(RECORD, Some(Value { bytes: vec![1], expires_ms: None }))];
    Verb::Transact(Box::new(Transact { writes, along: Some(along), ..Transact::default() }))
}

fn new_hotel(partner: PartnerId) -> AddHotel {
    AddHotel { id: HotelId(1), partner, draft: drafts::hotel() }
}

fn add(partner: PartnerId) -> Verb {
    with_record(Along::AddHotel(Box::new(new_hotel(partner))))
}

fn withhold(room_type: RoomTypeIx, reason: Option<&str>) -> Verb {
    with_record(Along::Withhold(Withhold { room_type, reason: reason.map(str::to_owned) }))
}

pub fn tables() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(1);
    let booking = world.book(product, stay(0, 2), 1);
    let hotel = world.draft_hotel();
    let set = |principal, status| Verb::SetHotelStatus(SetHotelStatus { hotel, principal, status });
    let rows = vec![
        (0, set(OWNER, Pending), Hotel),
        (0, set(ADMIN, Draft), No(Code::StateConflict)),
        (0, add(PARTNER), No(Code::Malformed)),
        (0, withhold(product.room_type, Some("a")), No(Code::Malformed)),
        (0, second_rules(), Done),
        (0, set(OWNER, Draft), No(Code::StateConflict)),
        (0, set(ADMIN, Draft), Hotel),
        (0, set(ADMIN, Live), No(Code::StateConflict)),
        (0, set(OWNER, Pending), Hotel),
        (0, set(ADMIN, Live), Hotel),
        (0, set(ADMIN, Draft), No(Code::StateConflict)),
        (0, set(ADMIN, Suspended), Hotel),
        (0, set(ADMIN, Draft), No(Code::StateConflict)),
        (0, add(PARTNER), Hotel),
        (0, withhold(RoomTypeIx(9), Some("a")), No(Code::NotFound)),
        (0, withhold(product.room_type, None), Done),
        (0, withhold(product.room_type, Some("a")), Done),
        // Its bookings go on as before.
        (0, missed(booking), BookingChanged),
        (0, undo(booking), BookingChanged),
    ];
    play(&mut world, rows)
}

#[test]
fn returning_and_withholding_begin_with_the_second_rules() {
    verified(|| drop(tables()));
}

#[test]
fn a_hotel_is_added_with_its_record_or_neither_is() {
    let mut world = World::new();
    world.run(second_rules());
    for (partner, is_added) in [(PartnerId(99), false), (PARTNER, true)] {
        world.run(add(partner));
        assert_eq!(world.reader.hotel_by_id(HotelId(1)).is_some(), is_added);
        assert_eq!(world.reader.registry().get(RECORD).is_some(), is_added);
    }
}

#[test]
fn a_withheld_room_type_is_not_offered_until_it_is_let_back_in() {
    let (mut world, product) = World::open(1);
    world.run(second_rules());
    world.product_in(product.hotel);
    let offered = |world: &World| {
        let hotel = world.reader.hotel(product.hotel).unwrap();
        [hotel.offerings.len(), world.reader.products_of(&hotel).len()]
    };
    let id = world.reader.room_type(product.room_type).unwrap().id.0;
    world.run(withhold(product.room_type, Some("a")));
    assert_eq!(offered(&world), [1; 2]);
    let key = Key { table: WITHHELD, id };
    assert_eq!(world.reader.registry().get(key).unwrap().value.bytes, codec::encode(&"a"));
    world.rate_plan(product.room_type);
    assert_eq!(offered(&world), [1; 2], "a new rate plan does not bring it back");
    world.run(withhold(product.room_type, None));
    assert_eq!(offered(&world), [3; 2]);
    assert!(!world.reader.is_withheld(id));
}

#[test]
fn withheld_rate_plans_count_towards_the_limit_of_their_hotel() {
    let mut world = World::new();
    world.run(second_rules());
    let hotel = world.live_hotel();
    for _ in 0..RATE_PLANS_PER_HOTEL_MAX / RATE_PLANS_PER_ROOM_TYPE_MAX {
        let room_type = world.room_type(hotel);
        world.run(withhold(room_type, Some("a")));
        for _ in 0..RATE_PLANS_PER_ROOM_TYPE_MAX {
            world.rate_plan(room_type);
        }
    }
    let room_type = world.room_type(hotel);
    let add =
        AddRatePlan { id: RatePlanId(1), room_type, principal: OWNER, draft: drafts::rate_plan() };
    assert_eq!(world.run(Verb::AddRatePlan(add)).refusal().unwrap().cap, Some(Cap::HotelRatePlans));
}

#[test]
fn adding_and_withholding_keep_their_encoding() {
    let add = Along::AddHotel(Box::new(new_hotel(PARTNER)));
    assert_eq!(codec::encode(&add), codec::encode(&(15u32, new_hotel(PARTNER))));
    let withhold = Withhold { room_type: RoomTypeIx(4), reason: Some("a".to_owned()) };
    assert_eq!(codec::encode(&Along::Withhold(withhold)), codec::encode(&(16u32, 4u32, Some("a"))));
}
