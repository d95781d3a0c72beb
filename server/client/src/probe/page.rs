//! Serves the probe's latest metrics at every path, one request per connection.

use std::future::ready;
use std::io;

use http::Response;
use http::header::CONTENT_TYPE;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::limits::{PROBE_CONNECTIONS_MAX, PROBE_STEP_MAX};

/// Returns only if the listener fails.
pub async fn serve(listener: TcpListener, metrics: watch::Receiver<String>) -> io::Error {
    let mut connections = JoinSet::new();
    loop {
        if connections.len() >= PROBE_CONNECTIONS_MAX {
            connections.join_next().await;
        }
        let stream = match listener.accept().await {
            Ok((stream, _)) => TokioIo::new(stream),
            Err(error) if error.kind() == io::ErrorKind::ConnectionAborted => continue,
            Err(error) => return error,
        };
        let metrics = metrics.clone();
        let page = service_fn(move |_| {
            let head = Response::builder().header(CONTENT_TYPE, "text/plain; version=0.0.4");
            ready(head.body(metrics.borrow().clone()))
        });
        let connection = http1::Builder::new().keep_alive(false).serve_connection(stream, page);
        connections.spawn(timeout(PROBE_STEP_MAX, connection));
    }
}
