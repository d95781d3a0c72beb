//! Holds sent by `wrk`, a second opinion beside our own load generator.
//!
//! Tokens and bodies are written to files beforehand, so that its script only joins texts.

use std::fs::File;
use std::io::Write;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};
use tempfile::TempDir;

use crate::rounds::Sample;

/// Idempotency keys count up from here. Lua prints up to 14 digits of a number in full.
pub const FIRST_KEY: usize = 10_000_000_000_000;

const SCRIPT: &str = r#"
local heads, tails, sent, first_key = {}, {}, 0, 0
function init(args)
  first_key = tonumber(args[1])
  for token in io.lines("tokens") do
    heads[#heads + 1] = "POST /v1/holds HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n"
      .. "authorization: Bearer " .. token .. "\r\nidempotency-key: "
  end
  for body in io.lines("bodies") do
    tails[#tails + 1] = "\r\ncontent-length: " .. #body .. "\r\n\r\n" .. body
  end
  -- Marking all these texts again and again would cost more than the garbage.
  collectgarbage("stop")
end
function request()
  sent = sent + 1
  return heads[sent % #heads + 1] .. (first_key + sent) .. tails[sent % #tails + 1]
end
function done(summary)
  local e = summary.errors
  print("done", summary.requests, summary.duration, e.connect + e.read + e.write + e.status + e.timeout)
end
"#;

pub fn is_installed() -> bool {
    Command::new("wrk").arg("--version").output().is_ok()
}

/// A directory with the script and its data.
pub fn prepare(tokens: &[&str], bodies: &[String], scratch: &Path) -> anyhow::Result<TempDir> {
    let dir = tempfile::tempdir_in(scratch)?;
    let texts = [SCRIPT.to_owned(), tokens.join("\n"), bodies.join("\n")];
    for (name, text) in ["run.lua", "tokens", "bodies"].into_iter().zip(texts) {
        let mut file = File::create(dir.path().join(name))?;
        file.write_all(text.as_bytes())?;
        // Otherwise the disk would write it during the load.
        file.sync_all()?;
    }
    Ok(dir)
}

/// Holds from one thread, after `sent` others. Fails if a request does.
pub fn holds(
    dir: &Path,
    address: SocketAddr,
    connections: usize,
    time: Duration,
    sent: usize,
) -> anyhow::Result<Sample> {
    let arguments = format!(
        "-t1 -c{connections} -d{} -srun.lua http://{address} -- {}",
        time.as_secs(),
        FIRST_KEY + sent,
    );
    let output = Command::new("wrk").args(arguments.split(' ')).current_dir(dir).output()?;
    let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    let [count, micros, failed] = summary(&said).with_context(|| format!("wrk said: {said}"))?;
    ensure!(failed == 0, "{failed} requests of wrk failed: {said}");
    Ok(Sample { count, time: Duration::from_micros(micros), ..Sample::default() })
}

/// The numbers that the script prints at its end.
fn summary(said: &str) -> Option<[u64; 3]> {
    let numbers = said.lines().find_map(|line| line.strip_prefix("done"))?.split_whitespace();
    numbers.map(|number| number.parse().ok()).collect::<Option<Vec<_>>>()?.try_into().ok()
}
