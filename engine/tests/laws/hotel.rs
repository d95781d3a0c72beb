//! The hotel under test, with the test's own record of its plans, rates and closures.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_engine::ari::{Change, Line};
use holdfast_engine::block::{BlockDraft, BlockLine};
use holdfast_engine::booking::rooms::{Conditions, RoomNight};
use holdfast_engine::catalogue::{
    AgeBand, AgeBands, ChildCharge, DateChanges, Deposit, HotelDraft, MealPlan, Penalty, Policy,
    RatePlanDraft, RoomTypeDraft, Tier,
};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::genesis::Quota;
use holdfast_engine::command::{
    AddBlock, AddPartner, AddPromo, ChangeHotel, ChangeRatePlan, ChangeRoomType, Genesis, HoldLine,
    SetVersion,
};
use holdfast_engine::ids::{BlockId, PromoId, RatePlanIx, RoomTypeIx};
use holdfast_engine::money::Amount;
use holdfast_engine::promo::{PromoCode, PromoDraft};
use holdfast_engine::quote::Discount;
use holdfast_engine::stay::Stay;
use holdfast_engine::{Night, Principal, Verb, Versioned};

use super::record::{Party, Shape};
use super::rng::Rng;
use crate::world::{
    DAY, HORIZON, HOUR, MINUTE, OWNER, PARTNER, Product, TODAY, World, drafts, hold_line, line,
    night, stay,
};

pub const QUOTA: Quota = Quota { holds: 10, rooms: 8, room_nights: 30, cell_share: false };
/// Has rooms of the first plan's room type.
pub const BLOCK: BlockId = BlockId(5);
pub const BLOCK_STAY: Stay = stay(1, 9);
pub const PROMO_CODE: &str = "LONGER";
pub const PROMO_NIGHTS_MIN: u16 = 3;
pub const INFANT_AGE: u8 = 1;
pub const CHILD_AGE: u8 = 8;
/// How far a night's share of a rounded stay may be from [`Plan::with_taxes`], in minor units.
pub const ROUNDING: i64 = 3;
const CHILD_PRICE: i64 = 15_003;
const UTC_OFFSET: u64 = 7 * HOUR;

/// A minute of a day at the hotel.
pub fn instant(date: Night, minute: u16) -> LogTimeMs {
    LogTimeMs(u64::from(date.0) * DAY + u64::from(minute) * MINUTE - UTC_OFFSET)
}

#[derive(Clone)]
pub struct Plan {
    pub product: Product,
    pub draft: RatePlanDraft,
    pub closed: BTreeSet<Night>,
    /// Each price applies from its night on.
    prices: BTreeMap<Night, i64>,
}

impl Plan {
    fn with_taxes(&self, listed: i64) -> i64 {
        if self.draft.tax_inclusive { listed } else { (listed * 1_177 + 500) / 1_000 }
    }

    fn supplements(&self, party: &Party) -> i64 {
        let occupancy = &self.draft.occupancy;
        let adults = i64::from(party.adults.saturating_sub(occupancy.base.unwrap()));
        let children = party.children.iter().map(|age| i64::from(*age > INFANT_AGE)).sum::<i64>();
        adults * occupancy.extra_adult.unwrap().0 + children * CHILD_PRICE
    }

    /// What a night costs more for the second party than for the first.
    pub fn difference(&self, smaller: &Party, larger: &Party) -> i64 {
        self.with_taxes(self.supplements(larger) - self.supplements(smaller))
    }

    pub fn night_total(&self, date: Night, party: &Party) -> i64 {
        let price = self.prices.range(..=date).next_back().map_or(0, |(_, price)| *price);
        self.with_taxes(price + self.supplements(party))
    }

    pub fn min_stay(&self) -> u16 {
        self.draft.rules.min_stay_arrival.map_or(1, u16::from)
    }

    pub fn has_conditions(&self, conditions: &Conditions) -> bool {
        conditions.policy == self.draft.policy
            && conditions.deposit == self.draft.deposit
            && conditions.date_changes == self.draft.date_changes
    }

    pub fn has_meals(&self, night: &RoomNight) -> bool {
        night.meals.is_none_or(|meals| meals == self.draft.meal_plan)
    }

    pub fn line(&self, party: &Party, quantity: u16) -> HoldLine {
        let children = party.children.clone();
        HoldLine { adults: party.adults, children, ..hold_line(self.product, quantity) }
    }
}

pub struct Hotel {
    pub world: World,
    /// Two for each room type: one with exclusive prices, and one with inclusive prices.
    pub plans: Vec<Plan>,
    /// Sold only through the waitlist.
    pub awaited: Product,
    pub has_new_rules: bool,
    /// The discount of the promotion, unless that is a fixed amount.
    pub percentage: Option<Discount>,
}

impl Hotel {
    pub fn open(rng: &mut Rng, rules: u32) -> Self {
        let mut world = World::unborn();
        world.run(Verb::Genesis(Genesis { horizon_nights: HORIZON, quota: QUOTA }));
        world.run(Verb::AddPartner(AddPartner { id: PARTNER, name: "Partner".to_owned() }));
        let awaited = world.product();
        world.offer(awaited, 0, HORIZON - 1, 1, 100_000);
        let mut hotel =
            Self { world, plans: Vec::new(), awaited, has_new_rules: false, percentage: None };
        hotel.set_rules(rules);
        hotel.add_age_bands();
        for rooms in [40, 12, 4] {
            hotel.add_room_type(rng, rooms);
        }
        hotel.add_promotion(rng);
        hotel.add_block();
        hotel
    }

    #[track_caller]
    fn must_run(&mut self, verb: Verb) {
        assert_eq!(self.world.run(verb).refusal(), None);
    }

    pub fn set_rules(&mut self, version: u32) {
        self.must_run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
        self.has_new_rules = version >= 3;
    }

    fn add_age_bands(&mut self) {
        let band = |up_to_age, charge| AgeBand { up_to_age, charge, counts: true };
        let child = band(CHILD_AGE, ChildCharge::Fixed(Amount(CHILD_PRICE)));
        let age_bands = AgeBands(vec![band(INFANT_AGE, ChildCharge::Free), child]);
        let draft = HotelDraft { age_bands, ..drafts::hotel() };
        let hotel = self.awaited.hotel;
        let change = ChangeHotel { hotel, principal: OWNER, version: None, draft };
        self.must_run(Verb::ChangeHotel(change));
    }

    fn add_room_type(&mut self, rng: &mut Rng, rooms: u16) {
        let hotel = self.awaited.hotel;
        let room_type = self.world.room_type(hotel);
        let usual = drafts::room_type();
        let draft = RoomTypeDraft { max_adults: 3, max_children: 2, max_occupancy: 5, ..usual };
        let change = ChangeRoomType { room_type, principal: OWNER, version: None, draft };
        self.must_run(Verb::ChangeRoomType(change));
        for tax_inclusive in [false, true] {
            let product = Product { hotel, room_type, rate_plan: self.world.rate_plan(room_type) };
            let draft = RatePlanDraft { tax_inclusive, ..drafts::rate_plan() };
            let price = rng.price();
            let prices = BTreeMap::from([(TODAY, price)]);
            self.plans.push(Plan { product, draft, closed: BTreeSet::new(), prices });
            self.edit_plan(rng, self.plans.len() - 1);
            self.world.offer(product, 0, HORIZON - 1, rooms, price);
        }
    }

    fn add_promotion(&mut self, rng: &mut Rng) {
        let percent = Discount::PercentBp(rng.pick(&[1_500, 4_000]));
        let discount = if rng.one_in(3) { Discount::Fixed(Amount(20_001)) } else { percent };
        self.percentage = matches!(discount, Discount::PercentBp(_)).then_some(discount);
        let draft = PromoDraft { discount, min_nights: PROMO_NIGHTS_MIN, ..drafts::promo() };
        let code = PromoCode::new(PROMO_CODE).unwrap();
        let add = AddPromo { id: PromoId(1), partner: PARTNER, principal: OWNER, code, draft };
        self.must_run(Verb::AddPromo(add));
    }

    fn add_block(&mut self) {
        let Product { hotel, room_type, .. } = self.plans[0].product;
        let lines = vec![BlockLine { room_type, rooms: 5 }];
        let name = "Wedding".to_owned();
        let draft = BlockDraft { name, stay: BLOCK_STAY, lines, definite: true, release_on: None };
        self.must_run(Verb::AddBlock(AddBlock { id: BLOCK, hotel, principal: OWNER, draft }));
    }

    pub fn edit_plan(&mut self, rng: &mut Rng, index: usize) {
        let tier = |until_days, penalty| Tier { until_days, until_minute: 18 * 60, penalty };
        let fixed = Amount(50_003);
        let penalty =
            rng.pick(&[Penalty::PercentBp(3_333), Penalty::Nights(1), Penalty::Fixed(fixed)]);
        let tiers = match rng.below(5) {
            0 => Vec::new(),
            1 => vec![tier(0, Penalty::PercentBp(10_000))],
            2 => vec![tier(0, penalty)],
            _ => vec![tier(2, Penalty::PercentBp(0)), tier(0, penalty)],
        };
        let part =
            rng.pick(&[Deposit::PercentBp(3_001), Deposit::Nights(1), Deposit::Fixed(fixed)]);
        let fixes_dates = self.has_new_rules && rng.one_in(3);
        let rate_plan = self.plans[index].product.rate_plan;
        let draft = &mut self.plans[index].draft;
        draft.policy = Arc::new(Policy { tiers });
        draft.deposit = if rng.one_in(3) { Deposit::Whole } else { part };
        draft.meal_plan = rng.pick(&[MealPlan::RoomOnly, MealPlan::Breakfast, MealPlan::HalfBoard]);
        draft.date_changes = if fixes_dates { DateChanges::WhileFree } else { DateChanges::Always };
        draft.rules.min_stay_arrival = rng.one_in(8).then_some(3);
        draft.occupancy.base = Some(rng.pick(&[1, 2]));
        draft.occupancy.extra_adult = Some(Amount(rng.price() / 5));
        let draft = draft.clone();
        let change = ChangeRatePlan { rate_plan, principal: OWNER, version: None, draft };
        self.must_run(Verb::ChangeRatePlan(change));
    }

    pub fn edit_rates(&mut self, rng: &mut Rng, index: usize) {
        let day = self.today().0 - TODAY.0 + rng.below(3);
        let price = rng.price();
        let plan = &mut self.plans[index];
        plan.prices.retain(|from, _| *from < night(day));
        plan.prices.insert(night(day), price);
        let change = Change { price: Some(Amount(price)), ..Change::default() };
        self.world.allot(&[line(plan.product, day, HORIZON - 1, change)]);
    }

    pub fn close_night(&mut self, rng: &mut Rng, index: usize) {
        let day = self.today().0 - TODAY.0 + rng.below(5);
        let plan = &mut self.plans[index];
        plan.closed.insert(night(day));
        let change = Change { closed: Some(true), ..Change::default() };
        let rate_plan = Some(plan.product.rate_plan);
        self.world.allot(&[Line { rate_plan, ..line(plan.product, day, day, change) }]);
    }

    pub fn plan(&self, rate_plan: RatePlanIx) -> &Plan {
        self.plans.iter().find(|plan| plan.product.rate_plan == rate_plan).unwrap()
    }

    pub fn any_plan(&self, rng: &mut Rng) -> &Plan {
        &self.plans[rng.index(self.plans.len())]
    }

    pub fn today(&self) -> Night {
        Night(u16::try_from((self.world.now.0 + UTC_OFFSET) / DAY).unwrap())
    }

    /// The first night that is not over for this caller.
    pub fn first_open_night(&self, caller: Principal) -> Night {
        let today = self.today();
        let is_running = caller.is_staff() && self.world.now < instant(today, 6 * 60);
        if is_running { today.minus(1) } else { today }
    }

    /// The date and time at the hotel, for messages.
    pub fn clock(&self) -> String {
        let minute = (self.world.now.0 + UTC_OFFSET) % DAY / MINUTE;
        format!("{:?} {:02}:{:02}", self.today(), minute / 60, minute % 60)
    }

    /// Whether the rooms that `after` needs beyond `before` are certainly there.
    pub fn has_rooms(&self, before: &[Shape], after: &[Shape], is_from_block: bool) -> bool {
        let mut needed: BTreeMap<(RoomTypeIx, Night), i64> = BTreeMap::new();
        for (shapes, sign) in [(before, -1), (after, 1)] {
            for (date, plan) in shapes.iter().flat_map(|shape| &shape.nights) {
                *needed.entry((self.plan(*plan).product.room_type, *date)).or_default() += sign;
            }
        }
        needed.into_iter().filter(|entry| entry.1 > 0).all(|((room_type, date), rooms)| {
            let is_blocked = is_from_block
                && room_type == self.plans[0].product.room_type
                && BLOCK_STAY.contains(date);
            let cells = self.world.reader.cells(room_type, date, date);
            cells.first().is_some_and(|(_, cell)| {
                rooms <= i64::from(if is_blocked { cell.blocked() } else { cell.free() })
            })
        })
    }
}
