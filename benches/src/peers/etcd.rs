//! Three etcd processes on loopback with their default timers, reached by the JSON gateway.
//!
//! Owns the processes, which end when the cluster is dropped.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::ensure;
use holdfast_server::client::{Client, Limits, Request};

use crate::child::free_addresses;
use crate::stopwatch::now;

const MEMBERS: usize = 3;
/// How long the first election may take, and how often to check.
const PATIENCE: Duration = Duration::from_secs(30);
const LOOK: Duration = Duration::from_millis(20);

/// The path of `etcd`, from the PATH.
pub fn installed() -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join("etcd")).find(|file| file.exists())
}

/// `etcd 3.4.23` and the like.
pub fn version(program: &Path) -> anyhow::Result<String> {
    let said = String::from_utf8(Command::new(program).arg("--version").output()?.stdout)?;
    let number = said.lines().find_map(|line| line.strip_prefix("etcd Version: "));
    Ok(format!("etcd {}", number.unwrap_or("of unknown version")))
}

/// A write of a key of its own.
pub fn put(number: u64) -> Request {
    // The gateway takes Base64, which any twelve digits are.
    let body = format!(r#"{{"key":"{number:012}","value":"{number:012}"}}"#);
    Request::post("/v3/kv/put").bytes("application/json", body)
}

pub struct Member {
    process: Child,
    /// Where it answers clients.
    pub address: SocketAddr,
}

impl Member {
    /// The process's id.
    pub fn id(&self) -> u32 {
        self.process.id()
    }

    pub async fn leads(&self) -> anyhow::Result<bool> {
        let client = Client::new(&format!("http://{}", self.address), Limits::default())?;
        let request = Request::post("/v3/maintenance/status").bytes("application/json", "{}");
        let reply = client.send(&request).await?;
        let text = String::from_utf8_lossy(&reply.body);
        Ok(reply.field("leader").is_some_and(|id| text.contains(&format!(r#""member_id":"{id}""#))))
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        // Ignore an error: it may already have ended.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Starts a cluster in `dir`. The first of the members leads.
pub async fn start(program: &Path, dir: &Path) -> anyhow::Result<Vec<Member>> {
    let addresses = free_addresses(2 * MEMBERS)?;
    let (for_peers, for_clients) = addresses.split_at(MEMBERS);
    let named = for_peers.iter().enumerate().map(|(nth, peer)| format!("m{nth}=http://{peer}"));
    let cluster = named.collect::<Vec<_>>().join(",");
    let mut members = Vec::new();
    for (nth, (peer, address)) in for_peers.iter().zip(for_clients).enumerate() {
        let process = Command::new(program)
            .arg(format!("--name=m{nth}"))
            .arg(format!("--data-dir={}/m{nth}", dir.display()))
            .arg(format!("--listen-peer-urls=http://{peer}"))
            .arg(format!("--initial-advertise-peer-urls=http://{peer}"))
            .arg(format!("--listen-client-urls=http://{address}"))
            .arg(format!("--advertise-client-urls=http://{address}"))
            .arg(format!("--initial-cluster={cluster}"))
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        members.push(Member { process, address: *address });
    }
    let give_up = now() + PATIENCE;
    // An error means that it does not listen yet.
    while !members[0].leads().await.unwrap_or(false) {
        ensure!(now() < give_up, "no member of etcd leads");
        members.rotate_left(1);
        tokio::time::sleep(LOOK).await;
    }
    Ok(members)
}
