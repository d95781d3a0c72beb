//! The load that a marketplace really has, on Holdfast and on the usual design.

mod answers;
mod demand;
mod highest;
mod opening;
mod searches;
mod tolerance;

use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use holdfast_postgres::Postgres;
use holdfast_server::demo::Demo;

use self::demand::Demand;
use self::highest::{Search, Side};
use super::node::Node;
use super::{NO_REDIS, Setup};
use crate::aims;
use crate::child::Child;
use crate::dice::IS_TRAINING;
use crate::http_load::runtime;
use crate::market::Market;
use crate::peers::redis::{self, Redis};
use crate::peers::shop::stock::{self, Booked};
use crate::peers::{REDIS_AND_VALKEY, postgres, shop};
use crate::plot::{self, Bar};
use crate::report::{Includes, row, short, title};
use crate::rounds::until_machine_has_settled;
use crate::stopwatch::timed;

const HOTELS: usize = 20_000;
const BOOKINGS: usize = 1_000_000;

const ONE: &str = "Holdfast, one node";
const THREE: &str = "Holdfast, three nodes and the mirror";
const PEER: &str = "PostgreSQL";
const CACHED: &str = "PostgreSQL with a cache";

/// `parts` names what is measured.
pub fn run(setup: &Setup<'_>, parts: &[String]) -> anyhow::Result<()> {
    let has = |part: &str| parts.iter().any(|name| name.ends_with(part));
    let (hotels, bookings) = (setup.scale.of(HOTELS), setup.scale.of(BOOKINGS));
    let search = Search::new(setup.scale, Duration::from_secs(60) * setup.minutes);
    title(
        "marketplace",
        Includes::Http,
        &format!(
        "{hotels} hotels and {bookings} bookings. Requests arrive at random times and ask for gzip.
         {}
         {search}",
        demand::mix(),
    ),
    );
    let dir = tempfile::tempdir_in(setup.scratch)?;
    let node = Node::start(setup.builds.first.as_deref(), &dir.path().join("node"), "")?;
    let (demo, market) = opening::hotels(&node, hotels)?;
    let booked = opening::bookings(&node, &market, bookings)?;
    let demand = Demand::new(&node, &market, setup.scale)?;
    let mut rates = Vec::<(&str, f64)>::new();
    let mut measure = |side: Side<'_>| {
        until_machine_has_settled();
        let (rate, stale) = search.highest(&side, &demand)?;
        if side.name.starts_with("Holdfast") {
            aims::STALE.measured(stale as f64);
        }
        rates.push((side.name, rate));
        // After each side, so that a later failure does not lose it.
        draw(&rates)
    };

    let database = (has("search") || has("peers"))
        .then(|| stocked(setup.scratch, &demo, &market, &booked))
        .transpose()?;
    let catalogue = dir.path().join("hotels.json");
    if let Some(database) = &database {
        fs::write(&catalogue, serde_json::to_vec(&*market)?)?;
        let shop = Child::shop(&catalogue, database.port(), None)?;
        answers::check_same([node.child.address, shop.address], &demand)?;
        if has("search") {
            searches::run(setup, &node, database, &market)?;
        }
    }
    if has("one") {
        measure(Side::of_nodes(ONE, &[&node], Vec::new()))?;
    }
    if let Some(database) = database.filter(|_| has("peers")) {
        let mut measure_shop = |name, cache: Option<&Redis>| {
            let shop = Child::shop(&catalogue, database.port(), cache.map(|it| it.address))?;
            let mut processes = postgres::processes(&database)?;
            processes.extend(cache.map(|it| it.process.id()).into_iter().chain([shop.id()]));
            measure(Side { name, addresses: vec![shop.address], processes, nodes: &[] })
        };
        measure_shop(PEER, None)?;
        if let Some(program) = REDIS_AND_VALKEY.into_iter().find_map(redis::installed) {
            let cache = Redis::start(&program, setup.scratch, shop::REDIS_SETTINGS);
            let cache = runtime()?.block_on(cache)?;
            measure_shop(CACHED, Some(&cache))?;
            let hits = runtime()?.block_on(cache.share_of_hits())?;
            row(
                "reads that the cache has answered",
                &format!("{:.0} %", hits * 100.0),
                "in all loads",
            );
        }
    }
    if has("three") {
        // Without PostgreSQL, a training still has the nodes.
        let mirror =
            (!*IS_TRAINING).then(|| Postgres::start_in(setup.scratch, super::resync::SETTINGS));
        let (node, processes) = match &mirror {
            Some(mirror) => {
                let (node, time) = node.mirrored(mirror)?;
                row("the mirror is filled", &short(time), "");
                node.until_mirrored()?;
                super::resync::settle(mirror);
                (node, postgres::processes(mirror)?)
            }
            None => (node, Vec::new()),
        };
        let [second, third] = node.add_voters()?;
        measure(Side::of_nodes(THREE, &[&node, &second, &third], processes))?;
    }
    compare(&rates);
    Ok(())
}

/// The peer's database, with the same hotels and bookings.
fn stocked(
    scratch: &Path,
    demo: &Demo,
    market: &Arc<Market>,
    booked: &[Booked],
) -> anyhow::Result<Postgres> {
    let database = Postgres::start_in(scratch, shop::POSTGRES_SETTINGS);
    let fill = async {
        stock::fill(&postgres::connect(database.port()).await?, demo, market, booked).await
    };
    let (time, filled) = timed(|| runtime()?.block_on(fill));
    filled?;
    row("PostgreSQL has the same", &short(time), shop::POSTGRES_SETTINGS);
    Ok(database)
}

fn rate_of(name: &str, rates: &[(&str, f64)]) -> Option<f64> {
    rates.iter().find(|it| it.0 == name).map(|it| it.1)
}

fn compare(rates: &[(&str, f64)]) {
    let rate = |name| rate_of(name, rates);
    if let Some((own, peer)) = rate(ONE).zip(rate(PEER)) {
        aims::MARKETPLACE.measured(own / peer);
        match rate(CACHED) {
            Some(cached) => aims::MARKETPLACE_CACHED.measured(own / cached),
            None => aims::MARKETPLACE_CACHED.skipped(NO_REDIS),
        }
    }
}

fn draw(rates: &[(&str, f64)]) -> anyhow::Result<()> {
    let bar = |name: &'static str| {
        let bar = if name.starts_with("Holdfast") { Bar::ours } else { Bar::other };
        Some(bar(name, rate_of(name, rates)?))
    };
    let bars = Vec::from_iter([ONE, THREE, CACHED, PEER].into_iter().filter_map(bar));
    let unit = "requests per second, with a p99 of 50 ms for reads and 100 ms for writes";
    Ok(plot::bars("marketplace", "A marketplace's load", unit, &bars)?)
}
