//! A node as a child process, with its addresses, descriptors and memory.

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use holdfast_server::clock;
use serde::Deserialize;
use tempfile::TempDir;

use crate::hostile::server::{Server, binary};
use crate::hostile::wire::{self, Got};

/// How long to wait for something that must happen, on a busy machine.
pub const PATIENCE: Duration = Duration::from_secs(60);
/// The polling interval.
const LOOK: Duration = Duration::from_millis(10);

/// No limits for the test's own load, unless the test sets them.
const NO_RATES: &str = "per_principal = 0\nper_partner = 0\nper_address = 0\n";
const NO_SHARE: &str = "connections_per_address = 0\n";

/// The program to attack: the one built with the tests, or another one such as a release build, if
/// the environment names it.
fn program() -> OsString {
    std::env::var_os("HOLDFAST_HOSTILE_BUILD").unwrap_or_else(|| binary().into())
}

pub struct Node {
    pub http: SocketAddr,
    pub ops: SocketAddr,
    server: Server,
    // Dropped last: the directory outlives the server.
    dir: TempDir,
}

#[derive(Deserialize)]
struct Addresses {
    http: SocketAddr,
    ops: SocketAddr,
}

impl Node {
    /// A node with the usual timeouts.
    pub fn start() -> Self {
        Self::with("")
    }

    /// A node with more settings.
    pub fn with(more: &str) -> Self {
        Self::with_http("", more)
    }

    /// A node with more settings in `[http]` and elsewhere.
    pub fn with_http(http: &str, more: &str) -> Self {
        Self::run(http, more, Command::new(program()))
    }

    /// A node that returns freed memory at once, so that it does not look like a leak.
    pub fn returning_memory() -> Self {
        let mut command = Command::new(program());
        command.env("MIMALLOC_PURGE_DELAY", "0");
        Self::run("", "", command)
    }

    /// A node with at most `count` open descriptors.
    pub fn with_descriptors(count: usize, more: &str) -> Self {
        let script = format!("ulimit -n {count} && exec \"$0\" \"$@\"");
        let mut command = Command::new("sh");
        command.args(["-c", &script]).arg(program());
        Self::run("", more, command)
    }

    fn run(http: &str, more: &str, mut command: Command) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let config = dir.path().join("holdfast.toml");
        let any = "address = \"127.0.0.1:0\"\n";
        let listeners = format!("[http]\n{any}{http}[ops]\n{any}");
        let share = if more.contains("connections_per_address") { "" } else { NO_SHARE };
        let text = format!("{listeners}[limits]\n{NO_RATES}{share}{more}");
        std::fs::write(&config, text).unwrap();
        let data = dir.path().join("data");
        command.args(["serve", "--config"]).arg(&config);
        let server = Server::run(command, &data).unwrap_or_else(|ended| {
            panic!("the node ended with {:?} instead of serving:\n{}", ended.code, ended.said)
        });
        let addresses = std::fs::read(data.join("addresses.json")).unwrap();
        let Addresses { http, ops } = serde_json::from_slice(&addresses).unwrap();
        Self { http, ops, server, dir }
    }

    pub fn token(&self, role: &str, subject: &str) -> String {
        self.server.token(role, subject)
    }

    pub fn runs(&mut self) -> bool {
        self.server.runs()
    }

    pub fn said(&mut self) -> String {
        self.server.said()
    }

    /// Open descriptors.
    pub fn descriptors(&self) -> usize {
        std::fs::read_dir(format!("/proc/{}/fd", self.server.id())).unwrap().count()
    }

    /// Resident memory, in KiB.
    pub fn memory_kib(&self) -> u64 {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.server.id())).unwrap();
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
        line.trim().trim_end_matches("kB").trim().parse().unwrap()
    }

    /// The status of a probe on the operations listener.
    pub fn probe(&self, path: &str) -> Option<u16> {
        let request =
            format!("GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        match wire::exchange(self.ops, request.as_bytes(), PATIENCE) {
            Got::Answer(answer) => Some(answer.status),
            Got::Closed | Got::Nothing => None,
        }
    }

    /// The value of a metric, by its whole name with labels.
    pub fn metric(&self, name: &str) -> Option<f64> {
        let request = "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        let Got::Answer(answer) = wire::exchange(self.ops, request.as_bytes(), PATIENCE) else {
            return None;
        };
        let text = String::from_utf8(answer.body).unwrap();
        let value = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        value.map(|value| value.parse().unwrap())
    }

    /// The directory of its files.
    pub fn dir(&self) -> &Path {
        self.dir.path()
    }
}

/// Polls until `is_so` is true.
pub fn wait_until(what: &str, mut is_so: impl FnMut() -> bool) {
    let give_up = clock::instant() + PATIENCE;
    while !is_so() {
        assert!(clock::instant() < give_up, "not so in time: {what}");
        std::thread::park_timeout(LOOK);
    }
}
