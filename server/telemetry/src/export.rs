//! Sends finished spans to the collector, as OTLP over HTTP.
//!
//! **Invariant:** a collector that is slow or down loses spans. It delays no request, and a stop by
//! at most [`EXPORT_AT_STOP_MAX`].

mod conventions;

use std::pin::pin;
use std::sync::Arc;

use holdfast_http_client::Options;
use opentelemetry::KeyValue;
use opentelemetry_otlp::{Protocol, SpanExporter, WithExportConfig, WithHttpConfig};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::resource::{EnvResourceDetector, TelemetryResourceDetector};
use opentelemetry_sdk::trace::SpanExporter as _;
use tokio::sync::watch;
use tokio::time::timeout;

use self::conventions::Converter;
use crate::limits::{EXPORT_AT_STOP_MAX, EXPORT_EVERY, EXPORT_WAIT_MAX, SPANS_PER_EXPORT_MAX};
use crate::settings::Traces;
use crate::tracer::Tracer;

/// Why traces cannot be exported.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot create a client for telemetry.otlp: {0}")]
    Client(#[from] anyhow::Error),
    #[error("cannot export traces; check the variables OTEL_EXPORTER_OTLP_*: {0}")]
    Exporter(#[from] opentelemetry_otlp::ExporterBuildError),
}

/// The sending end of a [`Tracer`].
pub struct Exporter {
    tracer: Arc<Tracer>,
    otlp: SpanExporter,
    is_failing: bool,
}

impl Exporter {
    /// Does not connect yet. The metrics recorder must be installed before.
    pub fn new(settings: &Traces) -> Result<Self, Error> {
        let options = Options { timeout: Some(EXPORT_WAIT_MAX), ..Options::default() };
        let otlp = SpanExporter::builder()
            .with_http()
            .with_http_client(holdfast_http_client::build(&settings.endpoint, options)?)
            .with_protocol(Protocol::HttpBinary)
            .with_endpoint(&settings.endpoint)
            .with_timeout(EXPORT_WAIT_MAX)
            .build()?;
        Ok(Self { tracer: Arc::new(Tracer::new(settings)), otlp, is_failing: false })
    }

    pub fn tracer(&self) -> Arc<Tracer> {
        Arc::clone(&self.tracer)
    }

    /// Sends spans until `stop` changes or closes, and then those that are left.
    pub async fn run(mut self, cluster: String, node: u64, mut stop: watch::Receiver<()>) {
        let resource = Resource::builder_empty()
            .with_service_name("holdfast")
            .with_attributes([
                KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
                KeyValue::new("service.instance.id", format!("{cluster}-{node}")),
                KeyValue::new("holdfast.node", node.cast_signed()),
            ])
            .with_detector(Box::new(TelemetryResourceDetector))
            .with_detector(Box::new(EnvResourceDetector::new()))
            .build();
        self.otlp.set_resource(&resource);
        let mut stopped = stop.clone();
        let mut sending = pin!(async {
            while timeout(EXPORT_EVERY, stop.changed()).await.is_err() {
                self.send_queued().await;
            }
            self.send_queued().await;
        });
        tokio::select! {
            () = &mut sending => {}
            _ = stopped.changed() => drop(timeout(EXPORT_AT_STOP_MAX, sending).await),
        }
    }

    async fn send_queued(&mut self) {
        let mut spans = self.tracer.take().into_iter();
        let converter = Converter::now();
        while spans.len() > 0 {
            let batch = spans.by_ref().take(SPANS_PER_EXPORT_MAX);
            let batch: Vec<_> = batch.map(|span| converter.span(span)).collect();
            let count = batch.len() as u64;
            let sent = self.otlp.export(batch).await;
            match &sent {
                Err(error) if !self.is_failing => tracing::warn!(
                    %error,
                    "the collector does not take spans: traces are lost. Guests are not affected. \
                     Check the collector and telemetry.otlp"
                ),
                Ok(()) if self.is_failing => tracing::info!("the collector takes spans again"),
                _ => {}
            }
            self.is_failing = sent.is_err();
            let result = if self.is_failing { "failed" } else { "exported" };
            metrics::counter!("holdfast_spans_total", "result" => result).increment(count);
        }
    }
}
