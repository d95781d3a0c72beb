//! The requests that are timed at every size. Their results are of the same size at each.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use holdfast_engine::civil::LogTimeMs;
use holdfast_server::auth::Role;
use holdfast_server::clock;
use serde_json::{Value, json};

use crate::figures::targets::node::Node;
use crate::figures::targets::{get, post};
use crate::http_load::{Maker, Pace, Wire, load};

/// So many of the first kinds have a target.
pub const WITH_TARGET: usize = 3;
pub const KINDS: [&str; 5] =
    ["hold", "city search", "suggestion", "country search", "country search with children"];

/// Hotels in the circle of a city search.
const CITY_HOTELS: u64 = 100;
const COUNTRY: &str = "bbox=97,5,106,21";
const TYPED: [&str; 4] =
    ["baan", "riverside", "sea resort", "%E0%B8%9A%E0%B9%89%E0%B8%B2%E0%B8%99"];

/// For each kind, the requests that take turns. `{key}` stands for a new idempotency key.
pub struct Requests {
    address: SocketAddr,
    pub all: [Arc<[String]>; KINDS.len()],
}

fn night(ahead: usize) -> String {
    LogTimeMs(clock::wall_clock_ms()).night().plus(ahead as u16).to_string()
}

fn search(place: &str, ahead: usize) -> String {
    get(
        &format!(
            "/v1/search?{place}&check_in={}&check_out={}&adults=2",
            night(ahead),
            night(ahead + 3)
        ),
        "",
    )
}

impl Requests {
    pub fn of(node: &Node) -> anyhow::Result<Self> {
        let address = node.child.address;
        let found = |place: &str, ahead| {
            let (status, reply) = Wire::once(address, search(place, ahead).as_bytes())?;
            ensure!(status == 200, "{reply}");
            anyhow::Ok(serde_json::from_str::<Value>(&reply)?)
        };
        let headers = format!(
            "authorization: Bearer {}\r\nidempotency-key: {{key}}\r\n",
            node.token(Role::Admin, "timed")?
        );
        let mut holds = Vec::new();
        for (ahead, province) in
            (10..27).chain(30..59).chain(80..87).cycle().take(330).enumerate().skip(10)
        {
            for item in
                found(&format!("destination=prv_{province}&sort=stars&limit=50"), ahead)?["items"]
                    .as_array()
                    .into_iter()
                    .flatten()
            {
                let offer = &item["offer"];
                let body = json!({
                    "hotel_id": item["hotel"]["id"], "check_in": night(ahead), "check_out": night(ahead + 3), "ttl_s": 1,
                    "lines": [{"room_type_id": offer["room_type_id"], "rate_plan_id": offer["rate_plan_id"], "quantity": 1, "adults": 2}],
                });
                holds.push(post("/v1/holds", &headers, &body.to_string()));
            }
        }
        // The widest circle in Bangkok that has no more than so many hotels.
        let circle =
            |metres: u32| format!("near=13.745,100.545&radius_km={}", f64::from(metres) / 1e3);
        let mut metres = 100;
        for step in (0..14).rev().map(|bit| 1 << bit) {
            if found(&circle(metres + step), 30)?["total"].as_u64() <= Some(CITY_HOTELS) {
                metres += step;
            }
        }
        let searches = |place: &str| (20..50).map(|ahead| search(place, ahead)).collect();
        let keystrokes = TYPED.iter().flat_map(|text| {
            let letter = if text.starts_with('%') { 9 } else { 1 };
            (2..=text.len() / letter).map(move |typed| text[..typed * letter].replace(' ', "+"))
        });
        let suggestions = keystrokes.map(|text| get(&format!("/v1/destinations?q={text}"), ""));
        let all = [
            holds.into(),
            searches(&circle(metres)),
            suggestions.collect(),
            searches(COUNTRY),
            searches(&format!("{COUNTRY}&children_ages=4,9")),
        ];
        Ok(Self { address, all })
    }

    /// The median seconds of the first `kinds`, one request at a time. None may be shed.
    pub fn time(&self, kinds: usize) -> anyhow::Result<[f64; KINDS.len()]> {
        let mut medians = [0.0; KINDS.len()];
        for (requests, median) in self.all.iter().zip(&mut medians).take(kinds) {
            let done = load(
                self.address,
                vec![maker(requests)],
                Pace::Closed,
                Duration::from_millis(400),
            )?;
            let is_rare_refusal =
                |&(status, count): &(u16, u64)| status == 409 && count * 5 < done.latencies.count();
            ensure!(
                done.failed.iter().all(is_rare_refusal),
                "{:?} for {}",
                done.failed,
                requests[0]
            );
            *median = done.latencies.at(0.5).as_secs_f64();
        }
        Ok(medians)
    }
}

pub fn maker(requests: &Arc<[String]>) -> Maker {
    let requests = Arc::clone(requests);
    let mut number = clock::wall_clock_ms() as usize * 1_000;
    Box::new(move |out, _| {
        number += 1;
        out.extend(requests[number % requests.len()].replace("{key}", &number.to_string()).bytes());
    })
}
