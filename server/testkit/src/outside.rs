//! A service of `tests/issuers` that others have written, as a process: an issuer of tokens, or S3.

use std::collections::HashMap;
use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};

pub struct Running {
    child: Child,
    /// Its settings and tokens, by name.
    pub said: HashMap<String, String>,
}

impl Running {
    pub fn start(name: &str) -> Self {
        Self::start_in("issuers", name)
    }

    /// One of another folder of the tests.
    pub fn start_in(folder: &str, name: &str) -> Self {
        let mut command =
            Command::new(format!("{}/../tests/{folder}/run.sh", env!("CARGO_MANIFEST_DIR")));
        let child = command.arg(name).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut running = Self { child, said: HashMap::new() };
        let mut line = String::new();
        BufReader::new(running.child.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();
        running.said = serde_json::from_str(&line).expect("it starts; see its output");
        running
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // Both fail only if it has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
