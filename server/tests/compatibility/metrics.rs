//! The name and type of every metric, and the labels of those that one node and the probe show.

use std::collections::BTreeSet;
use std::process::Command;

use holdfast_server::client::{Limits, Request};
use holdfast_server::data_dir;
use holdfast_telemetry::recorder::{Kind, METRICS};
use holdfast_testkit::described;
use holdfast_testkit::server::{Server, binary};
use regex::Regex;

use super::{assert_list_is_kept, list_breaks};

/// Turns Prometheus's text format into lines of the forms `name type` and `name{label}`.
fn lines_of(scraped: &str) -> BTreeSet<String> {
    let label = Regex::new(r#"(\w+)=""#).unwrap();
    let mut lines = BTreeSet::new();
    for line in scraped.lines().filter(|line| !line.starts_with("# HELP ")) {
        if let Some(name_and_type) = line.strip_prefix("# TYPE ") {
            lines.insert(name_and_type.to_owned());
        } else if let Some((name, labels)) = line.split_once('{') {
            lines.extend(label.captures_iter(labels).map(|it| format!("{name}{{{}}}", &it[1])));
        }
    }
    lines
}

#[tokio::test]
async fn every_released_metric_keeps_its_type_and_labels() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().join("data");
    let node = Server::start(&data);
    let partner = node.client("partner", "partner", Limits::default());
    // Refusals and bulk lines have no series until there is one to count.
    assert_eq!(partner.get("/v1/search").await.unwrap().status, 422);
    let upload = Request::post("/v1/ari?source=test").bytes("application/x-ndjson", "{}\n");
    assert_eq!(partner.send(&upload).await.unwrap().status, 200);

    let (addresses, _) = data_dir::peek_operator(&data).unwrap();
    let ops = described::client(&format!("http://{}", addresses.ops), Limits::default());
    let mut lines = lines_of(&String::from_utf8_lossy(&ops.get("/metrics").await.unwrap().body));

    // The round fails for lack of a hotel, and still prints all of the probe's metrics.
    let mut probe = Command::new(binary());
    probe.args(["probe", "--url", &node.url(), "--token", &node.token("partner", "partner")]);
    lines.extend(lines_of(&String::from_utf8_lossy(&probe.output().unwrap().stdout)));

    lines.extend(METRICS.iter().map(|&(name, kind, ..)| match kind {
        Kind::Counter => format!("{name} counter"),
        Kind::Gauge => format!("{name} gauge"),
        Kind::Histogram(_) => format!("{name} histogram"),
    }));
    assert_list_is_kept("metrics.txt", &lines);
}

#[test]
fn a_changed_type_and_a_renamed_label_are_breaks() {
    let current = lines_of("# TYPE a gauge\na{route=\"/{id}\",status=\"200\"} 1\n");
    let breaks = list_breaks("a counter\na{door}\na{status}\n", &current);
    assert_eq!(breaks, ["`a counter` is gone", "`a{door}` is gone"]);
}
