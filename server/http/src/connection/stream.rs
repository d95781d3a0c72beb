//! The task of an HTTP/2 stream, and how to end it.
//!
//! While a stream waits for the client's window, it does not poll its reply, so the reply cannot
//! end it. But dropping the stream's task resets the stream, and the connection's other streams
//! continue.

use futures_util::future::{AbortHandle, Abortable};
use hyper::rt::Executor;
use tokio::runtime::Handle;

tokio::task_local! {
    /// Ends the stream of the current task.
    static END: AbortHandle;
}

/// Runs each stream as a task that can be aborted. The tasks are the listener's runtime's, so that
/// the single connection of a proxy can use all processors.
#[derive(Debug, Clone)]
pub(super) struct Streams(Handle);

impl Streams {
    pub fn here() -> Self {
        Self(Handle::current())
    }
}

impl<F> Executor<F> for Streams
where
    F: Future<Output: Send + 'static> + Send + 'static,
{
    fn execute(&self, stream: F) {
        let (end, ends) = AbortHandle::new_pair();
        self.0.spawn(END.scope(end, Abortable::new(stream, ends)));
    }
}

/// The handle to end the current task's stream; `None` if the task serves a whole connection.
pub(super) fn current() -> Option<AbortHandle> {
    END.try_with(Clone::clone).ok()
}
