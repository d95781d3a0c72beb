//! Compares a sorted table with a snapshot chunk by chunk, so that PostgreSQL needs no files for it.
//!
//! **Invariant:** the ranges of the chunks cover every value of the first column once, so a row that
//! the snapshot lacks is found wherever it lies.

use std::collections::BTreeMap;

use super::Database;
use crate::Error;
use crate::table::Table;

/// The last id that was compared, by the table's name.
#[derive(Default)]
pub struct Comparison(BTreeMap<&'static str, String>);

impl Comparison {
    /// Compares the staged rows with those of the table up to the id `last`, or with all the rest.
    pub async fn advance(
        &mut self,
        database: &Database,
        table: &Table,
        last: Option<&str>,
    ) -> Result<(), Error> {
        let column = table.first(1, "#");
        let mut among = "true".to_owned();
        if let Some(previous) = self.0.get(table.name) {
            among += &format!(" AND {column} > '{previous}'");
        }
        if let Some(last) = last {
            among += &format!(" AND {column} <= '{last}'");
            self.0.insert(table.name, last.to_owned());
        }
        // Whatever the statistics say, a chunk must never scan the whole table.
        let plan = "SET LOCAL enable_seqscan = off; SET LOCAL enable_mergejoin = off";
        database.run(&format!("BEGIN; {plan}; {}; COMMIT", table.compare(&among))).await
    }
}
