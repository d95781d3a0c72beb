//! PostgreSQL with a function that makes a hold, over TCP and with fsync on.
//!
//! Owns a private cluster in a scratch directory; removed when dropped. Several calls in one
//! statement are as fast as the protocol's pipeline mode, so that is how it makes batches.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::ensure;
pub use holdfast_postgres::installed;
use tokio::task::JoinSet;
use tokio_postgres::{Client, NoTls, Statement};

use super::{ROOMS, Shape, Stay, Year};
use crate::cpu_time::CpuTime;
use crate::dice::Dice;
use crate::rounds::Sample;
use crate::stopwatch::now;

/// All data in memory, no checkpoint or vacuum during a load, and each statement planned once.
pub const SETTINGS: &str = "-c fsync=on -c synchronous_commit=on -c max_connections=200 \
    -c shared_buffers=1GB -c wal_buffers=64MB -c max_wal_size=8GB -c checkpoint_timeout=1h \
    -c autovacuum=off -c jit=off -c random_page_cost=1.1 -c enable_seqscan=off \
    -c enable_bitmapscan=off -c plan_cache_mode=force_generic_plan";

const SCHEMA: &str = include_str!("postgres/schema.sql");
/// Both return whether all stays are held.
const HOLD_ONE: &str = "SELECT hold_alone($1, $2, $3)";
const HOLD_MANY: &str =
    "SELECT bool_and(hold(r, f, n)) FROM unnest($1::int[], $2::int[], $3::int[]) AS stay (r, f, n)";
const TOTALS: &str = "SELECT (SELECT count(*) FROM holds), (SELECT sum(held) FROM inventory)";

/// A running cluster.
pub struct Postgres {
    server: holdfast_postgres::Postgres,
}

impl Postgres {
    /// Creates and starts a cluster, and loads this many room types with a year of nights.
    pub async fn start(scratch: &Path, room_types: u32, nights: u32) -> anyhow::Result<Self> {
        let server = holdfast_postgres::Postgres::start_in(scratch, SETTINGS);
        let cluster = Self { server };
        let client = cluster.connect().await?;
        client.batch_execute(SCHEMA).await?;
        client
            .batch_execute(&format!(
                "INSERT INTO inventory SELECT r, n, {ROOMS}, 0, 0, 100000 + r
                 FROM generate_series(0, {room_types} - 1) r, generate_series(0, {nights} - 1) n;"
            ))
            .await?;
        // These cannot run in the transaction of a statement list.
        for statement in ["VACUUM ANALYZE", "CHECKPOINT"] {
            client.batch_execute(statement).await?;
        }
        Ok(cluster)
    }

    /// `PostgreSQL 15.8` and the like.
    pub async fn version(&self) -> anyhow::Result<String> {
        let row = self.connect().await?.query_one("SHOW server_version", &[]).await?;
        let version: &str = row.get(0);
        Ok(format!("PostgreSQL {}", version.split(' ').next().unwrap_or(version)))
    }

    fn path(&self, name: &str) -> String {
        self.server.dir().join(name).display().to_string()
    }

    async fn connect(&self) -> anyhow::Result<Client> {
        connect(self.server.port()).await
    }

    /// Writes a year in one transaction, from a file that the server reads itself.
    pub async fn write(&self, year: Year) -> anyhow::Result<Duration> {
        let (client, file) = (self.connect().await?, self.path("year.tsv"));
        fs::write(&file, year.rows().map(|row| row.join("\t") + "\n").collect::<String>())?;
        let start = now();
        client
            .batch_execute(&format!(
                "SET temp_buffers = '256MB';
             CREATE TEMPORARY TABLE staging (room_type int, night int, allotment int, price bigint);
             COPY staging FROM '{file}';
             INSERT INTO inventory SELECT room_type, night, allotment, 0, 0, price FROM staging
             ON CONFLICT (room_type, night)
             DO UPDATE SET allotment = excluded.allotment, price = excluded.price"
            ))
            .await?;
        let time = start.elapsed();
        // Otherwise it would run by itself during the next measurement.
        client.batch_execute("VACUUM ANALYZE inventory").await?;
        Ok(time)
    }

    /// Fails unless the tables have gained exactly the holds that were answered. The processor time
    /// is that of the connections' processes.
    pub async fn load(&self, shape: Shape, time: Duration) -> anyhow::Result<Sample> {
        let [holds_before, nights_before] = self.totals().await?;
        let mut callers = Vec::new();
        let mut processes = Vec::new();
        for _ in 0..shape.connections {
            let client = self.connect().await?;
            let process: i32 = client.query_one("SELECT pg_backend_pid()", &[]).await?.get(0);
            processes.push(process.cast_unsigned());
            let statement = if shape.depth == 1 { HOLD_ONE } else { HOLD_MANY };
            callers.push(Caller { statement: client.prepare(statement).await?, client });
        }
        let before = CpuTime::of_all(&processes);
        let start = now();
        let mut tasks = JoinSet::new();
        for (nth, caller) in (0u64..).zip(callers) {
            let dice = Dice::new((holds_before << 16) + nth);
            tasks.spawn(caller.run(shape.depth, dice, start + time));
        }
        let results = tasks.join_all().await;
        let time = start.elapsed();
        // The results keep the connections open, and so their processes alive.
        let cpu = CpuTime::of_all(&processes).since(&before);
        let mut count = 0;
        let mut nights = 0;
        for result in results {
            let (_, more_holds, more_nights) = result?;
            count += more_holds;
            nights += more_nights;
        }
        let expected = [holds_before + count, nights_before + nights];
        let stored = self.totals().await?;
        ensure!(stored == expected, "PostgreSQL has {stored:?} holds and nights, not {expected:?}");
        Ok(Sample { count, time, cpu, ..Sample::default() })
    }

    /// Holds, and their nights.
    async fn totals(&self) -> anyhow::Result<[u64; 2]> {
        let client = self.connect().await?;
        client.batch_execute("SET enable_seqscan = on").await?;
        let row = client.query_one(TOTALS, &[]).await?;
        Ok([0_usize, 1].map(|column| row.get::<_, i64>(column).cast_unsigned()))
    }
}

/// Connects as the superuser.
pub async fn connect(port: u16) -> anyhow::Result<Client> {
    let parameters = format!("host=127.0.0.1 port={port} user=postgres");
    let (client, connection) = tokio_postgres::connect(&parameters, NoTls).await?;
    // It ends with its client, which also reports its error.
    tokio::spawn(connection);
    Ok(client)
}

/// The processes of a server and of its connections.
pub fn processes(server: &holdfast_postgres::Postgres) -> anyhow::Result<Vec<u32>> {
    let file = fs::read_to_string(server.dir().join("data/postmaster.pid"))?;
    let first = file.lines().next().unwrap_or_default();
    let children = fs::read_to_string(format!("/proc/{first}/task/{first}/children"))?;
    Ok(children.split_whitespace().chain([first]).map(str::parse).collect::<Result<_, _>>()?)
}

struct Caller {
    client: Client,
    statement: Statement,
}

impl Caller {
    /// Returns itself, its holds and their nights.
    async fn run(
        self,
        depth: usize,
        mut dice: Dice,
        until: Instant,
    ) -> anyhow::Result<(Self, u64, u64)> {
        let mut holds = 0;
        let mut held_nights = 0;
        while now() < until {
            let mut stays: Vec<Stay> = (0..depth).map(|_| Stay::draw(&mut dice)).collect();
            // Transactions that lock in the same order cannot deadlock.
            stays.sort_unstable();
            let room_types: Vec<i32> = stays.iter().map(|it| it.room_type.cast_signed()).collect();
            let from: Vec<i32> = stays.iter().map(|it| it.from.cast_signed()).collect();
            let nights: Vec<i32> = stays.iter().map(|it| it.nights.cast_signed()).collect();
            let Self { client, statement } = &self;
            let row = if depth == 1 {
                client.query_one(statement, &[&room_types[0], &from[0], &nights[0]]).await?
            } else {
                client.query_one(statement, &[&room_types, &from, &nights]).await?
            };
            ensure!(row.get::<_, bool>(0), "a database with room for all refused");
            holds += depth as u64;
            held_nights += stays.iter().map(|it| u64::from(it.nights)).sum::<u64>();
        }
        Ok((self, holds, held_nights))
    }
}
