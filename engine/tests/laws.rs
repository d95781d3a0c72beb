//! The laws of changing a booking, and the quota on unpaid rooms, checked on random sequences.
//!
//! The checks are written from the laws and not from the engine's code. Each step is compared with
//! the test's own record of the catalogue and of what was sold. Where the laws allow several
//! results, only their bounds are checked.

mod acceptance;
mod changes;
mod desk;
mod findings;
mod hotel;
mod invariants;
mod record;
mod requests;
mod rng;
mod run;
mod sales;

use findings::{Findings, Law};
use run::{History, Run};

const SEEDS: u64 = 80;

#[test]
fn every_law_holds_after_every_step() {
    let mut findings = Findings::default();
    for seed in 0..SEEDS {
        let history = if seed % 4 == 3 { History::Upgraded } else { History::NewRules };
        Run::play(seed, history, &mut findings);
    }
    let report = findings.report();
    assert!(report.is_empty(), "{report}");
    let rare = findings.rarely_checked();
    assert!(rare.is_empty(), "too few steps exercise {rare:?}");
}

#[test]
fn the_same_checks_find_the_wrong_results_of_the_old_rules() {
    let mut findings = Findings::default();
    for seed in 0..SEEDS / 2 {
        Run::play(seed, History::OldRules, &mut findings);
    }
    let wrong_results = [
        (Law::SmallerParty, "one guest less costs more"),
        (Law::ConditionsStay, "one guest less loses the policy"),
        (Law::HotelKeepsDiscount, "the hotel takes a night away, and the discount with it"),
        (Law::HotelMove, "the guest pays for the hotel's move"),
        (Law::GivingUp, "a non-refundable room is dropped for nothing"),
        (Law::NumbersStay, "a guest ends up in another guest's room"),
        (Law::Undo, "a forgiven no-show makes the stay free"),
        (Law::MoveInHouse, "a guest in house cannot move"),
        (Law::WalkIn, "the running night is not sold after midnight"),
        (Law::LateDesk, "a forgotten arrival cannot be closed"),
        (Law::OpenMoneyStays, "a debt is archived"),
        (Law::QuotaOfChanges, "a change takes any number of rooms"),
        (Law::QuotaOfOffers, "offers from the waitlist exceed the quota"),
    ];
    let missed: Vec<_> = wrong_results.iter().filter(|row| !findings.is_broken(row.0)).collect();
    assert!(missed.is_empty(), "not found: {missed:?}");
    for law in [Law::Sale, Law::RoomCount, Law::Ledger, Law::Codec, Law::Verifier] {
        assert!(!findings.is_broken(law), "the old rules kept {law:?}:\n{}", findings.report());
    }
}
