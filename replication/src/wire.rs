//! The readers and writers of everything that nodes send each other, for the fuzz targets.
//!
//! Each function reads bytes as a node does, and writes what it read again. Only bytes and text
//! leave this module, so the messages stay private. A node uses none of it.

use std::fmt::Debug;
use std::io::{self, Read};
use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::{Bytes, BytesMut};
use futures_util::FutureExt;
use tokio::io::{AsyncRead, ReadBuf};

use crate::GroupId;
use crate::log::keys;
use crate::log::record::{self, Damage};
use crate::member::ANY_DISK;
use crate::network::remote_call::{self as call, RemoteCall, members, versions};
use crate::network::snapshots;
use crate::peer::frame::{Frames, Kind};
use crate::peer::hello::{self, Hello, Identity};
use crate::peer::message::{self, Request};

const GROUP: GroupId = GroupId(0);
/// The node that a welcome must come from.
const NODE: u64 = 1;

/// A message that was read.
#[derive(Debug, PartialEq, Eq)]
pub struct Message {
    /// Its fields, as `Debug` shows them.
    pub shown: String,
    /// The message, written again.
    pub written: Bytes,
}

/// Reads the body of a frame as one kind of message.
pub type Codec = fn(&[u8]) -> Result<Message, Damage>;

/// Every kind of message, by name.
pub const CODECS: &[(&str, Codec)] = &[
    ("request", |body| again(Request::read(body, GROUP), |it| it.write(GROUP))),
    ("appended", |body| again(message::read_appended(body), message::write_appended)),
    ("voted", |body| again(message::read_voted(body), message::write_voted)),
    ("transferred", |body| again(message::read_transferred(body), message::write_transferred)),
    ("call", |body| again(RemoteCall::read(body), RemoteCall::write)),
    ("clock", |body| again(call::read_clock(body), |it| call::write_clock(*it))),
    ("standing", |body| again(call::read_standing(body), |it| call::write_standing(*it))),
    ("read_index", |body| again(call::read_read_index(body), call::write_read_index)),
    ("forwarded", |body| again(call::read_forwarded(body), call::write_forwarded)),
    ("changed", |body| again(members::read_changed(body), members::write_changed)),
    ("members", |body| again(members::read_members(body), |it| members::write_members(it))),
    // Only read: a node can write no versions but its own.
    ("versions", |body| again(versions::read_versions(body), versions::write_versions)),
    ("offer", |body| {
        again(snapshots::read_offer(body), |it| snapshots::write_offer(&it.0, &it.1, &it.2))
    }),
    ("offered", |body| {
        again(snapshots::read_standing(body), |it| snapshots::write_standing(&it.0, it.1))
    }),
    ("entry", entry),
];

fn again<T: Debug>(
    read: Result<T, Damage>,
    write: impl FnOnce(&T) -> Bytes,
) -> Result<Message, Damage> {
    read.map(|value| Message { shown: format!("{value:?}"), written: write(&value) })
}

/// The entry at index 0, as it lies within an append request. Its checksum is repaired first.
fn entry(value: &[u8]) -> Result<Message, Damage> {
    let (key, mut value) = (keys::entry(GROUP, 0), value.to_vec());
    record::seal(&key, &mut value);
    again(record::get_entry(&key, 0, &value), |entry| {
        record::put_entry(&key, entry, &mut value);
        value.into()
    })
}

/// Reads the frames of a connection, handshakes included, and writes them to `out`. Stops at the
/// end or at the first error.
pub fn copy_frames(connection: impl Read + Unpin, out: &mut Vec<u8>) -> io::Result<()> {
    let mut frames = Frames::new(Ready(connection));
    while let Some(mut frame) = frames.next().now_or_never().ok_or(io::ErrorKind::WouldBlock)?? {
        match frame.kind {
            Kind::Hello => frame.body = Hello::read(&frame)?.frame().body,
            Kind::Welcome | Kind::Refuse => {
                let disk = hello::read_welcome(&frame, NODE, ANY_DISK)?;
                frame.body = hello::welcome(Identity { cluster: 0, node: NODE, disk }).body;
            }
            _ => {}
        }
        let mut written = BytesMut::new();
        frame.put(&mut written)?;
        out.extend_from_slice(&written);
    }
    Ok(())
}

/// A connection that never has to wait.
struct Ready<R>(R);

impl<R: Read + Unpin> AsyncRead for Ready<R> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let read = self.0.read(buffer.initialize_unfilled());
        Poll::Ready(read.map(|bytes| buffer.advance(bytes)))
    }
}
