//! `holdfast admin …`: operator requests to the node that runs on a data directory.

mod audit;
mod backup;
mod cluster;
mod feed;
mod identity;
mod inspect;
mod members;
mod snapshot;
mod verify;

use std::path::{Path, PathBuf};

use comfy_table::presets::NOTHING;
use comfy_table::{Cell, Color, Table};
use holdfast_http::ops::{NodeStatus, VersionInForce};
use holdfast_tools::client::{Client, Limits, Request};

use crate::config::environment;
use crate::data_dir;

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
    Status,
    /// Replay the log and check every entry
    Verify(verify::Args),
    /// Write a snapshot now, or check a snapshot file
    Snapshot(snapshot::Args),
    /// Show the digest of each part of the node's state, at one index
    Digest,
    /// Show refused requests, from all nodes
    Inspect(inspect::Args),
    /// Write a backup of a running node now, or inspect backups
    Backup(backup::Args),
    /// Create the data directory of a node, or of a new cluster, from a backup
    Restore(backup::RestoreArgs),
    /// Show who changed what, and when; with --json, export one object per line
    Audit(Box<audit::Args>),
    /// Read the change feed, and list or remove its readers
    #[command(subcommand)]
    Feed(feed::Call),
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
    let Args { data_dir, json, call } = args;
    let data_dir = environment::data_dir(data_dir)?;
    match call {
        Call::Verify(args) => return verify::verify(&data_dir, args, json).await,
        Call::Snapshot(args) => snapshot::run(&data_dir, args, json).await?,
        Call::Backup(args) => return backup::run(&data_dir, args, json).await,
        Call::Restore(args) => backup::restore(&data_dir, args, json).await?,
        Call::Inspect(args) => return inspect::run(&client(&data_dir)?, args, json).await,
        Call::Digest => verify::digest(&data_dir, json).await?,
        Call::Audit(args) => audit::run(&client(&data_dir)?, &args, json).await?,
        Call::Feed(call) => feed::run(&client(&data_dir)?, call, json).await?,
        Call::Member(call) => members::run(&client(&data_dir)?, call, json).await?,
        Call::Leader(call) => members::transfer(&client(&data_dir)?, call, json).await?,
        Call::Identity(call) => identity::run(&client(&data_dir)?, call, json).await?,
        Call::Certs(call) => cluster::certs(call)?,
        Call::Cluster(call) => cluster::run(call)?,
        Call::Status => {
            let client = client(&data_dir)?;
            let status: NodeStatus = client.send(&Request::get("/v1/ops/status")).await?.ok()?;
            if json {
                println!("{}", serde_json::to_string_pretty(&status)?);
            } else {
                println!("{}", table(&status));
            }
        }
    }
    Ok(true)
}

/// A client of the operations listener of the node that runs on `data_dir`.
fn client(data_dir: &Path) -> anyhow::Result<Client> {
    let (addresses, token) = data_dir::peek_operator(data_dir)?;
    let url = format!("http://{}", addresses.ops);
    Ok(Client::new(&url, Limits::default())?.with_token(&token)?)
}

fn table(status: &NodeStatus) -> Table {
    let mut table = Table::new();
    table.load_style(NOTHING);
    // comfy-table uses colour only on a terminal.
    let colour = if status.phase == "serving" { Color::Green } else { Color::Yellow };
    table.add_row(vec![Cell::new("phase"), Cell::new(&status.phase).fg(colour)]);
    for (name, value) in [
        ("role", status.role.clone()),
        ("version", status.version.clone()),
        ("node", status.node.to_string()),
        ("term", status.term.to_string()),
        ("leader", status.leader.map_or_else(|| "unknown".to_owned(), |id| id.to_string())),
        ("stuck", status.stuck.clone().unwrap_or_else(|| "no".to_owned())),
        ("age", status.age_ms.map_or_else(|| "unknown".to_owned(), |age| format!("{age} ms"))),
        ("applied", status.applied_index.to_string()),
        ("first entry of the log", status.first_index.to_string()),
        ("last entry", status.last_index.to_string()),
        ("queued commands", status.queued.to_string()),
        ("log time", status.log_time.clone()),
        ("horizon", format!("{} nights", status.horizon_nights)),
        ("hotels", status.hotels.to_string()),
    ] {
        table.add_row(vec![name.to_owned(), value]);
    }
    for VersionInForce { of, in_force, newest } in &status.versions {
        let value = if in_force == newest {
            in_force.clone()
        } else {
            format!("{in_force}; this node supports {newest} and waits for the other members")
        };
        table.add_row(vec![of.clone(), value]);
    }
    table
}
