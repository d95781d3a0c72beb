//! A dry run says what apply does, and changes nothing.

use holdfast_engine::ari::{Change, Line, LineOutcome, Target};
use holdfast_engine::capacity::Capacity;
use holdfast_engine::command::{AddPartner, Allot, Genesis, SetVersion, Transact};
use holdfast_engine::dry_run::DryRun;
use holdfast_engine::event::Replaced;
use holdfast_engine::ids::HotelIx;
use holdfast_engine::limits::OVERLAY_NIGHTS_PER_PARTNER_MAX;
use holdfast_engine::registry::{CAPACITIES, Key, Value};
use holdfast_engine::{Night, Outcome, Reader, Verb, Versioned, codec};

use crate::determinism::log_of;
use crate::world::{ADMIN, PARTNER, World, genesis, line};

fn hotel_of(reader: &Reader, line: &Line) -> Option<HotelIx> {
    match line.target {
        Target::Hotel(hotel) => Some(hotel),
        Target::RoomType(ix) => Some(reader.room_type(ix)?.hotel),
    }
}

/// Every value of a hotel that lines write, as text, by calendar and night.
fn values(reader: &Reader, hotel: HotelIx) -> Vec<(u128, Night, String)> {
    let ((first, end), mut all) = (reader.window().unwrap(), Vec::new());
    for &ix in &reader.hotel(hotel).unwrap().room_types {
        let kind = reader.room_type(ix).unwrap();
        for (night, cell) in reader.cells(ix, first, end) {
            // New rooms are offered to the waitlist at once.
            all.push((kind.id.0, night, format!("{:?}", cell.with_held(0))));
            let rooms = reader.out_of_order(ix).given(night, cell).withdrawn();
            all.push((kind.id.0, night, format!("{rooms} out of order")));
        }
        for &ix in &kind.rate_plans {
            let id = reader.rate_plan(ix).unwrap().id.0;
            for (night, word) in reader.rates(ix, first, end) {
                all.push((id, night, format!("{word:?}")));
                all.push((id, night, format!("{:?}", reader.dated_rules(ix, night))));
            }
        }
    }
    all
}

fn predicted(dry: &DryRun) -> Vec<(u128, Night, [String; 2])> {
    let mut all = Vec::new();
    for difference in dry.differences() {
        let id = difference.rate_plan.map_or(difference.room_type.0, |plan| plan.0);
        all.extend(difference.runs.into_iter().map(|run| {
            let sides = match run.replaced {
                Replaced::Cell(cells) => cells.map(|it| format!("{:?}", it.with_held(0))),
                Replaced::OutOfOrder(rooms) => rooms.map(|it| format!("{it} out of order")),
                Replaced::Excess(rooms) => rooms.map(|it| format!("{it:?}")),
                Replaced::Rate(words) => words.map(|it| format!("{it:?}")),
                Replaced::Rules(rules) => rules.map(|it| format!("{it:?}")),
                Replaced::Unlisted => unreachable!("a dry run lists every night"),
            };
            (id, run.from, sides)
        }));
    }
    all.sort();
    all
}

/// Runs the lines of one hotel dry and then for real; returns their outcomes.
fn compare(world: &mut World, hotel: HotelIx, lines: &[Line]) -> Vec<LineOutcome> {
    let own = lines.iter().filter(|line| hotel_of(&world.reader, line) == Some(hotel));
    let lines = own.zip(1..).map(|(line, seq)| Line { seq, ..*line }).collect();
    let partner = world.reader.hotel(hotel).unwrap().partner;
    let allot = Allot { principal: ADMIN, partner, source: format!("dry-{}", hotel.0), lines };
    let (digest, before) = (world.writer.digest(), values(&world.reader, hotel));
    let mut dry = DryRun::of(&world.reader, hotel, world.now).unwrap();
    let Outcome::Allotted(said) = dry.apply(allot.clone()) else { panic!("refused") };
    assert_eq!(world.writer.digest(), digest);

    let Outcome::Allotted(done) = world.run(Verb::Allot(allot)) else { panic!("refused") };
    assert_eq!(said, done);
    let pairs = before.into_iter().zip(values(&world.reader, hotel)).filter(|it| it.0 != it.1);
    let mut changed: Vec<_> = pairs.map(|(old, new)| (old.0, old.1, [old.2, new.2])).collect();
    changed.sort();
    assert_eq!(predicted(&dry), changed);
    done.to_vec()
}

#[test]
fn a_dry_run_of_random_lines_predicts_every_outcome_and_every_night() {
    let mut outcomes = Vec::new();
    for seed in 0..32 {
        let (mut world, mut lines) = (World::unborn(), Vec::new());
        for batch in log_of(seed, 600) {
            for command in &batch.commands {
                if let Verb::Allot(allot) = &command.verb {
                    lines.extend(allot.lines.iter().map(|line| (batch.at_ms.night(), *line)));
                }
            }
            world.now = batch.at_ms;
            world.apply(batch.commands);
        }
        world.sweep();
        // As far from today as they were when they were written.
        let moved = |(then, line): (Night, Line)| {
            let days = world.now.night().0 - then.0;
            Line { from: line.from.plus(days), to: line.to.plus(days), ..line }
        };
        let lines: Vec<_> = lines.into_iter().rev().map(moved).collect();
        for hotel in 0..world.reader.hotels_count() {
            outcomes.extend(compare(&mut world, HotelIx(hotel), &lines));
        }
    }
    let applied = outcomes.iter().filter(|it| **it == LineOutcome::Applied).count();
    let rejected = outcomes.iter().filter(|it| matches!(it, LineOutcome::Rejected(_))).count();
    assert!(applied > 100 && rejected > 100, "{applied} applied, {rejected} rejected");
}

/// A dry run knows no bounds below the defaults, so the partner has to fill its real share.
#[test]
fn a_dry_run_honours_a_raised_capacity_of_dated_rules() {
    const NIGHTS: u16 = 1_000;
    let mut world = World::unborn();
    world.run(Verb::Genesis(Genesis { horizon_nights: NIGHTS, ..genesis() }));
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    world.run(Verb::AddPartner(AddPartner { id: PARTNER, name: "Chain".to_owned() }));
    let change = Change { min_advance: Some(Some(2)), ..Change::default() };
    let plans = 0..OVERLAY_NIGHTS_PER_PARTNER_MAX / usize::from(NIGHTS);
    let lines: Vec<_> = plans.map(|_| line(world.product(), 0, NIGHTS - 1, change)).collect();
    world.allot(&lines);
    assert_eq!(world.reader.used(Capacity::DatedRules), OVERLAY_NIGHTS_PER_PARTNER_MAX);
    let one_more = |world: &mut World| {
        let product = world.product();
        compare(world, product.hotel, &[line(product, 5, 5, change)])
    };
    assert!(matches!(one_more(&mut world)[..], [LineOutcome::Rejected(_)]));

    let key = Key { table: CAPACITIES, id: Capacity::DatedRules.id() };
    let writes = vec![(key, Some(Value { bytes: codec::encode(&u32::MAX), expires_ms: None }))];
    world.run(Verb::Transact(Box::new(Transact { writes, ..Transact::default() })));
    assert_eq!(one_more(&mut world), [LineOutcome::Applied]);
}
