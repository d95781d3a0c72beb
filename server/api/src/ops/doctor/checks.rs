//! What a node knows to be wrong with itself. Most checks read its metrics, and so agree with the alerts.

use std::ops::Range;

use holdfast_http::state::AppState;
use holdfast_replication::Stuck;
use holdfast_telemetry::recorder;

use super::Finding;
use crate::ops::{OpsState, scrape};

pub const ORIGINAL_KEY: &str =
    "Stop the nodes that lack the original deployment.key, and give it to them.";
const RENEW: &str =
    "Replace the certificate and its key. The node reads the files again by itself.";
const MIRROR: &str = "Run `holdfast admin mirror status`.";
const BACKUP: &str =
    "Correct backup.to or its credentials if they are the cause. Then run `holdfast admin backup`.";

const DAY_S: f64 = 86_400.0;
const ANY: Range<f64> = 1.0..f64::MAX;
const DISK_FREE_MIN: u64 = 2 << 30;
/// Beyond the backup's own interval.
const BACKUP_LATE_S: u64 = 300;
const NAMES_SHOWN: usize = 3;

/// The metric, the values that need a person, the area, the problem and the remedy.
#[rustfmt::skip]
const CHECKS: [(&str, Range<f64>, &str, &str, &str); 15] = [
    ("job_dead", ANY, "cluster", "the job {label} has died", "Restart the node, and report it."),
    ("output_lines_dropped_total", ANY, "disks", "log lines dropped since the start: {value}",
        "Check the program or the disk that takes the node's standard error."),
    ("invariant_refusals_total", ANY, "damage", "a command has met an inconsistent state",
        "Run `holdfast admin verify`, and report it."),
    ("audit_missing_spans", ANY, "damage", "it lacks a part of the audit trail",
        "Start the other members or remove dead ones, and check that the backup can be read."),
    ("certificate_expiry_seconds", 0.0..21.0 * DAY_S, "certificates",
        "that of {label} expires in {days} days", RENEW),
    ("certificate_expiry_seconds", f64::MIN..0.0, "certificates", "that of {label} has expired", RENEW),
    ("tls_reload_failing", ANY, "certificates", "the new certificate cannot be used", RENEW),
    ("backup_holes_total", ANY, "backup", "it has left a gap in the backup since its start",
        "See with `holdfast admin backup list` what can be restored."),
    ("mails_paused", ANY, "mail", "all mails wait", "Check [mail] and the mail server. The node's log says why."),
    ("payments_failing", ANY, "payments", "bookings whose charge or refund has no result: {value}",
        "Check the provider. The node's log names the bookings."),
    ("payment_differences", ANY, "payments", "payments and refunds that differ from Stripe's: {value}",
        "List them with GET /v1/admin/payments/differences, and see docs/guides/payments.md."),
    ("payment_provider_errors_total{cause=\"account\"}", ANY, "payments",
        "the provider has refused the account since the start", "Check [payments] and the provider's dashboard."),
    ("mirror_failing", ANY, "mirror", "it cannot reach or write the mirror", MIRROR),
    ("mirror_lag_seconds", 60.0..f64::MAX, "mirror", "the mirror is {value} s behind", MIRROR),
    ("clock_alarm", ANY, "clocks", "its clock differs from log time",
        "Set this machine's clock. If it is right, see \"A wrong clock\" in docs/operating/repair.md."),
];

pub async fn of_node(state: &AppState, ops: &OpsState) -> Vec<Finding> {
    let status = state.node().status();
    scrape::show_node(state, ops);
    let mut found = in_metrics(status.node, &recorder::metrics().render());
    let mut add =
        |area, problem: &str, remedy| found.push(Finding::new(status.node, area, problem, remedy));
    if status.disk_free < DISK_FREE_MIN || matches!(status.stuck, Some(Stuck::DiskFull { .. })) {
        add(
            "disks",
            &format!("{} MiB are free", status.disk_free >> 20),
            "Enlarge the disk, or free some space.",
        );
    }
    if let Some(stuck) = status.stuck.filter(|it| !matches!(it, Stuck::DiskFull { .. })) {
        add(
            "cluster",
            &stuck.to_string(),
            "Start a majority of the voters. If they are lost, see docs/operating/repair.md.",
        );
    }
    let damaged = ops.scrubber.damaged();
    if let Some(first) = damaged.chunks(NAMES_SHOWN).next() {
        let problem =
            format!("files that cannot be replaced ({}): {}", damaged.len(), first.join(", "));
        add(
            "damage",
            &problem,
            "Start all members, and run `holdfast admin scrub`. Then see docs/operating/repair.md.",
        );
    }
    if !state.key_opens_data().await {
        add("keys", "its deployment.key does not open guests' data", ORIGINAL_KEY);
    }
    let backup = ops.backup.report();
    if let Some(why) = backup.failing.or(backup.files_failing) {
        add("backup", &why, BACKUP);
    }
    if state.node().leads() {
        match (ops.backup_every, backup_age_s(state, ops)) {
            (None, _) => {
                add("backup", "there is no continuous backup", "Set backup.to on every node.");
            }
            (_, None) => add("backup", "nothing is backed up yet", BACKUP),
            (Some(every), Some(age)) if age > every.as_secs() + BACKUP_LATE_S => {
                add("backup", &format!("the backup is {age} s old"), BACKUP);
            }
            _ => {}
        }
    }
    found
}

pub fn backup_age_s(state: &AppState, ops: &OpsState) -> Option<u64> {
    let report = ops.backup.report();
    report.last_index.map(|_| state.now_ms().0.saturating_sub(report.to_ms) / 1_000)
}

fn in_metrics(node: u64, metrics: &str) -> Vec<Finding> {
    let mut found = Vec::new();
    for (series, value) in
        metrics.lines().filter_map(|line| line.strip_prefix("holdfast_")?.rsplit_once(' '))
    {
        let value: f64 = value.parse().unwrap_or(f64::NAN);
        for (metric, bad, area, problem, remedy) in &CHECKS {
            if series.starts_with(metric) && bad.contains(&value) {
                let problem = problem
                    .replace("{label}", series.split('"').nth(1).unwrap_or_default())
                    .replace("{value}", &format!("{value:.0}"))
                    .replace("{days}", &format!("{:.1}", value / DAY_S));
                found.push(Finding::new(node, area, &problem, remedy));
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ops::doctor::AREAS;

    #[test]
    fn every_check_reads_a_metric_that_exists() {
        for (series, _, area, ..) in CHECKS {
            let name = format!("holdfast_{}", series.split('{').next().unwrap());
            assert!(
                recorder::METRICS.iter().any(|it| it.0 == name) && AREAS.contains(&area),
                "{name}"
            );
        }
    }

    #[test]
    fn a_certificate_fails_the_check_three_weeks_before_it_expires() {
        let problem = |days: i32| {
            let line = format!(
                "holdfast_certificate_expiry_seconds{{of=\"cluster.tls\"}} {}",
                days * 86_400
            );
            in_metrics(1, &line).pop().map(|it| it.problem)
        };
        assert_eq!(problem(21), None);
        assert_eq!(problem(20).unwrap(), "that of cluster.tls expires in 20.0 days");
        assert_eq!(problem(-1).unwrap(), "that of cluster.tls has expired");
    }
}
