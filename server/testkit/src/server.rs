//! The real binary as a child process: started on free ports, killed or stopped, with its output
//! recorded.
//!
//! A child never outlives its test.

use std::io::{BufRead, BufReader, Read};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::OnceLock;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use holdfast_client::{Client, Limits};
use holdfast_marketplace::clock;

use crate::described;

/// How long a start may take before the test fails.
const START_MAX: Duration = Duration::from_secs(120);
/// How long a stop may take.
const STOP_MAX: Duration = Duration::from_secs(60);
/// The polling interval.
const LOOK: Duration = Duration::from_millis(20);
/// The file in which a server names its listeners once it serves.
const ADDRESSES: &str = "addresses.json";

/// Limits for load tests with few clients: active, but far away.
pub const LOAD: &str = include_str!("../load.toml");
/// The configuration file with these limits.
const LOAD_FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/load.toml");

/// The program under test, which cargo builds together with the tests.
pub fn binary() -> &'static Path {
    static FOUND: OnceLock<PathBuf> = OnceLock::new();
    FOUND.get_or_init(|| built().join("holdfast"))
}

/// Cargo's build directory; the test itself is in a folder of it.
fn built() -> PathBuf {
    let test = std::env::current_exe().unwrap();
    test.ancestors().nth(2).unwrap().to_owned()
}

/// Sends a signal by name. The shell does it, because a minimal system has no program `kill`.
pub fn signal(child: &Child, name: &str) {
    let script = format!("kill -{name} {}", child.id());
    assert!(Command::new("sh").args(["-c", &script]).status().unwrap().success());
}

pub struct Server {
    child: Child,
    data_dir: PathBuf,
    lines: Receiver<String>,
    said: Vec<String>,
    http: SocketAddr,
}

/// A child that ended by itself.
#[derive(Debug)]
pub struct Ended {
    pub code: Option<i32>,
    /// Standard output and error, line by line in order.
    pub said: String,
}

#[derive(serde::Deserialize)]
struct Addresses {
    http: SocketAddr,
}

impl Server {
    /// Starts the server on `data_dir` and waits until it serves.
    pub fn start(data_dir: &Path) -> Self {
        Self::try_start(data_dir, &[]).unwrap_or_else(|ended| {
            panic!("the server ended with {:?} instead of serving:\n{}", ended.code, ended.said)
        })
    }

    /// Starts the server with further flags; returns output and exit code if it ends.
    pub fn try_start(data_dir: &Path, flags: &[&str]) -> Result<Self, Ended> {
        let mut command = Command::new(binary());
        command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"]).args(flags);
        if !flags.contains(&"--config") {
            command.arg("--config").arg(LOAD_FILE);
        }
        Self::run(command, data_dir)
    }

    /// Runs a command that becomes the server on `data_dir`.
    pub fn run(command: Command, data_dir: &Path) -> Result<Self, Ended> {
        Self::spawn(command, data_dir).serving()
    }

    /// The same without waiting. It has no URL before [`Self::serving`].
    pub fn spawn(mut command: Command, data_dir: &Path) -> Self {
        // A killed server leaves a file with addresses that nothing listens on.
        let _ = std::fs::remove_file(data_dir.join(ADDRESSES));
        let mut child = command
            .arg("--data-dir")
            .arg(data_dir)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let lines = lines_of(&mut child);
        let data_dir = data_dir.to_owned();
        let said = Vec::new();
        let http = SocketAddr::from(([127, 0, 0, 1], 0));
        Self { child, data_dir, lines, said, http }
    }

    /// Waits until it serves; returns output and exit code if it ends.
    pub fn serving(mut self) -> Result<Self, Ended> {
        let addresses = self.data_dir.join(ADDRESSES);
        let give_up = clock::instant() + START_MAX;
        loop {
            let ended = self.listen() == Output::Ended;
            if let Some(found) = read_addresses(&addresses) {
                self.http = found.http;
                return Ok(self);
            }
            if ended {
                let code = self.child.wait().unwrap().code();
                return Err(Ended { code, said: self.said() });
            }
            assert!(clock::instant() < give_up, "the server does not start:\n{}", self.said());
        }
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.http)
    }

    /// A client with a token from the binary itself.
    pub fn client(&self, role: &str, sub: &str, limits: Limits) -> Client {
        let client = described::client(&self.url(), limits);
        client.with_token(&self.token(role, sub)).unwrap()
    }

    pub fn token(&self, role: &str, sub: &str) -> String {
        self.token_for(role, sub, 86_400)
    }

    /// A token that is valid for `ttl_s` seconds.
    pub fn token_for(&self, role: &str, sub: &str, ttl_s: u64) -> String {
        let minted = Command::new(binary())
            .args([
                "token",
                "--role",
                role,
                "--sub",
                sub,
                "--ttl-s",
                &ttl_s.to_string(),
                "--data-dir",
            ])
            .arg(&self.data_dir)
            .output()
            .unwrap();
        assert!(minted.status.success(), "{}", String::from_utf8_lossy(&minted.stderr));
        String::from_utf8(minted.stdout).unwrap().trim().to_owned()
    }

    /// The process's id.
    pub fn id(&self) -> u32 {
        self.child.id()
    }

    /// Whether the process still runs, also after it has replaced itself.
    pub fn runs(&mut self) -> bool {
        self.child.try_wait().unwrap().is_none()
    }

    /// SIGKILL: no handler runs, and the process flushes nothing.
    pub fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    /// Waits for a child that ends by itself.
    pub fn ended(mut self, within: Duration) -> Ended {
        let give_up = clock::instant() + within;
        while self.listen() == Output::Open {
            assert!(clock::instant() < give_up, "the server goes on:\n{}", self.said());
        }
        Ended { code: self.child.wait().unwrap().code(), said: self.said() }
    }

    /// Sends SIGTERM and returns the exit code.
    pub fn stop(mut self) -> Option<i32> {
        self.signal("TERM");
        let give_up = clock::instant() + STOP_MAX;
        while self.listen() == Output::Open {
            assert!(clock::instant() < give_up, "the server does not stop:\n{}", self.said());
        }
        self.child.wait().unwrap().code()
    }

    /// Sends a signal by name.
    pub fn signal(&self, name: &str) {
        signal(&self.child, name);
    }

    /// Everything it has printed.
    pub fn said(&mut self) -> String {
        self.said.extend(self.lines.try_iter());
        self.said.join("\n")
    }

    /// Reads the output that arrives within a short time.
    fn listen(&mut self) -> Output {
        match self.lines.recv_timeout(LOOK) {
            Ok(line) => self.said.push(line),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return Output::Ended,
        }
        Output::Open
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // After `kill` and `stop` it has already ended, and both calls do nothing.
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            let said = self.said();
            eprintln!("the server said:\n{said}");
        }
    }
}

#[derive(PartialEq, Eq)]
enum Output {
    Open,
    Ended,
}

fn lines_of(child: &mut Child) -> Receiver<String> {
    let (sender, lines) = mpsc::channel();
    let out: Box<dyn Read + Send> = Box::new(child.stdout.take().unwrap());
    let err: Box<dyn Read + Send> = Box::new(child.stderr.take().unwrap());
    for source in [out, err] {
        let sender = sender.clone();
        std::thread::spawn(move || {
            for line in BufReader::new(source).lines().map_while(Result::ok) {
                if sender.send(line).is_err() {
                    break;
                }
            }
        });
    }
    lines
}

fn read_addresses(path: &Path) -> Option<Addresses> {
    serde_json::from_slice(&std::fs::read(path).ok()?).ok()
}
