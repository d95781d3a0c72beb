//! The mirror's resynchronisation, beside the least that PostgreSQL must do for the same rows.

use std::time::Duration;

use holdfast_postgres::Postgres;

use super::Setup;
use super::node::Node;
use super::scale::data;
use crate::aims;
use crate::machine::resident_bytes_of;
use crate::report::{Includes, row, short, title};
use crate::stopwatch::timed;

const HOTELS: usize = 2_000;
const BOOKINGS: usize = 100_000;
/// What a database of its own would have.
pub const SETTINGS: &str =
    "-c shared_buffers=2GB -c max_wal_size=8GB -c maintenance_work_mem=256MB";

/// For each table of the state: its name and its primary key.
const TABLES: &str = "SELECT relname, pg_get_constraintdef(k.oid) FROM pg_constraint k
    JOIN pg_class t ON t.oid = conrelid WHERE contype = 'p' AND NOT relispartition
    AND relnamespace = 'holdfast'::regnamespace AND relname !~ '^(audit_log|mirror_|refinery_)'";

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    let (hotels, bookings) = (setup.scale.of(HOTELS), setup.scale.of(BOOKINGS));
    title("targets-mirror", Includes::Fsync, &format!(
        "{hotels} of the demo's hotels and {bookings} bookings in 500 more, into an empty mirror and then into the full one.
         PostgreSQL alone copies the same rows from binary files into plain tables, and builds their primary keys.",
    ));
    if holdfast_postgres::installed().is_none() {
        aims::MIRROR_FIRST.skipped("PostgreSQL is not installed");
        return Ok(());
    }
    let dir = tempfile::tempdir_in(setup.scratch)?;
    let node = Node::start(setup.builds.first.as_deref(), dir.path(), "")?;
    data::hotels(&node, hotels)?;
    data::bookings(&node, bookings)?;
    node.ops("POST", "snapshot", "")?;
    let node = node.restart("")?;
    let alone = resident_bytes_of(node.child.id()) >> 20;
    let postgres = Postgres::start_in(setup.scratch, SETTINGS);
    let (node, first) = node.mirrored(&postgres)?;
    let peak = node.peak_bytes()? as usize >> 20;
    row(
        "an empty mirror",
        &short(first),
        &format!("the node has {peak} MiB at most, and {alone} without a mirror"),
    );
    node.until_mirrored()?;
    let tables = export(&postgres);
    let plain = load_alone(&postgres, &tables, "plain", |table| {
        format!("CREATE TABLE plain.{table} (LIKE {table});")
    });
    row("PostgreSQL alone", &short(plain), SETTINGS);
    settle(&postgres);
    let (again, status) = timed(|| node.ops("POST", "mirror/resync", ""));
    status?;
    row("a full mirror", &short(again), "");
    let alike =
        load_alone(&postgres, &tables, "alike", |table| postgres.psql(&create_alike(table)));
    let remark = format!("{:.2} × plain tables", alike.div_duration_f64(plain));
    row("PostgreSQL alone, in the mirror's layout", &short(alike), &remark);
    aims::MIRROR_FIRST.measured(first.div_duration_f64(plain));
    aims::MIRROR_AGAIN.measured(again.div_duration_f64(plain));
    Ok(())
}

/// Does now what PostgreSQL would do during the next measurement.
pub fn settle(postgres: &Postgres) {
    postgres.psql("VACUUM ANALYZE");
    postgres.psql("CHECKPOINT");
}

/// A query for the statements that give the schema `alike` this table, with its partitions and their free space.
fn create_alike(table: &str) -> String {
    format!(
        "SELECT format('CREATE TABLE alike.{table} (LIKE {table}) %s;', 'PARTITION BY ' || pg_get_partkeydef('{table}'::regclass))
         UNION ALL SELECT format('CREATE TABLE alike.%I PARTITION OF alike.{table} %s WITH (%s);',
             relname, pg_get_expr(relpartbound, oid), array_to_string(reloptions, ','))
         FROM pg_class JOIN pg_inherits ON inhrelid = oid WHERE inhparent = '{table}'::regclass"
    )
}

/// A table of the mirror, and the file that has its rows.
struct Exported {
    name: String,
    primary_key: String,
    /// With its format, as `COPY` takes it.
    file: String,
}

fn export(postgres: &Postgres) -> Vec<Exported> {
    let export = |(name, primary_key): (&str, &str)| {
        let file = format!("'{}' (FORMAT binary)", postgres.dir().join(name).display());
        postgres.psql(&format!("COPY (TABLE {name}) TO {file}"));
        Exported { name: name.to_owned(), primary_key: primary_key.to_owned(), file }
    };
    postgres.psql(TABLES).lines().filter_map(|line| line.split_once('|')).map(export).collect()
}

/// How long PostgreSQL takes to load these tables into a new schema. `create` returns the statements
/// that make a table there.
fn load_alone(
    postgres: &Postgres,
    tables: &[Exported],
    schema: &str,
    create: impl Fn(&str) -> String,
) -> Duration {
    let mut load = format!("CREATE SCHEMA {schema};");
    for Exported { name, primary_key, file } in tables {
        load += &create(name);
        load += &format!(
            "COPY {schema}.{name} FROM {file}; ALTER TABLE {schema}.{name} ADD {primary_key};"
        );
    }
    settle(postgres);
    timed(|| postgres.psql(&load)).0
}
