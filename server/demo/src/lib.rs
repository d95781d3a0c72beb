//! A realistic hotel market in Thailand, generated from a seed: hotels at real places, with rooms,
//! rate plans and a year of prices.
//!
//! It owns the generation ([`Demo`]) and the loading through the partner and admin API ([`load`]).
//! It never writes state directly. **Invariant**: the same settings give the same bytes on every
//! machine, in whatever order hotels are requested.

mod amenities;
pub mod body;
mod calendar;
pub mod load;
mod names;
mod prices;
mod progress;
pub mod replay;
mod rng;
mod rooms;
mod settings;
pub mod showcase;
mod spots;
mod texts;

use jiff::civil::Date;

use self::body::{AriLine, Contact, HotelBody, Text};
use self::calendar::Calendar;
use self::names::Namer;
pub use self::prices::{PRICE_MAX, PRICE_MIN};
use self::prices::{Pricing, Range, pack};
use self::rng::Rng;
use self::rooms::Profile;
pub use self::rooms::{Plan, Room};
pub use self::settings::Settings;
use self::spots::{Climate, Setting, Spot};
use self::texts::Facts;

/// How many hotels a demo may have.
pub const HOTELS_MIN: usize = 10;
pub const HOTELS_MAX: usize = 200_000;
pub const HOTELS_DEFAULT: usize = 2_000;
/// Nights with a price, from today on.
pub const NIGHTS_DEFAULT: u16 = 365;

/// The market: everything decided for all hotels together. [`Demo::hotel`] generates one hotel at a
/// time.
#[derive(Debug)]
pub struct Demo {
    settings: Settings,
    calendar: Calendar,
    spots: Vec<Spot>,
    sites: Vec<Site>,
    has_contacts: bool,
}

/// The location of one hotel.
#[derive(Debug)]
struct Site {
    spot: usize,
    lat: f64,
    lon: f64,
    property_type: &'static str,
    stars: u8,
    name: Text,
}

/// One hotel with everything to send.
#[derive(Debug)]
pub struct Hotel<'a> {
    pub body: HotelBody,
    pub rooms: Vec<Room>,
    pricing: Pricing,
    closed: Option<(Date, Date)>,
    climate: Climate,
    calendar: &'a Calendar,
}

/// The ids that the server gave to a room type and its rate plans, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoomIds {
    pub room_type: String,
    pub rate_plans: Vec<String>,
}

impl Demo {
    /// Decides places, types and names. `settings.hotels` is clamped to
    /// [`HOTELS_MIN`]..=[`HOTELS_MAX`].
    #[must_use]
    pub fn new(settings: Settings) -> Self {
        let hotels = settings.hotels.clamp(HOTELS_MIN, HOTELS_MAX);
        let settings = Settings { hotels, ..settings };
        let spots = spots::spots();
        let counts = spots::share_out(&spots, hotels);
        let mut rng = Rng::part(settings.seed, 0);
        let mut points = Vec::with_capacity(hotels);
        for (at, (spot, count)) in spots.iter().zip(counts).enumerate() {
            points.extend(spots::scatter(spot, count, &mut rng).into_iter().map(|p| (at, p)));
        }
        // Shuffled, so that all regions fill up evenly while loading.
        rng.shuffle(&mut points);
        let mut namer = Namer::new();
        let sites = points
            .into_iter()
            .map(|(at, (lat, lon))| {
                let spot = &spots[at];
                let property_type = property_type(spot.setting, &mut rng);
                let stars = stars(property_type, spot.level, &mut rng);
                let name = namer.name(property_type, spot, &mut rng);
                Site { spot: at, lat, lon, property_type, stars, name }
            })
            .collect();
        let calendar = Calendar::new(settings.today, settings.nights);
        Self { settings, calendar, spots, sites, has_contacts: true }
    }

    /// The same hotels without the fields that the release `e0886f9d` refuses.
    #[must_use]
    pub fn without_contacts(self) -> Self {
        Self { has_contacts: false, ..self }
    }

    #[must_use]
    pub fn settings(&self) -> Settings {
        self.settings
    }

    /// How many hotels there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.sites.len()
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.sites.is_empty()
    }

    /// The English name of each hotel, and its kind of place, such as `beach`.
    pub fn places(&self) -> impl Iterator<Item = (&str, &'static str)> {
        self.sites.iter().map(|site| (&*site.name.en, self.spots[site.spot].setting.word()))
    }

    /// The `at`-th hotel, from 0.
    #[must_use]
    pub fn hotel(&self, at: usize) -> Option<Hotel<'_>> {
        let site = self.sites.get(at)?;
        self.hotel_on(site, None, Rng::part(self.settings.seed, 1 + at as u64))
    }

    /// A hotel with these `rooms`, or with drawn ones.
    fn hotel_on(&self, site: &Site, rooms: Option<Vec<Room>>, mut rng: Rng) -> Option<Hotel<'_>> {
        let spot = self.spots.get(site.spot)?;
        let profile =
            Profile { property_type: site.property_type, stars: site.stars, setting: spot.setting };
        let rooms = rooms.unwrap_or_else(|| rooms::draw(profile, &mut rng));
        let amenities = amenities::of_hotel(profile, &mut rng);
        let count = rooms.iter().map(|room| u32::from(room.allotment)).sum();
        let facts = Facts { name: &site.name, spot, profile, amenities: &amenities, rooms: count };
        let description = facts.describe(&mut rng);
        let pricing = Pricing::new(profile, spot, &mut rng);
        let closed = self.monsoon_closure(profile, spot, &mut rng);
        let (check_in_time, check_out_time) = times(profile, &mut rng);
        let body = HotelBody {
            name: site.name.clone(),
            description,
            province: spot.place.province.to_string(),
            lat: site.lat,
            lon: site.lon,
            stars: site.stars,
            property_type: site.property_type,
            amenities,
            check_in_time,
            check_out_time,
            // Nobody is reached at these.
            contact: self.has_contacts.then(|| Contact {
                address: Text {
                    th: format!("{count} ถนนตัวอย่าง {}", spot.place.name_th),
                    en: format!("{count} Example Road, {}", spot.place.name_en),
                },
                phone: "+66 0 000 0000",
                email: "reception@hotel.example",
                house_rules: Text {
                    th: "งดใช้เสียงหลัง 22:00 น.\nห้ามสูบบุหรี่และนำทุเรียนเข้าห้องพัก".to_owned(),
                    en: "Quiet after 22:00.\nNo smoking and no durian in the rooms.".to_owned(),
                },
            }),
        };
        let climate = spot.climate;
        Some(Hotel { body, rooms, pricing, closed, climate, calendar: &self.calendar })
    }

    /// Some small hotels by the sea close during the wettest weeks.
    fn monsoon_closure(
        &self,
        profile: Profile,
        spot: &Spot,
        rng: &mut Rng,
    ) -> Option<(Date, Date)> {
        let (chance, first, last) = match (spot.climate, spot.setting) {
            (Climate::Andaman, Setting::Island) => (25, (6, 1), (9, 30)),
            (Climate::Andaman, Setting::Beach) => (6, (9, 1), (10, 15)),
            (Climate::Gulf, Setting::Island) => (6, (11, 1), (11, 30)),
            _ => return None,
        };
        if profile.stars > 3 || !rng.percent(chance) {
            return None;
        }
        let within = |day: &&calendar::Day| {
            let day = (day.date.month(), day.date.day());
            first <= day && day <= last
        };
        let mut days = self.calendar.days.iter().filter(within);
        let from = days.next()?.date;
        // There is one such season a year. If it has already started today, the end of it and the
        // start of the next are two ranges.
        let to = days.take_while(|day| day.date.year() == from.year()).last()?.date;
        Some((from, to))
    }
}

impl Hotel<'_> {
    /// The ARI lines of all its nights, numbered from `first_seq`. `ids` are those of the room
    /// types, in order.
    pub fn ari<'a>(
        &'a self,
        ids: &'a [RoomIds],
        first_seq: u64,
    ) -> impl Iterator<Item = AriLine<'a>> {
        let lines = self.rooms.iter().zip(ids).flat_map(|(room, ids)| {
            let plans = room.plans.iter().zip(&ids.rate_plans);
            self.room_lines(room, &ids.room_type).chain(plans.flat_map(|(plan, id)| {
                let lines = self.plan_lines(room, plan, &ids.room_type);
                lines.map(|line| AriLine { rate_plan: Some(id), ..line })
            }))
        });
        (first_seq..).zip(lines).map(|(seq, line)| AriLine { seq, ..line })
    }

    fn room_lines<'a>(&self, room: &Room, id: &'a str) -> impl Iterator<Item = AriLine<'a>> {
        let days = &self.calendar.days;
        let whole = days.first().zip(days.last()).map(|(first, last)| AriLine {
            allotment: Some(room.allotment),
            ..line(id, first.date, last.date)
        });
        let closed =
            self.closed.map(|(from, to)| AriLine { closed: Some(true), ..line(id, from, to) });
        whole.into_iter().chain(closed)
    }

    fn plan_lines<'a>(
        &self,
        room: &Room,
        plan: &Plan,
        room_type: &'a str,
    ) -> impl Iterator<Item = AriLine<'a>> {
        let seasons = self.calendar.seasons(self.climate);
        let nights: Vec<_> = self.pricing.nights(room, plan, seasons, self.calendar).collect();
        pack(&nights).into_iter().map(move |Range { from, to, days, value }| AriLine {
            days,
            price: Some(value.price),
            min_stay_arrival: value.min_stay_arrival,
            closed_to_arrival: value.closed_to_arrival,
            ..line(room_type, from, to)
        })
    }
}

fn line(room_type: &str, from: Date, to: Date) -> AriLine<'_> {
    AriLine { room_type, from: from.to_string(), to: to.to_string(), ..AriLine::default() }
}

fn property_type(setting: Setting, rng: &mut Rng) -> &'static str {
    let mix: &[(&str, u32)] = match setting {
        Setting::City => &[
            ("hotel", 48),
            ("boutique", 12),
            ("hostel", 10),
            ("guesthouse", 8),
            ("serviced_apartment", 22),
        ],
        Setting::Town => &[
            ("hotel", 50),
            ("resort", 22),
            ("guesthouse", 14),
            ("serviced_apartment", 9),
            ("hostel", 5),
        ],
        Setting::Heritage => {
            &[("hotel", 25), ("boutique", 26), ("guesthouse", 24), ("hostel", 19), ("homestay", 6)]
        }
        Setting::River => &[
            ("hotel", 30),
            ("resort", 28),
            ("boutique", 15),
            ("guesthouse", 14),
            ("homestay", 8),
            ("hostel", 5),
        ],
        Setting::Beach => &[
            ("resort", 36),
            ("hotel", 26),
            ("villa", 8),
            ("guesthouse", 9),
            ("boutique", 8),
            ("hostel", 5),
            ("serviced_apartment", 4),
            ("bungalow", 4),
        ],
        Setting::Island => &[
            ("resort", 40),
            ("bungalow", 20),
            ("villa", 10),
            ("hotel", 9),
            ("guesthouse", 7),
            ("hostel", 7),
            ("boutique", 7),
        ],
        Setting::Mountain => &[
            ("resort", 38),
            ("lodge", 11),
            ("homestay", 13),
            ("boutique", 10),
            ("guesthouse", 12),
            ("bungalow", 10),
            ("villa", 6),
        ],
    };
    mix[rng.weighted(mix.iter().map(|(_, share)| *share))].0
}

fn stars(property_type: &str, level: i64, rng: &mut Rng) -> u8 {
    let shares: [u32; 6] = match property_type {
        "hotel" => [0, 6, 22, 42, 23, 7],
        "resort" => [0, 2, 16, 42, 30, 10],
        "boutique" => [0, 0, 10, 48, 34, 8],
        "guesthouse" => [25, 25, 35, 15, 0, 0],
        "hostel" => [40, 30, 25, 5, 0, 0],
        "serviced_apartment" => [0, 0, 12, 48, 34, 6],
        "villa" => [0, 0, 0, 40, 42, 18],
        "bungalow" => [15, 25, 40, 20, 0, 0],
        "lodge" => [0, 10, 35, 40, 15, 0],
        _ => [70, 15, 15, 0, 0, 0],
    };
    let drawn = rng.weighted(shares.into_iter());
    // Expensive places have better hotels, cheap ones simpler ones.
    let shifted = match level {
        120.. if drawn < 5 && drawn > 2 && rng.percent(25) => drawn + 1,
        ..=70 if drawn > 3 && rng.percent(60) => drawn - 1,
        _ => drawn,
    };
    u8::try_from(shifted).unwrap_or(3)
}

fn times(profile: Profile, rng: &mut Rng) -> (&'static str, &'static str) {
    let arrival = if profile.stars >= 4 { &["15:00", "14:00"] } else { &["14:00", "13:00"] };
    let departure = if profile.stars >= 4 { &["12:00", "11:00"] } else { &["12:00", "11:30"] };
    (*rng.pick(arrival), *rng.pick(departure))
}

#[cfg(test)]
mod tests;
