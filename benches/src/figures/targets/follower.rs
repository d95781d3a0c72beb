//! What a hold costs a cluster if a follower takes it instead of the leader.

use holdfast_server::auth::Role;

use super::catalogue::{Catalogue, Size};
use super::holds::{Holds, TTL_S, bodies};
use super::node::Node;
use super::{Setup, sample};
use crate::aims;
use crate::cpu_time::CpuTime;
use crate::figures::http::CONNECTIONS;
use crate::http_load::{Pace, load};
use crate::report::{Includes, figure, title};
use crate::rounds::{Rounds, Sample, until_idle};

const CLUSTER: &str = "three voters";
const AT: [&str; 2] = ["at the leader", "through a follower"];

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    title("targets-follower", Includes::QuorumHttp, &format!(
        "Agents' single holds on {CONNECTIONS} connections to one of three voters, which share this machine's cores and disk.
         `server` is the processor time of all three.",
    ));
    let dir = tempfile::tempdir_in(setup.scratch)?;
    let leader = Node::start(setup.builds.first.as_deref(), &dir.path().join("node"), "")?;
    let [partner, admin] =
        [leader.token(Role::Partner, "benches")?, leader.token(Role::Admin, "benches")?];
    let catalogue = Catalogue::load(leader.child.address, &partner, &admin, Size::FULL)?;
    let agents = (0..CONNECTIONS).map(|it| leader.token(Role::Agent, &format!("agent-{it}")));
    let holds = Holds::new(&agents.collect::<Result<_, _>>()?, bodies(&catalogue, TTL_S));
    let [follower, other] = leader.add_voters()?;
    let processes = [&leader, &follower, &other].map(|node| node.child.id());
    let logged = || {
        let [commands, entries] =
            ["sum", "count"].map(|it| leader.metric(&format!("holdfast_log_entry_commands_{it}")));
        anyhow::Ok([commands?, entries?])
    };
    let mut rounds = Rounds::default();
    for _ in setup.scale.rounds() {
        for (at, node) in AT.into_iter().zip([&leader, &follower]) {
            let (before, [commands, entries]) = (CpuTime::of_all(&processes), logged()?);
            let done = load(
                node.child.address,
                holds.makers(CONNECTIONS),
                Pace::Closed,
                setup.time() / 2,
            )?;
            let after = logged()?;
            for process in processes {
                until_idle(process);
            }
            let cpu = CpuTime::of_all(&processes).since(&before);
            rounds.add(CLUSTER, at, &Sample { cpu, ..sample(&done)? });
            figure("  commands in an entry", (after[0] - commands) / (after[1] - entries));
        }
    }
    rounds.print_medians();
    let [direct, forwarded] =
        AT.map(|at| rounds.median(CLUSTER, at).map_or(f64::NAN, |it| it.cpu_us));
    aims::FOLLOWER.measured(forwarded / direct);
    Ok(())
}
