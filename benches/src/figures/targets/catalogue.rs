//! Hotels that are created through the API, so that any build can have them, and stays in them.

use std::net::SocketAddr;

use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_sdk::HoldRequest;
use holdfast_server::clock;

use super::loader::Loader;
use crate::peers::{ROOM_TYPES, ROOMS, Stay, Year};

const ROOM_TYPES_PER_HOTEL: u32 = 5;
/// Fewer than the bulk streams that a partner may have open.
const CONNECTIONS: u32 = 8;

const HOTEL: &str =
    r#"{"name":{"th":"โรงแรม","en":"Hotel"},"province":"TH-10","lat":13.7,"lon":100.5,"stars":4}"#;
const ROOM_TYPE: &str =
    r#"{"name":{"th":"ห้อง","en":"Room"},"max_adults":2,"max_children":1,"max_occupancy":3}"#;
const RATE_PLAN: &str = r#"{"name":{"th":"ราคา","en":"Plan"},"meal_plan":"room_only","tax_inclusive":false,
    "cancellation":[{"until_days":3,"until_time":"18:00","penalty":{"percent_bp":0}},
                    {"until_days":0,"until_time":"18:00","penalty":{"nights":1}}]}"#;

#[derive(Debug, Clone, Copy)]
pub struct Size {
    pub hotels: u32,
    /// Of each room type, on each night of a year.
    pub rooms: u32,
}

impl Size {
    /// What the peers have.
    pub const FULL: Self = Self { hotels: ROOM_TYPES / ROOM_TYPES_PER_HOTEL, rooms: ROOMS };
}

/// The ids of a room type, its hotel and its rate plan.
struct Offer {
    hotel: String,
    room_type: String,
    rate_plan: String,
}

pub struct Catalogue {
    offers: Vec<Offer>,
    first: Night,
    /// The dates from `first` on, as text.
    nights: Vec<String>,
}

impl Catalogue {
    pub fn load(
        address: SocketAddr,
        partner: &str,
        admin: &str,
        size: Size,
    ) -> anyhow::Result<Self> {
        // "Today" is earlier in every time zone.
        let first = LogTimeMs(clock::wall_clock_ms()).night().plus(3);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(async {
            let mut tasks = Vec::new();
            for number in 0..CONNECTIONS {
                let tokens = [partner, admin].map(str::to_owned);
                let mut loader = Loader::connect(address, tokens, number).await?;
                tasks.push(tokio::spawn(async move {
                    let mut offers = Vec::new();
                    for _ in (number..size.hotels).step_by(CONNECTIONS as usize) {
                        offers.extend(add_hotel(&mut loader, first, size.rooms).await?);
                    }
                    anyhow::Ok(offers)
                }));
            }
            let mut offers = Vec::new();
            for task in tasks {
                offers.extend(task.await??);
            }
            let nights = (0..=Year::NIGHTS as u16).map(|it| first.plus(it).to_string()).collect();
            anyhow::Ok(Self { offers, first, nights })
        })
    }

    /// Check-in and check-out.
    pub fn dates(&self, stay: Stay) -> (Night, Night) {
        let check_in = self.first.plus(stay.from as u16);
        (check_in, check_in.plus(stay.nights as u16))
    }

    /// The body of a request to hold one room for two.
    pub fn hold(&self, stay: Stay, ttl_s: u32) -> String {
        let Offer { hotel, room_type, rate_plan } = &self.offers[stay.room_type as usize];
        let (check_in, check_out) = self.dates(stay);
        format!(
            r#"{{"hotel_id":"{hotel}","check_in":"{check_in}","check_out":"{check_out}","ttl_s":{ttl_s},"lines":[{{"room_type_id":"{room_type}","rate_plan_id":"{rate_plan}","quantity":1,"adults":2}}]}}"#
        )
    }

    /// The same for the Rust client. Overwrites a request that has one line, and allocates nothing.
    pub fn fill(&self, request: &mut HoldRequest, stay: Stay) {
        let Offer { hotel, room_type, rate_plan } = &self.offers[stay.room_type as usize];
        request.hotel_id.clone_from(hotel);
        request.check_in.clone_from(&self.nights[stay.from as usize]);
        request.check_out.clone_from(&self.nights[(stay.from + stay.nights) as usize]);
        request.lines[0].room_type_id.clone_from(room_type);
        request.lines[0].rate_plan_id.clone_from(rate_plan);
    }
}

async fn add_hotel(loader: &mut Loader, first: Night, rooms: u32) -> anyhow::Result<Vec<Offer>> {
    let hotel = loader.create("/v1/hotels", HOTEL).await?;
    let last = first.plus(Year::NIGHTS as u16 - 1);
    let mut offers = Vec::new();
    let mut lines = Vec::new();
    for nth in 0..ROOM_TYPES_PER_HOTEL {
        let room_type = loader.create(&format!("/v1/hotels/{hotel}/room-types"), ROOM_TYPE).await?;
        let path = format!("/v1/room-types/{room_type}/rate-plans");
        let rate_plan = loader.create(&path, RATE_PLAN).await?;
        lines.push(format!(
            r#"{{"seq":{},"room_type":"{room_type}","rate_plan":"{rate_plan}","from":"{first}","to":"{last}","allotment":{rooms},"price":{}}}"#,
            loader.sent,
            150_000 + nth * 20_000,
        ));
        offers.push(Offer { hotel: hotel.clone(), room_type, rate_plan });
    }
    loader.open(&hotel, &lines).await?;
    Ok(offers)
}
