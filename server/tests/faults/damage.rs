//! Flips, cuts and deletes every kind of file of a cluster with autopilot, while guests book.
//!
//! The full form does each of the three to each kind, on the leader and on a follower, running and stopped. The
//! short form has three rounds, which `HOLDFAST_DAMAGE_SEED` chooses, and harms each kind in one of them.

mod kinds;

use std::collections::BTreeMap;
use std::fs;

use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::server::Server;
use holdfast_testkit::soak::sized;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use self::kinds::{COPIED, Harm, OF_DATABASES, OWN, files_of};
use super::orders::Orders;
use super::snapshots::PURGE_AT_ONCE;
use super::trial::{Trial, alone, say};
use crate::api::photos::files::jpeg;
use crate::api::photos::{upload, url_of};
use crate::cluster::autopilot::{start_seeds, with_seeds};

#[derive(Debug, Clone, Copy)]
struct Round {
    harm: Harm,
    on_leader: bool,
    is_stopped: bool,
}

struct Soak {
    trial: Trial,
    /// Paths whose answers never change, with those answers.
    settled: Vec<(String, Vec<u8>)>,
    /// Made beforehand, because a token needs the intact keys.
    readers: BTreeMap<u64, Client>,
    rng: StdRng,
    _orders: Orders,
}

impl Soak {
    /// Begins ten days ago, so that a booking is archived by now.
    async fn begin(seed: u64) -> Self {
        let mut nodes = Nodes::new(3);
        nodes.configure(&format!("{PURGE_AT_ONCE}[archive]\nafter_days = 3\n"));
        with_seeds(&nodes, &[1, 2, 3]);
        let orders = Orders::load(&mut nodes, 3);
        for (node, environment) in &mut nodes.environment {
            environment.push(("HOLDFAST_TEST_FILES".into(), "small".into()));
            orders.wall_clock_ms(*node, -10 * 86_400_000);
        }
        start_seeds(&mut nodes).await;
        let partner = nodes.client_as(1, "partner", "earlier");
        let hotel = Hotel::open(&partner, &nodes.client_as(1, "admin", "earlier"), &[10], 5).await;
        let booking = hotel.book(&partner, "old", 0).await;
        (1..=3).for_each(|node| orders.mend(node));
        nodes.call_until_done(nodes.leader().await, &["leader", "transfer"]).await;
        let listed = format!("/v1/hotels/{}/bookings", hotel.id);
        until("the booking is archived", async || {
            partner.get(&listed).await.unwrap().json::<Value>().unwrap()["items"] == json!([])
        })
        .await;
        let photo = upload(&partner, &hotel.id, &jpeg(40, 30), json!({})).await;
        let rows = format!(
            "room_type,from,to,allotment\n{0},{1},{1},1\nnone,{1},{1},1\n",
            hotel.room_types[0].id,
            hotel.night(20)
        );
        let import = Request::post(format!("/v1/hotels/{}/inventory/import", hotel.id))
            .key("file")
            .bytes("text/csv", rows);
        assert_eq!(partner.send(&import).await.unwrap().status, 202);
        let picture = url_of(&photo).trim_start_matches(&nodes.url(1)).to_owned();
        let first: Value = partner.get("/v1/events?limit=1").await.unwrap().json().unwrap();
        let events = format!("/v1/events?limit=2&after={}", first["next_after"].as_str().unwrap());
        let mut settled = Vec::new();
        let oldest_events = "/v1/events?limit=3".to_owned();
        for path in [format!("/v1/bookings/{booking}"), picture, events, oldest_events] {
            let reply = partner.get(&path).await.unwrap();
            assert_eq!(reply.status, 200, "{path}");
            settled.push((path, reply.body.to_vec()));
        }
        let readers =
            [1, 2, 3].map(|node| (node, nodes.client_as(node, "partner", "earlier"))).into();
        let mut trial = Trial::of_running(nodes).await;
        trial.open().await;
        let mut soak =
            Self { trial, settled, readers, rng: StdRng::seed_from_u64(seed), _orders: orders };
        for node in 1..=3 {
            soak.fill(node).await;
        }
        soak
    }

    /// Gives a node every kind of file. A stop writes the audit trail and the databases' tables.
    async fn fill(&mut self, node: u64) {
        let Trial { nodes, ledger, .. } = &mut self.trial;
        let data = nodes.data(node);
        until("guests have filled files", async || {
            ledger.beat.some(20).await;
            nodes.call(node, &["snapshot"]).unwrap();
            [("hfsnap", 2), ("hffeed", 1), ("hfcold", 1)]
                .iter()
                .all(|(kind, least)| files_of(&data, kind).len() >= *least)
        })
        .await;
        if ["hfaudit", "archive/sst", "raft-log/sst"]
            .iter()
            .any(|kind| files_of(&data, kind).is_empty())
        {
            assert_eq!(nodes.up.remove(&node).unwrap().stop(), Some(0));
            nodes.start(node);
            nodes.ready(node).await;
        }
    }

    async fn round(&mut self, round: Round, kinds: &[&str]) {
        let nodes = &mut self.trial.nodes;
        let node = if round.on_leader { nodes.leader().await } else { nodes.follower().await };
        say(&format!("{round:?} at {node}: {kinds:?}"));
        let id = nodes.call(node, &["status"]).unwrap()["node"].take();
        if round.is_stopped {
            nodes.up.remove(&node).unwrap().kill();
        }
        let mut originals = Vec::new();
        for kind in kinds {
            let files = files_of(&nodes.data(node), kind);
            assert!(!files.is_empty(), "there is no {kind}");
            for path in files {
                let before = round.harm.strike(&path, &mut self.rng);
                if ["hfseg", "hfcold", "photo", "key", "identity"].contains(kind) {
                    originals.push((path, before));
                }
            }
        }
        self.heal(node).await;
        // Some files are read only by a start.
        self.trial.nodes.up.remove(&node).unwrap().kill();
        self.heal(node).await;
        for (path, before) in originals {
            assert!(fs::read(&path).ok() == before, "{} differs", path.display());
        }
        if !kinds.iter().any(|kind| kind.starts_with("raft-log")) {
            assert_eq!(self.trial.nodes.call(node, &["status"]).unwrap()["node"], id);
        }
        assert!(self.has_settled_answers(node).await);
        self.fill(node).await;
    }

    /// A node may fail to answer, but must not answer wrongly.
    async fn has_settled_answers(&self, node: u64) -> bool {
        let mut has_all = true;
        for (path, body) in &self.settled {
            match self.readers[&node].get(path).await {
                Ok(reply) if reply.status < 500 => assert_eq!(reply.body, *body, "{path}"),
                _ => has_all = false,
            }
        }
        has_all
    }

    /// Does only what a service manager does, and brings the next scrub forward.
    async fn heal(&mut self, node: u64) {
        until("the node has healed", async || {
            let nodes = &mut self.trial.nodes;
            if !nodes.up.get_mut(&node).is_some_and(Server::runs) {
                nodes.start(node);
            }
            if nodes.try_readyz(node).await.is_none_or(|(status, _)| status != 200) {
                return false;
            }
            self.has_settled_answers(node).await;
            let nodes = &self.trial.nodes;
            nodes.call(node, &["scrub"]).is_ok_and(|scrubbed| scrubbed["repaired"] == json!([]))
                && nodes.call(node, &["audit", "--limit", "1"]).is_ok()
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn every_kind_of_file_heals_without_a_person_while_guests_book() {
    let _alone = alone().await;
    let seed = std::env::var("HOLDFAST_DAMAGE_SEED").map_or(1, |text| text.parse().unwrap());
    let mut rounds = Vec::new();
    for harm in [Harm::Flip, Harm::Cut, Harm::Delete] {
        for on_leader in [true, false] {
            rounds.extend([true, false].map(|is_stopped| Round { harm, on_leader, is_stopped }));
        }
    }
    rounds.shuffle(&mut StdRng::seed_from_u64(seed));
    let (of_archive, of_log) = OF_DATABASES.split_at(4);
    if sized(false, true) {
        for (round, seed) in rounds.into_iter().zip(seed..) {
            // The ledger knows no expiry, so no trial may last as long as a hold.
            let mut soak = Soak::begin(seed).await;
            soak.round(round, &[&COPIED[..], if round.is_stopped { &[] } else { &OWN }].concat())
                .await;
            for kind in OF_DATABASES {
                soak.round(round, &[kind]).await;
            }
            soak.trial.close().await;
        }
    } else {
        let mut soak = Soak::begin(seed).await;
        soak.round(Round { is_stopped: false, ..rounds[0] }, &[&COPIED[..], &OWN].concat()).await;
        soak.round(Round { is_stopped: true, ..rounds[1] }, &[&COPIED, of_archive].concat()).await;
        soak.round(rounds[2], of_log).await;
        soak.trial.close().await;
    }
}
