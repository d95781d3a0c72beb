//! Reports from memory, and what they count: rooms out of order, channels, complimentary stays and
//! earnings.

use holdfast_engine::ari::{Change, Line, LineOutcome, LineRefusal, OnConflict};
use holdfast_engine::booking::cause::Cause;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{
    Act, Along, Archive, CheckIn, CheckOut, Confirm, Decide, Hold, NoShow, Pay, RecordStep,
    SetVersion, Transact,
};
use holdfast_engine::hold::Sale;
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::{BOOKING_REVISIONS_MAX, CHANNEL_BYTES_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::report::{Figures, Report, Sales};
use holdfast_engine::{Code, Outcome, Principal, Verb, Versioned};

use crate::world::changes::{change, changed, to};
use crate::world::{
    DAY, GUEST, HOUR, NIGHT_TOTAL, OWNER, Product, World, cancel, line, night, stay,
};

/// The room revenue of one night of [`World::open`].
const PRICE: i64 = 100_000;

fn report(world: &World, product: Product, from: u16, to: u16) -> Report {
    let (reader, hotel) = (world.reader.clone(), world.reader.hotel(product.hotel).unwrap());
    Report { reader, hotel, from: night(from), to: night(to) }
}

fn figures(world: &World, product: Product, day: u16) -> Figures {
    report(world, product, day, day).daily().pop().map(|row| row.figures).unwrap_or_default()
}

fn rooms(allotment: Option<u16>, out_of_order: Option<u16>) -> Change {
    Change { allotment, out_of_order, ..Change::default() }
}

fn sell(world: &mut World, product: Product, principal: Principal, sale: Sale) -> Outcome {
    let wish = Hold { principal, sale: Some(sale.into()), ..world.wish(product, stay(5, 2), 1) };
    world.run(Verb::Hold(wish))
}

fn give_away(world: &mut World, product: Product) -> BookingId {
    let sale = Sale { channel: Some("owner".to_owned()), complimentary: true, overrides: false };
    let Outcome::Held { terms, .. } = sell(world, product, OWNER, sale) else { panic!("refused") };
    assert_eq!(terms.total, Amount::ZERO);
    let confirm = Confirm { principal: OWNER, ..world.confirmation(terms.id) };
    let Outcome::Booked(booking) = world.run(Verb::Confirm(confirm)) else { panic!("refused") };
    booking.id
}

#[test]
fn rooms_out_of_order_reduce_the_allotment_until_they_are_back() {
    use LineOutcome::{Applied, Rejected, Unchanged};
    use OnConflict::{Accept, Clamp, Reject};
    let (mut world, product) = World::open(10);
    world.book(product, stay(5, 1), 4);
    // Rooms, out of order, and available.
    for (change, on_conflict, outcome, expected) in [
        (rooms(None, Some(2)), Accept, Applied, (10, 2, 4)),
        (rooms(Some(10), None), Accept, Unchanged, (10, 2, 4)),
        (rooms(Some(1), None), Accept, Applied, (1, 1, 0)),
        (rooms(Some(12), None), Accept, Applied, (12, 2, 6)),
        (rooms(None, Some(9)), Reject, Rejected(LineRefusal::BelowPromised), (12, 2, 6)),
        (rooms(None, Some(9)), Clamp, Applied, (12, 8, 0)),
        (rooms(None, Some(4_096)), Accept, Rejected(LineRefusal::TooLarge), (12, 8, 0)),
        (rooms(None, Some(4_095)), Accept, Applied, (12, 12, 0)),
        (rooms(None, Some(0)), Accept, Applied, (12, 0, 8)),
    ] {
        let written = Line { on_conflict, ..line(product, 5, 5, change) };
        assert_eq!(world.allot(&[written]), [outcome], "{change:?}");
        let found = figures(&world, product, 5);
        assert_eq!((found.rooms, found.out_of_order, found.available), expected, "{change:?}");
    }
}

#[test]
fn a_complimentary_stay_is_sold_but_earns_nothing_however_it_changes() {
    let (mut world, product) = World::open(10);
    world.book(product, stay(5, 3), 2);
    let free = give_away(&mut world, product);
    let mut longer = change(free, to(5, 8));
    longer.principal = OWNER;
    assert_eq!(changed(&mut world, longer).terms.total, Amount::ZERO);
    let sales = Sales { sold: 3, complimentary: 1, no_show_nights: 0, revenue: Amount(2 * PRICE) };
    assert_eq!(figures(&world, product, 7).sales, sales);
    let channels = report(&world, product, 0, 30).channels();
    let sold: Vec<_> = channels.iter().map(|(name, it)| (name.as_str(), it.sold)).collect();
    assert_eq!(sold, [("direct", 6), ("owner", 3)]);
}

/// A hotel under the rules that have every kind of step, and a booking from tomorrow on.
fn with_booking(nights: u16) -> (World, Product, BookingId) {
    let (mut world, product) = World::open(10);
    succeed(&mut world, Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    let booking = world.book(product, stay(1, nights), 1);
    (world, product, booking)
}

#[track_caller]
fn succeed(world: &mut World, verb: Verb) {
    let outcome = world.run(verb);
    assert!(outcome.refusal().is_none(), "{outcome:?}");
}

/// Room revenue, service charge and taxes, retained nights, and the two fees of tomorrow's arrivals.
fn price_lines(world: &World, product: Product, booking: BookingId) -> [i64; 5] {
    let earnings = report(world, product, 1, 1).earnings();
    assert_eq!(earnings.account, world.reader.booking(booking).unwrap().account());
    let lines = [
        earnings.room_revenue,
        earnings.service_and_taxes,
        earnings.retained_nights,
        earnings.cancellation_fees,
        earnings.no_show_fees,
    ];
    assert_eq!(lines.iter().sum::<Amount>(), earnings.account.price);
    let daily = report(world, product, 0, 9).daily();
    let by_night: Amount = daily.iter().map(|row| row.figures.sales.revenue).sum();
    assert_eq!(by_night, earnings.room_revenue);
    lines.map(|amount| amount.0)
}

#[test]
fn the_nights_after_an_early_check_out_are_retained() {
    for (nights, days_stayed, expected) in [
        (1, 0, [0, 0, NIGHT_TOTAL, 0, 0]),
        (3, 1, [PRICE, NIGHT_TOTAL - PRICE, 2 * NIGHT_TOTAL, 0, 0]),
        (1, 1, [PRICE, NIGHT_TOTAL - PRICE, 0, 0, 0]),
    ] {
        let (mut world, product, booking) = with_booking(nights);
        world.now += DAY;
        succeed(&mut world, Verb::CheckIn(CheckIn { booking, principal: OWNER, version: None }));
        world.now += days_stayed * DAY;
        succeed(&mut world, Verb::CheckOut(CheckOut { booking, principal: OWNER, version: None }));
        assert_eq!(price_lines(&world, product, booking), expected);
    }
}

#[test]
fn what_a_change_retains_and_the_fee_of_a_cancellation_have_their_own_lines() {
    // Cancelling costs half of the three nights.
    let (mut world, product, booking) = with_booking(3);
    changed(&mut world, change(booking, to(1, 2)));
    let shortened = [PRICE, NIGHT_TOTAL - PRICE, NIGHT_TOTAL / 2, 0, 0];
    assert_eq!(price_lines(&world, product, booking), shortened);
    succeed(&mut world, cancel(booking));
    assert_eq!(price_lines(&world, product, booking), [0, 0, 0, 3 * NIGHT_TOTAL / 2, 0]);
}

#[test]
fn a_no_show_earns_its_fee_and_no_room_revenue() {
    for fee in [2 * NIGHT_TOTAL, 5_000, 0] {
        let (mut world, product, booking) = with_booking(2);
        world.now += DAY;
        let act = Act::NoShow(NoShow { booking, principal: OWNER, version: None });
        let cause = Cause { fee: Some(Amount(fee)), ..Cause::default() };
        succeed(&mut world, Verb::Decide(Box::new(Decide { act, cause })));
        assert_eq!(price_lines(&world, product, booking), [0, 0, 0, 0, fee]);
        let first_night = report(&world, product, 1, 1);
        assert_eq!(first_night.earnings().waived_fees, Amount(2 * NIGHT_TOTAL - fee));
        let kept = Sales { sold: 1, no_show_nights: 1, ..Sales::default() };
        let booked = Sales { sold: 1, revenue: Amount(PRICE), ..Sales::default() };
        assert_eq!(figures(&world, product, 1).sales, kept);
        assert_eq!(first_night.pace(world.now), [(night(1), [booked, kept])]);
    }
}

#[test]
fn goodwill_write_offs_and_chargebacks_lower_what_is_earned() {
    let (mut world, product, corrected) = with_booking(1);
    world.book(product, stay(1, 2), 1);
    world.book(product, stay(2, 1), 1);
    for (kind, amount) in [
        (Kind::Capture, 100_000),
        (Kind::Goodwill, 3_000),
        (Kind::Dispute, 500),
        (Kind::WriteOff, 7_000),
    ] {
        let booking = world.reader.booking(corrected).unwrap();
        let record = RecordStep::next(&booking, Step::new(kind, State::Done, Amount(amount)));
        let along = Some(Along::Pay(Box::new(Pay::Record(record))));
        succeed(&mut world, Verb::Transact(Box::new(Transact { along, ..Transact::default() })));
    }
    let account = report(&world, product, 1, 1).earnings().account;
    let sums = [account.goodwill, account.charged_back, account.written_off, account.earned()];
    assert_eq!(sums, [3_000, 500, 7_500, 3 * NIGHT_TOTAL - 10_500].map(Amount));
    assert!(account.adds_up());
}

#[test]
fn only_the_hotel_says_how_a_stay_was_sold() {
    let (mut world, product) = World::open(10);
    let by = |channel: &str| Sale {
        channel: Some(channel.to_owned()),
        complimentary: false,
        overrides: false,
    };
    for (principal, sale, code) in [
        (
            GUEST,
            Sale { channel: None, complimentary: true, overrides: false },
            Some(Code::Malformed),
        ),
        (OWNER, by(&"a".repeat(CHANNEL_BYTES_MAX)), None),
        (OWNER, by(&"a".repeat(CHANNEL_BYTES_MAX + 1)), Some(Code::Malformed)),
        (OWNER, by("Walk in"), Some(Code::Malformed)),
    ] {
        let outcome = sell(&mut world, product, principal, sale);
        assert_eq!(outcome.refusal().map(|it| it.code), code);
    }
}

#[test]
fn past_nights_are_reported_until_one_of_their_bookings_is_archived() {
    let (mut world, product) = World::open(10);
    world.allot(&[line(product, 2, 2, rooms(Some(7), Some(1)))]);
    world.book(product, stay(2, 2), 3);
    let before = report(&world, product, 0, 9).daily();
    for _ in 0..10 {
        world.now += DAY;
        world.tick();
        assert_eq!(report(&world, product, 0, 9).daily(), before);
    }
    assert!(world.reader.first_reported() < night(0));
    world.run(Verb::Archive(Archive { bookings_max: 9, days: 3 }));
    assert_eq!(world.reader.first_reported(), night(4));
    world.now += DAY;
    world.tick();
    assert_eq!(report(&world, product, 4, 9).daily(), before[4..]);
    assert_eq!(world.reader.out_of_order(product.room_type).nights(), []);
}

#[test]
fn pace_counts_a_booking_as_it_was_at_the_earlier_time() {
    let (mut world, product) = World::open(10);
    let mut times = vec![world.now];
    let mut later = |world: &mut World| {
        world.now += HOUR;
        times.push(world.now);
    };
    let booking = world.book(product, stay(5, 2), 2);
    later(&mut world);
    changed(&mut world, change(booking, to(6, 9)));
    later(&mut world);
    world.run(cancel(booking));
    later(&mut world);
    let sold_before = |instant: LogTimeMs| {
        let pace = report(&world, product, 5, 8).pace(instant);
        pace.iter().map(|(_, [earlier, _])| earlier.sold).collect::<Vec<_>>()
    };
    let sold: Vec<_> = times.into_iter().map(sold_before).collect();
    assert_eq!(sold, [[0, 0, 0, 0], [2, 2, 0, 0], [0, 2, 2, 2], [0, 0, 0, 0]]);
}

#[test]
fn a_booking_keeps_a_bounded_number_of_revisions() {
    let (mut world, product) = World::open(10);
    let id = world.book(product, stay(5, 1), 1);
    for (count, until) in (1..=BOOKING_REVISIONS_MAX + 1).zip(7..) {
        let booking = changed(&mut world, change(id, to(5, until)));
        assert_eq!(world.reader.revisions(&booking).len(), count.min(BOOKING_REVISIONS_MAX));
    }
}
