//! The files of `deploy/` with the real programs that read them, and what a node does for them.
//!
//! `./dev ci` puts nginx, HAProxy and Prometheus on the `PATH`.

mod going_live;
mod guests;
mod install;
mod monitoring;
mod probe;
mod proxies;
mod staging;
mod stops;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};

use holdfast_client::{Client, Limits};
use holdfast_testkit::described;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, free_ports};
use holdfast_testkit::server::binary;

fn shipped(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy").join(name)
}

/// A file of `deploy/` with texts replaced, each of which it must contain.
fn adapted(name: &str, changes: &[(String, String)]) -> String {
    changes.iter().fold(fs::read_to_string(shipped(name)).unwrap(), |text, (old, new)| {
        assert!(text.contains(old), "{name} lacks `{old}`");
        text.replace(old, new)
    })
}

/// Three ready nodes with these sections in their configuration, and a hotel.
async fn cluster(sections: &str) -> (Nodes, Hotel) {
    let mut nodes = Nodes::new(3);
    nodes.ops = (1..).zip(free_ports(3)).collect();
    nodes.configure(sections);
    if let Some(program) = std::env::var_os("HOLDFAST_TEST_BUILD") {
        nodes.programs = (1..=3).map(|node| (node, PathBuf::from(&program))).collect();
    }
    for node in 1..=3 {
        // The short form would conflict with a section `[http]`; a flag gives the address.
        let text = fs::read_to_string(nodes.file(node)).unwrap();
        fs::write(nodes.file(node), text.replace("\nhttp = ", "\n# http = ")).unwrap();
        nodes.start(node);
    }
    nodes.all_ready().await;
    let (partner, admin) = (nodes.client(1, "partner"), nodes.client(1, "admin"));
    let hotel = Hotel::open(&partner, &admin, &[2_000], 5).await;
    (nodes, hotel)
}

/// A client without a token.
fn plain(address: impl std::fmt::Display) -> Client {
    described::client(&format!("http://{address}"), Limits::default())
}

/// The exit code, standard output and standard error of a command.
fn holdfast(words: &[&str]) -> (i32, String, String) {
    let done = Command::new(binary()).args(words).output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (done.status.code().unwrap(), text(done.stdout), text(done.stderr))
}

/// A process that is killed when this is dropped.
struct Running(Child);

impl Running {
    fn start(command: &mut Command) -> Self {
        let child = command.spawn();
        Self(child.unwrap_or_else(|error| panic!("{command:?}: {error}; `./dev ci` provides it")))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
