//! Room types and rate plans of each type of hotel: how many rooms, for how many guests, on which
//! terms.
//!
//! It owns the table of room types (`assets/demo/rooms.csv`) and the terms below. **Invariant**:
//! room types of one hotel have different names and rising prices, except for the beds of a dorm.

use std::sync::LazyLock;

use holdfast_api_types::gazetteer::rows::{number, rows};

use super::amenities;
use super::body::{Bed, Penalty, RatePlanBody, RoomTypeBody, Text, Tier};
use super::rng::Rng;
use super::spots::Setting;

const ROOMS: &str = include_str!("../assets/demo/rooms.csv");

/// The earliest cancellation deadline allowed; a non-refundable plan charges from here on.
const NO_REFUND_DAYS: u16 = 365;

#[derive(Clone, Copy, Debug)]
struct Kind {
    family: &'static str,
    en: &'static str,
    th: &'static str,
    price_bp: i64,
    adults: u8,
    children: u8,
    people: u8,
    beds: &'static str,
    size_m2: u16,
    extras: &'static str,
}

/// A room type with its pricing data.
#[derive(Clone, Debug)]
pub struct Room {
    pub body: RoomTypeBody,
    /// The number of rooms.
    pub allotment: u16,
    pub plans: Vec<Plan>,
    /// Relative to the hotel's simplest room, in basis points.
    pub(super) price_bp: i64,
}

#[derive(Clone, Debug)]
pub struct Plan {
    pub body: RatePlanBody,
    /// Relative to the room's flexible price, in basis points.
    pub(super) price_bp: i64,
    /// Added per night, in satang.
    pub(super) meals: i64,
}

/// The properties of a hotel that determine its rooms.
#[derive(Clone, Copy, Debug)]
pub(super) struct Profile {
    pub property_type: &'static str,
    pub stars: u8,
    pub setting: Setting,
}

static KINDS: LazyLock<Vec<Kind>> = LazyLock::new(|| {
    rows(ROOMS)
        .map(|[family, en, th, price, adults, children, people, beds, size, extras]| Kind {
            family,
            en,
            th,
            price_bp: number(price),
            adults: number(adults),
            children: number(children),
            people: number(people),
            beds,
            size_m2: number(size),
            extras,
        })
        .collect()
});

/// The 2 to 8 room types of a hotel, about 5, each with its rate plans.
pub(super) fn draw(profile: Profile, rng: &mut Rng) -> Vec<Room> {
    let family = family(profile.property_type);
    let fits = |kind: &&Kind| kind.family == family && affordable(kind, profile.stars);
    let mut kinds: Vec<Kind> = KINDS.iter().filter(fits).copied().collect();
    let wanted = (2 + rng.weighted([6, 16, 24, 22, 16, 10, 6].into_iter())).min(kinds.len());
    while kinds.len() > wanted {
        kinds.remove(rng.below(kinds.len()));
    }
    let scale = scale_percent(profile, rng);
    let plans = plans(profile, rng);
    let view = view(profile.setting);
    kinds.iter().map(|kind| room(kind, view, allotment(kind, scale, rng), &plans)).collect()
}

/// Room types of a seaside resort, by their names in the table and with their allotments. Each
/// has a non-refundable plan and two that can be cancelled for free until three days before.
pub(super) fn of_resort(chosen: &[(&str, u16)]) -> Vec<Room> {
    let flexible =
        vec![tier(3, "18:00", Penalty::PercentBp(0)), tier(0, "23:59", Penalty::Nights(1))];
    let terms = Terms { tax_inclusive: false, flexible, breakfast: 35_000, saver_bp: 9_000 };
    let plans = [terms.room_only(), terms.with_breakfast(), terms.saver()];
    let made = |&(name, allotment): &(&str, u16)| {
        let kind = KINDS.iter().find(|it| it.family == "resort" && it.en == name)?;
        Some(room(kind, view(Setting::Beach), allotment, &plans))
    };
    chosen.iter().filter_map(made).collect()
}

fn family(property_type: &str) -> &'static str {
    match property_type {
        "resort" => "resort",
        "guesthouse" | "homestay" => "guesthouse",
        "hostel" => "hostel",
        "serviced_apartment" => "apartment",
        "villa" => "villa",
        "bungalow" | "lodge" => "bungalow",
        _ => "hotel",
    }
}

/// Suites with private pools belong to better hotels, fans to simpler ones.
fn affordable(kind: &Kind, stars: u8) -> bool {
    match kind.family {
        "hotel" | "resort" => match stars {
            0..=2 => kind.price_bp <= 15_500,
            3 => kind.price_bp <= 23_000,
            4 => (11_500..=42_000).contains(&kind.price_bp),
            _ => kind.price_bp >= 12_500,
        },
        "bungalow" | "guesthouse" => stars < 3 || !kind.extras.contains("fan"),
        _ => true,
    }
}

/// The size of the hotel relative to the average, in per cent: grand hotels have many rooms,
/// homestays few.
fn scale_percent(profile: Profile, rng: &mut Rng) -> i64 {
    let (least, most) = match (profile.property_type, profile.stars) {
        ("hotel" | "serviced_apartment", 4..) => (90, 260),
        ("hotel" | "serviced_apartment", _) => (50, 150),
        ("resort", 4..) => (70, 200),
        ("resort", _) => (30, 90),
        ("hostel", _) => (60, 140),
        ("villa" | "homestay" | "lodge", _) => (15, 40),
        _ => (20, 60),
    };
    rng.within(least..=most)
}

/// 2 to 40 rooms; fewer of the larger types.
fn allotment(kind: &Kind, scale: i64, rng: &mut Rng) -> u16 {
    let middle = match kind.family {
        "hostel" if kind.people == 1 => 18,
        "villa" => 10,
        _ => 16 * 10_000 / kind.price_bp.max(8_000),
    };
    let drawn = middle * scale / 100 * rng.within(70..=130) / 100;
    u16::try_from(drawn.clamp(2, 40)).unwrap_or(2)
}

/// The view from the better rooms: as words of a name, and as an amenity.
#[derive(Clone, Copy, Debug)]
struct View {
    en: &'static str,
    th: &'static str,
    amenity: &'static str,
}

fn view(setting: Setting) -> View {
    let (en, th, amenity) = match setting {
        Setting::Beach | Setting::Island => ("Sea View", "วิวทะเล", "sea_view"),
        Setting::Mountain => ("Mountain View", "วิวภูเขา", "mountain_view"),
        Setting::River => ("River View", "วิวแม่น้ำ", "river_view"),
        Setting::City => ("City View", "วิวเมือง", "city_view"),
        Setting::Town | Setting::Heritage => ("Garden View", "วิวสวน", "garden_view"),
    };
    View { en, th, amenity }
}

fn room(kind: &Kind, view: View, allotment: u16, plans: &[Plan]) -> Room {
    let beds = kind.beds.split('+').fold(Vec::<Bed>::new(), |mut beds, bed| {
        // "Twin" is a sales name; such a room has two single beds.
        let (bed, count) = if bed == "twin" { ("single", 2) } else { (bed, 1) };
        match beds.iter_mut().find(|known| known.kind == bed) {
            Some(known) => known.count += count,
            None => beds.push(Bed { kind: bed, count }),
        }
        beds
    });
    let body = RoomTypeBody {
        name: Text { th: kind.th.replace("{v}", view.th), en: kind.en.replace("{v}", view.en) },
        max_adults: kind.adults,
        max_children: kind.children,
        max_occupancy: kind.people,
        beds,
        size_m2: kind.size_m2,
        amenities: amenities::of_room(kind.family, kind.extras, view.amenity),
    };
    let per_guest = i64::from(kind.adults);
    let plans =
        plans.iter().map(|plan| Plan { meals: plan.meals * per_guest, ..plan.clone() }).collect();
    Room { body, allotment, plans, price_bp: kind.price_bp }
}

/// 1 to 3 plans, the same for all rooms of a hotel; `meals` is per guest here.
fn plans(profile: Profile, rng: &mut Rng) -> Vec<Plan> {
    // Better hotels quote prices without tax and service, as their rate cards do.
    let tax_inclusive = profile.stars < 4 || rng.percent(35);
    let breakfast = rng.within(match profile.stars {
        0..=2 => 80..=150,
        3 => 150..=280,
        4 => 300..=480,
        _ => 600..=950,
    }) / 10
        * 1_000;
    let flexible = flexible(profile, rng);
    let simple = matches!(profile.property_type, "hostel" | "homestay" | "guesthouse" | "bungalow");
    let saver_bp = rng.within(86..=92) * 100;
    let terms = Terms { tax_inclusive, flexible, breakfast, saver_bp };
    match (simple, rng.below(100)) {
        (true, 0..=54) => vec![terms.room_only()],
        (true, _) => vec![terms.room_only(), terms.saver()],
        (false, 0..=9) => vec![terms.with_breakfast()],
        (false, 10..=39) => vec![terms.room_only(), terms.with_breakfast()],
        (false, 40..=54) => vec![terms.saver(), terms.with_breakfast()],
        (false, 55..=64) if profile.stars >= 4 && profile.setting.is_seaside() => {
            vec![terms.saver(), terms.with_breakfast(), terms.half_board()]
        }
        (false, _) => vec![terms.saver(), terms.room_only(), terms.with_breakfast()],
    }
}

/// Free cancellation until a deadline, then rising penalties.
fn flexible(profile: Profile, rng: &mut Rng) -> Vec<Tier> {
    let mut penalty = Penalty::PercentBp(0);
    let mut tiers: Vec<Tier> = costs(profile, rng)
        .into_iter()
        .map(|cost| Tier { penalty: std::mem::replace(&mut penalty, cost.penalty), ..cost })
        .collect();
    if penalty != Penalty::PercentBp(10_000) {
        // The last penalty applies until the end of the check-in day; after the last tier the full
        // price is due.
        tiers.push(tier(0, "23:59", penalty));
    }
    tiers
}

/// Cancellation penalties from the start, rising with each deadline.
fn costs(profile: Profile, rng: &mut Rng) -> Vec<Tier> {
    match (profile.setting.is_leisure(), profile.stars, rng.below(3)) {
        (false, _, 0 | 1) => vec![tier(1, "18:00", Penalty::Nights(1))],
        (false, _, _) => vec![tier(0, "18:00", Penalty::Nights(1))],
        (true, 0..=2, _) => vec![tier(2, "14:00", Penalty::Nights(1))],
        (true, 3, 0) => vec![tier(3, "18:00", Penalty::PercentBp(5_000))],
        (true, 3, _) => {
            vec![tier(7, "18:00", Penalty::Nights(1)), tier(1, "18:00", Penalty::PercentBp(10_000))]
        }
        (true, _, 0) => {
            vec![
                tier(14, "18:00", Penalty::PercentBp(5_000)),
                tier(3, "18:00", Penalty::PercentBp(10_000)),
            ]
        }
        (true, _, _) => {
            vec![tier(7, "18:00", Penalty::Nights(1)), tier(3, "18:00", Penalty::PercentBp(10_000))]
        }
    }
}

fn tier(until_days: u16, until_time: &'static str, penalty: Penalty) -> Tier {
    Tier { until_days, until_time, penalty }
}

struct Terms {
    tax_inclusive: bool,
    flexible: Vec<Tier>,
    breakfast: i64,
    saver_bp: i64,
}

impl Terms {
    fn plan(&self, en: &str, th: &str, meal_plan: &'static str, meals: i64) -> Plan {
        let body = RatePlanBody {
            name: Text { en: en.to_owned(), th: th.to_owned() },
            meal_plan,
            tax_inclusive: self.tax_inclusive,
            cancellation: self.flexible.clone(),
        };
        Plan { body, price_bp: 10_000, meals }
    }

    fn room_only(&self) -> Plan {
        self.plan("Room Only", "เฉพาะห้องพัก", "room_only", 0)
    }

    fn with_breakfast(&self) -> Plan {
        self.plan("Bed & Breakfast", "ห้องพักพร้อมอาหารเช้า", "breakfast", self.breakfast)
    }

    fn half_board(&self) -> Plan {
        self.plan("Half Board", "ห้องพักพร้อมอาหารเช้าและอาหารเย็น", "half_board", self.breakfast * 3)
    }

    fn saver(&self) -> Plan {
        let mut plan =
            self.plan("Saver, Non-Refundable", "ราคาประหยัด ไม่คืนเงินเมื่อยกเลิก", "room_only", 0);
        plan.price_bp = self.saver_bp;
        plan.body.cancellation = vec![tier(NO_REFUND_DAYS, "00:00", Penalty::PercentBp(10_000))];
        plan
    }
}
