//! Compares the tables with a snapshot, while engine and mirror go on.
//!
//! It looks at the tables once the mirror has passed the snapshot. **Invariant:** a row is skipped
//! only if it changed in the engine after the snapshot, and is then counted.

use std::sync::Arc;

use holdfast_engine::Night;
use holdfast_replication::feed::Position;
use serde::{Deserialize, Serialize};

use crate::database::Database;
use crate::error::within;
use crate::limits::{DIFFERENCES_NAMED_MAX, RESYNC_WAIT_MAX};
use crate::position::{Progress, Stored};
use crate::snapshot::{self, Target};
use crate::table::Table;
use crate::{Error, Mirror};

/// The data of `holdfast admin mirror verify`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Verified {
    pub ok: bool,
    /// The log index of the snapshot.
    pub index: u64,
    pub tables: Vec<Compared>,
    /// The first ones of each table.
    pub differences: Vec<Difference>,
}

/// The result for one table.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Compared {
    pub table: String,
    /// Rows of the engine that were compared.
    pub rows: i64,
    /// Rows of the engine that changed meanwhile.
    pub skipped: i64,
    pub differing: i64,
    pub engine_digest: String,
    pub mirror_digest: String,
}

/// A row that is not as in the engine.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Difference {
    pub table: String,
    /// The values of its primary key.
    pub key: String,
    /// `missing`, `not in the engine`, or `differs in` and the columns.
    pub problem: String,
}

impl Mirror {
    pub async fn verify(self: &Arc<Self>) -> Result<Verified, Error> {
        let _alone = self.verifying.try_lock().map_err(|_| Error::Verifying)?;
        within(RESYNC_WAIT_MAX, async {
            let mut database = self.connect_for_operator().await?;
            database.create_temporary("stage_").await?;
            database.create_temporary("moved_").await?;
            // First the backlog, so that few rows change between the snapshot and the look.
            self.wait_for_runner(&database, 0).await?;
            let index = snapshot::take(&self.node).await?;
            self.wait_for_runner(&database, index).await?;
            database.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT").await?;
            let (first_night, _) =
                snapshot::copy(&self.node, index, Target::Staging, &mut database).await?;
            // Afterwards, because the staged rows may be newer than the snapshot too.
            self.stage_moved(&database, index).await?;
            database.run("SET LOCAL enable_nestloop = off").await?;
            let retired = Night::default()..first_night;
            database.close_nights("stage_", retired, self.node.reader()).await?;
            let mut verified = Verified { ok: true, index, tables: vec![], differences: vec![] };
            for table in database.state() {
                verified.compare(&database, &table).await?;
            }
            Ok(verified)
        })
        .await
    }

    /// Waits until the mirror has all changes so far, and the imports as of `index`.
    async fn wait_for_runner(&self, database: &Database, index: u64) -> Result<(), Error> {
        let runner = database.runner().await?;
        let newest = self.catch_up().await?;
        if runner.is_some() && !self.may_migrate() {
            // The runner is of an earlier build, and its tables lack columns.
            return Err(Error::Upgrading);
        }
        let has_all = |it: &Stored| {
            !it.awaits_resync(database.version)
                && it.progress.position >= newest
                && it.progress.imports_index >= index
        };
        self.wait_until(database, has_all).await
    }

    /// Lists the rows that have changed since `index`.
    async fn stage_moved(self: &Arc<Self>, database: &Database, index: u64) -> Result<(), Error> {
        let position = Position::after_entry(index);
        let newest = self.catch_up().await?;
        let mut progress = Progress {
            position,
            imports_index: index,
            schema_version: database.version,
            ..Progress::default()
        };
        loop {
            let batch = self.batch_after(progress).await?;
            progress = batch.progress;
            if progress.first_night != Night::default() {
                return Err(Error::Retired);
            }
            for ((action, _), (table, bytes)) in batch.rows.parts {
                if database.state().contains(&table) {
                    database.copy("moved_", &table, action, bytes).await?;
                }
            }
            if progress.position >= newest {
                return Ok(());
            }
        }
    }
}

impl Verified {
    async fn compare(&mut self, database: &Database, table: &Table) -> Result<(), Error> {
        database.check_types(table).await?;
        let sums = database.client.query_one(&digests(table), &[]).await?;
        let digest = |column| sums.try_get::<_, i64>(column).map(|it| format!("{it:016x}"));
        let mut compared = Compared {
            table: table.name.to_owned(),
            rows: sums.try_get(0)?,
            skipped: sums.try_get(1)?,
            differing: 0,
            engine_digest: digest(2)?,
            mirror_digest: digest(3)?,
        };
        if compared.engine_digest != compared.mirror_digest {
            self.ok = false;
            for row in database.client.query(&differences(table), &[]).await? {
                let key = row.try_get(0)?;
                let problem = row.try_get(1)?;
                self.differences.push(Difference { table: table.name.to_owned(), key, problem });
                compared.differing = row.try_get(2)?;
            }
        }
        self.tables.push(compared);
        Ok(())
    }
}

/// The engine's rows `s` beside the mirror's rows `t`, without history and without those that moved.
fn pairs(table: &Table) -> String {
    let Table { name, current, key, unit, .. } = *table;
    format!(
        "FROM stage_{name} s FULL JOIN {name} t ON {}
         WHERE ({} IS NOT NULL OR ({current}))
         AND NOT EXISTS (SELECT FROM moved_{name} m WHERE ({}) = ({}))",
        table.matches(key),
        table.first(1, "s.#"),
        table.first(unit, "m.#"),
        table.first(unit, "coalesce(s.#, t.#)"),
    )
}

fn digests(table: &Table) -> String {
    let [engine, mirror] = ["s.#", "t.#"].map(|side| {
        let hash = format!("hashtextextended(ROW({})::text COLLATE \"C\", 0)", table.all(side));
        format!("coalesce(bit_xor({hash}) FILTER (WHERE {} IS NOT NULL), 0)", table.first(1, side))
    });
    let name = table.name;
    let rows = table.first(1, "count(s.#)");
    let pairs = pairs(table);
    format!(
        "SELECT {rows}, (SELECT count(*) FROM stage_{name}) - {rows}, {engine}, {mirror} {pairs}"
    )
}

fn differences(table: &Table) -> String {
    let key = table.first(table.key, "coalesce(s.#, t.#)");
    let absent = "WHEN t.# IS NULL THEN 'missing' WHEN s.# IS NULL THEN 'not in the engine'";
    let absent = table.first(1, absent);
    let columns = table.all("CASE WHEN s.# IS DISTINCT FROM t.# THEN '#' END");
    let pairs = pairs(table);
    let engine = table.all("s.#");
    let mirror = table.all("t.#");
    format!(
        "SELECT concat_ws(' ', {key}),
             CASE {absent} ELSE 'differs in ' || concat_ws(', ', {columns}) END, count(*) OVER ()
         {pairs} AND ({engine}) IS DISTINCT FROM ({mirror})
         ORDER BY 1 LIMIT {DIFFERENCES_NAMED_MAX}"
    )
}
