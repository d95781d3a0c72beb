//! Benchmarks of Holdfast: every figure beside its floor or its competitors, in one run on this
//! machine.
//!
//! `bench [OPTION…] [NAME…]`; without names it runs all. It fails if a figure cannot be
//! measured, or exceeds a limit that it defines.

#![cfg_attr(not(feature = "node"), allow(dead_code))] // Some of it needs a node.

mod aims;
#[cfg(feature = "node")]
mod child;
#[cfg(feature = "node")]
mod cpu_share;
#[cfg(feature = "node")]
mod cpu_time;
mod dice;
mod engine_run;
mod figures;
#[cfg(feature = "node")]
mod guests;
#[cfg(feature = "node")]
mod http_load;
mod machine;
#[cfg(feature = "node")]
mod market;
#[cfg(feature = "node")]
mod peers;
#[cfg(feature = "node")]
mod plot;
mod report;
#[cfg(feature = "node")]
mod rounds;
mod stopwatch;
#[cfg(feature = "node")]
mod tokens;
mod world;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use figures::{Builds, Scale};

/// The same allocator as the product's.
#[cfg(feature = "node")]
#[global_allocator]
static ALLOCATOR: holdfast_server::allocator::Allocator = holdfast_server::allocator::Allocator;

#[cfg(not(feature = "node"))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const USAGE: &str = "\
usage: bench [OPTION...] [NAME...]

  marketplace
            the highest rate of a marketplace's load that lasts five minutes, beside PostgreSQL without and with a
            cache; it needs 20 GiB of memory, 50 GB of disk and up to two hours, so only where it is named; or some of its
            parts: marketplace-search, marketplace-one, marketplace-peers, marketplace-three
  targets   holds, bookings and the mirror beside Redis, Valkey and PostgreSQL; or one of its groups:
            targets-single, targets-batches, targets-bookings, targets-follower, targets-mirror
  lasting   half of the peak of single holds for two hours, which fails if memory grows; only where it is named
  flash     10,000 guests ask for 100 rooms at once
  scale     memory, requests, snapshots and starts up to 200,000 hotels and 10 million bookings, and reads with
            learners; it needs 20 GiB of memory and 45 GB of disk, so only where it is named; or one of its groups:
            scale-hotels, scale-bookings, scale-reads
  restart   a snapshot and starts of a node with the demo's 2,000 hotels
  engine    holds a second in memory, on one core and on two
  parts     the engine part by part: cells alone, growth, retirement, a partner's writes
  admission rooms set aside and refused, on one core and on two
  explain   why a stay cannot be had and what would work, in memory
  calendar  a year of a hotel, in memory
  verify    a log replayed and checked entry by entry, beside replaying it alone
  memory    resident bytes of a room-type-night and of a hold
  snapshot  what a snapshot costs those who write meanwhile, and how fast it is
  durable   holds a second that are on disk before they are answered, in process
  feed      the same with and without the change feed, and how fast the feed is read
  scrub     the same with and without a scrub
  failover  how long writes pause when the leader of three processes is killed, frozen or cut off, beside etcd
  drill     a large cluster lost and restored from its backup: seconds of each step, and what is lost; four
            nodes' memory on one machine (20 GiB), so only where it is named
  replay    start-up time over a million log entries
  traces    processor time of a hold through the door, with 1 % of the requests traced and with none
  ari       the bulk stream beside PostgreSQL and Redis, its memory, and holds beside it
  sign-ins  sign-ins a second, and holds beside them
  listeners memory of 10,000 idle availability streams, and how soon they see a change
  mirror    rates and lag of the PostgreSQL mirror beside logical replication, and holds beside it
  outbox    how soon the mail and the webhook of a booking arrive, and what both cost a hold
  photos    photos of 12 megapixels a minute on one core, and the memory of the worker
  pages     the search page beside a static asset, and the calendar page, on the demo's data

  --quick   a tenth of the work: whether it runs, not how fast
  --dir     where logs and databases are put [default: the system's temporary directory];
            must be on the disk to be measured, not in memory
  --plots   a directory for charts of the comparisons (marketplace, ari), as SVG
  --binary  the `holdfast` that `marketplace`, `targets`, `lasting`, `flash` and `scale` measure
            [default: the server in this program]
  --beside  a second one, whose holds, bookings and `scale-bookings` are printed beside those of the first
  --released
            an optimised build of e0886f9d, for the rows of `scale-hotels` that compare with it
  --keep    a directory in which `scale` keeps its data, so that its next run need not load it
  --minutes how long `lasting` runs [default: 120]; how long a rate of `marketplace` must last, and `scale` waits
            for a mirror [default: 5]";

/// Memory first, because it counts resident bytes.
const FIGURES: &[&str] =
    &["memory", "admission", "engine", "parts", "explain", "calendar", "verify", "snapshot"];
/// Benchmarks with a node, HTTP or a competitor; they run after the others.
const NODE_FIGURES: &[&str] = if cfg!(feature = "node") {
    &[
        "durable",
        "feed",
        "scrub",
        "failover",
        "drill",
        "replay",
        "traces",
        "ari",
        "sign-ins",
        "listeners",
        "mirror",
        "outbox",
        "photos",
        "pages",
        "targets-single",
        "targets-batches",
        "targets-bookings",
        "targets-follower",
        "targets-mirror",
        "flash",
        "marketplace-search",
        "marketplace-one",
        "marketplace-peers",
        "marketplace-three",
        "restart",
        "lasting",
        "scale-hotels",
        "scale-bookings",
        "scale-reads",
    ]
} else {
    &[]
};

/// Benchmarks that run a node in this process.
const IN_PROCESS: &[&str] = &["durable", "feed", "scrub", "replay"];

/// They need most of a machine's memory, or about an hour.
const ONLY_IF_NAMED: [&str; 4] = ["drill", "lasting", "marketplace", "scale"];

/// Memory that the benchmarks of nodes reserve.
#[cfg(feature = "node")]
const RESERVE_MIB: u64 = 8 * 1024;

struct Asked {
    names: Vec<String>,
    scale: Scale,
    dir: PathBuf,
    builds: Builds,
    minutes: Option<u32>,
}

fn main() -> ExitCode {
    match run() {
        Ok(code) => code,
        Err(error) => {
            eprintln!("bench: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> anyhow::Result<ExitCode> {
    #[cfg(feature = "node")]
    if child::run_role()? || figures::photos::run_worker()? {
        return Ok(ExitCode::SUCCESS);
    }
    let asked = match parse(std::env::args().skip(1)) {
        Ok(asked) => asked,
        Err(message) => {
            eprintln!("{message}\n{USAGE}");
            return Ok(ExitCode::from(2));
        }
    };
    if cfg!(debug_assertions) {
        println!("NOTE: built without optimisation; run it with `./dev bench`");
    }
    let scratch = tempfile::Builder::new().prefix("holdfast-bench-").tempdir_in(&asked.dir)?;
    // Other accounts (PostgreSQL's) must be able to reach their files below it.
    let open = std::os::unix::fs::PermissionsExt::from_mode(0o755);
    std::fs::set_permissions(scratch.path(), open)?;
    machine::print(scratch.path())?;
    let (mut reserved, mut code) = (false, ExitCode::SUCCESS);
    // The parts of `marketplace` share their hotels.
    let are_together =
        |one: &String, next: &String| [one, next].iter().all(|it| family(it) == "marketplace");
    for names in asked.names.chunk_by(are_together) {
        let name = &names[0];
        if !reserved && IN_PROCESS.contains(&name.as_str()) {
            reserve(asked.scale)?;
            reserved = true;
        }
        if let Err(error) = figure(names, &asked, scratch.path()) {
            eprintln!("bench: {name}: {error:#}");
            code = ExitCode::FAILURE;
        }
    }
    aims::print();
    Ok(code)
}

fn parse(arguments: impl Iterator<Item = String>) -> Result<Asked, String> {
    let mut asked = Asked {
        names: Vec::new(),
        scale: Scale { quick: false },
        dir: std::env::temp_dir(),
        builds: Builds::default(),
        minutes: None,
    };
    let mut arguments = arguments;
    while let Some(argument) = arguments.next() {
        match argument.as_str() {
            "--quick" => asked.scale.quick = true,
            "--keep" => {
                asked.builds.kept_data =
                    Some(arguments.next().ok_or("--keep needs a directory")?.into());
            }
            #[cfg(feature = "node")]
            "--plots" => {
                plot::write_into(Path::new(&arguments.next().ok_or("--plots needs a directory")?));
            }
            "--dir" => asked.dir = arguments.next().ok_or("--dir needs a directory")?.into(),
            "--binary" => asked.builds.first = Some(program(arguments.next())?),
            "--beside" => asked.builds.beside = Some(program(arguments.next())?),
            "--released" => asked.builds.released = Some(program(arguments.next())?),
            "--minutes" => {
                let minutes = arguments.next().and_then(|text| text.parse::<u32>().ok());
                asked.minutes =
                    Some(minutes.filter(|it| *it > 0).ok_or("--minutes needs a number above 0")?);
            }
            name => {
                let is_meant = |known: &&&str| **known == name || family(known) == name;
                let mut meant = FIGURES.iter().chain(NODE_FIGURES).filter(is_meant).peekable();
                meant.peek().ok_or_else(|| format!("unknown benchmark or option: {name}"))?;
                asked.names.extend(meant.copied().map(str::to_owned));
            }
        }
    }
    if asked.names.is_empty() {
        let all = FIGURES
            .iter()
            .chain(NODE_FIGURES)
            .filter(|name| !ONLY_IF_NAMED.contains(&family(name)));
        asked.names = all.copied().map(str::to_owned).collect();
    }
    Ok(asked)
}

/// `targets` for `targets-single`.
fn family(name: &str) -> &str {
    name.split('-').next().unwrap_or(name)
}

/// The value of an option that names a build of `holdfast`.
fn program(argument: Option<String>) -> Result<PathBuf, String> {
    let named = argument.ok_or("the path of a build of holdfast is missing")?;
    let path = std::fs::canonicalize(&named).ok().filter(|path| path.is_file());
    path.ok_or_else(|| format!("{named} is not a program"))
}

fn figure(names: &[String], asked: &Asked, scratch: &Path) -> anyhow::Result<()> {
    let scale = asked.scale;
    match names[0].as_str() {
        "memory" => figures::memory::run(scale),
        "admission" => figures::admission::run(scale),
        "engine" => figures::engine::run(scale),
        "parts" => figures::engine_parts::run(scale),
        "explain" => figures::explain::explain(scale),
        "calendar" => figures::explain::calendar(scale),
        "verify" => figures::verify::run(scale),
        "snapshot" => figures::snapshot::run(scale, scratch)?,
        _ => node_figure(names, asked, scratch)?,
    }
    Ok(())
}

/// Reserves memory as a server can, so that benchmarks do not measure the host's first touches.
#[cfg(feature = "node")]
fn reserve(scale: Scale) -> anyhow::Result<()> {
    let mib = if scale.quick { RESERVE_MIB / 4 } else { RESERVE_MIB };
    let (time, touched) =
        stopwatch::timed(|| anyhow::Ok(holdfast_server::memory::reserve(mib)?.wait()?));
    match touched {
        Ok(()) => println!("\nmemory_reserve_mib = {mib}, touched in {time:.1?}"),
        Err(error) => {
            println!("\nNOTE: the following figures include first touches of memory: {error}");
        }
    }
    Ok(())
}

#[cfg(not(feature = "node"))]
fn reserve(_: Scale) -> anyhow::Result<()> {
    Ok(())
}

#[cfg(feature = "node")]
fn node_figure(names: &[String], asked: &Asked, scratch: &Path) -> anyhow::Result<()> {
    let scale = asked.scale;
    let runtime = || tokio::runtime::Builder::new_multi_thread().enable_all().build();
    match names[0].as_str() {
        "durable" => runtime()?.block_on(figures::durable::run(scale, scratch))?,
        "feed" => runtime()?.block_on(figures::feed::run(scale, scratch))?,
        "scrub" => runtime()?.block_on(figures::scrub::run(scale, scratch))?,
        "failover" => runtime()?.block_on(figures::failover::run(scale, scratch))?,
        "drill" => runtime()?.block_on(figures::drill::run(scale, scratch))?,
        "replay" => runtime()?.block_on(figures::replay::run(scale, scratch))?,
        "traces" => figures::http::traces::run(scale, scratch)?,
        "listeners" => figures::http::listeners::run(scale, scratch)?,
        "ari" => figures::http::ari::run(scale, scratch)?,
        "sign-ins" => figures::http::sign_ins::run(scale, scratch)?,
        "mirror" => figures::mirror::run(scale, scratch)?,
        "outbox" => figures::http::outbox::run(scale, scratch)?,
        "photos" => figures::photos::run(scale, scratch)?,
        "pages" => figures::http::pages::run(scale, scratch)?,
        _ => figures::targets::run(names, scale, scratch, &asked.builds, asked.minutes)?,
    }
    Ok(())
}

#[cfg(not(feature = "node"))]
fn node_figure(names: &[String], _: &Asked, _: &Path) -> anyhow::Result<()> {
    anyhow::bail!("{} needs a node: build with the feature `node`", names[0])
}
