//! The change feed's format: its bytes never change, random traffic produces every kind of change,
//! and the same entry gives the same changes at any time.

use std::collections::BTreeSet;

use holdfast_engine::booking::cause::{Cause, Initiator, Reason};
use holdfast_engine::booking::ledger;
use holdfast_engine::catalogue::{
    Adjustment, ChildCharge, DateChanges, Deposit, HotelStatus, MealPlan, OccupancyPrice, Penalty,
    Text,
};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Act, Along, Cancel, Decide, Pay, RecordStep, SetVersion, Transact};
use holdfast_engine::event::Position;
use holdfast_engine::event::Run;
use holdfast_engine::ids::{
    BlockId, BookingId, HoldId, HotelId, PartnerId, PromoId, RatePlanId, RoomTypeId, WaitId,
};
use holdfast_engine::inventory::Cell;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::quote::Discount;
use holdfast_engine::{Batch, Command, Event, Night, Principal, Verb, Versioned, Weekdays};
use holdfast_snapshot::feed::record::{
    AgeBand, Block, Booking, BookingStatus, Changed, CutOff, Decision, Derivation, Held, Hold,
    Hotel, Lapsed, Line, Noted, Occupancy, Opaque, Oversubscribed, Paid, Partner, Payment, Promo,
    RatePlan, Retired, RoomType, Rooms, Sale, Sealed, Settlement, Taken, Taxes, Terms, Tier,
    Values, Waiting, Wish, Written,
};
use holdfast_snapshot::feed::{Applied, By, Change, Kind, PublicIds, Role, What, frames};

use crate::world;
use crate::world::traffic::{Dice, Step, Traffic};

const GOLDEN: &str =
    concat!(include_str!("fixtures/changes.hex"), include_str!("fixtures/history.hex"));

const ROOM: RoomTypeId = RoomTypeId(4);
const PLAN: RatePlanId = RatePlanId(5);
const OWNER: Principal = Principal::Guest(9);
const NIGHT: Night = Night(20_780);

fn text(en: &str) -> Text {
    Text { th: "ก".to_owned(), en: en.to_owned() }
}

fn hotel(version: u32) -> Hotel {
    Hotel {
        version,
        status: HotelStatus::Live,
        name: text("Inn"),
        description: text(""),
        province: 83,
        lat_e6: 7_880_000,
        lon_e6: -98_390_000,
        stars: 4,
        property_type: 2,
        amenities: 0x0102_0304_0506_0708,
        zone: "Asia/Bangkok".to_owned(),
        currency: Currency::THB,
        max_stay: 30,
        check_in_minute: 840,
        check_out_minute: 720,
        service_charge: true,
        vat: false,
        age_bands: vec![AgeBand {
            up_to_age: 5,
            charge: ChildCharge::Fixed(Amount(9)),
            counts: true,
        }],
        created_ms: LogTimeMs(11),
    }
}

fn room_type() -> RoomType {
    RoomType {
        id: ROOM,
        version: 1,
        name: text("Double"),
        max_adults: 2,
        max_children: 1,
        max_occupancy: 3,
        beds: "1 king".to_owned(),
        size_m2: 28,
        amenities: 3,
    }
}

fn rate_plan() -> RatePlan {
    RatePlan {
        id: PLAN,
        room_type: ROOM,
        version: 2,
        name: text("Flexible"),
        meal_plan: MealPlan::Breakfast,
        tax_inclusive: true,
        policy: vec![Tier { until_days: 3, until_minute: 1_080, penalty: Penalty::Nights(1) }],
        deposit: Deposit::PercentBp(5_000),
        min_stay_arrival: Some(2),
        max_stay_arrival: None,
        min_stay_through: None,
        max_stay_through: Some(9),
        min_advance: None,
        max_advance: Some(300),
        cut_off: Some(CutOff { days: 1, minute: 600 }),
        price_min: Some(Amount(1)),
        price_max: None,
        base_occupancy: Some(2),
        occupancies: vec![Occupancy { adults: 1, price: OccupancyPrice::Fixed(Amount(7)) }],
        extra_adult: Some(Amount(8)),
        date_changes: DateChanges::Always,
        derived_from: Some(Derivation {
            parent: RatePlanId(6),
            by: Adjustment::Absolute(Amount(-5)),
        }),
    }
}

fn promo() -> Promo {
    Promo {
        id: PromoId(7),
        code: "SONGKRAN".to_owned(),
        version: 1,
        discount: Discount::PercentBp(1_500),
        currency: Currency::THB,
        booking_first: Some(NIGHT),
        booking_last: None,
        stay_first: None,
        stay_last: Some(NIGHT),
        min_nights: 2,
        hotels: vec![HotelId(1)],
        uses_max: Some(100),
        money_max: None,
    }
}

fn block() -> Block {
    Block {
        id: BlockId(8),
        version: 1,
        name: "Wedding".to_owned(),
        definite: true,
        check_in: NIGHT,
        check_out: NIGHT.plus(2),
        lines: vec![Rooms { room_type: ROOM, rooms: 12 }],
        release_on: Some(NIGHT),
    }
}

fn terms() -> Terms {
    Terms {
        hold: HoldId(3),
        owner: OWNER.into(),
        check_in: NIGHT,
        check_out: NIGHT.plus(2),
        lines: vec![Line {
            room_type: ROOM,
            rate_plan: PLAN,
            rooms: 1,
            adults: 2,
            check_in: None,
            check_out: None,
            room_numbers: Vec::new(),
            agreed_price: false,
            children: vec![4, 11],
            total: Amount(235_400),
            nightly: vec![Amount(117_700), Amount(117_700)],
        }],
        total: Amount(235_400),
        currency: Currency::THB,
        tax_version: 1,
        client_reference: Some("A-1".to_owned()),
        block: None,
        waitlist: Some(WaitId(2)),
        promo: Some(Taken { promo: PromoId(7), off: Amount(100) }),
        sale: None,
    }
}

fn hold() -> Hold {
    Hold {
        id: HoldId(3),
        owner: OWNER.into(),
        check_in: NIGHT,
        check_out: NIGHT.plus(1),
        rooms: vec![Rooms { room_type: ROOM, rooms: 1 }],
        expires_ms: LogTimeMs(900),
        extensions: 1,
    }
}

fn booking(status: BookingStatus) -> Booking {
    Booking {
        id: BookingId(6),
        version: 2,
        decision: None,
        status,
        terms: terms(),
        guest: Sealed { guest: 1, key: 2, bytes: Opaque(vec![1, 2, 3]) },
        payment: Payment {
            intent: 3,
            method: "mock".to_owned(),
            provider_reference: "r".to_owned(),
            amount: Amount(235_400),
        },
        fee_floor: Amount(4),
        created_ms: LogTimeMs(5),
    }
}

fn waiting() -> Waiting {
    Waiting {
        id: WaitId(2),
        owner: OWNER.into(),
        check_in: NIGHT,
        check_out: NIGHT.plus(1),
        lines: vec![Wish {
            room_type: ROOM,
            rate_plan: PLAN,
            rooms: 1,
            adults: 2,
            children: vec![3],
        }],
        offer: Some(HoldId(3)),
        booking: None,
        created_ms: LogTimeMs(6),
    }
}

/// A record for each kind. A new kind does not compile until it has one.
fn sample(kind: Kind) -> What {
    let alone = |after| Box::new(Changed { after, before: None });
    let left = Settlement { fee: Amount(1), refund: Amount(2), owed: Amount::ZERO };
    match kind {
        Kind::PartnerAdded => What::PartnerAdded(Partner { name: "P".to_owned() }),
        Kind::HotelAdded => What::HotelAdded(Changed { after: hotel(1), before: None }.into()),
        Kind::HotelChanged => {
            What::HotelChanged(Changed { after: hotel(2), before: Some(hotel(1)) }.into())
        }
        Kind::HotelStatusChanged => {
            What::HotelStatusChanged(Changed { after: hotel(3), before: Some(hotel(2)) }.into())
        }
        Kind::RoomTypeAdded => {
            What::RoomTypeAdded(Changed { after: room_type(), before: None }.into())
        }
        Kind::RoomTypeChanged => {
            What::RoomTypeChanged(Changed { after: room_type(), before: Some(room_type()) }.into())
        }
        Kind::RoomTypeRemoved => {
            What::RoomTypeRemoved(Changed { after: room_type(), before: None }.into())
        }
        Kind::RatePlanAdded => {
            What::RatePlanAdded(Changed { after: rate_plan(), before: None }.into())
        }
        Kind::RatePlanChanged => {
            What::RatePlanChanged(Changed { after: rate_plan(), before: Some(rate_plan()) }.into())
        }
        Kind::RatePlanRemoved => {
            What::RatePlanRemoved(Changed { after: rate_plan(), before: None }.into())
        }
        Kind::PromoAdded => What::PromoAdded(Changed { after: promo(), before: None }.into()),
        Kind::PromoChanged => {
            What::PromoChanged(Changed { after: promo(), before: Some(promo()) }.into())
        }
        Kind::PromoRemoved => What::PromoRemoved(Changed { after: promo(), before: None }.into()),
        Kind::BlockAdded => What::BlockAdded(Changed { after: block(), before: None }.into()),
        Kind::BlockChanged => {
            What::BlockChanged(Changed { after: block(), before: Some(block()) }.into())
        }
        Kind::BlockReleased => What::BlockReleased(Changed { after: block(), before: None }.into()),
        Kind::TaxesChanged => What::TaxesChanged(Taxes { version: 2 }),
        Kind::InventoryChanged => What::InventoryChanged(Written {
            room_type: ROOM,
            rate_plan: Some(PLAN),
            from: NIGHT,
            to: NIGHT,
            values: Values::default(),
        }),
        Kind::InventoryOversubscribed => What::InventoryOversubscribed(Oversubscribed {
            room_type: ROOM,
            night: NIGHT,
            deficit: 2,
        }),
        Kind::NightsRetired => What::NightsRetired(Retired { first: NIGHT }),
        Kind::HoldCreated => What::HoldCreated(Held { terms: terms(), expires_ms: LogTimeMs(900) }),
        Kind::HoldExtended => What::HoldExtended(hold()),
        Kind::HoldReleased => What::HoldReleased(hold()),
        Kind::HoldExpired => What::HoldExpired(hold()),
        Kind::HoldPaying => What::HoldPaying(hold()),
        Kind::HoldDeclined => What::HoldDeclined(hold()),
        Kind::PaymentLapsed => {
            What::PaymentLapsed(Lapsed { hold: HoldId(3), owner: OWNER.into(), intent: 4 })
        }
        Kind::BookingConfirmed => What::BookingConfirmed(alone(booking(BookingStatus::Confirmed))),
        Kind::BookingChanged => What::BookingChanged(
            Changed {
                after: booking(BookingStatus::Confirmed),
                before: Some(booking(BookingStatus::Confirmed)),
            }
            .into(),
        ),
        Kind::BookingCancelled => {
            What::BookingCancelled(alone(booking(BookingStatus::Cancelled(left))))
        }
        Kind::BookingCheckedIn => What::BookingCheckedIn(alone(booking(BookingStatus::CheckedIn))),
        Kind::BookingCheckedOut => {
            What::BookingCheckedOut(alone(booking(BookingStatus::CheckedOut(NIGHT))))
        }
        Kind::BookingNoShow => What::BookingNoShow(alone(booking(BookingStatus::NoShow(left)))),
        Kind::WaitlistJoined => What::WaitlistJoined(waiting()),
        Kind::WaitlistOffered => What::WaitlistOffered(waiting()),
        Kind::WaitlistUsed => What::WaitlistUsed(waiting()),
        Kind::WaitlistLapsed => What::WaitlistLapsed(waiting()),
        Kind::WaitlistLeft => What::WaitlistLeft(waiting()),
        Kind::WaitlistClosed => What::WaitlistClosed(waiting()),
        Kind::UserChanged => What::UserChanged(noted()),
        Kind::SessionChanged => What::SessionChanged(noted()),
        Kind::PartnerChanged => What::PartnerChanged(noted()),
        Kind::InvitationChanged => What::InvitationChanged(noted()),
        Kind::ApiKeyChanged => What::ApiKeyChanged(noted()),
        Kind::SigningKeyChanged => What::SigningKeyChanged(noted()),
        Kind::ModerationChanged => What::ModerationChanged(noted()),
        Kind::HotelTransferred => What::HotelTransferred(noted()),
        Kind::MirrorResynchronised => What::MirrorResynchronised(noted()),
        Kind::NightsEnded | Kind::RoomsBlocked => {
            let What::InventoryChanged(written) = sample(Kind::InventoryChanged) else { panic!() };
            if kind == Kind::NightsEnded {
                What::NightsEnded(written)
            } else {
                What::RoomsBlocked(written)
            }
        }
        Kind::HistoryBegun => What::HistoryBegun(Retired { first: NIGHT }),
        Kind::FxChanged => What::FxChanged(noted()),
        Kind::PaymentChanged => What::PaymentChanged(paid()),
        Kind::PaymentNoted => What::PaymentNoted(noted()),
    }
}

fn paid() -> Paid {
    Paid {
        booking: BookingId(4),
        step: 1,
        kind: ledger::Kind::Refund,
        state: ledger::State::Done,
        amount: Amount(5),
        by_hand: true,
        paid: Amount(6),
        currency: Currency::THB,
        reason: None,
        reverses: None,
    }
}

fn noted() -> Noted {
    Noted { subject: "a".into(), action: "b".into(), before: None, after: Some("c".into()) }
}

/// One change of each kind; every other one with all optional parts.
fn samples() -> Vec<Change> {
    let kinds = Kind::ALL.iter().enumerate();
    let change = |(at, &kind): (usize, &Kind)| {
        let is_full = at.is_multiple_of(2);
        let by = By {
            role: Role::Guest,
            principal: 9,
            actor: 7,
            door: 2,
            address: 3,
            trace: [4; 16],
            key: 0,
        };
        Change {
            position: Position { index: 0x0102, ordinal: at as u32 },
            at_ms: LogTimeMs(1_795_315_200_000),
            by: if is_full { by } else { By::SYSTEM },
            hotel: is_full.then_some(HotelId(1)),
            partner: is_full.then_some(PartnerId(2)),
            what: sample(kind),
        }
    };
    kinds.map(change).collect()
}

fn bytes(change: &Change) -> Vec<u8> {
    let mut bytes = Vec::new();
    change.write(&mut bytes);
    bytes
}

fn read(bytes: &[u8]) -> Vec<Change> {
    frames(bytes).map(|raw| raw.unwrap().change().unwrap()).collect()
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn unhex(text: &str) -> Vec<u8> {
    let digits = text.as_bytes().chunks(2);
    digits.map(|two| u8::from_str_radix(std::str::from_utf8(two).unwrap(), 16).unwrap()).collect()
}

#[test]
fn the_bytes_of_a_change_never_change() {
    let now: Vec<_> = samples()
        .iter()
        .map(|change| format!("{} {}", change.what.kind().name(), hex(&bytes(change))))
        .collect();
    let golden: Vec<_> = GOLDEN.lines().filter(|line| !line.starts_with('#')).collect();
    assert_eq!(now, golden, "the file as this build would write it:\n{}", now.join("\n"));
}

#[test]
fn stored_changes_read_back() {
    let lines = GOLDEN.lines().filter(|line| !line.starts_with('#'));
    let written: Vec<u8> = lines.flat_map(|line| unhex(line.split_once(' ').unwrap().1)).collect();
    assert_eq!(read(&written), samples());
}

/// The bytes of a change with this record, which must read back.
fn written(what: What) -> String {
    let change = Change { what, ..samples().remove(1) };
    let bytes = bytes(&change);
    assert_eq!(read(&bytes), [change]);
    hex(&bytes)
}

fn decided(initiator: Initiator, waived: Amount, reason: Option<String>) -> Decision {
    Decision {
        initiator,
        waived,
        override_restrictions: false,
        agreed_price: false,
        free_upgrade: false,
        reason,
    }
}

#[test]
fn the_bytes_of_tagged_fields_never_change() {
    let mut after = booking(BookingStatus::CheckedIn);
    after.decision = Some(Decision {
        override_restrictions: true,
        agreed_price: true,
        free_upgrade: true,
        ..decided(Initiator::Hotel, Amount(9), None)
    });
    after.terms.sale =
        Some(Sale { channel: "a".to_owned(), override_restrictions: true, complimentary: false });
    let line = &mut after.terms.lines[0];
    line.check_in = Some(Night(7));
    line.check_out = Some(Night(9));
    line.room_numbers = vec![3];
    line.agreed_price = true;
    let bytes = written(What::BookingChanged(Changed { after, before: None }.into()));
    // The decision, the sale and the line, each with the fields around its tagged ones.
    for golden in [
        "0900000000000000 8101 8201 8301 00",
        "0100000061 8101 00",
        "02 81010700 82010900 83010000000300 8401 02000000040b",
    ] {
        assert!(bytes.contains(&golden.replace(' ', "")), "{golden} is not in {bytes}");
    }
    let after = RatePlan { date_changes: DateChanges::WhileFree, ..rate_plan() };
    let bytes = written(What::RatePlanAdded(Changed { after, before: None }.into()));
    assert!(bytes.contains(&["0800000000000000", "8101", "0106"].concat()), "{bytes}");
}

#[test]
fn the_bytes_of_decisions_and_corrections_never_change() {
    let reason = Some("a".to_owned());
    for (initiator, tag) in
        [(Initiator::Guest, "00"), (Initiator::Hotel, "01"), (Initiator::Marketplace, "02")]
    {
        let decision = Some(decided(initiator, Amount(9), reason.clone()));
        let after = Booking { decision, ..booking(BookingStatus::CheckedIn) };
        let bytes = written(What::BookingChanged(Changed { after, before: None }.into()));
        // The version, the mark, the initiator, what was waived, the reason, and the status.
        let golden = ["02000000", "80", tag, "0900000000000000", "010100000061", "01"].concat();
        assert!(bytes.contains(&golden), "{bytes}");
    }
    for (kind, reason, reverses, tag, end) in [
        (ledger::Kind::Inquiry, None, None, "04", ""),
        (ledger::Kind::ProviderRefund, None, None, "05", ""),
        (ledger::Kind::Goodwill, reason.clone(), None, "06", "01010000006100"),
        (ledger::Kind::WriteOff, None, None, "07", "0000"),
        (ledger::Kind::Reversal, reason, Some(3), "08", "0101000000610103"),
    ] {
        let bytes = written(What::PaymentChanged(Paid { kind, reason, reverses, ..paid() }));
        let golden = [tag, "01", "0500000000000000", "01", "0600000000000000", "544842", end];
        assert!(bytes.ends_with(&golden.concat()), "{bytes}");
    }
}

#[test]
fn a_change_has_the_reasons_of_staff_and_never_those_of_a_guest() {
    let (mut world, product) = world::World::open(5);
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    let [first, second] = [0; 2].map(|_| world.book(product, world::stay(0, 1), 1));
    world.take_events();
    let sealed = holdfast_engine::booking::Sealed { guest: 7, key: 8, bytes: vec![9] };
    for (booking, principal, initiator, reason) in [
        (first, world::OWNER, Initiator::Hotel, Reason::Staff("Flood".to_owned())),
        (second, world::GUEST, Initiator::Guest, Reason::Guest(sealed)),
    ] {
        let act = Act::Cancel(Cancel { booking, principal, version: None });
        let cause = Cause { initiator, reason, ..Cause::default() };
        world.run(Verb::Decide(Box::new(Decide { act, cause })));
    }
    for (kind, of) in [(ledger::Kind::Goodwill, None), (ledger::Kind::Reversal, Some(0))] {
        let step = ledger::Step::new(kind, ledger::State::Done, Amount(5));
        let step = ledger::Step { of, reference: "Noise".to_owned(), ..step };
        let record = RecordStep::next(&world.reader.booking(second).unwrap(), step);
        let along = Some(Along::Pay(Box::new(Pay::Record(record))));
        world.run(Verb::Transact(Box::new(Transact { along, ..Transact::default() })));
    }
    let events = world.take_events();
    let entry = Entry { index: 1, at_ms: world.now, commands: vec![], events, ends: vec![] };
    let (mut decisions, mut steps) = (Vec::new(), Vec::new());
    for change in entry.changes(&mut PublicIds::new(world.reader.clone())) {
        match change.what {
            What::BookingCancelled(booking) => decisions.extend(booking.after.decision),
            What::PaymentChanged(paid) => steps.push((paid.reason.unwrap(), paid.reverses)),
            other => panic!("{other:?}"),
        }
    }
    let waived = Amount(world::NIGHT_TOTAL);
    let expected = [
        decided(Initiator::Hotel, waived, Some("Flood".to_owned())),
        decided(Initiator::Guest, Amount::ZERO, None),
    ];
    assert_eq!(decisions, expected);
    assert_eq!(steps, [("Noise".to_owned(), None), ("Noise".to_owned(), Some(0))]);
}

#[test]
fn a_kind_is_found_by_its_name_and_by_its_tag() {
    let names: BTreeSet<_> = Kind::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names.len(), Kind::ALL.len());
    for &kind in Kind::ALL {
        assert_eq!(Kind::of_name(kind.name()), Some(kind));
        assert_eq!(Kind::of_tag(kind.tag()), Some(kind));
    }
    assert_eq!(Kind::of_name("hold"), None);
}

/// An entry as it was applied.
struct Entry {
    index: u64,
    at_ms: LogTimeMs,
    commands: Vec<Command>,
    events: Vec<Event>,
    ends: Vec<usize>,
}

impl Entry {
    fn changes(&self, names: &mut PublicIds) -> Vec<Change> {
        let Self { index, at_ms, commands, events, ends } = self;
        let (index, at_ms) = (*index, *at_ms);
        let mut changes = Vec::new();
        let applied = Applied { index, at_ms, commands, events, ends };
        assert_eq!(names.changes(&applied, |change| changes.push(change.clone())), 0, "unknown");
        changes
    }
}

/// Random traffic with this seed. Returns each entry with the changes that were made from it at
/// once.
fn drive(seed: u64, steps: usize) -> (Vec<(Entry, Vec<Change>)>, PublicIds) {
    let mut traffic = Traffic::default();
    let mut world = world::World::unborn();
    let mut names = PublicIds::new(world.reader.clone());
    let (mut entries, mut open) = (Vec::new(), traffic.founding());
    let mut state = seed;
    for _ in 0..steps {
        let rolls = (0..Dice::ROLLS).map(|_| {
            // SplitMix64.
            state = state.wrapping_add(0x9E37_79B9_7F4A_7C15);
            let mut roll = state;
            roll = (roll ^ (roll >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
            roll = (roll ^ (roll >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
            (roll >> 40) as u16
        });
        let mut dice = Dice::new(rolls.collect());
        let passed = match traffic.step(&mut dice, &world.reader, world.now) {
            Step::Send(command) => {
                open.push(*command);
                if open.len() < 4 {
                    continue;
                }
                0
            }
            Step::Pass(passed) => passed,
            Step::Rewind(_) => 0,
        };
        world.index += 1;
        let batch = Batch { at_ms: world.now, commands: std::mem::take(&mut open) };
        let (mut outcomes, mut events) = (Vec::new(), Vec::new());
        world.writer.apply(world.index, &batch, &mut outcomes, &mut events);
        let ends = world.writer.event_ends().to_vec();
        assert_eq!(ends.len(), batch.commands.len() + 1);
        let (index, at_ms) = (world.index, world.now);
        let entry = Entry { index, at_ms, commands: batch.commands, events, ends };
        let changes = entry.changes(&mut names);
        entries.push((entry, changes));
        world.now += passed;
    }
    (entries, PublicIds::new(world.reader.clone()))
}

#[test]
fn traffic_produces_every_kind_of_change_and_an_entry_always_the_same_ones() {
    let mut seen = BTreeSet::new();
    for seed in 1..=8 {
        let (entries, mut later) = drive(seed, 6_000);
        let mut last = Position::START;
        for (entry, changes) in &entries {
            assert_eq!(&entry.changes(&mut later), changes, "made again later");
            let written: Vec<u8> = changes.iter().flat_map(bytes).collect();
            assert_eq!(&read(&written), changes);
            for change in changes {
                assert!(change.position > last);
                last = change.position;
                seen.insert(change.what.kind());
                let is_system = matches!(
                    change.what.kind(),
                    Kind::HoldExpired | Kind::WaitlistOffered | Kind::NightsRetired
                );
                assert!(!is_system || change.by == By::SYSTEM, "{change:?}");
            }
        }
    }
    // The server writes the notes of transactions, and its tests read them.
    let of_engine = Kind::ALL.iter().filter(|kind| **kind < Kind::UserChanged);
    let missing: Vec<_> = of_engine.filter(|kind| !seen.contains(kind)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn a_change_names_the_partner_that_the_hotel_had_then_even_if_the_state_is_ahead() {
    let (mut world, product) = world::World::open(5);
    let mut ids = PublicIds::new(world.reader.clone());
    world.take_events();
    world.hold(product, world::stay(3, 1), 1);
    let version = world.reader.hotel(product.hotel).unwrap().version;
    let along = Some(Along::Transfer { hotel: product.hotel, version, to: world::RIVAL });
    world.run(Verb::Transact(Transact { along, ..Transact::default() }.into()));
    world.hold(product, world::stay(3, 1), 1);
    let events = world.take_events();
    let entry = Entry { index: 1, at_ms: world.now, commands: vec![], events, ends: vec![] };
    let partners: Vec<_> = entry.changes(&mut ids).iter().filter_map(|it| it.partner).collect();
    assert_eq!(partners, [world::PARTNER, world::RIVAL, world::RIVAL]);
}

#[test]
fn a_change_says_who_did_it_and_what_it_replaced() {
    let (entries, _) = drive(3, 6_000);
    let changes: Vec<_> = entries.into_iter().flat_map(|(_, changes)| changes).collect();
    let mut checked = 0;
    for change in &changes {
        match &change.what {
            What::HotelChanged(hotel) => {
                let before = hotel.before.as_ref().expect("it was there");
                assert_eq!(before.version + 1, hotel.after.version);
                assert!(matches!(change.by.role, Role::Partner | Role::Admin), "{change:?}");
                checked |= 1;
            }
            What::BookingChanged(booking) | What::BookingCancelled(booking) => {
                let before = booking.before.as_ref().expect("it was there");
                assert_eq!(before.version + 1, booking.after.version);
                assert_ne!(change.by.role, Role::System);
                checked |= 2;
            }
            What::HoldCreated(held) if held.terms.waitlist.is_none() => {
                // The principal may differ from the owner, but it is never the system.
                assert_ne!(change.by.role, Role::System);
                checked |= 4;
            }
            _ => {}
        }
    }
    assert_eq!(checked, 7, "all three were seen");
}

#[test]
fn lines_for_neighbouring_nights_of_one_command_are_one_change() {
    let (world, product) = world::World::open(5);
    let line = |night| {
        let (from, to) = (Night(night), Night(night));
        let cells = [1, 2].map(|rooms| Cell::default().with_allotment(rooms));
        let runs = vec![Run { from, to, replaced: cells.into() }];
        let (partner, room_type, days) = (world::PARTNER, product.room_type, Weekdays::ALL);
        Event::AriChanged { partner, room_type, rate_plan: None, from, to, days, runs }
    };
    // A gap after 3, a night twice, another command from 7 on, and more than the limit.
    let events: Vec<_> = [1, 2, 3, 5, 5].into_iter().chain(6..=71).map(line).collect();
    let ends = vec![0, 6, events.len()];
    let entry = Entry { index: 1, at_ms: world.now, commands: vec![], events, ends };
    let nights = |change: &Change| {
        let What::InventoryChanged(Written { from, to, values, .. }) = &change.what else {
            panic!("{change:?}")
        };
        assert!(values.edits.iter().map(|edit| edit.from.0).eq(from.0..=to.0));
        (from.0, to.0)
    };
    let found: Vec<_> =
        entry.changes(&mut PublicIds::new(world.reader)).iter().map(nights).collect();
    assert_eq!(found, [(1, 3), (5, 5), (5, 6), (7, 70), (71, 71)]);
}
