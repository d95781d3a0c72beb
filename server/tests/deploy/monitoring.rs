//! The alerts and the dashboard, in a real Prometheus that scrapes a real cluster.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use holdfast_client::{Client, Request};
use holdfast_testkit::nodes::{Nodes, free_ports, until};
use holdfast_testkit::postgres::Postgres;
use http::HeaderName;
use regex::Regex;
use serde_json::Value;

use crate::deploy::{Running, adapted, cluster, plain, probe, shipped};

fn read(name: &str) -> String {
    fs::read_to_string(shipped(name)).unwrap()
}

/// The first group of every match.
fn matches<'a>(pattern: &str, text: &'a str) -> Vec<&'a str> {
    let pattern = Regex::new(pattern).unwrap();
    pattern.captures_iter(text).map(|found| found.get(1).unwrap().as_str()).collect()
}

#[test]
#[ignore = "ci: needs Prometheus"]
fn every_alert_is_explained_and_passes_its_test() {
    let (rules, tests) = (read("prometheus/alerts.yml"), read("prometheus/alerts.test.yml"));
    let alerts = matches(r"- alert: (\w+)", &rules);
    let manual = read("../docs/operating/troubleshooting.md");
    assert_eq!(alerts, matches(r"\n\| `(Holdfast\w+)`", &manual));
    assert_eq!(alerts.iter().find(|alert| !tests.contains(&format!("\"{alert}\""))), None);
    let mut promtool = Command::new("promtool");
    promtool.args(["test", "rules"]).arg(shipped("prometheus/alerts.test.yml"));
    assert!(Running::start(&mut promtool).0.wait().unwrap().success());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs PostgreSQL"]
async fn every_expression_finds_its_series_and_labels_in_a_live_cluster() {
    let dir = tempfile::tempdir().unwrap();
    let backup = format!("[backup]\nto = \"file://{}/backup\"\n", dir.path().display());
    let postgres = Postgres::start();
    let (nodes, hotel) = cluster(&(backup + &postgres.section())).await;
    let (_probe, probe) = probe::running(&nodes.up[&1]).await;
    let prometheus = Prometheus::start(&nodes, probe, dir.path());
    let partner = nodes.client(1, "partner");
    hotel.book(&partner, "one", 1).await;
    nodes.call(1, &["snapshot"]).unwrap();
    let ahead = HeaderName::from_static("min-engine-index");
    let too_early = Request::get("/v1/hotels").header(ahead, "0.99999");
    assert_eq!(partner.send(&too_early).await.unwrap().status, 503);

    let dashboard: Value = serde_json::from_str(&read("grafana/dashboards/holdfast.json")).unwrap();
    let panels = dashboard["panels"].as_array().unwrap().iter().filter(|it| it["type"] != "row");
    for target in panels.flat_map(|panel| panel["targets"].as_array().unwrap()) {
        let expression = target["expr"].as_str().unwrap().replace("$__rate_interval", "5m");
        let legend = target["legendFormat"].as_str().unwrap_or_default();
        prometheus.finds(&expression, &matches(r"\{\{(\w+)", legend)).await;
    }

    let rules: Value = prometheus.client.get("/api/v1/rules").await.unwrap().ok().unwrap();
    for rule in rules["data"]["groups"][0]["rules"].as_array().unwrap() {
        let expression = rule["query"].as_str().unwrap();
        prometheus.query(expression).await;
        // On a healthy cluster the whole is empty, so look at its parts. Labels come from the first.
        let texts = rule["annotations"].to_string();
        let selectors = matches(r"\b((?:holdfast_\w+|up\b)(?:\{[^}]*\})?)", expression);
        prometheus.finds(selectors[0], &matches(r"\$labels\.(\w+)", &texts)).await;
        for selector in &selectors[1..] {
            prometheus.finds(selector, &[]).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_removed_member_raises_no_alarm() {
    let (mut nodes, _) = cluster("").await;
    let lost = nodes.follower().await;
    nodes.up.remove(&lost).unwrap().kill();
    let lags = async || {
        let page = plain(nodes.ops[&nodes.leader().await]).get("/metrics").await.unwrap();
        let series = format!(r#"holdfast_member_\w+\{{node="{lost}"\}} (.+)"#);
        matches(&series, &String::from_utf8_lossy(&page.body)).iter().any(|value| *value != "0")
    };
    until("the leader misses it", async || lags().await).await;
    nodes.call_until_done(nodes.leader().await, &["member", "remove", &lost.to_string()]).await;
    until("the leader has forgotten it", async || !lags().await).await;
}

struct Prometheus {
    client: Client,
    _process: Running,
}

impl Prometheus {
    fn start(nodes: &Nodes, probe: SocketAddr, dir: &Path) -> Self {
        let mut changes = vec![
            ("15s".into(), "1s".into()),
            ("probe:9090".into(), probe.to_string()),
            ("alerts.yml".into(), shipped("prometheus/alerts.yml").display().to_string()),
        ];
        changes
            .extend(nodes.ops.iter().map(|(id, at)| (format!("node-{id}:9090"), at.to_string())));
        fs::write(dir.join("config"), adapted("prometheus/prometheus.yml", &changes)).unwrap();
        let address = free_ports(1)[0];
        let mut command = Command::new("prometheus");
        command.args(["--config.file=config", "--storage.tsdb.path=data", "--log.level=error"]);
        command.arg(format!("--web.listen-address={address}")).current_dir(dir);
        Self { client: plain(address), _process: Running::start(&mut command) }
    }

    async fn query(&self, expression: &str) -> Vec<Value> {
        let encoded: String = expression.bytes().map(|byte| format!("%{byte:02x}")).collect();
        let reply = self.client.get(format!("/api/v1/query?query={encoded}")).await.unwrap();
        reply.ok::<Value>().expect(expression)["data"]["result"].as_array().unwrap().clone()
    }

    /// Waits until the expression has a series with these labels.
    async fn finds(&self, expression: &str, labels: &[&str]) {
        let fits = |series: &Value| labels.iter().all(|label| series["metric"][label].is_string());
        let what = format!("{expression} has a series with {labels:?}");
        until(&what, async || self.query(expression).await.iter().any(fits)).await;
    }
}
