//! Low-priority threads that run reads.
//!
//! Only the operating system's scheduler can interrupt a search. With low priority, searches let
//! bookings and the log go first on a busy machine. **Invariant:** a read runs immediately if a
//! processor is idle.

use std::io;

use holdfast_contract::problem::Problem;
use rustix::process::{getpriority_process, setpriority_process};
use rustix::thread::gettid;
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::task::JoinSet;

use crate::limits::READS_NICE;

/// The lowest priority.
const NICE_MAX: i32 = 19;

/// The threads, one per processor.
pub struct Readers(Option<Runtime>);

impl Readers {
    /// Fails if the system cannot create more threads.
    pub fn start() -> io::Result<Self> {
        let mut builder = Builder::new_multi_thread();
        builder.thread_name("holdfast-read").on_thread_start(step_back).enable_all();
        Ok(Self(Some(builder.build()?)))
    }

    /// The runtime to run reads on; `None` while it shuts down.
    pub fn handle(&self) -> Option<&Handle> {
        self.0.as_ref().map(Runtime::handle)
    }

    /// Runs a read on these threads. Dropping the future stops the read.
    pub async fn run<T: Send + 'static>(
        &self,
        read: impl Future<Output = Result<T, Problem>> + Send + 'static,
    ) -> Result<T, Problem> {
        let mut running = JoinSet::new();
        running.spawn_on(read, self.handle().ok_or_else(Problem::internal)?);
        // The panic hook has logged the cause.
        running.join_next().await.and_then(Result::ok).ok_or_else(Problem::internal)?
    }
}

impl Drop for Readers {
    fn drop(&mut self) {
        // No read is awaited any more, and this may be one of its own threads, so do not block.
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

fn step_back() {
    // On Linux, priority is per thread.
    let thread = Some(gettid());
    let behind = |now: i32| setpriority_process(thread, (now + READS_NICE).min(NICE_MAX));
    if let Err(error) = getpriority_process(thread).and_then(behind) {
        tracing::warn!(
            %error,
            "the priority of the read threads could not be lowered: under load, reads may slow \
             down bookings"
        );
    }
}
