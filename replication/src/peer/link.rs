//! Links, the calling side. A link leads to one node for one purpose, and connects when needed.
//!
//! If a connection fails, every call on it ends with an error, and the next call connects again.
//! After a failed attempt to connect there is a pause, which doubles with each failure. Requests
//! are never repeated here: only the caller knows whether that is safe.

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use bytes::{Bytes, BytesMut};
use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, WriteHalf};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

use super::Purpose;
use super::frame::{Frame, Frames, Kind, malformed};
use super::hello::{Hello, Identity, read_welcome};
use crate::GroupId;
use crate::clock;
use crate::limits::{
    FRAMES_QUEUED_MAX, PEER_CONNECT_WAIT_MAX, PEER_RETRY_AFTER_MAX, PEER_RETRY_AFTER_MIN,
};
use crate::member::{Member, NO_ID};
use crate::runtime::{self, AbortHandle, Elapsed, Handle, Instant, timeout};

/// A connected byte stream, plain or encrypted.
pub(crate) trait Io: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Io for T {}

/// Opens connections to other nodes.
pub(crate) trait Dial: Send + Sync + 'static {
    /// Connects to node `to` at `address`.
    fn dial<'a>(&'a self, to: u64, address: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Io>>>;
}

/// The connection to one node for one purpose, made when needed. Clones share it.
#[derive(Clone)]
pub(crate) struct Link(Arc<Shared>);

/// Where a link leads, and what for.
pub(crate) struct Target {
    pub node: u64,
    pub member: Member,
    pub purpose: Purpose,
}

struct Shared {
    me: Identity,
    target: Target,
    dial: Arc<dyn Dial>,
    /// Runs the connection, whoever needed it first: a caller's own runtime may be busy, or end.
    runtime: Handle,
    /// Held while connecting, so that all who wait share one attempt.
    state: tokio::sync::Mutex<State>,
}

#[derive(Default)]
struct State {
    live: Option<Arc<Connection>>,
    failures: u32,
    /// No attempt is made before this instant. With the reason why the last one failed.
    wait: Option<(Instant, String)>,
}

impl Link {
    pub fn new(me: Identity, target: Target, dial: Arc<dyn Dial>, runtime: Handle) -> Self {
        let state = tokio::sync::Mutex::default();
        Self(Arc::new(Shared { me, target, dial, runtime, state }))
    }

    pub fn member(&self) -> &Member {
        &self.0.target.member
    }

    /// The disk of the other node. Connects if there is no connection.
    pub async fn disk(&self) -> io::Result<u128> {
        Ok(self.connection().await?.disk)
    }

    /// Like [`Self::disk`], but without the pause after a failure: an operator may have just
    /// started that node.
    pub async fn disk_now(&self) -> io::Result<u128> {
        self.0.state.lock().await.wait = None;
        self.disk().await
    }

    /// Opens a call. Fails if the node cannot be reached, and at once during the pause
    /// after a failure.
    pub async fn call(&self, group: GroupId) -> io::Result<Call> {
        Ok(self.connection().await?.open(group))
    }

    async fn connection(&self) -> io::Result<Arc<Connection>> {
        let Target { node, member, purpose } = &self.0.target;
        let mut state = self.0.state.lock().await;
        if let Some(live) = state.live.as_ref().filter(|live| live.is_open()) {
            return Ok(live.clone());
        }
        state.live = None;
        if let Some((until, why)) = &state.wait
            && clock::timer_now() < *until
        {
            return Err(io::Error::new(io::ErrorKind::NotConnected, why.clone()));
        }
        let link = self.clone();
        let connected = self.0.runtime.spawn(async move {
            timeout(PEER_CONNECT_WAIT_MAX, link.connect()).await.unwrap_or_else(too_slow)
        });
        match connected.await.unwrap_or_else(|_| Err(io::Error::other("this node is stopping"))) {
            Ok(connection) => {
                tracing::info!(peer = node, ?purpose, "connected");
                *state = State { live: Some(connection.clone()), failures: 0, wait: None };
                Ok(connection)
            }
            Err(error) => {
                let why = match *node {
                    NO_ID => format!("the seed {member}: {error}"),
                    _ => format!("node {node} at {member}: {error}"),
                };
                if state.failures == 0 {
                    tracing::warn!(
                        ?purpose,
                        "cannot reach {why}. Guests can book while a majority of the voters is \
                         connected. Check that node and the network"
                    );
                }
                let pause = PEER_RETRY_AFTER_MIN * 2u32.saturating_pow(state.failures.min(16));
                let until = clock::timer_now() + pause.min(PEER_RETRY_AFTER_MAX);
                state.failures = state.failures.saturating_add(1);
                state.wait = Some((until, why.clone()));
                Err(io::Error::new(error.kind(), why))
            }
        }
    }

    async fn connect(&self) -> io::Result<Arc<Connection>> {
        let Shared { me, target, dial, .. } = &*self.0;
        let Target { node: to, member, purpose } = target;
        let io = dial.dial(*to, &member.address).await?;
        let (read, mut write) = tokio::io::split(io);
        let Identity { cluster, node: from, disk } = *me;
        let hello = Hello { cluster, from, disk, to: *to, purpose: *purpose };
        let mut bytes = BytesMut::new();
        hello.frame().put(&mut bytes)?;
        write.write_all(&bytes).await?;
        write.flush().await?;
        let mut frames = Frames::new(read);
        let answer = frames.next().await?;
        let answer = answer.ok_or_else(|| malformed("it closed without a welcome"))?;
        let disk = read_welcome(&answer, *to, member.disk)?;
        Ok(Connection::run(frames, write, disk))
    }
}

fn too_slow<T>(_: Elapsed) -> io::Result<T> {
    let text = format!("no welcome within {} ms", PEER_CONNECT_WAIT_MAX.as_millis());
    Err(io::Error::new(io::ErrorKind::TimedOut, text))
}

impl fmt::Debug for Link {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Target { node, member, purpose } = &self.0.target;
        write!(out, "Link({node} at {}, {purpose:?})", member.address)
    }
}

type Answer = io::Result<Bytes>;
type Queued = (Frame, Option<OwnedSemaphorePermit>);

/// A connection after its handshake, and the calls open on it.
struct Connection {
    /// The disk of the node at the other end.
    disk: u128,
    queue: mpsc::UnboundedSender<Queued>,
    /// Permits for requests that wait to be written.
    room: Arc<Semaphore>,
    calls: Mutex<Calls>,
    next: AtomicU32,
    tasks: Mutex<Vec<AbortHandle>>,
}

#[derive(Default)]
struct Calls {
    open: BTreeMap<u32, mpsc::UnboundedSender<Answer>>,
    /// Why the connection ended, once it has.
    ended: Option<String>,
}

impl Connection {
    fn run(
        frames: Frames<impl AsyncRead + Unpin + Send + 'static>,
        write: Half,
        disk: u128,
    ) -> Arc<Self> {
        let (queue, queued) = mpsc::unbounded_channel();
        let connection = Arc::new(Self {
            disk,
            queue,
            room: Arc::new(Semaphore::new(FRAMES_QUEUED_MAX)),
            calls: Mutex::default(),
            next: AtomicU32::new(1),
            tasks: Mutex::default(),
        });
        // Weak references, so that the tasks end when neither the link nor a call needs
        // the connection.
        let (reader, writer) = (Arc::downgrade(&connection), Arc::downgrade(&connection));
        let end = |connection: std::sync::Weak<Self>, result: io::Result<()>| {
            let why =
                result.err().map_or_else(|| "it closed".to_owned(), |error| error.to_string());
            if let Some(connection) = connection.upgrade() {
                connection.end(&why);
            }
        };
        let read = runtime::spawn(async move {
            let result = route(frames, &reader).await;
            end(reader, result);
        });
        let write = runtime::spawn(async move {
            let result = write_all(queued, write).await;
            end(writer, result);
        });
        connection.tasks.lock().extend([read.abort_handle(), write.abort_handle()]);
        connection
    }

    fn is_open(&self) -> bool {
        self.calls.lock().ended.is_none()
    }

    fn open(self: Arc<Self>, group: GroupId) -> Call {
        let (answer, answers) = mpsc::unbounded_channel();
        // Relaxed: the number only has to be unique.
        let id = self.next.fetch_add(1, Ordering::Relaxed);
        let mut calls = self.calls.lock();
        if let Some(why) = &calls.ended {
            let _ = answer.send(Err(lost(why)));
        } else {
            calls.open.insert(id, answer);
        }
        drop(calls);
        Call { connection: self, group, id, answers, is_begun: false }
    }

    fn end(&self, why: &str) {
        let mut calls = self.calls.lock();
        calls.ended.get_or_insert_with(|| why.to_owned());
        for (_, answer) in std::mem::take(&mut calls.open) {
            let _ = answer.send(Err(lost(why)));
        }
        // Wakes those who wait for room. Their calls have already failed.
        self.room.close();
        for task in self.tasks.lock().drain(..) {
            task.abort();
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.end("it is no longer needed");
    }
}

fn lost(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::ConnectionAborted, format!("the connection was lost: {why}"))
}

type Half = WriteHalf<Box<dyn Io>>;

/// Writes queued frames, all that are waiting at once.
async fn write_all(mut queued: mpsc::UnboundedReceiver<Queued>, mut to: Half) -> io::Result<()> {
    let (mut batch, mut bytes) = (Vec::new(), BytesMut::new());
    while queued.recv_many(&mut batch, FRAMES_QUEUED_MAX).await > 0 {
        for (frame, permit) in batch.drain(..) {
            frame.put(&mut bytes)?;
            drop(permit);
        }
        to.write_all(&bytes).await?;
        to.flush().await?;
        bytes.clear();
    }
    Ok(())
}

/// Passes each answer to its call, until the connection ends.
async fn route<R: AsyncRead + Unpin>(
    mut frames: Frames<R>,
    connection: &std::sync::Weak<Connection>,
) -> io::Result<()> {
    while let Some(frame) = frames.next().await? {
        let Some(connection) = connection.upgrade() else { return Ok(()) };
        let mut calls = connection.calls.lock();
        // If the call was dropped meanwhile, the answer is ignored.
        match frame.kind {
            Kind::Answer => {
                if let Some(call) = calls.open.get(&frame.call) {
                    let _ = call.send(Ok(frame.body));
                }
            }
            Kind::Failed => {
                if let Some(call) = calls.open.remove(&frame.call) {
                    let why = String::from_utf8_lossy(&frame.body).into_owned();
                    let _ = call.send(Err(io::Error::other(why)));
                }
            }
            Kind::End => drop(calls.open.remove(&frame.call)),
            _ => return Err(malformed("a frame that only a caller sends")),
        }
    }
    Ok(())
}

/// A call: requests and their answers, both in order. Dropping it ends it on both sides.
pub(crate) struct Call {
    connection: Arc<Connection>,
    group: GroupId,
    id: u32,
    answers: mpsc::UnboundedReceiver<Answer>,
    is_begun: bool,
}

impl Call {
    /// Sends a request once there is room on the connection. If the connection has ended, nothing
    /// is sent, and [`Call::answer`] returns the error.
    pub async fn request(&mut self, body: Bytes) {
        let Ok(permit) = self.connection.room.clone().acquire_owned().await else { return };
        let kind = if self.is_begun { Kind::Request } else { Kind::Open };
        self.is_begun = true;
        let frame = Frame { kind, group: self.group, call: self.id, body };
        let _ = self.connection.queue.send((frame, Some(permit)));
    }

    /// The next answer, or `None` if the other side ended the call normally. Cancel-safe.
    pub async fn answer(&mut self) -> Option<Answer> {
        self.answers.recv().await
    }

    /// Sends one request and returns its answer.
    pub async fn ask(mut self, body: Bytes) -> Answer {
        self.request(body).await;
        let ended = || Err(malformed("the call ended without its answer"));
        self.answer().await.unwrap_or_else(ended)
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        let mut calls = self.connection.calls.lock();
        if calls.open.remove(&self.id).is_some() && self.is_begun {
            let (group, call) = (self.group, self.id);
            let end = Frame { kind: Kind::End, group, call, body: Bytes::new() };
            let _ = self.connection.queue.send((end, None));
        }
    }
}
