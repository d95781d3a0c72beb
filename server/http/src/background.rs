//! Low-priority threads for reads and for bulk work.
//!
//! Only the operating system's scheduler can interrupt a search. With low priority, searches let
//! bookings and the log go first on a busy machine. **Invariant:** their work runs immediately if a
//! processor is idle.

use std::io;

use holdfast_api_types::problem::Problem;
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::task::JoinSet;

/// The lowest priority.
#[cfg(target_os = "linux")]
const NICE_MAX: i32 = 19;

/// The threads, one per processor.
pub struct Background {
    runtime: Option<Runtime>,
    handle: Handle,
}

impl Background {
    /// `nice` is how much lower their priority is. Fails if the system cannot create more threads.
    pub fn start(name: &str, nice: i32) -> io::Result<Self> {
        let mut builder = Builder::new_multi_thread();
        let runtime = builder
            .thread_name(name)
            .on_thread_start(move || step_back(nice))
            .enable_all()
            .build()?;
        Ok(Self { handle: runtime.handle().clone(), runtime: Some(runtime) })
    }

    pub fn handle(&self) -> &Handle {
        &self.handle
    }

    /// Runs a read on these threads. Dropping the future stops the read.
    pub async fn run<T: Send + 'static>(
        &self,
        read: impl Future<Output = Result<T, Problem>> + Send + 'static,
    ) -> Result<T, Problem> {
        let mut running = JoinSet::new();
        running.spawn_on(read, self.handle());
        // The panic hook has logged the cause.
        running.join_next().await.and_then(Result::ok).ok_or_else(Problem::internal)?
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        // Nothing is awaited any more, and this may be one of its own threads, so do not block.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

#[cfg(target_os = "linux")]
fn step_back(nice: i32) {
    use rustix::process::{getpriority_process, setpriority_process};
    use rustix::thread::gettid;

    // On Linux, priority is per thread.
    let thread = Some(gettid());
    let behind = |now: i32| setpriority_process(thread, (now + nice).min(NICE_MAX));
    if let Err(error) = getpriority_process(thread).and_then(behind) {
        tracing::warn!(
            %error,
            "the priority of background threads could not be lowered: under load, reads and \
             uploads may slow down guests' bookings. Allow the system call setpriority"
        );
    }
}

/// On other systems, `setpriority` would slow down the whole process.
#[cfg(not(target_os = "linux"))]
fn step_back(_: i32) {}
