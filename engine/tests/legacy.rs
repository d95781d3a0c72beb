//! Log entries of the release `8da6aff` are read, and are applied by the rules of that release.

use holdfast_engine::booking::Status;
use holdfast_engine::catalogue::{HotelDraft, Policy, RatePlanDraft};
use holdfast_engine::command::{ChangeHotel, ChangeRatePlan, Hold, NoShow, Release, SetTaxes};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::quote::tax::{Rates, Scope};
use holdfast_engine::{Batch, Code, Command, Encoding, Night, Outcome, StoredBatch, Verb};

use crate::bytes::{entry, samples, unhex};
use crate::world::{
    ADMIN, DAY, GUEST, HOUR, NIGHT_TOTAL, OWNER, START, World, cancel, drafts, stay,
};

/// One entry per verb, as the release wrote it.
const GOLDEN: &str = include_str!("fixtures/verbs-8da6aff.hex");
/// Bytes before the first command of an entry: the version, the time and the number of commands.
const HEAD_BYTES: usize = 1 + 8 + 8;

/// The bytes of each golden entry, and its meaning.
fn golden() -> Vec<(Vec<u8>, Batch)> {
    let lines = GOLDEN.lines().filter(|line| !line.starts_with('#'));
    let mut entries = Vec::new();
    for (at, (line, mut verb)) in lines.zip(samples()).enumerate() {
        if let Verb::SetTaxes(taxes) = &mut verb {
            taxes.version = None;
        }
        entries.push((unhex(line.split_once(' ').unwrap().1), entry(at, verb)));
    }
    assert_eq!(entries.len(), 35);
    entries
}

fn head(commands: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    Encoding::BASE.begin_batch(START, commands, &mut bytes);
    bytes
}

fn run_legacy(world: &mut World, verb: Verb) -> Outcome {
    let batch = Batch { at_ms: world.now, commands: vec![Command::plain(verb)] };
    let stored = StoredBatch { batch, is_legacy: true };
    let mut outcomes = Vec::new();
    world.index += 1;
    world.writer.apply_stored(world.index, &stored, &mut outcomes, &mut world.events);
    outcomes.remove(0)
}

fn code(outcome: &Outcome) -> Option<Code> {
    outcome.refusal().map(|refusal| refusal.code)
}

#[test]
fn every_legacy_command_is_read() {
    for (bytes, batch) in golden() {
        assert_eq!(StoredBatch::read(&bytes).unwrap(), StoredBatch { batch, is_legacy: true });
        assert!(StoredBatch::read(&bytes[..bytes.len() - 1]).is_err());
    }
}

#[test]
fn no_pair_of_legacy_commands_is_mistaken_for_a_later_entry() {
    let golden = golden();
    for (first_bytes, first) in &golden {
        for (second_bytes, second) in &golden {
            let mut bytes = head(2);
            bytes.extend_from_slice(&first_bytes[HEAD_BYTES..]);
            bytes.extend_from_slice(&second_bytes[HEAD_BYTES..]);
            let commands = vec![first.commands[0].clone(), second.commands[0].clone()];
            let batch = Batch { at_ms: START, commands };
            assert_eq!(StoredBatch::read(&bytes).unwrap(), StoredBatch { batch, is_legacy: true });
        }
    }
}

#[test]
fn a_later_entry_is_never_taken_for_a_legacy_entry() {
    for (at, verb) in samples().into_iter().enumerate() {
        let batch = entry(at, verb);
        let bytes = Encoding::BASE.write(&batch);
        assert_eq!(StoredBatch::read(&bytes).unwrap(), StoredBatch { batch, is_legacy: false });
    }
}

#[test]
fn legacy_taxes_that_are_valid_in_both_layouts_keep_their_meaning() {
    let mut bytes = head(1);
    bytes.extend(unhex("00160000000200000001000000000000000000000000000000"));
    // The whole country, from night 0x5200, without a service charge and with 7 % VAT.
    bytes.extend(unhex("00000000005201000001bc020000"));
    assert!(Encoding::read(&bytes).is_ok());
    let taxes = SetTaxes {
        principal: ADMIN,
        version: None,
        scope: Scope::Country,
        from: Night(0x5200),
        rates: Rates { service_bp: Some(0), vat_bp: Some(700), fee_bp: None, vat_on: None },
    };
    let batch = Batch { at_ms: START, commands: vec![Command::plain(Verb::SetTaxes(taxes))] };
    assert_eq!(StoredBatch::read(&bytes).unwrap(), StoredBatch { batch, is_legacy: true });
}

#[test]
fn a_legacy_hold_keeps_its_lines_and_has_the_earlier_form() {
    let (mut world, product) = World::open(5);
    let mut hold = world.wish(product, stay(5, 1), 1);
    hold.lines.push(hold.lines[0].clone());
    let outcome = run_legacy(&mut world, Verb::Hold(hold));
    let Outcome::Held { terms, .. } = &outcome else { panic!("{outcome:?}") };
    assert_eq!(terms.lines.len(), 2);
    assert!(!terms.is_later_form());
}

#[test]
fn a_legacy_hold_frees_its_reference_when_it_ends() {
    let (mut world, product) = World::open(5);
    let named = |world: &mut World| Hold {
        client_reference: Some("trip".to_owned()),
        ..world.wish(product, stay(5, 1), 1)
    };
    let first = named(&mut world);
    let second = named(&mut world);
    let release = Release { hold: first.id, principal: GUEST };
    assert_eq!(code(&run_legacy(&mut world, Verb::Hold(first))), None);
    let refused = run_legacy(&mut world, Verb::Hold(second.clone()));
    assert_eq!(code(&refused), Some(Code::ReferenceDuplicate));
    assert_eq!(code(&run_legacy(&mut world, Verb::Release(release))), None);
    assert_eq!(code(&run_legacy(&mut world, Verb::Hold(second))), None);
}

#[test]
fn only_a_legacy_entry_changes_the_currency_of_a_hotel_with_prices() {
    let (mut world, product) = World::open(5);
    let change = |currency| {
        let draft = HotelDraft { currency, ..drafts::hotel() };
        Verb::ChangeHotel(ChangeHotel {
            hotel: product.hotel,
            principal: OWNER,
            version: None,
            draft,
        })
    };
    assert_eq!(code(&run_legacy(&mut world, change(Currency(*b"USD")))), None);
    assert_eq!(code(&world.run(change(Currency::THB))), Some(Code::HotelCurrencyLocked));
}

#[test]
fn a_legacy_cancellation_is_late_a_millisecond_after_the_deadline() {
    let (mut world, product) = World::open(5);
    let booking = world.book(product, stay(5, 1), 1);
    // 18:00 in Bangkok, two days before check-in.
    world.now = START + (3 * DAY + 8 * HOUR + 1);
    run_legacy(&mut world, cancel(booking));
    let status = world.reader.booking(booking).unwrap().status;
    let Status::Cancelled(settlement) = status else { panic!("{status:?}") };
    assert_eq!(settlement.fee, Amount(NIGHT_TOTAL / 2));
}

#[test]
fn a_legacy_no_show_costs_the_first_night_of_a_plan_without_tiers() {
    let (mut world, product) = World::open(5);
    let draft = RatePlanDraft { policy: Policy::default().into(), ..drafts::rate_plan() };
    let change =
        ChangeRatePlan { rate_plan: product.rate_plan, principal: OWNER, version: None, draft };
    assert_eq!(code(&world.run(Verb::ChangeRatePlan(change))), None);
    let booking = world.book(product, stay(0, 2), 1);
    run_legacy(&mut world, Verb::NoShow(NoShow { booking, principal: OWNER, version: None }));
    let status = world.reader.booking(booking).unwrap().status;
    let Status::NoShow(settlement) = status else { panic!("{status:?}") };
    assert_eq!(settlement.fee, Amount(NIGHT_TOTAL));
}
