//! The table `mirror_position`: how far the mirror is, and who may write it.
//!
//! **Invariant:** a transaction commits only if deployment, term and position are still those
//! that its runner last saw.

use std::time::Duration;

use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_replication::feed::Position;
use tokio_postgres::Row;
use tokio_postgres::error::SqlState;
use tokio_postgres::types::ToSql;

use crate::Error;
use crate::database::Database;

const COLUMNS: &str = "*, (extract(epoch FROM changed_at) * 1000)::int8 AS changed_ms,
    (first_night - '1970-01-01')::int8 AS first_day,
    greatest(extract(epoch FROM clock_timestamp() - written_at), 0)::int8 AS silent_s";

/// What the tables contain. The comments on the columns explain the fields.
#[derive(Debug, Clone, Copy, Default)]
pub struct Progress {
    pub position: Position,
    pub changed_ms: Option<LogTimeMs>,
    pub snapshot_index: u64,
    pub imports_index: u64,
    pub first_night: Night,
    pub schema_version: i64,
    pub resyncs_done: i64,
}

/// The table's row.
pub struct Stored {
    pub cluster_id: String,
    term: i64,
    pub resyncs_asked: i64,
    pub progress: Progress,
    /// The time since the last commit, by the database's clock.
    pub silence: Duration,
}

impl Database {
    /// `None` before the first runner has begun. Not within a transaction.
    pub async fn stored(&self) -> Result<Option<Stored>, Error> {
        match self.row(&format!("SELECT {COLUMNS} FROM mirror_position"), &[]).await {
            Err(error) if error.is(&SqlState::UNDEFINED_TABLE) => Ok(None),
            stored => stored,
        }
    }

    /// Starts a term, so that no earlier runner can commit any more.
    pub async fn claim(&self, cluster_id: &str) -> Result<Stored, Error> {
        let claim = format!(
            "INSERT INTO mirror_position AS t (cluster_id) VALUES ($1) ON CONFLICT (only_row)
             DO UPDATE SET term = t.term + 1 WHERE t.cluster_id = $1 RETURNING {COLUMNS}"
        );
        self.row(&claim, &[&cluster_id]).await?.ok_or(Error::Fenced)
    }

    /// Gives the schema to this deployment, and asks its runner for a resynchronisation.
    pub async fn ask_for_resync(&self, cluster_id: &str) -> Result<Stored, Error> {
        let ask = format!(
            "UPDATE mirror_position SET cluster_id = $1, resyncs_asked = resyncs_asked + 1
             RETURNING {COLUMNS}"
        );
        self.row(&ask, &[&cluster_id]).await?.ok_or(Error::Fenced)
    }

    /// Moves the position, and commits the current transaction.
    pub async fn commit(&self, from: &Stored, to: Progress) -> Result<Stored, Error> {
        let Progress { position, snapshot_index, imports_index, first_night, .. } = to;
        let Progress { schema_version, resyncs_done, .. } = to;
        let advance = format!(
            "UPDATE mirror_position SET position = '{position}', written_at = clock_timestamp(),
                 changed_at = 'epoch'::timestamptz + $4::int8 * interval '1 ms',
                 snapshot_index = {snapshot_index}, imports_index = {imports_index},
                 first_night = '{first_night}', schema_version = {schema_version},
                 resyncs_done = {resyncs_done}
             WHERE cluster_id = $1 AND term = $2 AND position = $3 RETURNING {COLUMNS}"
        );
        let before = from.progress.position.to_string();
        let changed_ms = to.changed_ms.map(|at| at.0.cast_signed());
        let stored =
            self.row(&advance, &[&from.cluster_id, &from.term, &before, &changed_ms]).await?;
        let stored = stored.ok_or(Error::Fenced)?;
        self.run("COMMIT").await?;
        Ok(stored)
    }

    async fn row(&self, sql: &str, with: &[&(dyn ToSql + Sync)]) -> Result<Option<Stored>, Error> {
        self.client.query_opt(sql, with).await?.as_ref().map(Stored::read).transpose()
    }
}

impl Stored {
    fn read(row: &Row) -> Result<Self, Error> {
        let number = |column| row.try_get(column).map(i64::cast_unsigned);
        let changed_ms: Option<i64> = row.try_get("changed_ms")?;
        let progress = Progress {
            position: row.try_get::<_, &str>("position")?.parse().map_err(|_| Error::Position)?,
            changed_ms: changed_ms.map(|at| LogTimeMs(at.cast_unsigned())),
            snapshot_index: number("snapshot_index")?,
            imports_index: number("imports_index")?,
            first_night: Night(number("first_day")?.try_into().map_err(|_| Error::Position)?),
            schema_version: row.try_get("schema_version")?,
            resyncs_done: row.try_get("resyncs_done")?,
        };
        Ok(Self {
            cluster_id: row.try_get("cluster_id")?,
            term: row.try_get("term")?,
            resyncs_asked: row.try_get("resyncs_asked")?,
            progress,
            silence: Duration::from_secs(number("silent_s")?),
        })
    }

    /// Whether a resynchronisation is known to be due or under way, if this migration is wanted.
    pub fn awaits_resync(&self, version: i64) -> bool {
        self.progress.schema_version < version || self.progress.resyncs_done < self.resyncs_asked
    }
}
