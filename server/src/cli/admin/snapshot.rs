//! `holdfast admin snapshot`: makes the running node write a snapshot, or verifies a snapshot file.
//!
//! Verification reports any damage and where it is.

use std::path::{Path, PathBuf};

use anyhow::Context;
use holdfast_api::ops::verify::view::parts;
use holdfast_api_types::snapshot::Taken;
use holdfast_client::Request;
use holdfast_replication::{SnapshotInFile, verify_snapshot_file};
use serde_json::json;

use super::node;
use super::target::Target;
use crate::cli::output;
use crate::cli::progress::Progress;

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    call: Option<Call>,
}

#[derive(Debug, clap::Subcommand)]
enum Call {
    /// Check every byte of a snapshot file and load its state; needs no running node
    Verify {
        /// A file that ends in .hfsnap
        file: PathBuf,
    },
}

pub async fn run(target: &Target, args: Args, json: bool) -> anyhow::Result<()> {
    if let Some(Call::Verify { file }) = args.call {
        target.refuse_url()?;
        return tokio::task::block_in_place(|| verify(&file, json));
    }
    let progress = Progress::start("writing a snapshot", None);
    let request = Request::post("/v1/ops/snapshot");
    let taken =
        node::ask_patiently(target, request, |it| progress.set_bytes(it.snapshot_bytes)).await?;
    drop(progress);
    output::show(&taken, json, |Taken { index, bytes, seconds }| {
        format!("snapshot up to entry {index}: {bytes} bytes in {seconds:.3} s")
    })
}

fn verify(file: &Path, json: bool) -> anyhow::Result<()> {
    let progress = Progress::start("loading the snapshot", None);
    let read = verify_snapshot_file(file).with_context(|| format!("cannot use {}", file.display()));
    drop(progress);
    let SnapshotInFile { head, bytes, blocks, records, archived, digest } = read?;
    let mut report = json!({
        "cluster": format!("{:032x}", head.cluster), "group": head.group, "index": head.index,
        "log_time_ms": head.log_time_ms, "bytes": bytes, "blocks": blocks, "records": records,
        "archived_bookings": archived,
    });
    let digest = json!(parts(&digest));
    let text =
        format!("{}\n\n{}\nno damage found", output::fields(&report), output::fields(&digest));
    report["ok"] = true.into();
    report["digest"] = digest;
    output::show(&report, json, |_| text)
}
