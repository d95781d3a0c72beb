//! The advisory lock that makes one node the runner.
//!
//! It only saves work: what keeps two runners from writing a change twice is the position.

use holdfast_marketplace::clock;

use super::{APPLICATION, Database};
use crate::Error;
use crate::limits::SILENCE_MAX;

/// The two halves of the lock's key, for the schema `$1`. Both are positive, as `pg_locks` has them.
const KEY: &str = "x'486f6c64'::int, hashtext($1) & x'7fffffff'::int";

impl Database {
    /// Takes the lock if it is free. Disconnects a holder that is frozen or cut off, because its
    /// connection could otherwise stay for hours.
    pub async fn try_lock(&mut self) -> Result<bool, Error> {
        if !self.is_holder_copying().await? {
            let evict = format!(
                "SELECT pg_terminate_backend(pid) {} AND wait_event_type = 'Client'
                 AND state_change < now() - interval '{} s'",
                holder(),
                SILENCE_MAX.as_secs(),
            );
            self.client.execute(&evict, &[&self.schema]).await?;
        }
        let lock = format!("SELECT pg_try_advisory_lock({KEY})");
        Ok(self.client.query_one(&lock, &[&self.schema]).await?.try_get(0)?)
    }

    /// Whether rows still arrive from it. Over a slow link, one `COPY` looks like a long silence.
    async fn is_holder_copying(&mut self) -> Result<bool, Error> {
        let query = format!(
            "SELECT bytes_processed FROM pg_stat_progress_copy WHERE pid IN (SELECT pid {})",
            holder()
        );
        let row = self.client.query_opt(&query, &[&self.schema]).await?;
        let bytes = row.and_then(|row| row.try_get(0).ok());
        let known = self.copied.filter(|(known, _)| Some(*known) == bytes);
        self.copied = known.or(bytes.map(|bytes| (bytes, clock::timer())));
        Ok(self.copied.is_some_and(|(_, since)| clock::timer() < since + SILENCE_MAX))
    }

    /// The id of the server's process that holds the lock, whoever its client is.
    pub async fn holding_process(&self) -> Result<Option<i32>, Error> {
        let query = format!("SELECT pid {}", holder());
        let row = self.client.query_opt(&query, &[&self.schema]).await?;
        Ok(row.and_then(|row| row.try_get(0).ok()))
    }

    /// The node that holds the lock.
    pub async fn runner(&self) -> Result<Option<u64>, Error> {
        let query = format!("SELECT application_name {}", holder());
        let row = self.client.query_opt(&query, &[&self.schema]).await?;
        Ok(row
            .and_then(|it| it.try_get::<_, &str>(0).ok()?.strip_prefix(APPLICATION)?.parse().ok()))
    }
}

fn holder() -> String {
    format!(
        "FROM pg_locks JOIN pg_stat_activity USING (pid)
         WHERE locktype = 'advisory' AND granted AND datname = current_database()
         AND (classid, objid, objsubid) = ({KEY}, 2)"
    )
}
