//! The audit trail of a running node: follows the feed, and runs the store's work off the caller's
//! thread.
//!
//! It is no registered reader of the feed, so it writes nothing to the log and never delays apply.
//! **Invariant**: a query sees every entry that this node had applied when the query began.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use holdfast_engine::ids::HotelId;
use holdfast_replication::feed::{ChangeError, FeedError, Position};
use holdfast_replication::{ChangeFeed, Node, Stuck};
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, watch};
use tokio::time::sleep;

use crate::audit::limits::{
    AUDIT_APPLY_WAIT, AUDIT_BYTES_DEFAULT, AUDIT_FOLLOW_EVERY, AUDIT_RETRY_AFTER,
    AUDIT_SEARCHES_MAX, AUDIT_SEARCHES_WAITING_MAX, HISTORY_HOTEL_BYTES_MAX, HISTORY_PARTNER_BYTES,
};
use crate::audit::store::Store;
use crate::audit::{ChangePage, Damage, Index, Query, Segment, Span, peers};

/// Why the audit trail cannot be read or written.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("this node does not have the whole audit trail yet")]
    Incomplete,
    #[error("too many searches of the audit trail are waiting")]
    Busy,
    #[error(transparent)]
    Damaged(#[from] Damage),
    #[error("a segment of the audit trail has version {0}, which only a later build can read")]
    Version(u8),
    #[error("the audit trail's directory cannot be used: {0}")]
    Io(#[from] io::Error),
    #[error(transparent)]
    Feed(#[from] FeedError),
    #[error(transparent)]
    Change(#[from] ChangeError),
}

/// Reads an intact segment from the backup that has a part of a span.
pub type PartInBackup =
    Arc<dyn Fn(Span) -> BoxFuture<'static, io::Result<Option<Segment>>> + Send + Sync>;

/// How an audit trail is opened.
#[derive(Debug, Clone)]
pub struct Options {
    /// The directory of the node's log.
    pub log_dir: PathBuf,
    pub bytes_max: u64,
    /// The log may have given up entries at this start.
    pub after_loss: bool,
}

impl Options {
    pub fn in_dir(log_dir: PathBuf) -> Self {
        Self { log_dir, bytes_max: AUDIT_BYTES_DEFAULT, after_loss: false }
    }
}

/// A node's audit trail. Clones refer to the same one.
#[derive(Clone)]
pub struct Audit {
    pub(crate) node: Node,
    store: Arc<Store>,
    pub(super) index: Arc<Index>,
    searches: Arc<Semaphore>,
    queue: Arc<Semaphore>,
    runtime: Handle,
    pub(crate) backup: Option<PartInBackup>,
}

impl Audit {
    /// Reads the heads of all segments. Blocks. Later work runs on the current runtime.
    pub fn open(node: &Node, options: &Options) -> Result<Self, Error> {
        let mut store = Store::open(&options.log_dir, options.bytes_max)?;
        if options.after_loss {
            // Positions will be used again.
            store.cut(
                node.change_feed().lost_after().map_or(Position::START, Position::after_entry),
            )?;
        }
        let store = Arc::new(store);
        let searches = Arc::new(Semaphore::new(AUDIT_SEARCHES_MAX));
        let queue = Arc::new(Semaphore::new(AUDIT_SEARCHES_WAITING_MAX));
        Ok(Self {
            node: node.clone(),
            store,
            index: Arc::new(Index::open(&options.log_dir, options.after_loss)?),
            searches,
            queue,
            runtime: Handle::current(),
            backup: None,
        })
    }

    /// Moves its blocking work to the threads of another runtime.
    #[must_use]
    pub fn working_on(self, runtime: Handle) -> Self {
        Self { runtime, ..self }
    }

    #[must_use]
    pub fn with_backup(self, backup: Option<PartInBackup>) -> Self {
        Self { backup, ..self }
    }

    /// Follows the feed, fetches what is missing and answers other nodes, until the server stops.
    pub async fn run(self, mut stopping: watch::Receiver<bool>) {
        tokio::select! {
            biased;
            _ = stopping.wait_for(|stop| *stop) => {}
            () = self.keep_following() => {}
            () = peers::keep_fetching(&self) => {}
            () = peers::keep_answering(&self) => {}
        }
        let index = Arc::clone(&self.index);
        let sealed = self.work(move |store, node| {
            node.change_feed().flush()?;
            follow(store, &index, node)?;
            store.seal()?;
            index.write(node.now_ms(), |hotel| share_of(node, hotel))
        });
        if let Err(error) = sealed.await {
            tracing::warn!(
                %error,
                "the newest audit records were not written; the next start does it. Guests are \
                 not affected. Check the disk"
            );
        }
    }

    /// Searches for one page, and lets `show` convert it on a thread that may block.
    pub async fn search<T: Send + 'static>(
        &self,
        query: Query,
        show: impl FnOnce(ChangePage) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let _queued = self.queue.try_acquire().or(Err(Error::Busy))?;
        // The semaphore is never closed.
        let turn = Arc::clone(&self.searches).acquire_owned().await;
        self.catch_up().await?;
        let search = move |store: &Store, node: &Node| {
            let _turn = turn;
            query.run(store, node.now_ms().0).map(show)
        };
        self.work(search).await
    }

    /// Lets `copy` read the state, and `read` then use that and the index, which must reach the
    /// position that it is given. Both run on a thread that may block.
    pub async fn read_index<C: Send + 'static, T: Send + 'static>(
        &self,
        copy: impl FnOnce() -> C + Send + 'static,
        read: impl FnOnce(C, &Index, Position) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let _queued = self.queue.try_acquire().or(Err(Error::Busy))?;
        let turn = Arc::clone(&self.searches).acquire_owned().await;
        let copied = self.work(|_, _| Ok(copy())).await?;
        let last = self.catch_up().await?;
        let index = Arc::clone(&self.index);
        let read = move |_: &Store, _: &Node| {
            let _turn = turn;
            Ok(read(copied, &index, last))
        };
        self.work(read).await
    }

    /// The oldest part of `span` that this node has, for a backup or another node.
    pub async fn first_in(&self, span: Span) -> Result<Option<(Span, Vec<u8>)>, Error> {
        self.catch_up().await?;
        self.work(move |store, _| Ok(store.first_in(span)?.map(|it| (it.span(), it.to_bytes()))))
            .await
    }

    /// Takes the changes of all entries that the state shows now.
    async fn catch_up(&self) -> Result<Position, Error> {
        // The state shows an entry a moment before the feed gets it.
        let applied = self.node.reader().begun_index();
        if !self.node.freshness().wait_applied(applied, AUDIT_APPLY_WAIT).await {
            return Err(Error::Incomplete);
        }
        self.work(|_, node| Ok(node.change_feed().flush()?)).await?;
        self.follow_to_newest().await
    }

    async fn follow(&self) -> Result<Position, Error> {
        let index = Arc::clone(&self.index);
        self.work(move |store, node| follow(store, &index, node)).await
    }

    async fn follow_to_newest(&self) -> Result<Position, Error> {
        let newest = self.node.change_feed().status().newest;
        while self.follow().await? < newest {}
        Ok(newest)
    }

    async fn keep_following(&self) {
        loop {
            self.wait_for_space().await;
            let newest = self.node.change_feed().status().newest;
            let followed = self.follow().await;
            if followed.as_ref().is_ok_and(|end| *end < newest) {
                continue;
            }
            if let Err(error) = followed {
                tracing::error!(
                    %error,
                    "the audit trail cannot be written: this node cannot answer for it, and \
                     catches up from the feed later. Guests are not affected. Check the disk"
                );
                sleep(AUDIT_RETRY_AFTER).await;
            }
            sleep(AUDIT_FOLLOW_EVERY).await;
        }
    }

    /// Waits while the rest of the disk is reserved for the log.
    pub(crate) async fn wait_for_space(&self) {
        while matches!(self.node.status().stuck, Some(Stuck::DiskFull { .. })) {
            sleep(AUDIT_RETRY_AFTER).await;
        }
    }

    pub(crate) async fn work<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Store, &Node) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let store = Arc::clone(&self.store);
        let node = self.node.clone();
        self.runtime.spawn_blocking(move || work(&store, &node)).await.map_err(io::Error::other)?
    }
}

/// Takes at most one segment from the feed. Returns the position that it has reached.
fn follow(store: &Store, index: &Index, node: &Node) -> Result<Position, Error> {
    let now_ms = node.now_ms().0;
    let appended = store.append(now_ms, |open| {
        let after = open.span().last;
        let length = open.changes.len();
        fill(open, node.change_feed(), Span::ALL.last)?;
        index.add(Span { after, ..open.span() }, &open.changes[length..])
    });
    match appended {
        Err(Error::Feed(FeedError::Gone { oldest })) => store.skip_to(oldest)?,
        appended => appended?,
    }
    store.purge(now_ms)?;
    metrics::gauge!("holdfast_audit_bytes").set(store.bytes() as f64);
    show_missing(store);
    index.follow(store, node.now_ms(), |hotel| share_of(node, hotel))?;
    Ok(store.end())
}

/// The bytes that a file of a hotel's history may have.
fn share_of(node: &Node, hotel: HotelId) -> u64 {
    let reader = node.reader();
    let hotels = reader.hotel_by_id(hotel).map_or(0, |it| reader.hotels_of(it.partner).len());
    (HISTORY_PARTNER_BYTES / hotels.max(1) as u64).min(HISTORY_HOTEL_BYTES_MAX)
}

/// The doctor reads this, also right after a scrub.
pub(super) fn show_missing(store: &Store) {
    metrics::gauge!("holdfast_audit_missing_spans").set(store.missing().len() as f64);
}

/// Adds changes from the feed until the segment is full or reaches `last`, or the feed ends.
pub(crate) fn fill(segment: &mut Segment, feed: &ChangeFeed, last: Position) -> Result<(), Error> {
    while !segment.is_full() {
        let batch = feed.after_blocking(segment.span().last)?;
        for raw in batch.iter() {
            let raw = raw?;
            if raw.position > last {
                segment.head.span.last = last;
                return Ok(());
            }
            segment.put(&raw)?;
        }
        if batch.is_newest {
            break;
        }
    }
    Ok(())
}
