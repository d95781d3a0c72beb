//! How long writes pause when the leader of three processes fails, beside etcd, rounds interleaved.
//!
//! Every fault gets a new cluster, so that no round inherits anything from the one before.

mod cluster;
#[path = "../../../server/tests/faults/relay.rs"]
#[allow(dead_code, reason = "the tests of faults use all of it")]
mod relay;

use std::cell::Cell;
use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::data_dir::peek_operator;
use rustix::process::{Pid, Signal, kill_process};
use tokio::time::sleep;

use self::cluster::Cluster;
use self::relay::Relays;
use super::Scale;
use crate::child::free_addresses;
use crate::dice::Dice;
use crate::guests::write_body;
use crate::peers::etcd;
use crate::report::{Includes, row, short, title};
use crate::stopwatch::now;
use crate::world::Requests;

const ROUNDS: u64 = 9;
/// How long the client writes before the fault: this, and a random time up to a second, so that
/// faults fall anywhere between two heartbeats.
const BEFORE: Duration = Duration::from_secs(1);
/// The client's timeout for one attempt. etcd does not answer a write that it passed on to a leader
/// that is gone, so a long one would be all that is measured.
const ATTEMPT_MAX: Duration = Duration::from_millis(100);
/// The client's pause before each attempt.
const REST: Duration = Duration::from_millis(2);
/// A signal takes a moment to stop all threads, so a write that is sent sooner proves nothing.
const FAULT_TAKES: Duration = Duration::from_millis(10);
/// How long one write may be retried.
const PATIENCE: Duration = Duration::from_secs(30);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fault {
    Kill,
    Freeze,
    Partition,
}

const FAULTS: [(Fault, &str); 3] =
    [(Fault::Kill, "killed"), (Fault::Freeze, "frozen"), (Fault::Partition, "cut off")];

pub async fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("failover", Includes::QuorumHttp, &format!(
        "Three processes on loopback with default timers. One client writes through a follower, one write after
         the other, and repeats a write with its key after an error or {ATTEMPT_MAX:?}: holds in Holdfast, puts in etcd.
         The time from the leader's fault until a write succeeds that was first sent after it. Killed is SIGKILL,
         frozen is SIGSTOP, cut off is relays that hold back all its bytes; for etcd the freeze stands for that.",
    ));
    let program = etcd::installed();
    match &program {
        Some(program) => row(&etcd::version(program)?, "", "default settings, v3 JSON gateway"),
        None => row("etcd", "SKIPPED", "not installed: there is no etcd on the PATH"),
    }
    for (fault, name) in FAULTS {
        let mut ours = Vec::new();
        let mut theirs = Vec::new();
        for round in 1..=if scale.quick { 1 } else { ROUNDS } {
            ours.push(of_holdfast(fault, round, scratch).await?);
            if let Some(program) = program.as_ref().filter(|_| fault != Fault::Partition) {
                theirs.push(of_etcd(program, fault, round, scratch).await?);
            }
        }
        show(&format!("Holdfast, leader {name}"), ours);
        if !theirs.is_empty() {
            show(&format!("  etcd, leader {name}"), theirs);
        }
    }
    Ok(())
}

/// Prints a row, and returns the median.
fn show(name: &str, mut times: Vec<Duration>) {
    let rounds: Vec<String> = times.iter().map(|time| time.as_millis().to_string()).collect();
    times.sort_unstable();
    let median = times[times.len() / 2];
    let remark = format!("maximum {}; rounds {}", short(times[times.len() - 1]), rounds.join(" "));
    row(&format!("median: {name}"), &short(median), &remark);
}

async fn of_holdfast(fault: Fault, round: u64, scratch: &Path) -> anyhow::Result<Duration> {
    let dir = tempfile::tempdir_in(scratch)?;
    let addresses = free_addresses(6)?;
    let (listen, relayed) = addresses.split_at(3);
    let ways = [1, 2, 3].map(|node: usize| (node as u64, relayed[node - 1], listen[node - 1]));
    let relays = Relays::start(&ways).await;
    // Only a partition goes through the relays: the system itself must close a killed node's
    // connections.
    let reached = if fault == Fault::Partition { relayed } else { listen };
    let Cluster { nodes, at_leader } = Cluster::start_at(dir.path(), listen, reached)?;

    let client = impatient_client(nodes[1].address)?;
    let mut requests = Requests::new(at_leader.world, round, 1);
    let hold = |number: u64| {
        let mut body = String::new();
        write_body(&mut body, &requests.draw());
        let request = Request::post("/v1/holds").key(format!("failover-{number}"));
        anyhow::Ok((
            client.with_token(&at_leader.tokens.take())?,
            request.bytes("application/json", body),
        ))
    };
    let strike = || {
        if fault != Fault::Partition {
            return signal(nodes[0].id(), fault);
        }
        for other in [2, 3] {
            relays.cut(1, other);
            relays.cut(other, 1);
        }
        Ok(())
    };
    let data_dir = dir.path().join("node-1");
    pause(round, leads(&data_dir), strike, hold).await
}

async fn leads(data_dir: &Path) -> anyhow::Result<bool> {
    let (addresses, token) = peek_operator(data_dir)?;
    let client = Client::new(&format!("http://{}", addresses.ops), Limits::default())?;
    let status = client.with_token(&token)?.get("/v1/ops/status").await?;
    Ok(status.field("role").is_some_and(|role| role == "leader"))
}

async fn of_etcd(
    program: &Path,
    fault: Fault,
    round: u64,
    scratch: &Path,
) -> anyhow::Result<Duration> {
    let dir = tempfile::tempdir_in(scratch)?;
    let members = etcd::start(program, dir.path()).await?;
    let client = impatient_client(members[1].address)?;
    let put = |number: u64| anyhow::Ok((client.clone(), etcd::put(number)));
    pause(round, members[0].leads(), || signal(members[0].id(), fault), put).await
}

fn impatient_client(address: SocketAddr) -> anyhow::Result<Client> {
    let limits = Limits { request: ATTEMPT_MAX, ..Limits::default() };
    Ok(Client::new(&format!("http://{address}"), limits)?)
}

/// Kills or freezes a child process.
fn signal(process: u32, fault: Fault) -> anyhow::Result<()> {
    let process = Pid::from_raw(i32::try_from(process)?).context("a process has an id")?;
    let signal = if fault == Fault::Kill { Signal::KILL } else { Signal::STOP };
    Ok(kill_process(process, signal)?)
}

/// Makes the writes of `next`, and meanwhile calls `strike` if its victim `still_leads`. Returns the
/// time from then until a write succeeds that was first sent after it.
async fn pause(
    seed: u64,
    still_leads: impl Future<Output = anyhow::Result<bool>>,
    strike: impl FnOnce() -> anyhow::Result<()>,
    mut next: impl FnMut(u64) -> anyhow::Result<(Client, Request)>,
) -> anyhow::Result<Duration> {
    let struck: Cell<Option<Instant>> = Cell::new(None);
    let fault = async {
        sleep(BEFORE + Duration::from_millis(u64::from(Dice::new(seed).below(1_000)))).await;
        ensure!(still_leads.await?, "there was an election before the fault");
        struck.set(Some(now()));
        strike()
    };
    let writes = async {
        let mut number = 0;
        loop {
            number += 1;
            let (client, request) = next(number)?;
            let after = struck.get().filter(|struck| struck.elapsed() >= FAULT_TAKES);
            write(&client, &request).await?;
            if let Some(struck) = after {
                break anyhow::Ok(struck.elapsed());
            }
        }
    };
    let ((), time) = tokio::try_join!(fault, writes)?;
    Ok(time)
}

/// Repeats a request until it succeeds.
async fn write(client: &Client, request: &Request) -> anyhow::Result<()> {
    let give_up = now() + PATIENCE;
    loop {
        sleep(REST).await;
        let error = match client.send(request).await {
            Ok(reply) if reply.is_success() => return Ok(()),
            Ok(reply) => reply.refusal(),
            Err(error) => error,
        };
        ensure!(now() < give_up, "writes do not resume: {error}");
    }
}
