//! A partner's client: bodies made in advance, sent while their results are read.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use anyhow::{anyhow, ensure};
use holdfast_engine::ids::{RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx};

use crate::figures::http::Door;
use crate::machine::resident_bytes_of;
use crate::peers::Year;
use crate::stopwatch::now;
use crate::world::World;

const CHUNK_BYTES: usize = 256 * 1024;
/// The summary is within this many last bytes of a reply.
const TAIL_BYTES: usize = 8 * 1_024;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Form {
    Ndjson,
    Csv,
    /// NDJSON with one line for a year.
    Ranges,
}

/// Chunks of HTTP/1.1, each with its number of lines.
pub struct Body {
    media: &'static str,
    chunks: Vec<(Vec<u8>, u64)>,
}

pub struct Sent {
    pub lines: u64,
    pub time: Duration,
    /// The server's highest resident memory meanwhile, less that before.
    pub growth_bytes: usize,
}

pub struct Partner {
    /// What it has written last.
    pub year: Year,
    world: World,
    address: SocketAddr,
    server: u32,
    token: String,
    seq: u64,
}

impl Partner {
    pub fn new(door: &Door, room_types: u32) -> Self {
        let (address, server) = (door.server.address, door.server.id());
        let (year, token) = (Year { room_types, pass: 0 }, door.tokens.of_partner());
        Self { year, world: door.world, address, server, token, seq: 0 }
    }

    /// Writes every night `passes` times, each time with other values.
    pub fn body(&mut self, form: Form, passes: u32) -> Body {
        let first = self.world.first;
        let dates: Vec<_> =
            first.until(first.plus(self.world.nights)).map(|it| it.to_string()).collect();
        let (media, header) = match form {
            Form::Csv => ("text/csv", "seq,room_type,rate_plan,from,to,allotment,price,currency\n"),
            _ => ("application/x-ndjson", ""),
        };
        let (mut text, mut chunks, mut before) = (header.to_owned(), Vec::new(), self.seq);
        for _ in 0..passes {
            self.year.pass += 1;
            for room_type in 0..self.year.room_types {
                self.lines(form, room_type, &dates, &mut text);
                if text.len() >= CHUNK_BYTES || room_type + 1 == self.year.room_types {
                    chunks.push((
                        format!("{:x}\r\n{text}\r\n", text.len()).into(),
                        self.seq - before,
                    ));
                    before = self.seq;
                    text.clear();
                }
            }
        }
        Body { media, chunks }
    }

    fn lines(&mut self, form: Form, room_type: u32, dates: &[String], text: &mut String) {
        let plan = RatePlanId(World::rate_plan_id(RatePlanIx(room_type * self.world.rate_plans)));
        let id = RoomTypeId(World::room_type_id(RoomTypeIx(room_type)));
        for (range, night) in
            dates.chunks(if form == Form::Ranges { dates.len() } else { 1 }).zip(0..)
        {
            self.seq += 1;
            let (seq, from, to) = (self.seq, &range[0], &range[range.len() - 1]);
            let (rooms, price) = self.year.values(night);
            *text += &if form == Form::Csv {
                format!(
                    "{seq},{id},{plan},{from},{to},{rooms},{}.{:02},THB",
                    price / 100,
                    price % 100
                )
            } else {
                format!(
                    r#"{{"seq":{seq},"room_type":"{id}","rate_plan":"{plan}","from":"{from}","to":"{to}","allotment":{rooms},"price":{price}}}"#
                )
            };
            text.push('\n');
        }
    }

    /// Sends the body, or a part of it if `stop` is set. Fails unless every line is applied.
    pub fn send(&self, body: &Body, stop: &AtomicBool) -> anyhow::Result<Sent> {
        let (before, start) = (resident_bytes_of(self.server), now());
        let headers = format!("Content-Type: {}\r\nTransfer-Encoding: chunked\r\n", body.media);
        let mut socket = &self.request("POST /v1/ari", &headers)?;
        thread::scope(|scope| {
            let reply = scope.spawn(move || read_reply(socket));
            let (mut lines, mut highest) = (0, before);
            // Relaxed: it publishes nothing.
            for (chunk, count) in body.chunks.iter().take_while(|_| !stop.load(Ordering::Relaxed)) {
                socket.write_all(chunk)?;
                lines += count;
                highest = highest.max(resident_bytes_of(self.server));
            }
            socket.write_all(b"0\r\n\r\n")?;
            let (_, tail) = reply.join().map_err(|_| anyhow!("the reader panicked"))??;
            ensure!(tail.contains(&format!("\"applied\":{lines},")), "not all applied: {tail}");
            Ok(Sent { lines, time: start.elapsed(), growth_bytes: highest - before })
        })
    }

    /// The length of a successful reply.
    pub fn get(&self, path: &str) -> anyhow::Result<usize> {
        Ok(read_reply(&self.request(&format!("GET {path}"), "")?)?.0)
    }

    fn request(&self, line: &str, headers: &str) -> anyhow::Result<TcpStream> {
        let mut socket = TcpStream::connect(self.address)?;
        socket.set_nodelay(true)?;
        let own =
            format!("Host: localhost\r\nConnection: close\r\nAuthorization: Bearer {}", self.token);
        socket.write_all(format!("{line} HTTP/1.1\r\n{own}\r\n{headers}\r\n").as_bytes())?;
        Ok(socket)
    }
}

/// The length of a reply, and its end.
fn read_reply(mut socket: &TcpStream) -> anyhow::Result<(usize, String)> {
    let (mut buffer, mut tail, mut length) = (vec![0; CHUNK_BYTES], Vec::new(), 0);
    while let read @ 1.. = socket.read(&mut buffer)? {
        let is_good = length > 0 || buffer.starts_with(b"HTTP/1.1 200");
        ensure!(is_good, "refused: {}", String::from_utf8_lossy(&buffer[..read]));
        length += read;
        tail.extend_from_slice(&buffer[read.saturating_sub(TAIL_BYTES)..read]);
        tail.drain(..tail.len().saturating_sub(TAIL_BYTES));
    }
    Ok((length, String::from_utf8_lossy(&tail).into_owned()))
}
