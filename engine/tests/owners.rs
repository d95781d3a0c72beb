//! Shares: how much of a common table one principal or partner may use, at each bound and one past
//! it.
//!
//! The states here have small shares. A full share affects nobody else, and a state that was loaded
//! from records has the same counts.

use holdfast_engine::ari::{Change, Line, LineOutcome, LineRefusal, Rules};
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::command::{
    AddHotel, AddRatePlan, AddRoomType, Allot, Hold, Release, Transact,
};
use holdfast_engine::ids::{HoldId, HotelId, HotelIx, PartnerId, RatePlanId, RoomTypeId};
use holdfast_engine::limits::{ENDED_HOLD_MS_KEPT, KEY_MS_KEPT};
use holdfast_engine::money::Amount;
use holdfast_engine::refusal::Cap;
use holdfast_engine::registry::{AGENT_QUOTA, Value};
use holdfast_engine::state::Decoded;
use holdfast_engine::{
    Bounds, Code, Command, Idempotency, Outcome, Principal, Share, Shares, State, Verb,
};

use crate::world::{
    ADMIN, DAY, GUEST, OWNER, PARTNER, Product, RIVAL, World, begin, drafts, line, stay,
};

const OTHER: Principal = Principal::Guest(2);

fn within(shares: impl FnOnce(&mut Shares)) -> Bounds {
    let mut bounds = Bounds::default();
    shares(&mut bounds.shares);
    bounds
}

fn small(share: &mut Share) {
    *share = Share { guest: 2, organisation: 3 };
}

/// The cap that an outcome names, with its code.
fn cap(outcome: &Outcome) -> Option<(Code, Cap)> {
    let refusal = outcome.refusal()?;
    assert!(!refusal.code.is_stored(), "a retry is decided again");
    Some((refusal.code, refusal.cap.expect("a refusal with a cap")))
}

/// Replaces the world's state by one that was loaded from its records.
fn reloaded(world: &mut World, bounds: Bounds) {
    let mut loading = State::load_within(bounds);
    let capture = world.writer.capture().unwrap();
    capture.write(|part, record: &[u8]| loading.put(Decoded::of(part, record.to_vec())?)).unwrap();
    (world.writer, world.reader) = loading.finish().unwrap();
}

fn keyed(world: &mut World, whose: Principal, number: u128, verb: Verb) -> Outcome {
    let idempotency = Some(Idempotency::of(whose, number << 64, 0));
    world.apply(vec![Command { idempotency, ..Command::plain(verb) }]).remove(0)
}

fn release(hold: HoldId, principal: Principal) -> Verb {
    Verb::Release(Release { hold, principal })
}

fn wish(world: &mut World, product: Product, principal: Principal) -> Hold {
    Hold { principal, ..world.wish(product, stay(3, 1), 1) }
}

/// Creates a hold and releases it.
fn hold_and_release(world: &mut World, product: Product, principal: Principal) -> Outcome {
    let wish = wish(world, product, principal);
    let id = wish.id;
    match world.run(Verb::Hold(wish)) {
        Outcome::Held { .. } => world.run(release(id, principal)),
        refused => refused,
    }
}

#[test]
fn an_agent_holds_up_to_its_quota_in_each_hotel() {
    let (agent, other) = (Principal::Agent(1), Principal::Agent(2));
    let (mut world, product) = World::open(9);
    let elsewhere = world.product();
    world.offer(elsewhere, 0, 9, 9, 100_000);
    let set = |world: &mut World, most: u32| {
        let value = Value { bytes: holdfast_engine::codec::encode(&most), expires_ms: None };
        let writes = vec![(AGENT_QUOTA, Some(value))];
        world.run(Verb::Transact(Box::new(Transact { writes, ..Transact::default() })));
        assert_eq!(world.reader.agent_quota(), most);
    };
    let held = |world: &mut World, product, whose| {
        let wish = wish(world, product, whose);
        cap(&world.run(Verb::Hold(wish)))
    };
    let reached = Some((Code::QuotaExceeded, Cap::AgentRoomNights));
    set(&mut world, 4);
    let first_ms = world.now;
    let first = Hold { principal: agent, ttl_s: 60, ..world.wish(product, stay(5, 2), 2) };
    assert_eq!(cap(&world.run(Verb::Hold(first))), None);
    assert_eq!(held(&mut world, product, agent), reached);
    assert_eq!(held(&mut world, elsewhere, agent), None);
    assert_eq!(held(&mut world, product, other), None);
    reloaded(&mut world, Bounds::default());
    assert_eq!(held(&mut world, product, agent), reached);
    // A hold that is due does not count, and neither does one that was released.
    world.now = first_ms + 61_000;
    assert_eq!(cap(&hold_and_release(&mut world, product, agent)), None);
    for _ in 0..4 {
        assert_eq!(held(&mut world, product, agent), None);
    }
    assert_eq!(held(&mut world, product, agent), reached);
    set(&mut world, 0);
    assert_eq!(held(&mut world, product, agent), None);
}

#[test]
fn a_refused_request_fills_only_the_share_of_whoever_sends_it() {
    let bounds = within(|shares| small(&mut shares.keys));
    let (mut world, product) = World::open_within(9, bounds);
    let refused = |world: &mut World, whose, number| {
        let wish = Hold { expected_total: Some(Amount(1)), ..wish(world, product, whose) };
        let outcome = keyed(world, whose, number, Verb::Hold(wish));
        outcome.refusal().map(|refusal| (refusal.code, refusal.cap))
    };
    let price_changed = Some((Code::PriceChanged, None));
    let reached = Some((Code::KeysShare, Some(Cap::KeysKept)));
    let first_ms = world.now;
    for number in 1..=2 {
        assert_eq!(refused(&mut world, GUEST, number), price_changed);
    }
    assert_eq!(refused(&mut world, GUEST, 3), reached);
    // Stored answers are repeated, and other principals are not affected.
    let replayed = Hold { expected_total: Some(Amount(1)), ..wish(&mut world, product, GUEST) };
    let replayed = keyed(&mut world, GUEST, 1, Verb::Hold(replayed));
    assert!(matches!(replayed, Outcome::Replayed(_)), "{replayed:?}");
    assert_eq!(refused(&mut world, OTHER, 1), price_changed);
    // Partners and admins, who act for many, have a larger share.
    for whose in [OWNER, ADMIN] {
        for number in 1..=3 {
            assert_eq!(refused(&mut world, whose, number), price_changed);
        }
        assert_eq!(refused(&mut world, whose, 4), reached);
    }
    reloaded(&mut world, bounds);
    assert_eq!(refused(&mut world, GUEST, 3), reached);
    // A command without a key needs no space.
    assert!(matches!(hold_and_release(&mut world, product, GUEST), Outcome::HoldChanged(_)));
    world.now = first_ms + KEY_MS_KEPT;
    world.tick();
    assert_eq!(refused(&mut world, GUEST, 3), price_changed);
}

#[test]
fn holds_made_and_given_back_fill_only_the_share_of_whoever_makes_them() {
    let bounds = within(|shares| small(&mut shares.holds));
    let (mut world, product) = World::open_within(9, bounds);
    let reached = Some((Code::QuotaExceeded, Cap::HoldsKept));
    let made = |world: &mut World, whose| cap(&hold_and_release(world, product, whose));
    let first_ms = world.now;
    for (whose, share) in [(GUEST, 2), (OWNER, 3)] {
        for _ in 0..share {
            assert_eq!(made(&mut world, whose), None);
        }
        assert_eq!(made(&mut world, whose), reached);
    }
    assert_eq!(made(&mut world, OTHER), None);
    reloaded(&mut world, bounds);
    assert_eq!(made(&mut world, GUEST), reached);
    world.now = first_ms + ENDED_HOLD_MS_KEPT;
    world.tick();
    assert_eq!(made(&mut world, GUEST), None);
}

#[test]
fn bookings_fill_only_the_share_of_whoever_makes_them_until_they_leave_memory() {
    let bounds = within(|shares| small(&mut shares.bookings));
    let (mut world, product) = World::open_within(9, bounds);
    for _ in 0..2 {
        world.book(product, stay(3, 1), 1);
    }
    let reached = Some((Code::ShareReached, Cap::BookingsKept));
    let hold = world.hold(product, stay(3, 1), 1);
    let confirm = Verb::Confirm(world.confirmation(hold));
    assert_eq!(cap(&world.run(confirm.clone())), reached);
    assert_eq!(cap(&world.run(begin(hold, 7, 7))), reached);
    assert!(world.reader.hold(hold).unwrap().is_live());
    reloaded(&mut world, bounds);
    assert_eq!(cap(&world.run(confirm)), reached);
    let theirs = wish(&mut world, product, OTHER);
    let hold = theirs.id;
    world.run(Verb::Hold(theirs));
    let confirmation = world.confirmation(hold);
    let confirm = holdfast_engine::command::Confirm { principal: OTHER, ..confirmation };
    assert!(matches!(world.run(Verb::Confirm(confirm)), Outcome::Booked(_)));
}

pub fn write(world: &mut World, product: Product, partner: PartnerId, source: &str) -> Outcome {
    let change = Change { allotment: Some(1), ..Change::default() };
    let seq = u64::from(world.index as u32) + 1;
    let lines = vec![Line { seq, ..line(product, 3, 3, change) }];
    let principal = Principal::Partner(partner.0);
    world.run(Verb::Allot(Allot { principal, partner, source: source.to_owned(), lines }))
}

#[test]
fn sources_fill_only_their_partners_share() {
    let bounds = within(|shares| shares.sources = 2);
    let mut world = World::within(bounds);
    let product = world.product();
    let reached = Some((Code::ShareReached, Cap::Sources));
    for source in ["one", "two"] {
        assert_eq!(cap(&write(&mut world, product, PARTNER, source)), None);
    }
    assert_eq!(cap(&write(&mut world, product, PARTNER, "three")), reached);
    assert_eq!(cap(&write(&mut world, product, PARTNER, "two")), None);
    reloaded(&mut world, bounds);
    assert_eq!(cap(&write(&mut world, product, PARTNER, "three")), reached);
    // A source without an applied line takes no space: these lines are for another partner's hotel.
    for source in ["one", "two", "three"] {
        assert_eq!(cap(&write(&mut world, product, RIVAL, source)), None);
    }
}

/// A hotel of a partner, with a room type and a plan.
fn product_of(world: &mut World, partner: PartnerId) -> Product {
    let (hotel, principal) = (ix(&add_hotel(world, partner)), Principal::Partner(partner.0));
    let (id, draft) = (RoomTypeId(world.mint()), drafts::room_type());
    let add = AddRoomType { id, hotel, principal, draft };
    let Outcome::RoomType(kind) = world.run(Verb::AddRoomType(add)) else { panic!("a room type") };
    let (id, room_type, draft) = (RatePlanId(world.mint()), kind.ix, drafts::rate_plan());
    let add = AddRatePlan { id, room_type, principal, draft };
    let Outcome::RatePlan(plan) = world.run(Verb::AddRatePlan(add)) else { panic!("a plan") };
    Product { hotel, room_type, rate_plan: plan.ix }
}

/// Sets or clears a dated rule on some nights. Returns the outcome of the line.
fn dated(
    world: &mut World,
    (partner, product): (PartnerId, Product),
    nights: std::ops::RangeInclusive<u16>,
    rule: bool,
) -> LineOutcome {
    let min_advance = rule.then_some(Some(1));
    let clear = if rule { Rules::default() } else { Rules::MIN_ADVANCE };
    let change = Change { min_advance, clear, ..Change::default() };
    let lines = vec![line(product, *nights.start(), *nights.end(), change)];
    let (principal, source) = (Principal::Partner(partner.0), world.mint().to_string());
    match world.run(Verb::Allot(Allot { principal, partner, source, lines })) {
        Outcome::Allotted(outcomes) => outcomes[0],
        other => panic!("{other:?}"),
    }
}

#[test]
fn dated_rules_fill_only_their_partners_share_until_they_are_taken_away_or_past() {
    let bounds = within(|shares| shares.overlay_nights = 5);
    let mut world = World::within(bounds);
    let [one, other] = [0; 2].map(|_| (PARTNER, product_of(&mut world, PARTNER)));
    let reached = LineOutcome::Rejected(LineRefusal::ShareReached);
    assert_eq!(dated(&mut world, one, 0..=2, true), LineOutcome::Applied);
    assert_eq!(dated(&mut world, other, 4..=6, true), reached);
    assert_eq!(dated(&mut world, other, 4..=5, true), LineOutcome::Applied);
    // Nights that already have an entry need no other.
    assert_eq!(dated(&mut world, one, 0..=2, true), LineOutcome::Unchanged);
    assert_eq!(dated(&mut world, one, 0..=3, true), reached);
    reloaded(&mut world, bounds);
    assert_eq!(dated(&mut world, other, 6..=6, true), reached);
    let theirs = (RIVAL, product_of(&mut world, RIVAL));
    assert_eq!(dated(&mut world, theirs, 0..=4, true), LineOutcome::Applied);
    // One night is cleared.
    assert_eq!(dated(&mut world, one, 2..=2, false), LineOutcome::Applied);
    assert_eq!(dated(&mut world, other, 6..=6, true), LineOutcome::Applied);
    assert_eq!(dated(&mut world, other, 7..=7, true), reached);
    // One night is over: the calendar keeps the day before today.
    world.now += 2 * DAY;
    world.tick();
    assert_eq!(dated(&mut world, other, 7..=7, true), LineOutcome::Applied);
    assert_eq!(dated(&mut world, other, 8..=8, true), reached);
}

fn add_hotel(world: &mut World, partner: PartnerId) -> Outcome {
    let id = HotelId(world.mint());
    world.run(Verb::AddHotel(AddHotel { id, partner, draft: drafts::hotel() }))
}

fn ix(outcome: &Outcome) -> HotelIx {
    match outcome {
        Outcome::Hotel(hotel) => hotel.ix,
        other => panic!("{other:?}"),
    }
}

#[test]
fn drafts_fill_only_their_partners_share_and_approval_makes_room() {
    let bounds = within(|shares| shares.drafts = 2);
    let mut world = World::within(bounds);
    let reached = Some((Code::ShareReached, Cap::Drafts));
    let first = ix(&add_hotel(&mut world, PARTNER));
    let second = ix(&add_hotel(&mut world, PARTNER));
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), reached);
    assert_eq!(cap(&add_hotel(&mut world, RIVAL)), None);
    // A hotel that waits for approval still counts.
    world.set_status(first, HotelStatus::Pending);
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), reached);
    reloaded(&mut world, bounds);
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), reached);
    world.set_status(first, HotelStatus::Live);
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), None);
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), reached);
    // A hotel that was live no longer counts, even if it is suspended.
    world.set_status(first, HotelStatus::Suspended);
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), reached);
    world.set_status(second, HotelStatus::Pending);
    world.set_status(second, HotelStatus::Suspended);
    assert_eq!(cap(&add_hotel(&mut world, PARTNER)), None);
}

#[test]
fn the_catalogue_of_one_partner_fills_only_its_share() {
    let bounds = within(|shares| {
        (shares.hotels, shares.room_types, shares.rate_plans) = (2, 2, 2);
    });
    let mut world = World::within(bounds);
    let share = |cap| Some((Code::ShareReached, cap));
    let product = world.product();
    world.product();
    let add_all = |world: &mut World| {
        let id = world.mint();
        let (principal, hotel, room_type) = (OWNER, product.hotel, product.room_type);
        let draft = drafts::room_type();
        let kind = Verb::AddRoomType(AddRoomType { id: RoomTypeId(id), hotel, principal, draft });
        let draft = drafts::rate_plan();
        let plan = AddRatePlan { id: RatePlanId(id), room_type, principal, draft };
        let plan = Verb::AddRatePlan(plan);
        [add_hotel(world, PARTNER), world.run(kind), world.run(plan)].map(|outcome| cap(&outcome))
    };
    let all = [share(Cap::Hotels), share(Cap::RoomTypes), share(Cap::RatePlans)];
    assert_eq!(add_all(&mut world), all);
    reloaded(&mut world, bounds);
    assert_eq!(add_all(&mut world), all);
    let theirs = ix(&add_hotel(&mut world, RIVAL));
    let add = AddRoomType {
        id: RoomTypeId(world.mint()),
        hotel: theirs,
        principal: Principal::Partner(RIVAL.0),
        draft: drafts::room_type(),
    };
    assert!(matches!(world.run(Verb::AddRoomType(add)), Outcome::RoomType(_)));
}

#[test]
fn a_key_identifies_its_principal() {
    let whose = [GUEST, Principal::Partner(1), Principal::Admin(1)];
    let owners = whose.map(Principal::owner);
    assert!(owners[0] != owners[1] && owners[1] != owners[2] && owners[0] != owners[2]);
    assert_eq!(owners.map(holdfast_engine::Owner::is_guest), [true, false, false]);
    for (principal, owner) in whose.into_iter().zip(owners) {
        for digest in [0, u128::MAX, 1 << 87] {
            let key = Idempotency::of(principal, digest, 7).key;
            assert_eq!(Idempotency::owner_of(key), Some(owner));
        }
        let digests =
            [1u128 << 127, 1 << 40, 3 << 40].map(|it| Idempotency::of(principal, it, 7).key);
        assert!(digests[0] != digests[1] && digests[1] != digests[2]);
    }
    assert_eq!(Idempotency::owner_of(7), None);
}
