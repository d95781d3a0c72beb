//! A capture contains the state as of its mark, whatever the writer does meanwhile. A state that is
//! loaded from it answers all later commands like the original.

use std::thread;

use holdfast_engine::ari::{Change, LineOutcome};
use holdfast_engine::command::{AddRatePlan, Hold, JoinWaitlist, SetVersion};
use holdfast_engine::ids::{RatePlanId, WaitId};
use holdfast_engine::limits::{PRICE_MAX, WAITLIST_OFFER_S_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::state::{Capture, Decoded, LoadError, Part};
use holdfast_engine::verify::Finding;
use holdfast_engine::{Batch, Outcome, Reader, State, Verb, Verifier, Versioned, Writer};

use crate::determinism::{log, replay};
use crate::world::answer::Answer;
use crate::world::{DAY, HORIZON, OWNER, World, drafts, line, night, stay};

type Records = Vec<(Part, Vec<u8>)>;

/// The records of a capture. Calls `meanwhile` after each one.
pub fn records(capture: Capture, mut meanwhile: impl FnMut()) -> Records {
    let mut records = Vec::new();
    let put = |part: Part, record: &[u8]| {
        records.push((part, record.to_vec()));
        meanwhile();
        Ok::<_, ()>(())
    };
    capture.write(put).unwrap();
    records
}

pub fn load(records: &Records) -> Result<(Writer, Reader), LoadError> {
    let mut loading = State::load();
    for (part, record) in records {
        loading.put(Decoded::of(*part, record.clone())?)?;
    }
    loading.finish()
}

/// The rest of a log, to be applied entry by entry.
struct Rest<'a> {
    entries: std::iter::Enumerate<std::slice::Iter<'a, Batch>>,
    said: Vec<String>,
}

impl<'a> Rest<'a> {
    fn of(log: &'a [Batch]) -> Self {
        Self { entries: log.iter().enumerate(), said: Vec::new() }
    }

    fn step(&mut self, writer: &mut Writer) -> bool {
        let Some((at, batch)) = self.entries.next() else { return false };
        self.said.extend(replay(writer, at as u64 + 1, std::slice::from_ref(batch)));
        true
    }
}

/// What the verifier finds in a state without its log.
pub fn findings(writer: &Writer) -> Vec<Finding> {
    let mut verifier = Verifier::new(0);
    verifier.begin(writer);
    verifier.findings().to_vec()
}

fn assert_same(first: &[String], second: &[String], mark: usize) {
    assert_eq!(first.len(), second.len());
    for (at, (one, two)) in first.iter().zip(second).enumerate() {
        assert_eq!(one, two, "marked after entry {mark}, {at} entries later");
    }
}

#[test]
fn a_capture_ignores_entries_that_are_applied_between_its_records() {
    for seed in [1, 2] {
        let log = log(seed);
        for mark in (0..log.len()).step_by(log.len() / 12 + 1) {
            let (mut writer, _) = State::new();
            let mut rest = Rest::of(&log);
            (0..mark).for_each(|_| assert!(rest.step(&mut writer)));
            let at_mark = writer.digest();
            assert_eq!(findings(&writer), [], "seed {seed}, marked after entry {mark}");
            rest.said.clear();
            let capture = writer.capture().unwrap();
            assert!(writer.capture().is_none(), "one at a time");
            let records = records(capture, || {
                rest.step(&mut writer);
            });
            while rest.step(&mut writer) {}

            let (mut loaded, reader) = load(&records).unwrap();
            assert_eq!(loaded.digest(), at_mark, "seed {seed}, marked after entry {mark}");
            assert_eq!(reader.applied_index(), mark as u64);
            assert_eq!(findings(&loaded), [], "seed {seed}, marked after entry {mark}");
            let said = replay(&mut loaded, mark as u64 + 1, &log[mark..]);
            assert_same(&rest.said, &said, mark);
            assert_eq!(loaded.digest(), writer.digest(), "seed {seed}, marked after entry {mark}");
        }
    }
}

#[test]
fn a_capture_ignores_entries_that_another_thread_applies() {
    let log = log(4);
    let (mut writer, _) = State::new();
    let mut rest = Rest::of(&log);
    let mut captured = Vec::new();
    let mut going_on = true;
    while going_on {
        let at_mark = writer.digest();
        let capture = writer.capture().unwrap();
        let index = capture.index();
        let capturing = thread::spawn(move || records(capture, thread::yield_now));
        // Apply only a part of the log during each capture, however slow it is, so that others
        // follow.
        for _ in 0..log.len() / 6 {
            if !going_on || capturing.is_finished() {
                break;
            }
            going_on = rest.step(&mut writer);
        }
        captured.push((index, at_mark, capturing.join().unwrap()));
    }
    assert!(captured.len() > 1);
    for (index, at_mark, records) in captured {
        let (loaded, _) = load(&records).unwrap();
        assert_eq!(loaded.digest(), at_mark, "marked after entry {index}");
    }
}

#[test]
fn a_loaded_state_is_captured_with_the_same_bytes() {
    let log = log(5);
    let (mut writer, _) = State::new();
    replay(&mut writer, 1, &log);
    let first = records(writer.capture().unwrap(), || ());
    let (mut loaded, _) = load(&first).unwrap();
    let second = records(loaded.capture().unwrap(), || ());
    // Records of a part are in the order of the table, and a loaded table has no gaps.
    let sorted = |mut records: Records| {
        records.sort();
        records
    };
    assert_eq!(sorted(first), sorted(second));
}

#[test]
fn a_new_capture_can_begin_after_one_was_abandoned() {
    let (mut world, product) = World::open(3);
    drop(world.writer.capture().unwrap());
    let capture = world.writer.capture().unwrap();
    world.hold(product, stay(0, 2), 1);
    let mut left = 3;
    let stopped = capture.write(|_, _| {
        left -= 1;
        if left == 0 { Err("the disk is full") } else { Ok(()) }
    });
    assert_eq!(stopped, Err("the disk is full"));
    let at_mark = world.writer.digest();
    let capture = world.writer.capture().unwrap();
    world.hold(product, stay(1, 2), 1);
    let (loaded, _) = load(&records(capture, || ())).unwrap();
    assert_eq!(loaded.digest(), at_mark);
}

#[test]
fn the_waitlist_and_unfinished_retirement_are_captured() {
    let (mut world, product) = World::open(1);
    world.hold(product, stay(5, 1), 1);
    let wish = world.wish(product, stay(5, 1), 1);
    let wish = Hold { ttl_s: WAITLIST_OFFER_S_MAX, ..wish };
    let joined = world.run(Verb::JoinWaitlist(JoinWaitlist { id: WaitId(7), wish }));
    assert!(matches!(joined, Outcome::Waitlist(_)), "{joined:?}");
    world.now += 3 * DAY;
    world.tick();
    let at_mark = world.writer.digest();
    let capture = world.writer.capture().unwrap();
    let records = records(capture, || ());
    let (loaded, reader) = load(&records).unwrap();
    assert_eq!(loaded.digest(), at_mark);
    let mut again = World::unborn();
    (again.writer, again.reader) = (loaded, reader);
    (again.now, again.index) = (world.now, world.index);
    world.now += DAY;
    again.now += DAY;
    let (one, two) = (world.sweep(), again.sweep());
    assert_eq!(Answer::from(&one), Answer::from(&two));
    assert_eq!(world.writer.digest(), again.writer.digest());
}

#[test]
fn an_empty_state_can_be_captured() {
    let (mut writer, _) = State::new();
    let (mut loaded, reader) = load(&records(writer.capture().unwrap(), || ())).unwrap();
    assert_eq!(loaded.digest(), writer.digest());
    assert!(reader.settings().is_none());
    let log = log(6);
    replay(&mut writer, 1, &log);
    replay(&mut loaded, 1, &log);
    assert_eq!(loaded.digest(), writer.digest());
}

#[test]
fn records_out_of_order_or_cut_are_refused() {
    let (mut world, product) = World::open(3);
    world.hold(product, stay(0, 2), 1);
    let records = records(world.writer.capture().unwrap(), || ());
    assert!(matches!(load(&Vec::new()), Err(LoadError::NoHead)));
    assert!(matches!(load(&records[1..].to_vec()), Err(LoadError::NoHead)));
    let mut swapped = records.clone();
    let at = swapped.iter().position(|record| record.0 == Part::Cells).unwrap();
    swapped.swap(at - 1, at);
    assert!(matches!(load(&swapped), Err(LoadError::Order { .. })));
    for at in 0..records.len() {
        let mut cut = records.clone();
        cut[at].1.pop();
        assert!(load(&cut).is_err(), "{:?}", cut[at].0);
    }
}

#[test]
fn wide_rate_words_are_captured_whole_and_in_far_fewer_bytes_under_rules_2() {
    let mut world = World::new();
    let products = [(); 32].map(|()| world.product());
    for (product, number) in products.into_iter().zip(0i64..) {
        // A large price or a stay-through limit alone makes a word too wide for its slot.
        let price = Amount(if number < 20 { PRICE_MAX - number } else { 100_000 });
        let change = Change {
            allotment: Some(5),
            price: Some(price),
            min_stay_through: (number >= 10).then_some(2),
            max_stay_through: (number >= 10).then_some(9),
            ..Change::default()
        };
        assert_eq!(world.allot(&[line(product, 0, HORIZON - 1, change)]), [LineOutcome::Applied]);
    }
    let [whole, compact] = [1, 2].map(|version| {
        world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
        let records = records(world.writer.capture().unwrap(), || ());
        let (loaded, reader) = load(&records).unwrap();
        assert_eq!(loaded.digest(), world.writer.digest(), "rules {version}");
        let rates = reader.rates(products[0].rate_plan, night(9), night(9));
        assert_eq!(rates[0].1.price(), Some(Amount(PRICE_MAX)));
        let calendars = records.iter().filter(|it| matches!(it.0, Part::Cells | Part::Rates));
        calendars.map(|(_, bytes)| bytes.len()).sum::<usize>()
    });
    assert!(compact * 4 < whole, "{compact} and {whole} bytes");
}

#[test]
fn an_answer_with_a_record_of_the_catalogue_is_repeated_after_each_restart() {
    let (mut world, product) = World::open(1);
    let id = RatePlanId(world.mint());
    let add = || {
        Verb::AddRatePlan(AddRatePlan {
            id,
            room_type: product.room_type,
            principal: OWNER,
            draft: drafts::rate_plan(),
        })
    };
    let first = world.run_keyed(7, 0x0102, add());
    assert!(matches!(first, Outcome::RatePlan(_)));
    for (version, tag) in [(1, 5), (2, u32::MAX), (2, u32::MAX)] {
        world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
        let digest = world.writer.digest();
        let records = records(world.writer.capture().unwrap(), || ());
        let (_, answer) = records.iter().find(|it| it.0 == Part::Keys).unwrap();
        assert_eq!(answer[32..36], tag.to_le_bytes(), "after the key and the fingerprint");
        assert!(Decoded::of(Part::Keys, answer[..answer.len() - 9].to_vec()).is_err());
        (world.writer, world.reader) = load(&records).unwrap();
        assert_eq!(world.writer.digest(), digest);
        assert_eq!(
            format!("{:?}", world.run_keyed(7, 0x0102, add())),
            format!("Replayed({first:?})")
        );
        assert_eq!(
            world.run_keyed(7, 0x0201, add()).refusal().unwrap().code.name(),
            "idempotency.key_reused"
        );
    }
}
