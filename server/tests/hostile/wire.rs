//! HTTP/1 byte by byte: a test decides exactly what is sent, and replies are parsed.

use std::io::{ErrorKind, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::time::Duration;

use crate::hostile::described::{self, Seen};

/// A reply.
#[derive(Debug, Clone)]
pub struct Answer {
    pub status: u16,
    headers: Vec<(String, String)>,
    pub body: Vec<u8>,
}

impl Answer {
    pub fn header(&self, name: &str) -> Option<&str> {
        let found = self.headers.iter().find(|(known, _)| known == name);
        found.map(|(_, value)| value.as_str())
    }

    /// The code of a problem document; `None` for other replies.
    pub fn code(&self) -> Option<String> {
        if self.header("content-type") != Some("application/problem+json") {
            return None;
        }
        let document: serde_json::Value = serde_json::from_slice(&self.body).ok()?;
        if document["status"] != self.status || document["trace_id"].as_str()?.len() != 32 {
            return None;
        }
        Some(document["code"].as_str()?.to_owned())
    }
}

/// The result of a request.
#[derive(Debug, Clone)]
pub enum Got {
    Answer(Answer),
    /// The node closed the connection without a reply.
    Closed,
    /// Neither, within the timeout.
    Nothing,
}

/// Connects, sends, and waits for one reply.
pub fn exchange(to: SocketAddr, bytes: &[u8], patience: Duration) -> Got {
    let mut socket = open(to, patience);
    // The node may close before everything is written; its reply is read below.
    let _ = socket.write_all(bytes);
    looked_at(bytes, answer(&mut socket))
}

/// Like [`exchange`], but closes the sending side after the request.
pub fn exchange_and_finish(to: SocketAddr, bytes: &[u8], patience: Duration) -> Got {
    let mut socket = open(to, patience);
    let _ = socket.write_all(bytes);
    let _ = socket.shutdown(Shutdown::Write);
    looked_at(bytes, answer(&mut socket))
}

/// Checks an endpoint's reply against the description, whatever the request was. Replies of the
/// protocol layer, which have no `Engine-Index`, are not checked.
fn looked_at(asked: &[u8], got: Got) -> Got {
    let line = asked.split(|byte| *byte == b'\r').next().unwrap_or_default();
    let line = std::str::from_utf8(line).unwrap_or_default();
    if let (Some((method, rest)), Got::Answer(answer)) = (line.split_once(' '), &got)
        && answer.header("engine-index").is_some()
    {
        let target = rest.split(' ').next().unwrap_or_default();
        let headers = answer.headers.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        let (status, headers, body) = (answer.status, headers.collect(), &answer.body);
        described::check(&Seen { method, target, asked: None, status, headers, body });
    }
    got
}

pub fn open(to: SocketAddr, patience: Duration) -> TcpStream {
    let socket = TcpStream::connect(to).unwrap();
    socket.set_nodelay(true).unwrap();
    socket.set_read_timeout(Some(patience)).unwrap();
    socket.set_write_timeout(Some(patience)).unwrap();
    socket
}

/// The next reply, except `100 Continue`.
pub fn answer(socket: &mut TcpStream) -> Got {
    let mut bytes = Vec::new();
    loop {
        if let Some(answer) = whole(&mut bytes) {
            return Got::Answer(answer);
        }
        let mut piece = [0; 16 * 1024];
        match socket.read(&mut piece) {
            Ok(0) => return Got::Closed,
            Ok(count) => bytes.extend_from_slice(&piece[..count]),
            Err(error) => match error.kind() {
                ErrorKind::WouldBlock | ErrorKind::TimedOut => return Got::Nothing,
                ErrorKind::Interrupted => {}
                _ => return Got::Closed,
            },
        }
    }
}

/// Whether the node closes the connection before the timeout.
pub fn is_closed(socket: &mut TcpStream) -> bool {
    let mut piece = vec![0; 64 * 1024];
    loop {
        match socket.read(&mut piece) {
            Ok(0) => return true,
            Ok(_) => {}
            Err(error) => match error.kind() {
                ErrorKind::WouldBlock | ErrorKind::TimedOut => return false,
                ErrorKind::Interrupted => {}
                _ => return true,
            },
        }
    }
}

/// The reply at the start of `bytes`, once it is complete.
fn whole(bytes: &mut Vec<u8>) -> Option<Answer> {
    loop {
        let end = bytes.windows(4).position(|four| four == b"\r\n\r\n")?;
        let head = String::from_utf8_lossy(&bytes[..end]).into_owned();
        let mut lines = head.split("\r\n");
        let status: u16 = lines.next()?.split(' ').nth(1)?.parse().ok()?;
        if status == 100 {
            bytes.drain(..end + 4);
            continue;
        }
        let headers: Vec<(String, String)> = lines
            .filter_map(|line| line.split_once(':'))
            .map(|(name, value)| (name.to_ascii_lowercase(), value.trim().to_owned()))
            .collect();
        let length = headers.iter().find(|(name, _)| name == "content-length");
        let length = length.map_or(0, |(_, value)| value.parse().unwrap());
        let body = bytes.get(end + 4..end + 4 + length)?.to_vec();
        return Some(Answer { status, headers, body });
    }
}
