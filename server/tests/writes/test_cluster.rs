//! One node or three in this process, each with its HTTP API and with a gate before its state.
//!
//! Owns how they are started, stopped and restarted. The three share one set of secrets, as the
//! nodes of a cluster do.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::command::Genesis;
use holdfast_engine::command::genesis::Quota;
use holdfast_engine::limits::HORIZON_NIGHTS_DEFAULT;
use holdfast_engine::{Command, Feature, Verb};
use holdfast_marketplace::audit::{Audit, Options as AuditOptions};
use holdfast_marketplace::jobs::{Job, Runner};
use holdfast_replication::{Cluster, DrivenTime, Node, Options, Timers};
use holdfast_server::App;
use holdfast_server::auth::Role;
use holdfast_server::client::{Client, Limits, Reply, Request};
use holdfast_server::config::Config;
use holdfast_server::data_dir::DataDir;
use holdfast_server::http::listen::Listener;
use holdfast_server::state::AppState;
use holdfast_testkit::nodes::{ELECTION_TIMEOUT, free_ports};
use tempfile::TempDir;

use crate::writes::described;
use crate::writes::gate::Gate;

/// 2027-01-10, ten in the morning in Bangkok.
pub const NOW_MS: u64 = 1_799_550_000_000;

/// Role and subject of the principal who sends a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Who(pub Role, pub String);

pub struct TestCluster {
    dirs: BTreeMap<u64, (TempDir, DataDir)>,
    /// Empty for a standalone node.
    voters: BTreeMap<u64, String>,
    /// The clock of a standalone node.
    pub time: Option<Arc<DrivenTime>>,
    pub nodes: BTreeMap<u64, Running>,
}

pub struct Running {
    pub state: AppState,
    pub gate: Gate,
    client: Client,
    runner: Runner,
}

fn free_addresses(count: u64) -> BTreeMap<u64, String> {
    (1..=count).map(|id| (id, free_ports(1)[0].to_string())).collect()
}

impl TestCluster {
    /// A standalone node with a clock that moves only when a test moves it.
    pub async fn alone() -> Self {
        Self::begin(1, Some(Arc::new(DrivenTime::new(NOW_MS)))).await
    }

    pub async fn three() -> Self {
        Self::begin(3, None).await
    }

    async fn begin(count: u64, time: Option<Arc<DrivenTime>>) -> Self {
        let dir = || {
            let dir = tempfile::tempdir().unwrap();
            let data = DataDir::open(dir.path()).unwrap();
            (dir, data)
        };
        let dirs = (1..=count).map(|id| (id, dir())).collect();
        let voters = if count == 1 { BTreeMap::new() } else { free_addresses(count) };
        let mut app = Self { dirs, voters, time, nodes: BTreeMap::new() };
        for id in 1..=count {
            app.start(id).await;
        }
        app.make_rules().await;
        for node in app.nodes.values() {
            node.state.node().freshness().caught_up().await;
            assert!(node.state.node().freshness().wait_applied(1, Duration::from_secs(60)).await);
        }
        app
    }

    pub async fn start(&mut self, id: u64) {
        let (gate, (_, data)) = (Gate::default(), &self.dirs[&id]);
        let cluster = self.voters.get(&id).map(|address| Cluster {
            id: 7,
            disk: u128::from(id) << 64,
            listen: address.parse().unwrap(),
            tls: None,
            voters: self.voters.clone(),
        });
        let mut options = Options {
            node: id,
            cluster,
            follower: Some(gate.follower()),
            disk_reserve: 0,
            timers: Timers { election_timeout: ELECTION_TIMEOUT, ..Timers::default() },
            ..Options::alone(data.log_dir())
        };
        if let Some(time) = &self.time {
            options.time = time.clone();
        }
        let node = Node::open(options).await.unwrap();
        let (_, first) = &self.dirs[&1];
        let secrets = first.secrets();
        let audit = Audit::open(&node, &AuditOptions::in_dir(data.log_dir())).unwrap();
        let app = App::new(
            node,
            &secrets.deployment_key,
            Config::default().payments.for_demo().unwrap().open(),
        );
        let config = Config { data_dir: data.root().to_owned(), ..Config::default() };
        let state =
            holdfast_server::serve::services::app_state(app, audit, &config, first).unwrap();
        let any = SocketAddr::from(([127, 0, 0, 1], 0));
        let listener = Listener::bind(any, 1_000).await.unwrap();
        let url = format!("http://{}", listener.address());
        let client = described::client(&url, Limits::default());
        let mut runner = Runner::new(state.node().clone());
        runner.spawn(state.imports.clone().files_job());
        runner.spawn(state.imports.clone().runner_job());
        let routes = holdfast_api::router(state.clone());
        runner.spawn(Job::graceful("listener", listener.run(routes, runner.stopping())));
        self.nodes.insert(id, Running { state, gate, client, runner });
    }

    async fn make_rules(&self) {
        let genesis = Genesis { horizon_nights: HORIZON_NIGHTS_DEFAULT, quota: Quota::default() };
        let node = self.nodes[&1].state.node();
        while node.reader().settings().is_none() {
            // There may be no leader yet.
            let _ = node.submit(Command::plain(Verb::Genesis(genesis)), None).await;
        }
        while !node.reader().has(Feature::WhoPays) {
            for running in self.nodes.values() {
                running.state.node().raise_versions().await;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Stops a node in order, but without transferring leadership.
    pub async fn stop(&mut self, id: u64) {
        let mut node = self.nodes.remove(&id).unwrap();
        assert!(node.runner.stop().await);
        node.state.node().shutdown().await;
    }

    /// Stops all nodes. The directories of a test that panics before are kept, because the nodes
    /// still write to them.
    pub async fn close(mut self) {
        for id in self.nodes.keys().copied().collect::<Vec<_>>() {
            self.stop(id).await;
        }
        self.dirs.clear();
    }

    pub fn leader(&self) -> u64 {
        let mut leads = self.nodes.iter().filter(|(_, node)| node.state.node().leads());
        *leads.next().unwrap().0
    }

    /// A node that does not lead.
    pub fn follower(&self) -> u64 {
        let mut follows = self.nodes.iter().filter(|(_, node)| !node.state.node().leads());
        *follows.next().unwrap().0
    }

    /// Sends a request to one node, without a position that the sender has seen.
    pub async fn send(&self, node: u64, who: &Who, request: &Request) -> Reply {
        // A signed-in user or a visitor goes by their access token.
        if who.1.starts_with("eyJ") || who.1.starts_with("hfg_") {
            return self.send_with(node, Some(&who.1), request).await;
        }
        let token = self.nodes[&node].state.accounts.keys().mint(who.0, &who.1, 3_600).unwrap();
        self.send_with(node, Some(&token), request).await
    }

    /// The same with any token, or without one.
    pub async fn send_with(&self, node: u64, token: Option<&str>, request: &Request) -> Reply {
        let client = &self.nodes[&node].client;
        match token {
            Some(token) => client.with_token(token).unwrap().send(request).await.unwrap(),
            None => client.send(request).await.unwrap(),
        }
    }
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        for (_, (dir, _)) in std::mem::take(&mut self.dirs) {
            let _ = dir.keep();
        }
    }
}
