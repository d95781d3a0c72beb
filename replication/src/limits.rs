//! All bounds of replication, with their units. They limit memory and delay on one node. None is
//! part of the replicated rules, so the nodes of a cluster may differ in them.

use std::time::Duration;

/// Commands that may wait to be proposed. If there are more, a submission gets `Busy`.
pub const QUEUE_COMMANDS_MAX: u32 = 65_536;
/// Commands of `submit_many` that may wait: a quarter of the queue, so that bulk updates leave room
/// for guests.
pub const QUEUE_BULK_COMMANDS_MAX: u32 = QUEUE_COMMANDS_MAX / 4;
/// Encoded bytes that may wait to be proposed.
pub const QUEUE_BYTES_MAX: usize = 256 * 1024 * 1024;
/// Commands of one guest that may be in flight, from submission to outcome. This holds on the
/// node that the guest calls. If there are more, that guest's submissions get `Busy`.
pub const COMMANDS_PER_GUEST_MAX: usize = 256;
/// The same for one partner, agent or admin: 16 full batches with two commands for each item.
/// Commands of `submit_many` do not count: a bulk stream has one command in flight, and each partner
/// may have only some of the streams.
pub const COMMANDS_PER_ORGANISATION_MAX: usize = 8_192;
/// Encoded bytes of those commands, for one guest, partner or admin.
pub const COMMAND_BYTES_PER_PRINCIPAL_MAX: usize = 16 * 1024 * 1024;
/// Commands in one log entry.
pub const ENTRY_COMMANDS_MAX: usize = 4_096;
/// Encoded bytes after which a log entry takes no further command.
pub const ENTRY_BYTES_SOFT_MAX: usize = 1024 * 1024;
/// Commands in one `submit_many`.
pub const MANY_COMMANDS_MAX: usize = 1_024;
/// Log entries that are proposed and not yet applied. While there are so many, commands are
/// gathered.
pub const ENTRIES_IN_FLIGHT_MAX: usize = 4;
/// How long a refused submission should wait before it is tried again.
pub const BUSY_RETRY_AFTER: Duration = Duration::from_millis(250);
/// How long a submission is waited for, from when it is queued. Then its outcome is called unknown.
pub const SUBMIT_WAIT_MAX: Duration = Duration::from_secs(10);
/// How long a hold waits for the tickets ahead of it. Then it goes to the log without one.
pub const ADMISSION_WAIT_MAX: Duration = Duration::from_secs(2);
/// Places of all holds that wait on a node: each has one per room type and night. Further holds go
/// to the log without waiting.
pub const ADMISSION_PLACES_MAX: usize = 65_536;
/// How often a hold may join the lines. It joins again if rooms came free, or holds came due, while
/// its refusal was confirmed.
pub const ADMISSION_ROUNDS_MAX: usize = 8;
/// A node of a cluster has at most one of this many parts of a cell's free rooms in flight, because
/// the other nodes may be selling the same rooms.
pub const ESCROW_PARTS_IN_CLUSTER: u8 = 3;
/// How often the log gets a tick, busy or idle, so that log time and expiry go on.
pub const TICK_EVERY: Duration = Duration::from_secs(1);

/// Bytes of applied entries after which a snapshot is taken, so that a start has little to replay.
/// If the last snapshot is larger, its size counts instead.
pub const SNAPSHOT_LOG_BYTES: u64 = 256 * 1024 * 1024;
/// Age of the last snapshot after which fewer bytes are enough for another.
pub const SNAPSHOT_EVERY: Duration = Duration::from_secs(3_600);
/// Bytes of applied entries that a snapshot needs at least: one tick per second is not worth it.
pub const SNAPSHOT_LOG_BYTES_MIN: u64 = 4 * 1024 * 1024;
/// They must also be one in this many bytes of the last snapshot.
pub const SNAPSHOT_LOG_SHARE: u64 = 16;
/// Entries that stay in the log before the older of the two kept snapshots, for followers that lag.
pub const LOG_KEPT_ENTRIES_DEFAULT: u64 = 16_384;
/// Generations of cold records, of one lane, that may wait for their files. With more, apply waits.
pub const COLD_GENERATIONS_WAITING_MAX: u64 = 8;
/// Bytes of a snapshot in one request.
pub const SNAPSHOT_CHUNK_BYTES: usize = 1024 * 1024;
/// Chunks of a snapshot that are sent but not yet on the receiver's disk.
pub const SNAPSHOT_CHUNKS_IN_FLIGHT: usize = 4;
/// How long the answer to a chunk may take before sending is given up. The next attempt continues
/// there.
pub const SNAPSHOT_SILENCE_MAX: Duration = Duration::from_secs(30);
/// How long a snapshot, and the log after it, are kept for a node that receives it, counted from
/// that node's last acknowledgement.
pub const SNAPSHOT_HELD_SILENT_MAX: Duration = Duration::from_secs(300);
/// How long a snapshot is kept for nodes that answer, but get no further in it. After that they get
/// a newer one.
pub const SNAPSHOT_HELD_MAX: Duration = Duration::from_secs(3_600);
/// How often a node checks whether a snapshot is due; also the shortest pause between two.
pub const SNAPSHOT_LOOK_EVERY: Duration = Duration::from_secs(60);
/// How often the writer of a snapshot checks whether the node is busy.
pub const SNAPSHOT_LOAD_LOOK_EVERY: Duration = Duration::from_millis(50);
/// On a busy node, it works for this long at a time.
pub const SNAPSHOT_STEP: Duration = Duration::from_millis(2);
/// It then rests so many times as long as it has worked.
pub const SNAPSHOT_REST: u32 = 4;

/// Fastest correction of log time towards the wall clock, in parts per million of elapsed time.
pub const SLEW_PPM_MAX: u64 = 500;
/// Days by which the wall clock may be ahead of the log's last entry at a start, by default. Log time
/// never goes back, so a machine with a wrong year must not set it.
pub const CLOCK_GAP_DAYS_DEFAULT: u16 = 90;
/// How near another member's clock must be to confirm a longer gap, in milliseconds.
pub const CLOCK_CONFIRMED_WITHIN_MS: u64 = 3_600_000;
/// Transfers of one snapshot after which its sender checks the file.
pub const SNAPSHOT_TRANSFERS_UNCHECKED: u32 = 3;
/// Difference between log time and wall clock that raises an alarm, in milliseconds.
pub const CLOCK_SKEW_ALARM_MS: u64 = 1_000;

/// Bytes of the newest written entries that stay in memory, for apply and replication.
pub const TAIL_BYTES_MAX: usize = 6 * 1024 * 1024;
/// Bytes that one read of the log returns at most, but always at least one entry.
pub const READ_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Requests that the WAL thread writes with one sync.
pub const WAL_REQUESTS_MAX: usize = 1_024;
/// Bytes after which the WAL thread takes no further request before it syncs.
pub const WAL_BYTES_SOFT_MAX: usize = 16 * 1024 * 1024;
/// Bytes of entries that a standalone node writes on Raft's own thread. Larger ones go to the WAL
/// thread, so that earlier entries are applied meanwhile.
pub const WAL_INLINE_BYTES_MAX: usize = 32 * 1024;
/// Requests that may wait for the WAL thread. The limit of entries in flight is reached before.
pub const WAL_QUEUE_MAX: usize = 65_536;
/// Bytes of one RocksDB write buffer.
pub const WRITE_BUFFER_BYTES: usize = 8 * 1024 * 1024;
/// RocksDB write buffers, including those that are being flushed.
pub const WRITE_BUFFERS: i32 = 8;
/// Flushed files of the log at which RocksDB compacts them. Each has the commit position, so it
/// overlaps all older files, and a compaction rewrites those too. At twice as many, writes slow down.
pub const LOG_FLUSHED_FILES: i32 = 32;
/// Flushed files of the log at which writes wait for a compaction.
pub const LOG_FLUSHED_FILES_MAX: i32 = 80;
/// Bytes from which an entry of the log is kept in a blob file, which no compaction rewrites.
pub const LOG_BLOB_BYTES_MIN: u64 = 4 * 1024;
/// Bytes of a file that RocksDB makes by compacting the log.
pub const LOG_FILE_BYTES: u64 = 64 * 1024 * 1024;
/// New bytes in a file of the log or the change feed at which the kernel is asked to write them.
pub const WRITEBACK_BYTES: u64 = 1024 * 1024;
/// Such requests for the change feed that may wait. Further ones are dropped.
pub const WRITEBACKS_QUEUED_MAX: usize = 256;
/// Bytes of WAL files after which RocksDB flushes what they hold.
pub const WAL_FILES_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// WAL files kept for reuse.
pub const WAL_FILES_RECYCLED: usize = 4;
/// How long the log waits for its readers before it is reopened. Writes wait meanwhile.
pub const LOG_REOPEN_WAIT_MAX: Duration = Duration::from_millis(100);

/// How far the guard may lag behind what was acknowledged, besides the time that writing it takes.
pub const GUARD_LAG_MAX: Duration = Duration::from_millis(100);
/// Bytes of a guard file. A longer file is not a guard.
pub const GUARD_BYTES_MAX: u64 = 4 * 1024 * 1024;

/// Chunks of entries that are read and decoded ahead of the state machine during a replay.
pub const REPLAY_CHUNKS_AHEAD: usize = 4;
/// Entries applied between two calls of the progress callback.
pub const REPLAY_PROGRESS_EVERY: u64 = 1_024;
/// Commands applied before the state machine lets other tasks of its thread run.
pub const APPLY_COMMANDS_PER_TURN: usize = 512;

/// Threads that run Raft on a node of a cluster: one sends heartbeats while the other applies a
/// long entry. A standalone node has one.
pub const RAFT_THREADS: usize = 2;
/// Longest time that an orderly shutdown waits for commands in flight.
pub const SHUTDOWN_WAIT_MAX: Duration = Duration::from_secs(10);
/// How long a standalone node may take to win its own election at a start.
pub const LEADERSHIP_WAIT_MAX: Duration = Duration::from_secs(30);

/// Entries that a verification reads at once.
pub const VERIFY_CHUNK_ENTRIES: u64 = 256;
/// Entries between two checks of the whole state during a verification.
pub const VERIFY_WHOLE_EVERY: u64 = 65_536;

/// Bytes of one frame between nodes, without its length field. A request carries at most
/// [`READ_BYTES_MAX`] of entries, or one entry of any size, and an entry has at most
/// [`ENTRY_BYTES_SOFT_MAX`] and one more command.
pub const FRAME_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Frames that may wait to be written to one connection. If there are more, callers wait.
pub const FRAMES_QUEUED_MAX: usize = 256;
/// Requests of one call that are sent and not yet answered.
pub const REQUESTS_IN_FLIGHT_MAX: usize = 64;
/// Calls that may be open at once on a connection from another node. If there are more, it is
/// closed.
pub const CALLS_OPEN_MAX: usize = 16_384;
/// Connections from other nodes that are served at once.
pub const PEER_CONNECTIONS_MAX: usize = 256;
/// Pause after a failed accept (out of file descriptors), in which others can close something.
pub const PEER_ACCEPT_PAUSE: Duration = Duration::from_millis(50);
/// How long connecting to another node may take, with the handshake.
pub const PEER_CONNECT_WAIT_MAX: Duration = Duration::from_secs(2);
/// Shortest pause before a failed connection is tried again. It doubles with each failure.
pub const PEER_RETRY_AFTER_MIN: Duration = Duration::from_millis(50);
/// Longest pause before a failed connection is tried again.
pub const PEER_RETRY_AFTER_MAX: Duration = Duration::from_secs(2);
/// How long the answer to sent entries may take before the stream is given up.
pub const PEER_SILENCE_MAX: Duration = Duration::from_secs(2);
/// Commands on a follower that may wait for the leader's answer. If there are more, a submission
/// gets `Busy`.
pub const FORWARDS_MAX: usize = 32_768;
/// Commands whose outcomes a follower keeps for those who forwarded them. There is no limit per
/// principal, because an outcome is taken as soon as it is there.
pub const RECENT_COMMANDS_MAX: usize = 65_536;
/// How long a command or a read waits for a leader, through an election or a transfer, before the
/// answer is that there is none.
pub const LEADER_WAIT_MAX: Duration = Duration::from_secs(3);
/// How long a forwarded command waits at most for a leader that has been replaced, from when it was
/// sent. Then its outcome is called unknown.
pub const FORMER_LEADER_WAIT_MAX: Duration = Duration::from_secs(1);
/// Longest pause between two attempts to reach a leader, or a quorum that makes this node one.
pub const LEADER_RETRY_EVERY: Duration = Duration::from_millis(50);
/// The pause between a leader's heartbeats, unless `cluster.heartbeat_ms` is set.
pub const HEARTBEAT_DEFAULT: Duration = Duration::from_millis(100);
/// How long a voter stays with a silent leader, unless `cluster.election_timeout_ms` is set.
pub const ELECTION_TIMEOUT_DEFAULT: Duration = Duration::from_millis(350);
/// How long a leader whose connection has closed may take to answer on a new one.
pub const LEADER_PROBE_WAIT_MAX: Duration = Duration::from_millis(100);
/// The pause between the candidacies of two voters after their leader's process has ended.
pub const CANDIDACY_STEP: Duration = Duration::from_millis(30);
/// Closed connections that may wait to be looked into. Further ones are left to the timers.
pub const CLOSED_QUEUED_MAX: usize = 16;
/// Age of a member's last answer after which the leader calls it silent.
pub const MEMBER_SILENT_AFTER: Duration = Duration::from_secs(1);
/// Entries that a learner may lag behind when it is promoted.
pub const PROMOTE_LAG_MAX: u64 = 1_000;
/// How long a change of members may take before its outcome is called unknown.
pub const MEMBER_CHANGE_WAIT_MAX: Duration = Duration::from_secs(8);
/// How long the chosen successor may take to become leader before the transfer has failed.
pub const TRANSFER_WAIT_MAX: Duration = Duration::from_secs(2);
/// How far a follower's log time may run ahead of the newest entry it has applied, in milliseconds.
/// Its own wall clock may be wrong, and a tick comes every [`TICK_EVERY`].
pub const FOLLOWER_AHEAD_MS_MAX: u64 = 10_000;
/// Bytes that must stay free on the log's disk for new commands to be accepted. RocksDB's buffers
/// and WAL files fit in.
pub const DISK_RESERVE_BYTES_DEFAULT: u64 = 512 * 1024 * 1024;
/// How often the disk's free space is checked.
pub const DISK_LOOK_EVERY: Duration = Duration::from_millis(500);
/// Pause after a confirmation that this node's state is complete, before the next one is asked for.
pub const CONFIRM_EVERY: Duration = Duration::from_millis(500);
/// Confirmations of this node's state whose read index is not applied yet. If there are more, no
/// new one is asked for.
pub const CONFIRMS_WAITING_MAX: usize = 128;
/// Age of a node's state after which the node calls itself stuck, even if entries arrive.
pub const BEHIND_AFTER: Duration = Duration::from_secs(10);
/// How long there may be no leader before a node calls itself stuck.
pub const NO_LEADER_AFTER: Duration = Duration::from_secs(3);
/// How long a new leader waits for the other nodes' clocks.
pub const CLOCKS_WAIT_MAX: Duration = Duration::from_millis(250);
/// How far a leader's wall clock may be from the median of a quorum before it transfers leadership,
/// in milliseconds.
pub const CLOCK_DISAGREE_MS_MAX: u64 = 5_000;
/// How often a node without a log asks the others whether the cluster exists already.
pub const JOIN_ASK_EVERY: Duration = Duration::from_millis(200);
/// How long a node with autopilot waits for the answer to its application.
pub const APPLICATION_WAIT_MAX: Duration = Duration::from_secs(2);
/// How often autopilot looks at the members, and at this node's place among them.
pub const AUTOPILOT_LOOK_EVERY: Duration = Duration::from_millis(500);
/// How long a seed that refuses to found a cluster still answers, so that the others refuse too.
pub const REFUSAL_LINGER: Duration = Duration::from_secs(2);
/// Voters that a cluster may start with, and up to which autopilot promotes. More would make each
/// write wait for more disks without adding useful safety.
pub const VOTERS_MAX: usize = 9;

/// How often a leader asks its members for their versions, while it has newer ones than the log
/// names.
pub const VERSIONS_ASK_EVERY: Duration = Duration::from_secs(2);
/// How long a member may take to name its versions.
pub const VERSIONS_WAIT_MAX: Duration = Duration::from_secs(1);
/// Versions of one kind that a node names at most.
pub const VERSIONS_NAMED_MAX: usize = 4_096;

/// Archiving steps that may wait to be written to the archive. If there are more, apply waits. A
/// leader proposes no further step before the last one is written.
pub const ARCHIVE_STEPS_WAITING_MAX: usize = 64;
/// Archiving steps that are written together.
pub const ARCHIVE_STEPS_TOGETHER_MAX: usize = 16;
/// Records of the archive that are read at a time. In between, the archive can be closed.
pub const ARCHIVE_READ_TOGETHER: usize = 4_096;
/// Bytes of records that are written together while an archive is restored from a snapshot.
pub const ARCHIVE_BATCH_BYTES: usize = 4 * 1024 * 1024;
/// Bytes of one write buffer of the archive.
pub const ARCHIVE_BUFFER_BYTES: usize = 16 * 1024 * 1024;
/// Files that the log's database keeps open. The file descriptors that a node reserves must cover
/// them.
pub const LOG_FILES_OPEN_MAX: i32 = 96;
/// Files that the archive's database keeps open. It has many files after some years. The file
/// descriptors that a node reserves must cover this number.
pub const ARCHIVE_FILES_OPEN_MAX: i32 = 128;
/// Bits per key of the filters that avoid reading the archive's files for unknown ids.
pub const ARCHIVE_FILTER_BITS: f64 = 10.0;

/// Applied entries that may wait to be written to the change feed. If there are more, apply waits.
pub const FEED_ENTRIES_QUEUED_MAX: usize = 64;
/// How long the writer of the change feed lets entries gather once it has written all. Waking it
/// for each entry would cost more than its work.
pub const FEED_GATHER: Duration = Duration::from_millis(2);
/// How long changes are kept at least, unless the change feed is too large, in milliseconds of log
/// time: 7 days.
pub const FEED_KEPT_MS: u64 = 7 * 24 * 3_600 * 1_000;
/// The size of the change feed above which the oldest changes are deleted, in bytes.
pub const FEED_BYTES_DEFAULT: u64 = 4_096 * 1024 * 1024;
/// Partners' events that the size limit would delete early take up to this fraction of it in
/// addition: one in this many.
pub const FEED_SPARED_SHARE: u64 = 2;
/// The same for those of one partner.
pub const FEED_SPARED_SHARE_OF_PARTNER: u64 = 8;
/// How long a reader waits until the change feed has the entries that are applied.
pub const FEED_FLUSH_WAIT_MAX: Duration = Duration::from_secs(10);
/// The least size limit of a change feed, in bytes.
pub const FEED_BYTES_MIN: u64 = 64 * 1024 * 1024;
/// Blocks of the change feed that stay in memory, the newest ones.
pub const FEED_BLOCKS_RECENT: usize = 32;
/// Blocks that one read of the change feed may skip because they have nothing for the reader.
pub const FEED_BLOCKS_SEARCHED_MAX: usize = 4_096;

/// Entries up to the newest applied one that stay in the log for a backup that lacks them. Older
/// ones are purged all the same, and the backup has a gap.
pub const BACKUP_KEEPS_ENTRIES_MAX: u64 = 20_000_000;
/// Bytes of entries written together while a log is rebuilt from a backup.
pub const REBUILD_BATCH_BYTES: usize = 4 * 1024 * 1024;

/// Questions of one topic that may wait for a node's answer. Further ones are refused.
pub const QUESTIONS_QUEUED_MAX: usize = 64;
/// How long a node waits for the answer to a question.
pub const QUESTION_WAIT_MAX: Duration = Duration::from_secs(5);
/// The size of the answer to a question, in bytes.
pub const ANSWER_BYTES_MAX: usize = 8 * 1024 * 1024;
/// How long a process whose disk has failed lets its last lines be written.
pub const LAST_WORDS_WAIT: Duration = Duration::from_millis(250);

/// Rows of the log or the archive that a scrub reads between two rests.
pub const SCRUB_ROWS_TOGETHER: u64 = 1_024;

/// A scrub in the background rests this many times as long as it has worked.
pub const SCRUB_REST: u32 = 40;

/// The shortest rest of a scrub, and how soon a resting one notices a hint at damage.
pub const SCRUB_REST_STEP: Duration = Duration::from_millis(500);

/// After this time a scrub rests no more, so that it covers everything within a day.
pub const SCRUB_PACED_MAX: Duration = Duration::from_secs(10 * 60 * 60);

/// How often in a row the files of an open log must look damaged. RocksDB replaces them meanwhile.
pub const SCRUB_LOG_ATTEMPTS: usize = 3;

/// How often a starting node of a cluster asks the others for a file that it cannot start without.
pub const COPY_ATTEMPTS_MAX: usize = 30;

/// The pause between two such attempts.
pub const COPY_ASK_EVERY: Duration = Duration::from_secs(1);

/// How long after a start the readers of the feed wait for a silent member that may have earlier changes.
pub const EARLIER_FEED_WAIT_MAX: Duration = Duration::from_secs(30);

/// After each so many bytes of entries, a follower waits until it has applied those before them.
pub const INTAKE_BYTES: usize = if cfg!(holdfast_sim) { 16 * 1024 } else { 32 * 1024 * 1024 };
