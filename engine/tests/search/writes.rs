//! Searches between writes: each finds the state as the last write left it.
//!
//! The same few stays are searched after every write, so that whatever a search has noted for the
//! next one is there when a write makes it wrong.

use holdfast_engine::block::{BlockDraft, BlockLine};
use holdfast_engine::catalogue::{
    Adjustment, AgeBand, AgeBands, ChildCharge, Occupancies, Occupancy, OccupancyPrice,
    RoomTypeDraft, StayRules,
};
use holdfast_engine::command::{
    AddBlock, ChangeRatePlan, ChangeRoomType, Release, ReleaseBlock, RemoveRatePlan,
};
use holdfast_engine::ids::{BlockId, HoldId};
use holdfast_engine::rates::OccupancyPrices;

use super::*;
use crate::world::{DAY, GUEST, MINUTE};

/// A search reads the calendars of a few hotels more than the page shows; this is more.
const HOTELS: usize = 7;
/// Nights on which writes and searches meet.
const NIGHTS: u16 = 7;

#[derive(Debug, Clone)]
enum Write {
    Change(Change),
    /// Closes or opens the whole hotel.
    Hotel(bool),
    Hold,
    Release,
    /// Holds expire, and perhaps days pass: more than the calendars have.
    Wait(u64),
    Plan(PlanDraft),
    /// A room's most adults and children.
    Room(u8, u8),
    /// Small children are free and do not count, those up to eleven pay, and older ones are adults.
    Bands(bool),
    Add,
    Remove,
    Status(bool),
}

#[derive(Debug, Clone, Copy)]
struct PlanDraft {
    inclusive: bool,
    /// Another price for two adults than for one.
    by_adults: bool,
    min_stay: Option<u8>,
    min_advance: Option<u16>,
}

fn change() -> impl Strategy<Value = Change> {
    let none = Change::default();
    prop_oneof![
        3 => (30_000i64..90_000).prop_map(move |price| Change { price: Some(Amount(price)), ..none }),
        3 => (0u16..3).prop_map(move |rooms| Change { allotment: Some(rooms), ..none }),
        1 => any::<bool>().prop_map(move |closed| Change { closed: Some(closed), ..none }),
        1 => any::<bool>().prop_map(move |no| Change { closed_to_arrival: Some(no), ..none }),
        2 => any::<bool>().prop_map(move |no| Change { closed_to_departure: Some(no), ..none }),
        1 => (0u8..4).prop_map(move |least| Change { min_stay_through: Some(least), ..none }),
        1 => (0u8..4).prop_map(move |most| Change { max_stay_arrival: Some(most), ..none }),
        1 => (0u16..9).prop_map(move |days| Change { min_advance: Some(Some(days)), ..none }),
        1 => (20_000i64..90_000).prop_map(move |price| {
            let prices = OccupancyPrices::new([(2, Amount(price))]);
            Change { occupancy: prices, ..none }
        }),
    ]
}

fn write() -> impl Strategy<Value = Write> {
    let limits = (proptest::option::of(1u8..4), proptest::option::of(0u16..6));
    let plan = (any::<bool>(), any::<bool>(), limits).prop_map(
        |(inclusive, by_adults, (min_stay, min_advance))| PlanDraft {
            inclusive,
            by_adults,
            min_stay,
            min_advance,
        },
    );
    prop_oneof![
        10 => change().prop_map(Write::Change),
        1 => any::<bool>().prop_map(Write::Hotel),
        4 => Just(Write::Hold),
        2 => Just(Write::Release),
        2 => prop_oneof![Just(20 * MINUTE), Just(DAY), Just(30 * DAY), Just(80 * DAY)].prop_map(Write::Wait),
        3 => plan.prop_map(Write::Plan),
        3 => (1u8..6, 0u8..3).prop_map(|(adults, children)| Write::Room(adults, children)),
        2 => any::<bool>().prop_map(Write::Bands),
        1 => Just(Write::Add),
        1 => Just(Write::Remove),
        1 => any::<bool>().prop_map(Write::Status),
    ]
}

/// The products and holds of the world so far.
struct Market {
    world: World,
    products: Vec<Product>,
    holds: Vec<HoldId>,
}

impl Market {
    /// A product that is sold from now on has one room on all nights.
    fn open(&mut self, product: Product, price: i64) {
        let last = HORIZON - 1;
        let change = Change { allotment: Some(1), price: Some(Amount(price)), ..Change::default() };
        let line = self.line(product, (0, last), change);
        self.world.allot(&[line]);
    }

    /// A line for nights after the world's today.
    fn line(&self, product: Product, (from, to): (u16, u16), change: Change) -> Line {
        let today = self.world.now.night();
        Line { from: today.plus(from), to: today.plus(to), ..line(product, 0, 0, change) }
    }

    /// Any outcome will do: a refused write changes nothing.
    fn write(&mut self, write: &Write, nth: usize, (from, nights): (u16, u16)) {
        let product = self.products[nth % self.products.len()];
        let to = from + nights - 1;
        match write {
            Write::Change(change) => {
                let line = self.line(product, (from, to), *change);
                self.world.allot(&[line]);
            }
            Write::Hotel(closed) => {
                let change = Change { closed: Some(*closed), ..Change::default() };
                let target = Target::Hotel(product.hotel);
                let line = self.line(product, (from, to), change);
                self.world.allot(&[Line { target, rate_plan: None, ..line }]);
            }
            Write::Hold => {
                let today = self.world.now.night();
                let stay =
                    Stay { check_in: today.plus(from), check_out: today.plus(from + nights) };
                let wish = self.world.wish(product, stay, 1);
                self.holds.push(wish.id);
                self.world.run(Verb::Hold(wish));
            }
            Write::Release => {
                if let Some(hold) = self.holds.pop() {
                    self.world.run(Verb::Release(Release { hold, principal: GUEST }));
                }
            }
            Write::Wait(ms) => {
                self.world.now = self.world.now.saturating_add(*ms);
                self.world.tick();
                self.world.sweep();
            }
            Write::Plan(draft) => self.change_plan(product, *draft),
            &Write::Room(max_adults, max_children) => {
                let max_occupancy = max_adults + max_children;
                let draft = RoomTypeDraft {
                    max_adults,
                    max_children,
                    max_occupancy,
                    ..drafts::room_type()
                };
                let (room_type, principal, version) = (product.room_type, OWNER, None);
                let change = ChangeRoomType { room_type, principal, version, draft };
                self.world.run(Verb::ChangeRoomType(change));
            }
            Write::Bands(has_bands) => {
                let free = AgeBand { up_to_age: 2, charge: ChildCharge::Free, counts: false };
                let paying = AgeBand {
                    up_to_age: 11,
                    charge: ChildCharge::Fixed(Amount(20_000)),
                    counts: true,
                };
                let age_bands = AgeBands(if *has_bands { vec![free, paying] } else { Vec::new() });
                let draft = HotelDraft { age_bands, ..drafts::hotel() };
                let (hotel, principal, version) = (product.hotel, OWNER, None);
                self.world.run(Verb::ChangeHotel(ChangeHotel { hotel, principal, version, draft }));
            }
            Write::Add => {
                let rate_plan = self.world.rate_plan(product.room_type);
                let added = Product { rate_plan, ..product };
                self.products.push(added);
                self.open(added, 40_000);
            }
            Write::Remove => {
                let (rate_plan, principal) = (product.rate_plan, OWNER);
                self.world.run(Verb::RemoveRatePlan(RemoveRatePlan { rate_plan, principal }));
            }
            Write::Status(live) => {
                let status = if *live { HotelStatus::Live } else { HotelStatus::Suspended };
                self.world.set_status(product.hotel, status);
            }
        }
    }

    fn change_plan(&mut self, product: Product, draft: PlanDraft) {
        let PlanDraft { inclusive, by_adults, min_stay, min_advance } = draft;
        let price = OccupancyPrice::Changed(Adjustment::PercentBp(-2_000));
        let prices = if by_adults { vec![Occupancy { adults: 2, price }] } else { Vec::new() };
        let base = by_adults.then_some(1);
        let rules = StayRules { min_stay_through: min_stay, min_advance, ..StayRules::default() };
        let draft = RatePlanDraft {
            tax_inclusive: inclusive,
            occupancy: Occupancies { base, prices, extra_adult: None },
            rules,
            ..drafts::rate_plan()
        };
        let (rate_plan, principal, version) = (product.rate_plan, OWNER, None);
        let change = ChangeRatePlan { rate_plan, principal, version, draft };
        self.world.run(Verb::ChangeRatePlan(change));
    }

    /// Searches for the first hotel and their number, and compares with asking every hotel.
    fn check(&self) {
        let today = self.world.now.night();
        let one_room = |adults, children: &[u8]| Party::alike(1, adults, children);
        for (from, nights, party, sort) in [
            (0, 1, one_room(2, &[]), Sort::Price),
            (1, 3, one_room(2, &[]), Sort::Recommended),
            (2, 5, one_room(2, &[]), Sort::Price),
            (3, 2, Party::alike(2, 2, &[]), Sort::Price),
            (3, 2, one_room(2, &[]), Sort::Stars),
            (1, 3, one_room(1, &[]), Sort::Price),
            (1, 3, one_room(1, &[14]), Sort::Price),
            (2, 2, one_room(2, &[7]), Sort::Price),
            (2, 2, one_room(2, &[7, 1]), Sort::Price),
            (0, 4, one_room(3, &[]), Sort::Price),
            (0, 4, one_room(4, &[14]), Sort::Price),
        ] {
            let stay = Stay { check_in: today.plus(from), check_out: today.plus(from + nights) };
            let mut query = query(Area::Province(10), stay, 1, sort);
            (query.now, query.party) = (self.world.now, party);
            let expected = naive(&self.world, &query, HOTELS);
            query.limit = 1;
            let page = self.world.reader.search(&query);
            let found: Vec<_> = page.items.iter().map(|item| (item.key, item.id)).collect();
            assert_eq!(found, expected.iter().copied().take(1).collect::<Vec<_>>(), "{query:?}");
            assert_eq!((page.total, page.more), (expected.len(), expected.len() > 1), "{query:?}");
        }
    }
}

/// Matching hotels on all pages, when the page shows one.
fn count(world: &World, from: u16) -> usize {
    let check_in = world.now.night().plus(from);
    let stay = Stay { check_in, check_out: check_in.plus(2) };
    let query = query(Area::Province(10), stay, 1, Sort::Price);
    world.reader.search(&Query { now: world.now, limit: 1, ..query }).total
}

/// The calendars of the last hotel are not read, because it is not on the page.
#[test]
fn a_hotel_behind_the_page_counts_only_while_it_has_rooms() {
    let mut world = World::new();
    let firsts: Vec<_> = (1..HOTELS).map(|_| world.product()).collect();
    for first in &firsts {
        world.offer(*first, 0, HORIZON - 1, 5, 100_000);
    }
    let last = world.product();
    world.offer(last, 0, HORIZON - 1, 1, 200_000);
    assert_eq!(count(&world, 3), HOTELS);
    let hold = world.hold(last, stay(4, 1), 1);
    assert_eq!(count(&world, 3), HOTELS - 1, "the last room is on hold");
    world.run(Verb::Release(Release { hold, principal: GUEST }));
    assert_eq!(count(&world, 3), HOTELS, "released");
    world.hold(last, stay(4, 1), 1);
    assert_eq!(count(&world, 3), HOTELS - 1);
    world.now = world.now.saturating_add(20 * MINUTE);
    world.sweep();
    assert_eq!(count(&world, 3), HOTELS, "expired");
    let (block, principal) = (BlockId(world.mint()), OWNER);
    let draft = BlockDraft {
        name: "Group".to_owned(),
        stay: stay(3, 1),
        lines: vec![BlockLine { room_type: last.room_type, rooms: 1 }],
        definite: true,
        release_on: None,
    };
    world.run(Verb::AddBlock(AddBlock { id: block, hotel: last.hotel, principal, draft }));
    assert_eq!(count(&world, 3), HOTELS - 1, "blocked");
    world.run(Verb::ReleaseBlock(ReleaseBlock { block, principal, version: None }));
    assert_eq!(count(&world, 3), HOTELS, "the block is released");
    // The calendars are rings: 80 days later, the same slots are other nights.
    world.now = world.now.saturating_add(80 * DAY);
    world.tick();
    let change = Change { allotment: Some(5), price: Some(Amount(100_000)), ..Change::default() };
    let (from, to) = (world.now.night(), world.now.night().plus(9));
    for first in firsts {
        world.allot(&[Line { from, to, ..line(first, 0, 0, change) }]);
    }
    assert_eq!(count(&world, 3), HOTELS - 1, "nobody has offered the last hotel's new nights");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_search_after_a_write_finds_what_the_write_left(
        writes in vec((write(), any::<usize>(), (0..NIGHTS, 1u16..4)), 1..40),
    ) {
        let mut market = Market { world: World::new(), products: Vec::new(), holds: Vec::new() };
        for price in (50_000..).step_by(5_000).take(HOTELS) {
            let product = market.world.product();
            market.products.push(product);
            market.open(product, price);
        }
        let other = market.world.product_in(market.products[0].hotel);
        market.products.push(other);
        market.open(other, 50_000);
        market.check();
        for (write, nth, nights) in &writes {
            market.write(write, *nth, *nights);
            market.check();
        }
    }
}
