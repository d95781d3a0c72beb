//! The benchmarks, one file each.

pub mod admission;
#[cfg(feature = "node")]
pub mod drill;
#[cfg(feature = "node")]
pub mod durable;
pub mod engine;
pub mod engine_parts;
pub mod explain;
#[cfg(feature = "node")]
pub mod failover;
#[cfg(feature = "node")]
pub mod feed;
#[cfg(feature = "node")]
pub mod http;
pub mod memory;
#[cfg(feature = "node")]
pub mod mirror;
#[cfg(feature = "node")]
pub mod photos;
#[cfg(feature = "node")]
pub mod replay;
#[cfg(feature = "node")]
pub mod scrub;
pub mod snapshot;
#[cfg(feature = "node")]
pub mod targets;
pub mod verify;

use std::path::PathBuf;

/// The binaries of `holdfast` that the table of targets measures.
#[derive(Debug, Default)]
pub struct Builds {
    /// Without one, the server that is linked into this program.
    pub first: Option<PathBuf>,
    /// Its figures are printed beside those of the first.
    pub beside: Option<PathBuf>,
    /// An optimised build of the last release.
    pub released: Option<PathBuf>,
    /// Where `scale` keeps what they have stored.
    pub kept_data: Option<PathBuf>,
}

/// The size of a benchmark.
#[derive(Debug, Clone, Copy)]
pub struct Scale {
    pub quick: bool,
}

impl Scale {
    /// The numbers of the rounds of a comparison.
    pub const fn rounds(self) -> std::ops::RangeInclusive<u32> {
        1..=if self.quick { 1 } else { 3 }
    }

    /// A tenth in a quick run.
    pub const fn of(self, full: usize) -> usize {
        if self.quick { full / 10 } else { full }
    }
}
