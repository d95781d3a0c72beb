//! A stored answer as the table keeps it: with its key and lock, one cache line.
//!
//! **Invariant**: every answer comes out exactly as it went in.

use std::sync::Arc;

use super::{Key, Stored};
use crate::booking::Booking;
use crate::civil::LogTimeMs;
use crate::codec::{self, decode_body, decode_first, encode_into};
use crate::hold::Terms;
use crate::ids::{BookingId, HoldId};
use crate::outcome::Outcome;
use crate::prefetch::{prefetch, prefetch_count};
use crate::refusal::{Code, Refusal};

/// In a snapshot, in place of an outcome's tag: the outcome follows as a list of bytes.
const ENCODED: u32 = u32::MAX;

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
    /// A record of the catalogue, as a snapshot had it. Those are slow to decode, and rarely repeated.
    #[allow(clippy::box_collection, reason = "a wide pointer would not fit")]
    Encoded(Box<Vec<u8>>),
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
            Packed::Encoded(bytes) => {
                decode_body(&bytes).unwrap_or_else(|_| Code::Invariant.into())
            }
        };
        Stored { fingerprint: u128::from_le_bytes(fingerprint), outcome, at_ms }
    }

    /// Writes a snapshot's record. Only builds with rules 2 read what `may_stay_encoded` allows.
    pub fn encode(&self, key: Key, may_stay_encoded: bool, out: &mut Vec<u8>) {
        let mut put =
            |bytes: &[u8]| encode_into(&(key, self.fingerprint, ENCODED, bytes, self.at_ms), out);
        match &self.outcome {
            Packed::Encoded(bytes) if may_stay_encoded => put(bytes),
            Packed::Other(outcome) if may_stay_encoded && is_of_catalogue(outcome) => {
                let mut bytes = Vec::with_capacity(512);
                encode_into(outcome, &mut bytes);
                put(&bytes);
            }
            _ => encode_into(&(key, self.unpack()), out),
        }
    }

    /// Reads the first record that [`Self::encode`] wrote, and returns its length too.
    pub fn decode(bytes: &[u8]) -> Result<((Key, Self), usize), codec::Error> {
        let ((key, fingerprint, tag), head): ((Key, _, u32), _) = decode_first(bytes)?;
        if tag != ENCODED {
            let ((key, stored), read) = decode_first::<(Key, Stored)>(bytes)?;
            return Ok(((key, stored.into()), read));
        }
        let ((outcome, at_ms), read) = decode_first(bytes.get(head..).unwrap_or_default())?;
        Ok(((key, Self { fingerprint, at_ms, outcome: Packed::Encoded(outcome) }), head + read))
    }

    /// The hold that was made, if that is the answer.
    pub fn hold(&self) -> Option<HoldId> {
        match &self.outcome {
            Packed::Held { terms, .. } => Some(terms.id),
            _ => None,
        }
    }

    /// The booking that was made, if that is the answer.
    pub fn booking(&self) -> Option<BookingId> {
        match &self.outcome {
            Packed::Booked(booking) => Some(booking.id),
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
            Packed::Encoded(bytes) => prefetch(&raw const **bytes),
        }
    }
}

const fn is_of_catalogue(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Hotel(_) | Outcome::RoomType(_) | Outcome::RatePlan(_))
}
