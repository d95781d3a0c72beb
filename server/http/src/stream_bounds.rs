//! The limits on the client of one bulk stream.
//!
//! The values are in [`crate::limits`]; tests use smaller ones.

use std::time::Duration;

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::message;

use crate::limits::{ARI_REPLY_BYTES_MAX, ARI_UNREAD_MAX};

/// Bytes of unread results, and how long the client may read none of them.
#[derive(Debug, Clone, Copy)]
pub struct Bounds {
    pub reply_bytes: u32,
    pub unread: Duration,
}

impl Default for Bounds {
    fn default() -> Self {
        Self { reply_bytes: ARI_REPLY_BYTES_MAX, unread: ARI_UNREAD_MAX }
    }
}

/// Ends a stream because no valid line arrived in time.
pub fn idle_for(time: Duration) -> Refusal {
    let seconds = time.as_secs();
    let detail = message!(
        "No line was accepted for {seconds} seconds; open a stream when there is something to send.",
        seconds
    );
    Refusal::new("ari.idle", "", detail)
}
