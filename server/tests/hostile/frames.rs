//! HTTP/2 frame by frame: enough of RFC 9113 and RFC 7541 to send requests, to misbehave, and to
//! read the answers.

use std::io::{ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use crate::hostile::wire;

pub const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

pub const DATA: u8 = 0;
pub const HEADERS: u8 = 1;
pub const PRIORITY: u8 = 2;
pub const RST_STREAM: u8 = 3;
pub const SETTINGS: u8 = 4;
pub const PUSH_PROMISE: u8 = 5;
pub const PING: u8 = 6;
pub const GOAWAY: u8 = 7;
pub const WINDOW_UPDATE: u8 = 8;
pub const CONTINUATION: u8 = 9;

pub const ACK: u8 = 1;
pub const END_STREAM: u8 = 1;
pub const END_HEADERS: u8 = 4;

pub const PROTOCOL_ERROR: u32 = 1;
pub const FLOW_CONTROL_ERROR: u32 = 3;
pub const FRAME_SIZE_ERROR: u32 = 6;

/// A frame's bytes.
pub fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    let length = u32::try_from(payload.len()).unwrap().to_be_bytes();
    let mut bytes = length[1..].to_vec();
    bytes.extend([kind, flags]);
    bytes.extend(stream.to_be_bytes());
    bytes.extend_from_slice(payload);
    bytes
}

/// The preface, empty settings, and then `frames`.
pub fn connection(frames: &[Vec<u8>]) -> Vec<u8> {
    [PREFACE, &frame(SETTINGS, 0, 0, &[]), &frames.concat()].concat()
}

/// Settings with a window of zero: no answer can be sent until its stream gets a window.
pub fn no_window() -> Vec<u8> {
    frame(SETTINGS, 0, 0, &[0, 4, 0, 0, 0, 0])
}

/// A block of header fields, each literal and not indexed.
pub fn block(fields: &[(&str, &str)]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (name, value) in fields {
        bytes.push(0);
        for text in [name, value] {
            length(&mut bytes, text.len());
            bytes.extend_from_slice(text.as_bytes());
        }
    }
    bytes
}

/// Encodes an integer with a prefix of seven bits.
fn length(bytes: &mut Vec<u8>, value: usize) {
    if value < 127 {
        bytes.push(u8::try_from(value).unwrap());
        return;
    }
    bytes.push(127);
    let mut rest = value - 127;
    while rest >= 128 {
        bytes.push(u8::try_from(rest % 128).unwrap() | 128);
        rest /= 128;
    }
    bytes.push(u8::try_from(rest).unwrap());
}

/// A complete request without a body on `stream`, in as many frames as its head needs.
pub fn request(stream: u32, fields: &[(&str, &str)]) -> Vec<u8> {
    let block = block(fields);
    let mut pieces = block.chunks(16_384).peekable();
    let mut bytes = Vec::new();
    let (mut kind, mut flags) = (HEADERS, END_STREAM);
    while let Some(piece) = pieces.next() {
        if pieces.peek().is_none() {
            flags |= END_HEADERS;
        }
        bytes.extend(frame(kind, flags, stream, piece));
        (kind, flags) = (CONTINUATION, 0);
    }
    bytes
}

/// The header fields of a request for `path`.
pub fn fields<'a>(path: &'a str, more: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
    let mut fields =
        vec![(":method", "GET"), (":scheme", "http"), (":authority", "a.example"), (":path", path)];
    fields.extend_from_slice(more);
    fields
}

/// What happened on a connection.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Told {
    /// The reply on the first stream, with the code of its problem document.
    Answer(u16, Option<String>),
    /// The stream was reset, for this reason.
    Reset(u32),
    /// The connection was ended, for this reason.
    GoAway(u32),
    /// The connection was closed without a reason.
    Closed,
    Nothing,
}

/// Sends `bytes`, and reads until the result is clear.
pub fn tell(to: SocketAddr, bytes: &[u8], patience: Duration) -> Told {
    let mut socket = wire::open(to, patience);
    let _ = socket.write_all(bytes);
    let (mut status, mut body) = (None, Vec::new());
    loop {
        let (kind, flags, payload) = match next(&mut socket) {
            Ok(found) => found,
            Err(told) => return told,
        };
        match kind {
            HEADERS => status = status_of(&payload),
            DATA => body.extend(payload),
            RST_STREAM => return Told::Reset(word(&payload, 0)),
            GOAWAY => return Told::GoAway(word(&payload, 4)),
            _ => {}
        }
        if matches!(kind, HEADERS | DATA) && flags & END_STREAM != 0 {
            let document: serde_json::Value = serde_json::from_slice(&body).unwrap_or_default();
            let code = document["code"].as_str().map(str::to_owned);
            return Told::Answer(status.unwrap_or(0), code);
        }
    }
}

/// The next frame: its kind, flags and payload.
pub fn next(socket: &mut TcpStream) -> Result<(u8, u8, Vec<u8>), Told> {
    let ended = |error: std::io::Error| match error.kind() {
        ErrorKind::WouldBlock | ErrorKind::TimedOut => Told::Nothing,
        _ => Told::Closed,
    };
    let mut head = [0; 9];
    socket.read_exact(&mut head).map_err(ended)?;
    let length = u32::from_be_bytes([0, head[0], head[1], head[2]]);
    let mut payload = vec![0; usize::try_from(length).unwrap()];
    socket.read_exact(&mut payload).map_err(ended)?;
    Ok((head[3], head[4], payload))
}

fn word(payload: &[u8], at: usize) -> u32 {
    u32::from_be_bytes(payload[at..at + 4].try_into().unwrap())
}

/// The status in a reply's header block, which is always its first field.
fn status_of(block: &[u8]) -> Option<u16> {
    // An update of the table's size may come first.
    let skip = block.iter().take_while(|byte| **byte & 0xe0 == 0x20).count();
    let block = &block[skip..];
    let first = *block.first()?;
    if first & 0x80 != 0 {
        let known = [200, 204, 206, 304, 400, 404, 500];
        return known.get(usize::from(first & 0x7f).checked_sub(8)?).copied();
    }
    let length = *block.get(1)?;
    let text = block.get(2..2 + usize::from(length & 0x7f))?;
    if length & 0x80 == 0 {
        return std::str::from_utf8(text).ok()?.parse().ok();
    }
    Some(digits(text))
}

/// Decodes three digits in the Huffman code of RFC 7541: 0 to 2 have five bits, the others six.
fn digits(text: &[u8]) -> u16 {
    let bits: Vec<u16> = text
        .iter()
        .flat_map(|byte| (0..8).rev().map(move |bit| u16::from(byte >> bit & 1)))
        .collect();
    let number = |range: std::ops::Range<usize>| {
        bits.get(range).unwrap_or_default().iter().fold(0, |sum, bit| sum * 2 + bit)
    };
    let (mut at, mut value) = (0, 0);
    for _ in 0..3 {
        let five = number(at..at + 5);
        let (digit, width) = if five <= 2 { (five, 5) } else { (number(at..at + 6) - 22, 6) };
        value = value * 10 + digit;
        at += width;
    }
    value
}

#[test]
fn a_status_is_read_in_every_encoding() {
    assert_eq!(status_of(&[0x88]), Some(200));
    assert_eq!(status_of(&[0x8c]), Some(400));
    assert_eq!(status_of(&[0x20, 0x8d]), Some(404));
    assert_eq!(status_of(&[0x48, 3, b'4', b'3', b'1']), Some(431));
    // 4 = 011010, 3 = 011001, 1 = 00001, and ones to the end.
    assert_eq!(status_of(&[0x48, 0x83, 0b0110_1001, 0b1001_0000, 0b1111_1111]), Some(431));
}
