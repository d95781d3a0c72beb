//! Half of the peak of single holds, for longer than keys and ended holds must be kept.

use std::io::{BufRead, BufReader};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{anyhow, ensure};
use memchr::memmem::Finder;

use super::catalogue::Size;
use super::holds::{self, Holds};
use super::server::{Accounts, Server};
use super::{Setup, measure, post, text_field};
use crate::aims;
use crate::cpu_time::CpuTime;
use crate::figures::http::CONNECTIONS;
use crate::http_load::{Maker, Pace, load};
use crate::machine::resident_bytes_of;
use crate::report::{Includes, per_s, row, title};
use crate::stopwatch::{now, rate};

const TTL_S: u32 = 60;
const MINUTE: Duration = Duration::from_secs(60);
/// Access tokens are valid for 15 minutes.
const REFRESH_EVERY: Duration = Duration::from_secs(540);
/// The peak is measured over this time, in which the first holds expire.
const PEAK_FOR: Duration = Duration::from_secs(90);
/// Lines of the server's log that are printed for each minute.
const LOG_LINES: usize = 6;
/// By default these two grow to 20 GiB. Every change is still written to both.
const SIZES: &str = "[feed]\nmax_mib = 512\n[audit]\nmax_mib = 256\n";

/// Replies since the last row. Relaxed throughout: they publish nothing.
#[derive(Default)]
struct Counts {
    held: AtomicU64,
    failed: AtomicU64,
    /// Of the whole run.
    first_failure: OnceLock<String>,
}

struct Guest {
    access_token: String,
    refresh_token: String,
    refresh_at: Instant,
}

/// Fails if a target is missed, or if any request does.
pub fn run(setup: &Setup<'_>, minutes: u32) -> anyhow::Result<()> {
    title("lasting", Includes::Http, &format!(
        "Single holds with ttl_s = {TTL_S} on {CONNECTIONS} connections for {minutes} minutes, at half of the peak. The guests take turns,
         and each refreshes its session every nine minutes; those requests are not in the rate.",
    ));
    let accounts = Accounts::create(setup.scratch, holds::guest_count())?;
    let program = setup.builds.first.as_deref();
    let server =
        Server::start_with("Holdfast", program, setup.scratch, Some(&accounts), Size::FULL, SIZES)?;
    let at_peak = Holds::new(&accounts.access_tokens, holds::bodies(&server.catalogue, TTL_S));
    let peak = measure(&server.child, at_peak.makers(CONNECTIONS), Pace::Closed, PEAK_FOR)?.rate();
    row("peak", &per_s(peak), "");
    let counts = Arc::new(Counts::default());
    let makers = makers(&server, &accounts, &counts, at_peak.sent());
    let (address, pace) = (server.child.address, Pace::Open(peak / 2.0));
    let guests = thread::spawn(move || load(address, makers, pace, MINUTE * minutes));
    let mut log = BufReader::new(server.log()?);
    let start = now();
    let mut resident = Vec::new();
    for minute in 1..=minutes {
        let before = CpuTime::of(server.child.id());
        thread::sleep((MINUTE * minute).saturating_sub(start.elapsed()));
        let held = counts.held.swap(0, Ordering::Relaxed);
        let failed = counts.failed.swap(0, Ordering::Relaxed);
        let remark = format!(
            "{failed} failed; {} MiB resident; {} MiB on disk; server {}",
            resident_bytes_of(server.child.id()) >> 20,
            server.disk_mib()?,
            CpuTime::of(server.child.id()).since(&before).each(held),
        );
        row(&format!("minute {minute}"), &per_s(rate(held, MINUTE)), &remark);
        if let Some(reply) = counts.first_failure.get().filter(|_| failed > 0) {
            println!("     the run's first failure: {reply}");
        }
        // It has the snapshots and the alarms, and is removed with the server.
        let lines = (&mut log).lines().collect::<Result<Vec<_>, _>>()?;
        for line in lines.iter().rev().take(LOG_LINES).rev() {
            println!("     {line}");
        }
        resident.push(resident_bytes_of(server.child.id()) as f64);
        if guests.is_finished() {
            break;
        }
    }
    guests.join().map_err(|_| anyhow!("the load panicked"))??.check()?;
    let growth = growth(&resident);
    aims::LASTING_MEMORY.measured(growth);
    ensure!(aims::LASTING_MEMORY.is_met(growth), "the memory still grows");
    Ok(())
}

/// The memory at the end ÷ that after three quarters. Each is the highest of a twelfth of the run,
/// because it rises and falls with the snapshots.
fn growth(resident: &[f64]) -> f64 {
    let highest = |end: usize| {
        let before = resident[..end].iter().rev().take(resident.len().div_ceil(12));
        before.copied().fold(f64::NAN, f64::max)
    };
    highest(resident.len()) / highest((resident.len() * 3).div_ceil(4))
}

/// Each connection has guests of its own, whose refreshes are spread evenly over time. The keys
/// before `first_key` are used.
fn makers(
    server: &Server,
    accounts: &Accounts,
    counts: &Arc<Counts>,
    first_key: usize,
) -> Vec<Maker> {
    let bodies: Arc<[String]> = holds::bodies(&server.catalogue, TTL_S).into();
    let all = accounts.access_tokens.len();
    let start = now();
    let mut makers = Vec::<Maker>::new();
    for connection in 0..CONNECTIONS {
        let guest = |nth: usize| Guest {
            access_token: accounts.access_tokens[nth].clone(),
            refresh_token: accounts.refresh_tokens[nth].clone(),
            // The factor is a prime, which parts those who come one after the other.
            refresh_at: start + REFRESH_EVERY.mul_f64((nth * 7_919 % all) as f64 / all as f64),
        };
        let mut guests: Vec<Guest> = (connection..all).step_by(CONNECTIONS).map(guest).collect();
        let bodies = Arc::clone(&bodies);
        let counts = Arc::clone(counts);
        let held = Finder::new(r#""id":"hold_"#);
        let mut sent: usize = 0;
        makers.push(Box::new(move |out, reply| {
            let turns = guests.len();
            if held.find(reply).is_some() {
                counts.held.fetch_add(1, Ordering::Relaxed);
            } else if sent > 0 {
                let reply = String::from_utf8_lossy(reply);
                if !guests[sent % turns].take_tokens(&reply) {
                    counts.failed.fetch_add(1, Ordering::Relaxed);
                    counts.first_failure.get_or_init(|| reply.into_owned());
                }
            }
            sent += 1;
            let guest = &guests[sent % turns];
            if now() < guest.refresh_at {
                let number = first_key + sent * CONNECTIONS + connection;
                holds::write(out, &guest.access_token, number, &bodies[number % bodies.len()]);
            } else {
                let body = format!(r#"{{"refresh_token":"{}"}}"#, guest.refresh_token);
                out.extend_from_slice(post("/v1/auth/refresh", "", &body).as_bytes());
            }
        }));
    }
    makers
}

impl Guest {
    /// Returns whether the reply has any.
    fn take_tokens(&mut self, reply: &str) -> bool {
        let tokens = text_field(reply, "access_token").zip(text_field(reply, "refresh_token"));
        if let Some((access_token, refresh_token)) = tokens {
            access_token.clone_into(&mut self.access_token);
            refresh_token.clone_into(&mut self.refresh_token);
            self.refresh_at += REFRESH_EVERY;
        }
        tokens.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_ten_minutes_of_two_hours_are_compared_with_those_before_the_ninetieth() {
        let long = [vec![900.0; 80], vec![100.0; 10], vec![900.0; 20], vec![103.0; 10]].concat();
        for (resident, expected) in [(&long[..], 1.03), (&[1.0, 9.0, 2.0, 4.0], 2.0), (&[3.0], 1.0)]
        {
            assert!((growth(resident) - expected).abs() < 1e-9, "{resident:?}");
        }
    }
}
