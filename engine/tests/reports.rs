//! Reports from memory, and what they count: rooms out of order, channels and complimentary stays.

use holdfast_engine::ari::{Change, Line, LineOutcome, LineRefusal, OnConflict};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Archive, Confirm, Hold};
use holdfast_engine::hold::Sale;
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::{BOOKING_REVISIONS_MAX, CHANNEL_BYTES_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::report::{Figures, Report, Sales};
use holdfast_engine::{Code, Outcome, Principal, Verb};

use crate::world::changes::{change, changed, to};
use crate::world::{DAY, GUEST, HOUR, OWNER, Product, World, cancel, line, night, stay};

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
    let sale = Sale { channel: Some("owner".to_owned()), complimentary: true };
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
    let sales = Sales { sold: 3, complimentary: 1, revenue: Amount(2 * PRICE) };
    assert_eq!(figures(&world, product, 7).sales, sales);
    let channels = report(&world, product, 0, 30).channels();
    let sold: Vec<_> = channels.iter().map(|(name, it)| (name.as_str(), it.sold)).collect();
    assert_eq!(sold, [("direct", 6), ("owner", 3)]);
}

#[test]
fn only_the_hotel_says_how_a_stay_was_sold() {
    let (mut world, product) = World::open(10);
    let by = |channel: &str| Sale { channel: Some(channel.to_owned()), complimentary: false };
    for (principal, sale, code) in [
        (GUEST, Sale { channel: None, complimentary: true }, Some(Code::Malformed)),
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
