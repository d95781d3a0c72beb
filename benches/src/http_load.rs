//! The load generator: one thread, persistent connections, requests built as they are sent.
//!
//! Writes a request in one call, and reads a reply by its `Content-Length` or up to its last chunk,
//! without pipelining. It shares the machine with the server, so it does as little as possible.

use std::borrow::Cow;
use std::io::read_to_string;
use std::net::SocketAddr;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use flate2::bufread::GzDecoder;
use memchr::memmem::Finder;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Runtime};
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
    /// At random times chosen in advance, with this rate over all connections, independent of the
    /// replies. An idle connection takes the next time; waiting for one counts as latency.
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

    /// Fails unless every request has succeeded.
    pub fn check(&self) -> anyhow::Result<()> {
        ensure!(self.failed.is_empty(), "unsuccessful replies, by status: {:?}", self.failed);
        Ok(())
    }
}

/// Runs one load on the current thread.
pub fn load(
    address: SocketAddr,
    makers: Vec<Maker>,
    pace: Pace,
    time: Duration,
) -> anyhow::Result<Done> {
    runtime()?.block_on(load_over(&[address], makers, pace, time, |_, _| true))
}

/// A runtime on the current thread.
pub fn runtime() -> std::io::Result<Runtime> {
    Builder::new_current_thread().enable_all().build()
}

/// One load, whose connections go to these addresses in turn. Each gives the status and the latency
/// of every reply to `goes_on`, and ends early if that says no.
pub async fn load_over(
    addresses: &[SocketAddr],
    makers: Vec<Maker>,
    pace: Pace,
    time: Duration,
    goes_on: impl Fn(u16, Duration) -> bool + Clone + Send + 'static,
) -> anyhow::Result<Done> {
    let count = makers.len();
    let mut wires = Vec::with_capacity(count);
    for address in addresses.iter().cycle().take(count) {
        wires.push(Wire::connect(*address).await?);
    }
    let requests = if let Pace::Each(requests) = pace { requests } else { u64::MAX };
    let start = now();
    let until = start + time;
    let mut tasks = JoinSet::new();
    let pacer = Pacer::new(pace, start, until);
    for (wire, maker) in wires.into_iter().zip(makers) {
        tasks.spawn(connection(wire, maker, pacer.clone(), requests, goes_on.clone()));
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
    pacer: Pacer,
    requests: u64,
    goes_on: impl Fn(u16, Duration) -> bool,
) -> anyhow::Result<OneDone> {
    let (mut latencies, mut failed) = (Latencies::new(), Vec::<(u16, u64)>::new());
    let mut request = Vec::with_capacity(2_048);
    while latencies.count() < requests
        && let Some(start) = pacer.next().await?
    {
        request.clear();
        maker(&mut request, wire.body());
        let status = wire.exchange(&request).await?;
        let latency = start.elapsed();
        latencies.record(latency);
        if !(200..300).contains(&status) {
            match failed.iter_mut().find(|known| known.0 == status) {
                Some(known) => known.1 += 1,
                None => failed.push((status, 1)),
            }
        }
        if !goes_on(status, latency) {
            break;
        }
    }
    Ok((latencies, failed))
}

/// A step of the runtime's timer.
const TIMER_STEP: Duration = Duration::from_millis(1);
/// An open load that is so far behind fails.
const BACKLOG_MAX: Duration = Duration::from_secs(5);

/// The send times of a load. Its clones share them.
#[derive(Clone)]
pub struct Pacer {
    /// The mean interval of an open load.
    mean: Option<Duration>,
    latest: Arc<Mutex<(Instant, Dice)>>,
    until: Instant,
}

impl Pacer {
    pub fn new(pace: Pace, start: Instant, until: Instant) -> Self {
        let mean = if let Pace::Open(per_s) = pace { Some(per_s.recip()) } else { None };
        let latest = Mutex::new((start, Dice::new(mean.map_or(0, f64::to_bits)))).into();
        Self { mean: mean.map(Duration::from_secs_f64), latest, until }
    }

    /// Waits for the next send time, and returns the start of the request's latency; `None` at the
    /// end. Only one step of the timer is not counted.
    pub async fn next(&self) -> anyhow::Result<Option<Instant>> {
        let Some(mean) = self.mean else { return Ok(Some(now()).filter(|now| *now < self.until)) };
        let due = {
            let (latest, dice) = &mut *self.latest.lock().unwrap_or_else(PoisonError::into_inner);
            *latest += mean.mul_f64(dice.exponential());
            *latest
        };
        if due >= self.until {
            return Ok(None);
        }
        if now() >= due {
            ensure!(due.elapsed() < BACKLOG_MAX, "the server fell {BACKLOG_MAX:?} behind");
            return Ok(Some(due));
        }
        tokio::time::sleep_until(due.into()).await;
        Ok(Some(now().min(due + TIMER_STEP)))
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
        Ok((status, text_of(self.body()).into_owned()))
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
        runtime()?.block_on(async { Self::connect(address).await?.send(request).await })
    }
}

/// The text of a body that may be in gzip.
pub fn text_of(body: &[u8]) -> Cow<'_, str> {
    let unpacked = body.starts_with(&[0x1f, 0x8b]).then(|| read_to_string(GzDecoder::new(body)));
    unpacked.and_then(Result::ok).map_or_else(|| String::from_utf8_lossy(body), Cow::Owned)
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
        ensure!(text.contains("\ntransfer-encoding: chunked"), "a reply without Content-Length");
        return Ok(Some((status, body, None)));
    };
    let length = text[at + LENGTH.needle().len()..].lines().next().unwrap_or_default();
    Ok(Some((status, body, Some(body + length.parse::<usize>()?))))
}
