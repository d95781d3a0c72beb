//! The probe's test hotel: creates it, finds it, and keeps one night of it on sale.

use anyhow::{Context, ensure};
use jiff::ToSpan;
use jiff::civil::Date;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{post, send};
use crate::{Client, Reply, Request};

const PROPERTY_TYPE: &str = "test";
const NAME: &str = "Holdfast probe (test hotel)";
/// Far enough to be in the future in every zone, and within the shortest horizon.
const DAYS_AHEAD: i32 = 7;
/// A hold that is not released expires soon, so the rooms last even with a round a second.
const HOLD_TTL_S: u32 = 30;
const ROOMS: u32 = 500;

#[derive(Deserialize)]
struct Hotel {
    id: String,
    status: String,
    lat: f64,
    lon: f64,
    room_types: Vec<RoomType>,
}

#[derive(Deserialize)]
struct RoomType {
    id: String,
    rate_plans: Vec<RatePlan>,
}

#[derive(Deserialize)]
struct RatePlan {
    id: String,
}

#[derive(Deserialize)]
struct Page {
    items: Vec<Value>,
}

/// Creates what is missing, so that it can continue after a failure. Returns the hotel's id.
pub async fn create(client: &Client) -> anyhow::Result<String> {
    let name = json!({"th": "โรงแรมทดสอบของ Holdfast", "en": NAME});
    let id = match find(client).await? {
        Some(id) => id,
        None => {
            let body = json!({"name": name, "property_type": PROPERTY_TYPE, "stars": 0,
                "province": "TH-10", "lat": 13.75, "lon": 100.5});
            post(client, "/v1/hotels", &body).await?
        }
    };
    let hotel: Hotel = read(client, format!("/v1/hotels/{id}")).await?.json()?;
    let room_type = match hotel.room_types.first() {
        Some(room_type) => room_type.id.clone(),
        None => {
            let body =
                json!({"name": name, "max_adults": 2, "max_children": 0, "max_occupancy": 2});
            post(client, &format!("/v1/hotels/{id}/room-types"), &body).await?
        }
    };
    if hotel.offering().is_none() {
        let body = json!({"name": name, "tax_inclusive": true});
        post(client, &format!("/v1/room-types/{room_type}/rate-plans"), &body).await?;
    }
    if hotel.status == "draft" {
        post(client, &format!("/v1/hotels/{id}/submit"), &json!({})).await?;
    }
    Ok(id)
}

/// Creates the hotel and approves it. One that an admin has suspended stays so.
pub async fn set_up(partner: &Client, admin: &Client) -> anyhow::Result<()> {
    let id = create(partner).await?;
    let hotel: Hotel = read(partner, format!("/v1/hotels/{id}")).await?.json()?;
    if hotel.status == "pending" {
        post(admin, &format!("/v1/admin/hotels/{id}/approve"), &json!({})).await?;
    }
    Ok(())
}

async fn read(client: &Client, path: String) -> anyhow::Result<Reply> {
    send(client, Request::get_linearizable(path)).await
}

async fn find(client: &Client) -> anyhow::Result<Option<String>> {
    let reply = read(client, "/v1/hotels?limit=200".into()).await?;
    let is_ours = |it: &&Value| it["property_type"] == PROPERTY_TYPE && it["name"]["en"] == NAME;
    let page: Page = reply.json()?;
    let id = page.items.iter().find(is_ours).and_then(|hotel| hotel["id"].as_str());
    ensure!(
        id.is_some() || reply.field("next_cursor").is_none(),
        "this organisation has too many hotels; give the probe a partner token of its own"
    );
    Ok(id.map(str::to_owned))
}

impl Hotel {
    /// The ids of its room type and rate plan.
    fn offering(&self) -> Option<(String, String)> {
        let room_type = self.room_types.first()?;
        Some((room_type.id.clone(), room_type.rate_plans.first()?.id.clone()))
    }
}

/// One night at the test hotel.
pub struct Stay {
    hotel: Hotel,
    room_type: String,
    rate_plan: String,
    check_in: Date,
    check_out: Date,
}

impl Stay {
    /// Finds the hotel, and puts the night on sale unless an earlier round has.
    pub async fn prepare(client: &Client) -> anyhow::Result<Self> {
        const CREATE: &str = "this organisation has no test hotel; run `holdfast probe --create`";
        let id = find(client).await?.context(CREATE)?;
        let reply = read(client, format!("/v1/hotels/{id}")).await?;
        let hotel: Hotel = reply.json()?;
        let (room_type, rate_plan) = hotel.offering().context(CREATE)?;
        ensure!(
            hotel.status == "live",
            "the test hotel is {}; run `holdfast admin hotel approve {id}`",
            hotel.status
        );
        let now = jiff::fmt::rfc2822::parse(reply.header("date").context("a reply has no date")?)?;
        let check_in = now.date().checked_add(DAYS_AHEAD.days())?;
        let stay = Self { hotel, room_type, rate_plan, check_in, check_out: check_in.tomorrow()? };
        let path = format!("/v1/hotels/{id}/inventory?from={check_in}&to={check_in}");
        let cells: Page = read(client, path).await?.json()?;
        if !cells.items.iter().any(|cell| cell["allotment"] == ROOMS) {
            stay.stock(client).await?;
        }
        Ok(stay)
    }

    async fn stock(&self, client: &Client) -> anyhow::Result<()> {
        let Self { room_type, rate_plan, check_in, .. } = self;
        let rows = format!(
            "room_type,rate_plan,from,to,allotment,price_minor\n\
             {room_type},{rate_plan},{check_in},{check_in},{ROOMS},100000\n"
        );
        let reply = send(client, Request::post("/v1/ari").bytes("text/csv", rows)).await?;
        let results = String::from_utf8_lossy(&reply.body);
        let result: Value = serde_json::from_str(results.lines().next().unwrap_or_default())?;
        let is_set = result["status"] == "applied" || result["status"] == "unchanged";
        ensure!(is_set, "the rooms of the test hotel were not accepted: {result}");
        Ok(())
    }

    /// Fails unless the search offers this stay.
    pub async fn search(&self, client: &Client) -> anyhow::Result<()> {
        let Self { hotel: Hotel { id, lat, lon, .. }, check_in, check_out, .. } = self;
        let path = format!(
            "/v1/search?near={lat},{lon}&radius_km=1&property_type={PROPERTY_TYPE}\
             &check_in={check_in}&check_out={check_out}&adults=2&limit=100"
        );
        let found: Page = read(client, path).await?.json()?;
        let is_found = found.items.iter().any(|item| item["hotel"]["id"] == *id);
        ensure!(is_found, "{id} is not offered on {check_in}; `/v1/hotels/{id}/explain` says why");
        Ok(())
    }

    pub fn hold(&self) -> Value {
        json!({
            "hotel_id": self.hotel.id, "check_in": self.check_in, "check_out": self.check_out,
            "lines": [{"room_type_id": self.room_type, "rate_plan_id": self.rate_plan,
                "quantity": 1, "adults": 2}],
            "ttl_s": HOLD_TTL_S,
        })
    }
}
