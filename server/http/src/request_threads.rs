//! One thread for each processor, each with its own runtime and its own connections (ADR 0029).
//!
//! A request stays in the caches of one processor, and no thread looks for another's work. Long
//! work belongs on the shared runtime, because nobody can help a thread that is busy here.

use std::sync::Arc;
use std::{io, thread};

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;

use crate::lanes::Shedding;
use crate::limits::REQUEST_THREADS_MAX;

/// The threads. They end when this is dropped, and so do their connections.
#[derive(Default)]
pub struct RequestThreads(Vec<RequestThread>);

struct RequestThread {
    runtime: Handle,
    /// Has one more owner for each of the thread's connections.
    connections: Arc<()>,
    _running: oneshot::Sender<()>,
}

impl RequestThreads {
    /// Fails if the system cannot create more threads.
    pub fn start() -> io::Result<Self> {
        Self::of(thread::available_parallelism().map_or(1, usize::from).min(REQUEST_THREADS_MAX))
    }

    fn of(count: usize) -> io::Result<Self> {
        (0..count).map(|_| RequestThread::start()).collect::<io::Result<_>>().map(Self)
    }

    /// The file descriptors that the runtimes keep open, at most.
    pub fn descriptors(&self) -> usize {
        // Two for the set of events, one for wake-ups, one for signals.
        self.0.len() * 4
    }

    /// Serves a connection on the thread that has the fewest; without threads, on this runtime.
    pub(crate) fn spawn(&self, connection: impl Future<Output = ()> + Send + 'static) {
        let thread = self.0.iter().min_by_key(|thread| Arc::strong_count(&thread.connections));
        let counted = thread.map(|thread| Arc::clone(&thread.connections));
        let runtime = thread.map_or_else(Handle::current, |thread| thread.runtime.clone());
        // Boxed, because the task would have room for it twice.
        let connection = Box::pin(connection);
        runtime.spawn(async move {
            connection.await;
            drop(counted);
        });
    }
}

impl RequestThread {
    fn start() -> io::Result<Self> {
        let (running, ended) = oneshot::channel::<()>();
        let (started, runtime) = std::sync::mpsc::channel();
        // The runtime is made on its thread: the caller's may not drop one.
        thread::Builder::new().name("holdfast-door".into()).spawn(move || {
            let runtime = match Builder::new_current_thread().enable_all().build() {
                Ok(runtime) => runtime,
                Err(error) => return drop(started.send(Err(error))),
            };
            drop(started.send(Ok(runtime.handle().clone())));
            holdfast_replication::time_slice::shorten();
            let shedding = Shedding::of_this_thread();
            runtime.spawn(async move { shedding.watch().await });
            // Nothing is ever sent: the channel closes.
            let _ = runtime.block_on(ended);
        })?;
        let runtime = runtime.recv().map_err(io::Error::other)??;
        Ok(Self { runtime, connections: Arc::default(), _running: running })
    }
}

#[cfg(test)]
mod tests {
    use std::thread::ThreadId;

    use super::*;

    /// A connection that lasts until the sender is dropped, and its thread.
    async fn connect(threads: &RequestThreads) -> (oneshot::Sender<()>, ThreadId) {
        let ((open, closed), (tell, told)) = (oneshot::channel(), oneshot::channel());
        threads.spawn(async move {
            tell.send(thread::current().id()).unwrap();
            let _ = closed.await;
        });
        (open, told.await.unwrap())
    }

    #[tokio::test]
    async fn a_connection_goes_to_the_thread_with_the_fewest() {
        let threads = RequestThreads::of(2).unwrap();
        let ((_open, first), (open, second)) = (connect(&threads).await, connect(&threads).await);
        assert_ne!(first, second);
        drop(open);
        while Arc::strong_count(&threads.0[1].connections) > 1 {
            thread::yield_now();
        }
        assert_eq!(connect(&threads).await.1, second);
    }

    #[tokio::test]
    async fn connections_end_with_their_threads() {
        let threads = RequestThreads::of(1).unwrap();
        let (mut open, _) = connect(&threads).await;
        drop(threads);
        open.closed().await;
    }
}
