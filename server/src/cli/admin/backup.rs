//! `holdfast admin backup …` and `holdfast admin restore`.
//!
//! The running node writes a backup; listing, verifying and restoring need no node. **Invariant:**
//! a restore never writes into a directory that has data.

mod check;

use std::path::PathBuf;

use anyhow::ensure;
use holdfast_api::ops::backup::{BackedUp, BackupRequest};
use holdfast_api_types::instant;
use holdfast_backup::erasures::Sources;
use holdfast_backup::plan::At;
use holdfast_blobs::Store;
use holdfast_client::Request;
use holdfast_engine::civil::LogTimeMs;

use super::target::Target;
use super::{node, time};
use crate::cli::output;
use crate::cli::progress::Progress;
use crate::config::{Config, Flags, environment};
use crate::restore::{self, Made, NewNode, RestoreRequest, if_empty, keys_of};
use crate::serve::StopSignal;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// s3://bucket/prefix, file:///directory or a directory on the node's machine [default: the
    /// configured place]
    #[arg(long, value_name = "URL")]
    to: Option<String>,
    #[command(subcommand)]
    call: Option<Call>,
}

#[derive(Debug, clap::Subcommand)]
enum Call {
    /// List the snapshots in a backup and the range that can be restored
    List(Source),
    /// Read and replay a whole backup, restore it to a scratch directory, and start a node on that
    Verify(check::Args),
}

#[derive(Debug, clap::Args)]
struct Source {
    /// s3://bucket/prefix, file:///directory or a directory
    #[arg(long, value_name = "URL")]
    from: String,
}

impl Source {
    fn open(&self) -> anyhow::Result<Store> {
        Store::open(&self.from, false)
    }
}

#[derive(Debug, clap::Args)]
pub struct RestoreArgs {
    #[command(flatten)]
    source: Source,
    /// `latest`, a log index, a time such as 2026-11-22T10:00:00Z, or an age such as 10m
    #[arg(long, value_name = "POINT", value_parser = time::point, default_value = "latest")]
    at: At,
    /// Directory with signing.key and deployment.key of the original cluster [default: the keys in
    /// the configuration]
    #[arg(long, value_name = "DIR")]
    keys: Option<PathBuf>,
    /// Configuration file of a voter of the new cluster; repeat it for each voter. Without it, a
    /// single node is restored to --data-dir; without --keys too, as the environment configures it
    #[arg(long, value_name = "FILE")]
    config: Vec<PathBuf>,
    /// A later backup of the same deployment, whose erasures are applied too; may be repeated
    #[arg(long, value_name = "URL")]
    erasures_from: Vec<String>,
    /// Restore even if the list of erasures is damaged, so that erased people may come back
    #[arg(long)]
    accept_lost_erasures: bool,
    /// Do nothing if the node has data, or if it is not the first seed of a cluster with autopilot;
    /// every node can run this before each start
    #[arg(long)]
    if_empty: bool,
}

/// `false` if the command found damage.
pub async fn run(target: &Target, args: Args, json: bool) -> anyhow::Result<bool> {
    ensure!(args.call.is_none() || args.to.is_none(), "--to is for writing a backup: leave it out");
    if args.call.is_some() {
        target.refuse_url()?;
    }
    match args.call {
        None => write(target, args.to, json).await.map(|()| true),
        Some(Call::List(source)) => check::list(&source, json).await,
        Some(Call::Verify(args)) => check::verify(&args, json).await,
    }
}

async fn write(target: &Target, mut to: Option<String>, json: bool) -> anyhow::Result<()> {
    // The node has another working directory.
    if let Some(dir) = to.as_mut().filter(|to| !to.contains("://")) {
        let is_clear = dir.starts_with('/') || !target.is_remote();
        ensure!(
            is_clear,
            "with --url, --to must be a URL or an absolute path on the node's machine"
        );
        *dir = std::path::absolute(&dir)?.display().to_string();
    }
    let request = Request::post("/v1/ops/backup").json(&BackupRequest { to });
    let progress = Progress::start("writing a backup", None);
    let written = node::ask_patiently(target, request, |written| {
        let (step, bytes) = match written.snapshot_bytes {
            0 => ("copying to the backup", written.backup_bytes),
            bytes => ("writing a snapshot", bytes),
        };
        progress.step(step);
        progress.set_bytes(bytes);
    });
    let written: BackedUp = written.await?;
    drop(progress);
    let BackedUp { to, snapshot_index, snapshot_bytes, last_index, log_time, segments } = &written;
    output::show(&written, json, |_| {
        format!(
            "{to}: snapshot up to entry {snapshot_index} ({snapshot_bytes} bytes), {segments} log \
             segments, up to entry {last_index} ({log_time})"
        )
    })
}

/// `data_dir` is that of the command line.
pub async fn restore(
    data_dir: Option<PathBuf>,
    args: RestoreArgs,
    json: bool,
) -> anyhow::Result<()> {
    ensure!(
        data_dir.is_none() || args.config.len() < 2,
        "--data-dir names one node: set data_dir in each --config file"
    );
    let flags = Flags { data_dir, ..Flags::default() };
    ensure!(
        !args.if_empty || args.config.len() < 2,
        "--if-empty is for one node: give one --config"
    );
    let mut configs = Vec::new();
    // The environment describes one node, not several.
    let load = if args.config.len() == 1 { Config::of_process } else { Config::load };
    for file in &args.config {
        let config = load(Some(file), &flags)?;
        let names_cluster = config.cluster.is_some() || args.config.len() == 1;
        ensure!(names_cluster, "{} has no [cluster] section", file.display());
        configs.push(config);
    }
    if configs.is_empty() && (args.if_empty || args.keys.is_none()) {
        configs.push(Config::of_process(environment::file(None).as_deref(), &flags)?);
    }
    if args.if_empty
        && let Some(config) = configs.first()
        && let Some(why) = if_empty::reason_to_skip(config).await?
    {
        let answer = serde_json::json!({"skipped": why});
        return output::show(&answer, json, |_| format!("nothing was restored: {why}"));
    }
    let node = |config: Config| NewNode { data_dir: config.data_dir, cluster: config.cluster };
    let mut nodes: Vec<NewNode> = configs.into_iter().map(node).collect();
    if nodes.is_empty() {
        nodes.push(NewNode { data_dir: environment::data_dir(flags.data_dir)?, cluster: None });
    }
    let keys = keys_of(args.keys.as_deref(), &nodes)?;
    let places = args.erasures_from.iter().map(|place| Store::open(place, false));
    let erasures = Sources {
        places: places.collect::<Result<_, _>>()?,
        accept_loss: args.accept_lost_erasures,
    };
    let restore_request =
        RestoreRequest { from: args.source.open()?, at: args.at, nodes, keys, erasures };
    let progress = Progress::start("listing the backup", Some(restore_request.from.clone()));
    let made =
        unless_stopped(Box::pin(restore::restore(&restore_request, |step| progress.step(step))))
            .await?;
    drop(progress);
    output::show(&made, json, |made| restored_text(made, &restore_request.nodes))
}

fn restored_text(made: &Made, nodes: &[NewNode]) -> String {
    let Made { index, snapshot_index, entries, bytes, erasures, .. } = made;
    let mut text = format!(
        "restored up to entry {index} ({}): snapshot at {snapshot_index} and {entries} entries, \
         {bytes} bytes read",
        utc(made.log_time_ms)
    );
    text.extend((*erasures > 0).then(|| format!(", {erasures} erasures to keep")));
    text.extend(nodes.iter().map(|node| format!("\n  {}", node.data_dir.display())));
    let files = match (made.files, made.files_lost) {
        (0, 0) => "the backup has no photos or files of imports for this point".to_owned(),
        (files, 0) => format!("{files} files of photos and imports"),
        (files, lost) => format!(
            "{files} files of photos and imports; {lost} photos or chunks are missing or damaged, \
             and `holdfast admin backup verify` names them"
        ),
    };
    format!("{text}\n{files}")
}

/// After Ctrl-C, drops `work` at the end of its step, so that its unfinished files are removed.
async fn unless_stopped<T>(work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let mut stop = StopSignal::listen()?;
    tokio::select! {
        biased;
        () = stop.received() => anyhow::bail!("interrupted; the backup is unchanged"),
        done = work => done,
    }
}

fn utc(log_time_ms: u64) -> String {
    instant::utc(LogTimeMs(log_time_ms))
}
