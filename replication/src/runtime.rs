//! What tasks run on: tokio or, in a build for the simulation, its virtual clock, network and
//! disks. This crate spawns, sleeps, connects, watches and reaches snapshot files by these names
//! only, so that the same source runs on both.
//!
//! **Invariant**: no other file of this crate names tasks, timers or sockets of tokio. What else it
//! uses of tokio wakes waiters in the order in which they came.

#[cfg(not(holdfast_sim))]
pub(crate) use machine::*;

#[cfg(holdfast_sim)]
pub(crate) use crate::sim::runtime::*;

#[cfg(not(holdfast_sim))]
mod machine {
    use std::io;

    pub(crate) use holdfast_snapshot::MACHINE as FILES;
    pub(crate) use tokio::net::{TcpListener, TcpStream};
    pub(crate) use tokio::runtime::Handle;
    pub(crate) use tokio::spawn;
    use tokio::sync::oneshot;
    pub(crate) use tokio::sync::watch;
    pub(crate) use tokio::task::{AbortHandle, JoinHandle, JoinSet, spawn_blocking, yield_now};
    pub(crate) use tokio::time::error::Elapsed;
    pub(crate) use tokio::time::{Instant, sleep, timeout};

    /// Blocks until there is an answer; `None` if there will be none. For threads that may block.
    pub(crate) fn wait<T: Send + 'static>(answer: oneshot::Receiver<T>) -> Option<T> {
        answer.blocking_recv().ok()
    }

    /// Drops `value` after the tasks that are ready on this thread have had their turn; at once
    /// outside a runtime.
    pub(crate) fn drop_after_ready_tasks(value: impl Send + 'static) {
        if let Ok(runtime) = Handle::try_current() {
            runtime.spawn(async move {
                yield_now().await;
                drop(value);
            });
        }
    }

    pub(crate) fn spawn_thread(name: &str, work: impl FnOnce() + Send + 'static) -> io::Result<()> {
        std::thread::Builder::new().name(name.into()).spawn(work).map(drop)
    }

    /// Marks work on files under a lock, which the simulation must not interrupt.
    pub(crate) fn in_one_step<T>(work: impl FnOnce() -> T) -> T {
        work()
    }

    /// What openraft's own tasks run on.
    pub(crate) type RaftRuntime = openraft::impls::TokioRuntime;

    /// A runtime with its own threads. Dropping it does not wait for its tasks, so it can be
    /// dropped on a thread of another runtime.
    pub(crate) struct Runtime {
        handle: Handle,
        own: Option<tokio::runtime::Runtime>,
    }

    impl Runtime {
        pub fn handle(&self) -> &Handle {
            &self.handle
        }
    }

    impl Drop for Runtime {
        fn drop(&mut self) {
            if let Some(own) = self.own.take() {
                own.shutdown_background();
            }
        }
    }

    /// Starts a runtime with this many threads, but at least one, called `name`.
    pub(crate) fn own(threads: usize, name: &str) -> io::Result<Runtime> {
        let mut builder = tokio::runtime::Builder::new_multi_thread();
        // Only workers park, so the threads for blocking work keep the usual slice.
        builder.on_thread_park(crate::time_slice::shorten);
        let own = builder.worker_threads(threads.max(1)).thread_name(name).enable_all().build()?;
        Ok(Runtime { handle: own.handle().clone(), own: Some(own) })
    }
}
