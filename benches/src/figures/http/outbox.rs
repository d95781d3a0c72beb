//! How long after a booking its mail and its webhook arrive, at a steady rate of bookings, and
//! what both cost a hold.
//!
//! Both receivers are in this process, and answer at once. A booking's id says when its request was
//! handled, so a lag includes the payment and the log.

use std::collections::HashMap;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::ensure;
use holdfast_engine::ids::BookingId;
use holdfast_server::clock::wall_clock_ms;

use super::{Door, Load, mirrored};
use crate::figures::Scale;
use crate::guests::Then;
use crate::http_load::{Pace, Wire};
use crate::report::{Includes, Latencies, figure, medians, row, title};
use crate::stopwatch::now;

const BOOKINGS_PER_S: usize = 1_000;
/// How long after the load the last message may arrive.
const PATIENCE: Duration = Duration::from_secs(120);
/// A booking's id, with its prefix.
const ID_BYTES: usize = 30;

/// The lag of the first message about each booking.
#[derive(Clone, Default)]
struct Arrived(Arc<Mutex<HashMap<BookingId, Duration>>>);

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let per_s = scale.of(BOOKINGS_PER_S);
    let time = Duration::from_secs(if scale.quick { 2 } else { 10 });
    title("outbox", Includes::Http, &format!(
        "{per_s} bookings per second for {time:?}. Each is mailed to its guest over SMTP, and posted to one webhook.
         From the booking's request to the last byte at the receiver, without TLS."
    ));
    let (mails, posts) = (Arrived::default(), Arrived::default());
    let (smtp, receiver) = (mails.listen(take_mails)?, posts.listen(take_posts)?);
    let sections = format!(
        "[mail]\nfrom = \"desk@example.com\"\nsmtp = \"smtp://{smtp}\"\n\
         [webhooks]\nallow_private = true\n"
    );
    let start = || {
        let door = mirrored::open(scratch, &sections)?;
        subscribe(&door, receiver).map(|()| door)
    };
    let door = start()?;
    // A hold comes before each booking.
    let load = Load { then: Then::Book, pace: Pace::Open(2.0 * per_s as f64), time };
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let measured = load.run(&door.server, &door.place())?;
        measured.show(round, "holds and bookings");
        // Each connection may have ended after a hold.
        let least =
            (measured.done.latencies.count() as usize).saturating_sub(super::CONNECTIONS) / 2;
        settle([&mails, &posts], least)?;
        rounds.push([("mail", &mails), ("webhook", &posts)].map(|(name, arrived)| {
            let mut lags = Latencies::new();
            arrived.lags().drain().for_each(|(_, lag)| lags.record(lag));
            row(
                &format!("round {round}: {name}'s lag"),
                &lags.count().to_string(),
                &lags.summary(),
            );
            lags.at(0.99).as_secs_f64()
        }));
    }
    let [mail, webhook] = medians(&rounds);
    figure("mail's lag at 1,000 bookings/s, p99, s", mail);
    figure("webhook's lag at 1,000 bookings/s, p99, s", webhook);
    drop(door);
    let [tail, _, added_us] = mirrored::beside(scale, scratch, "outbox", start, || Ok(()))?;
    row("processor time added to a hold", &format!("{added_us:.1} µs"), "both read the whole feed");
    figure("hold p99 with mail and webhooks ÷ without", tail);
    Ok(())
}

fn subscribe(door: &Door, receiver: SocketAddr) -> anyhow::Result<()> {
    let body = format!(r#"{{"url":"http://{receiver}/","types":["booking.confirmed"]}}"#);
    let request = format!(
        "POST /v1/webhooks HTTP/1.1\r\nhost: bench\r\ncontent-type: application/json\r\n\
         authorization: Bearer {}\r\nidempotency-key: bench\r\ncontent-length: {}\r\n\r\n{body}",
        door.tokens.of_partner(),
        body.len(),
    );
    let (status, reply) = Wire::once(door.server.address, request.as_bytes())?;
    ensure!(status == 201, "{status}: {reply}");
    Ok(())
}

/// Waits until both have the same number of bookings, at least `least`, and get no more.
fn settle(both: [&Arrived; 2], least: usize) -> anyhow::Result<()> {
    let (start, mut before) = (now(), [0; 2]);
    loop {
        std::thread::sleep(Duration::from_millis(500));
        let counts = both.map(|arrived| arrived.lags().len());
        if counts == before && counts[0] == counts[1] && counts[0] >= least.max(1) {
            return Ok(());
        }
        ensure!(start.elapsed() < PATIENCE, "mails and posts of {least} bookings: {counts:?}");
        before = counts;
    }
}

type Serve = fn(&Arrived, BufReader<TcpStream>) -> io::Result<()>;

impl Arrived {
    /// Serves each connection on a thread, until the process ends.
    fn listen(&self, serve: Serve) -> io::Result<SocketAddr> {
        let (listener, arrived) = (TcpListener::bind("127.0.0.1:0")?, self.clone());
        let address = listener.local_addr()?;
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let arrived = arrived.clone();
                std::thread::spawn(move || serve(&arrived, BufReader::new(stream)));
            }
        });
        Ok(address)
    }

    fn note(&self, message: &str) {
        let id = message.find("bkg_").and_then(|at| message.get(at..at + ID_BYTES)?.parse().ok());
        if let Some(id @ BookingId(bits)) = id {
            let lag = Duration::from_millis(wall_clock_ms().saturating_sub((bits >> 80) as u64));
            self.lags().entry(id).or_insert(lag);
        }
    }

    fn lags(&self) -> MutexGuard<'_, HashMap<BookingId, Duration>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The id is in the calendar file.
fn take_mails(arrived: &Arrived, mut stream: BufReader<TcpStream>) -> io::Result<()> {
    stream.get_mut().write_all(b"220 bench\r\n")?;
    loop {
        if read_to(&mut stream, "\r\n")? == "DATA\r\n" {
            stream.get_mut().write_all(b"354 go on\r\n")?;
            arrived.note(&read_to(&mut stream, "\r\n.\r\n")?);
        }
        stream.get_mut().write_all(b"250 ok\r\n")?;
    }
}

fn take_posts(arrived: &Arrived, mut stream: BufReader<TcpStream>) -> io::Result<()> {
    loop {
        let head = read_to(&mut stream, "\r\n\r\n")?;
        let length = head.lines().find_map(|it| it.strip_prefix("content-length: ")?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        stream.read_exact(&mut body)?;
        arrived.note(&String::from_utf8_lossy(&body));
        stream.get_mut().write_all(b"HTTP/1.1 204 No Content\r\n\r\n")?;
    }
}

/// Whole lines, up to and with `end`.
fn read_to(stream: &mut impl BufRead, end: &str) -> io::Result<String> {
    let mut text = String::new();
    while !text.ends_with(end) {
        if stream.read_line(&mut text)? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(text)
}
