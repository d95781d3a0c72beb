//! Copies a snapshot's archive segments to a backup, and a snapshot with its segments back.
//!
//! **Invariant**: a segment is uploaded once, before the first manifest that needs it. One of
//! bookings never expires, because every later snapshot lists it too.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use holdfast_blobs::Store;
use holdfast_snapshot::backup::{ARCHIVE, Manifest, archive_name};
use holdfast_snapshot::{ArchiveSegment, Shelf, read_meta};
use tokio::task::{block_in_place, spawn_blocking};

use crate::archiver::Source;

/// Uploads those of the segments that the backup lacks, or has with another size.
pub(crate) async fn upload_segments(
    source: &Source,
    segments: &[ArchiveSegment],
) -> anyhow::Result<()> {
    let listed = source.place.list(ARCHIVE, None).await?;
    let there: HashMap<_, _> = listed.into_iter().map(|it| (it.name, it.bytes)).collect();
    for &segment in segments {
        let name = archive_name(&segment);
        let node = source.node.clone();
        if there.get(&name) != Some(&segment.bytes) {
            let file = spawn_blocking(move || node.snapshots().segment(&segment)).await??;
            if there.contains_key(&name) {
                source.place.remove(&name).await?;
            }
            source.place.put_once(&name, file).await?;
        }
    }
    Ok(())
}

/// A snapshot that was downloaded.
#[derive(Debug)]
pub struct Fetched {
    /// Its file. Its segments are in the same directory.
    pub path: PathBuf,
    /// Bytes that were downloaded.
    pub bytes: u64,
}

/// Downloads a snapshot into `dir`, with those of its segments that are not there yet, and checks
/// their hashes.
pub async fn fetch(place: &Store, manifest: &Manifest, dir: &Path) -> anyhow::Result<Fetched> {
    let shelf = Shelf::open(dir)?;
    let path = shelf.path_of(manifest.index);
    let (mut bytes, contents) = place.get_file(&manifest.name, &path).await?;
    ensure!(
        bytes == manifest.bytes && contents == manifest.contents,
        "its contents differ from its manifest"
    );
    for segment in read_meta(&path)?.segments {
        if shelf.has_segment(&segment) {
            continue;
        }
        let name = archive_name(&segment);
        let advice = || format!("it needs {name}, of which every node has a copy in log/snapshots");
        let file = place.get(&name).await.with_context(advice)?;
        block_in_place(|| shelf.put_segment(&segment, &file)).with_context(advice)?;
        bytes += segment.bytes;
    }
    Ok(Fetched { path, bytes })
}
