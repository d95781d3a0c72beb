//! Runs the operations listeners on their own thread and runtime.
//!
//! **Invariant:** probes are answered however busy the public listener is, because nothing else
//! runs here.

use std::{io, thread};

use axum::Router;
use futures_util::future::join_all;
use tokio::sync::{oneshot, watch};
use tokio::task::JoinHandle;

use crate::listen::Listener;

/// Serves until `stop` turns true; the returned task ends when all listeners have ended.
pub fn spawn(
    listeners: Vec<Listener>,
    router: Router,
    stop: watch::Receiver<bool>,
) -> io::Result<JoinHandle<()>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let (running, ended) = oneshot::channel::<()>();
    thread::Builder::new().name("holdfast-ops".into()).spawn(move || {
        let run = |listener: Listener| listener.run(router.clone(), stop.clone());
        runtime.block_on(join_all(listeners.into_iter().map(run)));
        drop(running);
    })?;
    Ok(tokio::spawn(async move {
        // Nothing is ever sent: the channel closes when the thread ends, even after a panic.
        let _ = ended.await;
    }))
}
