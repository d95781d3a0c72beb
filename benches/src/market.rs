//! The hotels that both sides of `marketplace` sell, and the trips that guests ask for.
//!
//! The hotels are the demo's, with the ids that Holdfast gave them. **Invariant:** they are sorted
//! by id, so a hotel's position breaks ties as its id does.

use std::collections::BTreeMap;

use holdfast_engine::Night;
use holdfast_server::demo::{self, RoomIds};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::dice::Dice;

/// The side of a place, in millionths of a degree: about 5.5 km.
const PLACE_E6: i32 = 50_000;
/// The mean time from a search to its check-in, and the longest.
const LEAD_DAYS: f64 = 21.0;
const LEAD_DAYS_MAX: u16 = 340;
const FRIDAY: u8 = 4;
/// Each with its share in per cent.
const NIGHTS: [(u16, u32); 4] = [(1, 35), (2, 30), (3, 20), (4, 15)];
const PARTIES: [((u8, &str), u32); 6] =
    [((1, ""), 20), ((2, ""), 55), ((3, ""), 6), ((4, ""), 4), ((2, "7"), 9), ((2, "4,9"), 6)];

#[derive(Serialize, Deserialize)]
pub struct Market {
    /// The first night with prices, in days since 1970.
    first: u16,
    pub hotels: Vec<Hotel>,
    /// The positions of the hotels in each square of the map, by its `bbox`.
    pub places: BTreeMap<String, Vec<usize>>,
}

#[derive(Serialize, Deserialize)]
pub struct Hotel {
    pub id: String,
    /// Its position in the demo.
    pub number: usize,
    pub bbox: String,
    /// Its JSON in a search result.
    pub card: String,
    pub adds_taxes: bool,
    pub rooms: Vec<Room>,
}

#[derive(Serialize, Deserialize)]
pub struct Room {
    pub id: String,
    pub name: String,
    pub max_adults: u8,
    pub plans: Vec<Plan>,
}

#[derive(Serialize, Deserialize)]
pub struct Plan {
    pub id: String,
    pub meal_plan: String,
    /// The ids and names with which its JSON in a list of offers begins.
    pub members: String,
    /// Its first price, in satang.
    pub price: i64,
    pub tiers: Vec<Tier>,
}

/// A step of a cancellation policy.
#[derive(Serialize, Deserialize)]
pub struct Tier {
    pub until_days: u16,
    pub until_time: String,
    /// Of the total, or else in nights.
    pub percent_bp: Option<u16>,
    pub nights: u8,
}

/// What a guest looks for. The hotel stands for its place in a search.
#[derive(Debug, Clone, Copy)]
pub struct Trip {
    pub hotel: usize,
    pub check_in: Night,
    pub nights: u16,
    pub adults: u8,
    pub children_ages: &'static str,
}

impl Hotel {
    pub fn of(hotel: &demo::Hotel<'_>, number: usize, id: String, ids: &[RoomIds]) -> Self {
        let body = &hotel.body;
        let [west, south] = [body.lon, body.lat]
            .map(|degrees| ((degrees * 1e6).round() as i32).div_euclid(PLACE_E6) * PLACE_E6);
        let corners = [west, south, west + PLACE_E6 - 1, south + PLACE_E6 - 1];
        let bbox = corners.map(|e6| format!("{:.6}", f64::from(e6) / 1e6)).join(",");
        let card = json!({
            "id": id, "name": body.name, "display_name": body.name.en,
            "province": format!("TH-{}", body.province), "stars": body.stars, "lat": body.lat,
            "lon": body.lon, "property_type": body.property_type, "amenities": body.amenities,
            "photos": [],
        });
        let prices = |id: &str| hotel.ari(ids, 0).find(|it| it.rate_plan == Some(id))?.price;
        let rooms = hotel.rooms.iter().zip(ids).map(|(room, ids)| {
            let plans = room.plans.iter().zip(&ids.rate_plans).map(|(plan, id)| Plan {
                id: id.clone(),
                meal_plan: plan.body.meal_plan.to_owned(),
                members: members(&json!({
                    "room_type_id": ids.room_type, "room_type_name": room.body.name,
                    "rate_plan_id": id, "rate_plan_name": plan.body.name,
                    "meal_plan": plan.body.meal_plan,
                })),
                price: prices(id).unwrap_or_default(),
                tiers: plan.body.cancellation.iter().map(Tier::of).collect(),
            });
            let name = json!(room.body.name.en).to_string();
            let (id, max_adults) = (ids.room_type.clone(), room.body.max_adults);
            Room { id, name, max_adults, plans: plans.collect() }
        });
        let adds_taxes = !hotel.rooms[0].plans[0].body.tax_inclusive;
        Self { id, number, bbox, card: card.to_string(), adds_taxes, rooms: rooms.collect() }
    }
}

/// The JSON of an object without its braces.
fn members(object: &Value) -> String {
    let text = object.to_string();
    text[1..text.len() - 1].to_owned()
}

impl Tier {
    fn of(tier: &demo::body::Tier) -> Self {
        let (percent_bp, nights) = match tier.penalty {
            demo::body::Penalty::PercentBp(share) => (Some(share), 0),
            demo::body::Penalty::Nights(nights) => (None, nights),
        };
        let until_time = tier.until_time.to_owned();
        Self { until_days: tier.until_days, until_time, percent_bp, nights }
    }
}

impl Market {
    pub fn new(first: Night, mut hotels: Vec<Hotel>) -> Self {
        hotels.sort_unstable_by(|one, other| one.id.cmp(&other.id));
        let mut places = BTreeMap::<_, Vec<_>>::new();
        for (at, hotel) in hotels.iter().enumerate() {
            places.entry(hotel.bbox.clone()).or_default().push(at);
        }
        Self { first: first.0, hotels, places }
    }

    pub const fn first(&self) -> Night {
        Night(self.first)
    }

    /// A place is as popular as it has hotels. Near dates are popular, and half of the trips begin
    /// on a Friday.
    pub fn trip(&self, dice: &mut Dice) -> Trip {
        let lead = ((dice.exponential() * LEAD_DAYS) as u16).min(LEAD_DAYS_MAX);
        let day = self.first().plus(1 + lead);
        let until_friday = u16::from((FRIDAY + 7 - day.weekday()) % 7);
        let check_in = if dice.below(2) == 0 { day } else { day.plus(until_friday) };
        let (adults, children_ages) = by_share(&PARTIES, dice);
        let hotel = dice.below(self.hotels.len() as u32) as usize;
        Trip { hotel, check_in, nights: by_share(&NIGHTS, dice), adults, children_ages }
    }

    /// A trip to any room type and plan of a hotel, for as many of its adults as the room takes.
    pub fn choice(&self, dice: &mut Dice) -> (Trip, usize, usize) {
        let trip = self.trip(dice);
        let rooms = &self.hotels[trip.hotel].rooms;
        let room = dice.below(rooms.len() as u32) as usize;
        let plan = dice.below(rooms[room].plans.len() as u32) as usize;
        let adults = trip.adults.min(rooms[room].max_adults);
        (Trip { adults, children_ages: "", ..trip }, room, plan)
    }

    pub fn search(&self, trip: Trip) -> String {
        format!("/v1/search?bbox={}&{}&limit=20", self.hotels[trip.hotel].bbox, trip.query())
    }
}

impl Trip {
    pub fn check_out(self) -> Night {
        self.check_in.plus(self.nights)
    }

    /// The path of a hotel's offers for it.
    pub fn offers(self, hotel: &str) -> String {
        format!("/v1/hotels/{hotel}/offers?{}", self.query())
    }

    fn query(self) -> String {
        let Self { check_in, adults, children_ages, .. } = self;
        let children = if children_ages.is_empty() { "" } else { "&children_ages=" };
        let check_out = self.check_out();
        format!(
            "check_in={check_in}&check_out={check_out}&adults={adults}{children}{children_ages}"
        )
    }
}

fn by_share<T: Copy>(shares: &[(T, u32)], dice: &mut Dice) -> T {
    let mut left = dice.below(100);
    let found =
        shares.iter().find(|(_, share)| left.checked_sub(*share).map(|it| left = it).is_none());
    found.unwrap_or(&shares[0]).0
}
