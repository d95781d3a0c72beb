//! `config check --production`: a usual set-up passes, and each unsafe value is named.

use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

use crate::cli::{HOLDFAST, holdfast, text};

const VOTERS: &str = "cluster.voters = { 1 = 'a.test:1', 2 = 'b.test:1', 3 = 'c.test:1' }";

/// A pod behind an ingress. `cluster` is a directory of `admin cluster new`.
pub fn safe_configuration(cluster: &Path) -> String {
    let dir = cluster.display();
    format!(
        "http.address = '0.0.0.0:8080'
         http.trusted_proxies = ['10.0.0.0/8']
         http.drain_ms = 2000
         ops.address = '0.0.0.0:9090'
         pages.url = 'https://hotels.test'
         payments.providers = ['promptpay']
         payments.promptpay.id = '+66812345678'
         mail.from = 'no-reply@hotels.test'
         mail.smtp = 'smtp://mail.test'
         backup.to = 's3://bucket/prefix'
         cluster.id = '0123456789abcdef0123456789abcdef'
         cluster.node = 1
         cluster.listen = '0.0.0.0:7400'
         cluster.keys = '{dir}/keys'
         cluster.tls.authority = '{dir}/certs/authority.pem'
         cluster.tls.certificate = '{dir}/certs/node-1.pem'
         cluster.tls.key = '{dir}/certs/node-1.key'
         {VOTERS}\n"
    )
}

fn check(dir: &Path, configuration: &str, flags: &[&str]) -> Output {
    let file = dir.join("production.toml");
    std::fs::write(&file, configuration).unwrap();
    let mut command = Command::new(HOLDFAST);
    command.env_clear().args(["config", "check", "--production"]).arg(file).args(flags);
    command.output().unwrap()
}

/// The keys of the unsafe findings. The verdict and the exit code must agree with them.
fn unsafe_keys(dir: &Path, configuration: &str) -> Vec<String> {
    let done = check(dir, configuration, &["--json"]);
    let report: Value = serde_json::from_slice(&done.stdout).unwrap();
    let findings = report["findings"].as_array().unwrap_or_else(|| panic!("{report}"));
    let findings = findings.iter().filter(|it| it["level"] == "unsafe");
    let keys: Vec<_> = findings.map(|it| it["key"].as_str().unwrap().to_owned()).collect();
    assert_eq!(report["ok"], keys.is_empty());
    assert_eq!(report["wrong"].as_array().unwrap().len(), keys.len());
    assert_eq!(done.status.code(), Some(i32::from(!keys.is_empty())));
    keys
}

#[test]
fn the_defaults_are_unsafe_for_production() {
    let dir = tempfile::tempdir().unwrap();
    let keys = unsafe_keys(dir.path(), "").join(" ");
    assert_eq!(keys, "payments.providers backup.to http.trusted_proxies pages.url mail.smtp");
    let said = text(&check(dir.path(), "", &[]).stdout);
    assert!(said.starts_with("unsafe: payments.providers\n"), "{said}");
    assert!(said.contains("anybody can book without paying"), "{said}");
}

#[test]
fn a_mirror_on_another_machine_without_verified_tls_is_noted() {
    let dir = tempfile::tempdir().unwrap();
    for (url, is_noted) in [
        ("postgres://db.test/holdfast", true),
        ("postgres://localhost,db.test/holdfast?sslmode=disable", true),
        ("postgres://db.test/holdfast?sslmode=verify-full", false),
        ("host=/run/postgresql,127.0.0.1", false),
    ] {
        let said = text(&check(dir.path(), &format!("mirror.url = '{url}'"), &[]).stdout);
        assert_eq!(said.contains("note: mirror.url\n"), is_noted, "{url}: {said}");
    }
}

#[test]
fn a_usual_set_up_passes_and_each_unsafe_value_fails_with_its_key() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let new = ["admin", "cluster", "new", "--dir", dir.to_str().unwrap(), "--nodes", "a.test:1"];
    assert!(holdfast(&new).status.success());
    // The case with seeds needs a certificate for any node.
    let certs = dir.join("certs");
    let wildcard = ["admin", "certs", "dev", "--wildcard", "--dir", certs.to_str().unwrap()];
    assert!(holdfast(&wildcard).status.success());
    let safe = safe_configuration(dir).replace("certs/node-1.", "certs/wildcard.");
    let passed = check(dir, &safe, &[]);
    assert_eq!(passed.status.code(), Some(0), "{}", text(&passed.stderr));
    assert!(text(&passed.stdout).starts_with("note: ops.address\n"), "{}", text(&passed.stdout));

    let stripe = "['promptpay', 'stripe']\npayments.stripe.secret_key = 'sk_test_a'\n\
                  payments.stripe.webhook_secret = 'whsec_a'";
    let seeds = "cluster.autopilot = true\ncluster.address = 'a.test:1'\n\
                 cluster.seeds = ['a.test:1']";
    for (old, new, key) in [
        ("['promptpay']", "['promptpay', 'mock']", "payments.providers"),
        ("['promptpay']", stripe, "payments.stripe.secret_key"),
        ("backup.to = 's3://bucket/prefix'", "", "backup.to"),
        (", 3 = 'c.test:1'", "", "cluster.voters"),
        (VOTERS, seeds, "cluster.seeds"),
        ("0.0.0.0:7400", "127.0.0.1:7400", "cluster.listen"),
        ("['10.0.0.0/8']", "[]", "http.tls"),
        ("10.0.0.0/8", "0.0.0.0/0", "http.trusted_proxies"),
        ("https://hotels", "http://hotels", "pages.url"),
        ("0.0.0.0:9090", "192.0.2.1:9090", "ops.address"),
        ("mail.smtp = 'smtp://mail.test'", "", "mail.smtp"),
        ("http.drain_ms = 2000", "disk_reserve_mib = 0", "disk_reserve_mib"),
        ("http.drain_ms = 2000", "limits.per_address = 0", "limits.per_address"),
        ("http.drain_ms = 2000", "webhooks.allow_private = true", "webhooks.allow_private"),
    ] {
        assert_eq!(unsafe_keys(dir, &safe.replace(old, new)), [key]);
    }
    for (old, new) in [
        ("0.0.0.0:9090", "10.0.0.1:9090"),
        ("s3://bucket", "file:///mnt"),
        ("mail.smtp = 'smtp://mail.test'", "mail.ses = true"),
    ] {
        assert!(unsafe_keys(dir, &safe.replace(old, new)).is_empty(), "{new}");
    }
}
