//! The load generator: one thread, persistent connections, requests built as they are sent.
//!
//! Writes a request in one call, and reads a reply by its `Content-Length` or up to its last chunk,
//! without pipelining. It shares the machine with the server, so it does as little as possible.

use std::net::SocketAddr;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use memchr::memmem::Finder;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use crate::dice::Dice;
use crate::report::Latencies;
use crate::stopwatch::{now, rate};

/// Writes the next request of a connection into the buffer, and may read the body of the previous
/// reply, which is empty at first.
pub type Maker = Box<dyn FnMut(&mut Vec<u8>, &[u8]) + Send>;

/// When a connection sends its requests.
#[derive(Debug, Clone, Copy)]
pub enum Pace {
    /// As soon as it has the previous reply.
    Closed,
    /// The same, but each connection ends after this many requests.
    Each(u64),
    /// The same, but the connections start spread over this time, and so stay apart if all wait
    /// equally long.
    Spread(Duration),
    /// At random times chosen in advance, with this rate over all connections, independent of the
    /// replies. Waiting for a previous reply counts as latency.
    Open(f64),
}

/// The result of a load.
pub struct Done {
    pub latencies: Latencies,
    pub time: Duration,
    /// Unsuccessful replies, by status.
    pub failed: Vec<(u16, u64)>,
}

impl Done {
    pub fn rate(&self) -> f64 {
        rate(self.latencies.count(), self.time)
    }
}

/// Runs one load on the current thread.
pub fn load(
    address: SocketAddr,
    makers: Vec<Maker>,
    pace: Pace,
    time: Duration,
) -> anyhow::Result<Done> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(connections(address, makers, pace, time))
}

async fn connections(
    address: SocketAddr,
    makers: Vec<Maker>,
    pace: Pace,
    time: Duration,
) -> anyhow::Result<Done> {
    let count = makers.len();
    let mut wires = Vec::with_capacity(count);
    for _ in 0..count {
        wires.push(Wire::connect(address).await?);
    }
    let requests = if let Pace::Each(requests) = pace { requests } else { u64::MAX };
    let start = now();
    let until = start + time;
    let mut tasks = JoinSet::new();
    for (nth, (wire, maker)) in (0u64..).zip(wires.into_iter().zip(makers)) {
        let pacer = Pacer::new(pace, count, nth, start);
        tasks.spawn(connection(wire, maker, pacer, until, requests));
    }
    let results = tasks.join_all().await;
    let mut done = Done { time: start.elapsed(), latencies: Latencies::new(), failed: Vec::new() };
    for result in results {
        let (latencies, failed) = result?;
        done.latencies.add(&latencies);
        for (status, count) in failed {
            match done.failed.iter_mut().find(|known| known.0 == status) {
                Some(known) => known.1 += count,
                None => done.failed.push((status, count)),
            }
        }
    }
    Ok(done)
}

type OneDone = (Latencies, Vec<(u16, u64)>);

async fn connection(
    mut wire: Wire,
    mut maker: Maker,
    mut pacer: Pacer,
    until: Instant,
    requests: u64,
) -> anyhow::Result<OneDone> {
    let (mut latencies, mut failed) = (Latencies::new(), Vec::<(u16, u64)>::new());
    let mut request = Vec::with_capacity(2_048);
    loop {
        let start = pacer.next().await;
        if start >= until || latencies.count() == requests {
            return Ok((latencies, failed));
        }
        request.clear();
        maker(&mut request, wire.body());
        let status = wire.exchange(&request).await?;
        latencies.record(start.elapsed());
        if !(200..300).contains(&status) {
            match failed.iter_mut().find(|known| known.0 == status) {
                Some(known) => known.1 += 1,
                None => failed.push((status, 1)),
            }
        }
    }
}

/// The send times of one connection.
struct Pacer {
    mean: Option<Duration>,
    /// When the next request is due; in a closed loop, only the first.
    due: Instant,
    dice: Dice,
}

impl Pacer {
    fn new(pace: Pace, connections: usize, nth: u64, start: Instant) -> Self {
        let (mean, due) = match pace {
            Pace::Closed | Pace::Each(_) => (None, start),
            Pace::Spread(over) => (None, start + over.mul_f64(nth as f64 / connections as f64)),
            Pace::Open(per_s) => (Some(Duration::from_secs_f64(connections as f64 / per_s)), start),
        };
        Self { mean, due, dice: Dice::new(nth) }
    }

    /// Waits for the next send time; returns the start of the request's latency. It excludes the
    /// timer's own delay (about a millisecond), but includes waiting for a late reply.
    async fn next(&mut self) -> Instant {
        let Some(mean) = self.mean else {
            if now() < self.due {
                tokio::time::sleep_until(self.due.into()).await;
            }
            return now();
        };
        // Exponential intervals: independent arrivals.
        let uniform = (self.dice.next() >> 11) as f64 / (1u64 << 53) as f64;
        self.due += mean.mul_f64(-(1.0 - uniform).ln());
        if now() < self.due {
            tokio::time::sleep_until(self.due.into()).await;
            return now();
        }
        self.due
    }
}

/// The end of a reply in chunks, such as a compressed one.
const LAST_CHUNK: &[u8] = b"\r\n0\r\n\r\n";

/// One persistent connection.
pub struct Wire {
    stream: TcpStream,
    /// The last reply.
    buffer: Vec<u8>,
    /// Where its body begins.
    body: usize,
}

impl Wire {
    pub async fn connect(address: SocketAddr) -> std::io::Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        Ok(Self { stream, buffer: Vec::with_capacity(16 * 1_024), body: 0 })
    }

    /// One request; returns status and body.
    pub async fn send(&mut self, request: &[u8]) -> anyhow::Result<(u16, String)> {
        let status = self.exchange(request).await?;
        Ok((status, String::from_utf8_lossy(self.body()).into_owned()))
    }

    /// Sends a request and reads the whole reply; returns its status.
    async fn exchange(&mut self, request: &[u8]) -> anyhow::Result<u16> {
        self.stream.write_all(request).await?;
        self.buffer.clear();
        let (status, body, whole) = loop {
            let read = self.stream.read_buf(&mut self.buffer).await?;
            ensure!(read > 0, "the server closed the connection");
            if let Some(found) = head(&self.buffer)? {
                break found;
            }
        };
        let is_whole = |reply: &[u8]| {
            whole.map_or_else(|| reply.ends_with(LAST_CHUNK), |it| reply.len() >= it)
        };
        while !is_whole(&self.buffer) {
            ensure!(self.stream.read_buf(&mut self.buffer).await? > 0, "the reply was cut off");
        }
        self.body = body;
        Ok(status)
    }

    fn body(&self) -> &[u8] {
        self.buffer.get(self.body..).unwrap_or_default()
    }

    /// One request on a new connection; returns status and body.
    pub fn once(address: SocketAddr, request: &[u8]) -> anyhow::Result<(u16, String)> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(async { Self::connect(address).await?.send(request).await })
    }
}

/// Status, start of the body, and total length of a reply whose head is complete; no length if it
/// comes in chunks.
fn head(bytes: &[u8]) -> anyhow::Result<Option<(u16, usize, Option<usize>)>> {
    static END: LazyLock<Finder> = LazyLock::new(|| Finder::new("\r\n\r\n"));
    // hyper writes names in lower case.
    static LENGTH: LazyLock<Finder> = LazyLock::new(|| Finder::new("\ncontent-length: "));
    let Some(end) = END.find(bytes) else { return Ok(None) };
    let text = std::str::from_utf8(&bytes[..end])?;
    let status = text.get(9..12).context("no status")?.parse()?;
    let body = end + END.needle().len();
    let Some(at) = LENGTH.find(text.as_bytes()) else {
        ensure!(
            text.contains(
                "
transfer-encoding: chunked"
            ),
            "a reply without Content-Length"
        );
        return Ok(Some((status, body, None)));
    };
    let length = text[at + LENGTH.needle().len()..].lines().next().unwrap_or_default();
    Ok(Some((status, body, Some(body + length.parse::<usize>()?))))
}
