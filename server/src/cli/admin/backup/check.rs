//! `holdfast admin backup list` and `verify`: what a backup has, and whether it can be restored.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use anyhow::Context;
use holdfast_api::ops::verify::view::parts;
use holdfast_backup::survey::Survey;
use holdfast_backup::verify::{self, Verified};
use holdfast_blobs::Store;
use holdfast_marketplace::random;
use serde_json::{Value, json};

use super::{Source, unless_stopped, utc};
use crate::cli::output::{self, say};
use crate::cli::progress::Progress;
use crate::data_dir::restored::deployment_key;
use crate::restore::trial::{Proof, Trial};

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    source: Source,
    /// Also check that the keys saved in this directory belong to the backup
    #[arg(long, value_name = "DIR")]
    keys: Option<PathBuf>,
    /// A directory with space for a node's data [default: the system's temporary directory]
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
}

/// `false` if the headers show damage or a gap.
pub(super) async fn list(source: &Source, json: bool) -> anyhow::Result<bool> {
    let survey = Survey::read(&source.open()?).await?;
    output::show(&summary(&survey), json, |_| text(&survey)).map(|()| survey.wrong.is_empty())
}

/// `false` if something is damaged, or the trial restore failed.
pub async fn verify(args: &Args, json: bool) -> anyhow::Result<bool> {
    let place = args.source.open()?;
    // A mistyped directory should not cost an hour.
    args.keys.as_deref().map(deployment_key).transpose()?;
    let scratch = args.scratch.clone().unwrap_or_else(std::env::temp_dir);
    let scratch = scratch.join(format!("holdfast-verify-{:032x}", random::bits()));
    let made = DirBuilder::new().recursive(true).mode(0o700).create(&scratch);
    made.with_context(|| format!("cannot create {}: use --scratch", scratch.display()))?;
    let proved = unless_stopped(Box::pin(prove(&place, args.keys.as_deref(), &scratch))).await;
    // The directory holds only files that this command wrote.
    let _ = fs::remove_dir_all(&scratch);
    let (Verified { survey, snapshots, entries, files, last, wrong }, proof) = proved?;
    let is_good = wrong.is_empty();
    let survey = Survey { wrong, ..survey };
    let digest = json!(last.map(|(_, digest)| parts(&digest)));
    if json {
        let mut report = summary(&survey);
        report["snapshots_loaded"] = snapshots.into();
        report["entries_replayed"] = entries.into();
        report["files"] = files.into();
        report["restored"] = json!(proof);
        report["digest"] = digest;
        return output::json(&report).map(|()| is_good);
    }
    say(format!("{}\n{}", text(&survey), output::fields(&digest)))?;
    if let Some(Proof { index, hotels, keys_checked }) = proof {
        let keys =
            if keys_checked { "deployment.key fits" } else { "use --keys to check the keys too" };
        say(format!("restored up to entry {index}, and started with {hotels} hotels; {keys}"))?;
    }
    say(match files {
        0 => "the backup has no photos or files of imports: there were none, they lie in a \
              bucket, or an earlier version wrote it"
            .to_owned(),
        files => format!("{files} files of photos and imports are intact"),
    })?;
    let verdict = if is_good { "no damage found" } else { "do not rely on this backup" };
    say(format!("{verdict}: {snapshots} snapshots loaded, {entries} entries replayed"))?;
    Ok(is_good)
}

async fn prove(
    from: &Store,
    keys: Option<&Path>,
    scratch: &Path,
) -> anyhow::Result<(Verified, Option<Proof>)> {
    let progress = Progress::start("listing the backup", Some(from.clone()));
    let tell = |step: &str| progress.step(step);
    let mut verified = verify::verify(from, scratch, tell).await?;
    let proof = Trial { from, expected: verified.last, keys, scratch }.run(tell).await;
    if let Err(error) = &proof {
        verified.wrong.push(format!("the trial restore failed: {error:#}"));
    }
    Ok((verified, proof.ok()))
}

fn summary(survey: &Survey) -> Value {
    let spans = survey.spans().into_iter().map(|span| {
        let from = utc(span.from_ms);
        let to = utc(span.to_ms);
        json!({"from_index": span.from, "from": from, "to_index": span.to, "to": to})
    });
    json!({
        "ok": survey.wrong.is_empty(),
        "cluster": format!("{:032x}", survey.cluster),
        "group": survey.group,
        "snapshots": survey.snapshots.len(),
        "pieces": survey.segments.len(),
        "bytes": survey.bytes,
        "restorable": spans.collect::<Vec<_>>(),
        "wrong": survey.wrong,
    })
}

fn text(survey: &Survey) -> String {
    let Survey { cluster, snapshots, segments, bytes, wrong, .. } = survey;
    let rows = snapshots.iter();
    let rows = rows.map(|it| [it.index.to_string(), utc(it.log_time_ms), it.bytes.to_string()]);
    let snapshots = snapshots.len();
    let segments = segments.len();
    let mut lines = vec![
        output::table(&["snapshot up to entry", "log time", "bytes"], rows),
        format!(
            "cluster {cluster:032x}: {snapshots} snapshots, {segments} log segments, {bytes} bytes"
        ),
        survey.can_be_restored(),
    ];
    lines.extend(wrong.iter().map(|wrong| format!("wrong: {wrong}")));
    lines.join("\n")
}
