//! Fills the shop's database with the demo's nights, and with the bookings that Holdfast has.

use std::pin::Pin;

use anyhow::{Context, ensure};
use holdfast_engine::Night;
use holdfast_server::demo::body::AriLine;
use holdfast_server::demo::{Demo, NIGHTS_DEFAULT, RoomIds};
use tokio_postgres::Client;
use tokio_postgres::binary_copy::BinaryCopyInWriter;
use tokio_postgres::types::Type;

use super::{PLANS_MAX, ROOMS_MAX};
use crate::market::{Hotel, Market, Trip};

const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/// What a stay is worth by a hotel's stars, as in Holdfast's order `recommended`.
const WORTH: [i32; 6] = [10, 10, 20, 55, 130, 300];
/// Each runs in a transaction of its own.
const AFTERWARDS: [&str; 7] = [
    "ALTER TABLE nights ADD PRIMARY KEY (room, night)",
    "CREATE INDEX ON nights (place, night)",
    "CREATE INDEX ON hotels (place)",
    "ALTER TABLE bookings ADD PRIMARY KEY (hold)",
    "VACUUM (FREEZE, ANALYZE)",
    "CHECKPOINT",
    "CREATE EXTENSION pg_prewarm; SELECT pg_prewarm(oid) FROM pg_class WHERE relname LIKE 'nights%'",
];

/// A booked trip, and the position of its room type.
pub type Booked = (Trip, usize);

#[derive(Clone, Copy, Default)]
struct Cell {
    prices: [Option<i32>; PLANS_MAX],
    min_stay: i16,
    allotment: i16,
    sold: i16,
}

/// A room type's number, its most adults, children and guests, and its nights.
type Calendar = (i32, [i16; 3], Vec<Cell>);

pub async fn fill(
    client: &Client,
    demo: &Demo,
    market: &Market,
    booked: &[Booked],
) -> anyhow::Result<()> {
    client.batch_execute(concat!("BEGIN;", include_str!("schema.sql"))).await?;
    let mut by_hotel = vec![Vec::new(); market.hotels.len()];
    let (int2, int4, int8) = (Type::INT2, Type::INT4, Type::INT8);
    let types = [int8.clone(), int4.clone(), int2.clone(), int2.clone(), int8, Type::TEXT];
    let mut bookings = copy(client, "bookings", &types).await?;
    // The shop's own holds have positive ids.
    for (&(trip, room), id) in booked.iter().zip(1_i64..) {
        by_hotel[trip.hotel].push((trip, room));
        let (room, from) = ((trip.hotel * ROOMS_MAX + room) as i32, trip.check_in.0 as i16);
        let guest = r#"{"name":"Somchai Jaidee","email":"somchai@example.com"}"#;
        bookings
            .as_mut()
            .write(&[&-id, &room, &from, &(trip.nights as i16), &0_i64, &guest])
            .await?;
    }
    bookings.as_mut().finish().await?;

    let mut hotels = Vec::new();
    let mut nights =
        copy(client, "nights", &[vec![int4.clone(); 5], vec![int2; 8]].concat()).await?;
    for (place, numbers) in (0_i32..).zip(market.places.values()) {
        let mut calendars = Vec::new();
        for &number in numbers {
            let hotel = &market.hotels[number];
            let (stars, more) =
                calendars_of(demo, market.first(), (number, hotel), &by_hotel[number])?;
            hotels.push((number as i32, place, WORTH[stars], hotel.adds_taxes));
            calendars.extend(more);
        }
        for at in 0..NIGHTS_DEFAULT {
            let night = market.first().plus(at).0 as i16;
            for (room, [adults, children, guests], cells) in &calendars {
                let Cell { prices: [first, second, third], min_stay, allotment, sold } =
                    &cells[usize::from(at)];
                nights
                    .as_mut()
                    .write(&[
                        &place, room, first, second, third, &night, adults, children, guests,
                        min_stay, allotment, &0_i16, sold,
                    ])
                    .await?;
            }
        }
    }
    nights.as_mut().finish().await?;

    let mut rows = copy(client, "hotels", &[int4.clone(), int4.clone(), int4, Type::BOOL]).await?;
    for (hotel, place, worth, adds_taxes) in &hotels {
        rows.as_mut().write(&[hotel, place, worth, adds_taxes]).await?;
    }
    rows.as_mut().finish().await?;
    for statement in ["COMMIT"].iter().chain(&AFTERWARDS) {
        client.batch_execute(statement).await?;
    }
    Ok(())
}

async fn copy(
    client: &Client,
    table: &str,
    types: &[Type],
) -> anyhow::Result<Pin<Box<BinaryCopyInWriter>>> {
    let sink = client.copy_in(&format!("COPY {table} FROM STDIN (FORMAT binary, FREEZE)")).await?;
    Ok(Box::pin(BinaryCopyInWriter::new(sink, types)))
}

/// A hotel's stars, and its calendars as its bulk lines and its bookings leave them.
fn calendars_of(
    demo: &Demo,
    first: Night,
    (number, hotel): (usize, &Hotel),
    booked: &[Booked],
) -> anyhow::Result<(usize, Vec<Calendar>)> {
    let drawn = demo.hotel(hotel.number).context("no such hotel")?;
    let fits =
        drawn.rooms.len() <= ROOMS_MAX && drawn.rooms.iter().all(|it| it.plans.len() <= PLANS_MAX);
    ensure!(fits, "a hotel has more room types or plans than the shop");
    let mut calendars =
        Vec::from_iter(drawn.rooms.iter().zip(number * ROOMS_MAX..).map(|(it, room)| {
            let most = [it.body.max_adults, it.body.max_children, it.body.max_occupancy];
            (room as i32, most.map(i16::from), vec![Cell::default(); NIGHTS_DEFAULT.into()])
        }));
    // Positions stand in for the ids.
    let ids = Vec::from_iter(drawn.rooms.iter().enumerate().map(|(at, room)| RoomIds {
        room_type: at.to_string(),
        rate_plans: (0..room.plans.len()).map(|at| at.to_string()).collect(),
    }));
    for line in drawn.ari(&ids, 0) {
        let (_, _, cells) = &mut calendars[line.room_type.parse::<usize>()?];
        let plan = line.rate_plan.map(str::parse).transpose()?;
        for night in line.from.parse::<Night>()?.until(line.to.parse::<Night>()?.plus(1)) {
            if line
                .days
                .as_ref()
                .is_none_or(|it| it.contains(&WEEKDAYS[usize::from(night.weekday())]))
            {
                cells[usize::from(night.0 - first.0)].apply(&line, plan);
            }
        }
    }
    for &(trip, room) in booked {
        let nights = calendars[room].2.iter_mut().skip(usize::from(trip.check_in.0 - first.0));
        nights.take(trip.nights.into()).for_each(|cell| cell.sold += 1);
    }
    Ok((drawn.body.stars.into(), calendars))
}

impl Cell {
    /// In the demo, all plans of a hotel have the same restrictions.
    fn apply(&mut self, line: &AriLine<'_>, plan: Option<usize>) {
        let Some(plan) = plan else {
            // A line of a room type has its rooms, or closes it.
            self.allotment = line.allotment.unwrap_or(0) as i16;
            return;
        };
        self.prices[plan] = line.price.map(|price| price as i32);
        let is_closed = line.closed_to_arrival == Some(true);
        self.min_stay =
            if is_closed { i16::MAX } else { line.min_stay_arrival.unwrap_or(1).into() };
    }
}
