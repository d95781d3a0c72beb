//! Closes an HTTP/1 connection whose client may still be sending (RFC 9112, 9.6).
//!
//! Closing a socket with unread bytes resets the connection, and the client then gets a broken pipe
//! instead of its reply. So the node ends only its own side, and discards what still arrives.

use std::io;

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::timeout;

use crate::limits::{LINGER_BYTES_MAX, LINGER_SILENCE_MAX};

/// Bytes that are discarded with one read.
const PIECE_BYTES: usize = 16 * 1024;

/// Returns when the client has closed, is silent, or has sent too much. The caller bounds the time.
pub(super) async fn linger(mut stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
    stream.shutdown().await?;
    let mut rest = stream.take(LINGER_BYTES_MAX);
    let mut piece = vec![0; PIECE_BYTES];
    while timeout(LINGER_SILENCE_MAX, rest.read(&mut piece)).await?? > 0 {}
    Ok(())
}
