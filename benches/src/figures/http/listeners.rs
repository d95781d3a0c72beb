//! Availability streams: the memory of idle listeners, and how soon they learn of a change.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::mpsc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use holdfast_engine::ids::{HotelId, HotelIx};
use memchr::memmem;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Runtime};

use super::{CONNECTIONS, Door, Load, Measured, reserve_mib};
use crate::child::Child;
use crate::figures::Scale;
use crate::guests::holder;
use crate::http_load::{Maker, Pace};
use crate::machine::resident_bytes_of;
use crate::report::{Includes, Latencies, big, figure, medians, row, title};
use crate::stopwatch::now;
use crate::world::World;

const LISTENERS: usize = 10_000;
/// With all of them, five hear of each change, which keeps two cores busy.
const FEW_LISTENERS: usize = 200;
const CHANGES_PER_S: usize = 5_000;
/// How long after the load an event counts as lost.
const LOST_AFTER: Duration = Duration::from_secs(30);

type Stream = Lines<BufReader<TcpStream>>;

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let (wanted, per_s) = (scale.of(LISTENERS), scale.of(CHANGES_PER_S));
    title("listeners", Includes::Http, &format!(
        "{wanted} availability streams, spread over the hotels, each on its own connection. Then {per_s} holds per second.
         The delay counts from the moment a hold is sent, so it includes the commit."
    ));
    let files = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: files, maximum: files })?;
    let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    memory(scratch, &runtime, wanted)?;
    for listeners in [scale.of(FEW_LISTENERS), wanted] {
        let rounds =
            scale.rounds().map(|round| Ok([delay_p99_ms(scratch, listeners, scale, round)?]));
        let [median] = medians(&rounds.collect::<anyhow::Result<Vec<_>>>()?);
        figure(&format!("from a hold to one of {listeners} listeners, p99, ms"), median);
    }
    Ok(())
}

fn delay_p99_ms(scratch: &Path, wanted: usize, scale: Scale, round: u32) -> anyhow::Result<f64> {
    // A new server: one that is closing the last round's streams refuses new ones.
    let door = &Door::open(scratch, reserve_mib(scale))?;
    let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let ((tell, heard), mut hotels) = (mpsc::channel(), Vec::new());
    for (hotel, stream) in runtime.block_on(open_all(door, wanted))? {
        runtime.spawn(listen(stream, hotels.len(), tell.clone()));
        hotels.push(hotel);
    }
    let sent = hold(door, scale, round)?;
    let due = hotels.iter().map(|hotel| sent.get(hotel).map_or(&[][..], Vec::as_slice).iter());
    let (mut due, mut delays) = (due.collect::<Vec<_>>(), Latencies::new());
    for _ in 0..due.iter().map(ExactSizeIterator::len).sum() {
        let (listener, at) = heard.recv_timeout(LOST_AFTER).context("an event was lost")?;
        delays.record(at - *due[listener].next().context("an event came twice")?);
    }
    row(
        &format!("round {round}:   events of {} listeners", hotels.len()),
        &big(delays.count() as f64),
        &delays.summary(),
    );
    Ok(delays.at(0.99).as_secs_f64() * 1e3)
}

/// With few hotels: what the replay of a large world frees would hide the listeners' memory.
fn memory(scratch: &Path, runtime: &Runtime, wanted: usize) -> anyhow::Result<()> {
    let door =
        Door::with_world(scratch, |first| World::of(10, first), |dir| Child::server(dir, 0))?;
    // With the first reply, the server's start is over.
    runtime.block_on(open_all(&door, 1))?;
    let before = resident_bytes_of(door.server.id());
    let streams = runtime.block_on(open_all(&door, wanted))?;
    let grown = resident_bytes_of(door.server.id()).saturating_sub(before);
    let each = grown.checked_div(streams.len()).context("the server takes no listener")?;
    let remark =
        if streams.len() < wanted { "all that the limit of open files allows" } else { "" };
    row("idle listeners", &streams.len().to_string(), remark);
    row("resident bytes of each", &big(each as f64), "without the kernel's sockets");
    figure("10,000 idle listeners, MB", (each * LISTENERS) as f64 / 1e6);
    Ok(())
}

/// As many streams as are wanted and the server takes, for one hotel after the other.
async fn open_all(door: &Door, wanted: usize) -> anyhow::Result<Vec<(HotelId, Stream)>> {
    let mut streams = Vec::new();
    for hotel in (0..door.world.hotels).cycle().take(wanted) {
        let hotel = HotelId(World::hotel_id(HotelIx(hotel)));
        let Some(stream) = open(door.server.address, hotel).await? else { break };
        streams.push((hotel, stream));
    }
    Ok(streams)
}

/// A stream that has got its snapshot; `None` if the server takes no more.
async fn open(address: SocketAddr, hotel: HotelId) -> anyhow::Result<Option<Stream>> {
    let mut socket = TcpStream::connect(address).await?;
    let head = format!("GET /v1/hotels/{hotel}/availability/stream HTTP/1.1\r\nHost: a\r\n\r\n");
    socket.write_all(head.as_bytes()).await?;
    let mut stream = BufReader::new(socket).lines();
    let status = stream.next_line().await?.unwrap_or_default();
    if status.contains("503") {
        return Ok(None);
    }
    ensure!(status.contains("200"), "{status}");
    while !stream.next_line().await?.context("no snapshot")?.starts_with("data:") {}
    Ok(Some(stream))
}

async fn listen(mut stream: Stream, listener: usize, tell: mpsc::Sender<(usize, Instant)>) {
    // A chunk holds whole events, so its length is only another line.
    while let Ok(Some(line)) = stream.next_line().await {
        if line == "event: change" && tell.send((listener, now())).is_err() {
            break;
        }
    }
}

/// Holds rooms; returns when each request was sent, by hotel.
fn hold(door: &Door, scale: Scale, round: u32) -> anyhow::Result<HashMap<HotelId, Vec<Instant>>> {
    let (per_s, time) = (scale.of(CHANGES_PER_S), Load::holds(scale).time);
    let (place, (tell, told)) = (door.place(), mpsc::channel());
    place.prepare(time);
    let maker = |_| -> Maker {
        let (mut holder, tell) = (holder(&place), tell.clone());
        Box::new(move |out, reply| {
            holder(out, reply);
            tell.send((hotel_in(out), now())).expect("the receiver outlives the load");
        })
    };
    let makers = (0..CONNECTIONS).map(maker).collect();
    let measured = Measured::of(&door.server, makers, Pace::Open(per_s as f64), time)?;
    ensure!(measured.done.failed.is_empty(), "refused: {:?}", measured.done.failed);
    measured.show(round, "holds");
    let mut sent = HashMap::<_, Vec<_>>::new();
    for (hotel, at) in told.try_iter() {
        sent.entry(hotel.context("a hold names no hotel")?).or_default().push(at);
    }
    Ok(sent)
}

fn hotel_in(request: &[u8]) -> Option<HotelId> {
    let rest = str::from_utf8(&request[memmem::rfind(request, b"htl_")?..]).ok()?;
    rest.split('"').next()?.parse().ok()
}
