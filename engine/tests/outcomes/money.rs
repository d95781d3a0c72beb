//! Taxes, and how plan and party determine the price.

use std::collections::BTreeSet;

use holdfast_engine::ari::{Change, Line, LineOutcome, LineRefusal, Target};
use holdfast_engine::calendar::Span;
use holdfast_engine::catalogue::{
    Adjustment, AgeBand, AgeBands, ChildCharge, Derivation, HotelDraft, Occupancies, Occupancy,
    OccupancyPrice, RatePlanDraft, RoomTypeDraft,
};
use holdfast_engine::command::{
    AddRatePlan, AddRoomType, ChangeHotel, ChangeRatePlan, HoldLine, SetTaxes,
};
use holdfast_engine::explain::ExplainRequest;
use holdfast_engine::ids::{RatePlanId, RatePlanIx, RoomTypeId};
use holdfast_engine::limits::{DERIVED_PLANS_MAX, TAX_ENTRIES_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::party::Party;
use holdfast_engine::quote::RoomQuote;
use holdfast_engine::quote::tax::{Rates, Scope, VatOn};
use holdfast_engine::rates::{Dated, OccupancyPrices};
use holdfast_engine::refusal::{Layer, Reason};
use holdfast_engine::search::{Area, Filters, Query, Sort};
use holdfast_engine::stay::{RoomRequest, quote_room};
use holdfast_engine::{Blocker, Code, Event, Night, Outcome, Principal, Verb};

use super::{Is, Is::*, play};
use crate::world::{ADMIN, GUEST, OWNER, Product, World, drafts, hold_line, line, night, stay};

pub fn tables() -> BTreeSet<&'static str> {
    taxes().into_iter().chain(derivations()).collect()
}

fn set(principal: Principal, scope: Scope, from: Night, rates: Rates) -> Verb {
    set_at(None, principal, scope, from, rates)
}

fn set_at(
    version: Option<u32>,
    principal: Principal,
    scope: Scope,
    from: Night,
    rates: Rates,
) -> Verb {
    Verb::SetTaxes(SetTaxes { principal, version, scope, from, rates })
}

fn fee(share: u16) -> Rates {
    Rates { fee_bp: Some(share), ..Rates::default() }
}

fn taxes() -> BTreeSet<&'static str> {
    let mut world = World::new();
    let phuket = Scope::Province(83);
    let by = |principal, scope, rates| (0, set(principal, scope, night(3), rates));
    let wrong = [
        by(GUEST, Scope::Province(9), fee(1)),
        by(ADMIN, Scope::Province(97), fee(1)),
        by(ADMIN, phuket, Rates::default()),
        by(ADMIN, phuket, fee(301)),
        by(ADMIN, phuket, Rates { service_bp: Some(3_001), ..fee(1) }),
        by(ADMIN, phuket, Rates { vat_bp: Some(3_001), ..fee(1) }),
        by(ADMIN, phuket, Rates { vat_on: Some(VatOn(8)), ..fee(1) }),
    ];
    let answered = |(after, verb): (u64, Verb), answer: Is| (after, verb, answer);
    let mut rows: Vec<_> =
        wrong.into_iter().map(|row| answered(row, No(Code::Malformed))).collect();
    rows.extend([
        answered(by(GUEST, phuket, fee(100)), No(Code::NotFound)),
        answered(by(OWNER, phuket, fee(100)), No(Code::NotFound)),
        answered(by(ADMIN, phuket, fee(300)), Taxes(2)),
        answered(by(ADMIN, phuket, fee(300)), Taxes(2)),
        answered(by(ADMIN, Scope::Country, fee(0)), Taxes(3)),
        answered(by(ADMIN, phuket, fee(300)), Taxes(4)),
        // Two admins have read the same table. The second one is told that it has changed.
        (0, set_at(Some(4), ADMIN, phuket, night(3), fee(200)), Taxes(5)),
        (0, set_at(Some(4), ADMIN, phuket, night(3), fee(100)), No(Code::VersionMismatch)),
        (0, set_at(Some(5), ADMIN, phuket, night(3), fee(200)), Taxes(5)),
        (0, set_at(Some(5), GUEST, phuket, night(3), fee(100)), No(Code::NotFound)),
    ]);
    let mut met = play(&mut world, rows);
    for at in 4..TAX_ENTRIES_MAX as u16 {
        let outcome = world.run(set(ADMIN, phuket, Night(at), fee(1)));
        assert!(matches!(outcome, Outcome::Taxes(_)), "{outcome:?}");
    }
    met.extend(play(
        &mut world,
        vec![(0, set(ADMIN, phuket, night(1), fee(2)), No(Code::CapacityReached))],
    ));
    met
}

#[test]
fn taxes_are_written_by_admins_within_bounds() {
    taxes();
}

#[test]
fn an_inconsistent_quote_is_recomputed() {
    let (mut world, product) = World::open(9);
    let hotel = world.reader.hotel(product.hotel).unwrap();
    let plan = world.reader.rate_plan(product.rate_plan).unwrap();
    let line = hold_line(product, 1);
    let (version, quote) =
        quote_room(&world.reader, &hotel, &plan, RoomRequest::of(stay(3, 1), &line)).unwrap();
    let spoil: [fn(&mut RoomQuote); 4] = [
        |quote| quote.total = Amount(1),
        |quote| (quote.room, quote.total) = (Amount(-117_700), Amount(-100_000)),
        |quote| (quote.vat, quote.total) = (Amount::MAX, Amount::MIN),
        |quote| quote.nightly.change(|full| full.prices = vec![Amount(100_000); 2].into()),
    ];
    for spoil in spoil {
        let mut spoilt = quote.clone();
        spoil(&mut spoilt);
        let mut wish = world.wish(product, stay(3, 1), 1);
        wish.lines[0].quote = Some((version, spoilt));
        let outcome = world.run(Verb::Hold(wish));
        let Outcome::Held { terms, .. } = outcome else { panic!("{outcome:?}") };
        assert_eq!(terms.lines[0].quote, quote);
    }
}

#[test]
fn a_quote_by_an_older_tax_table_is_recomputed() {
    let (mut world, product) = World::open(9);
    let hotel = world.reader.hotel(product.hotel).unwrap();
    let plan = world.reader.rate_plan(product.rate_plan).unwrap();
    let line = hold_line(product, 1);
    let asked = RoomRequest::of(stay(3, 1), &line);
    let quote = quote_room(&world.reader, &hotel, &plan, asked).unwrap();
    assert_eq!((quote.0.taxes, quote.1.total), (1, Amount(117_700)));
    let before = world.hold(product, stay(3, 1), 1);
    // Three percent in the hotel's province, from the check-in date on.
    world.run(set(ADMIN, Scope::Province(10), night(3), fee(300)));
    let mut wish = world.wish(product, stay(3, 1), 1);
    wish.expected_total = Some(Amount(117_700));
    wish.lines[0].quote = Some(quote);
    match world.run(Verb::Hold(wish.clone())) {
        Outcome::Refused(refusal) => {
            assert_eq!((refusal.code, refusal.total), (Code::PriceChanged, Some(Amount(120_700))));
        }
        other => panic!("{other:?}"),
    }
    wish.expected_total = Some(Amount(120_700));
    match world.run(Verb::Hold(wish)) {
        Outcome::Held { terms, .. } => {
            assert_eq!((terms.tax_version, terms.lines[0].quote.fee), (2, Amount(3_000)));
        }
        other => panic!("{other:?}"),
    }
    // Earlier nights are taxed as before, and so is the existing hold.
    let line = hold_line(product, 1);
    let asked = RoomRequest::of(stay(2, 1), &line);
    let (_, quote) = quote_room(&world.reader, &hotel, &plan, asked).unwrap();
    assert_eq!(quote.total, Amount(117_700));
    let held = world.reader.hold(before).unwrap();
    assert_eq!((held.terms.tax_version, held.terms.total), (1, Amount(117_700)));
    let old = world.reader.taxes_at(held.terms.tax_version, &hotel, held.terms.check_in);
    assert_eq!(old.fee_bp, 0);
}

/// A hotel with a room for three adults and two children, on a plan whose price is for two.
pub fn house_with_bands() -> (World, Product) {
    let mut world = World::new();
    let hotel = world.live_hotel();
    let band = |up_to_age, charge, counts| AgeBand { up_to_age, charge, counts };
    let age_bands = AgeBands(vec![
        band(2, ChildCharge::Free, false),
        band(5, ChildCharge::Fixed(Amount(20_000)), true),
        band(11, ChildCharge::PercentBp(5_000), true),
    ]);
    let draft = HotelDraft { age_bands, ..drafts::hotel() };
    let change = ChangeHotel { hotel, principal: OWNER, version: None, draft };
    assert!(matches!(world.run(Verb::ChangeHotel(change)), Outcome::Hotel(_)));
    let draft =
        RoomTypeDraft { max_adults: 3, max_children: 2, max_occupancy: 4, ..drafts::room_type() };
    let id = RoomTypeId(world.mint());
    let add = AddRoomType { id, hotel, principal: OWNER, draft };
    let Outcome::RoomType(kind) = world.run(Verb::AddRoomType(add)) else { panic!() };
    let one =
        Occupancy { adults: 1, price: OccupancyPrice::Changed(Adjustment::PercentBp(-1_000)) };
    let occupancy =
        Occupancies { base: Some(2), prices: vec![one], extra_adult: Some(Amount(30_001)) };
    let draft = RatePlanDraft { occupancy, ..drafts::rate_plan() };
    let id = RatePlanId(world.mint());
    let add = AddRatePlan { id, room_type: kind.ix, principal: OWNER, draft };
    let Outcome::RatePlan(plan) = world.run(Verb::AddRatePlan(add)) else { panic!() };
    let product = Product { hotel, room_type: kind.ix, rate_plan: plan.ix };
    world.offer(product, 0, 59, 9, 100_000);
    (world, product)
}

fn line_for(product: Product, adults: u8, children: &[u8]) -> HoldLine {
    HoldLine { adults, children: children.to_vec(), ..hold_line(product, 1) }
}

fn room_and_extras(
    world: &World,
    line: &HoldLine,
    product: Product,
) -> Option<(Vec<Amount>, Amount)> {
    let hotel = world.reader.hotel(product.hotel)?;
    let plan = world.reader.rate_plan(product.rate_plan)?;
    let asked = RoomRequest::of(stay(3, 2), line);
    let (_, quote) = quote_room(&world.reader, &hotel, &plan, asked)?;
    Some((quote.nightly.prices().collect(), quote.extras_listed()))
}

#[test]
fn the_price_depends_on_the_adults_and_children_add_the_charge_of_their_band() {
    let (world, product) = house_with_bands();
    for (adults, children, price, extras) in [
        (1, &[][..], 90_000, 0),
        (2, &[], 100_000, 0),
        (3, &[], 130_001, 0),
        (2, &[1, 2], 100_000, 0),
        (2, &[3, 6], 100_000, 2 * (20_000 + 15_001)),
        // Twelve is above all bands, so this child counts as a third adult.
        (2, &[12, 5], 130_001, 2 * 20_000),
    ] {
        let line = line_for(product, adults, children);
        let found = room_and_extras(&world, &line, product);
        assert_eq!(
            found,
            Some((vec![Amount(price); 2], Amount(extras))),
            "{adults} and {children:?}"
        );
    }
}

#[test]
fn age_bands_decide_who_counts_towards_a_rooms_occupancy() {
    let (mut world, product) = house_with_bands();
    let mut hold = |adults, children: &[u8]| {
        let mut wish = world.wish(product, stay(3, 1), 1);
        wish.lines = vec![line_for(product, adults, children)];
        wish.principal = OWNER;
        super::kind(&world.run(Verb::Hold(wish)))
    };
    assert_eq!(hold(3, &[5]), Held);
    assert_eq!(hold(3, &[0, 1, 2, 5]), Held, "babies take no place");
    assert_eq!(hold(3, &[5, 5]), No(Code::OccupancyTooMany), "four at most");
    assert_eq!(hold(2, &[5, 5, 5]), No(Code::OccupancyTooMany), "two children at most");
    assert_eq!(hold(3, &[12]), No(Code::OccupancyTooMany), "three adults at most");
}

#[test]
fn more_adults_than_any_price_covers_are_refused_for_each_night() {
    let (mut world, product) = house_with_bands();
    let plan = world.reader.rate_plan(product.rate_plan).unwrap();
    let occupancy = Occupancies { extra_adult: None, ..plan.draft.occupancy.clone() };
    let draft = RatePlanDraft { occupancy, ..plan.draft.clone() };
    let change = ChangeRatePlan { rate_plan: plan.ix, principal: OWNER, version: None, draft };
    assert!(matches!(world.run(Verb::ChangeRatePlan(change)), Outcome::RatePlan(_)));
    let mut wish = world.wish(product, stay(3, 2), 1);
    wish.lines = vec![line_for(product, 3, &[])];
    let Outcome::Refused(refusal) = world.run(Verb::Hold(wish.clone())) else { panic!() };
    let layer = Layer::RatePlan(product.rate_plan);
    let blocked =
        [3, 4].map(|day| Blocker { reason: Reason::TooManyGuests, layer, night: night(day) });
    assert_eq!((refusal.code, refusal.blockers.as_slice()), (Code::OccupancyTooMany, &blocked[..]));
    // Explain names the same blockers, and search finds nothing.
    let hotel = product.hotel;
    let party = Party::alike(1, 3, &[]);
    let ask = ExplainRequest {
        hotel,
        stay: wish.stay,
        party: &party,
        room_type: None,
        rate_plan: None,
        promo: None,
    };
    let explained = world.reader.explain(&ask, world.now).unwrap();
    assert_eq!(explained.offerings[0].blockers, blocked);
    assert_eq!((explained.nearest.len(), total_found(&world, 3, &[])), (0, None));
}

#[test]
fn search_explain_and_calendar_price_the_party_as_a_hold_does() {
    let (mut world, product) = house_with_bands();
    for (adults, children) in [(1, &[][..]), (2, &[]), (3, &[]), (2, &[3, 6]), (2, &[12])] {
        let mut wish = world.wish(product, stay(3, 2), 1);
        wish.lines = vec![line_for(product, adults, children)];
        wish.principal = OWNER;
        let Outcome::Held { terms, .. } = world.run(Verb::Hold(wish)) else { panic!() };
        assert_eq!(total_found(&world, adults, children), Some(terms.total));
        let (hotel, stay) = (product.hotel, stay(3, 2));
        let (room_type, rate_plan, promo) = (None, None, None);
        let party = Party::alike(1, adults, children);
        let ask = ExplainRequest { hotel, stay, party: &party, room_type, rate_plan, promo };
        let nearest = world.reader.explain(&ask, world.now).unwrap().nearest;
        let same = nearest.iter().find(|one| one.stay.nights() == 2);
        assert_eq!(same.map(|one| one.total), Some(terms.total));
        if children.is_empty() {
            let span = Span { hotel, from: night(3), to: night(3), adults };
            let day = world.reader.calendar(span, world.now).unwrap()[0];
            // The price of one night. Rounding is per stay, so twice this may differ slightly.
            let one = day.price.unwrap();
            assert!(
                (one + one - terms.total).0.abs() <= 2,
                "{one} a night, {} for two",
                terms.total
            );
        }
    }
}

/// The total that a search finds for the party, on the nights of these tests.
fn total_found(world: &World, adults: u8, children: &[u8]) -> Option<Amount> {
    let query = Query {
        area: Area::Province(10),
        stay: stay(3, 2),
        now: world.now,
        party: Party::alike(1, adults, children),
        filters: Filters::default(),
        sort: Sort::Price,
        after: None,
        limit: 10,
    };
    world.reader.search(&query).items.first().map(|found| found.total)
}

fn derived(parent: RatePlanIx, by: Adjustment) -> RatePlanDraft {
    RatePlanDraft { derived_from: Some(Derivation { parent, by }), ..drafts::rate_plan() }
}

const TENTH_OFF: Adjustment = Adjustment::PercentBp(-1_000);

fn add_derived(id: u128, product: Product, parent: RatePlanIx) -> Verb {
    let draft = derived(parent, TENTH_OFF);
    let (id, room_type) = (RatePlanId(id), product.room_type);
    Verb::AddRatePlan(AddRatePlan { id, room_type, principal: OWNER, draft })
}

fn derive(rate_plan: RatePlanIx, parent: Option<RatePlanIx>) -> Verb {
    let draft = parent.map_or_else(drafts::rate_plan, |parent| derived(parent, TENTH_OFF));
    Verb::ChangeRatePlan(ChangeRatePlan { rate_plan, principal: OWNER, version: None, draft })
}

fn derivations() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(3);
    let elsewhere = world.product().rate_plan;
    let plan = RatePlanIx;
    let wild = derived(product.rate_plan, Adjustment::PercentBp(-10_001));
    let wild = AddRatePlan {
        id: RatePlanId(9),
        room_type: product.room_type,
        principal: OWNER,
        draft: wild,
    };
    let mut met = play(
        &mut world,
        vec![
            (0, Verb::AddRatePlan(wild), No(Code::Malformed)),
            (0, add_derived(1, product, plan(99)), No(Code::RatePlanParent)),
            (0, add_derived(1, product, elsewhere), No(Code::RatePlanParent)),
            (0, derive(plan(0), Some(plan(0))), No(Code::RatePlanCycle)),
            // 0 ← 2 ← 3 ← 4: the maximum depth.
            (0, add_derived(2, product, plan(0)), RatePlan),
            (0, add_derived(3, product, plan(2)), RatePlan),
            (0, add_derived(4, product, plan(3)), RatePlan),
            (0, add_derived(5, product, plan(4)), No(Code::RatePlanTooDeep)),
            (0, derive(plan(0), Some(plan(4))), No(Code::RatePlanCycle)),
            (0, derive(plan(2), Some(plan(3))), No(Code::RatePlanCycle)),
            // The plans that derive from a plan count towards the depth too.
            (0, add_derived(6, product, plan(0)), RatePlan),
            (0, derive(plan(2), Some(plan(5))), No(Code::RatePlanTooDeep)),
            (0, derive(plan(3), Some(plan(5))), RatePlan),
            (0, derive(plan(3), None), RatePlan),
        ],
    );
    // Now 2 and 5 derive from 0. 4 derives from 3, which no longer does.
    let rows = (0..DERIVED_PLANS_MAX as u128 - 2)
        .map(|at| (0, add_derived(100 + at, product, plan(0)), RatePlan))
        .collect();
    met.extend(play(&mut world, rows));
    let one_more = vec![
        (0, add_derived(200, product, plan(2)), No(Code::ShareReached)),
        (0, derive(plan(3), Some(plan(5))), No(Code::ShareReached)),
        (0, derive(plan(5), Some(plan(2))), RatePlan),
    ];
    met.extend(play(&mut world, one_more));
    met
}

#[test]
fn derivations_are_refused_by_parent_cycle_depth_and_number() {
    derivations();
}

fn price_on(world: &World, plan: RatePlanIx, day: u16) -> Option<Amount> {
    world.reader.rates(plan, night(day), night(day)).first().and_then(|found| found.1.price())
}

#[test]
fn a_price_is_rounded_at_each_level_and_reaches_every_level_at_once() {
    let (mut world, product) = World::open(3);
    let base = product.rate_plan;
    let third = Adjustment::PercentBp(-3_333);
    for (id, parent, by) in [
        (1, base, third),
        (2, RatePlanIx(1), third),
        (3, RatePlanIx(2), Adjustment::Absolute(Amount(-150))),
    ] {
        let draft = derived(parent, by);
        let add = AddRatePlan {
            id: RatePlanId(id),
            room_type: product.room_type,
            principal: OWNER,
            draft,
        };
        assert!(matches!(world.run(Verb::AddRatePlan(add)), Outcome::RatePlan(_)));
    }
    world.offer(product, 5, 6, 3, 1_005);
    let prices = [0, 1, 2, 3].map(|plan| price_on(&world, RatePlanIx(plan), 5));
    // 1,005 × 0.6667 = 670.03; 670 × 0.6667 = 446.689.
    assert_eq!(
        prices,
        [Some(Amount(1_005)), Some(Amount(670)), Some(Amount(447)), Some(Amount(297))]
    );
    assert_eq!(
        price_on(&world, RatePlanIx(1), 7),
        Some(Amount(66_670)),
        "other nights keep theirs"
    );
    // A derived price below zero is no price: nothing is sold until the parent's price rises.
    world.offer(product, 5, 5, 3, 300);
    assert_eq!(price_on(&world, RatePlanIx(3), 5), None);
    world.offer(product, 5, 5, 3, 100_000);
    assert_eq!(price_on(&world, RatePlanIx(3), 5), Some(Amount(44_449 - 150)));
}

#[test]
fn a_derived_plan_takes_no_prices_but_keeps_its_own_restrictions() {
    let (mut world, product) = World::open(3);
    assert_eq!(super::kind(&world.run(add_derived(1, product, product.rate_plan))), RatePlan);
    let mine = Product { rate_plan: RatePlanIx(1), ..product };
    let price = Change { price: Some(Amount(1)), ..Change::default() };
    let pairs = OccupancyPrices::new([(1, Amount(5))]);
    let occupancy = Change { occupancy: pairs, ..Change::default() };
    let longer = Change { min_stay_arrival: Some(3), ..Change::default() };
    let line = |change| line(mine, 4, 4, change);
    let refused = LineOutcome::Rejected(LineRefusal::DerivedPrice);
    let outcomes = world.allot(&[line(price), line(occupancy), line(longer)]);
    assert_eq!(outcomes, [refused, refused, LineOutcome::Applied]);
    let word = |plan| world.reader.rates(plan, night(4), night(4))[0].1;
    assert_eq!(word(RatePlanIx(1)).min_stay_arrival(), Dated::Set(3));
    assert_eq!(word(RatePlanIx(0)).min_stay_arrival(), Dated::Unset);
    // A plan that no longer derives keeps its prices, and accepts new ones.
    assert_eq!(super::kind(&world.run(derive(RatePlanIx(1), None))), RatePlan);
    assert_eq!(price_on(&world, RatePlanIx(1), 4), Some(Amount(90_000)));
    assert_eq!(world.allot(&[line(price)]), [LineOutcome::Applied]);
}

#[test]
fn a_quote_of_a_derived_plan_is_recomputed_after_its_parents_price_changed() {
    let (mut world, product) = World::open(3);
    assert_eq!(super::kind(&world.run(add_derived(1, product, product.rate_plan))), RatePlan);
    let mine = Product { rate_plan: RatePlanIx(1), ..product };
    let hotel = world.reader.hotel(product.hotel).unwrap();
    let plan = world.reader.rate_plan(RatePlanIx(1)).unwrap();
    let mut wish = world.wish(mine, stay(3, 1), 1);
    let asked = RoomRequest::of(stay(3, 1), &wish.lines[0]);
    let quote = quote_room(&world.reader, &hotel, &plan, asked).unwrap();
    assert_eq!(quote.1.total, Amount(105_930), "900.00 with service and VAT");
    wish.expected_total = Some(quote.1.total);
    wish.lines[0].quote = Some(quote);
    world.offer(product, 3, 3, 3, 110_000);
    let Outcome::Refused(refusal) = world.run(Verb::Hold(wish)) else { panic!() };
    assert_eq!((refusal.code, refusal.total), (Code::PriceChanged, Some(Amount(116_523))));
}

#[test]
fn what_a_line_writes_is_counted_in_every_calendar_that_it_changes() {
    let (mut world, product) = World::open(3);
    let plan = RatePlanIx;
    for (id, parent) in [(101, 0), (102, 1), (103, 0)] {
        world.run(add_derived(id, product, plan(parent)));
    }
    world.room_type(product.hotel);
    let price = Change { price: Some(Amount(7)), ..Change::default() };
    let rule = Change { min_stay_arrival: Some(2), ..Change::default() };
    let closed = Change { closed: Some(true), ..Change::default() };
    let whole = Line {
        target: Target::Hotel(product.hotel),
        rate_plan: None,
        ..line(product, 3, 4, closed)
    };
    let lines =
        [line(product, 3, 7, price), line(product, 3, 7, rule), whole, line(product, 5, 9, closed)];
    for (line, calendars) in lines.into_iter().zip([4, 1, 2, 1]) {
        let counted = world.reader.nights_written(&line);
        world.take_events();
        assert_eq!(world.allot(&[line]), [LineOutcome::Applied]);
        let changed = world.take_events().into_iter().filter_map(|event| match event {
            Event::AriChanged { from, to, .. } => Some(u32::from(to.0 - from.0) + 1),
            _ => None,
        });
        let nights: Vec<u32> = changed.collect();
        assert_eq!((nights.len(), nights.iter().sum()), (calendars, counted), "{line:?}");
    }
}
