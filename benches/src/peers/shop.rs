//! The usual design of a marketplace: a thin axum service on PostgreSQL, perhaps with a Redis cache.
//!
//! It has Holdfast's routes for the load of `marketplace`. It keeps the catalogue in memory, and
//! checks no token, key, quota or limit.

mod pool;
mod replies;
pub mod stock;

use std::collections::HashMap;
use std::io::Write as _;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::thread::available_parallelism;
use std::time::Duration;

use anyhow::Context;
use axum::Router;
use axum::extract::{self, Query, State};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use flate2::Compression;
use flate2::write::GzEncoder;
use holdfast_engine::Night;
use serde::Deserialize;
use serde_json::Value;
use tokio::io::BufStream;
use tokio::net::TcpStream;
use tokio_postgres::error::SqlState;
use tokio_postgres::types::ToSql;
use tokio_postgres::{Client, Row, Statement};

use self::pool::Pool;
use self::replies::Asked;
use super::{postgres, redis};
use crate::market::Market;

/// The data fits the buffers, and each statement is planned once. Checkpoints and vacuum run as usual.
/// The planner expects one night where a search reads thousands, so it must be told to hash them.
pub const POSTGRES_SETTINGS: &str = "-c fsync=on -c synchronous_commit=on -c max_connections=500 \
    -c shared_buffers=6GB -c wal_buffers=64MB -c max_wal_size=8GB -c work_mem=32MB \
    -c maintenance_work_mem=1GB -c jit=off -c random_page_cost=1.1 -c enable_seqscan=off \
    -c enable_bitmapscan=off -c enable_nestloop=off -c enable_mergejoin=off -c enable_sort=off \
    -c plan_cache_mode=force_generic_plan -c max_parallel_workers_per_gather=0";
pub const REDIS_SETTINGS: &str = "--appendonly no";
pub const CACHED_FOR: Duration = Duration::from_secs(30);

/// Room types are numbered with this many for each hotel.
const ROOMS_MAX: usize = 8;
const PLANS_MAX: usize = 3;

/// The statements that each connection has prepared.
#[derive(Clone, Copy)]
enum Sql {
    Search,
    Offers,
    Hold,
    Book,
    Expire,
    Prices,
}

const STATEMENTS: [&str; 6] = [
    include_str!("shop/search.sql"),
    "SELECT array_agg(price_0) || array_agg(price_1) || array_agg(price_2),
         min(allotment - held - sold), bool_and(max_adults >= $4::int2 AND max_children >= $5::int2
         AND max_guests >= $4::int2 + $5::int2 AND (night > $2::int2 OR min_stay <= $3::int2))
     FROM nights WHERE room = ANY ($1) AND night >= $2::int2 AND night < $2::int2 + $3::int2
     GROUP BY room ORDER BY room",
    "SELECT hold($1, $2, $3, $4, $5)",
    "SELECT book($1, $2)",
    "SELECT expire()",
    "SELECT set_prices($1, $2, $3, $4)",
];

struct Connection {
    client: Client,
    statements: Vec<Statement>,
}

struct Shop {
    market: Market,
    /// The numbers of places by their `bbox`.
    places: HashMap<String, i32>,
    /// The numbers of hotels by their ids, and of room types and their plans by the plans' ids.
    hotels: HashMap<String, usize>,
    plans: HashMap<String, (usize, usize)>,
    /// Apart, so that no write waits behind searches.
    reads: Pool<Connection>,
    writes: Pool<Connection>,
    cache: Option<Pool<BufStream<TcpStream>>>,
}

#[derive(Deserialize)]
struct Question {
    bbox: Option<String>,
    check_in: String,
    check_out: String,
    adults: i16,
    children_ages: Option<String>,
}

/// A failure is a 500, which ends the load.
type Answer = Result<Response, Failure>;
struct Failure(anyhow::Error);

/// `hotels` is a [`Market`] in JSON.
pub async fn routes(hotels: &Path, port: u16, cache: Option<SocketAddr>) -> anyhow::Result<Router> {
    let market: Market = serde_json::from_slice(&std::fs::read(hotels)?)?;
    let connect = async || {
        let client = postgres::connect(port).await?;
        let mut statements = Vec::new();
        for statement in STATEMENTS {
            statements.push(client.prepare(statement).await?);
        }
        anyhow::Ok(Connection { client, statements })
    };
    let cores = available_parallelism()?.get();
    let mut shop = Shop {
        places: market.places.keys().cloned().zip(0..).collect(),
        hotels: market.hotels.iter().map(|hotel| hotel.id.clone()).zip(0..).collect(),
        plans: HashMap::new(),
        market,
        reads: Pool::new(2 * cores, connect).await?,
        writes: Pool::new(4 * cores, connect).await?,
        cache: None,
    };
    for (hotel, first) in shop.market.hotels.iter().zip((0..).step_by(ROOMS_MAX)) {
        for (room, number) in hotel.rooms.iter().zip(first..) {
            shop.plans
                .extend(room.plans.iter().zip(0..).map(|(it, at)| (it.id.clone(), (number, at))));
        }
    }
    if let Some(address) = cache {
        let connect = async || {
            let stream = TcpStream::connect(address).await?;
            stream.set_nodelay(true)?;
            anyhow::Ok(BufStream::new(stream))
        };
        shop.cache = Some(Pool::new(8 * cores, connect).await?);
    }
    let shop = Arc::new(shop);
    tokio::spawn(expire(Arc::clone(&shop)));
    let routes = Router::new()
        .route("/v1/search", get(search))
        .route("/v1/hotels/{id}/offers", get(offers))
        .route("/v1/holds", post(hold))
        .route("/v1/bookings", post(book))
        .route("/v1/ari", post(set_prices));
    Ok(routes.with_state(shop))
}

async fn expire(shop: Arc<Shop>) {
    loop {
        while shop.run(Sql::Expire, &[]).await.is_ok_and(|rows| rows[0].get(0)) {}
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

async fn search(
    State(shop): State<Arc<Shop>>,
    Query(question): Query<Question>,
    uri: Uri,
    headers: HeaderMap,
) -> Answer {
    let find = async {
        let place = question.bbox.as_ref().and_then(|bbox| shop.places.get(bbox));
        let asked = question.asked()?;
        let rows = shop.read(Sql::Search, place.context("no such place")?, &asked).await?;
        let found = rows.iter().map(|row| (row.get(0), row.get(1), row.get(2)));
        let total = rows.first().map_or(0, |row| row.get(3));
        Ok(replies::search(&shop.market, &asked, found, total))
    };
    shop.cached(&uri, &headers, find).await
}

async fn offers(
    State(shop): State<Arc<Shop>>,
    extract::Path(id): extract::Path<String>,
    Query(question): Query<Question>,
    uri: Uri,
    headers: HeaderMap,
) -> Answer {
    let find = async {
        let number = *shop.hotels.get(&id).context("no such hotel")?;
        let hotel = &shop.market.hotels[number];
        let rooms =
            Vec::from_iter((0..hotel.rooms.len()).map(|at| (number * ROOMS_MAX + at) as i32));
        let asked = question.asked()?;
        let rows = shop.read(Sql::Offers, &rooms, &asked).await?;
        let rooms = rows.iter().map(|row| (row.get(0), if row.get(2) { row.get(1) } else { 0 }));
        Ok(replies::offers(hotel, &asked, rooms))
    };
    shop.cached(&uri, &headers, find).await
}

async fn hold(State(shop): State<Arc<Shop>>, body: String) -> Answer {
    let body: Value = serde_json::from_str(&body)?;
    let line = &body["lines"][0];
    let (room, plan) = shop.plan(&line["rate_plan_id"])?;
    let (check_in, check_out) = (night(&body["check_in"])?, night(&body["check_out"])?);
    let asked = Asked::new(check_in, check_out, line["adults"].as_i64().unwrap_or(2) as i16, "");
    let ttl_s = body["ttl_s"].as_i64().unwrap_or(600) as i32;
    let values: [&(dyn ToSql + Sync); 5] =
        [&(room as i32), &(plan as i32), &asked.from(), &asked.nights, &ttl_s];
    let made: Option<Vec<i64>> = match shop.run(Sql::Hold, &values).await {
        Err(error) if error.code() == Some(&SqlState::RAISE_EXCEPTION) => None,
        rows => rows?[0].get(0),
    };
    let Some([id, prices @ ..]) = made.as_deref() else { return Ok(refused()) };
    let hotel = &shop.market.hotels[room / ROOMS_MAX];
    let plan = &hotel.rooms[room % ROOMS_MAX].plans[plan];
    Ok(created(replies::hold(*id, (hotel, plan), &asked, prices)))
}

async fn book(State(shop): State<Arc<Shop>>, body: String) -> Answer {
    let body: Value = serde_json::from_str(&body)?;
    let id = body["hold_id"].as_str().and_then(|id| id.strip_prefix("hold_"));
    let id: i64 = id.context("no hold")?.parse()?;
    let rows = shop.run(Sql::Book, &[&id, &body["guest"].to_string()]).await?;
    let total: Option<i64> = rows[0].get(0);
    Ok(total.map_or_else(refused, |total| created(replies::booking(id, total))))
}

/// All lines are for the same nights, and have all plans of their room types in order.
async fn set_prices(State(shop): State<Arc<Shop>>, body: String) -> Answer {
    let lines: Vec<Value> = body.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;
    let (mut rooms, mut prices) = (Vec::new(), Vec::new());
    for line in &lines {
        let (room, plan) = shop.plan(&line["rate_plan"])?;
        if plan == 0 {
            rooms.push(room as i32);
            prices.extend([None; PLANS_MAX]);
        }
        prices[(rooms.len() - 1) * PLANS_MAX + plan] = line["price"].as_i64().map(|it| it as i32);
    }
    let [from, to] = [night(&lines[0]["from"])?, night(&lines[0]["to"])?].map(|it| it.0 as i16);
    shop.run(Sql::Prices, &[&rooms, &prices, &from, &to]).await?;
    Ok(format!(r#"{{"applied":{},"rejected":0}}"#, lines.len()).into_response())
}

impl Shop {
    async fn run(
        &self,
        sql: Sql,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, tokio_postgres::Error> {
        let pool =
            if matches!(sql, Sql::Search | Sql::Offers) { &self.reads } else { &self.writes };
        let connection = pool.take().await;
        connection.client.query(&connection.statements[sql as usize], values).await
    }

    async fn read(
        &self,
        sql: Sql,
        what: &(dyn ToSql + Sync),
        asked: &Asked<'_>,
    ) -> Result<Vec<Row>, tokio_postgres::Error> {
        self.run(sql, &[what, &asked.from(), &asked.nights, &asked.adults, &asked.children()]).await
    }

    fn plan(&self, id: &Value) -> anyhow::Result<(usize, usize)> {
        id.as_str().and_then(|id| self.plans.get(id).copied()).context("no such plan")
    }

    /// The cache keeps replies in gzip. `Cache-Control: no-cache` passes it by.
    async fn cached(
        &self,
        uri: &Uri,
        headers: &HeaderMap,
        find: impl Future<Output = anyhow::Result<String>>,
    ) -> Answer {
        let reply = |packed: Vec<u8>| {
            let headers =
                [(header::CONTENT_TYPE, "application/json"), (header::CONTENT_ENCODING, "gzip")];
            Ok((headers, packed).into_response())
        };
        let cache = self.cache.as_ref().filter(|_| !headers.contains_key(header::CACHE_CONTROL));
        let key = uri.to_string();
        if let Some(cache) = cache
            && let Some(packed) = redis::command(&mut *cache.take().await, &["GET", &key]).await?
        {
            return reply(packed);
        }
        let text = find.await?;
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(text.as_bytes())?;
        let packed = encoder.finish()?;
        if let Some(cache) = cache {
            let seconds = CACHED_FOR.as_secs().to_string();
            let words = [b"SET", key.as_bytes(), &packed, b"EX", seconds.as_bytes()];
            redis::command(&mut *cache.take().await, &words).await?;
        }
        reply(packed)
    }
}

impl Question {
    fn asked(&self) -> anyhow::Result<Asked<'_>> {
        let ages = self.children_ages.as_deref().unwrap_or_default();
        Ok(Asked::new(self.check_in.parse()?, self.check_out.parse()?, self.adults, ages))
    }
}

fn night(text: &Value) -> anyhow::Result<Night> {
    Ok(text.as_str().context("no date")?.parse()?)
}

fn created(json: String) -> Response {
    (StatusCode::CREATED, [(header::CONTENT_TYPE, "application/json")], json).into_response()
}

fn refused() -> Response {
    (StatusCode::CONFLICT, r#"{"code":"inventory.insufficient"}"#).into_response()
}

impl<E: Into<anyhow::Error>> From<E> for Failure {
    fn from(error: E) -> Self {
        Self(error.into())
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        (StatusCode::INTERNAL_SERVER_ERROR, format!("{:#}", self.0)).into_response()
    }
}
