//! Searches of one voter with up to three learners, each with the same share of a processor.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{anyhow, ensure};

use super::requests::{Requests, maker};
use super::with_learners;
use crate::cpu_share::{CpuShare, pin};
use crate::figures::targets::node::Node;
use crate::http_load::{Pace, load};
use crate::report::{medians, per_s, row};

const SHARE_PERCENT: u64 = 20;

pub fn run(voter: Node, requests: &Requests, scratch: &Path) -> anyhow::Result<()> {
    println!("\n   city searches, each node with {SHARE_PERCENT} % of a processor");
    let shares = (0..4).map(|node| CpuShare::make(&node.to_string(), SHARE_PERCENT));
    let shares: Result<Vec<_>, _> = shares.collect();
    let Ok(shares) = shares.inspect_err(|why| row("reads", "SKIPPED", why)) else { return Ok(()) };
    // It must end before its group can be removed.
    let limited = voter;
    // On one processor: waking an idle one would cost a lone node more than each of four.
    let limit = |node: &Node, share: &CpuShare| {
        pin(node.child.id(), "0").and_then(|()| share.take(node.child.id()))
    };
    let searches = &requests.all[1];
    limit(&limited, &shares[0])?;
    let before = (0..5).map(|_| rate(&[&limited], searches).map(|rate| [rate]));
    let [before] = medians(&before.collect::<Result<Vec<_>, _>>()?);
    with_learners(&limited, 3, scratch, |learners| {
        learners.iter().zip(&shares[1..]).try_for_each(|(node, share)| limit(node, share))?;
        let nodes = Vec::from_iter([&limited].into_iter().chain(learners));
        let mut rounds = [[0.0; 4]; 5];
        for (last, sum) in rounds.iter_mut().flat_map(|round| round.iter_mut().enumerate()) {
            *sum = rate(&nodes[..=last], searches)?;
        }
        let [beside_idle, sums @ ..] = medians(&rounds);
        row(
            "the voter alone",
            &per_s(before),
            &format!("{} beside idle learners", per_s(beside_idle)),
        );
        for (count, sum) in (1..).zip(sums) {
            let remark = format!("{:.2} x; target with three ≥ 3.4", sum / before.max(beside_idle));
            row(&format!("with {count} of the learners"), &per_s(sum), &remark);
        }
        Ok(())
    })
}

/// The searches a second of all these nodes together.
fn rate(nodes: &[&Node], searches: &Arc<[String]>) -> anyhow::Result<f64> {
    let search = |node: &Node| {
        let makers = (0..8).map(|_| maker(searches)).collect();
        let done = load(node.child.address, makers, Pace::Closed, Duration::from_secs(2))?;
        ensure!(done.failed.is_empty(), "unsuccessful replies: {:?}", done.failed);
        Ok(done.rate())
    };
    std::thread::scope(|scope| {
        let loads = Vec::from_iter(nodes.iter().map(|node| scope.spawn(|| search(node))));
        loads.into_iter().map(|load| load.join().map_err(|_| anyhow!("a panic"))?).sum()
    })
}
