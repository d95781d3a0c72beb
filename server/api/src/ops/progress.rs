//! `GET /v1/ops/progress`: how far a snapshot and a requested backup have come.

use std::path::Path;
use std::sync::Arc;

use axum::extract::State;
use axum::{Extension, Json};
use holdfast_blobs::Store;
use holdfast_http::state::AppState;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Written {
    /// Of the snapshot that is being written; 0 if none is.
    pub snapshot_bytes: u64,
    /// Transferred for the backup that was requested last.
    pub backup_bytes: u64,
}

/// The place of the backup that was requested last.
pub(super) type LastPlace = Arc<Mutex<Option<Store>>>;

pub(super) async fn read(
    State(state): State<AppState>,
    Extension(place): Extension<LastPlace>,
) -> Json<Written> {
    let shelf = state.node().snapshots().path_of(0).with_file_name("");
    let snapshot_bytes = tokio::task::spawn_blocking(move || unfinished_bytes(&shelf)).await;
    let backup_bytes = place.lock().as_ref().map_or(0, Store::transferred_bytes);
    Json(Written { snapshot_bytes: snapshot_bytes.unwrap_or(0), backup_bytes })
}

/// The size of the files that still have their temporary names.
fn unfinished_bytes(dir: &Path) -> u64 {
    let files = std::fs::read_dir(dir).into_iter().flatten().flatten();
    let unfinished = files.filter(|file| file.path().extension().is_some_and(|it| it == "tmp"));
    unfinished.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}
