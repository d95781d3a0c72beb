//! The mail server of `tests/receivers/smtp.py`, as a process. That file says how it behaves.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;

use serde_json::Value;

use crate::nodes::until;

pub struct Smtp {
    child: Child,
    lines: mpsc::Receiver<Value>,
    said: Vec<Value>,
    pub port: u64,
}

impl Smtp {
    pub fn start(arguments: &[&str]) -> Self {
        let mut command =
            Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/receivers/run.sh"));
        command.arg("smtp").args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let (output, (tell, lines)) = (child.stdout.take().unwrap(), mpsc::channel::<Value>());
        std::thread::spawn(move || {
            let mut lines = BufReader::new(output).lines().map_while(Result::ok);
            lines.try_for_each(|line| tell.send(line.parse().unwrap()))
        });
        let port = lines.recv().expect("it starts; see its output")["port"].as_u64().unwrap();
        Self { child, lines, said: Vec::new(), port }
    }

    /// `down`, `throttled`, `denied` or `up`.
    pub async fn set(&mut self, mode: &str) {
        let before = self.with("mode", mode).len();
        writeln!(self.child.stdin.as_mut().unwrap(), "{mode}").unwrap();
        until(mode, async || self.with("mode", mode).len() > before).await;
    }

    /// What it has printed so far with this value.
    pub fn with(&mut self, name: &str, value: impl Into<Value>) -> Vec<Value> {
        self.said.extend(self.lines.try_iter());
        let value = value.into();
        self.said.iter().filter(|line| line[name] == value).cloned().collect()
    }

    /// Waits for the mail to an address with this number, from 1.
    pub async fn mail(&mut self, to: &str, number: usize) -> Value {
        until(to, async || self.with("to", to).len() >= number).await;
        let mail = self.with("to", to).swap_remove(number - 1);
        assert_eq!(mail["defects"], Value::Array(Vec::new()));
        mail
    }
}

impl Drop for Smtp {
    fn drop(&mut self) {
        // Both fail only if it has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
