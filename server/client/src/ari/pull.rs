//! `holdfast ari pull`: fetches an export.
//!
//! **Invariant:** nothing is written before the export is complete, so a broken download is never
//! taken for all there is.

use std::fs::File;
use std::io::{self, Seek, Write};
use std::path::PathBuf;

use anyhow::Context;
use holdfast_engine::Night;
use indicatif::ProgressBar;

use super::remote::Remote;
use crate::terminal::ticking_bar;
use crate::{Client, Request};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Ids of hotels, separated by commas [default: all of your organisation]
    #[arg(long, value_name = "IDS")]
    hotel: Option<String>,
    /// Only this room type and its rate plans
    #[arg(long, value_name = "ID")]
    room_type: Option<String>,
    /// The first night [default: today]
    #[arg(long, value_name = "DATE")]
    from: Option<Night>,
    /// The last night [default: the last that can be sold]
    #[arg(long, value_name = "DATE")]
    to: Option<Night>,
    /// `csv` has prices in minor units; `spreadsheet` has major units, and names; `xlsx` is that
    /// as a workbook
    #[arg(long, default_value = "ndjson", value_parser = ["ndjson", "csv", "spreadsheet", "xlsx"])]
    format: String,
    /// A line for each night, instead of one for each run of equal nights
    #[arg(long)]
    daily: bool,
    /// Number NDJSON after the last `seq` of this source, so that it is not stale there
    #[arg(long)]
    source: Option<String>,
    /// Write to this file instead of standard output
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    remote: Remote,
}

pub async fn run(args: Args) -> anyhow::Result<()> {
    let query = [
        ("hotel", args.hotel),
        ("room_type", args.room_type),
        ("from", args.from.map(|night| night.to_string())),
        ("to", args.to.map(|night| night.to_string())),
        ("format", Some(args.format)),
        ("daily", Some(args.daily.to_string())),
        ("source", args.source),
    ];
    let mut export = export(&args.remote, &query).await?;
    match args.output {
        Some(path) => File::create(&path)
            .and_then(|mut file| io::copy(&mut export, &mut file))
            .with_context(|| format!("cannot write {}", path.display()))?,
        None => io::copy(&mut export, &mut io::stdout())?,
    };
    Ok(())
}

/// A complete export in a temporary file. Starts again if the connection breaks.
pub async fn export(remote: &Remote, query: &[(&str, Option<String>)]) -> anyhow::Result<File> {
    let given = query.iter().filter_map(|(name, value)| Some((name, value.as_ref()?)));
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(given).finish();
    let client = remote.server.client()?;
    let mut patience = remote.patience();
    let progress = ticking_bar("{spinner} fetched {bytes}", 0);
    loop {
        match download(&client, Request::get_linearizable(format!("/v1/ari?{query}")), &progress)
            .await
        {
            Ok(file) => return Ok(file),
            Err(error) => patience.after(error.downcast()?).await?,
        }
    }
}

async fn download(
    client: &Client,
    request: Request,
    progress: &ProgressBar,
) -> anyhow::Result<File> {
    let mut file = tempfile::tempfile().context("cannot create a temporary file")?;
    let (_, mut download) = client.stream(request).await?;
    progress.set_position(0);
    while let Some(piece) = download.next_piece().await? {
        file.write_all(&piece).context("cannot write a temporary file")?;
        progress.inc(piece.len() as u64);
    }
    file.rewind()?;
    Ok(file)
}
