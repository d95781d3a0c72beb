//! Jobs that write all rows or none.
//!
//! Every good line adds a room, so a file that is written in part or twice shows in the inventory.

use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use serde_json::{Value, json};

use crate::api::test_server::TestServer;
use crate::imports::partner::{CSV, NIGHTS, Partner, ROOMS, key};

/// As many rows as 65 plans have nights in two years.
const MANY_ROUNDS: usize = 400;

/// A row for each night in each round, and then the `last` ones.
fn file(
    partner: &Partner,
    dry_run: bool,
    rounds: usize,
    last: &[(usize, &'static str)],
) -> Request {
    let rows = (0..NIGHTS).cycle().take(rounds * NIGHTS).map(|night| (night, "1"));
    let rows = partner.deltas(rows.chain(last.iter().copied()));
    partner.file(&format!("?all_or_none=true&dry_run={dry_run}"), CSV, rows)
}

async fn is_staging(partner: &Partner, path: &str) {
    let job = partner.job_once(path, |job| job["progress"]["bytes_read"].as_u64() > Some(0)).await;
    assert!(job["status"] == "running" && job["counts"]["applied"] == 0, "{job}");
}

#[track_caller]
fn has_written_nothing(job: &Value, code: &str) {
    assert!(job["status"] == "failed" && job["failure"]["code"] == code, "{job}");
    assert_eq!(job["counts"]["applied"], 0);
}

#[tokio::test]
async fn a_bad_row_or_a_suspension_leaves_an_all_or_none_file_unwritten() {
    let app = TestServer::open().await;
    let client = app.partner("chain-a");
    let admin = app.admin();
    let partner = Partner { hotel: Hotel::open(&client, &admin, &[ROOMS], NIGHTS).await, client };

    // The good rows fill more than a step, so some are staged before the first bad one is read.
    let rounds = 5;
    for bad in [&[(0, "x")][..], &[(0, "-4000")], &[(0, "x"), (1, "-4000")]] {
        for dry_run in [true, false] {
            let job = partner.import(&file(&partner, dry_run, rounds, bad)).await;
            has_written_nothing(&job, "import.rows_rejected");
            assert_eq!(job["counts"]["lines"], rounds * NIGHTS + bad.len());
            assert_eq!(job["counts"]["rejected"], bad.len());
            assert_eq!(job["errors"][0]["line"], rounds * NIGHTS + 2);
            assert_eq!(partner.report(&job).await.len(), bad.len());
        }
    }
    assert_eq!(partner.allotments().await, [ROOMS; NIGHTS]);

    let foretold = partner.import(&file(&partner, true, rounds, &[])).await;
    let done = partner.import(&file(&partner, false, rounds, &[])).await;
    assert!(done["status"] == "done" && done["counts"]["applied"] == rounds * NIGHTS, "{done}");
    assert_eq!(foretold["counts"], done["counts"]);
    assert_eq!(foretold["changes_total"], NIGHTS);
    assert!(partner.report(&done).await.is_empty());

    let id = partner.client.get("/v1/partner").await.unwrap().field("id").unwrap();
    let job = partner.begin(&file(&partner, false, MANY_ROUNDS, &[])).await;
    is_staging(&partner, &job).await;
    let suspend = format!("/v1/admin/partners/{id}/suspend");
    assert_eq!(admin.post(suspend, key(), &json!({})).await.unwrap().status, 200);
    has_written_nothing(&partner.ended(&job).await, "partner.suspended");
    assert_eq!(partner.allotments().await, [ROOMS + rounds as u32; NIGHTS]);

    let staged = |table| app.server.state().reader().registry().count(table as u8);
    assert_eq!([staged(Table::ImportLines), staged(Table::ImportsWritten)], [0, 0]);
    app.server.shutdown().await;
}

#[tokio::test]
#[ignore = "ci: runs a cluster"]
async fn an_all_or_none_file_is_written_once_and_at_once_by_the_next_leader() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let leader = nodes.leader().await;
    let mut partner = Partner::open(&nodes.up[&leader]).await;
    // Like the staging of lines, a code needs rules 2.
    let room_types = format!("/v1/hotels/{}/room-types", partner.hotel.id);
    let body = json!({
        "name": {"th": "ก", "en": "A"}, "code": "A",
        "max_adults": 1, "max_children": 0, "max_occupancy": 1,
    });
    let mut added = None;
    until("rules 2", async || {
        added = partner.client.post(&room_types, key(), &body).await.unwrap().field("id");
        added.is_some()
    })
    .await;
    let remove = Request::delete(format!("/v1/room-types/{}", added.unwrap()));
    assert_eq!(partner.send(&remove).await.status, 200);

    let job = partner.begin(&file(&partner, false, MANY_ROUNDS, &[])).await;
    is_staging(&partner, &job).await;
    assert_eq!(partner.allotments().await, [ROOMS; NIGHTS]);
    nodes.up.remove(&leader).unwrap().kill();

    partner.turn_to(nodes.up.values().next().unwrap());
    let ended = partner.ended(&job).await;
    assert_eq!(ended["status"], "done", "{ended}");
    assert_eq!(ended["counts"]["applied"], MANY_ROUNDS * NIGHTS);
    assert_eq!(partner.allotments().await, [ROOMS + MANY_ROUNDS as u32; NIGHTS]);
    nodes.digests_agree().await;
}
