//! The replicated log: a command goes in, and its durable, ordered and applied outcome comes out.
//!
//! Contains the log (openraft over a RocksDB of its own), the log's clock, the proposer, and the
//! life of a node. Business rules are in the engine, HTTP is in the server. **Invariant**: no type
//! of openraft or RocksDB is visible outside this crate, and nobody learns an outcome before its
//! entry is on a quorum's disks and applied here.
//!
//! The facade:
//!
//! ```text
//! Node::open(Options).await -> Result<Node, OpenError>
//!       returns once its log is applied and, for a standalone node, once it leads; with
//!       autopilot, a new node first waits for its id
//! Node: Clone                                        all clones are the same node
//!   reader() -> &holdfast_engine::Reader
//!   now_ms() -> u64                                  log time, never below applied log time
//!   wait_for_rooms(HotelIx, Demand, admission_deadline()).await -> Option<Admission>
//!       for a hold that admission found contended
//!   submit(Command, Option<Ticket>) -> Submission
//!       a Future<Result<Applied, SubmitError>>; the call itself queues the command, so dropping
//!       the future loses nothing
//!   submit_many(Vec<Command>).await -> Result<ManySubmission, SubmitError>
//!       waits for room in the queue and keeps the order; the future inside yields
//!       Result<AppliedMany, SubmitError>
//!   archived(id).await -> Result<Option<Arc<Booking>>, ArchiveError>
//!       a booking that has left memory
//!   scrub(&mut Pace).await -> Result<Vec<DamagedFile>, SnapshotError>
//!       checks every file, and replaces the damaged ones
//!   status() -> Status
//!   fatal().await -> FatalError                      returns when the node cannot continue
//!   shutdown().await
//!
//! and a handle for each further concern:
//!
//!   freshness() -> &Freshness        read indexes for linearizable reads, and the state's age
//!   membership() -> &Membership      the members, changes to them, and transfers of leadership
//!   change_feed() -> &ChangeFeed     what happened, by position
//!   questions() -> &Questions        ask other nodes about data outside the log
//!   snapshots() -> &SnapshotTaker    take a snapshot while writes continue
//!   backup_log() -> &BackupLog       applied entries, and how long they stay for a backup
//!   verification() -> &Verification  the state's digest, and a replay that checks every step
//!
//! Applied     { index: u64, ordinal: u32, outcome: Outcome }
//! AppliedMany { index: u64, first_ordinal: u32, outcomes: Vec<Outcome> }
//! SubmitError = Busy { retry_after } | NotLeader { leader } | Unknown { cause } | ShuttingDown
//!             | TooLarge { commands, bytes } | DiskFull
//! ```

#![deny(clippy::unwrap_used, clippy::indexing_slicing, clippy::cast_possible_truncation)]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::indexing_slicing))]

mod applied;
mod archive;
pub mod backup;
mod bug;
pub mod clock;
pub mod disk;
pub mod feed;
#[cfg(test)]
mod fixture;
mod fresh;
mod heartbeats;
mod leadership;
pub mod limits;
mod log;
mod member;
mod network;
mod node;
mod observer;
mod options;
mod payload;
mod peer;
mod proposer;
mod raft_types;
mod reads;
mod replica;
mod roster;
mod runtime;
mod share;
#[cfg(all(test, holdfast_sim))]
mod sim;
mod snapshots;
mod space;
mod state_machine;
mod submit;
mod suspect;
pub mod time_slice;
pub mod verify;
#[cfg(not(holdfast_sim))]
pub mod wire;

pub use archive::ArchiveError;
pub use clock::{ClockHealth, DrivenTime, SystemTimeSource, TimeSource};
pub use disk::DiskFailure;
pub use holdfast_snapshot::{LoadError as SnapshotFileError, Meta as SnapshotHead};
pub use log::{Damage, GuardError, GuardLag, LogDamage, LogError};
pub use member::{Change, ChangeError, MemberRole, MemberStatus};
pub use node::AdmissionDeadline;
pub use node::{
    BackupLog, ChangeFeed, ConfirmError, DamagedFile, FatalError, Freshness, Membership, NoAnswer,
    Node, OpenError, Pace, PendingFork, Question, Questions, Role, ScanError, Scanned,
    SnapshotTaker, Status, Stuck, Topic, Verification, VersionStatus, discard_log,
};
pub use observer::Observer;
pub use options::{Autopilot, Cluster, CopyInBackup, Host, OnProgress, Options, Progress, Timers};
pub use peer::pem::{Pem, PemError};
pub use peer::tls::{TlsError, TlsFiles, WILDCARD_NAME, node_name};
pub use reads::{LeadershipError, ReadIndex};
pub use snapshots::{SnapshotError, SnapshotStatus, SnapshotTaken};
pub use snapshots::{SnapshotInFile, verify_snapshot_file};
pub use state_machine::{AppliedEntry, Follower};
pub use submit::{
    Applied, AppliedMany, ManySubmission, Pending, Submission, SubmitError, UnknownCause,
};

/// A Raft group of this node. Every key of the log and every command's identity contain it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct GroupId(pub u16);
