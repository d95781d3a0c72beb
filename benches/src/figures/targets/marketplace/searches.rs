//! Searches of about 100 hotels over HTTP, beside the barest query that PostgreSQL could answer.

use std::sync::Arc;
use std::thread::available_parallelism;
use std::time::Duration;

use holdfast_postgres::Postgres;
use tokio::task::JoinSet;

use super::demand::GZIP;
use crate::aims;
use crate::cpu_time::CpuTime;
use crate::dice::Dice;
use crate::figures::targets::node::Node;
use crate::figures::targets::{Setup, get, measure};
use crate::http_load::{Maker, Pace, runtime};
use crate::market::{Market, Trip};
use crate::peers::{POSTGRES, postgres};
use crate::report::row;
use crate::rounds::{Rounds, Sample};
use crate::stopwatch::now;

const HOTELS: usize = 100;
/// One place for so many hotels of the marketplace.
const HOTELS_PER_PLACE: usize = 1_000;
const CONNECTIONS_PER_CORE: usize = 4;
/// It knows one plan, no restriction and no tax, and returns two numbers for each hotel.
const BARE_QUERY: &str = "SELECT room / 8, min(total) AS total FROM (
    SELECT room, sum(price_0) AS total FROM nights
    WHERE place = $1 AND night >= $2::int2 AND night < $2::int2 + $3::int2 AND max_adults >= $4 AND held + sold < allotment
    GROUP BY room HAVING count(*) = $3::int2) rooms GROUP BY 1 ORDER BY total LIMIT 20";

const OURS: &str = "Holdfast";

/// The number of a place, and one of its hotels.
type Places = Arc<[(i32, usize)]>;

pub fn run(
    setup: &Setup<'_>,
    node: &Node,
    database: &Postgres,
    market: &Arc<Market>,
) -> anyhow::Result<()> {
    let mut places = Vec::from_iter((0..).zip(market.places.values()));
    places.sort_by_key(|(_, hotels)| hotels.len().abs_diff(HOTELS));
    places.truncate(market.hotels.len() / HOTELS_PER_PLACE);
    let mean = places.iter().map(|it| it.1.len()).sum::<usize>() / places.len();
    println!("\n   searches for one to four adults and two to four nights, on any date");
    row("hotels of a place", &mean.to_string(), &format!("the mean of {} places", places.len()));
    let places: Places = places.into_iter().map(|(number, hotels)| (number, hotels[0])).collect();
    let connections = CONNECTIONS_PER_CORE * available_parallelism()?.get();
    let mut dice = Dice::new(5);
    let mut rounds = Rounds::default();
    for round in 0..=*setup.scale.rounds().end() {
        // The first one fills our summaries and PostgreSQL's buffers.
        let time = setup.time() / if round == 0 { 4 } else { 2 };
        let mut add = |server, load, sample: Sample| {
            if round > 0 {
                rounds.add(server, load, &sample);
            }
        };
        for (load, headers) in
            [("plain", ""), ("gzip", GZIP), ("zstd", "accept-encoding: zstd\r\n")]
        {
            let searcher = |_| {
                let (market, places, mut dice) =
                    (Arc::clone(market), Arc::clone(&places), Dice::new(dice.next()));
                Box::new(move |out: &mut Vec<u8>, _: &[u8]| {
                    let (_, trip) = draw(&market, &places, &mut dice);
                    out.extend(get(&market.search(trip), headers).as_bytes());
                }) as Maker
            };
            let makers = (0..connections).map(searcher).collect();
            add(OURS, load, measure(&node.child, makers, Pace::Closed, time)?);
        }
        let dices = (0..connections).map(|_| Dice::new(dice.next())).collect();
        let queries = query(database, (market, &places), dices, time);
        add(POSTGRES, "plain", runtime()?.block_on(queries)?);
    }
    rounds.print_medians();
    let ratio = |load| Some(rounds.rate(OURS, load)? / rounds.rate(POSTGRES, "plain")?);
    aims::SEARCH.measured(ratio("plain").unwrap_or(f64::NAN));
    aims::SEARCH_GZIP.measured(ratio("gzip").unwrap_or(f64::NAN));
    Ok(())
}

fn draw(market: &Market, places: &Places, dice: &mut Dice) -> (i32, Trip) {
    let (place, hotel) = places[dice.below(places.len() as u32) as usize];
    let check_in = market.first().plus(1 + dice.below(360) as u16);
    let (nights, adults) = (2 + dice.below(3) as u16, 1 + dice.below(4) as u8);
    (place, Trip { hotel, check_in, nights, adults, children_ages: "" })
}

async fn query(
    database: &Postgres,
    (market, places): (&Arc<Market>, &Places),
    dices: Vec<Dice>,
    time: Duration,
) -> anyhow::Result<Sample> {
    let mut callers = Vec::new();
    for dice in dices {
        let client = postgres::connect(database.port()).await?;
        callers.push((client.prepare(BARE_QUERY).await?, client, dice));
    }
    let processes = postgres::processes(database)?;
    let (before, start) = (CpuTime::of_all(&processes), now());
    let mut tasks = JoinSet::new();
    for (statement, client, mut dice) in callers {
        let (market, places) = (Arc::clone(market), Arc::clone(places));
        tasks.spawn(async move {
            let mut count = 0;
            while start.elapsed() < time {
                let (place, trip) = draw(&market, &places, &mut dice);
                let [from, nights, adults] =
                    [trip.check_in.0, trip.nights, trip.adults.into()].map(|it| it as i16);
                client.query(&statement, &[&place, &from, &nights, &adults]).await?;
                count += 1;
            }
            // The client keeps its process, and so its time, alive.
            anyhow::Ok((count, client))
        });
    }
    let done = tasks.join_all().await.into_iter().collect::<Result<Vec<_>, _>>()?;
    let (time, cpu) = (start.elapsed(), CpuTime::of_all(&processes).since(&before));
    Ok(Sample { count: done.iter().map(|it| it.0).sum(), time, cpu, ..Sample::default() })
}
