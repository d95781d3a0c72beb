//! A `holdfast` process in a cluster of one voter, which can be restarted and get more nodes.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use holdfast_postgres::Postgres;
use holdfast_server::auth::{Keys, Role};
use holdfast_server::data_dir::{peek_operator, peek_signing};
use serde_json::Value;

use super::server::{AGENT_LIMITS, CONFIG, RELEASED, TOKEN_TTL_S};
use super::{get, post};
use crate::child::{Child, free_addresses};
use crate::http_load::Wire;
use crate::stopwatch::now;

const PATIENCE: Duration = Duration::from_secs(900);
const LOOK: Duration = Duration::from_millis(5);

/// A new node gets a snapshot, and the history takes little disk.
const SECTIONS: &str = "[snapshots]\nlog_kept = 0\n[feed]\nmax_mib = 256\n[audit]\nmax_mib = 256\n";

pub struct Node {
    pub child: Child,
    pub dir: PathBuf,
    /// From the start of the process until it was ready.
    pub started_in: Duration,
    program: Option<PathBuf>,
}

/// Polls until `is_done`, and returns whether that was within `most`.
pub fn wait(
    most: Duration,
    mut is_done: impl FnMut() -> anyhow::Result<bool>,
) -> anyhow::Result<bool> {
    let start = now();
    while !is_done()? {
        if start.elapsed() > most {
            return Ok(false);
        }
        std::thread::sleep(LOOK.max(start.elapsed() / 100));
    }
    Ok(true)
}

/// The address of a directory's node for other nodes, which is chosen once.
fn address_of(dir: &Path) -> anyhow::Result<String> {
    let file = dir.join("address");
    if !file.exists() {
        fs::create_dir_all(dir)?;
        fs::write(&file, free_addresses(1)?[0].to_string())?;
    }
    Ok(fs::read_to_string(file)?)
}

impl Node {
    /// The voter, with more `sections` in its configuration.
    pub fn start(program: Option<&Path>, dir: &Path, sections: &str) -> anyhow::Result<Self> {
        Self::spawn(program, dir, 1, dir, sections)?.ready()
    }

    /// Kills the process, and starts another.
    pub fn restart(self, sections: &str) -> anyhow::Result<Self> {
        drop(self.child);
        Self::start(self.program.as_deref(), &self.dir, sections)
    }

    /// A learner with an empty disk, once it has all that this node has.
    pub fn add_learner(&self, dir: &Path, id: u64) -> anyhow::Result<Self> {
        let learner = Self::spawn(self.program.as_deref(), dir, id, &self.dir, "")?;
        let start = now();
        let applied = self.metric("holdfast_applied_index")?;
        wait(PATIENCE, || Ok(learner.metric("holdfast_applied_index").is_ok()))?;
        self.ops(
            "POST",
            "members",
            &format!(r#"{{"node":{id},"address":"{}"}}"#, address_of(dir)?),
        )?;
        wait(PATIENCE, || {
            Ok(learner.metric("holdfast_applied_index").is_ok_and(|it| it >= applied))
        })?;
        let learner = learner.ready()?;
        Ok(Self { started_in: start.elapsed(), ..learner })
    }

    /// Two more voters, with their directories beside this one's.
    pub fn add_voters(&self) -> anyhow::Result<[Self; 2]> {
        let voter = |id: u64| {
            let node = self.add_learner(&self.dir.with_extension(id.to_string()), id)?;
            let promote = || self.ops("POST", &format!("members/{id}/promote"), "");
            wait(PATIENCE, || Ok(promote().is_ok()))?;
            anyhow::Ok(node)
        };
        Ok([voter(2)?, voter(3)?])
    }

    /// Restarts it with a mirror, and returns how long that takes until it follows.
    pub fn mirrored(self, postgres: &Postgres) -> anyhow::Result<(Self, Duration)> {
        let node = self.restart(&postgres.section())?;
        let start = now();
        wait(Duration::MAX, || {
            let mirror = node.ops("GET", "mirror", "")?;
            ensure!(mirror["state"] != "failing", "{mirror}");
            Ok(mirror["state"] == "following")
        })?;
        Ok((node, start.elapsed()))
    }

    /// Waits until its mirror has all changes, also those from before a resynchronisation.
    pub fn until_mirrored(&self) -> anyhow::Result<()> {
        wait(PATIENCE, || Ok(self.ops("GET", "mirror", "")?["lag_changes"] == 0)).map(drop)
    }

    fn spawn(
        program: Option<&Path>,
        dir: &Path,
        id: u64,
        voter: &Path,
        sections: &str,
    ) -> anyhow::Result<Self> {
        let listen = address_of(dir)?;
        fs::write(dir.join("signing.key"), "5a".repeat(32))?;
        fs::write(dir.join("deployment.key"), "a5".repeat(32))?;
        let cluster = format!(
            "[cluster]\nid = '{:032}'\nnode = {id}\nlisten = '{listen}'\nvoters = {{ 1 = '{}' }}\nkeys = '.'\n",
            1,
            address_of(voter)?,
        );
        let limits = if dir.ends_with(RELEASED) { "" } else { AGENT_LIMITS };
        let config = dir.join("holdfast.toml");
        fs::write(&config, [CONFIG, limits, SECTIONS, &cluster, sections].concat())?;
        let child = Child::serve(program, &config, &dir.join("data"), &dir.join("stderr"))?;
        Ok(Self {
            child,
            dir: dir.into(),
            started_in: Duration::ZERO,
            program: program.map(Into::into),
        })
    }

    fn ready(mut self) -> anyhow::Result<Self> {
        let start = now();
        let is_ready = wait(PATIENCE, || {
            ensure!(self.child.is_running(), "{}", fs::read_to_string(self.dir.join("stderr"))?);
            let Ok((addresses, _)) = peek_operator(&self.dir.join("data")) else {
                return Ok(false);
            };
            self.child.address = addresses.http;
            Ok(matches!(Wire::once(addresses.ops, get("/readyz", "").as_bytes()), Ok((200, _))))
        })?;
        ensure!(is_ready, "a node did not get ready");
        Ok(Self { started_in: start.elapsed(), ..self })
    }

    pub fn token(&self, role: Role, subject: &str) -> anyhow::Result<String> {
        Ok(self.keys()?.mint(role, subject, TOKEN_TTL_S)?)
    }

    /// The tokens of so many guests.
    pub fn guests(&self, count: usize) -> anyhow::Result<Arc<[String]>> {
        let keys = self.keys()?;
        let mint = |guest| keys.mint(Role::Guest, &format!("guest-{guest}"), TOKEN_TTL_S);
        Ok((0..count).map(mint).collect::<Result<_, _>>()?)
    }

    fn keys(&self) -> anyhow::Result<Keys> {
        let (identity, seed) = peek_signing(&self.dir.join("data"))?;
        Ok(Keys::new(&identity.cluster_id, &seed))
    }

    /// An operator's request, which must succeed.
    pub fn ops(&self, method: &str, path: &str, body: &str) -> anyhow::Result<Value> {
        ops(&self.dir.join("data"), method, path, body)
    }

    pub fn metric(&self, name: &str) -> anyhow::Result<f64> {
        let (addresses, _) = peek_operator(&self.dir.join("data"))?;
        let (_, metrics) = Wire::once(addresses.ops, get("/metrics", "").as_bytes())?;
        let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        Ok(value.with_context(|| format!("there is no {name}"))?.parse()?)
    }

    /// The most resident bytes that the process has had.
    pub fn peak_bytes(&self) -> anyhow::Result<f64> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.child.id()))?;
        Ok(crate::machine::field(&status, "VmHWM").trim_end_matches(" kB").parse::<f64>()?
            * 1_024.0)
    }
}

/// Runs a load that takes `time` or ends early. After each fifth of that time, the next of these nodes
/// writes a snapshot.
pub fn with_snapshots<T>(
    data_dirs: &[PathBuf],
    time: Duration,
    load: impl FnOnce() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    std::thread::scope(|scope| {
        let (running, end) = channel::<()>();
        let start = now();
        let snapshots = scope.spawn(move || {
            for (data_dir, fifths) in data_dirs.iter().zip(1_u32..) {
                let pause = (time * fifths / 5).saturating_sub(start.elapsed());
                if end.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                    ops(data_dir, "POST", "snapshot", "")?;
                }
            }
            anyhow::Ok(())
        });
        let done = load();
        drop(running);
        snapshots.join().map_err(|_| anyhow!("a snapshot panicked"))??;
        done
    })
}

/// Sends an operator's request to the node that runs in this directory.
fn ops(data_dir: &Path, method: &str, path: &str, body: &str) -> anyhow::Result<Value> {
    let (addresses, token) = peek_operator(data_dir)?;
    let request =
        post(&format!("/v1/ops/{path}"), &format!("authorization: Bearer {}\r\n", *token), body);
    let (status, reply) =
        Wire::once(addresses.ops, request.replacen("POST", method, 1).as_bytes())?;
    ensure!(status < 300, "{path}: {reply}");
    Ok(serde_json::from_str(&reply).unwrap_or_default())
}
