//! Every metric of a node, with its kind, its unit and its help text.
//!
//! **Invariant:** this table, the code and docs/observability.md name the same metrics; a test
//! compares them.

use Kind::{Counter, Gauge, Histogram};

#[derive(Debug, Clone, Copy)]
pub enum Kind {
    Counter,
    Gauge,
    /// With the upper limits of its buckets.
    Histogram(&'static [f64]),
}

const SECONDS: &[f64] = &[
    0.000_01, 0.000_025, 0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025,
    0.05, 0.1, 0.25, 0.5, 1.0, 5.0, 30.0,
];
const SIZES: &[f64] = &[1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0, 1_024.0, 4_096.0];

/// Name, kind, unit, help.
#[rustfmt::skip]
pub const METRICS: &[(&str, Kind, &str, &str)] = &[
    ("holdfast_applied_index", Gauge, "log index",
        "Last log index applied on this node"),
    ("holdfast_ari_lines_total", Counter, "lines",
        "Lines of the bulk ARI stream, by result"),
    ("holdfast_backup_age_seconds", Gauge, "seconds",
        "Age of the newest entry in the backup: what the loss of all nodes would cost now"),
    ("holdfast_backup_bytes_total", Counter, "bytes",
        "Bytes of the log that this node wrote to the backup"),
    ("holdfast_backup_failing", Gauge, "boolean",
        "1 while the last backup attempt failed; the log says why"),
    ("holdfast_backup_failures_total", Counter, "attempts",
        "Backup attempts that failed"),
    ("holdfast_backup_holes_total", Counter, "gaps",
        "Gaps in the backup: log entries that were purged or damaged before they were saved and \
         cannot be restored"),
    ("holdfast_backup_last_index", Gauge, "log index",
        "Last log index in the backup"),
    ("holdfast_backup_snapshot_age_seconds", Gauge, "seconds",
        "Age of the newest snapshot in the backup; reported by the leader"),
    ("holdfast_clock_alarm", Gauge, "boolean",
        "1 while the clock skew is beyond its bound: set this machine's clock"),
    ("holdfast_clock_skew_seconds", Gauge, "seconds",
        "Log time minus this machine's wall clock"),
    ("holdfast_disk_free_bytes", Gauge, "bytes",
        "Free space on the log's disk"),
    ("holdfast_feed_age_seconds", Gauge, "seconds",
        "Age of the oldest change in the feed"),
    ("holdfast_feed_bytes", Gauge, "bytes",
        "Size of this node's change feed"),
    ("holdfast_feed_changes", Gauge, "changes",
        "Changes that this node's change feed keeps"),
    ("holdfast_feed_reader_lag_entries", Gauge, "entries",
        "Log entries that a registered reader of the change feed has not confirmed yet"),
    ("holdfast_guard_lag_longest_seconds", Gauge, "seconds",
        "Highest holdfast_guard_lag_seconds since the start"),
    ("holdfast_guard_lag_seconds", Gauge, "seconds",
        "Age of the oldest acknowledged entry not yet recorded in the guard file; high when the \
         disk is slow"),
    ("holdfast_http_address_alarm", Gauge, "boolean",
        "1 while one address that is not a trusted proxy holds half of all connections. If it \
         is your proxy, name it in http.trusted_proxies"),
    ("holdfast_http_address_rate_alarm", Gauge, "boolean",
        "1 while one rate-limited address sends half of all requests. If it is your proxy, name \
         it in http.trusted_proxies"),
    ("holdfast_http_connections", Gauge, "connections",
        "Open connections by listener"),
    ("holdfast_http_connections_closed_total", Counter, "connections",
        "Connections closed by the node, by listener and reason"),
    ("holdfast_http_panics_total", Counter, "requests",
        "Requests whose handler panicked; always a bug"),
    ("holdfast_http_refusals_confirmed_total", Counter, "requests",
        "Writes refused from this node's state and decided again once a leader had confirmed \
         that state"),
    ("holdfast_http_request_seconds", Histogram(SECONDS), "seconds",
        "Time from the request to the head of the reply, by `door` and `method`"),
    ("holdfast_http_requests_total", Counter, "requests",
        "Requests by route (`door`), `method` and `status`"),
    ("holdfast_http_streams_reset_total", Counter, "streams",
        "HTTP/2 streams reset because the client did not read the reply"),
    ("holdfast_invariant_refusals_total", Counter, "commands",
        "Commands refused because they found an inconsistent state, since the start, replayed \
         ones included; always a bug: run `holdfast admin verify` and report it"),
    ("holdfast_leader_node", Gauge, "node id",
        "The leader as this node knows it; 0 if it knows none"),
    ("holdfast_leads", Gauge, "boolean",
        "1 while this node is the leader"),
    ("holdfast_live_holds", Gauge, "holds",
        "Holds that keep rooms"),
    ("holdfast_log_age_seconds", Gauge, "seconds",
        "Time since this node applied an entry; a working log has one every second"),
    ("holdfast_log_apply_seconds", Histogram(SECONDS), "seconds",
        "Time to apply one log entry"),
    ("holdfast_log_entry_commands", Histogram(SIZES), "commands",
        "Commands in one log entry, the log's own ticks included"),
    ("holdfast_log_sync_entries", Histogram(SIZES), "entries",
        "Log entries that share one sync"),
    ("holdfast_log_sync_seconds", Histogram(SECONDS), "seconds",
        "Time to write and sync one batch of log entries"),
    ("holdfast_member_heard_seconds", Gauge, "seconds",
        "Time since a member (`node`) answered; reported by the leader"),
    ("holdfast_member_lag_entries", Gauge, "entries",
        "Log entries that a member (`node`) lacks; reported by the leader"),
    ("holdfast_oidc_key_fetches_total", Counter, "fetches",
        "Fetches of the external issuer's keys, by result"),
    ("holdfast_queued_commands", Gauge, "commands",
        "Commands that wait to be proposed"),
    ("holdfast_quota_refusals_total", Counter, "requests",
        "Requests refused because their caller reached a `quota`"),
    ("holdfast_rate_limited_total", Counter, "requests",
        "Requests refused by a rate limit, by `policy`"),
    ("holdfast_refusals_dropped_total", Counter, "requests",
        "Refusals that were counted but not kept: in a flood, or because the disk is slow, full \
         or failing"),
    ("holdfast_refusals_total", Counter, "requests",
        "Error replies of the API's operations, by `code`"),
    ("holdfast_shed_total", Counter, "requests",
        "Requests refused because the node is overloaded, by `class`"),
    ("holdfast_snapshot_age_seconds", Gauge, "seconds",
        "Age of this node's newest snapshot"),
    ("holdfast_snapshot_bytes", Gauge, "bytes",
        "Size of this node's newest snapshot"),
    ("holdfast_snapshot_index", Gauge, "log index",
        "Last log index in this node's newest snapshot"),
    ("holdfast_spans_total", Counter, "spans",
        "Spans by `result`: exported, failed, or dropped because the collector is too slow"),
    ("holdfast_state_age_seconds", Gauge, "seconds",
        "The maximum age of this node's state"),
    ("holdfast_stuck", Gauge, "boolean",
        "1 while this node cannot write or read fresh state; /readyz says why"),
    ("holdfast_term", Gauge, "term",
        "The current Raft term; it rises with every election"),
    ("holdfast_tls_reload_failing", Gauge, "boolean",
        "1 while the TLS certificate on disk cannot be used and the previous one is still \
         served"),
    ("holdfast_version_in_force", Gauge, "version",
        "The version that the log requires, by kind (`of`)"),
    ("holdfast_version_newest", Gauge, "version",
        "The newest version that this node supports, by kind (`of`)"),
];
