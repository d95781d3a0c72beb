//! Histories of three nodes with failures: the leader is killed, frozen or replaced, or a follower
//! lags. Clients use all nodes and name no position that they have seen; repeated requests go to
//! another node. All answers must fit into one order.
//!
//! A request without an answer stays in flight in the history, or is repeated with its key.

use std::future::poll_fn;
use std::process::Child;
use std::task::Poll;
use std::time::Duration;

use holdfast_server::client::{Client, Limits};
use holdfast_testkit::soak::sized;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

use super::api::{Honesty, Place, SharedCaller};
use super::described;
use super::history::History;
use super::hotel::Hotel;
use super::nodes::Nodes;
use super::spec::{CELLS, Op, Ret};
use super::{ask, from_environment, say};
use crate::faults::relay::Relays;

/// Rooms on each night.
const GIVEN: u32 = 2;
const NIGHTS: usize = 400;
/// Clients of one history.
const ASKERS: u64 = 6;

/// What happens to a node while a history is recorded.
#[derive(Clone, Copy, Debug)]
enum Failure {
    /// The leader is killed.
    Killed,
    /// The leader is frozen until the history is complete.
    Frozen,
    /// The leader transfers leadership.
    HandsOver,
    /// A follower is frozen again and again, and receives requests while it lags.
    Lags,
}

const FAILURES: [Failure; 6] = [
    Failure::Killed,
    Failure::Lags,
    Failure::Frozen,
    Failure::Lags,
    Failure::HandsOver,
    Failure::Lags,
];

/// Requests that are sent while the follower is frozen, and while it runs.
const STILL_FOR: usize = 5;
const ON_FOR: usize = 2;
/// After this many requests the follower just runs; each client has some left.
const LAGS_UNTIL: usize = 22;
/// How often the requests are counted while all clients wait.
const LOOK: Duration = Duration::from_millis(1);

async fn open(mut nodes: Nodes) -> (Nodes, Hotel) {
    for node in 1..=3 {
        nodes.start(node);
    }
    nodes.all_ready().await;
    let (partner, admin) = (nodes.client(2, "partner"), nodes.client(1, "admin"));
    let hotel = Hotel::open(&partner, &admin, &[GIVEN], NIGHTS).await;
    (nodes, hotel)
}

/// Clients with a short timeout, because they can ask two other nodes.
fn clients_of(nodes: &Nodes) -> Vec<Client> {
    let limits = Limits { request: Duration::from_secs(2), ..Limits::default() };
    let token = nodes.up[&1].token("partner", "partner");
    let client = |node| described::client(&nodes.url(node), limits.clone());
    (1..=3).map(|node| client(node).with_token(&token).unwrap()).collect()
}

fn place(hotel: &Hotel, number: usize) -> Place<'_> {
    let first = number * (CELLS + 1) % (NIGHTS - CELLS);
    Place { hotel, kind: 0, first, given: i32::try_from(GIVEN).unwrap() }
}

/// Causes the failure once `after` requests were sent.
async fn fail(
    (nodes, leader): (&mut Nodes, u64),
    failure: Failure,
    (history, after): (&History, usize),
) -> Option<Child> {
    let asked = async |count: usize| {
        // The clients run in this task, so it looks whenever one of them does, and by the timer.
        let look = || if history.requests() < count { Poll::Pending } else { Poll::Ready(()) };
        while tokio::time::timeout(LOOK, poll_fn(|_| look())).await.is_err() {}
    };
    asked(after).await;
    match failure {
        Failure::Lags => {
            let follower = *nodes.up.keys().find(|node| **node != leader).unwrap();
            while history.requests() < LAGS_UNTIL {
                nodes.up[&follower].signal("STOP");
                asked(history.requests() + STILL_FOR).await;
                nodes.up[&follower].signal("CONT");
                asked(history.requests() + ON_FOR).await;
            }
        }
        Failure::Killed => nodes.up.remove(&leader).unwrap().kill(),
        Failure::Frozen => nodes.up[&leader].signal("STOP"),
        Failure::HandsOver => return Some(nodes.begin(leader, &["leader", "transfer"])),
    }
    None
}

#[tokio::test(flavor = "multi_thread", worker_threads = 3)]
#[ignore = "ci: runs a cluster"]
async fn histories_of_three_nodes_whose_leader_fails_are_linearizable() {
    // Five have every kind of failure.
    let histories = from_environment("HOLDFAST_KILL_HISTORIES").unwrap_or_else(|| sized(5, 8));
    let seed = from_environment("HOLDFAST_HISTORY_SEED")
        .unwrap_or_else(|| holdfast_server::random::bits() as u64);
    let mut dice = StdRng::seed_from_u64(seed);
    let (mut nodes, hotel) = open(Nodes::new(3)).await;
    let clients = clients_of(&nodes);
    let (mut requests, mut unanswered, mut undecided) = (0, 0, 0);
    for number in 0..usize::try_from(histories).unwrap() {
        let failure = FAILURES[number % FAILURES.len()];
        let place = place(&hotel, number);
        let history = History::new(place.given);
        let shared = SharedCaller::new(clients.clone(), place, &history, Honesty::Honest);
        let (draws, after) = (dice.random::<u64>(), dice.random_range(2..12));
        let askers = (0..ASKERS).map(|asker| ask(&shared, draws.wrapping_add(asker)));
        let asked = futures_util::future::join_all(askers);
        let leader = nodes.leader().await;
        let fails = fail((&mut nodes, leader), failure, (&history, after));
        let (call, _) = tokio::join!(fails, asked);
        let text = || format!("seed {seed}, history {number}, {failure:?}: {}", history.text());
        match history.is_linearizable() {
            Some(found) => assert!(found, "{}", text()),
            None => undecided += 1,
        }
        requests += history.requests();
        unanswered += history.requests() - history.count(|_| true);
        match failure {
            Failure::Killed => nodes.start(leader),
            Failure::Frozen => nodes.up[&leader].signal("CONT"),
            Failure::Lags => {}
            Failure::HandsOver => assert!(call.unwrap().wait().unwrap().success()),
        }
        nodes.all_ready().await;
        nodes.digests_agree().await;
        if number == 0 {
            a_lie_is_seen(&history);
        }
    }
    say(&format!(
        "linearizable with failures: {histories} histories, {requests} requests, {unanswered} without \
         an answer, {undecided} histories too long to decide, HOLDFAST_HISTORY_SEED={seed}"
    ));
    assert!(undecided * 4 <= histories, "{undecided} of {histories} were not decided");
}

/// The same history with one impossible answer added must not be linearizable.
fn a_lie_is_seen(history: &History) {
    let liar = history.asker();
    history.asks(liar, Op::Look(0));
    history.hears(liar, Ret::Left(i32::try_from(GIVEN).unwrap() + 1));
    assert_ne!(history.is_linearizable(), Some(true), "a lie fits: {}", history.text());
}

/// A node that is cut off has only old state. The checker must catch a client that takes it for the
/// current state, and a linearizable read must get no answer there.
#[tokio::test(flavor = "multi_thread", worker_threads = 3)]
#[ignore = "ci: runs a cluster"]
async fn plain_reads_from_a_node_that_is_cut_off_are_not_linearizable() {
    let (nodes, ways) = Nodes::behind_relays(3);
    let relays = Relays::start(&ways).await;
    let (nodes, hotel) = open(nodes).await;
    let clients = clients_of(&nodes);
    let cut = nodes.follower().await;
    for other in (1..=3).filter(|other| *other != cut) {
        relays.cut(cut, other);
        relays.cut(other, cut);
    }
    let at = |node: u64| vec![clients[usize::try_from(node - 1).unwrap()].clone()];
    let leader = nodes.leader().await;
    for (honesty, elsewhere, fits) in
        [(Honesty::ReadsWhatIsThere, cut, false), (Honesty::Honest, leader, true)]
    {
        let history = History::new(i32::try_from(GIVEN).unwrap());
        let number = usize::from(fits);
        let writes =
            SharedCaller::new(at(leader), place(&hotel, number), &history, Honesty::Honest);
        let reads = SharedCaller::new(at(elsewhere), place(&hotel, number), &history, honesty);
        let asker = history.asker();
        let asker = writes.hold(asker, (0, 1), super::api::Fate::Answered).await;
        reads.look(asker, 0).await;
        assert_eq!(history.is_linearizable(), Some(fits), "{}", history.text());
    }
    let request = holdfast_server::client::Request::get("/v1/hotels/none/inventory")
        .header(http::HeaderName::from_static("engine-read"), "linearizable");
    let refused = at(cut)[0].send(&request).await;
    assert!(refused.is_err() || refused.is_ok_and(|reply| reply.status == 503));
}
