//! The schema's comments, partitions, rights and types, and schemas of other builds.

use std::path::Path;

use holdfast_engine::command::SetVersion;
use holdfast_engine::{Command, Verb, Versioned};
use holdfast_mirror::settings::{Error, File};

use super::rig::{DISCONNECT, Rig};

const COLUMNS: &str =
    "SELECT relname, attname FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
    WHERE relnamespace = 'holdfast'::regnamespace AND relkind IN ('r', 'p', 'v') AND attnum > 0";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn everything_has_a_comment_and_reports_read_all_but_what_is_sealed() {
    let rig = Rig::start(12).await;
    let columns = |condition: &str| rig.sql(&format!("{COLUMNS} AND ({condition}) ORDER BY 1"));
    assert_eq!(columns("col_description(c.oid, attnum) || obj_description(c.oid) IS NULL"), "");
    assert_eq!(columns("attname ~ '_minor$' AND atttypid::regtype::text !~ '^bigint'"), "");
    let may =
        |rights| format!("has_column_privilege('holdfast_report', c.oid, attnum, '{rights}')");
    let hidden = format!("NOT {} AND NOT relispartition AND relname !~ '^refinery'", may("SELECT"));
    assert_eq!(columns(&hidden), "bookings|guest_sealed\nusers|profile_sealed");
    assert_eq!(columns(&format!("relispartition AND {}", may("SELECT"))), "");
    assert_eq!(columns(&may("INSERT, UPDATE")), "");
    assert_eq!(rig.sql("SET ROLE holdfast_report; SELECT count(id) > 0 FROM bookings"), "t");
    let codes =
        "SELECT DISTINCT details->'after'->>'code' = '' FROM audit_log WHERE type ~ '^promo'";
    assert_eq!(rig.sql(codes), "t");
    // It is November 2026, and nights are on sale until December.
    for ahead in ["bookings_2027_01", "audit_log_2027_01", "inventory_2027_02"] {
        assert_eq!(rig.sql(&format!("SELECT count(*) FROM {ahead}")), "0");
    }
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn no_row_is_sent_to_a_column_of_another_type() {
    let mut rig = Rig::start(13).await;
    // PostgreSQL would take the eight bytes for an instant without a zone, or for a `numeric`.
    rig.sql("ALTER TABLE payments ALTER created_at TYPE timestamp");
    let payments = rig.sql("SELECT count(*) FROM payments");
    rig.traffic(1_000).await;
    rig.fails_with("payments.created_at has type timestamp instead of timestamptz").await;
    rig.sql("ALTER TABLE hotels ALTER version TYPE numeric");
    rig.fails_with("hotels.version has type numeric instead of int8").await;
    assert_eq!(rig.sql("SELECT count(*) FROM payments"), payments);
    rig.sql("ALTER TABLE payments ALTER created_at TYPE timestamptz");
    rig.sql("ALTER TABLE hotels ALTER version TYPE bigint");
    rig.is_equal().await;
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_schema_ahead_is_left_alone_and_one_behind_is_filled_again() {
    let mut rig = Rig::start(14).await;
    rig.sql(
        "INSERT INTO refinery_schema_history VALUES (99, 'later', '2030-01-01T00:00:00Z', '1')",
    );
    rig.sql(DISCONNECT);
    let stored = rig.sql("TABLE mirror_position");
    rig.traffic(200).await;
    rig.fails_with("migration 99, which only a later build knows").await;
    assert_eq!(rig.sql("TABLE mirror_position"), stored);
    // As the first migration left it.
    rig.pause().await;
    rig.sql(
        "DROP TABLE booking_revisions CASCADE; ALTER TABLE inventory DROP out_of_order CASCADE;
         ALTER TABLE holds DROP channel CASCADE, DROP complimentary CASCADE;
         ALTER TABLE bookings DROP channel CASCADE, DROP complimentary CASCADE;
         ALTER TABLE bookings DROP initiated_by, DROP waived_fee_minor, DROP room_revenue_minor,
             DROP service_and_taxes_minor, DROP retained_nights_minor;
         ALTER TABLE payments DROP price_minor, DROP goodwill_minor, DROP written_off_minor,
             DROP earned_minor, DROP charged_back_minor, DROP owed_to_guest_minor,
             DROP owed_by_guest_minor;
         DROP TABLE booking_rooms; ALTER TABLE rate_plans DROP date_changes;
         ALTER TABLE booking_items DROP check_out, DROP room_numbers;
         UPDATE mirror_position SET schema_version = 1;
         DELETE FROM refinery_schema_history WHERE version > 1",
    );
    rig.resume();
    rig.sees("SELECT schema_version > 1 FROM mirror_position").await;
    rig.is_equal().await;
    assert_eq!(rig.resyncs().await, "empty migrated");
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn nothing_is_migrated_while_the_log_has_the_rules_of_an_earlier_build() {
    let mut rig = Rig::empty(18).await;
    rig.resume();
    rig.sees("SELECT count(*) > 0 FROM pg_stat_activity WHERE usename = 'holdfast'").await;
    rig.fails_with("until every member is upgraded").await;
    assert_eq!(rig.mirror.status().await.unwrap().state, "waiting");
    assert_eq!(rig.sql("SELECT to_regnamespace('holdfast') IS NULL"), "t");
    rig.found().await;
    rig.sees("SELECT schema_version > 2 FROM mirror_position").await;
    rig.is_equal().await;
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_released_schema_is_written_until_the_switch_and_then_migrated() {
    let mut rig = Rig::empty(20).await;
    let founding = rig.traffic.founding();
    rig.send(founding).await;
    let released = SetVersion { of: Versioned::Rules, version: 2 };
    rig.send(vec![Command::plain(Verb::SetVersion(released))]).await;
    rig.resume();
    rig.sees("SELECT schema_version = 3 FROM mirror_position").await;
    rig.traffic_at_once(500).await;
    rig.is_equal().await;
    assert_eq!(rig.mirror.status().await.unwrap().state, "following");
    assert_eq!(rig.sql("SELECT max(version) FROM refinery_schema_history"), "3");

    rig.node.raise_versions().await;
    rig.sees("SELECT schema_version > 3 FROM mirror_position").await;
    assert_eq!(rig.sql("SELECT count(*) > 0 FROM booking_rooms"), "t");
    rig.traffic_at_once(200).await;
    rig.is_equal().await;
    assert_eq!(rig.resyncs().await, "empty migrated");
    rig.stop().await;
}

#[test]
fn settings_are_checked_and_never_show_the_password() {
    let check = |url: &str, schema: &str| {
        File { url: Some(url.into()), schema: Some(schema.into()), ..File::default() }
            .check(Path::new(""))
    };
    let url = "postgres://pim:papaya@db/holdfast?sslmode=verify-full";
    assert!(!format!("{:?}", check(url, &"a".repeat(63)).unwrap()).contains("papaya"));
    for schema in ["", "1a", "A", "a\"b", "pg_a", &"a".repeat(64)] {
        assert_eq!(check(url, schema), Err(Error::Schema(schema.into())));
    }
    for url in ["", "mysql://pim:papaya@db", "mysql://pim:papaya@db?a=1", "postgres://db?papaya"] {
        assert_eq!(check(url, "a"), Err(Error::Url));
    }
}
