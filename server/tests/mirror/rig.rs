//! A node in this process with a clock of its own, random traffic, and its mirror.

use std::path::Path;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use holdfast_engine::Command;
use holdfast_marketplace::audit::view::DoorNames;
use holdfast_mirror::settings::File;
use holdfast_mirror::{Mirror, Verified};
use holdfast_replication::feed::{Change, Position};
use holdfast_replication::{DrivenTime, Node, Options};
use holdfast_testkit::nodes::until;
use holdfast_testkit::postgres::Postgres;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tokio::task::JoinSet;

use crate::world::START;
use crate::world::traffic::{Dice, Step, Traffic};

static DOORS: LazyLock<DoorNames> = LazyLock::new(DoorNames::new);

/// Ends the connections of all nodes.
pub const DISCONNECT: &str =
    "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'holdfast'";

pub struct Rig {
    running: JoinSet<()>,
    pub mirror: Arc<Mirror>,
    pub node: Node,
    pub postgres: Postgres,
    pub time: Arc<DrivenTime>,
    pub traffic: Traffic,
    random: StdRng,
    pub dir: tempfile::TempDir,
}

impl Rig {
    /// With hotels, some traffic, and a mirror that has all of it.
    pub async fn start(seed: u64) -> Self {
        let mut rig = Self::empty(seed).await;
        rig.found().await;
        rig.resume();
        rig.sees("SELECT schema_version > 0 FROM mirror_position").await;
        rig.traffic_at_once(500).await;
        rig.is_equal().await;
        rig
    }

    /// With an empty log, which stays at the first rules, and a mirror that does not run yet.
    pub async fn empty(seed: u64) -> Self {
        let (dir, postgres) = (tempfile::tempdir().unwrap(), Postgres::start());
        let time = Arc::new(DrivenTime::new(START.0));
        let node = open(&dir.path().join("node"), &time).await;
        let mirror = mirror(&node, &postgres, section(&postgres.url()), "ours");
        let (traffic, random) = (Traffic::default(), StdRng::seed_from_u64(seed));
        Self { running: JoinSet::new(), mirror, node, postgres, time, traffic, random, dir }
    }

    /// Adds the hotels, and puts the newest rules in force.
    pub async fn found(&mut self) {
        let founding = self.traffic.founding();
        self.send(founding).await;
        self.node.raise_versions().await;
    }

    pub async fn pause(&mut self) {
        self.running.shutdown().await;
    }

    pub fn resume(&mut self) {
        self.resume_as("ours");
    }

    pub fn resume_as(&mut self, cluster_id: &str) {
        self.run(section(&self.postgres.url()), cluster_id);
    }

    pub fn resume_with(&mut self, section: File) {
        self.run(section, "ours");
    }

    /// One that does not run, for its status.
    pub fn observer(&self, section: File) -> Arc<Mirror> {
        mirror(&self.node, &self.postgres, section, "ours")
    }

    fn run(&mut self, section: File, cluster_id: &str) {
        self.mirror = mirror(&self.node, &self.postgres, section, cluster_id);
        let mirror = self.mirror.clone();
        self.running.spawn(mirror.run());
    }

    /// Stops mirror and node, runs a shell command beside the directory `node`, and starts the node.
    pub async fn restart_after(&mut self, script: &str) {
        self.pause().await;
        self.node.shutdown().await;
        let mut shell = std::process::Command::new("sh");
        assert!(shell.args(["-ec", script]).current_dir(&self.dir).status().unwrap().success());
        self.time.advance(Duration::from_secs(1));
        self.node = open(&self.dir.path().join("node"), &self.time).await;
    }

    pub async fn send(&self, commands: Vec<Command>) {
        if !commands.is_empty() {
            self.node.submit_many(commands).await.unwrap().await.unwrap();
        }
    }

    /// Random commands of all kinds, while time passes. Every one is answered.
    pub async fn traffic(&mut self, steps: usize) {
        self.steps(steps, true).await;
    }

    /// The same while the clock stands still.
    pub async fn traffic_at_once(&mut self, steps: usize) {
        self.steps(steps, false).await;
    }

    async fn steps(&mut self, steps: usize, time_passes: bool) {
        for _ in 0..steps {
            let mut dice = Dice::new((0..Dice::ROLLS).map(|_| self.random.random()).collect());
            match self.traffic.step(&mut dice, self.node.reader(), self.node.now_ms()) {
                Step::Send(command) => self.send(vec![*command]).await,
                Step::Pass(ms) if time_passes => self.time.advance(Duration::from_millis(ms)),
                _ => {}
            }
        }
    }

    pub fn sql(&self, sql: &str) -> String {
        self.postgres.psql(sql)
    }

    /// Waits until a query says true.
    pub async fn sees(&self, query: &str) {
        until(query, async || self.postgres.try_psql(query).as_deref() == Ok("t")).await;
    }

    pub async fn fails_with(&self, words: &str) {
        let error = async || self.mirror.status().await.unwrap().error.unwrap_or_default();
        until(words, async || error().await.contains(words)).await;
    }

    pub fn changes_after(&self, mut after: Position) -> Vec<Change> {
        let (feed, mut all) = (self.node.change_feed(), Vec::new());
        feed.flush().unwrap();
        loop {
            let block = feed.after_blocking(after).unwrap();
            all.extend(block.iter().map(|raw| raw.unwrap().change().unwrap()));
            after = block.next_after;
            if block.is_newest {
                return all;
            }
        }
    }

    /// Repeats if the node's own ticks have changed something meanwhile.
    pub async fn verified(&self) -> Verified {
        loop {
            match self.mirror.verify().await {
                Err(holdfast_mirror::Error::Retired) => {}
                Ok(it) if it.tables.iter().any(|table| table.skipped > 0) => {}
                verified => return verified.unwrap(),
            }
        }
    }

    pub async fn has_equal_state(&self) {
        let verified = self.verified().await;
        assert!(verified.ok, "{:#?}", verified.differences);
    }

    /// Every row is the engine's, and every change is in the audit log once.
    pub async fn is_equal(&self) {
        let mut changes = self.changes_after(Position::START);
        changes.retain(|change| !change.what.kind().is_bookkeeping());
        self.has_equal_state().await;
        let all: Vec<_> = changes.iter().map(|it| it.position.to_string()).collect();
        let last = all.last().unwrap();
        let written = self
            .sql(&format!("SELECT position FROM audit_log WHERE position <= '{last}' ORDER BY 1"));
        assert_eq!(written, all.join("\n"));
    }

    /// The reasons of the resynchronisations in the audit log.
    pub async fn resyncs(&self) -> String {
        let newest =
            self.changes_after(self.node.change_feed().before_newest(1)).pop().unwrap().position;
        self.sees(&format!("SELECT position >= '{newest}' FROM mirror_position")).await;
        self.sql(
            "SELECT string_agg(details->>'action', ' ' ORDER BY at, position) FROM audit_log
             WHERE type = 'mirror.resynchronised'",
        )
    }

    /// Runs PL/pgSQL in each transaction that has written its rows, while the table `gate` has one.
    pub fn before_commit(&self, statement: &str) {
        self.sql(&format!(
            "CREATE TABLE IF NOT EXISTS gate (); GRANT ALL ON gate TO holdfast;
             CREATE OR REPLACE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                 WHILE EXISTS (TABLE gate) LOOP {statement}; END LOOP; RETURN new; END $$;
             CREATE OR REPLACE TRIGGER gate BEFORE UPDATE ON mirror_position FOR EACH ROW
                 WHEN ((old.position, old.resyncs_done) <> (new.position, new.resyncs_done))
                 EXECUTE FUNCTION gate();
             INSERT INTO gate DEFAULT VALUES"
        ));
    }

    pub fn stall(&self) {
        self.before_commit("PERFORM pg_sleep(0.05)");
    }

    pub async fn is_stalled(&self) {
        self.sees("SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'PgSleep'").await;
    }

    pub fn open_gate(&self) {
        self.sql("DELETE FROM gate");
    }

    pub async fn stop(mut self) {
        self.pause().await;
        self.node.shutdown().await;
    }
}

async fn open(dir: &Path, time: &Arc<DrivenTime>) -> Node {
    let feed_bytes_max = Some(1 << 20);
    let options = Options {
        time: time.clone(),
        archive_days: 3,
        feed_bytes_max,
        accept_clock: true,
        ..Options::alone(dir)
    };
    Node::open(options).await.unwrap()
}

pub fn section(url: &str) -> File {
    File { url: Some(url.to_owned()), ..File::default() }
}

fn mirror(node: &Node, postgres: &Postgres, section: File, cluster_id: &str) -> Arc<Mirror> {
    let settings = section.check(postgres.dir()).unwrap().unwrap();
    Mirror::new(node.clone(), settings, cluster_id, &DOORS)
}
