//! Gives a node the demo's hotels, and bookings for the trips that guests like.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::Context;
use holdfast_engine::civil::LogTimeMs;
use holdfast_sdk::{BookingRequest, Client, Guest, HoldRequest, Line, Payment};
use holdfast_server::auth::Role;
use holdfast_server::clock;
use holdfast_server::demo::{Demo, NIGHTS_DEFAULT, RoomIds, Settings};
use serde_json::to_string;
use tokio::task::JoinSet;

use crate::dice::Dice;
use crate::figures::targets::loader::Loader;
use crate::figures::targets::node::Node;
use crate::http_load::runtime;
use crate::market::{Hotel, Market};
use crate::peers::shop::stock::Booked;
use crate::report::{row, short};
use crate::rounds::until_idle;
use crate::stopwatch::now;

/// The hotels belong to them in turn.
pub const PARTNERS: usize = 32;
const CALLERS: u64 = 2_048;
const AGENTS: u64 = 4;

pub fn partner(node: &Node, number: usize) -> anyhow::Result<String> {
    node.token(Role::Partner, &format!("partner-{number}"))
}

pub fn hotels(node: &Node, hotels: usize) -> anyhow::Result<(Arc<Demo>, Arc<Market>)> {
    let start = now();
    let first = LogTimeMs(clock::wall_clock_ms()).night().plus(1);
    let (seed, today) = (Dice::new(1).next(), first.to_string().parse()?);
    let demo = Arc::new(Demo::new(Settings { seed, hotels, today, nights: NIGHTS_DEFAULT }));
    let added = runtime()?.block_on(async {
        let mut tasks = JoinSet::new();
        for number in 0..PARTNERS {
            let tokens =
                [partner(node, number)?, node.token(Role::Admin, &format!("admin-{number}"))?];
            let loader = Loader::connect(node.child.address, tokens, 0).await?;
            tasks.spawn(add_hotels(loader, Arc::clone(&demo), number));
        }
        tasks.join_all().await.into_iter().collect::<anyhow::Result<Vec<_>>>()
    })?;
    let market = Market::new(first, added.into_iter().flatten().collect());
    let sizes = || market.places.values().map(Vec::len);
    let remark = format!(
        "{} places; a search meets {} hotels on average, and {} at most",
        market.places.len(),
        sizes().map(|size| size * size).sum::<usize>() / hotels,
        sizes().max().unwrap_or(0),
    );
    row("the hotels are loaded", &short(start.elapsed()), &remark);
    Ok((demo, Arc::new(market)))
}

async fn add_hotels(
    mut loader: Loader,
    demo: Arc<Demo>,
    first: usize,
) -> anyhow::Result<Vec<Hotel>> {
    let mut hotels = Vec::new();
    let mut seq = 1;
    for number in (first..demo.len()).step_by(PARTNERS) {
        let hotel = demo.hotel(number).context("no such hotel")?;
        let id = loader.create("/v1/hotels", &to_string(&hotel.body)?).await?;
        let mut ids = Vec::new();
        for room in &hotel.rooms {
            let path = format!("/v1/hotels/{id}/room-types");
            let room_type = loader.create(&path, &to_string(&room.body)?).await?;
            let path = format!("/v1/room-types/{room_type}/rate-plans");
            let mut rate_plans = Vec::new();
            for plan in &room.plans {
                rate_plans.push(loader.create(&path, &to_string(&plan.body)?).await?);
            }
            ids.push(RoomIds { room_type, rate_plans });
        }
        let lines = hotel.ari(&ids, seq).map(|it| to_string(&it)).collect::<Result<Vec<_>, _>>()?;
        seq += lines.len() as u64;
        loader.open(&id, &lines).await?;
        hotels.push(Hotel::of(&hotel, number, id, &ids));
    }
    Ok(hotels)
}

/// Agents book them, each for another customer.
pub fn bookings(node: &Node, market: &Arc<Market>, bookings: usize) -> anyhow::Result<Vec<Booked>> {
    let start = now();
    let begun = Arc::new(AtomicUsize::new(0));
    let booked = runtime()?.block_on(async {
        let mut tasks = JoinSet::new();
        for agent in 0..AGENTS {
            let client = Client::builder([format!("http://{}", node.child.address)]);
            let client = client.token(node.token(Role::Agent, &format!("agent-{agent}"))?);
            let client = client.minimal_replies(true).build()?;
            for caller in (agent..CALLERS).step_by(AGENTS as usize) {
                let (client, market, begun) =
                    (client.clone(), Arc::clone(market), Arc::clone(&begun));
                tasks.spawn(async move {
                    let (mut booked, mut dice) = (Vec::new(), Dice::new(!caller));
                    // Relaxed: only a count.
                    while begun.fetch_add(1, Ordering::Relaxed) < bookings {
                        booked.push(book(&client, &market, &mut dice).await?);
                    }
                    anyhow::Ok(booked)
                });
            }
        }
        tasks.join_all().await.into_iter().collect::<anyhow::Result<Vec<_>>>()
    })?;
    until_idle(node.child.id());
    row("the bookings are made", &short(start.elapsed()), "");
    Ok(booked.concat())
}

/// Tries other trips until one can be had.
async fn book(client: &Client, market: &Market, dice: &mut Dice) -> anyhow::Result<Booked> {
    loop {
        let (trip, at, plan) = market.choice(dice);
        let hotel = &market.hotels[trip.hotel];
        let room = &hotel.rooms[at];
        let line = Line::new(&room.id, &room.plans[plan].id, trip.adults);
        let [check_in, check_out] = [trip.check_in, trip.check_out()].map(|it| it.to_string());
        let stay = HoldRequest::new(&hotel.id, check_in, check_out, vec![line]);
        let guest = Guest::new("Somchai Jaidee", format!("{:x}@example.com", dice.next()));
        let payment = Payment::with_token("mock", "tok_ok");
        match client.book(&BookingRequest::for_stay(stay, guest, payment)).await {
            Err(error)
                if error.problem().is_some_and(|it| super::demand::is_refusal(it.status)) => {}
            booked => return Ok(booked.map(|_| (trip, at))?),
        }
    }
}
