//! Photos of hotels and room types (`docs/guides/photos.md`, ADR 0052).
//!
//! A hotel's photos are one record in the registry; their files lie outside the log. **Invariant:**
//! no byte that a client has sent is ever served: only pixels are kept, and encoded anew. A photo
//! is ready only after its files are durable.

mod album;
mod backup;
mod files;
mod illustrate;
pub mod limits;
mod manage;
mod read;
mod receive;
mod seats;
mod serve;
mod taken_down;
mod upkeep;
mod uploads;

use std::path::PathBuf;
use std::sync::Arc;

use holdfast_blobs::Store;
use holdfast_blobs::presign::Tokens;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;

use self::files::Files;
pub use self::read::Gallery;
use self::seats::Seats;
pub use self::serve::Served;
use crate::jobs::Job;
use crate::{App, Error};

/// The path under which a node serves files.
pub const PATH: &str = "/media";
/// The `Cache-Control` of every file.
pub const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// Where a node keeps photos, and where it works on them.
pub struct Options<'a> {
    /// On this node's disk.
    pub dir: PathBuf,
    /// `None`: the files lie in the `dir` of each node.
    pub store: Option<Store>,
    /// Stands for [`PATH`] in the URLs of uploaded photos; without a slash at its end.
    pub public_url: Option<String>,
    pub cluster_id: &'a str,
    /// Signs upload URLs; the same on all nodes.
    pub secret: &'a [u8; 32],
    /// Its threads for blocking work decode and draw.
    pub runtime: Handle,
}

/// The photos, as one node takes part in them.
pub struct Media {
    app: App,
    dir: PathBuf,
    files: Files,
    /// Where the object store takes presigned uploads.
    inbox: Option<Store>,
    /// Marks the files that this cluster writes. It deletes no others from a shared bucket.
    origin: u32,
    public_url: String,
    tokens: Tokens,
    seats: Seats,
    decoding: Turn,
    drawing: Turn,
    taken_down: taken_down::TakenDown,
}

impl Media {
    pub fn new(app: App, options: Options<'_>) -> Self {
        let Options { dir, store, public_url, cluster_id, secret, runtime } = options;
        let [a, b, c, d, ..] = *blake3::hash(cluster_id.as_bytes()).as_bytes();
        let store = store.map(|store| store.within("photos"));
        Self {
            inbox: store.as_ref().map(|store| store.within("uploads").within(cluster_id)),
            files: Files::new(app.node().clone(), dir.join(files::FOLDER), store),
            app,
            dir,
            origin: u32::from_be_bytes([a, b, c, d]),
            public_url: public_url.unwrap_or_else(|| PATH.to_owned()),
            tokens: Tokens::new(&blake3::derive_key("holdfast photo uploads 1", secret)),
            taken_down: taken_down::TakenDown::default(),
            seats: Seats::default(),
            decoding: Turn::new(runtime.clone()),
            drawing: Turn::new(runtime),
        }
    }

    /// Runs work on a picture in turn with the photos, which bounds its memory.
    pub(crate) async fn decode<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Error> {
        self.decoding.run(work).await
    }

    /// Keeps files for the cluster.
    pub fn files_job(self: Arc<Self>) -> Job {
        Job::on_every_node("photo_files", async move {
            tokio::select! {
                biased;
                () = self.files.keep_answering() => {}
                () = self.keep_sweeping() => {}
            }
        })
    }
}

/// Runs one piece of work at a time, off the threads of requests.
struct Turn {
    runtime: Handle,
    free: Arc<Semaphore>,
}

impl Turn {
    fn new(runtime: Handle) -> Self {
        Self { runtime, free: Arc::new(Semaphore::new(1)) }
    }

    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Error> {
        let turn = self.free.clone().acquire_owned().await;
        let done = self.runtime.spawn_blocking(move || {
            // Held to the end of the work, even if nobody waits for it any more.
            let _turn = turn;
            work()
        });
        // The panic hook has logged the cause.
        done.await.map_err(|_| Error::Internal)
    }
}
