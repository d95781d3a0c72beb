//! A running server: data directory, node, listeners, and their orderly shutdown.
//!
//! It owns the order in which things start and stop, for `serve`, `demo`, tests and benchmarks. A
//! node of a cluster opens its operations listener first, so that operators can see what it waits
//! for, and its public listener once the cluster's settings are in its log.
//!
//! **Invariant:** the log closes after the last listener.

mod autopilot;
mod jobs;
mod leadership_handover;
mod public;
mod queues;
mod recording;
pub mod services;
mod stop;

use std::net::SocketAddr;
use std::sync::Arc;

use futures_util::FutureExt;
use holdfast_api::ops::{self, OpsState};
use holdfast_blobs::Store;
use holdfast_engine::command::genesis::Quota;
use holdfast_engine::command::{Cold, Genesis};
use holdfast_engine::limits::HORIZON_NIGHTS_DEFAULT;
use holdfast_engine::{Command, Verb, trial};
use holdfast_http::lanes::Lanes;
use holdfast_http::listen::{self, Listener};
use holdfast_http::ops_thread;
use holdfast_http::request_threads::RequestThreads;
use holdfast_http::state::AppState;
use holdfast_http::tls::{self, Tls};
use holdfast_marketplace::audit::{Audit, Options as AuditOptions};
use holdfast_marketplace::jobs::{Job, Runner};
use holdfast_marketplace::policy::Policy;
use holdfast_marketplace::seal::key_name;
use holdfast_marketplace::{App, deployment_key};
use holdfast_replication::limits::PEER_CONNECTIONS_MAX;
use holdfast_replication::{
    Change, Cluster, FatalError, LogError, Node, OnProgress, OpenError, Options,
};
use holdfast_snapshot::limits::ARCHIVE_SEGMENT_BYTES;
use holdfast_telemetry::recorder;
use tokio::sync::watch;

use self::jobs::{Jobs, Workers};
use self::public::Public;
use self::queues::Queues;
use self::recording::Recording;
use self::services::Resources;
pub use self::stop::StopSignal;
use crate::config::{Config, MIB};
use crate::data_dir::{self, Addresses, DataDir};
use crate::descriptors;
use crate::limits::OPS_CONNECTIONS_MAX;
use crate::restore::history;

const STARTING: &str = "starting: this node reads its log, or waits for its id\n";

/// Why the server did not start.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    DataDir(#[from] data_dir::Error),
    #[error(transparent)]
    Listen(#[from] listen::Error),
    #[error(transparent)]
    Tls(#[from] tls::Error),
    #[error(transparent)]
    Traces(#[from] holdfast_telemetry::export::Error),
    #[error(transparent)]
    Descriptors(#[from] descriptors::TooFew),
    #[error("cannot create another thread: {0}")]
    Threads(std::io::Error),
    #[error(transparent)]
    Open(OpenError),
    #[error(transparent)]
    Audit(#[from] holdfast_marketplace::audit::Error),
    #[error(
        "{0} (to accept this, run `holdfast serve --accept-loss` once; the warning above says what is lost)"
    )]
    Lost(OpenError),
    #[error(
        "this data directory was created with a horizon of {made} nights; start with \
         --horizon {made}, or use another --data-dir"
    )]
    Horizon { made: u16 },
    #[error(
        "this data directory was created with quota.cell_share = {made}, which cannot change: set \
         that value, leave it out, or use another --data-dir"
    )]
    CellShare { made: bool },
    #[error("cannot use the backup's place: {0:#}")]
    Backup(anyhow::Error),
    #[error("cannot use media.store: {0:#}")]
    Media(anyhow::Error),
    #[error("cannot use {0:#}")]
    Queues(anyhow::Error),
    #[error("cannot find this node's address, so set cluster.address: {0}")]
    Address(std::io::Error),
    #[error(
        "this node has another deployment.key than the one with which guests' data is encrypted. Put the \
         original key back, in the configuration and in keys/ of the data directory"
    )]
    OtherKey,
    #[error("the node refused its first command: {0}")]
    Genesis(String),
    #[error("cannot apply erasures.pending of the data directory ({0}); restore the backup again")]
    Erasures(std::io::Error),
    #[error(
        "a node of a cluster cannot continue after a loss, because other nodes rely on what it \
         acknowledged. Remove it from the cluster, and let this machine join under a new id"
    )]
    LossInCluster,
}

impl Error {
    /// Whether the start ended because of a stop signal during the replay.
    pub fn is_stop(&self) -> bool {
        matches!(self, Self::Open(OpenError::Stopped))
    }

    /// Whether a repair goes on at the next start.
    pub fn needs_restart(&self) -> bool {
        matches!(self, Self::Open(OpenError::StartAgain(_)))
    }

    /// Names the flag if the operator may accept the loss of acknowledged entries.
    fn of_open(error: OpenError) -> Self {
        match error {
            OpenError::Log(
                LogError::InUse { .. } | LogError::Io(_) | LogError::LaterFormat { .. },
            ) => Self::Open(error),
            OpenError::Log(_) => Self::Lost(error),
            _ => Self::Open(error),
        }
    }
}

/// A server that accepts requests.
pub struct Server {
    config: Arc<Config>,
    state: AppState,
    addresses: Addresses,
    data_dir: DataDir,
    /// The listeners and the background jobs.
    runner: Runner,
    recording: Recording,
    /// Set when the node fails; says why.
    failed: watch::Receiver<Option<String>>,
}

/// How a server ended without an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ended {
    /// It received a stop signal.
    Stopped,
    /// The next start installs a snapshot, or replaces what is damaged.
    StartAgain,
}

/// Starts a server. A standalone node accepts requests when this returns. A node of a cluster
/// answers operators at once, and guests when the cluster has started and the node has its
/// settings.
pub async fn start(config: Config, on_progress: Option<OnProgress>) -> Result<Server, Error> {
    // Boxed, so that the callers' futures stay small.
    Box::pin(start_parts(config, on_progress)).await
}

async fn start_parts(mut config: Config, on_progress: Option<OnProgress>) -> Result<Server, Error> {
    tokio::task::spawn_blocking(holdfast_api::prepare);
    recorder::metrics();
    let mut data_dir = DataDir::open_in(&config.data_dir, config.cluster.as_ref())?;
    if let Some(token) = &config.transport.ops_token {
        data_dir.set_operator_token(token.trim())?;
    }
    if config.accept_loss && config.cluster.is_some() {
        return Err(Error::LossInCluster);
    }
    let has_autopilot = config.cluster.as_ref().is_some_and(|cluster| cluster.autopilot.is_some());
    if !config.accept_loss && !has_autopilot {
        data_dir.check_log()?;
    }
    let backup = config.backup.as_ref().map(|backup| Store::open(&backup.to, true));
    let backup = backup.transpose().map_err(Error::Backup)?;
    let media = config.media_store.as_deref().map(|store| Store::open(store, false));
    let media = media.transpose().map_err(Error::Media)?;
    let queues = Queues::open(&config, media.as_ref()).map_err(Error::Queues)?;
    // Bind the ports before the replay, so that a port in use is reported at once.
    let tls = config.transport.tls.clone().map(Tls::read).transpose()?;
    let (http, ops, outbound) = listeners(&config).await?;
    let http = http.over(tls.clone());
    let (ops_with_tls, tls_of_ops) = ops_with_tls(&config).await?.unzip();
    let lanes = Lanes::open().map_err(Error::Threads)?;
    let workers = Workers::default();
    let (mut recording, telemetry, observer) = Recording::new(&config, &data_dir)?;
    let copies = autopilot::Copies::default();
    let autopilot = autopilot::options(&config, &data_dir, backup.clone(), copies.clone())?;
    let ops_tls = ops_with_tls.as_ref().map(Listener::address);
    let addresses = Addresses { http: http.address(), ops: ops.address(), ops_tls };
    // It may have to wait for other nodes, which may be started only once this one is alive.
    if has_autopilot {
        data_dir.publish(addresses)?;
    }
    let key = key_name(&data_dir.secrets().deployment_key);
    let options = Options {
        autopilot,
        key_name: Some(key),
        fork: Some(history::pending(data_dir.root())?),
        on_progress,
        observer: Some(observer),
        copy_in_backup: backup.clone().map(holdfast_backup::scrub::copies_in),
        follower: Some(workers.follower()),
        ..options(&config, &data_dir)
    };
    let opening = Box::pin(async {
        match has_autopilot {
            true => ops.starting_during(STARTING, Node::open(options)).await,
            false => Node::open(options).await,
        }
    });
    let (http, node) = match config.http.port() {
        // No proxy knows this port, and the system might give it to another process.
        0 => (Ok(http), opening.await),
        _ => http.closed_during(opening).await,
    };
    // With the port that the system has chosen.
    config.http = addresses.http;
    let node = node.map_err(Error::of_open).inspect_err(|_| data_dir.withdraw())?;
    let ready = async {
        data_dir.log_is_made(node.status().node)?;
        history::forget(data_dir.root());
        check_key(&node, key)?;
        let http = http?;
        let audit = Audit::open(&node, &audit_options(&node, &config, &data_dir))?;
        let audit = audit.with_backup(backup.clone().map(holdfast_backup::audit::copies_in));
        if config.cluster.is_none() {
            configure(&node, &config).await?;
        }
        Ok((http, audit))
    };
    let (http, audit) = match ready.await {
        Ok(ready) => ready,
        Err(error) => {
            node.shutdown().await;
            return Err(error);
        }
    };
    let app = App::new(node, &data_dir.secrets().deployment_key, config.payments.open());
    app.hold_back_additions(config.holds_back_additions);
    app.set_policy(Policy {
        is_strict: config.limits.strict,
        second_factor: config.second_factor.clone(),
        has_no_visitors: config.oidc.as_ref().is_some_and(|it| !it.everyone_is_guest),
    });
    let resources = Resources {
        lanes,
        backup: backup.clone(),
        telemetry,
        media,
        connections_max: http.connections_max(),
    };
    let (state, ops_state) = services::construct(app, audit, &config, &data_dir, resources);
    recording.start(&state, data_dir.identity());
    if let Some(backup) = &config.backup {
        state.imports.keep_for_backup(backup.every);
    }
    let config = Arc::new(config);

    let certificates = tls.into_iter().chain(tls_of_ops).collect();
    let jobs =
        Jobs { workers, copies, queues, certificates, webhook_connections: outbound, backup };
    let mut runner = jobs.start(&state, &ops_state, &config);
    let (fail, failed) = watch::channel(None);
    let stopping = runner.stopping();
    let public = Public { http, state: state.clone(), config: config.clone(), key, stopping, fail };
    runner.spawn(Job::graceful("public_listener", public.run()));
    let mut server = Server { config, state, addresses, data_dir, runner, recording, failed };
    if let Err(error) = server.open_ops([ops].into_iter().chain(ops_with_tls).collect(), ops_state)
    {
        server.shutdown().await;
        return Err(error);
    }
    let tls = server.config.transport.tls.is_some();
    let ops_tls = ops_tls.map(tracing::field::display);
    tracing::info!(http = %addresses.http, tls, ops = %addresses.ops, ops_tls, "serving");
    Ok(server)
}

/// Opens both listeners, with as many connections as the limit of open files allows. Also returns
/// how many are left for webhooks.
async fn listeners(config: &Config) -> Result<(Listener, Listener, usize), Error> {
    let peers = if config.cluster.is_some() { PEER_CONNECTIONS_MAX } else { 0 };
    let threads = RequestThreads::start().map_err(Error::Threads)?;
    let of_ops_tls = if config.transport.ops_tls.is_some() { OPS_CONNECTIONS_MAX } else { 0 };
    let budget = descriptors::take(peers, threads.descriptors() + of_ops_tls)?;
    tracing::info!(
        descriptors = budget.descriptors,
        public = budget.public,
        ops = budget.ops,
        peers = budget.peers,
        outbound = budget.outbound,
        "maximum number of connections, given the limit of open files"
    );
    let transport = &config.transport;
    let http = Listener::bind(config.http, budget.public).await?;
    let http = http
        .on(threads)
        .behind(transport.trusted_proxies.clone())
        .per_address(config.limits.connections_per_address)
        .paced(transport.pace);
    let ops = Listener::bind(config.ops, budget.ops).await?;
    Ok((http, ops.named("ops").paced(transport.pace), budget.outbound))
}

/// Opens the second operations listener, if `[ops.tls]` asks for it.
async fn ops_with_tls(config: &Config) -> Result<Option<(Listener, Arc<Tls>)>, Error> {
    let Some(settings) = &config.transport.ops_tls else { return Ok(None) };
    let tls = Tls::read(settings.files.clone())?;
    let listener = Listener::bind(settings.address, OPS_CONNECTIONS_MAX).await?;
    let listener = listener.named("ops_tls").paced(config.transport.pace);
    Ok(Some((listener.over(Some(tls.clone())), tls)))
}

fn check_key(node: &Node, name: [u8; 32]) -> Result<(), Error> {
    if deployment_key::is_wrong(node.reader(), name) { Err(Error::OtherKey) } else { Ok(()) }
}

fn audit_options(node: &Node, config: &Config, data_dir: &DataDir) -> AuditOptions {
    let bytes_max = config.audit_max_mib.saturating_mul(MIB);
    AuditOptions {
        log_dir: data_dir.log_dir(),
        bytes_max,
        after_loss: node.change_feed().lost_after().is_some() || config.accept_loss,
    }
}

fn options(config: &Config, data_dir: &DataDir) -> Options {
    let cluster = config.cluster.as_ref().map(|cluster| Cluster {
        id: cluster.id,
        disk: data_dir.disk_id(),
        listen: cluster.listen,
        tls: cluster.tls.clone(),
        voters: cluster.voters.clone(),
    });
    Options {
        node: data_dir.identity().node_id,
        cluster,
        timers: config.cluster.as_ref().map(|cluster| cluster.timers).unwrap_or_default(),
        holds_versions: config.cluster.as_ref().is_some_and(|cluster| cluster.hold_versions),
        had_log: data_dir.identity().log_made,
        archive_segment_bytes: if trial::has_small_files() { 1 } else { ARCHIVE_SEGMENT_BYTES },
        accept_loss: config.accept_loss,
        accept_clock: config.accept_clock,
        clock_gap_days: config.clock_gap_days,
        archive_days: config.archive_after_days,
        log_kept: config.log_kept,
        feed_bytes_max: Some(config.feed_max_mib.saturating_mul(MIB)),
        disk_reserve: config.disk_reserve_mib.saturating_mul(MIB),
        ..Options::alone(data_dir.log_dir())
    }
}

/// Writes the settings to a new log; in an existing one, checks that they match the configuration.
async fn configure(node: &Node, config: &Config) -> Result<(), Error> {
    if let Some(made) = node.reader().settings() {
        if config.horizon_nights.is_some_and(|asked| asked != made.horizon_nights) {
            return Err(Error::Horizon { made: made.horizon_nights });
        }
        let cell_share = made.quota.cell_share;
        if config.cell_share.is_some_and(|asked| asked != cell_share) {
            return Err(Error::CellShare { made: cell_share });
        }
        node.raise_versions().await;
        return Ok(());
    }
    let genesis = Genesis {
        horizon_nights: config.horizon_nights.unwrap_or(HORIZON_NIGHTS_DEFAULT),
        quota: Quota { cell_share: config.cell_share.unwrap_or(false), ..Quota::default() },
    };
    let applied = node
        .submit(Command::plain(Verb::Genesis(genesis)), None)
        .await
        .map_err(|error| Error::Genesis(error.to_string()))?;
    if let Some(refusal) = applied.outcome.refusal() {
        return Err(Error::Genesis(refusal.code.name().to_owned()));
    }
    if config.cluster.as_ref().is_some_and(|cluster| cluster.hold_versions) {
        // A new cluster has no earlier build to go back to.
        let _ = node.membership().change(Change::SwitchVersions).await;
    }
    node.raise_versions().await;
    if trial::has_small_files() {
        let _ = node.submit(Command::plain(Verb::Cold(Cold::Keep(1))), None).await;
    }
    Ok(())
}

impl Server {
    pub fn config(&self) -> &Config {
        &self.config
    }

    pub fn state(&self) -> &AppState {
        &self.state
    }

    pub fn http(&self) -> SocketAddr {
        self.addresses.http
    }

    pub fn ops(&self) -> SocketAddr {
        self.addresses.ops
    }

    /// Serves operators, and then tells the command line where.
    fn open_ops(
        &mut self,
        listeners: Vec<Listener>,
        ops_state: Arc<OpsState>,
    ) -> Result<(), Error> {
        let router = ops::router(self.state.clone(), ops_state);
        let ended = ops_thread::spawn(listeners, router, self.runner.stopping());
        let ended = ended.map_err(Error::Threads)?;
        self.runner.spawn(Job::graceful("ops_listeners", ended.map(drop)));
        Ok(self.data_dir.publish(self.addresses)?)
    }

    /// Runs until a stop signal arrives or the node must restart, then shuts down in order. Returns
    /// an error if the node failed.
    pub async fn run(self, stop: &mut StopSignal) -> anyhow::Result<Ended> {
        let mut failed = self.failed.clone();
        let mut ended = Ended::Stopped;
        let fatal = tokio::select! {
            biased;
            () = stop.received() => None,
            fatal = self.state.node().fatal() => match fatal {
                FatalError::SnapshotReceived { index } => {
                    tracing::info!(index, "restarting to install a snapshot");
                    ended = Ended::StartAgain;
                    None
                }
                FatalError::Damaged(what) => {
                    tracing::info!(what, "restarting to replace what is damaged");
                    ended = Ended::StartAgain;
                    None
                }
                fatal => Some(fatal.to_string()),
            },
            Ok(why) = failed.wait_for(Option::is_some) => why.clone(),
            job = self.runner.vital_job_panicked() => Some(format!("the job `{job}` has panicked")),
        };
        match fatal {
            None => {
                if ended == Ended::Stopped {
                    stop::drain(&self.state, stop).await;
                }
                self.end(ended).await;
                if ended == Ended::StartAgain && stop.received().now_or_never().is_some() {
                    tracing::info!("received a stop signal during shutdown: not restarting");
                    ended = Ended::Stopped;
                }
                Ok(ended)
            }
            Some(fatal) => {
                // No acknowledged entry is at risk: the log is intact, and a restart replays it.
                self.data_dir.withdraw();
                anyhow::bail!("the node stopped because of a fatal error: {fatal}")
            }
        }
    }

    /// Stops accepting requests, finishes those in flight, and closes the log.
    pub async fn shutdown(self) {
        self.end(Ended::Stopped).await;
    }

    async fn end(mut self, ended: Ended) {
        tracing::info!("stopping");
        leadership_handover::hand_over(&self.state).await;
        self.data_dir.withdraw();
        self.runner.request_stop();
        self.state.events.close();
        self.runner.stop().await;
        if ended == Ended::Stopped {
            self.state.node().membership().leave().await;
        }
        self.recording.stop().await;
        self.state.node().shutdown().await;
        tracing::info!("stopped");
    }
}
