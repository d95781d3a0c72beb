//! Refusals as operators and admins see them: `holdfast admin inspect`, and the overview.

use holdfast_api_types::principal::{Role, user_of};
use holdfast_server::client::Request;
use holdfast_testkit::nodes::{Nodes, until};
use serde_json::{Value, json};

use crate::api::test_server::{Dir, problem};
use crate::api::watched::{Watched, admin, hold, inspect};

/// One field of each item of a list.
fn column(list: &Value, name: &str) -> Value {
    list.as_array().unwrap().iter().map(|item| item[name].clone()).collect()
}

#[tokio::test]
async fn a_refusal_is_found_with_its_request_and_blockers_after_a_restart() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, guest) = (node.hotel(1).await, node.client("guest"));
    let reply = guest.send(&hold(&hotel, 2)).await.unwrap();
    let mut told = problem(&reply, 409, "inventory.insufficient");
    problem(
        &guest.get(format!("/v1/hotels/{}/bookings", hotel.id)).await.unwrap(),
        403,
        "auth.forbidden",
    );
    problem(&node.client("partner").get("/v1/holds/x").await.unwrap(), 404, "hold.not_found");
    assert_eq!(node.server.stop(), Some(0));

    let node = Watched::start(&dir, "");
    let (trace, kind) = (reply.field("trace_id").unwrap(), &hotel.room_types[0]);
    let user = user_of(Role::Guest, "guest").to_string();
    for blocker in told["blockers"].as_array_mut().unwrap() {
        blocker.as_object_mut().unwrap().remove("detail");
    }
    let (code, found) = inspect(&node.data, &[&trace]);
    let at = found["items"][0]["at"].as_str().unwrap();
    let expected = json!([{
        "at": at, "node": 1, "trace_id": trace, "status": 409, "code": "inventory.insufficient",
        "principal": {"role": "guest", "id": user, "partner_id": null},
        "request": {
            "method": "POST", "path": "/v1/holds", "hotel_id": hotel.id, "hold_id": null,
            "check_in": hotel.night(0), "check_out": hotel.night(2),
            "lines": [{"room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "quantity": 2}],
        },
        "blockers": told["blockers"], "more_blockers": 0,
    }]);
    assert_eq!((code, &found["items"]), (0, &expected));
    for (words, statuses, more) in [
        (&["--since", at, "--limit", "1000"][..], json!([404, 403, 409]), false),
        (&["--since", "1d", "--limit", "2"], json!([404, 403]), true),
        (&["--until", "1d"], json!([]), false),
        (&["--code", "auth.forbidden"], json!([403]), false),
        (&[&hotel.id], json!([403, 409]), false),
        (&[&user], json!([403, 409]), false),
    ] {
        let (_, found) = inspect(&node.data, words);
        assert_eq!((column(&found["items"], "status"), &found["more"]), (statuses, &more.into()));
    }
    for wrong in [&["--limit", "1001"][..], &["--since", "then"], &["htl_1"]] {
        assert_eq!(inspect(&node.data, wrong).0, 2, "{wrong:?}");
    }
    let table = String::from_utf8(admin(&node.data, &["inspect"]).stdout).unwrap();
    assert!(table.contains(&trace) && table.contains("409 inventory.insufficient"), "{table}");
}

#[tokio::test]
#[ignore = "ci: runs a cluster"]
async fn any_node_asks_all_nodes_and_names_those_that_do_not_answer() {
    let (backup, mut nodes) = (Dir::new(), Nodes::new(3));
    nodes.configure(&format!(
        "[backup]\nto = \"file://{}\"\nevery = \"1s\"\n",
        backup.path().display()
    ));
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let (admin, overview) = (nodes.client(1, "admin"), Request::get("/v1/admin/overview"));
    let read = async || admin.settle(&overview).await.unwrap().reply.ok::<Value>().unwrap();
    let before = read().await;
    for node in [2, 1, 3] {
        problem(&nodes.client(node, "guest").send(&overview).await.unwrap(), 403, "auth.forbidden");
    }
    let forbidden = ["--code", "auth.forbidden"];
    for node in 1..=3 {
        until("a node shows the refusals of all, newest first", async || {
            let (code, found) = inspect(&nodes.data(node), &forbidden);
            code == 0 && column(&found["items"], "node") == json!([3, 1, 2])
        })
        .await;
    }
    until("the overview shows all nodes, their refusals and the backup", async || {
        let now = read().await;
        let is_next_day = now["today"]["date"] != before["today"]["date"];
        let leaders = now["nodes"].as_array().unwrap().iter().filter(|it| it["leads"] == true);
        (is_next_day || now["today"]["refusals"]["auth.forbidden"] == 3)
            && column(&now["nodes"], "lag_entries") == json!([0, 0, 0])
            && leaders.count() == 1
            && now["backup_age_s"].is_u64()
    })
    .await;

    // Without a quorum.
    for node in [2, 3] {
        nodes.up.remove(&node).unwrap().kill();
    }
    let (code, found) = inspect(&nodes.data(1), &forbidden);
    assert_eq!((code, column(&found["items"], "node")), (1, json!([1])));
    assert_eq!(column(&found["unanswered"], "node"), json!([2, 3]));
    assert_eq!(column(&read().await["nodes"], "reachable"), json!([true, false, false]));
}
