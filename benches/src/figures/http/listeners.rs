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

use super::{CONNECTIONS, Door, Load, Measured};
use crate::aims;
use crate::figures::Scale;
use crate::guests::holder;
use crate::http_load::{Maker, Pace};
use crate::machine::resident_bytes_of;
use crate::report::{Includes, Latencies, big, row, title};
use crate::stopwatch::now;
use crate::world::World;

const LISTENERS: usize = 10_000;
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
    let door = Door::open(scratch, 0)?;
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let (tell, heard) = mpsc::channel();
    let (mut hotels, mut before) = (Vec::new(), None);
    for hotel in (0..door.world.hotels).cycle().take(wanted) {
        let hotel = HotelId(World::hotel_id(HotelIx(hotel)));
        let Some(stream) = runtime.block_on(open(door.server.address, hotel))? else { break };
        // After the first reply, when the server's start is over.
        before.get_or_insert_with(|| resident_bytes_of(door.server.id()));
        runtime.spawn(listen(stream, hotels.len(), tell.clone()));
        hotels.push(hotel);
    }
    let before = before.context("the server takes no listener")?;
    let each = resident_bytes_of(door.server.id()).saturating_sub(before) / hotels.len();
    let remark = if hotels.len() < wanted { "all that the limit of open files allows" } else { "" };
    row("idle listeners", &hotels.len().to_string(), remark);
    row("resident bytes of each", &big(each as f64), "");
    aims::LISTENERS_MB.measured((each * LISTENERS) as f64 / 1e6);

    let sent = hold(&door, per_s, Load::holds(scale).time)?;
    let due = hotels.iter().map(|hotel| sent.get(hotel).map_or(&[][..], Vec::as_slice).iter());
    let (mut due, mut delays) = (due.collect::<Vec<_>>(), Latencies::new());
    for _ in 0..due.iter().map(ExactSizeIterator::len).sum() {
        let (listener, at) = heard.recv_timeout(LOST_AFTER).context("an event was lost")?;
        delays.record(at - *due[listener].next().context("an event came twice")?);
    }
    row("events received", &big(delays.count() as f64), &delays.summary());
    aims::LISTENER_DELAY.measured(delays.at(0.99).as_secs_f64() * 1e3);
    Ok(())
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
fn hold(
    door: &Door,
    per_s: usize,
    time: Duration,
) -> anyhow::Result<HashMap<HotelId, Vec<Instant>>> {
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
    measured.show(1, "holds");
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
