//! The metrics: their values, their descriptions, and what Prometheus's own linter says.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

use holdfast_server::client::Request;
use holdfast_telemetry::recorder::{Kind, METRICS};
use holdfast_testkit::nodes::until;
use http::Method;

use crate::api::test_server::Dir;
use crate::api::watched::{Watched, admin, hold, scrape};

/// What `promtool check metrics` complains about.
fn lint(metrics: &str) -> String {
    let mut command = Command::new("promtool");
    command.args(["check", "metrics"]).stdin(Stdio::piped()).stderr(Stdio::piped());
    let mut promtool = command.spawn().expect("promtool is on the PATH; `./dev ci` provides it");
    promtool.stdin.take().unwrap().write_all(metrics.as_bytes()).unwrap();
    let done = promtool.wait_with_output().unwrap();
    assert_eq!(done.status.success(), done.stderr.is_empty(), "{done:?}");
    String::from_utf8(done.stderr).unwrap()
}

fn value(metrics: &str, series: &str) -> u64 {
    let name = format!("holdfast_{series} ");
    let value = metrics.lines().find_map(|line| line.strip_prefix(&name));
    value.unwrap_or_else(|| panic!("no {name}in\n{metrics}")).parse().unwrap()
}

fn type_of(kind: Kind) -> &'static str {
    match kind {
        Kind::Counter => "counter",
        Kind::Gauge => "gauge",
        Kind::Histogram(_) => "histogram",
    }
}

#[tokio::test]
#[ignore = "ci: needs Prometheus"]
async fn metrics_count_what_happened_and_pass_promtool() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "[quota]\ncell_share = true\n");
    let (hotel, guest) = (node.hotel(5).await, node.client("guest"));
    hotel.book(&node.client("partner"), "one", 0).await;
    for (rooms, status) in [(1, 201), (2, 429), (4, 409), (4, 409)] {
        assert_eq!(guest.send(&hold(&hotel, rooms)).await.unwrap().status, status);
    }
    for word in ["ONE", "TWO"] {
        let request =
            Request::new(Method::from_bytes(word.as_bytes()).unwrap(), format!("/{word}"));
        guest.send(&request).await.unwrap();
    }
    assert!(admin(&node.data, &["snapshot"]).status.success());

    let metrics = scrape(&node.data).await;
    assert_eq!(lint(&metrics), "");
    for (series, expected) in [
        (r#"http_requests_total{door="/v1/holds",method="POST",status="201"}"#, 2),
        (r#"http_requests_total{door="none",method="other",status="404"}"#, 2),
        (r#"http_request_seconds_bucket{door="/v1/holds",method="POST",le="+Inf"}"#, 5),
        (r#"refusals_total{code="inventory.insufficient"}"#, 2),
        (r#"quota_refusals_total{quota="cell_share"}"#, 1),
        ("live_holds", 1),
        ("queued_commands", 0),
    ] {
        assert_eq!(value(&metrics, series), expected, "{series}");
    }
    for name in ["sync_seconds", "sync_entries", "apply_seconds", "entry_commands"] {
        // The requests above wrote more entries than that, one after the other.
        assert!(value(&metrics, &format!("log_{name}_bucket{{le=\"+Inf\"}}")) >= 10, "{name}");
    }
    let mut helps = metrics.lines().filter(|line| line.starts_with("# HELP"));
    assert_eq!(helps.find(|line| !line.contains(" (unit: ")), None);

    assert_eq!(node.server.stop(), Some(0));
    let node = Watched::start(&dir, "");
    assert_eq!(value(&scrape(&node.data).await, "live_holds"), 1, "after a start from a snapshot");
}

#[tokio::test]
async fn a_configured_capacity_is_shown_and_stays_after_a_restart_without_its_key() {
    const RECEIPTS: &str = r#"capacity{of="receipts"}"#;
    const HOTELS: &str = r#"capacity_used{of="hotels"}"#;
    let dir = Dir::new();
    let node = Watched::start(&dir, "[capacity]\nreceipts = 20000000\n");
    assert_eq!(value(&scrape(&node.data).await, HOTELS), 0);
    node.hotel(1).await;
    let is_raised = async || value(&scrape(&node.data).await, RECEIPTS) == 20_000_000;
    until("the leader raises the capacity", is_raised).await;
    assert_eq!(node.server.stop(), Some(0));

    let node = Watched::start(&dir, "");
    let metrics = scrape(&node.data).await;
    assert_eq!([RECEIPTS, HOTELS].map(|series| value(&metrics, series)), [20_000_000, 1]);
}

#[test]
#[ignore = "ci: needs Prometheus"]
fn metrics_that_only_some_nodes_show_pass_promtool_too() {
    let each = METRICS.iter().map(|&(name, kind, _, help)| {
        let series = if let Kind::Histogram(_) = kind { "_count" } else { "" };
        format!("# HELP {name} {help}\n# TYPE {name} {}\n{name}{series} 0\n", type_of(kind))
    });
    assert_eq!(lint(&each.collect::<String>()), "");
    assert!(lint("undescribed 1\n").contains("no help text"));
}

/// Adds the name and type of each metric that the sources under `path` record.
fn recorded(path: &Path, found: &mut BTreeSet<(String, &str)>) {
    if path.is_dir() && !path.ends_with("tests") {
        fs::read_dir(path).unwrap().for_each(|entry| recorded(&entry.unwrap().path(), found));
    } else if path.extension().is_some_and(|extension| extension == "rs") {
        let source = fs::read_to_string(path).unwrap();
        for kind in ["counter", "gauge", "histogram"] {
            for call in source.split(&format!("metrics::{kind}!(")).skip(1) {
                found.insert((call.split('"').nth(1).unwrap().to_owned(), kind));
            }
        }
    }
}

#[test]
fn the_code_the_table_and_the_document_name_the_same_metrics() {
    let (server, mut in_code) = (Path::new(env!("CARGO_MANIFEST_DIR")), BTreeSet::new());
    recorded(server, &mut in_code);
    let in_table = METRICS.iter().map(|row| (row.0.to_owned(), type_of(row.1))).collect();
    let differing: Vec<_> = in_code.symmetric_difference(&in_table).collect();
    assert!(differing.is_empty(), "the code and recorder/table.rs differ in {differing:?}");

    let page = fs::read_to_string(server.join("../docs/operating/observability.md")).unwrap();
    for &(name, kind, unit, help) in METRICS {
        let row = format!("| `{name}` | {} | {unit} | {help} |", type_of(kind));
        assert!(page.contains(&row), "docs/operating/observability.md lacks\n{row}");
    }
    assert_eq!(page.matches("\n| `holdfast_").count(), METRICS.len());
}
