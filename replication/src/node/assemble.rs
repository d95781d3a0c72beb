//! Builds a node: creates its parts, connects them and starts their tasks.
//!
//! The log and the state were recovered before.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::Able;
use openraft::{Config, SnapshotPolicy};
use parking_lot::Mutex;
use tokio::sync::{Semaphore, mpsc};

use super::autopilot::{Applicant, Steward};
use super::backup_log::BackupLog;
use super::failover::watch_leader;
use super::feed::ChangeFeed;
use super::forward::{Forwarder, Gathering};
use super::freshness::Freshness;
use super::leadership::watch_leadership;
use super::members::Members;
use super::membership::Membership;
use super::questions::Questions;
use super::raft_log::RaftLog;
use super::recover::Recovered;
use super::snapshots::SnapshotTaker;
use super::submitter::Submitter;
use super::tasks::Alarm;
use super::verification::Verification;
use super::{FatalError, Inner, Node, OpenError, Tasks};
use crate::GroupId;
use crate::applied::{AppliedLog, Recent};
use crate::clock::{LogClock, TimeSource};
use crate::fresh::Completeness;
use crate::heartbeats::Heartbeats;
use crate::leadership::Leadership;
use crate::limits::{CLOSED_QUEUED_MAX, ESCROW_PARTS_IN_CLUSTER, FORWARDS_MAX};
use crate::log::LogStore;
use crate::member::{ANY_DISK, Change, NO_ID};
use crate::network::Alone;
use crate::network::answer::{Answering, Group};
use crate::network::peers::{Peers, Ways};
use crate::network::receive::Receiving;
use crate::options::{Autopilot, Cluster, CopyInBackup, Timers};
use crate::peer::hello::Identity;
use crate::peer::link::Dial;
use crate::peer::tcp::{Accept, Tcp, listen};
use crate::peer::tls::Tls;
use crate::proposer::{Proposer, Queue, complete};
use crate::reads::ReadIndexes;
use crate::replica::Replica;
use crate::runtime::{Handle, JoinHandle, TcpListener, watch};
use crate::space::Space;
use crate::state_machine::Raft;

/// What a node is built from, besides its recovered log and state.
pub(super) struct Parts<'a> {
    pub dir: PathBuf,
    pub group: GroupId,
    pub node: u64,
    pub cluster: Option<&'a Cluster>,
    pub time: Arc<dyn TimeSource>,
    pub applied: Arc<AppliedLog>,
    pub space: Arc<Space>,
    pub archive_days: u16,
    pub archive_segment_bytes: usize,
    pub log_kept: u64,
    pub copy_in_backup: Option<CopyInBackup>,
    pub able: Able,
    pub autopilot: Option<Autopilot>,
    pub timers: Timers,
    pub holds_versions: bool,
    pub key_name: Option<[u8; 32]>,
}

/// Connects the parts and starts their tasks.
pub(super) async fn assemble(parts: Parts<'_>, recovered: Recovered) -> Result<Node, OpenError> {
    let Parts { dir, group, node, cluster, time, applied, space, archive_days, able, .. } = parts;
    let Recovered { log, store, machine, reader, archive, feed, snapshots, .. } = recovered;
    if cluster.is_some() {
        reader.divide_escrow(ESCROW_PARTS_IN_CLUSTER);
    }
    let me = identity(cluster, node);
    let listener = match cluster {
        Some(cluster) => Some(bind(cluster.listen).await?),
        None => None,
    };
    // Nodes without an id must be able to verify this one.
    let certified = if parts.autopilot.is_some() { NO_ID } else { node };
    let (dial, accept) = connections(cluster, certified)?;
    let peers = Peers::new(me, dial);
    let config = Arc::new(config(group.0, parts.timers).map_err(OpenError::raft)?);
    let ways = Ways { peers: peers.clone(), group, snapshots: snapshots.clone() };
    let recent = machine.recent();
    let raft = Raft::new(node, config, ways, store.clone(), machine).await;
    let (leadership_tx, leadership) = watch::channel(Leadership::Following(None));
    let replica = Arc::new(Replica {
        group,
        me,
        in_cluster: cluster.is_some(),
        able,
        holds_versions: parts.holds_versions,
        key_name: parts.key_name,
        autopilot: parts.autopilot,
        timers: parts.timers,
        heartbeats: Heartbeats::default(),
        reader,
        raft: raft.map_err(OpenError::raft)?,
        peers,
        clock: Arc::new(LogClock::new(time.clone())),
        time,
        applied,
        leadership,
        read_index: Arc::new(ReadIndexes::new()),
        queue: Arc::new(Queue::new()),
        space,
    });
    let log_keep = Arc::default();
    let members = Members { replica: replica.clone(), changing: tokio::sync::Mutex::default() };
    let members = Arc::new(members);
    let snapshots = Arc::new(SnapshotTaker {
        replica: replica.clone(),
        files: snapshots,
        archive: archive.clone(),
        feed: feed.clone(),
        log_keep: Arc::clone(&log_keep),
        log_kept: parts.log_kept,
        copy_in_backup: parts.copy_in_backup,
        segment_bytes: parts.archive_segment_bytes,
    });

    let alarm = Alarm::new();
    let mut others = watch(&alarm, &members, &snapshots, leadership_tx);
    let questions = Questions::new(members.clone());
    let (in_use, answered) = mpsc::channel(1);
    if let Some(listener) = listener {
        let steward = Arc::new(Steward::new(members.clone()));
        let (closed, closings) = mpsc::channel(CLOSED_QUEUED_MAX);
        let answering = Arc::new(Answering::default());
        answering.add(Arc::new(Group {
            replica: replica.clone(),
            members: members.clone(),
            steward: steward.clone(),
            receiving: receiving(&alarm, &snapshots, store.clone()),
            questions: questions.clone(),
            snapshots: snapshots.clone(),
            closed,
            in_use,
        }));
        others.extend([
            alarm.spawn("listener", listen(listener, accept, me, answering)),
            alarm.spawn("watch of the leader", watch_leader(replica.clone(), closings)),
            alarm.spawn("autopilot", steward.run()),
        ]);
    }
    let applicant = Arc::new(Applicant::new(replica.clone()));
    others.push(alarm.spawn("application", applicant.clone().run(alarm.clone())));
    let forwarder = forwarder(members.clone(), recent);
    others.push(alarm.spawn("freshness", forwarder.clone().keep_confirming()));
    let proposes = RaftLog { replica: replica.clone(), archive: archive.clone(), archive_days };
    let tasks = propose(&alarm, proposes, others, answered);

    let submitter = Submitter { replica: replica.clone(), forwarder: forwarder.clone() };
    let disk = log.reader(group);
    Ok(Node(Arc::new(Inner {
        membership: Membership { members, forwarder: forwarder.clone(), applicant },
        freshness: Freshness { replica: replica.clone(), forwarder },
        snapshots,
        backup_log: BackupLog { replica: replica.clone(), store, keep: log_keep },
        verification: Verification {
            replica: replica.clone(),
            dir,
            disk,
            archive: archive.clone(),
        },
        change_feed: ChangeFeed { feed, submitter: submitter.clone() },
        questions,
        submitter,
        replica,
        log,
        archive,
        alarm,
        tasks: Mutex::new(Some(tasks)),
        runtime: Mutex::new(None),
        repairing: tokio::sync::Mutex::default(),
    })))
}

/// Starts the tasks that run beside the writes.
fn watch(
    alarm: &Alarm,
    members: &Arc<Members>,
    snapshots: &Arc<SnapshotTaker>,
    leadership: watch::Sender<Leadership>,
) -> Vec<JoinHandle<()>> {
    let replica = &members.replica;
    let read_index = replica.read_index.clone().run(replica.raft.clone());
    vec![
        alarm.spawn("watch of leadership", watch_leadership(replica.clone(), leadership)),
        alarm.spawn("read index", read_index),
        alarm.spawn("snapshots", snapshots.clone().keep_taking()),
        alarm.spawn("watch of the disk", watch_space(members.clone())),
        alarm.spawn("versions", members.clone().keep_raising_versions()),
    ]
}

fn propose(
    alarm: &Alarm,
    log: RaftLog,
    others: Vec<JoinHandle<()>>,
    answered: mpsc::Receiver<Infallible>,
) -> Tasks {
    let (in_flight, entries) = mpsc::unbounded_channel();
    let replica = log.replica.clone();
    let proposer = Proposer {
        log,
        queue: replica.queue.clone(),
        clock: replica.clock.clone(),
        time: replica.time.clone(),
        leadership: replica.leadership.clone(),
        in_flight,
    };
    Tasks {
        proposer: alarm.spawn("proposer", proposer.run()),
        completer: alarm.spawn("completer", complete(entries, replica.queue.clone())),
        others,
        answered,
    }
}

fn receiving(alarm: &Alarm, snapshots: &SnapshotTaker, log: LogStore) -> Receiving {
    let alarm = alarm.clone();
    let staged = Box::new(move |index| alarm.raise(FatalError::SnapshotReceived { index }));
    Receiving {
        replica: snapshots.replica.clone(),
        snapshots: snapshots.files.clone(),
        log,
        staged,
    }
}

fn forwarder(members: Arc<Members>, recent: Arc<Recent>) -> Arc<Forwarder> {
    Arc::new(Forwarder {
        replica: members.replica.clone(),
        members,
        recent,
        complete: Completeness::new(),
        runtime: Handle::current(),
        slots: Arc::new(Semaphore::new(FORWARDS_MAX)),
        shares: Arc::default(),
        gathering: Gathering::default(),
    })
}

/// Watches the disk's free space. A leader that runs out of it transfers leadership, if possible.
async fn watch_space(members: Arc<Members>) {
    let (space, time) = (members.replica.space.clone(), members.replica.time.clone());
    let runtime = Handle::current();
    let ran_low = || {
        let members = members.clone();
        runtime.spawn(async move {
            let _ = members.change(Change::Transfer { to: None }).await;
        });
    };
    space.watch(time, ran_low).await;
}

pub(super) fn identity(cluster: Option<&Cluster>, node: u64) -> Identity {
    Identity {
        cluster: cluster.map_or(0, |cluster| cluster.id),
        node,
        disk: cluster.map_or(ANY_DISK, |cluster| cluster.disk),
    }
}

pub(super) async fn bind(at: SocketAddr) -> Result<TcpListener, OpenError> {
    TcpListener::bind(at).await.map_err(|cause| OpenError::Listen { at, cause })
}

type Ends = (Arc<dyn Dial>, Arc<dyn Accept>);

/// The two ends of this node's connections: to others, and from others.
pub(super) fn connections(cluster: Option<&Cluster>, node: u64) -> Result<Ends, OpenError> {
    Ok(match cluster {
        None => (Arc::new(Alone), Arc::new(Tcp)),
        Some(Cluster { tls: None, .. }) => (Arc::new(Tcp), Arc::new(Tcp)),
        Some(Cluster { tls: Some(files), .. }) => {
            let tls = Arc::new(Tls::read(files, node)?);
            (tls.clone(), tls)
        }
    })
}

/// The settings of openraft. A standalone node has the same ones as a cluster.
fn config(group: u16, timers: Timers) -> Result<Config, openraft::ConfigError> {
    let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    let config = Config {
        cluster_name: format!("holdfast-{group}"),
        heartbeat_interval: millis(timers.heartbeat),
        // A follower waits for the lease to expire, which takes the longest timeout, and then for a
        // random timeout.
        election_timeout_min: millis(timers.election_timeout / 2),
        election_timeout_max: millis(timers.election_timeout),
        // At least twice the longest election timeout: an old leader must stop its heartbeats long
        // enough for a connected quorum to elect another.
        quorum_loss_probe_interval: Some(millis(timers.election_timeout * 5 / 2)),
        max_payload_entries: 1_024,
        // `snapshots::Taker` takes snapshots by bytes and time, and purges the log behind them.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        enable_pre_vote: Some(true),
        // Every start has an election, whose first entry commits the whole log. The stored commit
        // position may be older than what was acknowledged.
        enable_leader_restore: Some(false),
        // A follower that an operator has put back from a copy of its disk gets its entries again.
        // In the simulation, only a bug loses acknowledged entries.
        allow_log_reversion: Some(!cfg!(holdfast_sim)),
        ..Config::default()
    };
    config.validate()
}
