//! `POST /v1/ops/backup`: writes a backup now; and the metrics of the continuous backup.
//!
//! [`holdfast_backup`] does the work. One request at a time, because each takes a snapshot.

use std::sync::Arc;

use axum::extract::State;
use axum::{Extension, Json};
use holdfast_api_types::instant;
use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_backup::archiver::{Archiver, Error};
use holdfast_blobs::Store;
use holdfast_engine::civil::LogTimeMs;
use holdfast_http::body::Json as Given;
use holdfast_http::state::AppState;
use http::StatusCode;
use serde::{Deserialize, Serialize};

use super::progress::LastPlace;

/// The target.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Asked {
    /// `s3://bucket/prefix`, `file:///directory` or a directory on the node's machine. Default: the
    /// configured place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// The result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackedUp {
    pub to: String,
    /// The last entry in the new snapshot.
    pub snapshot_index: u64,
    pub snapshot_bytes: u64,
    /// The last entry in the backup.
    pub last_index: u64,
    /// Log time of the last entry, RFC 3339.
    pub log_time: String,
    /// Number of log segments that were written.
    #[serde(rename = "pieces")]
    pub segments: u64,
}

pub(super) async fn write(
    State(state): State<AppState>,
    Extension(last): Extension<LastPlace>,
    Given(asked): Given<Asked>,
) -> Result<Json<BackedUp>, Problem> {
    let Ok(alone) = Arc::clone(&state.verifying).try_acquire_owned() else {
        return Err(Problem::conflict(
            "backup.running",
            "A backup or a verification is already running.",
        ));
    };
    let configured = || state.settings.backup_to.clone();
    let Some(to) = asked.to.or_else(configured) else {
        return Err(refused("no place was given, and none is configured".to_owned()));
    };
    let place = Store::open(&to, true).map_err(|error| refused(format!("{error:#}")))?;
    *last.lock() = Some(place.clone());
    let archiver = Archiver::once(state.backup_source(place));
    // Finish the backup even if the client disconnects.
    let written = tokio::spawn(async move {
        let _alone = alone;
        write_to(archiver, to).await
    });
    let written = written.await.unwrap_or(Err(Error::Ended));
    written.map(Json).map_err(|error| {
        tracing::error!(
            %error,
            "the requested backup failed. Guests are not affected. Check the place and its \
             credentials, then repeat `holdfast admin backup`"
        );
        refused(error.to_string())
    })
}

async fn write_to(mut archiver: Archiver, to: String) -> Result<BackedUp, Error> {
    let (done, snapshot) = archiver.whole().await?;
    let tip = archiver.tip().ok_or(Error::Nothing)?;
    Ok(BackedUp {
        to,
        snapshot_index: snapshot.index,
        snapshot_bytes: snapshot.bytes,
        last_index: tip.next.saturating_sub(1),
        log_time: instant::utc(LogTimeMs(tip.to_ms)),
        segments: done.segments,
    })
}

fn refused(why: String) -> Problem {
    Problem::new(StatusCode::CONFLICT, "backup.refused", Message::untranslated(why))
}

/// Updates the metrics of the continuous backup.
#[expect(clippy::cast_precision_loss, reason = "gauges; exact up to 2^53")]
pub(super) fn show(state: &AppState) {
    if state.settings.backup_to.is_none() {
        return;
    }
    let report = state.backup.report();
    let now = state.now_ms();
    let age = |since_ms: u64| now.since(LogTimeMs(since_ms)) as f64 / 1_000.0;
    if let Some(last) = report.last_index {
        metrics::gauge!("holdfast_backup_age_seconds").set(age(report.to_ms));
        metrics::gauge!("holdfast_backup_last_index").set(last as f64);
    }
    if let Some(written_ms) = report.snapshot_ms {
        metrics::gauge!("holdfast_backup_snapshot_age_seconds").set(age(written_ms));
    }
    let is_failing = report.failing.is_some() || report.files_failing.is_some();
    metrics::gauge!("holdfast_backup_failing").set(f64::from(u8::from(is_failing)));
    metrics::counter!("holdfast_backup_failures_total").absolute(report.failures);
    metrics::counter!("holdfast_backup_holes_total").absolute(report.holes);
    metrics::counter!("holdfast_backup_bytes_total").absolute(report.bytes);
}
