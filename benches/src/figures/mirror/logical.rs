//! The peer: PostgreSQL's logical replication, between two copies of the mirror's tables.
//!
//! The source repeats the mirror's changes as a booking system would write them. Only the time in
//! which the subscriber catches up counts.

use anyhow::{anyhow, ensure};
use holdfast_postgres::Postgres;

use super::{LOOK, PATIENCE};
use crate::stopwatch::{now, rate};

/// Cells and bookings per second.
pub fn rates(postgres: &Postgres, bookings: u64) -> anyhow::Result<[f64; 2]> {
    let run = |program, words: &[&str]| postgres.run(program, words).map_err(|it| anyhow!(it));
    let sql = |database, sql: &str| run("psql", &["-XqAt", "-d", database, "-c", sql]);
    run("pg_dump", &["-f", "dump", "--exclude-table-data=*.rate_plan_prices*", "holdfast"])?;
    sql("postgres", "CREATE DATABASE source")?;
    run("psql", &["-Xq", "-f", "dump", "source"])?;
    sql("source", include_str!("logical.sql"))?;
    sql("postgres", "CREATE DATABASE copy TEMPLATE source")?;
    let cells = sql("source", "SELECT count(*) FROM holdfast.inventory")?.parse()?;

    let measure = |step: &str, count: u64| {
        sql("source", "SELECT pg_create_logical_replication_slot('peer', 'pgoutput')")?;
        let unsynced = "dbname=source options='-csynchronous_commit=off -csearch_path=holdfast'";
        sql(unsynced, &format!("CALL {step}"))?;
        sql("source", "INSERT INTO holdfast.done DEFAULT VALUES")?;
        sql("copy", &format!(
            "TRUNCATE holdfast.done;
             CREATE SUBSCRIPTION peer CONNECTION 'host=127.0.0.1 port={} user=postgres dbname=source'
             PUBLICATION everything WITH (create_slot = false, copy_data = false)",
            postgres.port()
        ))?;
        let wait_for = |rows| {
            sql(
                "copy",
                &format!(
                "SET statement_timeout = {}; DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM {rows}) LOOP
                 PERFORM pg_sleep({}); END LOOP; END $$",
                PATIENCE.as_millis(),
                LOOK.as_secs_f64(),
            ),
            )
        };
        // Its worker may be started some seconds later.
        wait_for("pg_replication_slots WHERE active")?;
        let start = now();
        wait_for("holdfast.done")?;
        let each_s = rate(count, start.elapsed());
        sql("copy", "DROP SUBSCRIPTION peer").map(|_| each_s)
    };
    let rates =
        [measure("rewrite_cells()", cells)?, measure(&format!("book({bookings})"), bookings)?];
    let copied = sql("copy", "SELECT count(*) FROM holdfast.payments")?;
    ensure!(copied == bookings.to_string(), "the subscriber has {copied} bookings");
    sql("postgres", "DROP DATABASE source WITH (FORCE)")?;
    sql("postgres", "DROP DATABASE copy WITH (FORCE)")?;
    Ok(rates)
}
