//! What the demo's accounts work with: a resort in Phuket with two months of bookings, and a hotel
//! that waits for approval.
//!
//! Neither depends on the demo's seed or size. **Invariant**: the bookings leave `ROOMS_LEFT` rooms
//! of every type on every night.

use jiff::ToSpan;
use jiff::civil::Date;

use super::body::Text;
use super::rng::Rng;
use super::{Demo, HOTELS_MIN, Hotel, Settings, Site, rooms, spots};

/// The English name of the resort.
pub const RESORT: &str = "Andaman Pearl Resort";
/// The English name of the hotel that waits for approval.
pub const APPLICANT: &str = "Sino House Old Town";

const ROOMS: [(&str, u16); 5] = [
    ("Superior {v} Room", 12),
    ("Deluxe {v} Room", 10),
    ("Pool Access Room", 6),
    ("Family Bungalow", 7),
    ("Two-Bedroom Pool Villa", 4),
];
const ROOMS_LEFT: u16 = 3;
/// Nights from today on that get bookings.
const NIGHTS_BOOKED: usize = 62;
/// Stays that are drawn; those that find no room are left out.
const STAYS_DRAWN: usize = 220;
/// The first stays begin today, and the guests of the very first have arrived.
const ARRIVALS_TODAY: usize = 8;
const CHECKED_IN: usize = 3;
const CANCELLED_PERCENT: u32 = 7;

const GIVEN_NAMES: [[&str; 8]; 2] = [
    ["สมชาย", "มาลี", "ณัฐพล", "พิมพ์ชนก", "อนันต์", "กมลา", "ธนกร", "ศิริพร"],
    ["Emma", "Lukas", "Mei", "Oliver", "Priya", "Sofia", "Kenji", "Noah"],
];
const FAMILY_NAMES: [[&str; 8]; 2] = [
    ["ใจดี", "ศรีสุข", "วงศ์สวัสดิ์", "ทองคำ", "แสงจันทร์", "บุญมา", "รัตนกุล", "พรหมมา"],
    ["Becker", "Tan", "Walker", "Sharma", "Rossi", "Sato", "Lindqvist", "Martin"],
];

/// The two hotels.
#[derive(Debug)]
pub struct Showcase {
    market: Demo,
}

/// A booking of one room of the resort.
#[derive(Clone, Debug)]
pub struct Stay {
    /// Indexes of the room type, and of its rate plan.
    pub room: usize,
    pub plan: usize,
    pub check_in: Date,
    pub check_out: Date,
    pub children_ages: &'static [u8],
    pub guest: String,
    pub fate: Fate,
}

/// What has happened to a booking since it was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Expected,
    CheckedIn,
    Cancelled,
}

impl Showcase {
    /// With prices for `nights` from `today` on.
    #[must_use]
    pub fn new(today: Date, nights: u16) -> Self {
        Self { market: Demo::new(Settings { seed: 0, hotels: HOTELS_MIN, today, nights }) }
    }

    /// The resort at Patong Beach, which has rooms for families and no restrictions.
    #[must_use]
    pub fn resort(&self) -> Option<Hotel<'_>> {
        let site = self.site("cty_6941772", "resort", [RESORT, "อันดามัน เพิร์ล รีสอร์ท"])?;
        let rooms = rooms::of_resort(&ROOMS);
        let mut hotel = self.market.hotel_on(&site, Some(rooms), Rng::new(1))?;
        hotel.pricing.lift_restrictions();
        Some(hotel)
    }

    #[must_use]
    pub fn applicant(&self) -> Option<Hotel<'_>> {
        let name = [APPLICANT, "ชิโน เฮาส์ เมืองเก่า"];
        let site = self.site("are_phuket-old-town", "boutique", name)?;
        self.market.hotel_on(&site, None, Rng::new(2))
    }

    fn site(&self, place: &str, property_type: &'static str, [en, th]: [&str; 2]) -> Option<Site> {
        let mut known = self.market.spots.iter().enumerate();
        let (at, spot) = known.find(|(_, spot)| spot.place.id == place)?;
        let (lat, lon) = spots::scatter(spot, 1, &mut Rng::new(3)).pop()?;
        let name = Text { th: th.to_owned(), en: en.to_owned() };
        Some(Site { spot: at, lat, lon, property_type, stars: 4, name })
    }

    /// The resort's bookings; nearer nights have more.
    #[must_use]
    pub fn stays(&self) -> Vec<Stay> {
        let Settings { today, nights, .. } = self.market.settings;
        let nights = NIGHTS_BOOKED.min(nights.into());
        let mut free = ROOMS.map(|(_, allotment)| vec![allotment; nights]);
        let mut rng = Rng::new(4);
        let day = |later: usize| today.saturating_add((later as i64).days());
        let draw = |number: usize| {
            let room = rng.weighted(ROOMS.iter().map(|(_, allotment)| u32::from(*allotment)));
            let ahead = rng.below(nights).min(rng.below(2 * nights));
            let first = if number < ARRIVALS_TODAY { 0 } else { ahead };
            let end = first + 1 + rng.weighted([6, 18, 24, 20, 14, 8, 10].into_iter());
            let taken = free[room].get_mut(first..end)?;
            if taken.iter().any(|left| *left <= ROOMS_LEFT) {
                return None;
            }
            for left in taken {
                *left -= 1;
            }
            let fate = match number {
                ..CHECKED_IN => Fate::CheckedIn,
                ARRIVALS_TODAY.. if rng.percent(CANCELLED_PERCENT) => Fate::Cancelled,
                _ => Fate::Expected,
            };
            let origin = rng.below(2);
            let names = [&GIVEN_NAMES, &FAMILY_NAMES].map(|names| *rng.pick(&names[origin]));
            let is_for_families = room >= ROOMS.len() - 2;
            Some(Stay {
                room,
                plan: rng.weighted([3, 5, 2].into_iter()),
                check_in: day(first),
                check_out: day(end),
                children_ages: if is_for_families { &[5, 9] } else { &[] },
                guest: names.join(" "),
                fate,
            })
        };
        (0..STAYS_DRAWN).filter_map(draw).collect()
    }
}
