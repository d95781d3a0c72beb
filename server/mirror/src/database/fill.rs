//! Fills an empty mirror without staging, and builds the indexes of its partitions afterwards.
//!
//! The partitions are filled below a table without a key, and then move to their own. **Invariant:**
//! all of it happens in one transaction that blocks no reader.

use super::Database;
use crate::Error;

/// The prefix of those tables.
pub const FILLING: &str = "fill_";

impl Database {
    /// Whether no table of the state has a row or a partition.
    pub async fn is_empty(&self) -> Result<bool, Error> {
        let has_any = |name| {
            format!(
                "EXISTS (TABLE {name}) OR EXISTS (SELECT FROM pg_inherits WHERE inhparent = '{name}'::regclass)"
            )
        };
        let tests = Vec::from_iter(self.state().iter().map(|table| has_any(table.name)));
        let query = format!("SELECT NOT ({})", tests.join(" OR "));
        Ok(self.client.query_one(&query, &[]).await?.try_get(0)?)
    }

    pub async fn begin_fill(&mut self) -> Result<(), Error> {
        // Somebody may have dropped partitions that this connection has made.
        self.partitioned.clear();
        self.for_each_partitioned(&format!(
            "EXECUTE format('CREATE TABLE %I (LIKE %I INCLUDING COMMENTS) PARTITION BY %s',
                 '{FILLING}' || parent, parent, pg_get_partkeydef(parent::regclass));"
        ))
        .await
    }

    pub async fn end_fill(&self) -> Result<(), Error> {
        self.for_each_partitioned(&format!(
            "FOR child, bounds IN SELECT substr(relname, length('{FILLING}') + 1), pg_get_expr(relpartbound, oid)
                 FROM pg_class JOIN pg_inherits ON inhrelid = oid
                 WHERE inhparent = ('{FILLING}' || parent)::regclass
             LOOP
                 EXECUTE format('ALTER TABLE {FILLING}%1$s DETACH PARTITION {FILLING}%2$s;
                     ALTER TABLE {FILLING}%2$s RENAME TO %2$s;
                     ALTER TABLE %1$s ATTACH PARTITION %2$s %3$s;
                     COMMENT ON TABLE %2$s IS %4$L', parent, child, bounds, 'One month of ' || parent || '.');
             END LOOP;
             EXECUTE 'DROP TABLE {FILLING}' || parent;"
        ))
        .await
    }

    /// Runs PL/pgSQL with the name of each partitioned table of the state as `parent`.
    async fn for_each_partitioned(&self, statements: &str) -> Result<(), Error> {
        let names = Vec::from_iter(self.state().iter().map(|table| table.name)).join(",");
        self.run(&format!(
            "DO $$ DECLARE parent text; child text; bounds text; BEGIN
                 FOREACH parent IN ARRAY '{{{names}}}'::text[] LOOP
                     CONTINUE WHEN pg_get_partkeydef(parent::regclass) IS NULL;
                     {statements}
                 END LOOP;
             END $$"
        ))
        .await
    }
}
