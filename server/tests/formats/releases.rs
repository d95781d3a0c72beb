//! The data directories, backups and mirrors of released builds. Each has a log tail after its last
//! snapshot, and its node was ended by `kill -9`.
//!
//! Their log time is in 2080 and never goes back, so for a node they are always a few seconds old.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use holdfast_server::client::Limits;
use holdfast_testkit::nodes::until;
use holdfast_testkit::outbox;
use holdfast_testkit::postgres::Postgres;
use holdfast_testkit::server::{LOAD, Server};

use crate::formats::recording::Recording;
use crate::formats::{admin, copied, fixture};

/// Makes a node write its mails to its outbox.
const MAIL: &str = "[mail]\nfrom = \"no-reply@example.com\"\n";

/// The answers of `8da6aff`, with the changes that later builds have made on purpose.
fn recording_of_8da6aff() -> Recording {
    let mut recording = Recording::of("8da6aff");
    recording.intended_differences = vec![
        // A hotel's page no longer shows the price limits of its rate plans.
        "/room_types/rate_plans/price_min: 50000 became null",
        "/room_types/rate_plans/price_max: 900000 became null",
        // An offer without a cancellation fee is free to cancel until the day of arrival ends.
        "/items/free_cancellation_until: \"2080-02-04T14:00:00+07:00\" became",
        "/items/offer/free_cancellation_until: \"2080-02-04T14:00:00+07:00\" became",
        // The leader charges the card for a night that a change has added.
        "/balance/due/amount: 176550 became 0",
    ];
    recording
}

/// The same for `e0886f9d`.
fn recording_of_e0886f9d() -> Recording {
    let mut recording = Recording::of("e0886f9d");
    // Partners now also get `payment.*`, which would move the end of this page.
    for exchange in recording.exchanges.iter_mut().filter(|it| it.path == "/v1/events?limit=10") {
        exchange.path += "&type=hotel.*,room_type.*,rate_plan.*,inventory.*,hold.*,booking.*";
    }
    recording.intended_differences = vec![
        // In two hotels, a no-show that cost nothing counted as 1,500.00 of room revenue.
        "/basis/adr: \"room_revenue/(sold-complimentary)\" became",
        "/room_revenue/amount: 6991481 became 6841481",
        "/adr/amount: 233049 became 235913",
        "/revpar/amount: 16259 became 15910",
        "/channels/room_revenue/amount: 4541481 became 4391481",
        "/channels/adr/amount: 197456 became 199613",
        "/room_revenue/amount: 6721481 became 6571481",
        "/adr/amount: 240053 became 243388",
        "/revpar/amount: 15631 became 15283",
        "/channels/room_revenue/amount: 4271481 became 4121481",
        "/channels/adr/amount: 203404 became 206074",
        // A guest does not owe again what the bank has taken back.
        "/balance/due/amount: 176250 became 0",
        // A hotel's open payments also list what guests owe.
        "/items: [{\"awaited\":{\"amount\":176250,",
    ];
    recording
}

#[tokio::test]
async fn a_data_directory_of_8da6aff_opens_whole() {
    opens_whole(copied("8da6aff/data").path(), &recording_of_8da6aff()).await;
}

#[tokio::test]
async fn a_data_directory_of_e0886f9d_opens_whole() {
    opens_whole(copied("e0886f9d/data").path(), &recording_of_e0886f9d()).await;
}

#[tokio::test]
async fn a_data_directory_of_51ed3714_opens_whole() {
    opens_whole(copied("51ed3714/data").path(), &Recording::of("51ed3714")).await;
}

#[tokio::test]
async fn a_backup_of_8da6aff_restores_whole() {
    restores_whole("8da6aff", recording_of_8da6aff(), 0).await;
}

#[tokio::test]
async fn a_backup_of_e0886f9d_restores_whole() {
    restores_whole("e0886f9d", recording_of_e0886f9d(), 0).await;
}

#[tokio::test]
async fn a_backup_of_51ed3714_restores_whole() {
    restores_whole("51ed3714", Recording::of("51ed3714"), 30).await;
}

#[tokio::test]
async fn the_cold_records_of_51ed3714_open_and_restore_whole() {
    let recording = Recording::of("51ed3714/cold");
    opens_whole(copied("51ed3714/cold/data").path(), &recording).await;
    restores_whole("51ed3714/cold", recording, 0).await;
}

#[tokio::test]
#[ignore = "ci: needs PostgreSQL"]
async fn a_mirror_of_e0886f9d_keeps_its_rows_and_catches_up() {
    let postgres = mirror_catches_up("e0886f9d", 33, 55).await;
    // This booking is archived. Its guest paid for one night, and left on the day of arrival.
    let earned = "SELECT retained_nights_minor, earned_minor FROM bookings JOIN payments
        ON booking_id = id WHERE id = 'bkg_0351exvx5nefksqhpm5z71c000'";
    assert_eq!(postgres.psql(earned), "176550|176550");
}

#[tokio::test]
#[ignore = "ci: needs PostgreSQL"]
async fn a_mirror_of_51ed3714_keeps_its_rows_and_catches_up() {
    mirror_catches_up("51ed3714", 28, 53).await;
}

/// Checks that a node adds the log's tail and one new booking to a release's mirror.
async fn mirror_catches_up(release: &str, bookings_before: u32, bookings_after: u32) -> Postgres {
    let postgres = Postgres::start();
    postgres.administer("CREATE ROLE holdfast_report");
    let dump = postgres.dir().join("mirror.sql");
    fs::copy(fixture(release).join("mirror.sql"), &dump).unwrap();
    postgres.own(&dump);
    postgres.run("psql", &["-Xq", "-vON_ERROR_STOP=1", "-Uholdfast", "-fmirror.sql"]).unwrap();
    let rows = || -> BTreeSet<String> {
        let keys = "SELECT position::text FROM audit_log
            UNION ALL SELECT id FROM bookings UNION ALL SELECT id FROM holds";
        postgres.psql(keys).lines().map(str::to_owned).collect()
    };
    let old_rows = rows();
    assert_eq!(postgres.psql("SELECT count(*) FROM bookings"), bookings_before.to_string());

    let data = copied(&format!("{release}/data"));
    let server = start(data.path(), &postgres.section());
    let booking = Recording::of(release).book(&server).await;
    let arrived = format!("SELECT count(*) FROM bookings WHERE id = '{booking}'");
    until("the mirror catches up", async || postgres.try_psql(&arrived).as_deref() == Ok("1"))
        .await;
    assert_eq!(postgres.psql("SELECT count(*) FROM bookings"), bookings_after.to_string());
    assert!(rows().is_superset(&old_rows), "the mirror has lost rows");
    // The release filled the mirror when it was empty. Only a migration may do so again.
    let resyncs = "SELECT details->>'action' FROM audit_log
        WHERE type = 'mirror.resynchronised' AND details->>'action' <> 'migrated'";
    assert_eq!(postgres.psql(resyncs), "empty");
    let report = admin(data.path(), &["mirror", "verify"]);
    assert_eq!(report["ok"], true, "{report}");
    postgres
}

/// `files` counts the photos and the files of imports in the backup.
async fn restores_whole(release: &str, mut recording: Recording, files: u64) {
    let dir = copied(release);
    let backup = dir.path().join("backup").display().to_string();
    let keys = dir.path().join("data/keys").display().to_string();
    let restored = dir.path().join("restored");
    admin(&restored, &["restore", "--from", &backup, "--at", "latest", "--keys", &keys]);
    let verified = admin(&restored, &["backup", "verify", "--from", &backup]);
    assert!(verified["ok"] == true && verified["files"] == files, "{verified}");
    recording.exchanges.retain(|exchange| !exchange.not_in_backup);
    opens_whole(&restored, &recording).await;
}

/// Checks that a node on `data` gives the recorded answers and takes a booking, and that it has
/// both after a start from its own snapshot.
async fn opens_whole(data: &Path, recording: &Recording) {
    let server = start(data, MAIL);
    let tokens = recording.sign_in(&server).await;
    recording.compare(&server, &tokens).await;
    let booking = recording.book(&server).await;
    for recipient in &recording.waiting_mails {
        until("a waiting mail is sent", async || !outbox::mails(data, recipient).is_empty()).await;
    }
    verify(data);
    admin(data, &["snapshot"]);
    stop(server);

    let server = start(data, MAIL);
    recording.compare(&server, &tokens).await;
    let partner = server.client("partner", "spare", Limits::default());
    let reply = partner.get(format!("/v1/bookings/{booking}")).await.unwrap();
    assert_eq!(reply.field("status").as_deref(), Some("confirmed"));
    stop(server);
    verify(data);
}

/// Starts a node with further sections of configuration.
pub fn start(data: &Path, sections: &str) -> Server {
    let config = tempfile::NamedTempFile::new().unwrap();
    fs::write(config.path(), format!("{LOAD}{sections}")).unwrap();
    Server::try_start(data, &["--config", config.path().to_str().unwrap()]).unwrap()
}

/// Stops a node, and checks its log: some unreadable records show only as errors there.
pub fn stop(mut server: Server) {
    assert!(!server.said().contains("\"level\":\"ERROR\""), "the node has logged an error");
    assert_eq!(server.stop(), Some(0));
}

pub fn verify(data: &Path) {
    let report = admin(data, &["verify"]);
    assert_eq!(report["found"], 0, "{report}");
}
