//! The indexes of bookings, waitlists and hotels find what a scan of all records finds.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_engine::booking::Sealed;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::catalogue::HotelStatus::{Draft, Live, Pending, Suspended};
use holdfast_engine::command::{Along, Archive, Modify, Pay, Principal, RecordStep, Transact};
use holdfast_engine::ids::{BookingId, HotelIx, WaitId};
use holdfast_engine::lookup::Lookup;
use holdfast_engine::stay::StayRequest;
use holdfast_engine::waitlist::Entry;
use holdfast_engine::{Event, Reader, Verb};

use crate::capture::{load, records};
use crate::determinism::log;
use crate::world::changes::{change, changed};
use crate::world::{DAY, GUEST, World, cancel, stay};

fn look_up(reader: &Reader, lookup: Lookup) -> Vec<BookingId> {
    let mut ids = Vec::new();
    reader.look_up_bookings(lookup, |booking| ids.push(booking.id));
    ids.sort_unstable();
    ids
}

/// What has existed at any time, so that stale entries of an index are noticed too.
#[derive(Default)]
struct History {
    lookups: BTreeSet<Lookup>,
    waitlist: BTreeMap<WaitId, Arc<Entry>>,
}

impl History {
    fn assert_indexes(&mut self, reader: &Reader) {
        self.assert_bookings(reader);
        self.assert_waitlist(reader);
        assert_hotels(reader);
    }

    fn assert_bookings(&mut self, reader: &Reader) {
        let mut scanned = BTreeMap::<Lookup, BTreeSet<BookingId>>::new();
        let mut unsettled = BTreeSet::new();
        reader.for_each_booking(|booking| {
            for lookup in Lookup::of(booking) {
                scanned.entry(lookup).or_default().insert(booking.id);
            }
            if booking.is_unsettled() {
                unsettled.insert(booking.id);
            }
        });
        self.lookups.extend(scanned.keys());
        for lookup in &self.lookups {
            let expected = Vec::from_iter(scanned.remove(lookup).unwrap_or_default());
            assert_eq!(look_up(reader, *lookup), expected);
        }
        assert_eq!(Vec::from_iter(reader.unsettled_bookings()), Vec::from_iter(unsettled));
    }

    fn assert_waitlist(&self, reader: &Reader) {
        let all = Vec::from_iter(self.waitlist.keys().filter_map(|id| reader.waitlist_entry(*id)));
        let ids = |entries: Vec<Arc<Entry>>| Vec::from_iter(entries.iter().map(|entry| entry.id));
        for wish in self.waitlist.values().map(|entry| &entry.wish) {
            let of_hotel = all.iter().filter(|it| it.wish.hotel == wish.hotel).cloned();
            assert_eq!(ids(reader.waitlist_entries_of_hotel(wish.hotel)), ids(of_hotel.collect()));
            let own = all.iter().filter(|it| it.wish.principal == wish.principal).cloned();
            assert_eq!(ids(reader.waitlist_entries_by(wish.principal)), ids(own.collect()));
        }
    }
}

fn changes_after(reader: &Reader, number: u64) -> Vec<(u64, HotelIx)> {
    let next = |number| reader.hotel_changed_after(number);
    std::iter::successors(next(number), |last| next(last.0)).collect()
}

fn assert_hotels(reader: &Reader) {
    let mut changed = Vec::from_iter(changes_after(reader, 0).iter().map(|it| it.1.0));
    changed.sort_unstable();
    assert_eq!(changed, Vec::from_iter(0..reader.hotels_count()), "each hotel once");
    for status in [Draft, Pending, Live, Suspended] {
        let scan = |first: u32| {
            let all = (first..reader.hotels_count()).map(HotelIx);
            Vec::from_iter(all.filter(|ix| reader.hotel(*ix).unwrap().status == status))
        };
        assert_eq!(reader.count_hotels(status), scan(0).len());
        for first in [0, 2] {
            assert_eq!(Vec::from_iter(reader.hotels_with(status, HotelIx(first))), scan(first));
        }
    }
}

#[test]
fn in_random_traffic_the_indexes_of_a_live_and_of_a_loaded_state_equal_a_scan() {
    for seed in [1, 2] {
        let mut world = World::unborn();
        let mut history = History::default();
        for batch in log(seed) {
            world.now = batch.at_ms;
            world.apply(batch.commands);
            for event in world.take_events() {
                match event {
                    Event::WaitlistChanged(entry) => _ = history.waitlist.insert(entry.id, entry),
                    Event::BookingArchived(booking) => world.reader.has_left(booking.id),
                    _ => {}
                }
            }
            history.assert_indexes(&world.reader);
            if world.index.is_multiple_of(40) {
                let (_, loaded) = load(&records(world.writer.capture().unwrap(), || ())).unwrap();
                history.assert_indexes(&loaded);
            }
        }
        assert!(!history.lookups.is_empty() && !history.waitlist.is_empty(), "seed {seed}");
    }
}

#[test]
fn a_booking_is_found_by_its_latest_guest_until_the_archive_has_it() {
    let (mut world, product) = World::open(1);
    let id = world.book(product, stay(5, 1), 1);
    let reference = Lookup::reference(&id.reference());
    let lookups = [Lookup::address(7), Lookup::address(9), Lookup::principal(GUEST), reference];
    let counts = |world: &World| lookups.map(|lookup| look_up(&world.reader, lookup).len());
    assert_eq!(counts(&world), [1, 0, 1, 1]);
    let guest = Some(Sealed { guest: 9, key: 8, bytes: vec![9] });
    changed(&mut world, Modify { guest, ..change(id, StayRequest::default()) });
    assert_eq!(counts(&world), [0, 1, 1, 1]);
    world.now += 12 * DAY;
    world.tick();
    world.run(Verb::Archive(Archive { bookings_max: 1, days: 3 }));
    assert!(world.reader.booking(id).is_none());
    assert_eq!(counts(&world), [0, 1, 1, 1], "on its way to the archive");
    world.reader.has_left(id);
    assert_eq!(counts(&world), [0; 4]);
}

#[test]
fn a_booking_is_unsettled_until_its_capture_and_again_when_a_refund_is_due() {
    let (mut world, product) = World::open(1);
    let id = world.book(product, stay(30, 1), 1);
    assert!(world.reader.unsettled_bookings().eq([id]));
    let booking = world.reader.booking(id).unwrap();
    let capture = Step::new(Kind::Capture, State::Done, booking.terms.total);
    let along = Some(Along::Pay(Pay::Record(RecordStep::next(&booking, capture)).into()));
    world.run(Verb::Transact(Box::new(Transact { along, ..Transact::default() })));
    assert_eq!(world.reader.unsettled_bookings().count(), 0);
    world.run(cancel(id));
    assert!(world.reader.unsettled_bookings().eq([id]));
}

/// The archive's index stores them. The values are from xxHash's reference implementation.
#[test]
fn the_hashes_of_lookups_never_change() {
    assert_eq!(Lookup::reference("HF-7K2M9Q").0, 0xc084_5d7d_b978_c9a1);
    assert_eq!(Lookup::address(7).0, 0xfa25_2ff6_576b_72fa);
    assert_eq!(Lookup::principal(Principal::Guest(7)).0, 0x9832_5882_bcbe_ef39);
}
