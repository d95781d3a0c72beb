//! `holdfast admin …`: operator requests to the node that runs on a data directory.

mod audit;
mod backup;
mod cluster;
mod feed;
mod hotel;
mod identity;
mod inspect;
mod log;
mod members;
mod mirror;
mod node;
mod snapshot;
mod status;
mod time;
mod verify;
mod watch;

use std::path::PathBuf;

use self::node::client;
use crate::cli::output;
use crate::config::environment;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The node's data directory [default: $HOLDFAST_DATA_DIR, that of $HOLDFAST_CONFIG, or data]
    #[arg(long, value_name = "DIR", global = true)]
    data_dir: Option<PathBuf>,
    /// Print JSON instead of a table
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    call: Call,
}

#[derive(Debug, clap::Subcommand)]
enum Call {
    /// Show the node's status
    Status(watch::Watch),
    /// Replay the log and check every entry
    Verify(verify::Args),
    /// Write a snapshot now, or check a snapshot file
    Snapshot(snapshot::Args),
    /// Show the digest of each part of the node's state, at one index
    Digest,
    /// Show why requests were refused, and the history of a hold, a booking or a night's rooms
    Inspect(inspect::Args),
    /// Show entries of the log in words: what was asked for, even if it was then refused
    Log(log::Args),
    /// List, approve and suspend hotels
    #[command(subcommand)]
    Hotel(hotel::Call),
    /// Write a backup of a running node now, or inspect backups
    Backup(backup::Args),
    /// Create the data directory of a node, or of a new cluster, from a backup
    Restore(backup::RestoreArgs),
    /// Show who changed what, and when; with --json, export one object per line
    Audit(Box<audit::Args>),
    /// Read the change feed, and list or remove its readers
    #[command(subcommand)]
    Feed(feed::Call),
    /// Show, check and resynchronise the copy in PostgreSQL
    #[command(subcommand)]
    Mirror(mirror::Call),
    /// List and change the members of the cluster
    #[command(subcommand)]
    Member(members::Call),
    /// Transfer leadership
    #[command(subcommand)]
    Leader(members::LeaderCall),
    #[command(flatten)]
    Identity(identity::Call),
    /// Create certificates for traffic between nodes
    #[command(subcommand)]
    Certs(cluster::CertsCall),
    /// Create the files of a trial cluster
    #[command(subcommand)]
    Cluster(cluster::Call),
}

/// `false` if the command ran and its answer is no.
pub async fn run(args: Args) -> anyhow::Result<bool> {
    let json = args.json;
    output::with_verdict(json, answer(args).await)
}

async fn answer(Args { data_dir: given, json, call }: Args) -> anyhow::Result<bool> {
    let data_dir = environment::data_dir(given.clone())?;
    match call {
        Call::Verify(args) => return verify::verify(&data_dir, args, json).await,
        Call::Snapshot(args) => snapshot::run(&data_dir, args, json).await?,
        Call::Backup(args) => return backup::run(&data_dir, args, json).await,
        Call::Restore(args) => backup::restore(given, args, json).await?,
        Call::Inspect(args) => return inspect::run(&client(&data_dir)?, args, json).await,
        Call::Mirror(call) => return mirror::run(&data_dir, call, json).await,
        Call::Digest => verify::digest(&data_dir, json).await?,
        Call::Audit(args) => audit::run(&client(&data_dir)?, &args, json).await?,
        Call::Feed(call) => feed::run(&client(&data_dir)?, call, json).await?,
        Call::Member(call) => members::run(&client(&data_dir)?, call, json).await?,
        Call::Leader(call) => members::transfer(&client(&data_dir)?, call, json).await?,
        Call::Identity(call) => identity::run(&client(&data_dir)?, call, json).await?,
        Call::Certs(call) => cluster::certs(call)?.show(json)?,
        Call::Cluster(call) => cluster::run(call)?.show(json)?,
        Call::Status(watch) => status::run(&data_dir, &watch, json).await?,
        Call::Log(args) => log::run(&client(&data_dir)?, args, json).await?,
        Call::Hotel(call) => hotel::run(&client(&data_dir)?, call, json).await?,
    }
    Ok(true)
}
