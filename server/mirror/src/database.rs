//! A connection to PostgreSQL.
//!
//! Transactions are plain statements, because a connection is dropped after any error.
//! **Invariant:** dropping it closes the socket, which rolls back and releases the lock.

mod compare;
mod connect;
mod fill;
mod lock;
mod past;
mod write;

use tokio::task::JoinSet;
use tokio_postgres::Client;

pub use self::compare::Comparison;
pub use self::fill::FILLING;
use crate::error::within;
use crate::limits::{BATCH_WAIT_MAX, LOOK_EVERY, QUERY_WAIT_MAX};
use crate::rows::{Days, STATE};
use crate::table::Table;
use crate::{Error, Mirror};

/// Followed by the node's id, this names a connection in `pg_stat_activity`.
const APPLICATION: &str = "holdfast node ";

pub struct Database {
    pub client: Client,
    pub schema: String,
    /// The migration whose tables and columns this connection uses.
    pub version: i64,
    /// The id of the server's process that has this session's settings.
    backend: String,
    /// The days that are known to have partitions.
    partitioned: Days,
    /// How many bytes the lock's holder had copied, and since when.
    copied: Option<(i64, tokio::time::Instant)>,
    _socket: JoinSet<()>,
}

impl Database {
    pub async fn connect(mirror: &Mirror) -> Result<Self, Error> {
        let hosts = mirror.settings.database.get_hosts().len();
        within(QUERY_WAIT_MAX * hosts as u32, async {
            let (client, socket) = connect::open(mirror).await?;
            let schema = mirror.settings.schema.clone();
            let start = format!("{}; {}", connect::BACKEND, session(&schema));
            let backend = connect::first_value(&client, &start).await?;
            let partitioned = Days::new();
            let version = mirror.schema_version();
            Ok(Self {
                client,
                schema,
                version,
                backend,
                partitioned,
                copied: None,
                _socket: socket,
            })
        })
        .await
    }

    /// The tables that show the state, as this connection's migration has them.
    pub fn state(&self) -> Vec<Table> {
        STATE.iter().map(|table| table.at(self.version)).filter(Table::exists).collect()
    }

    pub async fn run(&self, sql: &str) -> Result<(), Error> {
        Ok(self.client.batch_execute(sql).await?)
    }

    /// Waits for work on this node, and shows meanwhile that the node is alive.
    pub async fn alive_during<T>(&self, work: impl Future<Output = T>) -> Result<T, Error> {
        let mut work = std::pin::pin!(work);
        loop {
            match tokio::time::timeout(LOOK_EVERY, &mut work).await {
                Ok(done) => return Ok(done),
                Err(_) => within(BATCH_WAIT_MAX, self.run("SELECT")).await?,
            }
        }
    }
}

/// With the check of its client, the server ends a dead node's statement and releases the lock.
fn session(schema: &str) -> String {
    format!(
        "SET search_path = \"{schema}\"; SET timezone = 'UTC'; SET datestyle = ISO;
         SET client_min_messages = error; SET statement_timeout = 0; SET jit = off;
         SET default_transaction_isolation = 'read committed';
         SET temp_buffers = '64MB'; SET work_mem = '32MB';
         SET client_connection_check_interval = '1s';
         SELECT set_config(name, 'lz4', false) FROM pg_settings
         WHERE name = 'default_toast_compression' AND 'lz4' = ANY (enumvals)"
    )
}
