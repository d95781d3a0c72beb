//! Sends rows by binary `COPY`, and merges them.
//!
//! **Invariant:** a transaction checks a table's types before it sends the first row. PostgreSQL
//! would take a `bigint` for a `numeric`, and store another number.

use bytes::Bytes;
use futures_util::SinkExt;
use holdfast_engine::{Night, Reader};

use super::Database;
use crate::Error;
use crate::binary::{HEADER, TRAILER};
use crate::limits::PARTITION_DAYS_AHEAD;
use crate::rows::{Days, Rows};
use crate::table::{Action, Table};

impl Database {
    /// Creates a temporary table with this prefix for each table of the state.
    pub async fn create_temporary(&self, prefix: &str) -> Result<(), Error> {
        let create: String = self.state().iter().map(|table| table.temporary(prefix)).collect();
        // Past nights look their room type up.
        self.run(&format!("{create} CREATE INDEX ON {prefix}room_types (id)")).await
    }

    /// Within a transaction, this also keeps the types from changing until it ends.
    pub async fn check_types(&self, table: &Table) -> Result<(), Error> {
        let query = format!("SELECT {} FROM {}", table.all("#"), table.name);
        let described = self.client.prepare(&query).await?;
        for (found, &(column, expected)) in described.columns().iter().zip(table.columns) {
            let found = found.type_().name();
            if found != expected {
                return Err(Error::Type {
                    table: table.name,
                    column,
                    found: found.into(),
                    expected,
                });
            }
        }
        Ok(())
    }

    /// Makes the partitions for these days, and some ahead, below the tables with this prefix.
    pub async fn partition(&mut self, prefix: &str, days: &Days) -> Result<(), Error> {
        for (name, &(table, first, last)) in days {
            let known = self.partitioned.get(name).map(|&(_, from, to)| (from, to));
            let (from, to) = known.map_or((first, last), |it| (first.min(it.0), last.max(it.1)));
            if known != Some((from, to)) {
                let ahead = to.plus(PARTITION_DAYS_AHEAD);
                let fill = table.fillfactor;
                self.run(&format!(
                    "SELECT make_partitions('{prefix}{name}', '{from}', '{ahead}', {fill})"
                ))
                .await?;
                self.partitioned.insert(name, (table, from, to));
            }
        }
        Ok(())
    }

    /// Writes a batch's rows within the current transaction.
    pub async fn merge(&self, rows: Rows, first_night: Night, state: &Reader) -> Result<(), Error> {
        // Staged rows have no statistics, and a batch must never scan a whole table.
        self.run(
            "SET LOCAL enable_hashjoin = off; SET LOCAL enable_mergejoin = off; \
                  SET LOCAL enable_seqscan = off",
        )
        .await?;
        self.shift_past('-', &rows.old_bookings, first_night, state).await?;
        for ((action, _), (table, bytes)) in rows.parts {
            self.check_types(&table).await?;
            if action == Action::Insert {
                self.copy("", &table, action, bytes).await?;
            } else {
                self.copy("stage_", &table, action, bytes).await?;
                self.run(&table.merge(action)).await?;
            }
        }
        self.shift_past('+', &rows.old_bookings, first_night, state).await?;
        self.run("RESET enable_hashjoin; RESET enable_mergejoin; RESET enable_seqscan").await
    }

    /// Appends rows to the table whose name has this prefix.
    pub async fn copy(
        &self,
        prefix: &str,
        table: &Table,
        action: Action,
        rows: Vec<u8>,
    ) -> Result<(), Error> {
        let columns = table.first(table.width(action), "#");
        let copy = format!("COPY {prefix}{} ({columns}) FROM STDIN (FORMAT binary)", table.name);
        let mut sink = std::pin::pin!(self.client.copy_in(&copy).await?);
        for bytes in [Bytes::from(HEADER), rows.into(), TRAILER.into()] {
            sink.feed(bytes).await?;
        }
        sink.finish().await?;
        Ok(())
    }
}
