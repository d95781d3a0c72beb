//! Checks what the two sides answer: whether it is the same, and whether it is still true.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::ensure;
use serde_json::Value;

use super::demand::{Demand, GZIP};
use crate::dice::Dice;
use crate::figures::targets::get;
use crate::http_load::{Pace, Wire, load, runtime};
use crate::market::{Market, Trip};
use crate::report::row;
use crate::stopwatch::now;

const COMPARED: usize = 500;
/// The pause between two pages that are checked during a load.
const AUDIT_EVERY: Duration = Duration::from_millis(300);
pub const PAST_CACHES: &str = "accept-encoding: gzip\r\ncache-control: no-cache\r\n";

/// A hotel's id if the reply names one, a plan's id, the total, and the available rooms.
type Offer = [Value; 4];

/// A connection, and the requests and the bytes of JSON that it has had.
struct Reader {
    wire: Wire,
    requests: u64,
    bytes: usize,
}

impl Reader {
    async fn connect(address: SocketAddr) -> anyhow::Result<Self> {
        Ok(Self { wire: Wire::connect(address).await?, requests: 0, bytes: 0 })
    }

    /// The number of hotels if it is a search, and the offers that can be booked.
    async fn offers(&mut self, path: &str, headers: &str) -> anyhow::Result<(Value, Vec<Offer>)> {
        let (status, text) = self.wire.send(get(path, headers).as_bytes()).await?;
        ensure!(status == 200, "status {status} for {path}");
        (self.requests, self.bytes) = (self.requests + 1, self.bytes + text.len());
        let reply: Value = serde_json::from_str(&text)?;
        let offers = reply["items"].as_array().into_iter().flatten().filter_map(|item| {
            let offer = item.get("offer").unwrap_or(item);
            let total = offer.get("quote").unwrap_or(offer).get("total")?;
            let fields = [&item["hotel"]["id"], &offer["rate_plan_id"], total, &offer["available"]];
            (offer["available"] != 0).then(|| fields.map(Value::clone))
        });
        Ok((reply["total"].clone(), offers.collect()))
    }

    /// Whether a search shows an offer although, before and after, its hotel has said that the room
    /// or the price is gone.
    async fn is_stale(&mut self, market: &Market, trip: Trip) -> anyhow::Result<bool> {
        let search = market.search(trip);
        let (_, shown) = self.offers(&search, GZIP).await?;
        let (_, current) = self.offers(&search, PAST_CACHES).await?;
        for offer in &shown {
            let has = |offers: &[Offer]| offers.iter().any(|it| it[1..3] == offer[1..3]);
            let offers = trip.offers(offer[0].as_str().unwrap_or_default());
            if !has(&current)
                && !has(&self.offers(&offers, PAST_CACHES).await?.1)
                && has(&self.offers(&search, GZIP).await?.1)
                && !has(&self.offers(&offers, PAST_CACHES).await?.1)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Sends the same writes to both sides. Fails unless they then find the same hotels in the same
/// order, with the same plans, totals and rooms.
pub fn check_same(sides: [SocketAddr; 2], demand: &Demand) -> anyhow::Result<()> {
    let mut refused = Vec::new();
    for address in sides {
        let (mut dice, time) = (Dice::new(2), Duration::from_secs(60));
        load(address, demand.hoteliers(&mut dice), Pace::Each(10), time)?.check()?;
        let done = load(address, vec![demand.buyer(dice)], Pace::Each(1_000), time)?;
        refused.push(done.failed.iter().map(|it| it.1).sum::<u64>());
    }
    ensure!(refused[0] == refused[1], "the two sides have refused {refused:?} writes");
    runtime()?.block_on(async {
        let (mut own, mut peer) =
            (Reader::connect(sides[0]).await?, Reader::connect(sides[1]).await?);
        let (market, mut dice, mut offers) = (&demand.market, Dice::new(3), 0);
        for trip in (0..COMPARED).map(|_| market.trip(&mut dice)) {
            for path in [market.search(trip), trip.offers(&market.hotels[trip.hotel].id)] {
                let (one, other) =
                    (own.offers(&path, GZIP).await?, peer.offers(&path, GZIP).await?);
                ensure!(one == other, "{path} differs:\n{one:?}\n{other:?}");
                offers += one.1.len();
            }
        }
        ensure!(offers > COMPARED, "the searches have found next to nothing");
        let [own, peer] = [own, peer].map(|it| it.bytes as u64 / it.requests);
        let remark = format!("{} refusals alike; replies of {own} and {peer} bytes", refused[0]);
        row("offers that both sides show alike", &offers.to_string(), &remark);
        Ok(())
    })
}

/// Pages of search results that were checked during a load.
#[derive(Default)]
pub struct Audit {
    pub pages: u64,
    /// With a room or a price that was gone.
    pub stale: u64,
    pub requests: u64,
}

pub async fn audit(
    address: SocketAddr,
    market: &Market,
    mut dice: Dice,
    until: Instant,
    is_lost: impl Fn() -> bool,
) -> anyhow::Result<Audit> {
    let mut reader = Reader::connect(address).await?;
    let mut audit = Audit::default();
    while now() < until && !is_lost() {
        audit.stale += u64::from(reader.is_stale(market, market.trip(&mut dice)).await?);
        audit.pages += 1;
        tokio::time::sleep_until(until.min(now() + AUDIT_EVERY).into()).await;
    }
    Ok(Audit { requests: reader.requests, ..audit })
}
