//! The answering side of connections: accepts callers and passes each call to a handler.
//!
//! A caller that violates the protocol only loses its connection. If a handler fails, only its call
//! ends with an error.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use futures_util::future::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, ReadHalf, WriteHalf};
use tokio::sync::mpsc;
use tokio_rustls::rustls::pki_types::CertificateDer;

use super::Purpose;
use super::frame::{Frame, Frames, Kind, malformed};
use super::hello::{self, Hello, Identity};
use super::link::Io;
use super::tls::is_for;
use crate::GroupId;
use crate::limits::{
    CALLS_OPEN_MAX, FRAMES_QUEUED_MAX, PEER_CONNECT_WAIT_MAX, REQUESTS_IN_FLIGHT_MAX,
};
use crate::runtime::{JoinSet, timeout};

/// The node that calls, for which group, and for what purpose.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Caller {
    pub node: u64,
    pub group: GroupId,
    pub purpose: Purpose,
}

/// Answers calls.
pub(crate) trait Handler: Send + Sync + 'static {
    /// The disk with which `node` is a member, as far as this node knows.
    fn disk_of(&self, node: u64) -> u128;

    /// Answers the requests of one call, in order. The call ends with the future, and the caller
    /// gets its error.
    fn handle(&self, caller: Caller, call: Incoming) -> BoxFuture<'static, Result<(), String>>;

    /// The caller's connection has ended.
    fn closed(&self, _node: u64, _purpose: Purpose) {}
}

/// The answering end of a call.
pub(crate) struct Incoming {
    /// Ends when the caller has sent its last request.
    pub requests: mpsc::Receiver<Bytes>,
    pub answers: Answers,
}

/// Sends the answers of one call.
#[derive(Clone)]
pub(crate) struct Answers {
    queue: mpsc::Sender<Frame>,
    group: GroupId,
    call: u32,
}

impl Answers {
    /// Queues an answer once there is room on the connection. `false` if that has ended.
    pub async fn send(&self, body: Bytes) -> bool {
        self.put(Kind::Answer, body).await
    }

    async fn put(&self, kind: Kind, body: Bytes) -> bool {
        let frame = Frame { kind, group: self.group, call: self.call, body };
        self.queue.send(frame).await.is_ok()
    }
}

/// An accepted connection, with the caller's certificate.
pub(crate) struct Accepted {
    pub io: Box<dyn Io>,
    /// The certificate, already verified. `None` if the connection is not encrypted.
    pub certificate: Option<CertificateDer<'static>>,
}

/// Performs the handshake and answers calls until either side ends the connection.
pub(crate) async fn serve(
    accepted: Accepted,
    me: Identity,
    handler: Arc<dyn Handler>,
) -> io::Result<()> {
    let Accepted { io, certificate } = accepted;
    let objects = |hello: &Hello| {
        let proven = certificate.as_ref().is_none_or(|shown| is_for(shown, hello.from));
        let unproven = || format!("the certificate shown is not node {}'s", hello.from);
        let meant = handler.disk_of(hello.from);
        // The certificate is checked first, so that a stranger learns nothing about members.
        (!proven).then(unproven).or_else(|| hello.objection(me, meant))
    };
    let (read, write) = tokio::io::split(io);
    let (mut frames, mut write) = (Frames::new(read), write);
    let greeted = timeout(PEER_CONNECT_WAIT_MAX, greet(&mut frames, &mut write, me, objects)).await;
    let slow = |_| Err(io::Error::new(io::ErrorKind::TimedOut, "the caller said no hello"));
    let hello = greeted.unwrap_or_else(slow)?;
    let (queue, queued) = mpsc::channel(FRAMES_QUEUED_MAX);
    // Contains all tasks of the connection, which end with it.
    let mut tasks = JoinSet::new();
    tasks.spawn(async move { write_all(queued, write).await.map(|()| None) });
    let calls = Calls { hello, handler: handler.clone(), queue, open: BTreeMap::new() };
    let result = calls.dispatch(frames, &mut tasks).await;
    tasks.shutdown().await;
    handler.closed(hello.from, hello.purpose);
    result
}

async fn greet<R, W>(
    frames: &mut Frames<R>,
    write: &mut W,
    me: Identity,
    objects: impl Fn(&Hello) -> Option<String>,
) -> io::Result<Hello>
where
    R: AsyncRead + Unpin,
    W: AsyncWrite + Unpin,
{
    let read = match frames.next().await {
        Ok(Some(first)) => Hello::read(&first),
        Ok(None) => return Err(malformed("the caller closed at once")),
        Err(error) => Err(error),
    };
    let hello = match read {
        Ok(hello) => hello,
        Err(error) => {
            // A caller with another version of frames cannot read this, but its operator can.
            let _ = say(write, &hello::refuse(&error.to_string())).await;
            return Err(error);
        }
    };
    match objects(&hello) {
        None => say(write, &hello::welcome(me)).await.map(|()| hello),
        Some(why) => {
            say(write, &hello::refuse(&why)).await?;
            Err(io::Error::new(io::ErrorKind::PermissionDenied, why))
        }
    }
}

async fn say<W: AsyncWrite + Unpin>(write: &mut W, frame: &Frame) -> io::Result<()> {
    let mut bytes = BytesMut::new();
    frame.put(&mut bytes)?;
    write.write_all(&bytes).await?;
    write.flush().await
}

type Reading = Frames<ReadHalf<Box<dyn Io>>>;

/// The calls of one connection.
struct Calls {
    hello: Hello,
    handler: Arc<dyn Handler>,
    queue: mpsc::Sender<Frame>,
    /// Takes the requests of each open call.
    open: BTreeMap<u32, mpsc::Sender<Bytes>>,
}

impl Calls {
    /// Passes each request to its call, until the connection ends. `tasks` answer the calls.
    async fn dispatch(mut self, mut frames: Reading, tasks: &mut JoinSet<Ended>) -> io::Result<()> {
        loop {
            let frame = tokio::select! {
                biased;
                // Polled first. It cannot starve the frames, because each call ends only once.
                Some(ended) = tasks.join_next() => {
                    // The writer's error, or a handler's panic, ends the connection.
                    if let Some(call) = ended.map_err(io::Error::other)?? {
                        self.open.remove(&call);
                    }
                    continue;
                }
                frame = frames.next() => frame?,
            };
            let Some(Frame { kind, group, call, body }) = frame else { return Ok(()) };
            match kind {
                Kind::End => drop(self.open.remove(&call)),
                Kind::Open => {
                    if self.open.len() >= CALLS_OPEN_MAX {
                        return Err(malformed("too many calls open on one connection"));
                    }
                    let (requests, incoming) = mpsc::channel(REQUESTS_IN_FLIGHT_MAX);
                    let caller =
                        Caller { node: self.hello.from, group, purpose: self.hello.purpose };
                    let answers = Answers { queue: self.queue.clone(), group, call };
                    let incoming = Incoming { requests: incoming, answers: answers.clone() };
                    tasks.spawn(run(self.handler.handle(caller, incoming), answers));
                    let _ = requests.try_send(body);
                    if self.open.insert(call, requests).is_some() {
                        return Err(malformed("a call was opened twice"));
                    }
                }
                Kind::Request => {
                    if let Some(requests) = self.open.get(&call) {
                        // A correct caller has no more requests in flight than fit here, so this
                        // does not wait.
                        let _ = requests.send(body).await;
                    }
                }
                _ => return Err(malformed("a frame that only the answering side sends")),
            }
        }
    }
}

type Ended = io::Result<Option<u32>>;

/// Runs a call to its end and returns its number.
async fn run(handled: BoxFuture<'static, Result<(), String>>, answers: Answers) -> Ended {
    let (kind, body) = match handled.await {
        Ok(()) => (Kind::End, Bytes::new()),
        Err(why) => (Kind::Failed, Bytes::from(why)),
    };
    let _ = answers.put(kind, body).await;
    Ok(Some(answers.call))
}

async fn write_all(
    mut queued: mpsc::Receiver<Frame>,
    mut to: WriteHalf<Box<dyn Io>>,
) -> io::Result<()> {
    let (mut batch, mut bytes) = (Vec::new(), BytesMut::new());
    while queued.recv_many(&mut batch, FRAMES_QUEUED_MAX).await > 0 {
        for frame in batch.drain(..) {
            frame.put(&mut bytes)?;
        }
        to.write_all(&bytes).await?;
        to.flush().await?;
        bytes.clear();
    }
    Ok(())
}
