//! TCP connections between nodes, and the listener that accepts them.
//!
//! Unencrypted connections are for nodes on one machine. Otherwise TLS is added on top, with
//! certificates on both sides.

use std::io;
use std::sync::Arc;

use futures_util::future::BoxFuture;

use super::hello::Identity;
use super::link::{Dial, Io};
use super::listen::{Accepted, Handler, serve};
use crate::limits::{PEER_ACCEPT_PAUSE, PEER_CONNECT_WAIT_MAX, PEER_CONNECTIONS_MAX};
use crate::runtime::{self, JoinSet, TcpListener, TcpStream, timeout};

/// How an accepted socket becomes a connection.
pub(crate) trait Accept: Send + Sync + 'static {
    fn accept(&self, stream: TcpStream) -> BoxFuture<'static, io::Result<Accepted>>;
}

/// Unencrypted connections, for nodes on one machine.
#[derive(Debug)]
pub(crate) struct Tcp;

impl Dial for Tcp {
    fn dial<'a>(&'a self, _to: u64, address: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Io>>> {
        Box::pin(async move { Ok(Box::new(connect(address).await?) as Box<dyn Io>) })
    }
}

impl Accept for Tcp {
    fn accept(&self, stream: TcpStream) -> BoxFuture<'static, io::Result<Accepted>> {
        Box::pin(async { Ok(Accepted { io: Box::new(stream), certificate: None }) })
    }
}

pub(super) async fn connect(address: &str) -> io::Result<TcpStream> {
    let stream = TcpStream::connect(address).await?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Accepts and serves connections. When the future is dropped, all of them end.
pub(crate) async fn listen(
    listener: TcpListener,
    accept: Arc<dyn Accept>,
    me: Identity,
    handler: Arc<dyn Handler>,
) {
    let mut served = JoinSet::new();
    loop {
        let accepted = tokio::select! {
            biased;
            Some(_) = served.join_next() => continue,
            accepted = listener.accept(), if served.len() < PEER_CONNECTIONS_MAX => accepted,
        };
        let (stream, from) = match accepted {
            Ok(accepted) => accepted,
            // A fault of the caller, or too many open files. Both are temporary.
            Err(error) => {
                tracing::warn!(
                    %error,
                    "accepting a connection from another node failed: retrying. Guests can book \
                     while a majority of the voters is connected. Check the limit of open files"
                );
                runtime::sleep(PEER_ACCEPT_PAUSE).await;
                continue;
            }
        };
        let (accept, handler) = (accept.clone(), handler.clone());
        served.spawn(async move {
            let _ = stream.set_nodelay(true);
            let ended = match timeout(PEER_CONNECT_WAIT_MAX, accept.accept(stream)).await {
                Ok(Ok(accepted)) => serve(accepted, me, handler).await,
                Ok(Err(error)) => Err(error),
                Err(_) => Err(io::Error::new(io::ErrorKind::TimedOut, "it said nothing in time")),
            };
            if let Err(error) = ended {
                tracing::info!(%from, %error, "a connection of another node ended");
            }
        });
    }
}
