//! `POST /v1/ops/backup`: writes a backup now.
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
use serde::{Deserialize, Serialize};

use super::progress::LastPlace;
use super::state::{LongWork, OpsState};

/// The target.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupRequest {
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
    Extension(ops): Extension<Arc<OpsState>>,
    Extension(long_work): Extension<LongWork>,
    Extension(last): Extension<LastPlace>,
    Given(request): Given<BackupRequest>,
) -> Result<Json<BackedUp>, Problem> {
    let Ok(alone) = long_work.try_acquire_owned() else {
        return Err(Problem::conflict(
            "backup.running",
            "A backup or a verification is already running.",
        ));
    };
    let Some(to) = request.to.or_else(|| ops.backup_to.clone()) else {
        return Err(refused("no place was given, and none is configured".to_owned()));
    };
    let place = Store::open(&to, true).map_err(|error| refused(format!("{error:#}")))?;
    *last.lock() = Some(place.clone());
    let archiver = Archiver::once(ops.backup_source(&state, place));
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
    Problem::conflict("backup.refused", Message::untranslated(why))
}
