//! The marketplace for benchmarks: hotels, room types, plans, and a year of nights.
//!
//! Owns the commands that create it, and random requests to it. Positions are known in advance,
//! because a fresh log assigns them in order. Invariant: the same world and seed give the same
//! commands.

use holdfast_engine::ari::{Change, Line, OnConflict, Target};
use holdfast_engine::catalogue::{
    AgeBands, DateChanges, Deposit, HotelDraft, HotelStatus, MealPlan, Occupancies, Penalty,
    Policy, RatePlanDraft, RoomTypeDraft, StayRules, TaxProfile, Text, Tier,
};
use holdfast_engine::command::{
    AddHotel, AddPartner, AddRatePlan, AddRoomType, Allot, Genesis, Hold, HoldLine, SetHotelStatus,
};
use holdfast_engine::hold::Strictness;
use holdfast_engine::ids::{
    HoldId, HotelId, HotelIx, PartnerId, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx, mint,
};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::stay::{RoomRequest, Stay, quote_room};
use holdfast_engine::{Command, Idempotency, Night, Principal, Reader, Verb, Weekdays, zone};

use crate::dice::Dice;

const PARTNER: u128 = 7;
const ADMIN: Principal = Principal::Admin(1);

/// The size of a marketplace.
#[derive(Debug, Clone, Copy)]
pub struct World {
    /// The owner of all hotels.
    pub partner: u128,
    pub hotels: u32,
    pub room_types: u32,
    pub rate_plans: u32,
    /// Nights with rooms and prices, from `first` on.
    pub nights: u16,
    pub horizon: u16,
    pub rooms: u16,
    pub first: Night,
}

impl World {
    /// A marketplace of `hotels` hotels with five room types and one plan each, on sale for a year.
    pub const fn of(hotels: u32, first: Night) -> Self {
        Self {
            partner: PARTNER,
            hotels,
            room_types: 5,
            rate_plans: 1,
            nights: 365,
            horizon: 730,
            rooms: 400,
            first,
        }
    }

    /// The one that servers under load have.
    pub const fn served(first: Night) -> Self {
        Self { rate_plans: 2, ..Self::of(2_000, first) }
    }

    /// The commands that create it, in order: first the common ones, then one list per hotel.
    pub fn commands(self) -> impl Iterator<Item = Vec<Command>> {
        let genesis = Verb::Genesis(Genesis {
            horizon_nights: self.horizon,
            quota: holdfast_engine::command::genesis::Quota::default(),
        });
        let partner =
            Verb::AddPartner(AddPartner { id: PartnerId(self.partner), name: "Benches".into() });
        let head = vec![Command::plain(genesis), Command::plain(partner)];
        std::iter::once(head).chain((0..self.hotels).map(move |hotel| self.hotel(hotel)))
    }

    pub const fn room_types_count(self) -> u32 {
        self.hotels * self.room_types
    }

    pub fn hotel_id(hotel: HotelIx) -> u128 {
        mint(1_000, 0, Dice::new(u64::from(hotel.0)).wide())
    }

    pub fn room_type_id(room_type: RoomTypeIx) -> u128 {
        mint(2_000, 0, Dice::new(u64::from(room_type.0)).wide())
    }

    pub fn rate_plan_id(rate_plan: RatePlanIx) -> u128 {
        mint(3_000, 0, Dice::new(u64::from(rate_plan.0)).wide())
    }

    fn hotel(self, hotel: u32) -> Vec<Command> {
        let principal = Principal::Partner(self.partner);
        let ix = HotelIx(hotel);
        let mut verbs = vec![
            Verb::AddHotel(AddHotel {
                id: HotelId(Self::hotel_id(ix)),
                partner: PartnerId(self.partner),
                draft: Self::draft(hotel),
            }),
            Verb::SetHotelStatus(SetHotelStatus {
                hotel: ix,
                principal,
                status: HotelStatus::Pending,
            }),
            Verb::SetHotelStatus(SetHotelStatus {
                hotel: ix,
                principal: ADMIN,
                status: HotelStatus::Live,
            }),
        ];
        let mut lines = Vec::new();
        for nth in 0..self.room_types {
            let room_type = RoomTypeIx(hotel * self.room_types + nth);
            verbs.push(Verb::AddRoomType(AddRoomType {
                id: RoomTypeId(Self::room_type_id(room_type)),
                hotel: ix,
                principal,
                draft: room_type_draft(nth),
            }));
            lines.push(self.line(
                room_type,
                None,
                Change { allotment: Some(self.rooms), ..Change::default() },
            ));
            for plan in 0..self.rate_plans {
                let rate_plan = RatePlanIx(room_type.0 * self.rate_plans + plan);
                verbs.push(Verb::AddRatePlan(AddRatePlan {
                    id: RatePlanId(Self::rate_plan_id(rate_plan)),
                    room_type,
                    principal,
                    draft: rate_plan_draft(plan),
                }));
                let price =
                    90_000 + i64::from(hotel % 97) * 3_100 + i64::from(nth * 20_000 + plan * 9_000);
                lines.push(self.line(
                    room_type,
                    Some(rate_plan),
                    Change {
                        price: Some(Amount(price)),
                        min_stay_arrival: Some(1),
                        ..Change::default()
                    },
                ));
                let weekend =
                    Change { price: Some(Amount(price + price / 5)), ..Change::default() };
                let mut line = self.line(room_type, Some(rate_plan), weekend);
                line.days = Weekdays(0b011_0000);
                lines.push(line);
            }
        }
        // One source for all hotels, because a partner's sources are limited; so `seq` keeps rising.
        for (seq, line) in ((u64::from(hotel) << 32) + 1..).zip(lines.iter_mut()) {
            line.seq = seq;
        }
        verbs.push(Verb::Allot(Allot {
            principal,
            partner: PartnerId(self.partner),
            source: "benches-world".into(),
            lines,
        }));
        verbs.into_iter().map(Command::plain).collect()
    }

    pub fn line(
        self,
        room_type: RoomTypeIx,
        rate_plan: Option<RatePlanIx>,
        change: Change,
    ) -> Line {
        Line {
            seq: 0,
            target: Target::RoomType(room_type),
            rate_plan,
            from: self.first,
            to: self.first.plus(self.nights - 1),
            days: Weekdays::ALL,
            change,
            on_conflict: OnConflict::Accept,
        }
    }

    fn draft(hotel: u32) -> HotelDraft {
        let mut dice = Dice::new(u64::from(hotel));
        HotelDraft {
            name: Text { th: format!("โรงแรม {hotel}"), en: format!("Hotel {hotel}") },
            description: Text::default(),
            province: 10,
            lat_e6: 13_600_000 + dice.below(300_000).cast_signed(),
            lon_e6: 100_400_000 + dice.below(300_000).cast_signed(),
            stars: u8::try_from(dice.below(6)).unwrap_or(0),
            property_type: 0,
            amenities: dice.next(),
            zone: zone::DEFAULT.into(),
            currency: Currency::THB,
            max_stay: 30,
            check_in_minute: 14 * 60,
            check_out_minute: 12 * 60,
            tax_profile: TaxProfile::STANDARD,
            age_bands: AgeBands::default(),
        }
    }
}

fn room_type_draft(nth: u32) -> RoomTypeDraft {
    RoomTypeDraft {
        name: Text { th: format!("ห้อง {nth}"), en: format!("Room {nth}") },
        max_adults: 2,
        max_children: 1,
        max_occupancy: 3,
        beds: "1 king".into(),
        size_m2: 32,
        amenities: 0,
    }
}

fn rate_plan_draft(nth: u32) -> RatePlanDraft {
    let free = Tier { until_days: 3, until_minute: 18 * 60, penalty: Penalty::PercentBp(0) };
    let first_night = Tier { until_days: 0, until_minute: 18 * 60, penalty: Penalty::Nights(1) };
    RatePlanDraft {
        name: Text { th: String::new(), en: format!("Plan {nth}") },
        meal_plan: if nth.is_multiple_of(2) { MealPlan::RoomOnly } else { MealPlan::Breakfast },
        tax_inclusive: false,
        rules: StayRules::default(),
        price_min: None,
        price_max: None,
        policy: Policy { tiers: vec![free, first_night] }.into(),
        deposit: Deposit::Whole,
        occupancy: Occupancies::default(),
        derived_from: None,
        date_changes: DateChanges::Always,
    }
}

/// Random requests: stays of one to four nights (2.5 on average), one room for two.
#[derive(Debug, Clone)]
pub struct Requests {
    world: World,
    dice: Dice,
    guests: u32,
}

impl Requests {
    /// Requests of `guests` guests with equal probability.
    pub fn new(world: World, seed: u64, guests: u32) -> Self {
        Self { world, dice: Dice::new(seed), guests }
    }

    /// A request without a price, as parsed from a body.
    #[allow(clippy::cast_possible_truncation)] // Bounded by the nights on sale, a u16.
    pub fn draw(&mut self) -> Hold {
        let world = self.world;
        let room_type = self.dice.below(world.room_types_count());
        let nights = 1 + self.dice.below(4) as u16;
        // From the third night on, because "today" is earlier in every time zone.
        let from = 2 + self.dice.below(u32::from(world.nights - nights - 2)) as u16;
        let check_in = world.first.plus(from);
        Hold {
            id: HoldId(mint(4_000, 0, self.dice.wide())),
            hotel: HotelIx(room_type / world.room_types),
            principal: Principal::Guest(u128::from(self.dice.below(self.guests)) + 1),
            stay: Stay { check_in, check_out: check_in.plus(nights) },
            lines: vec![HoldLine {
                room_type: RoomTypeIx(room_type),
                rate_plan: RatePlanIx(
                    room_type * world.rate_plans + self.dice.below(world.rate_plans),
                ),
                quantity: 1,
                adults: 2,
                children: Vec::new(),
                quote: None,
                agreed_total: None,
                stay: None,
            }],
            ttl_s: 300,
            expected_total: None,
            client_reference: None,
            block: None,
            promo: None,
            sale: None,
            strictness: Strictness::None,
        }
    }

    /// The command for a request, with a new key.
    pub fn keyed(&mut self, verb: Verb) -> Command {
        let principal = match &verb {
            Verb::Hold(hold) => hold.principal,
            Verb::Confirm(confirm) => confirm.principal,
            _ => Principal::Partner(self.world.partner),
        };
        let idempotency = Idempotency::of(principal, self.dice.wide(), self.dice.wide());
        Command::keyed(idempotency, verb)
    }
}

/// Prices a request as the API does.
pub fn quote(reader: &Reader, hold: &mut Hold) {
    let Some(hotel) = reader.hotel(hold.hotel) else { return };
    for line in &mut hold.lines {
        if let Some(rate_plan) = reader.rate_plan(line.rate_plan) {
            line.quote = quote_room(reader, &hotel, &rate_plan, RoomRequest::of(hold.stay, line));
        }
    }
}
