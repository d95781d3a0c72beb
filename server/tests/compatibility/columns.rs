//! The columns of the mirror's tables and views, as a node creates them in a real PostgreSQL.

use std::collections::BTreeSet;

use holdfast_testkit::nodes::until;
use holdfast_testkit::postgres::Postgres;
use holdfast_testkit::server::Server;

use super::{assert_list_is_kept, list_breaks};

const COLUMNS: &str = "SELECT relname || '.' || attname || ' ' || format_type(atttypid, atttypmod)
    FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
    WHERE relnamespace = 'holdfast'::regnamespace AND relkind IN ('r', 'p', 'v', 'm')
    AND NOT relispartition AND relname !~ '^refinery' AND attnum > 0 AND NOT attisdropped";

/// Lines of the form `table.column type`; none while the schema does not exist.
fn columns(postgres: &Postgres) -> BTreeSet<String> {
    postgres.try_psql(COLUMNS).unwrap_or_default().lines().map(str::to_owned).collect()
}

#[tokio::test]
#[ignore = "ci: needs PostgreSQL"]
async fn every_released_column_keeps_its_type() {
    let postgres = Postgres::start();
    let dir = tempfile::tempdir().unwrap();
    let config = dir.path().join("node.toml");
    std::fs::write(&config, postgres.section()).unwrap();
    let flags = ["--config", config.to_str().unwrap()];
    let _node = Server::try_start(&dir.path().join("data"), &flags).unwrap();
    // All migrations commit together.
    until("the schema is migrated", async || !columns(&postgres).is_empty()).await;
    assert_list_is_kept("columns.txt", &columns(&postgres));
}

#[test]
#[ignore = "ci: needs PostgreSQL"]
fn a_changed_type_and_a_dropped_view_are_breaks() {
    let postgres = Postgres::start();
    postgres.psql("CREATE SCHEMA holdfast; CREATE TABLE t (a bigint, b text, added date)");
    let breaks = list_breaks("t.a integer\nt.b text\nreport.b text\n", &columns(&postgres));
    assert_eq!(breaks, ["`report.b text` is gone", "`t.a integer` is gone"]);
}
