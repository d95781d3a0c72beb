//! `holdfast replay`: sends two years of a real hotel's demand to a running server, then compares
//! the inventory night by night.
//!
//! It owns the order of the run and its verdict. It uses only the API, and keeps its own books from
//! the file's rows and the reply codes. Invariant: every row of the file ends in exactly one of set
//! aside, booked, booked and cancelled, refused.

mod books;
mod check;
mod demand;
mod drive;
mod hotel;
mod measure;
mod occupancy;
mod plan;
mod report;

use std::path::PathBuf;

use anyhow::Context;
use holdfast_client::terminal::ticking_bar;
use holdfast_client::{Client, Limits};

use self::books::Books;
use self::demand::{Demand, SetAside};
use self::drive::Driver;
use self::measure::Measure;
use self::plan::Plan;
use self::report::Report;

/// Most workers: with more connections, the run would measure sockets, not the server.
const CONCURRENCY_MAX: u64 = 1_024;

/// Replay the published hotel booking demand file on a server and check the books.
///
/// Creates a new hotel for each run, books every row in the order in which the bookings were made,
/// cancels what was cancelled, and compares every night with its own count. Exit code 1 means that
/// the books do not match, or that rows are unreadable. The server needs a horizon that covers the
/// file's arrivals and stays, such as `--horizon 1000`.
#[derive(Clone, Debug, clap::Args)]
pub struct Args {
    /// The booking demand CSV, plain or gzip
    pub file: PathBuf,
    /// URL of the server, such as http://127.0.0.1:8080
    #[arg(long)]
    pub url: String,
    /// Token of the partner that will own the hotel
    #[arg(long)]
    pub token_partner: String,
    /// Token of an admin, to approve the hotel
    #[arg(long)]
    pub token_admin: String,
    /// Total number of rooms, distributed over the room types [default: as many as the demand
    /// needs]
    #[arg(long)]
    pub rooms: Option<u32>,
    /// Number of concurrent requests
    #[arg(long, default_value_t = 16, value_parser = clap::value_parser!(u64).range(1..=CONCURRENCY_MAX))]
    pub concurrency: u64,
    /// Print one JSON object instead of tables
    #[arg(long)]
    pub json: bool,
}

/// Runs the replay and prints its report on standard output. `Ok(false)`: the run completed, but
/// the books do not match, or the file has unreadable rows.
pub async fn run(args: Args) -> anyhow::Result<bool> {
    let report = replay(&args).await?;
    if args.json {
        println!("{}", report.json());
    } else {
        print!("{report}");
    }
    for (reason, aside) in &report.demand.set_aside {
        let SetAside { rows, first_line, first } = aside;
        eprintln!(
            "rows set aside ({}): {rows}, first in line {first_line}: {first}",
            reason.text()
        );
    }
    Ok(report.verdict.adds_up() && !report.demand.has_unreadable_rows())
}

async fn replay(args: &Args) -> anyhow::Result<Report> {
    let demand = Demand::open(&args.file)?;
    let plan = Plan::new(&demand, args.rooms)?;
    let concurrency = usize::try_from(args.concurrency)?;
    let limits = Limits { connections_max: concurrency, ..Limits::default() };
    let client = Client::new(&args.url, limits)?;
    let partner = client.with_token(&args.token_partner).context("--token-partner")?;
    let admin = client.with_token(&args.token_admin).context("--token-admin")?;

    let run = holdfast_client::clock::unique_name();
    let listing = hotel::open(&plan, &partner, &admin, &run).await?;
    let steps = plan.stays.len() + plan.cancellations();
    let mut driver = Driver {
        client: partner.clone(),
        run: run.as_str().into(),
        concurrency,
        books: Books::new(&plan),
        measure: Measure::new()?,
        progress: ticking_bar("{bar:40} {pos}/{len} {per_sec} {eta} left {msg}", steps as u64),
    };
    driver.run(&plan, &listing).await?;
    let Driver { books, measure, progress, .. } = driver;
    progress.finish_and_clear();
    let verdict = check::compare(&plan, &listing, &books, &partner, args.rooms.is_none()).await?;
    Ok(Report { run, demand, plan, listing, books, measure, verdict })
}

#[cfg(test)]
mod tests;
