//! PostgreSQL fails while commands go on. Afterwards every change is there once.

use holdfast_testkit::nodes::until;

use super::rig::{DISCONNECT, Rig, section};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn each_change_arrives_once_whatever_interrupts_a_transaction() {
    let mut rig = Rig::start(4).await;
    for interruption in ["slow", "disconnected", "crashed", "runner stopped"] {
        rig.stall();
        let written = rig.sql("SELECT count(*) FROM audit_log");
        rig.traffic(200).await;
        rig.is_stalled().await;
        match interruption {
            "disconnected" => drop(rig.sql(DISCONNECT)),
            "crashed" => {
                rig.postgres.crash();
                rig.traffic(100).await;
                rig.fails_with("Connection refused").await;
                rig.postgres.resume();
            }
            "runner stopped" => {
                rig.pause().await;
                rig.resume();
            }
            _ => rig.traffic(100).await,
        }
        assert_eq!(rig.sql("SELECT count(*) FROM audit_log"), written, "{interruption}");
        rig.open_gate();
        rig.is_equal().await;
    }
    assert_eq!(rig.resyncs().await, "empty");
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn the_mirror_waits_for_connections_and_for_disk_space() {
    let mut rig = Rig::start(5).await;
    rig.sql("ALTER ROLE holdfast CONNECTION LIMIT 0");
    rig.sql(DISCONNECT);
    rig.traffic(200).await;
    rig.fails_with("too many connections").await;
    rig.before_commit("RAISE disk_full");
    rig.sql("ALTER ROLE holdfast CONNECTION LIMIT -1");
    rig.fails_with("disk_full").await;
    rig.traffic(200).await;
    rig.open_gate();
    rig.is_equal().await;
    until("it follows", async || rig.mirror.status().await.unwrap().state == "following").await;
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_runner_that_commits_nothing_and_a_read_only_database_are_not_following() {
    let mut rig = Rig::empty(23).await;
    rig.found().await;
    rig.resume();
    rig.sees("SELECT schema_version > 0 FROM mirror_position").await;
    // The runner waits before it locks the row, so the test can still make its last commit old.
    rig.sql(
        "CREATE TABLE gate (); GRANT ALL ON gate TO holdfast; INSERT INTO gate DEFAULT VALUES;
         CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
             WHILE current_user = 'holdfast' AND EXISTS (TABLE gate) LOOP
                 PERFORM pg_sleep(0.05); END LOOP; RETURN NULL; END $$;
         CREATE TRIGGER gate BEFORE UPDATE ON mirror_position EXECUTE FUNCTION gate()",
    );
    rig.is_stalled().await;
    rig.sql("UPDATE mirror_position SET written_at = now() - interval '1 minute'");
    let observer = rig.observer(section(&rig.postgres.url()));
    let status = observer.status().await.unwrap();
    assert_eq!(status.state, "failing");
    assert!(status.error.unwrap().contains("has committed nothing"));
    rig.open_gate();
    until("it follows", async || observer.status().await.unwrap().state == "following").await;

    rig.sql("ALTER ROLE holdfast SET default_transaction_read_only = on");
    rig.sql(DISCONNECT);
    rig.fails_with("the database is read-only").await;
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn an_old_backup_catches_up_and_an_empty_database_is_filled() {
    let mut rig = Rig::start(6).await;
    rig.postgres.run("pg_dump", &["-Fc", "-f", "old.dump", "holdfast"]).unwrap();
    for (is_restored, resyncs) in [(true, "empty"), (false, "empty empty")] {
        rig.traffic(500).await;
        rig.is_equal().await;
        rig.postgres.administer("CREATE DATABASE other OWNER holdfast");
        if is_restored {
            rig.postgres.run("pg_restore", &["-d", "other", "old.dump"]).unwrap();
        }
        rig.postgres.administer("DROP DATABASE holdfast WITH (FORCE)");
        rig.postgres.administer("ALTER DATABASE other RENAME TO holdfast");
        rig.traffic(200).await;
        rig.is_equal().await;
        assert_eq!(rig.resyncs().await, resyncs);
    }
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn two_runners_with_a_broken_lock_write_each_change_once() {
    let mut rig = Rig::start(7).await;
    rig.sql(
        "CREATE FUNCTION unlock() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
             PERFORM pg_advisory_unlock_all(); RETURN NULL; END $$;
         CREATE TRIGGER unlock AFTER UPDATE ON mirror_position EXECUTE FUNCTION unlock()",
    );
    rig.resume();
    until("they have fenced each other off", async || {
        rig.traffic(30).await;
        rig.sql("SELECT term > 5 FROM mirror_position") == "t"
    })
    .await;
    rig.pause().await;
    rig.sql("DROP TRIGGER unlock ON mirror_position");
    rig.resume();
    rig.is_equal().await;
    rig.stop().await;
}
