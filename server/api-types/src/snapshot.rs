//! The result of an operator's request for a snapshot.

use serde::{Deserialize, Serialize};

/// A snapshot that was written.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Taken {
    /// The last entry in the snapshot.
    pub index: u64,
    pub bytes: u64,
    /// The time it took until the snapshot was on disk.
    pub seconds: f64,
}
