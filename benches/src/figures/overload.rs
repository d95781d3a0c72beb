//! Requests at three times the server's capacity: how many it still answers, and how long a booking
//! takes.

mod waiting;

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use holdfast_server::config::Shares;

use super::Scale;
use super::http::Door;
use crate::cpu_share::pin;
use crate::dice::Dice;
use crate::guests::{HOLDS_OF_A_GUEST, Searches, write_body};
use crate::http_load::{Done, Maker, Pace, Wire, load};
use crate::machine;
use crate::report::{Includes, per_s, row, short, title};
use crate::world::Requests;

/// Connections for searches, below and above the server's capacity.
const CONNECTIONS: usize = 64;
const CONNECTIONS_OVER: usize = 512;
/// The load, as a multiple of the server's capacity.
const OVER: f64 = 3.0;
/// The minimum share of its peak throughput that the server must keep.
const GOODPUT_MIN: f64 = 0.7;
/// The maximum p99 of bookings, as a multiple of an idle server's.
const BOOKINGS_P99_MAX: f64 = 5.0;
/// Bookings per second, from holds created in advance.
const BOOKINGS_PER_S: f64 = 20.0;

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("overload", Includes::Http, &format!(
        "The real server on one core, the load on another. Its limits are active: {}.
         Searches of the city: its maximum rate in a closed loop over {CONNECTIONS} connections, then {OVER} times that rate
         in an open loop over {CONNECTIONS_OVER}. At the same time {BOOKINGS_PER_S} bookings per second of existing holds.
         Goodput is what was answered with 200; the rest was shed with 503 and Retry-After. It fails if goodput is
         below {GOODPUT_MIN} of the peak, or bookings take more than {BOOKINGS_P99_MAX} x as long as on an idle server.",
        Shares::LOAD,
    ));
    let door = Door::open(scratch, 0)?;
    let _cores = OwnCores::note()?;
    if let Err(why) = pin(door.server.id(), "0").and_then(|()| pin(std::process::id(), "1")) {
        row("SKIPPED: cannot bind processes to a core", "", &format!("{why:#}"));
        return Ok(());
    }
    let time = Duration::from_secs(if scale.quick { 3 } else { 10 });
    let address = door.server.address;
    let mut held = hold_ahead(&door, "booker", booked_in(time) * 2)?;
    let unloaded = bookings(address, &mut held, time)?;
    row(
        "bookings, server idle",
        &short(unloaded.latencies.at(0.99)),
        &unloaded.latencies.summary(),
    );
    let city = Searches::of_city(door.world);
    let peak = load(address, city.makers(address, CONNECTIONS), Pace::Closed, time)?;
    ensure!(peak.failed.is_empty(), "shed at its own pace: {:?}", peak.failed);
    row("searches, closed loop", &per_s(peak.rate()), &peak.latencies.summary());
    let (over, booked) = std::thread::scope(|scope| {
        let pace = Pace::Open(peak.rate() * OVER);
        let makers = city.makers(address, CONNECTIONS_OVER);
        let searches = scope.spawn(move || load(address, makers, pace, time));
        let booked = bookings(address, &mut held, time);
        let over = searches.join().map_err(|_| anyhow::anyhow!("the load panicked"))?;
        anyhow::Ok((over?, booked?))
    })?;
    let share = goodput(&over) / peak.rate();
    row(
        &format!("searches, {OVER} x that rate"),
        &per_s(goodput(&over)),
        &format!("{share:.2} of the peak; shed {:?}; {}", over.failed, over.latencies.summary()),
    );
    row(
        "bookings at the same time",
        &short(booked.latencies.at(0.99)),
        &format!(
            "p99 {:.1} x the idle server's; not booked {:?}; {}",
            ratio(&booked, &unloaded),
            booked.failed,
            booked.latencies.summary()
        ),
    );
    waiting::run(&door, time)?;
    let slower = ratio(&booked, &unloaded);
    ensure!(
        share >= GOODPUT_MIN,
        "goodput is {share:.2} of the peak; it must be at least {GOODPUT_MIN}"
    );
    ensure!(
        slower <= BOOKINGS_P99_MAX,
        "bookings take {slower:.1} x as long as on an idle server; the maximum is \
         {BOOKINGS_P99_MAX}"
    );
    Ok(())
}

/// The p99 of one load relative to another's.
fn ratio(one: &Done, other: &Done) -> f64 {
    let [one, other] = [one, other].map(|done| done.latencies.at(0.99).as_secs_f64());
    one / other.max(1e-9)
}

/// Successful replies per second.
fn goodput(done: &Done) -> f64 {
    let failed: u64 = done.failed.iter().map(|(_, count)| count).sum();
    done.latencies.count().saturating_sub(failed) as f64 / done.time.as_secs_f64()
}

/// The cores that this process may use. Dropping it gives them back, for the benchmarks that follow.
struct OwnCores(String);

impl OwnCores {
    fn note() -> anyhow::Result<Self> {
        let status = std::fs::read_to_string("/proc/self/status")?;
        Ok(Self(machine::field(&status, "Cpus_allowed_list").to_owned()))
    }
}

impl Drop for OwnCores {
    fn drop(&mut self) {
        // Where this fails, binding the process has failed too.
        let _ = pin(std::process::id(), &self.0);
    }
}

/// A guest's token, and a hold to book.
type Held = (String, String);

/// Creates holds for guests with this name, who will book them.
fn hold_ahead(door: &Door, name: &str, count: usize) -> anyhow::Result<Vec<Held>> {
    let mut requests = Requests::new(door.world, 5_000, 1);
    let mut held = Vec::with_capacity(count);
    let (mut token, mut body) = (String::new(), String::new());
    while held.len() < count {
        if held.len().is_multiple_of(HOLDS_OF_A_GUEST) {
            token = door.token(&format!("{name}-{}", held.len()));
        }
        body.clear();
        write_body(&mut body, &requests.draw());
        let request = post(door.server.address, "/v1/holds", &token, held.len() as u128, &body);
        let (status, reply) = Wire::once(door.server.address, &request)?;
        ensure!(status == 201, "{status}: {reply}");
        let id = reply.split("\"id\":\"").nth(1).and_then(|rest| rest.split('"').next());
        held.push((token.clone(), id.context("a hold's id")?.to_owned()));
    }
    Ok(held)
}

/// More holds than an open loop can book in this time.
fn booked_in(time: Duration) -> usize {
    (BOOKINGS_PER_S * time.as_secs_f64() * 1.5).ceil() as usize + 32
}

/// Books in an open loop on one connection.
fn bookings(address: SocketAddr, held: &mut Vec<Held>, time: Duration) -> anyhow::Result<Done> {
    let mine = held.split_off(held.len().saturating_sub(booked_in(time)));
    let (mut mine, mut dice) = (mine.into_iter(), Dice::new(held.len() as u64));
    let maker: Maker = Box::new(move |out, _| {
        let held = mine.next().unwrap_or_default();
        out.extend_from_slice(&book(address, &held, dice.wide(), "tok_ok"));
    });
    load(address, vec![maker], Pace::Open(BOOKINGS_PER_S), time)
}

fn book(address: SocketAddr, (token, hold): &Held, key: u128, payment: &str) -> Vec<u8> {
    let body = format!(
        r#"{{"hold_id":"{hold}","guest":{{"name":"Somchai Jaidee","email":"s@example.com"}},"payment":{{"method":"mock","token":"{payment}"}}}}"#
    );
    post(address, "/v1/bookings", token, key, &body)
}

fn post(address: SocketAddr, path: &str, token: &str, key: u128, body: &str) -> Vec<u8> {
    format!(
        "POST {path} HTTP/1.1\r\nhost: {address}\r\ncontent-type: application/json\r\n\
         authorization: Bearer {token}\r\nidempotency-key: {key:032x}\r\n\
         content-length: {}\r\n\r\n{body}",
        body.len()
    )
    .into_bytes()
}
