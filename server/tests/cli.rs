//! The command line as users see it: output, streams and exit codes.

mod config;
mod damage;
mod examples;
mod init;
mod operating;
mod production;
mod remote;
mod secrets;
mod verify;

use holdfast_testkit::{described, hotel};
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};

const HOLDFAST: &str = env!("CARGO_BIN_EXE_holdfast");

fn holdfast(arguments: &[&str]) -> Output {
    Command::new(HOLDFAST).args(arguments).output().unwrap()
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).unwrap()
}

/// A node that serves; killed when dropped.
struct Node(Child);

impl Node {
    fn start(dir: &Path) -> Self {
        Self::start_until(dir, "serving")
    }

    /// Returns once the node has logged this message.
    fn start_until(dir: &Path, message: &str) -> Self {
        Self::run(Command::new(HOLDFAST).args(["serve", "--data-dir"]).arg(dir), message)
    }

    fn run(serve: &mut Command, message: &str) -> Self {
        let mut child = serve
            .args(["--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"])
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stderr.take().unwrap()).lines();
        let message = format!("\"{message}\"");
        let told = lines.any(|line| line.unwrap().contains(&message));
        assert!(told, "the node ended before it told {message}");
        // Keep reading its log, so that the node never blocks on a full pipe.
        std::thread::spawn(move || lines.for_each(drop));
        Self(child)
    }

    fn terminate(mut self) -> Option<i32> {
        holdfast_testkit::server::signal(&self.0, "TERM");
        self.0.wait().unwrap().code()
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        // Already ended if the test succeeded.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn wrong_usage_ends_with_2_and_help_with_0() {
    let token = ["token", "--role", "guest", "--sub", "g", "--ttl-s", "0"];
    let nobody = ["token", "--role", "guest", "--sub", ""];
    for arguments in [&["nonsense"][..], &["serve", "--nonsense"], &["token"], &[], &token, &nobody]
    {
        assert_eq!(holdfast(arguments).status.code(), Some(2), "{arguments:?}");
    }
    let help = holdfast(&["--help"]);
    assert_eq!(help.status.code(), Some(0));
    assert!(text(&help.stdout).contains("serve"));
}

#[test]
fn tokens_and_status_work_beside_a_running_node_which_stops_in_order() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().to_str().unwrap();
    let token = ["token", "--data-dir", path, "--role", "guest", "--sub", "g"];
    let early = holdfast(&token);
    assert_eq!(early.status.code(), Some(1));
    assert!(early.stdout.is_empty() && text(&early.stderr).contains("start the node"));

    let node = Node::start(dir.path());
    let minted = holdfast(&token);
    assert_eq!(minted.status.code(), Some(0));
    let minted = text(&minted.stdout);
    assert_eq!((minted.lines().count(), minted.trim().split('.').count()), (1, 3), "{minted}");

    let status = holdfast(&["admin", "status", "--json", "--data-dir", path]);
    assert_eq!(status.status.code(), Some(0), "{}", text(&status.stderr));
    let status: serde_json::Value = serde_json::from_slice(&status.stdout).unwrap();
    assert_eq!(status["phase"], "serving");
    let table = text(&holdfast(&["admin", "status", "--data-dir", path]).stdout);
    assert!(table.contains("serving") && !table.contains('\u{1b}'), "colour without a terminal");

    let second = holdfast(&["serve", "--data-dir", path]);
    assert_eq!(second.status.code(), Some(1));
    assert!(text(&second.stderr).contains("in use"), "{}", text(&second.stderr));

    assert_eq!(node.terminate(), Some(0));
    let after = holdfast(&["admin", "status", "--data-dir", path]);
    assert_eq!(after.status.code(), Some(1));
    assert!(text(&after.stderr).contains("start the node"));
}

#[test]
#[ignore = "ci: takes long"]
fn a_node_asked_to_stop_while_it_starts_stops_in_order_and_starts_again() {
    let dir = tempfile::tempdir().unwrap();
    // The signal arrives at a different moment each time, also while the log is being opened.
    let starting = std::iter::repeat_n("starting", 20);
    for message in starting.chain(["serving", "starting", "serving"]) {
        let node = Node::start_until(dir.path(), message);
        assert_eq!(node.terminate(), Some(0), "stopped after it logged {message}");
    }
}

#[test]
fn a_port_in_use_is_reported() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = taken.local_addr().unwrap().to_string();
    let dir = tempfile::tempdir().unwrap();
    let mut child = Command::new(HOLDFAST)
        .args(["serve", "--http", &address, "--ops", "127.0.0.1:0", "--data-dir"])
        .arg(dir.path())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(1));
    let mut told = String::new();
    child.stderr.take().unwrap().read_to_string(&mut told).unwrap();
    assert!(told.contains(&address) && told.contains("cannot listen"), "{told}");
}
