//! A log is applied with the versions that it names, from the entry that names them, whatever newer
//! ones a build has.

use holdfast_engine::booking::Status;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{AddHotel, AddPartner, SetVersion};
use holdfast_engine::ids::{BookingId, HotelId, HotelIx};
use holdfast_engine::money::Amount;
use holdfast_engine::state::{Capture, Decoded, LoadError, Part};
use holdfast_engine::zone::{Edition, Editions, TRIAL};
use holdfast_engine::{
    Able, Batch, Code, Command, Lacking, Outcome, Reader, State, Verb, Versioned, Writer,
};

use crate::determinism::{log, replay};
use crate::world::{
    DAY, HORIZON, HOUR, PARTNER, Product, World, cancel, drafts, genesis, night, stay,
};

/// A version of the zone rules that a normal build does not have. In it Lisbon and Tokyo put their
/// clocks forward by one hour, permanently, on 2026-11-23.
const LATER: u32 = 209_902;

fn later() -> Able {
    let editions = Editions::bundled().with(Edition(LATER), TRIAL).unwrap();
    Able::default().with_editions(editions)
}

fn switch() -> Verb {
    Verb::SetVersion(SetVersion { of: Versioned::Zones, version: LATER })
}

/// A log of random traffic in hotels whose zones differ between the two versions.
fn log_abroad(seed: u8) -> Vec<Batch> {
    let mut log = log(seed);
    let commands = log.iter_mut().flat_map(|batch| &mut batch.commands);
    for (at, command) in commands.enumerate() {
        let draft = match &mut command.verb {
            Verb::AddHotel(verb) => &mut verb.draft,
            Verb::ChangeHotel(verb) => &mut verb.draft,
            _ => continue,
        };
        draft.zone = ["Europe/Lisbon", "asia/Tokyo"][at % 2].to_owned();
    }
    log
}

/// A world whose build also has the later version, with a hotel in Lisbon and rooms on every night.
fn lisbon() -> (World, Product) {
    let mut world = World::unborn();
    (world.writer, world.reader) = State::able(later());
    world.run(Verb::Genesis(genesis()));
    world.run(Verb::AddPartner(AddPartner { id: PARTNER, name: "P".to_owned() }));
    let zone = "Europe/Lisbon".to_owned();
    let draft = holdfast_engine::catalogue::HotelDraft { zone, ..drafts::hotel() };
    let add = AddHotel { id: HotelId(1), partner: PARTNER, draft };
    assert!(matches!(world.run(Verb::AddHotel(add)), Outcome::Hotel(_)));
    let hotel = HotelIx(0);
    for status in [
        holdfast_engine::catalogue::HotelStatus::Pending,
        holdfast_engine::catalogue::HotelStatus::Live,
    ] {
        world.set_status(hotel, status);
    }
    let product = world.product_in(hotel);
    world.offer(product, 0, HORIZON - 1, 9, 100_000);
    (world, product)
}

pub fn records(capture: Capture) -> Vec<(Part, Vec<u8>)> {
    let mut records = Vec::new();
    let put = |part: Part, record: &[u8]| {
        records.push((part, record.to_vec()));
        Ok::<_, ()>(())
    };
    capture.write(put).unwrap();
    records
}

pub fn load(records: &[(Part, Vec<u8>)], able: Able) -> Result<(Writer, Reader), LoadError> {
    let mut loading = State::load_able(able);
    for (part, record) in records {
        loading.put(Decoded::of(*part, record.clone())?)?;
    }
    loading.finish()
}

#[test]
fn a_log_gives_the_same_state_whatever_newer_rules_a_build_has() {
    for seed in [1, 2] {
        let log = log_abroad(seed);
        let (mut usual, _) = State::new();
        let (mut newer, _) = State::able(later());
        assert_eq!(replay(&mut usual, 1, &log), replay(&mut newer, 1, &log), "seed {seed}");
        assert_eq!(usual.digest(), newer.digest(), "seed {seed}");
        let captured = |writer: &mut Writer| records(writer.capture().unwrap());
        assert_eq!(captured(&mut usual), captured(&mut newer), "seed {seed}");
    }
}

#[test]
fn a_log_that_switches_is_applied_with_the_new_rules_from_that_entry_on() {
    for seed in [1, 2] {
        let log = log_abroad(seed);
        let at = log.len() / 3;
        let mut switched = log.clone();
        switched[at].commands.insert(0, Command::plain(switch()));
        let (mut old, _) = State::able(later());
        let (mut new, _) = State::able(later());
        let (before, after) = (replay(&mut old, 1, &log), replay(&mut new, 1, &switched));
        assert_eq!(before[..at], after[..at], "seed {seed}");
        assert_ne!(before[at + 1..], after[at + 1..], "seed {seed}: the rules matter");
        assert_ne!(old.digest(), new.digest(), "seed {seed}");
        // The same again, from a snapshot in between.
        let (mut first, _) = State::able(later());
        replay(&mut first, 1, &switched[..=at]);
        let records = records(first.capture().unwrap());
        let (mut second, _) = load(&records, later()).unwrap();
        assert_eq!(second.digest(), first.digest(), "seed {seed}");
        let said = replay(&mut second, at as u64 + 2, &switched[at + 1..]);
        assert_eq!(said, after[at + 1..], "seed {seed}");
        assert_eq!(second.digest(), new.digest(), "seed {seed}");
    }
}

#[test]
fn today_follows_the_zone_rules_in_force() {
    let (mut world, product) = lisbon();
    // 23:30 in Lisbon by the old rules, 00:30 by the new ones.
    world.now = LogTimeMs(u64::from(night(2).0) * DAY + 23 * HOUR + HOUR / 2);
    let today = |world: &World| world.reader.hotel(product.hotel).unwrap().zone.night_at(world.now);
    let hold = world.hold(product, stay(2, 1), 1);
    let expires = world.reader.hold(hold).unwrap().expires_ms;
    assert_eq!(today(&world), night(2));
    assert_eq!(world.run(switch()).refusal(), None);
    assert_eq!(today(&world), night(3));
    assert_eq!(world.reader.version(Versioned::Zones), LATER);
    let wish = world.wish(product, stay(2, 1), 1);
    let refused = world.run(Verb::Hold(wish));
    assert_eq!(refused.refusal().map(|refusal| refusal.code), Some(Code::StayInPast));
    world.hold(product, stay(3, 1), 1);
    // A promised time stays the same instant.
    assert_eq!(world.reader.hold(hold).unwrap().expires_ms, expires);
    // A later hotel uses the rules in force as well.
    let hotel = world.live_hotel();
    assert_eq!(world.reader.hotel(hotel).unwrap().zone.name(), "Asia/Bangkok");
}

#[test]
fn a_version_only_rises_and_the_one_in_force_changes_nothing() {
    let (mut world, _) = lisbon();
    let set = |of, version| Verb::SetVersion(SetVersion { of, version });
    for of in Versioned::ALL {
        assert_eq!(world.run(set(of, of.base())).refusal(), None);
        assert_eq!(world.reader.version(of), of.base());
    }
    let untouched = world.writer.digest().versions;
    assert_eq!(untouched, 0);
    world.run(switch());
    assert_ne!(world.writer.digest().versions, untouched, "it is in the digest");
    let refused = world.run(set(Versioned::Zones, Versioned::Zones.base()));
    assert_eq!(refused.refusal().map(|refusal| refusal.code), Some(Code::StateConflict));
    assert_eq!(world.reader.version(Versioned::Zones), LATER);
}

#[test]
fn a_build_stops_at_an_entry_that_names_a_version_it_lacks() {
    for (of, version) in
        [(Versioned::Zones, LATER), (Versioned::Encoding, 255), (Versioned::Rules, 99)]
    {
        let (mut world, _) = World::open(1);
        let before = world.reader.applied_index();
        let set = Command::plain(Verb::SetVersion(SetVersion { of, version }));
        let (mut outcomes, mut events) = (Vec::new(), Vec::new());
        for index in [before + 1, before + 2] {
            let batch = Batch { at_ms: world.now, commands: vec![set.clone()] };
            world.writer.apply(index, &batch, &mut outcomes, &mut events);
            let newest = Able::default().newest(of);
            assert_eq!(world.writer.lacking(), Some(Lacking { of, version, newest }));
            assert_eq!(world.reader.applied_index(), before, "nothing of it is shown");
        }
    }
}

#[test]
fn a_build_refuses_a_snapshot_with_versions_that_it_lacks() {
    let (mut world, _) = lisbon();
    let without = records(world.writer.capture().unwrap());
    assert!(without.iter().all(|(part, _)| *part != Part::Versions), "as it always was");
    world.run(switch());
    let with = records(world.writer.capture().unwrap());
    // Golden bytes: the kind of version (u32), and the version (u32).
    let golden = [1, 0, 0, 0, 0xEE, 0x33, 0x03, 0x00];
    assert_eq!(with[1], (Part::Versions, golden.to_vec()));
    assert_eq!(Part::Versions.tag(), 30);
    let (loaded, reader) = load(&with, later()).unwrap();
    assert_eq!(loaded.digest(), world.writer.digest());
    assert_eq!(reader.version(Versioned::Zones), LATER);
    match load(&with, Able::default()) {
        Err(LoadError::Lacking(lacking)) => assert_eq!(lacking.version, LATER),
        other => panic!("{:?}", other.map(drop)),
    }
    // Anywhere else than right after the head it would come too late.
    let mut late = with.clone();
    late.swap(1, 2);
    assert!(matches!(load(&late, later()), Err(LoadError::Order { .. })));
}

/// The fee for cancelling now.
fn fee(world: &mut World, booking: BookingId) -> Amount {
    match world.run(cancel(booking)) {
        Outcome::Cancelled(booking) => match booking.status {
            Status::Cancelled(settlement) => settlement.fee,
            other => panic!("{other:?}"),
        },
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_promised_deadline_stays_when_the_zone_rules_change() {
    let (mut world, product) = lisbon();
    // Free until 18:00 two days before, in Lisbon: 18:00 UTC by the old rules, 17:00 UTC by the
    // later ones.
    let before = world.book(product, stay(30, 2), 1);
    world.run(switch());
    let after = world.book(product, stay(30, 2), 1);
    world.now = LogTimeMs(u64::from(night(28).0) * DAY + 17 * HOUR + HOUR / 2);
    assert_eq!(fee(&mut world, before), Amount::ZERO, "as promised");
    let total = world.reader.booking(after).unwrap().terms.total;
    assert_eq!(fee(&mut world, after), Amount(total.0 / 2), "by the rules it was booked under");
}
