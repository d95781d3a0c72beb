//! `holdfast ari push`, `pull` and `diff`: the real binary as a partner's client of a real node.

mod files;
mod relay;
mod resuming;
mod workbooks;

use std::io::{Seek, Write};
use std::process::{Command, Output};

use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::server::binary;
use serde_json::{Value, json};

use crate::api::watched::Watched;

/// The environment of the commands.
struct Tool {
    url: String,
    token: String,
}

impl Tool {
    fn of(node: &Watched) -> Self {
        Self { url: node.server.url(), token: node.server.token("partner", "partner") }
    }

    fn command(&self, words: &str) -> Command {
        let mut command = Command::new(binary());
        command.arg("ari").args(words.split(' '));
        command.env("HOLDFAST_URL", &self.url).env("HOLDFAST_TOKEN", &self.token);
        command
    }

    /// Runs a command with this standard input.
    fn run(&self, words: &str, input: &str) -> Output {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(input.as_bytes()).and_then(|()| file.rewind()).unwrap();
        self.command(words).stdin(file).output().unwrap()
    }

    fn json(&self, words: &str, input: &str, code: i32) -> Value {
        printed(self.run(&format!("{words} --json"), input), code).parse().unwrap()
    }
}

/// The standard output of a command that has this exit code.
fn printed(done: Output, code: i32) -> String {
    assert_eq!(done.status.code(), Some(code), "{done:?}");
    String::from_utf8(done.stdout).unwrap()
}

fn fails_with(done: &Output, words: &str) {
    let said = String::from_utf8_lossy(&done.stderr);
    assert!(done.status.code() == Some(1) && said.contains(words), "{done:?}");
}

/// A line of NDJSON for the hotel's first room type and rate plan.
fn line(hotel: &Hotel, [from, to]: [usize; 2], mut line: Value) -> String {
    let kind = &hotel.room_types[0];
    (line["room_type"], line["rate_plan"]) = (json!(kind.id), json!(kind.rate_plan));
    (line["from"], line["to"]) = (json!(hotel.night(from)), json!(hotel.night(to)));
    format!("{line}\n")
}
