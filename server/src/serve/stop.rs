//! Signals that stop the process, and the time that load balancers get to notice.

use std::io;

use holdfast_http::state::AppState;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// SIGTERM and SIGINT.
///
/// Create one before anything starts and keep it until the end: while it exists, neither signal
/// kills the process, and a signal that arrives while nothing waits is kept for the next call of
/// [`Self::received`].
#[derive(Debug)]
pub struct StopSignal {
    terminate: Signal,
    interrupt: Signal,
}

impl StopSignal {
    /// Must be called on a runtime. Fails if the system accepts no handler.
    pub fn listen() -> io::Result<Self> {
        let terminate = signal(SignalKind::terminate())?;
        Ok(Self { terminate, interrupt: signal(SignalKind::interrupt())? })
    }

    /// Returns once a signal has arrived since [`Self::listen`] or since the last return.
    pub async fn received(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
        }
    }
}

/// Reports `stopping` but keeps serving, for `http.drain_ms` or until a second signal.
pub(super) async fn drain(state: &AppState, stop: &mut StopSignal) {
    let time = state.settings.transport.drain;
    if time.is_zero() {
        return;
    }
    tracing::info!(?time, "serving until load balancers have noticed; signal again to stop now");
    super::leadership_handover::hand_over(state).await;
    let _ = tokio::time::timeout(time, stop.received()).await;
}
