//! A stored answer as the table keeps it: with its key and lock, one cache line.
//!
//! **Invariant**: every answer comes out exactly as it went in.

use std::sync::Arc;

use super::Stored;
use crate::booking::Booking;
use crate::civil::LogTimeMs;
use crate::hold::Terms;
use crate::ids::HoldId;
use crate::outcome::Outcome;
use crate::prefetch::{prefetch, prefetch_count};
use crate::refusal::Refusal;

/// A packed [`Stored`].
#[derive(Debug, Clone)]
pub(crate) struct Answer {
    /// Bytes, which need no alignment.
    fingerprint: [u8; 16],
    at_ms: LogTimeMs,
    outcome: Packed,
}

const _: () = assert!(size_of::<Option<Answer>>() <= 40);

/// The frequent outcomes need no allocation of their own.
#[derive(Debug, Clone)]
enum Packed {
    /// The hold expires `life_ms` after the answer.
    Held {
        terms: Arc<Terms>,
        life_ms: u32,
    },
    Booked(Arc<Booking>),
    Refused(Arc<Refusal>),
    Other(Box<Outcome>),
}

impl From<Stored> for Answer {
    #[inline]
    fn from(Stored { fingerprint, outcome, at_ms }: Stored) -> Self {
        let outcome = match outcome {
            Outcome::Held { terms, expires_ms } => {
                match expires_ms.0.checked_sub(at_ms.0).map(u32::try_from) {
                    Some(Ok(life_ms)) => Packed::Held { terms, life_ms },
                    _ => Packed::Other(Box::new(Outcome::Held { terms, expires_ms })),
                }
            }
            Outcome::Booked(booking) => Packed::Booked(booking),
            Outcome::Refused(refusal) => Packed::Refused(refusal),
            other => Packed::Other(Box::new(other)),
        };
        Self { fingerprint: fingerprint.to_le_bytes(), at_ms, outcome }
    }
}

impl Answer {
    pub fn unpack(&self) -> Stored {
        let Self { fingerprint, at_ms, outcome } = self.clone();
        let outcome = match outcome {
            Packed::Held { terms, life_ms } => {
                Outcome::Held { terms, expires_ms: at_ms + u64::from(life_ms) }
            }
            Packed::Booked(booking) => Outcome::Booked(booking),
            Packed::Refused(refusal) => Outcome::Refused(refusal),
            Packed::Other(outcome) => *outcome,
        };
        Stored { fingerprint: u128::from_le_bytes(fingerprint), outcome, at_ms }
    }

    /// The hold that was made, if that is the answer.
    pub fn hold(&self) -> Option<HoldId> {
        match &self.outcome {
            Packed::Held { terms, .. } => Some(terms.id),
            _ => None,
        }
    }

    /// Prefetches what dropping or cooling it touches first.
    pub fn prefetch(&self) {
        match &self.outcome {
            Packed::Held { terms, .. } => {
                prefetch_count(terms);
                prefetch(&raw const terms.id);
            }
            Packed::Booked(booking) => prefetch_count(booking),
            Packed::Refused(refusal) => prefetch_count(refusal),
            Packed::Other(outcome) => prefetch(&raw const **outcome),
        }
    }
}
