//! The same holds sent by `wrk`, a second opinion beside our own load generator.
//!
//! Tokens and bodies are written to files beforehand, so that its script only joins texts.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};

use crate::guests::{HOLDS_OF_A_GUEST, Place, guests_within, write_body};
use crate::stopwatch::rate;
use crate::world::Requests;

/// Different bodies; each request has its own key.
const BODIES: usize = 100_003;

const SCRIPT: &str = r#"
local heads, tails, sent, per_guest = {}, {}, 0, 0
function init(args)
  per_guest = tonumber(args[1])
  for token in io.lines("tokens") do
    heads[#heads + 1] = "POST /v1/holds HTTP/1.1\r\nhost: " .. wrk.host .. ":" .. wrk.port
      .. "\r\ncontent-type: application/json\r\nauthorization: Bearer " .. token .. "\r\nidempotency-key: "
  end
  for body in io.lines("bodies") do
    tails[#tails + 1] = "\r\ncontent-length: " .. #body .. "\r\n\r\n" .. body
  end
end
function request()
  sent = sent + 1
  return heads[math.floor(sent / per_guest) % #heads + 1] .. sent .. tails[sent % #tails + 1]
end
function done(summary)
  local e = summary.errors
  print("done", summary.requests, summary.duration, e.connect + e.read + e.write + e.status + e.timeout)
end
"#;

/// Holds per second from one thread of `wrk`; `None` if it is not installed. Fails if a request
/// does.
pub fn holds(
    place: &Place,
    connections: usize,
    time: Duration,
    scratch: &Path,
) -> anyhow::Result<Option<f64>> {
    let dir = tempfile::tempdir_in(scratch)?;
    let tokens: Vec<String> = (0..guests_within(time)).map(|_| place.token()).collect();
    let (mut requests, mut bodies) = (Requests::new(place.world, 7, 1), String::new());
    for _ in 0..BODIES {
        write_body(&mut bodies, &requests.draw());
        bodies.push('\n');
    }
    for (name, text) in [("tokens", &*tokens.join("\n")), ("bodies", &bodies), ("run.lua", SCRIPT)]
    {
        fs::write(dir.path().join(name), text)?;
    }
    let (seconds, address) = (time.as_secs(), place.address);
    let arguments =
        format!("-t1 -c{connections} -d{seconds} -srun.lua http://{address} -- {HOLDS_OF_A_GUEST}");
    let output = match Command::new("wrk").args(arguments.split(' ')).current_dir(&dir).output() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        output => output?,
    };
    let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    let [count, micros, failed] = summary(&said).with_context(|| format!("wrk said: {said}"))?;
    ensure!(failed == 0, "{failed} requests of wrk failed: {said}");
    Ok(Some(rate(count, Duration::from_micros(micros))))
}

/// The numbers that the script prints at its end.
fn summary(said: &str) -> Option<[u64; 3]> {
    let numbers = said.lines().find_map(|line| line.strip_prefix("done"))?.split_whitespace();
    numbers.map(|number| number.parse().ok()).collect::<Option<Vec<_>>>()?.try_into().ok()
}
