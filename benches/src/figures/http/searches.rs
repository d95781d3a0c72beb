//! Searches over HTTP: the time of one on an idle machine, and the highest rate.

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;

use super::{CONNECTIONS, Door, Measured};
use crate::aims;
use crate::child::Child;
use crate::figures::Scale;
use crate::guests::Searches;
use crate::http_load::Pace;
use crate::plot::{self, Bar};
use crate::report::{Includes, medians, title};
use crate::world::{CITY, TOWN};

const TIME: Duration = Duration::from_secs(1);

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let door = Door::open(scratch, 0)?;
    title("http-search", Includes::Http, &format!(
        "GET /v1/search of a city with {} hotels and a town with {}, first page of 20 as JSON, closed loop,
         beside an empty axum handler that answers with as many bytes. The difference of their medians on
         one connection is the search's own time.",
        door.world.in_city, door.world.in_town,
    ));
    let city = Searches::of_city(door.world);
    let (bare, _) = door.floor_of(city.maker(door.server.address, 0))?;
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let run = |name, server: &Child, province, connections| {
            let makers = Searches { province, ..city }.makers(server.address, connections);
            let measured = Measured::of(server, makers, Pace::Closed, TIME)?;
            ensure!(measured.done.failed.is_empty(), "failed: {:?}", measured.done.failed);
            measured.show(round, name);
            Ok(measured.done)
        };
        let p50_us = |name, server, province| {
            anyhow::Ok(run(name, server, province, 1)?.latencies.at(0.5).as_secs_f64() * 1e6)
        };
        rounds.push([
            p50_us("city, one connection", &door.server, CITY)?,
            p50_us("town, one connection", &door.server, TOWN)?,
            p50_us("  empty handler", &bare, CITY)?,
            run("city, 64 connections", &door.server, CITY, CONNECTIONS)?.rate(),
            run("  empty handler", &bare, CITY, CONNECTIONS)?.rate(),
        ]);
    }
    let [city_us, town_us, floor_us, searches, floor] = medians(&rounds);
    aims::CITY.measured(city_us - floor_us);
    aims::TOWN.measured(town_us - floor_us);
    aims::SEARCHES.measured(searches / floor);
    let bars = [
        Bar::ours("city of 500 hotels", city_us),
        Bar::ours("town of 100 hotels", town_us),
        Bar::other("empty handler", floor_us),
    ];
    Ok(plot::bars("search", "One search over HTTP", "p50 in µs; less is better", &bars)?)
}
