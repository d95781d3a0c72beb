//! The process's metrics, served by the operations listener. They contain no tokens or personal
//! data.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use metrics_exporter_prometheus::{Matcher, PrometheusBuilder, PrometheusHandle};
use parking_lot::Mutex;

use crate::limits::METRICS_UPKEEP_EVERY;
pub use crate::metric_definitions::{Kind, METRICS};

/// The process's metrics recorder, created on first use.
pub fn metrics() -> &'static PrometheusHandle {
    static HANDLE: OnceLock<PrometheusHandle> = OnceLock::new();
    HANDLE.get_or_init(|| {
        let mut builder = PrometheusBuilder::new();
        for &(name, kind, ..) in METRICS {
            if let Kind::Histogram(buckets) = kind {
                let set = builder.set_buckets_for_metric(Matcher::Full(name.to_owned()), buckets);
                builder = set.expect("no list of buckets in the table is empty");
            }
        }
        let recorder = builder.build_recorder();
        let handle = recorder.handle();
        if metrics::set_global_recorder(recorder).is_err() {
            tracing::warn!(
                "another metrics recorder is already installed: /metrics stays empty. Guests are \
                 not affected. Report it as a bug"
            );
        }
        describe();
        show_alarms();
        handle
    })
}

/// Runs until it is dropped. Without it, histograms keep every sample until somebody scrapes.
pub async fn keep_up() {
    loop {
        tokio::time::sleep(METRICS_UPKEEP_EVERY).await;
        // Not on a worker: a busy node has some 100,000 samples each time.
        let _ = tokio::task::spawn_blocking(|| metrics().run_upkeep()).await;
    }
}

/// Alarms exist from the start, because Prometheus sees no increase in the first value of a series.
fn show_alarms() {
    metrics::counter!("holdfast_http_panics_total").increment(0);
    for cause in ["account", "token"] {
        metrics::counter!("holdfast_payment_provider_errors_total", "cause" => cause).increment(0);
    }
    metrics::gauge!("holdfast_http_address_alarm", "listener" => "public").set(0.0);
    metrics::gauge!("holdfast_http_address_rate_alarm").set(0.0);
    metrics::gauge!("holdfast_tls_reload_failing").set(0.0);
    metrics::gauge!("holdfast_payment_differences").set(0.0);
    metrics::gauge!("holdfast_files_damaged").set(0.0);
    metrics::counter!("holdfast_files_repaired_total").increment(0);
    metrics::counter!("holdfast_output_lines_dropped_total").increment(0);
}

fn describe() {
    for &(name, kind, unit, help) in METRICS {
        // Prometheus's text format has no line for the unit.
        let help = format!("{help} (unit: {unit})");
        match kind {
            Kind::Counter => metrics::describe_counter!(name, help),
            Kind::Gauge => metrics::describe_gauge!(name, help),
            Kind::Histogram(_) => metrics::describe_histogram!(name, help),
        }
    }
}

/// The readers or members that the metrics show. A gauge keeps its last value, so that of a removed
/// one is set to 0.
#[derive(Debug, Default)]
pub struct Shown(Mutex<BTreeSet<String>>);

impl Shown {
    /// Returns those that `names` has no longer.
    pub fn replace(&self, names: BTreeSet<String>) -> Vec<String> {
        let mut shown = self.0.lock();
        let before = std::mem::replace(&mut *shown, names);
        before.difference(&shown).cloned().collect()
    }
}
