//! Puts the file's hotels on sale: hotel, room types with one rate plan each, submit, approve,
//! allotment and prices.
//!
//! It uses the same API as any partner and admin. It owns the shift of dates: the first arrival is
//! tomorrow by the server's clock, in the hotel's time zone. Invariant: when [`open`] returns,
//! every night of the plan has its allotment and its price.

use anyhow::{Context, bail, ensure};
use holdfast_client::{Client, Reply, Request, clock};
use jiff::civil::Date;
use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};

use super::plan::{HotelPlan, Plan, RoomTypePlan};

/// The file's `adr` is in euros, depends on the guests and is sometimes negative, so it cannot be
/// used. Instead each room type has one price for all nights, in satang: this for the first, and
/// one step more for each further type.
const PRICE_FIRST: u64 = 180_000;
const PRICE_STEP: u64 = 20_000;
/// Nights per ARI line.
const NIGHTS_PER_LINE: usize = 90;
/// Bangkok is at UTC+7 all year, so no time zone data is needed.
const ZONE: &str = "Asia/Bangkok";
const ZONE_OFFSET: jiff::tz::Offset = jiff::tz::offset(7);

/// The server's ids for the plan's hotels and room types.
#[derive(Debug)]
pub struct Listing {
    /// In the order of [`Plan::hotels`].
    pub hotels: Vec<String>,
    /// In the order of [`Plan::room_types`].
    pub room_types: Vec<OpenRoomType>,
    /// The date of the plan's first night.
    pub tomorrow: Date,
}

#[derive(Debug)]
pub struct OpenRoomType {
    pub room_type: String,
    pub rate_plan: String,
    /// Per night, in satang.
    pub price: u64,
}

impl Listing {
    /// The date of the plan's `night`.
    pub fn night(&self, night: usize) -> Date {
        self.tomorrow.saturating_add(i64::try_from(night).unwrap_or(i64::MAX).days())
    }
}

/// Creates the hotels of `plan` and puts them on sale.
pub async fn open(
    plan: &Plan,
    partner: &Client,
    admin: &Client,
    run: &str,
) -> anyhow::Result<Listing> {
    let key = |what: &str, at: usize| format!("replay-{run}-{what}-{at}");
    let mut listing =
        Listing { hotels: vec![], room_types: vec![], tomorrow: Date::constant(1970, 1, 1) };
    for (at, hotel) in plan.hotels.iter().enumerate() {
        let reply = partner.post("/v1/hotels", key("hotel", at), &hotel_body(hotel)).await?;
        let id = created(&reply, &format!("hotel {}", hotel.name))?;
        if at == 0 {
            listing.tomorrow = tomorrow(&reply)?;
        }
        listing.hotels.push(id);
    }
    for (at, kind) in plan.room_types.iter().enumerate() {
        let path = format!("/v1/hotels/{}/room-types", listing.hotels[kind.hotel]);
        let reply = partner.post(path, key("room-type", at), &room_type_body(kind)).await?;
        let room_type = created(&reply, &format!("room type {}", kind.code))?;
        let path = format!("/v1/room-types/{room_type}/rate-plans");
        let reply = partner.post(path, key("rate-plan", at), &rate_plan_body()).await?;
        let rate_plan = created(&reply, &format!("the rate plan of room type {}", kind.code))?;
        let price = PRICE_FIRST + PRICE_STEP * u64::try_from(at)?;
        listing.room_types.push(OpenRoomType { room_type, rate_plan, price });
    }
    for (at, id) in listing.hotels.iter().enumerate() {
        let path = format!("/v1/hotels/{id}/submit");
        let reply = partner.post(path, key("submit", at), &json!({})).await?;
        reply.ok::<Value>().context("submitting the hotel")?;
        let path = format!("/v1/admin/hotels/{id}/approve");
        let reply = admin.post(path, key("approve", at), &json!({})).await?;
        reply.ok::<Value>().context("approving the hotel with --token-admin")?;
    }
    write_nights(plan, &listing, partner, run).await.context("setting rooms and prices")?;
    Ok(listing)
}

fn hotel_body(hotel: &HotelPlan) -> Value {
    json!({
        "name": {
            "th": format!("{} (เล่นซ้ำ)", hotel.name),
            "en": format!("{} (replay)", hotel.name),
        },
        "description": {
            "th": "โรงแรมจากชุดข้อมูลการจองที่เผยแพร่แล้ว",
            "en": "The hotel of the published booking demand data.",
        },
        "province": "TH-83",
        "lat": 7.8804,
        "lon": 98.3923,
        "stars": 4,
        "property_type": "resort",
        "amenities": [],
        "zone": ZONE,
        "currency": "THB",
        "max_stay": hotel.longest_stay,
        "check_in_time": "14:00",
        "check_out_time": "12:00",
    })
}

fn room_type_body(kind: &RoomTypePlan) -> Value {
    json!({
        "name": {"th": format!("ห้องแบบ {}", kind.code), "en": format!("Room type {}", kind.code)},
        "max_adults": kind.adults_max,
        "max_children": kind.children_max,
        "max_occupancy": kind.people_max,
        "beds": [],
        "size_m2": 30,
        "amenities": [],
    })
}

fn rate_plan_body() -> Value {
    json!({
        "name": {"th": "ราคามาตรฐาน", "en": "Standard rate"},
        "meal_plan": "breakfast",
        "tax_inclusive": false,
    })
}

fn created(reply: &Reply, what: &str) -> anyhow::Result<String> {
    let body: Value = reply.ok().with_context(|| format!("creating {what}"))?;
    let id = body["id"].as_str().map(str::to_owned);
    id.with_context(|| format!("creating {what}: the reply contains no id: {body}"))
}

/// The day after the hotel's today, by the `Date` header of `reply`, because this machine's clock
/// may differ. Falls back to the local clock if a proxy has removed the header.
fn tomorrow(reply: &Reply) -> anyhow::Result<Date> {
    let now = match reply.header("date") {
        Some(date) => jiff::fmt::rfc2822::parse(date)
            .with_context(|| format!("the server's date is {date:?}"))?
            .timestamp(),
        None => Timestamp::from_millisecond(i64::try_from(clock::wall_clock_ms())?)?,
    };
    Ok(now.to_zoned(ZONE_OFFSET.to_time_zone()).date().tomorrow()?)
}

/// Sets allotment and price of every night.
async fn write_nights(
    plan: &Plan,
    listing: &Listing,
    partner: &Client,
    run: &str,
) -> anyhow::Result<()> {
    let lines = ari_lines(plan, listing);
    let body: String = lines.iter().map(|line| format!("{line}\n")).collect();
    let request = Request::post(format!("/v1/ari?source=replay-{run}"))
        .key(format!("replay-{run}-ari"))
        .bytes("application/x-ndjson", body);
    let mut accepted = 0;
    for result in partner.send(&request).await?.ok_lines::<Value>()? {
        match result["status"].as_str() {
            Some("applied" | "unchanged") => accepted += 1,
            Some(_) if result.to_string().contains("horizon") => bail!(
                "a line was not applied: {result}; the file spans {} nights: start the server with \
                 a longer horizon, such as `--horizon {}`",
                plan.nights,
                (plan.nights + 2).next_multiple_of(100)
            ),
            Some(_) => bail!("a line was not applied: {result}"),
            None => {
                ensure!(result["summary"]["code"].is_null(), "the stream ended early: {result}");
            }
        }
    }
    let sent = lines.len();
    ensure!(accepted == sent, "{sent} lines of rooms and prices were sent, {accepted} accepted");
    Ok(())
}

fn ari_lines(plan: &Plan, listing: &Listing) -> Vec<Value> {
    let mut lines = Vec::new();
    for (kind, open) in plan.room_types.iter().zip(&listing.room_types) {
        for from in (0..plan.nights).step_by(NIGHTS_PER_LINE) {
            let last = (from + NIGHTS_PER_LINE).min(plan.nights) - 1;
            lines.push(json!({
                "seq": lines.len() + 1,
                "room_type": open.room_type,
                "rate_plan": open.rate_plan,
                "from": listing.night(from),
                "to": listing.night(last),
                "allotment": kind.rooms,
                "price": open.price,
            }));
        }
    }
    lines
}
