//! The PostgreSQL mirror: a copy of the state for reporting tools (`docs/operating/mirror.md`, ADR 0039).
//!
//! One node follows the change feed and writes it; no request of a guest waits for that.
//! **Invariant:** rows and position change in one transaction, so each change is written once,
//! whichever node writes it.

mod batch;
mod binary;
mod database;
mod error;
pub mod limits;
mod position;
mod rows;
mod runner;
mod schema;
pub mod settings;
mod snapshot;
mod status;
mod table;
mod tls;
mod verify;

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, LazyLock};

use holdfast_marketplace::audit::view::DoorNames;
use holdfast_marketplace::jobs::feed::FeedReader;
use holdfast_replication::Node;
use holdfast_replication::feed::Position;
use parking_lot::Mutex;
use tokio::sync::watch;

pub use self::error::Error;
pub use self::settings::Settings;
pub use self::status::Status;
pub use self::verify::{Compared, Difference, Verified};

/// The mirror as a reader of the change feed.
const READER: FeedReader =
    FeedReader { name: "mirror", pause: limits::BATCH_PAUSE, confirm_every: limits::CONFIRM_EVERY };

/// The mirror, as one node takes part in it.
pub struct Mirror {
    node: Node,
    settings: Settings,
    cluster_id: String,
    doors: &'static LazyLock<DoorNames>,
    /// The committed position, while this node is the runner.
    running: Mutex<Option<Position>>,
    /// Why this node's last attempt failed.
    failure: watch::Sender<Option<String>>,
    /// The tables may have rows that the log does not explain.
    is_suspect: AtomicBool,
    /// This node's last probe found a pooler in transaction mode.
    is_pooled: AtomicBool,
    verifying: tokio::sync::Mutex<()>,
}

impl Mirror {
    /// Connects to nothing yet.
    pub fn new(
        node: Node,
        settings: Settings,
        cluster_id: &str,
        doors: &'static LazyLock<DoorNames>,
    ) -> Arc<Self> {
        Arc::new(Self {
            is_suspect: node.change_feed().lost_after().is_some().into(),
            node,
            settings,
            cluster_id: cluster_id.to_owned(),
            doors,
            running: Mutex::default(),
            failure: watch::Sender::default(),
            is_pooled: AtomicBool::new(false),
            verifying: tokio::sync::Mutex::default(),
        })
    }

    /// Writes the mirror, or stands by while another node does.
    pub async fn run(self: Arc<Self>) {
        tokio::select! {
            biased;
            () = self.keep_measuring() => {}
            () = self.keep_confirming() => {}
            () = Box::pin(self.keep_trying()) => {}
        }
    }

    /// Waits until state and feed have all that was committed so far; returns the newest change.
    async fn catch_up(&self) -> Result<Position, Error> {
        Box::pin(self.node.freshness().read_index()).await.map_err(|_| Error::CutOff)?;
        let feed = self.node.change_feed();
        feed.flushed().await?;
        Ok(feed.status().newest)
    }
}
