//! `holdfast ari push`: sends a file as numbered NDJSON, over as many connections as it takes.
//!
//! **Invariant:** a line gets its `seq` once, and is kept until it is answered. So it can be sent
//! again without being applied twice, and the input is decoded only once.

mod ledger;
mod numbered;
mod report;
mod session;

use anyhow::anyhow;
use serde::Deserialize;
use tokio::sync::mpsc;

use self::ledger::Ledger;
use self::numbered::Numbering;
use self::session::Session;
use super::input::Input;
use super::remote::Remote;
use crate::limits::PUSH_AHEAD_LINES_MAX;
use crate::terminal::ticking_bar;

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    input: Input,
    /// The name under which the server counts these lines; for one sender at a time
    #[arg(long)]
    source: String,
    /// Number lines without a `seq` after this one, to finish an earlier run of the same file
    /// [default: the source's last]
    #[arg(long, value_name = "SEQ")]
    after_seq: Option<u64>,
    /// Print one JSON object instead of a table
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    remote: Remote,
}

pub async fn run(args: Args) -> anyhow::Result<bool> {
    let client = args.remote.server.client()?;
    let mut patience = args.remote.patience();
    let source: String = form_urlencoded::byte_serialize(args.source.as_bytes()).collect();
    let Source { last_seq } = patience.get(&client, format!("/v1/ari/sources/{source}")).await?;
    let after_seq = args.after_seq.unwrap_or(last_seq);
    // Now, because a process that is killed says nothing.
    eprintln!("If this run does not finish, repeat it with --after-seq {after_seq}.");

    let input = args.input.open(&client, &mut patience).await;
    let (read, lines) = mpsc::channel(PUSH_AHEAD_LINES_MAX);
    let mut numbering = Numbering::after(after_seq, args.after_seq.is_some());
    let reading = std::thread::spawn(move || {
        input?.read(|parsed| Ok(read.blocking_send(numbering.line(parsed))?))
    });
    let mut ledger = Ledger::new(last_seq, after_seq);
    let progress = ticking_bar("{spinner} {human_pos} lines answered in {elapsed} {msg}", 0);
    let session = Session { client, source, patience, progress };
    let sent = session.send_all(lines, &mut ledger).await;
    // After a failure, the thread may be waiting for input that never comes.
    let done = sent.and_then(|()| reading.join().map_err(|_| anyhow!("reading has panicked"))?);

    let mut report = ledger.report;
    report.complete = done.is_ok();
    if let Ok(Some(header)) = &done {
        report.faults.locate(header);
    }
    super::print(&report, args.json)?;
    done.map(|_| report.faults.rejected == 0)
}

#[derive(Deserialize)]
struct Source {
    last_seq: u64,
}
