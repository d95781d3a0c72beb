//! Real nodes of one cluster on loopback, each a process, with certificates from the binary itself.
//!
//! Owns their files and ports. Nothing here sleeps for synchronisation: it polls for a state until
//! a deadline.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::time::Duration;

use holdfast_client::{Client, Limits, Request};
use holdfast_marketplace::clock;
pub use holdfast_postgres::ports::free_ports;
use serde_json::Value;

use crate::described;
use crate::server::{Ended, LOAD, Server, binary};

/// Longer than the default, because tests share the machine with other work.
pub const ELECTION_TIMEOUT: Duration = Duration::from_millis(600);
/// How long to wait for a state before the test fails.
const PATIENCE: Duration = Duration::from_secs(60);
/// The polling interval.
const LOOK: Duration = Duration::from_millis(20);
/// The longest one, after a look that was costly itself, as one that starts processes is.
const LOOK_MAX: Duration = Duration::from_millis(100);

pub struct Nodes {
    dir: tempfile::TempDir,
    pub up: BTreeMap<u64, Server>,
    /// Environment variables of a node's process.
    pub environment: BTreeMap<u64, Vec<(String, String)>>,
    /// A node's addresses; the same at every start.
    public_addresses: BTreeMap<u64, SocketAddr>,
    /// The operations listener of a node, if it must be the same at every start.
    pub ops: BTreeMap<u64, SocketAddr>,
    /// The network namespace of a node, if it has one.
    spaces: BTreeMap<u64, String>,
    /// The program of a node, if it is not the one under test.
    pub programs: BTreeMap<u64, PathBuf>,
    /// Whether a node runs, or has run, a release whose replies lack the fields added since.
    pub has_older_build: bool,
}

impl Nodes {
    /// Creates the files of a cluster of `voters` nodes, without starting them.
    pub fn new(voters: usize) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let addresses: Vec<String> = free_ports(voters).iter().map(ToString::to_string).collect();
        if voters > 0 {
            let made = admin(&["cluster", "new", "--nodes", &addresses.join(",")], &dir);
            assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        }
        let public_addresses = (1..).zip(free_ports(voters)).collect();
        let (up, environment, ops, spaces, programs) = Default::default();
        Self {
            dir,
            up,
            environment,
            public_addresses,
            ops,
            spaces,
            programs,
            has_older_build: false,
        }
    }

    /// Creates the files of a cluster whose nodes each run in a namespace with their own address.
    pub fn in_spaces(spaces: &[(String, IpAddr)]) -> Self {
        let mut nodes = Self::new(0);
        let addresses: Vec<String> = spaces.iter().map(|(_, at)| format!("{at}:7400")).collect();
        let made = admin(&["cluster", "new", "--nodes", &addresses.join(",")], &nodes.dir);
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        for (node, (name, at)) in (1..).zip(spaces) {
            nodes.public_addresses.insert(node, SocketAddr::new(*at, 8080));
            nodes.spaces.insert(node, name.clone());
        }
        nodes
    }

    /// Creates the files of a node that joins later; returns its address for other nodes.
    pub fn extend(&mut self, node: u64) -> String {
        let address = free_ports(1)[0].to_string();
        self.public_addresses.insert(node, free_ports(1)[0]);
        let id = node.to_string();
        let at = address.as_str();
        let made = admin(&["cluster", "extend", "--node", &id, "--address", at], &self.dir);
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        address
    }

    pub fn file(&self, node: u64) -> PathBuf {
        self.dir.path().join(format!("node-{node}.toml"))
    }

    pub fn data(&self, node: u64) -> PathBuf {
        self.dir.path().join(format!("node-{node}"))
    }

    /// Starts a node; it answers operators when this returns.
    pub fn start(&mut self, node: u64) {
        let server = self.try_start(node).unwrap_or_else(|ended| panic!("{}", ended.said));
        self.up.insert(node, server);
    }

    pub fn try_start(&self, node: u64) -> Result<Server, Ended> {
        self.spawn(node).serving()
    }

    /// Starts a node without waiting for it: with autopilot, it may need other nodes to start.
    pub fn spawn(&self, node: u64) -> Server {
        self.bear_load(node);
        let program = self.programs.get(&node).map_or(binary(), PathBuf::as_path);
        let mut command = match self.spaces.get(&node) {
            None => Command::new(program),
            Some(space) => {
                let mut command = Command::new("ip");
                command.args(["netns", "exec", space]).arg(program);
                command
            }
        };
        let public = self.public_addresses[&node];
        let ops = self.ops.get(&node).unwrap_or(&SocketAddr::new(public.ip(), 0)).to_string();
        command.args(["serve", "--http", &public.to_string(), "--ops", &ops, "--config"]);
        command.arg(self.file(node));
        if self.takes_election_timeout(node) {
            let millis = ELECTION_TIMEOUT.as_millis().to_string();
            command.env("HOLDFAST_CLUSTER_ELECTION_TIMEOUT_MS", millis);
        }
        command.envs(self.environment.get(&node).into_iter().flatten().cloned());
        Server::spawn(command, &self.data(node))
    }

    /// A test may have chosen its own timeout, and a released program refuses the setting.
    fn takes_election_timeout(&self, node: u64) -> bool {
        let text = std::fs::read_to_string(self.file(node)).unwrap();
        let is_unset = text.contains("[cluster]") && !text.contains("election_timeout_ms");
        is_unset && !self.programs.contains_key(&node)
    }

    /// Raises the limits, because a few test clients send more than as many people would.
    fn bear_load(&self, node: u64) {
        let text = std::fs::read_to_string(self.file(node)).unwrap_or_default();
        if !text.contains("[limits]") {
            std::fs::write(self.file(node), format!("{text}\n{LOAD}")).unwrap();
        }
    }

    /// The URL of a node, whether it runs or not.
    pub fn url(&self, node: u64) -> String {
        format!("http://{}", self.public_addresses[&node])
    }

    /// Creates the files of a cluster whose nodes are connected through `relays`, and returns each
    /// node's relay and own address. Without certificates, because a relay reads which node
    /// connects.
    pub fn behind_relays(voters: usize) -> (Self, Vec<(u64, SocketAddr, SocketAddr)>) {
        let nodes = Self::new(voters);
        let mut ways = Vec::new();
        for (node, listens) in (1..).zip(free_ports(voters)) {
            let text = std::fs::read_to_string(nodes.file(node)).unwrap();
            let at = text.find("listen = \"").unwrap() + "listen = \"".len();
            let end = at + text[at..].find('"').unwrap();
            ways.push((node, text[at..end].parse().unwrap(), listens));
            let tls = text.find("[cluster.tls]").unwrap();
            let voters = text.find("[cluster.voters]").unwrap();
            let plain = format!("{}{listens}{}{}", &text[..at], &text[end..tls], &text[voters..]);
            std::fs::write(nodes.file(node), plain).unwrap();
        }
        (nodes, ways)
    }

    /// Appends to the configuration file of every existing node.
    pub fn configure(&self, text: &str) {
        for node in self.public_addresses.keys() {
            let had = std::fs::read_to_string(self.file(*node)).unwrap();
            std::fs::write(self.file(*node), format!("{had}\n{text}")).unwrap();
        }
    }

    pub fn client(&self, node: u64, role: &str) -> Client {
        self.client_as(node, role, role)
    }

    /// One of several clients with the same role.
    pub fn client_as(&self, node: u64, role: &str, name: &str) -> Client {
        let limits = Limits { patience: Duration::from_secs(60), ..Limits::default() };
        self.anonymous(node, limits).with_token(&self.up[&node].token(role, name)).unwrap()
    }

    /// A client without a token. Its replies are checked against this build's description, unless
    /// an older build may give them.
    pub fn anonymous(&self, node: u64, limits: Limits) -> Client {
        if self.has_older_build {
            described::unchecked_client(&self.url(node), limits)
        } else {
            described::client(&self.url(node), limits)
        }
    }

    /// The status and text of a node's `/readyz`.
    pub async fn readyz(&self, node: u64) -> (u16, String) {
        self.try_readyz(node).await.unwrap()
    }

    /// `None` while the node restarts.
    pub async fn try_readyz(&self, node: u64) -> Option<(u16, String)> {
        let text = std::fs::read_to_string(self.data(node).join("addresses.json")).ok()?;
        let addresses: Value = serde_json::from_str(&text).unwrap();
        let url = format!("http://{}", addresses["ops"].as_str().unwrap());
        let client = described::client(&url, Limits::default());
        let reply = client.send(&Request::get("/readyz")).await.ok()?;
        Some((reply.status, String::from_utf8_lossy(&reply.body).trim().to_owned()))
    }

    pub async fn ready(&self, node: u64) {
        let serving = Some((200, "serving".to_owned()));
        until("a node is ready", async || self.try_readyz(node).await == serving).await;
    }

    pub async fn all_ready(&self) {
        for node in self.up.keys() {
            self.ready(*node).await;
        }
    }

    /// Runs an admin command on a node; returns its JSON, or its error.
    pub fn call(&self, node: u64, words: &[&str]) -> Result<Value, String> {
        answer(self.ask(node, words))
    }

    fn ask(&self, node: u64, words: &[&str]) -> Child {
        let mut command = Command::new(binary());
        command.arg("admin").args(words).args(["--json", "--data-dir"]).arg(self.data(node));
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    /// Starts an admin command on a node without waiting for its end.
    pub fn begin(&self, node: u64, words: &[&str]) -> Child {
        let mut command = Command::new(binary());
        command.arg("admin").args(words).arg("--data-dir").arg(self.data(node));
        command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap()
    }

    /// Repeats an admin command until it succeeds, because the leader may not know enough about the
    /// other nodes yet.
    pub async fn call_until_done(&self, node: u64, words: &[&str]) {
        let mut may_be_done = false;
        until("an operator's call is taken", async || match self.call(node, words) {
            Ok(_) => true,
            // An earlier attempt took effect, although its answer did not say so.
            Err(why) if may_be_done && why.contains("already") => true,
            // There was an election in between, and another node leads.
            Err(why) => {
                let passes = ["behind", "answer", "no_leader", "faster"];
                assert!(passes.iter().any(|word| why.contains(word)), "{words:?}: {why}");
                may_be_done = true;
                false
            }
        })
        .await;
    }

    /// The leader, according to a running node.
    pub async fn leader(&self) -> u64 {
        let mut found = 0;
        until("a node leads", async || {
            let leads = |node: &u64| {
                let status = self.call(*node, &["status"]).ok()?;
                (status["role"] == "leader" && status["stuck"].is_null()).then_some(*node)
            };
            found = self.up.keys().find_map(leads).unwrap_or(0);
            found != 0
        })
        .await;
        found
    }

    /// The leader according to `node`; `None` if it knows none.
    pub fn leader_of(&self, node: u64) -> Option<u64> {
        self.call(node, &["status"]).ok()?["leader"].as_u64()
    }

    pub async fn follower(&self) -> u64 {
        let leader = self.leader().await;
        *self.up.keys().find(|node| **node != leader).unwrap()
    }

    /// Checks that all running nodes have the same digest at the same index.
    pub async fn digests_agree(&self) {
        until("all nodes are at one index", async || {
            // All at once: on a busy machine, asking in turn takes longer than a tick of the log.
            let asked: Vec<Child> =
                self.up.keys().map(|node| self.ask(*node, &["digest"])).collect();
            let digests: Vec<Value> = asked.into_iter().map(|it| answer(it).unwrap()).collect();
            if digests.iter().any(|digest| digest["index"] != digests[0]["index"]) {
                return false;
            }
            assert!(digests.iter().all(|digest| *digest == digests[0]), "{digests:?}");
            true
        })
        .await;
    }
}

fn answer(command: Child) -> Result<Value, String> {
    let done = command.wait_with_output().unwrap();
    match done.status.success() {
        true => Ok(serde_json::from_slice(&done.stdout).unwrap()),
        false => Err(String::from_utf8_lossy(&done.stderr).into_owned()),
    }
}

/// Polls until `state` holds.
pub async fn until(what: &str, mut state: impl AsyncFnMut() -> bool) {
    let give_up = clock::instant() + PATIENCE;
    loop {
        let began = clock::instant();
        if state().await {
            return;
        }
        let now = clock::instant();
        assert!(now < give_up, "never: {what}");
        tokio::time::sleep(now.duration_since(began).clamp(LOOK, LOOK_MAX)).await;
    }
}

fn admin(words: &[&str], dir: &tempfile::TempDir) -> Output {
    let mut command = Command::new(binary());
    command.arg("admin").args(words).arg("--dir").arg(dir.path()).output().unwrap()
}
