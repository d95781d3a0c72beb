//! Finds the highest rate that lasts: short loads climb to it, and a long one must confirm it.

use std::cell::RefCell;
use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread::available_parallelism;
use std::time::Duration;

use anyhow::ensure;

use super::answers::{Audit, PAST_CACHES, audit};
use super::demand::{Demand, is_refusal, mix};
use super::tolerance::{Kind, Tolerance};
use crate::cpu_time::CpuTime;
use crate::dice::{Dice, IS_TRAINING};
use crate::figures::Scale;
use crate::figures::targets::get;
use crate::figures::targets::node::{Node, wait, with_snapshots};
use crate::http_load::{Done, Pace, Wire, load_over, runtime};
use crate::machine::resident_bytes_of;
use crate::peers::shop::CACHED_FOR;
use crate::report::{per_s, row, short};
use crate::stopwatch::{now, rate};

const READS_P99: Duration = Kind::Read.p99();
const WRITES_P99: Duration = Kind::Write.p99();
/// The pause after a load that has failed. A node goes on shedding for up to two seconds.
const REST: Duration = Duration::from_secs(2);
/// A side that answers no search for so long after that has died.
const RECOVERY_MAX: Duration = Duration::from_secs(60);
const RATE_MIN: f64 = 10.0;
const RATE_FIRST: f64 = 100.0;
/// The least step up, and the step down.
const STEP: f64 = 1.1;
const TRAINING_STEP: f64 = 1.5;
/// Short loads at one rate, of which one must last.
const TRIES: usize = 3;
/// Until the processors are this busy, the steps are larger.
const BUSY: f64 = 0.65;

/// What answers the load.
pub struct Side<'a> {
    pub name: &'static str,
    pub addresses: Vec<SocketAddr>,
    /// All that work for it.
    pub processes: Vec<u32>,
    /// Each writes a snapshot during the long load. PostgreSQL has a checkpoint every five minutes.
    pub nodes: &'a [&'a Node],
}

impl<'a> Side<'a> {
    pub fn of_nodes(name: &'static str, nodes: &'a [&'a Node], mut processes: Vec<u32>) -> Self {
        processes.extend(nodes.iter().map(|node| node.child.id()));
        let addresses = nodes.iter().map(|node| node.child.address).collect();
        Self { name, addresses, processes, nodes }
    }

    /// Waits until an overload is over, so that it does not fail the next load too.
    fn recover(&self, demand: &Demand) -> anyhow::Result<()> {
        std::thread::sleep(REST);
        let search = demand.market.search(demand.market.trip(&mut Dice::new(5)));
        let search = get(&search, PAST_CACHES);
        for address in &self.addresses {
            let answers = || Ok(matches!(Wire::once(*address, search.as_bytes()), Ok((200, _))));
            ensure!(wait(RECOVERY_MAX, answers)?, "{} no longer answers searches", self.name);
        }
        Ok(())
    }
}

pub struct Search {
    short: Duration,
    /// Before the first long load, and not measured. It fills a cache.
    warm_up: Duration,
    long: Duration,
    /// No two loads have the same requests.
    dice: RefCell<Dice>,
}

impl fmt::Display for Search {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "A rate lasts if no request fails in {:?}, and the p99 is at most {READS_P99:?} for reads and {WRITES_P99:?} for writes.",
            self.long,
        )
    }
}

/// What one load did.
struct Step {
    rate: f64,
    /// The share of the machine's processors that the side and the load have used.
    busy: f64,
    audit: Audit,
    lasts: bool,
}

impl Search {
    pub fn new(scale: Scale, long: Duration) -> Self {
        let [short, warm_up, long] = if scale.quick {
            [3, 1, 10].map(Duration::from_secs)
        } else {
            [Duration::from_secs(10), CACHED_FOR, long]
        };
        Self { short, warm_up, long, dice: Dice::new(4).into() }
    }

    /// Returns the rate, and the pages that were stale at it.
    pub fn highest(&self, side: &Side<'_>, demand: &Demand) -> anyhow::Result<(f64, u64)> {
        println!("\n   {}", side.name);
        let lasting = |label, rate, time| {
            let step = self.step(side, demand, label, rate, time).inspect_err(|error| {
                row(&format!("{label} at {}", per_s(rate)), "FAILS", &format!("{error:#}"));
            });
            match step {
                Ok(step) if step.lasts => Ok(Some(step)),
                _ => side.recover(demand).map(|()| None),
            }
        };
        // A stall of the machine does not end the climb.
        let trial = |rate| {
            (0..TRIES).find_map(|_| lasting("trial", rate, self.short).transpose()).transpose()
        };
        let (mut rate, mut next) = (RATE_FIRST, RATE_FIRST);
        // A training only needs loads of all sizes.
        let least = if *IS_TRAINING { TRAINING_STEP } else { STEP };
        while let Some(step) = trial(next)? {
            (rate, next) = (next, next * (BUSY / step.busy).clamp(least, 3.0));
        }
        if *IS_TRAINING {
            lasting("long load", rate / 2.0, self.long)?;
            return Ok((rate, 0));
        }
        // A large step may have passed it.
        while rate * STEP * 1.01 < next && trial(rate * STEP)?.is_some() {
            rate *= STEP;
        }
        lasting("warm-up", rate, self.warm_up)?;
        let mut tried_since = now();
        loop {
            if let Some(Step { rate, audit, .. }) = lasting("long load", rate, self.long)? {
                let memory: usize =
                    side.nodes.iter().map(|it| resident_bytes_of(it.child.id()) >> 20).sum();
                let memory =
                    if memory > 0 { format!("; {memory} MiB resident") } else { String::new() };
                let Audit { stale, pages, .. } = audit;
                let remark =
                    format!("{stale} of {pages} pages had a room or price that was gone{memory}");
                row(side.name, &per_s(rate), &remark);
                return Ok((rate, stale));
            }
            // Loads end early, so a slow minute of the machine would otherwise cost many steps.
            if tried_since.elapsed() >= self.long / 3 {
                rate /= STEP;
                tried_since = now();
            }
            ensure!(rate >= RATE_MIN, "no rate lasts");
        }
    }

    /// Runs one load until it ends or cannot last, and prints its row.
    fn step(
        &self,
        side: &Side<'_>,
        demand: &Demand,
        label: &str,
        aim: f64,
        time: Duration,
    ) -> anyhow::Result<Step> {
        let dice = &mut *self.dice.borrow_mut();
        let [reads, buys, rates] = mix().shares().map(|share| share * aim);
        // Enough that no request waits for one while the server is within twice its bounds.
        let connections = |rate: f64, p99: Duration| 16 + (rate * 2.0 * p99.as_secs_f64()) as usize;
        let readers = (0..connections(reads, READS_P99))
            .map(|_| demand.reader(Dice::new(dice.next())))
            .collect();
        let buyers = (0..connections(buys, WRITES_P99))
            .map(|_| demand.buyer(Dice::new(dice.next())))
            .collect();
        let hoteliers = demand.hoteliers(dice);
        let to = &side.addresses;
        let is_long = time == self.long;
        let data_dirs =
            Vec::from_iter(side.nodes.iter().filter(|_| is_long).map(|it| it.dir.join("data")));
        let seconds = time.as_secs_f64();
        let tolerance = Arc::new(Tolerance::new(reads * seconds, (buys + rates) * seconds));
        let is_lost = || tolerance.is_exceeded();
        let after = |kind: Kind| {
            let tolerance = Arc::clone(&tolerance);
            move |status: u16, latency: Duration| {
                tolerance.record(kind, status, latency);
                !tolerance.is_exceeded()
            }
        };
        let used = || [CpuTime::of_all(&side.processes), CpuTime::of(std::process::id())];
        let [server, client] = used();
        let start = now();
        let audit_dice = Dice::new(dice.next());
        let (reads, mut writes, rates, audit) = with_snapshots(&data_dirs, time, || {
            runtime()?.block_on(async {
                tokio::try_join!(
                    load_over(to, readers, Pace::Open(reads), time, after(Kind::Read)),
                    load_over(to, buyers, Pace::Open(buys), time, after(Kind::Write)),
                    load_over(to, hoteliers, Pace::Open(rates), time, after(Kind::Write)),
                    audit(to[to.len() - 1], &demand.market, audit_dice, now() + time, is_lost),
                )
            })
        })?;
        let time = if is_lost() { reads.time } else { time };
        let [server_now, client_now] = used();
        let (server, client) = (server_now.since(&server), client_now.since(&client));

        let refused: u64 = writes.failed.extract_if(.., |it| is_refusal(it.0)).map(|it| it.1).sum();
        let failed =
            Vec::from_iter([&reads, &writes, &rates].into_iter().flat_map(|it| it.failed.clone()));
        writes.latencies.add(&rates.latencies);
        let p99 = |done: &Done| done.latencies.at(0.99);
        let is_prompt = p99(&reads) <= READS_P99 && p99(&writes) <= WRITES_P99;
        let lasts = is_prompt && failed.is_empty() && !is_lost();
        let count = reads.latencies.count() + writes.latencies.count() + audit.requests;
        let offered = start.elapsed() * available_parallelism()?.get() as u32;
        let busy = (server.total() + client.total()).div_duration_f64(offered);
        let remark = format!(
            "p99 {} and {} in {time:.0?}; {refused} holds refused; {}{:.0} % busy; server {}",
            short(p99(&reads)),
            short(p99(&writes)),
            if failed.is_empty() { String::new() } else { format!("failed {failed:?}; ") },
            busy * 100.0,
            server.each(count),
        );
        row(&format!("{label} at {}", per_s(aim)), if lasts { "lasts" } else { "FAILS" }, &remark);
        Ok(Step { rate: rate(count, time), busy, audit, lasts })
    }
}
