//! Replaces `memory.rs` on systems other than Linux, which lack its system calls.
//!
//! **Invariant:** a configured reserve is refused, never silently ignored.

use std::io;

/// A reserve was configured.
#[derive(Debug, thiserror::Error)]
#[error("memory_reserve_mib is {wanted}, but memory can be reserved only on Linux; set it to 0")]
pub struct Error {
    wanted: u64,
}

/// There are no pages to touch.
#[derive(Debug)]
pub struct Touching;

impl Touching {
    /// Returns at once.
    pub fn wait(self) -> io::Result<()> {
        Ok(())
    }
}

/// Accepts only 0.
pub fn bytes_of(mib: u64) -> Result<usize, Error> {
    if mib == 0 { Ok(0) } else { Err(Error { wanted: mib }) }
}

/// Accepts only 0, and does nothing.
pub fn reserve(mib: u64) -> Result<Touching, Error> {
    bytes_of(mib).map(|_| Touching)
}
