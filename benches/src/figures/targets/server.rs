//! A `holdfast` binary that serves a catalogue, and the accounts with which it starts.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use holdfast_engine::Feature;
use holdfast_server::auth::{Keys, Role};
use holdfast_server::config::Config;
use holdfast_server::data_dir::{peek_operator, peek_signing};
use holdfast_server::serve;
use tempfile::TempDir;

use super::catalogue::{Catalogue, Size};
use super::{get, node};
use crate::child::Child;
use crate::http_load::Wire;
use crate::rounds::{Sample, until_idle, until_machine_has_settled};
use crate::stopwatch::now;

/// The name of the last release in the rows.
pub const RELEASED: &str = "e0886f9d";

const LOG: &str = "stderr";
const START_WITHIN: Duration = Duration::from_secs(300);
const LOOK: Duration = Duration::from_millis(20);
pub const TOKEN_TTL_S: u64 = 86_400;

/// Every limit is active, but far away, and a connection may last for a day.
pub const CONFIG: &str = "
[http.timeouts]
age_ms = 86400000
[limits]
per_principal = 1000000
per_partner = 1000000
per_address = 1000000
connections_per_address = 100000
";
/// More limits, which the last release does not know.
pub const AGENT_LIMITS: &str = "per_agent = 100000000\nagent_room_nights = 1000000000\n";

/// A data directory with guests who have signed in, and the tokens of their sessions.
pub struct Accounts {
    dir: TempDir,
    pub access_tokens: Arc<[String]>,
    pub refresh_tokens: Vec<String>,
}

impl Accounts {
    /// Registers the guests with a node in this process: over HTTP each would cost a password hash.
    pub fn create(scratch: &Path, guests: usize) -> anyhow::Result<Self> {
        const TASKS: usize = 4;
        let dir = tempfile::tempdir_in(scratch)?;
        let any = SocketAddr::from(([127, 0, 0, 1], 0));
        let data_dir = dir.path().join("data");
        let config = Config { data_dir, http: any, ops: any, ..Config::default() };
        let mut access_tokens = Vec::new();
        let mut refresh_tokens = Vec::new();
        tokio::runtime::Runtime::new()?.block_on(async {
            let server = serve::start(config, None).await?;
            let give_up = now() + START_WITHIN;
            while !server.state().app.reader().has(Feature::ColdRecords) {
                ensure!(now() < give_up, "the log did not switch to this build's rules");
                tokio::time::sleep(LOOK).await;
            }
            let mut tasks = Vec::new();
            for task in 0..TASKS {
                let accounts = Arc::clone(&server.state().accounts);
                let numbers = guests * task / TASKS..guests * (task + 1) / TASKS;
                tasks.push(tokio::spawn(async move { accounts.register_for_load(numbers).await }));
            }
            for task in tasks {
                for session in task.await?.map_err(|error| anyhow!("no accounts: {error:?}"))? {
                    access_tokens.push(session.access_token);
                    refresh_tokens.push(session.refresh_token);
                }
            }
            server.shutdown().await;
            anyhow::Ok(())
        })?;
        Ok(Self { dir, access_tokens: access_tokens.into(), refresh_tokens })
    }
}

/// A running node. The process ends before its directory is removed.
pub struct Server {
    pub name: &'static str,
    pub child: Child,
    pub catalogue: Arc<Catalogue>,
    ops: SocketAddr,
    keys: Keys,
    dir: TempDir,
}

impl Server {
    /// Without a `program`, this process starts itself as `holdfast`.
    pub fn start(
        name: &'static str,
        program: Option<&Path>,
        scratch: &Path,
        accounts: Option<&Accounts>,
        size: Size,
    ) -> anyhow::Result<Self> {
        Self::start_with(name, program, scratch, accounts, size, "")
    }

    /// The same with more `sections` in its configuration.
    pub fn start_with(
        name: &'static str,
        program: Option<&Path>,
        scratch: &Path,
        accounts: Option<&Accounts>,
        size: Size,
        sections: &str,
    ) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir_in(scratch)?;
        let data_dir = dir.path().join("data");
        if let Some(accounts) = accounts {
            let source = accounts.dir.path().join("data");
            let copied = Command::new("cp").arg("-a").arg(source).arg(&data_dir).status()?;
            ensure!(copied.success(), "the accounts could not be copied");
        }
        let config = dir.path().join("holdfast.toml");
        let limits = if name == RELEASED { "" } else { AGENT_LIMITS };
        fs::write(&config, [CONFIG, limits, sections].concat())?;
        let log = dir.path().join(LOG);
        let mut child = Child::serve(program, &config, &data_dir, &log)?;
        let give_up = now() + START_WITHIN;
        let ops = loop {
            if let Ok((addresses, _)) = peek_operator(&data_dir)
                && matches!(Wire::once(addresses.ops, get("/readyz", "").as_bytes()), Ok((200, _)))
            {
                child.address = addresses.http;
                break addresses.ops;
            }
            let is_starting = child.is_running() && now() < give_up;
            ensure!(is_starting, "{name} did not start: {}", fs::read_to_string(&log)?);
            std::thread::sleep(LOOK);
        };
        let (identity, seed) = peek_signing(&data_dir)?;
        let keys = Keys::new(&identity.cluster_id, &seed);
        let partner = keys.mint(Role::Partner, "benches", TOKEN_TTL_S)?;
        let admin = keys.mint(Role::Admin, "benches", TOKEN_TTL_S)?;
        let catalogue = Arc::new(Catalogue::load(child.address, &partner, &admin, size)?);
        until_idle(child.id());
        Ok(Self { name, child, catalogue, ops, keys, dir })
    }

    /// A token as `holdfast token` prints it.
    pub fn token(&self, role: Role, subject: &str) -> anyhow::Result<String> {
        Ok(self.keys.mint(role, subject, TOKEN_TTL_S)?)
    }

    /// The commands in the log since the start, its own ticks included.
    pub fn commands(&self) -> anyhow::Result<f64> {
        let (_, metrics) = Wire::once(self.ops, get("/metrics", "").as_bytes())?;
        let mut lines = metrics.lines();
        let sum = lines.find_map(|line| line.strip_prefix("holdfast_log_entry_commands_sum "));
        Ok(sum.context("the node does not count its commands")?.parse()?)
    }

    /// Runs a load that takes `time`, and has a snapshot written after a fifth of it.
    pub fn with_snapshot(
        &self,
        time: Duration,
        load: impl FnOnce() -> anyhow::Result<Sample>,
    ) -> anyhow::Result<Sample> {
        until_machine_has_settled();
        node::with_snapshots(&[self.dir.path().join("data")], time, load)
    }

    /// What the node logs.
    pub fn log(&self) -> std::io::Result<fs::File> {
        fs::File::open(self.dir.path().join(LOG))
    }

    pub fn disk_mib(&self) -> anyhow::Result<u64> {
        // It fails if a file vanishes meanwhile, and still prints the sum.
        let said = Command::new("du").arg("-sm").arg(self.dir.path()).output()?.stdout;
        Ok(String::from_utf8(said)?.split('\t').next().unwrap_or_default().parse()?)
    }
}
