//! What a stay keeps from the time when it was made; and that the order of rooms, lines and ages
//! does not matter.

use std::sync::Arc;

use holdfast_engine::ari::Change;
use holdfast_engine::booking::{Booking, fees};
use holdfast_engine::catalogue::{
    AgeBand, AgeBands, ChildCharge, HotelDraft, Penalty, Policy, RatePlanDraft, TaxProfile, Tier,
};
use holdfast_engine::command::{ChangeHotel, ChangeRatePlan, Hold, HoldLine, SetTaxes};
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::money::Amount;
use holdfast_engine::quote::tax::{Rates, Scope};
use holdfast_engine::stay::{Stay, StayRequest};
use holdfast_engine::zone::Zone;
use holdfast_engine::{Night, Outcome, Verb};

use crate::world::changes::{change, changed, rooms, to};
use crate::world::{
    ADMIN, DAY, HOUR, NIGHT_TOTAL, OWNER, Product, START, World, cancel, drafts, hold_line, line,
    night, stay,
};

fn change_hotel(world: &mut World, product: Product, draft: HotelDraft) {
    let change = ChangeHotel { hotel: product.hotel, principal: OWNER, version: None, draft };
    let outcome = world.run(Verb::ChangeHotel(change));
    assert!(matches!(outcome, Outcome::Hotel(_)), "{outcome:?}");
}

fn change_plan(world: &mut World, product: Product, draft: RatePlanDraft) {
    let rate_plan = product.rate_plan;
    let change = ChangeRatePlan { rate_plan, principal: OWNER, version: None, draft };
    let outcome = world.run(Verb::ChangeRatePlan(change));
    assert!(matches!(outcome, Outcome::RatePlan(_)), "{outcome:?}");
}

fn set_taxes(world: &mut World, scope: Scope, from: Night, rates: Rates) {
    let verb = SetTaxes { principal: ADMIN, version: None, scope, from, rates };
    world.run(Verb::SetTaxes(verb));
}

fn set_vat(world: &mut World, from: u16, vat_bp: u16) {
    let rates = Rates { vat_bp: Some(vat_bp), ..Rates::default() };
    let scope = Scope::Country;
    set_taxes(world, scope, night(from), rates);
}

fn held(world: &mut World, product: Product, stay: Stay, lines: Vec<HoldLine>) -> Arc<Terms> {
    let wish = Hold { lines, ..world.wish(product, stay, 1) };
    match world.run(Verb::Hold(wish)) {
        Outcome::Held { terms, .. } => terms,
        other => panic!("{other:?}"),
    }
}

fn confirm(world: &mut World, hold: HoldId) -> BookingId {
    let confirm = world.confirmation(hold);
    match world.run(Verb::Confirm(confirm)) {
        Outcome::Booked(booking) => booking.id,
        other => panic!("{other:?}"),
    }
}

fn booked(world: &mut World, product: Product, stay: Stay, lines: Vec<HoldLine>) -> BookingId {
    let hold = held(world, product, stay, lines).id;
    confirm(world, hold)
}

/// Sets the price of every night from now on.
fn price(world: &mut World, product: Product, price: i64) {
    world.allot(&[line(
        product,
        0,
        30,
        Change { price: Some(Amount(price)), ..Change::default() },
    )]);
}

fn family(product: Product, children: &[u8]) -> HoldLine {
    HoldLine { adults: 1, children: children.to_vec(), ..hold_line(product, 1) }
}

/// A hotel that takes two children of any age.
fn open_for_families(rooms: u16) -> (World, Product) {
    let (mut world, product) = World::open(rooms);
    let band = AgeBand { up_to_age: 17, charge: ChildCharge::Free, counts: false };
    let age_bands = AgeBands(vec![band]);
    change_hotel(&mut world, product, HotelDraft { age_bands, ..drafts::hotel() });
    (world, product)
}

#[test]
fn a_change_that_names_the_ages_in_another_order_keeps_every_price() {
    let (mut world, product) = open_for_families(9);
    for (had, said) in [([5, 8], [8, 5]), ([8, 5], [5, 8]), ([3, 3], [3, 3])] {
        price(&mut world, product, 100_000);
        let booking = booked(&mut world, product, stay(5, 2), vec![family(product, &had)]);
        price(&mut world, product, 300_000);
        let same = changed(&mut world, change(booking, rooms(vec![family(product, &said)])));
        assert_eq!(same.terms.total, Amount(2 * NIGHT_TOTAL), "{had:?} as {said:?}");
        assert_eq!(same.terms.lines[0].children, [said[0].min(said[1]), said[0].max(said[1])]);
        world.run(cancel(booking));
    }
    // Two children of the same age are another party.
    price(&mut world, product, 100_000);
    let booking = booked(&mut world, product, stay(5, 2), vec![family(product, &[5, 8])]);
    price(&mut world, product, 300_000);
    let other = changed(&mut world, change(booking, rooms(vec![family(product, &[5, 5])])));
    assert_eq!(other.terms.total, Amount(6 * NIGHT_TOTAL));
}

#[test]
fn the_order_of_lines_and_how_rooms_are_split_into_them_does_not_matter() {
    let (mut world, product) = open_for_families(9);
    let policy = Policy {
        tiers: vec![Tier {
            until_days: 0,
            until_minute: 0,
            penalty: Penalty::Fixed(Amount(10_000)),
        }],
    };
    let draft = RatePlanDraft { policy: policy.into(), ..drafts::rate_plan() };
    change_plan(&mut world, product, draft);
    let one = |ages: &[u8]| family(product, ages);
    let two = HoldLine { quantity: 2, ..one(&[8, 5]) };
    let alone = hold_line(product, 1);
    let mut seen = Vec::new();
    for lines in [
        vec![two.clone(), alone.clone()],
        vec![alone.clone(), two.clone()],
        vec![one(&[5, 8]), alone.clone(), one(&[8, 5])],
    ] {
        price(&mut world, product, 100_000);
        let terms = held(&mut world, product, stay(5, 2), lines.clone());
        let mut found: Vec<_> =
            terms.lines.iter().map(|line| (line.adults, line.quantity)).collect();
        found.sort_unstable();
        assert_eq!(found, [(1, 2), (2, 1)], "rooms that are alike are one line");
        let booking = confirm(&mut world, terms.id);
        price(&mut world, product, 300_000);
        let back: Vec<_> = lines.iter().rev().cloned().collect();
        let longer = StayRequest { lines: Some(back), ..to(5, 8) };
        let longer = changed(&mut world, change(booking, longer));
        let Outcome::Cancelled(ended) = world.run(cancel(booking)) else { panic!() };
        seen.push((terms.total, longer.terms.total, longer.terms.deposit_due(), ended.status));
    }
    let settled = |at: usize| match seen[at].3 {
        holdfast_engine::booking::Status::Cancelled(end) => (end.fee, end.refund, end.owed),
        other => panic!("{other:?}"),
    };
    assert_eq!(seen[0].0, Amount(6 * NIGHT_TOTAL));
    assert_eq!(seen[0].1, Amount((6 + 9) * NIGHT_TOTAL));
    assert_eq!(
        settled(0).0,
        Amount(20_000),
        "a fixed fee applies once per line of identical rooms"
    );
    for at in 1..3 {
        assert_eq!((seen[at].0, seen[at].1, seen[at].2), (seen[0].0, seen[0].1, seen[0].2));
        assert_eq!(settled(at), settled(0));
    }
}

#[test]
fn kept_nights_keep_their_taxes_and_new_ones_have_todays() {
    let (mut world, product) = World::open(9);
    let booking = world.book(product, stay(5, 2), 1);
    let none = TaxProfile { service_charge: false, vat: false };
    change_hotel(&mut world, product, HotelDraft { tax_profile: none, ..drafts::hotel() });
    let longer = changed(&mut world, change(booking, to(4, 8)));
    let quote = &longer.terms.lines[0].quote;
    assert_eq!(quote.nightly_total(), [100_000, NIGHT_TOTAL, NIGHT_TOTAL, 100_000].map(Amount));
    assert_eq!(
        (longer.terms.total, quote.room),
        (Amount(2 * NIGHT_TOTAL + 200_000), Amount(400_000))
    );
    assert_eq!((quote.service, quote.vat), (Amount(20_000), Amount(15_400)));
    assert_eq!(longer.terms.nightly_total(), quote.nightly_total());
    // The nights keep their tax rates through every later change.
    change_hotel(&mut world, product, drafts::hotel());
    let moved = changed(&mut world, change(booking, to(6, 9)));
    let quote = &moved.terms.lines[0].quote;
    assert_eq!(quote.nightly_total(), [NIGHT_TOTAL, 100_000, NIGHT_TOTAL].map(Amount));
    // A second room is new, with all its nights.
    let two = changed(&mut world, change(booking, rooms(vec![hold_line(product, 2)])));
    assert_eq!(two.terms.total, Amount(2 * NIGHT_TOTAL + 100_000 + 3 * NIGHT_TOTAL));
    // If all nights that are left have the same rates, the stay is like any other.
    let one = changed(&mut world, change(booking, to(6, 7)));
    assert_eq!(one.terms.total, Amount(2 * NIGHT_TOTAL));
    assert_eq!(one.terms.lines.len(), 1, "both rooms are alike again");
    assert!(one.terms.lines[0].quote.nightly.runs().is_empty());
}

#[test]
fn kept_nights_are_taxed_by_their_original_province_and_check_in() {
    let (mut world, product) = World::open(9);
    let fee = Rates { fee_bp: Some(100), ..Rates::default() };
    let (scope, from) = (Scope::Province(83), night(0));
    set_taxes(&mut world, scope, from, fee);
    set_vat(&mut world, 6, 1_000);
    // Check-in the day before VAT rises.
    let booking = world.book(product, stay(5, 2), 1);
    change_hotel(&mut world, product, HotelDraft { province: 83, ..drafts::hotel() });
    let later = changed(&mut world, change(booking, to(6, 8)));
    // The kept night has 7 % in Bangkok; the new one has 10 % and the fee of Phuket.
    assert_eq!(later.terms.lines[0].quote.nightly_total(), [NIGHT_TOTAL, 122_000].map(Amount));
    let back = changed(&mut world, change(booking, to(5, 7)));
    assert_eq!(back.terms.lines[0].quote.nightly_total(), [118_700, NIGHT_TOTAL].map(Amount));
}

#[test]
fn golden_three_nights_that_are_taxed_alike_are_still_rounded_as_one_stay() {
    let (mut world, product) = World::open(9);
    world.offer(product, 0, 30, 9, 123_456);
    let booking = world.book(product, stay(5, 2), 1);
    let longer = changed(&mut world, change(booking, to(5, 8)));
    assert_eq!(longer.terms.total, Amount(435_923));
    assert!(longer.terms.lines[0].quote.nightly.runs().is_empty());
}

#[test]
fn an_accepted_party_stays_accepted_when_age_bands_change() {
    for wanted in [to(5, 8), to(4, 7)] {
        let (mut world, product) = open_for_families(9);
        let line = HoldLine { adults: 2, ..family(product, &[9, 12]) };
        let booking = booked(&mut world, product, stay(5, 2), vec![line.clone()]);
        let band = AgeBand { up_to_age: 5, charge: ChildCharge::Fixed(Amount(1)), counts: true };
        let age_bands = AgeBands(vec![band]);
        change_hotel(&mut world, product, HotelDraft { age_bands, ..drafts::hotel() });
        let longer = changed(&mut world, change(booking, wanted));
        assert_eq!(longer.terms.total, Amount(3 * NIGHT_TOTAL));
        // Another room does not take four adults.
        let more = change(booking, rooms(vec![HoldLine { quantity: 2, ..line }]));
        let refused = world.run(Verb::Modify(more));
        let code = refused.refusal().map(|refusal| refusal.code.name());
        assert_eq!(code, Some("occupancy.too_many"));
    }
}

#[test]
fn promised_deadlines_stay_when_the_hotels_zone_changes() {
    let (mut world, product) = World::open(9);
    let id = world.book(product, stay(5, 2), 1);
    let booking = world.reader.booking(id).unwrap();
    let basis = booking.terms.basis.as_ref().unwrap();
    assert_eq!((basis.zone.as_str(), basis.province), ("Asia/Bangkok", 10));
    // Free until 18:00 two days before, in Bangkok, where the world begins at 10:00.
    let free_until = START + 3 * DAY + 8 * HOUR;
    assert_eq!(booking.terms.lines[0].deadlines, [free_until, free_until + DAY]);
    let (bangkok, corrected) =
        (Zone::find("Asia/Bangkok").unwrap(), Zone::find("Europe/Moscow").unwrap());
    let mut hotel = world.reader.hotel(product.hotel).unwrap().as_ref().clone();
    hotel.zone = corrected.clone();
    assert_eq!(booking.terms.zone(&hotel).name(), "Asia/Bangkok");
    for zone in [&bangkok, &corrected] {
        let fees = [free_until, free_until + 999, free_until + 1_000]
            .map(|at| fees::cancelling(&booking, at, zone));
        assert_eq!(fees, [0, 0, NIGHT_TOTAL].map(Amount));
    }
    // Bookings from before deadlines were stored use the zone that is passed in.
    let mut terms = booking.terms.as_ref().clone();
    terms.lines[0].deadlines.clear();
    let before = Booking { terms: terms.into(), ..booking.as_ref().clone() };
    let four_hours_later = free_until + 4 * HOUR;
    assert_eq!(fees::cancelling(&before, four_hours_later, &corrected), Amount::ZERO);
    assert_eq!(fees::cancelling(&before, four_hours_later, &bangkok), Amount(NIGHT_TOTAL));
}

#[test]
fn deadlines_change_only_with_the_arrival() {
    let (mut world, product) = World::open(9);
    let booking = world.book(product, stay(5, 2), 1);
    let free_until = START + 3 * DAY + 8 * HOUR;
    let policy = Policy { tiers: Vec::new() };
    change_plan(
        &mut world,
        product,
        RatePlanDraft { policy: policy.into(), ..drafts::rate_plan() },
    );
    let longer = changed(&mut world, change(booking, to(5, 9)));
    assert_eq!(longer.terms.lines[0].deadlines, [free_until, free_until + DAY]);
    let moved = changed(&mut world, change(booking, to(6, 9)));
    assert_eq!(moved.terms.lines[0].deadlines, [free_until + DAY, free_until + 2 * DAY]);
}
