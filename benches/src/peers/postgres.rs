//! PostgreSQL that takes a year of prices, over TCP and with fsync on.
//!
//! Owns a private cluster in a scratch directory; removed when dropped.

use std::fs;
use std::path::Path;
use std::time::Duration;

pub use holdfast_postgres::installed;
use tokio_postgres::{Client, NoTls};

use super::{ROOMS, Year};
use crate::stopwatch::now;

/// All data in memory, no checkpoint or vacuum during a load, and each statement planned once.
pub const SETTINGS: &str = "-c fsync=on -c synchronous_commit=on -c max_connections=200 \
    -c shared_buffers=1GB -c wal_buffers=64MB -c max_wal_size=8GB -c checkpoint_timeout=1h \
    -c autovacuum=off -c jit=off -c random_page_cost=1.1 -c enable_seqscan=off \
    -c enable_bitmapscan=off -c plan_cache_mode=force_generic_plan";

/// Its pages have room, so that updates need not touch the index.
const SCHEMA: &str = "CREATE TABLE inventory (room_type int, night int, allotment int NOT NULL,
    held int NOT NULL, sold int NOT NULL, price bigint NOT NULL, PRIMARY KEY (room_type, night))
    WITH (fillfactor = 70)";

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
