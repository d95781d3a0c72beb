//! Starts a node: opens and checks the log, replays it, and takes leadership.
//!
//! No task runs and nothing is served before the whole log was checked.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use holdfast_snapshot::Shelf;

use super::assemble::{Parts, assemble, connections, identity};
use super::others::Others;
use super::recover::Recovery;
use super::repair::Repair;
use super::{Node, autopilot, join};
use crate::applied::AppliedLog;
use crate::archive::ArchiveError;
use crate::leadership::Leadership;
use crate::limits::{LEADERSHIP_WAIT_MAX, RAFT_THREADS};
use crate::log::LogError;
use crate::member::Member;
use crate::network::peers::Peers;
use crate::network::remote_call::versions::Has;
use crate::options::{Cluster, Options};
use crate::peer::tls::TlsError;
use crate::runtime::{self, FILES, Handle};
use crate::snapshots::{SnapshotError, directory};
use crate::space::Space;
use crate::state_machine::Raft;
use crate::suspect::noting_damage;

/// Why a node does not start.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error(transparent)]
    Log(#[from] LogError),
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    #[error(
        "the log begins with entry {first}, and no snapshot that can be read leads up to it. If this node is \
         one of several, remove it and let it join again as a new learner under a new id; if it is alone, \
         restore its data directory from a backup"
    )]
    NoSnapshot { first: u64 },
    #[error(
        "this node cannot start without its old answers and ended holds: {why}. Copy the file of that name \
         into {dir}, from another node or from `archive/` in the backup, and start again. If there is no \
         copy, replace this node; if it is alone, restore its data directory from a backup"
    )]
    ColdFile { why: String, dir: String },
    #[error(
        "the snapshot {path} is of a later build than this one: {why}. Nothing was changed, and nothing is \
         lost: start that later build, or a newer one, on this directory"
    )]
    LaterSnapshot { path: String, why: String },
    #[error("the snapshots' directory cannot be used: {0}")]
    Snapshots(#[source] io::Error),
    #[error(
        "the change feed cannot be opened: {0}. Move the directory `feed` away and start again: this node then \
         rebuilds the feed from its snapshot and log, as far back as they reach"
    )]
    Feed(#[source] io::Error),
    #[error("a snapshot that was received cannot be taken in: {0}")]
    Received(#[source] io::Error),
    #[error("the log cannot be applied: {0}")]
    Replay(#[source] io::Error),
    #[error("reading the log panicked")]
    ReplayPanicked,
    #[error("a thread cannot be started: {0}")]
    Thread(#[source] io::Error),
    #[error("the log's core does not start: {0}")]
    Raft(String),
    #[error(
        "this machine's clock is {days} days ahead of the log's last entry. The log would follow it and \
         never go back: nights in between would be retired for good. Set the clock, or, if it is \
         right, start once with `holdfast serve --accept-clock`"
    )]
    ClockAhead { days: u64 },
    #[error(transparent)]
    Tls(#[from] TlsError),
    #[error("this node cannot listen for others at {at}: {cause}")]
    Listen { at: SocketAddr, cause: io::Error },
    #[error("this node cannot join its cluster: {0}")]
    Join(String),
    #[error("this node must start again: {0}")]
    StartAgain(&'static str),
    #[error("the new history cannot begin: {0}")]
    Fork(#[from] SnapshotError),
    #[error("asked to stop during the start")]
    Stopped,
    #[error("this node did not take leadership within {} s", LEADERSHIP_WAIT_MAX.as_secs())]
    NoLead,
}

impl OpenError {
    pub(super) fn raft(error: impl std::error::Error) -> Self {
        Self::Raft(error.to_string())
    }

    /// Whether the log lacks something that was acknowledged, so that an operator must decide.
    pub fn is_loss(&self) -> bool {
        match self {
            Self::Log(error) => !matches!(
                error,
                LogError::Io(_)
                    | LogError::InUse { .. }
                    | LogError::Storage { .. }
                    | LogError::LaterFormat { .. }
            ),
            Self::NoSnapshot { .. } => true,
            _ => false,
        }
    }
}

pub(super) async fn open(options: Options) -> Result<Node, OpenError> {
    let threads = if options.cluster.is_some() { RAFT_THREADS } else { 1 };
    let runtime = options.own_threads.then(|| runtime::own(threads, "holdfast-raft"));
    let runtime = runtime.transpose().map_err(OpenError::Thread)?;
    let handle = runtime.as_ref().map_or_else(Handle::current, |runtime| runtime.handle().clone());
    let opened = spawn_opening(&handle, options).await;
    let opened = opened.unwrap_or_else(|error| Err(OpenError::Raft(error.to_string())));
    opened.inspect(|node| *node.0.runtime.lock() = runtime)
}

/// Not `async`: such a function is compiled in every crate that awaits it, here with all of Raft.
#[inline(never)]
fn spawn_opening(
    handle: &Handle,
    options: Options,
) -> runtime::JoinHandle<Result<Node, OpenError>> {
    handle.spawn(open_on(options))
}

async fn open_on(options: Options) -> Result<Node, OpenError> {
    let Options { dir, group, mut node, cluster, autopilot, time, accept_clock, .. } = options;
    let applied = Arc::new(AppliedLog::new(time.clone()));
    let recovery = Recovery {
        dir: dir.clone(),
        cluster: cluster.as_ref().map_or(0, |cluster| cluster.id),
        group,
        time: time.clone(),
        applied: applied.clone(),
        follower: options.follower,
        observer: options.observer,
        on_progress: options.on_progress,
        accept_loss: options.accept_loss,
        standalone: cluster.is_none() && options.own_threads,
        had_log: options.had_log,
        has_autopilot: autopilot.is_some(),
        fork: options.fork,
        segment_bytes: options.archive_segment_bytes,
        on_disk_failure: noting_damage(dir.clone(), options.on_disk_failure),
        able: options.able.clone(),
        feed_bytes_max: options.feed_bytes_max,
    };
    let me = identity(cluster.as_ref(), node);
    let peers = || connections(cluster.as_ref(), me.node).map(|(dial, _)| Peers::new(me, dial));
    let versions = Has::new(&options.able, options.holds_versions).with_key(options.key_name);
    let shelf = Shelf::at_on(FILES, &directory(&dir, group));
    let repair = Repair {
        cluster: cluster.as_ref(),
        autopilot: autopilot.as_ref(),
        backup: options.copy_in_backup.as_ref(),
        me,
        versions: &versions,
        shelf: &shelf,
    };
    let mut recovered = Box::pin(repair.recover(recovery)).await?;
    let (last, wall) = (recovered.reader.log_time_ms().0, time.wall_clock_ms());
    let days = wall.saturating_sub(last) / (24 * 3_600 * 1_000);
    if last > 0 && days > u64::from(options.clock_gap_days) && !accept_clock {
        let others = Others::of(&*peers()?, group, recovered.machine.roster().membership());
        if !others.confirm_time(wall).await {
            return Err(OpenError::ClockAhead { days });
        }
    }
    let fresh = recovered.fresh;
    let mut founders = None;
    if fresh && let (Some(cluster), Some(autopilot)) = (&cluster, &autopilot) {
        let newcomer = autopilot::Newcomer {
            cluster,
            autopilot,
            group,
            time: &time,
            versions,
            shelf,
            is_damaged: false,
        };
        (node, founders) = Box::pin(newcomer.wait_for_id(&mut recovered.on_progress)).await?;
    }
    let has_autopilot = autopilot.is_some();
    let parts = Parts {
        dir: dir.clone(),
        group,
        node,
        cluster: cluster.as_ref(),
        time,
        applied,
        space: Arc::new(Space::new(dir, options.disk_reserve)),
        archive_days: options.archive_days,
        archive_segment_bytes: options.archive_segment_bytes,
        log_kept: options.log_kept,
        copy_in_backup: options.copy_in_backup,
        able: options.able,
        autopilot,
        timers: options.timers,
        holds_versions: options.holds_versions,
        key_name: options.key_name,
    };
    let opened = Box::pin(assemble(parts, recovered)).await?;
    opened.complete_feed();
    match cluster {
        Some(_) if has_autopilot => {
            if let Some(founders) = founders
                && let Err(error) = opened.0.replica.raft.initialize(founders).await
            {
                opened.shutdown().await;
                return Err(OpenError::raft(error));
            }
        }
        Some(_) if !fresh => {}
        Some(Cluster { voters, .. }) => begin(&opened, voters),
        None => {
            if let Err(error) = begin_alone(&opened.0.replica.raft, node, fresh).await {
                opened.shutdown().await;
                return Err(error);
            }
            wait_for_leadership(&opened).await?;
            // Confirms the state once, so that its age is known from the first read on.
            let _ = opened.freshness().read_index().await;
        }
    }
    Ok(opened)
}

/// Lets a node without a log start its cluster, or find that it exists already.
fn begin(node: &Node, voters: BTreeMap<u64, String>) {
    let inner = &node.0;
    let fresh = join::Fresh { replica: inner.replica.clone(), voters };
    let alarm = inner.alarm.clone();
    node.spawn("beginning", async move {
        if let Err(fatal) = fresh.begin().await {
            alarm.raise(fatal);
        }
    });
}

impl Node {
    /// Runs a task until it ends or the node stops.
    pub(super) fn spawn(
        &self,
        name: &'static str,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        if let Some(tasks) = self.0.tasks.lock().as_mut() {
            tasks.others.push(self.0.alarm.spawn(name, work));
        }
    }
}

async fn begin_alone(raft: &Raft, node: u64, fresh: bool) -> Result<(), OpenError> {
    if fresh {
        let members = BTreeMap::from([(node, Member::default())]);
        raft.initialize(members).await.map_err(OpenError::raft)
    } else {
        // No other node can lead, so there is no election timeout to wait for.
        raft.trigger().elect(false).await.map_err(OpenError::raft)
    }
}

/// Waits until this node leads. Then it has applied its whole log and an entry of the new term.
async fn wait_for_leadership(node: &Node) -> Result<(), OpenError> {
    let mut leadership = node.0.replica.leadership.clone();
    let leads = async {
        // If the group has stopped, the branch with `fatal` reports it.
        if leadership
            .wait_for(|leadership| matches!(leadership, Leadership::Leading(_)))
            .await
            .is_err()
        {
            std::future::pending::<()>().await;
        }
    };
    let result = tokio::select! {
        biased;
        () = leads => Ok(()),
        fatal = node.fatal() => Err(OpenError::Raft(fatal.to_string())),
        () = runtime::sleep(LEADERSHIP_WAIT_MAX) => Err(OpenError::NoLead),
    };
    if result.is_err() {
        node.shutdown().await;
    }
    result
}
