//! A hold as the table keeps it: 24 bytes, where a [`Hold`] has room for a payment as well.
//!
//! **Invariant**: every hold comes out exactly as it went in.

use std::sync::Arc;

use super::{Hold, Status, Terms};
use crate::civil::LogTimeMs;
use crate::ids::BookingId;

/// A packed [`Hold`].
#[derive(Debug, Clone)]
pub(crate) struct Record {
    pub terms: Arc<Terms>,
    progress: Progress,
}

const _: () = assert!(size_of::<Option<Record>>() <= 24);

/// The other fields. Common ones are in each variant because there they fit beside the tag.
/// `early_ms` is the time from the end of the hold to its expiry.
#[derive(Debug, Clone)]
enum Progress {
    Active { extensions: u8, expires_ms: LogTimeMs },
    Released { extensions: u8, early_ms: i32, expires_ms: LogTimeMs },
    Expired { extensions: u8, early_ms: i32, expires_ms: LogTimeMs },
    Confirmed { extensions: u8, early_ms: i32, rest: Box<(BookingId, LogTimeMs)> },
    Other(Box<Fields>),
}

/// A [`Hold`] without its terms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Fields {
    status: Status,
    expires_ms: LogTimeMs,
    extensions: u8,
    ended_ms: Option<LogTimeMs>,
}

impl From<Hold> for Record {
    #[inline]
    fn from(Hold { terms, status, expires_ms, extensions, ended_ms }: Hold) -> Self {
        Self { terms, progress: Fields { status, expires_ms, extensions, ended_ms }.pack() }
    }
}

impl Record {
    #[inline]
    pub fn unpack(&self) -> Hold {
        let Fields { status, expires_ms, extensions, ended_ms } = self.progress.unpack();
        Hold { terms: Arc::clone(&self.terms), status, expires_ms, extensions, ended_ms }
    }

    /// Its expiry, if it is live.
    #[inline]
    pub fn live_until(&self) -> Option<LogTimeMs> {
        match &self.progress {
            Progress::Active { expires_ms, .. } => Some(*expires_ms),
            Progress::Released { .. } | Progress::Expired { .. } | Progress::Confirmed { .. } => {
                None
            }
            Progress::Other(fields) => fields.status.is_live().then_some(fields.expires_ms),
        }
    }

    /// See [`Hold::is_live`].
    pub fn is_live(&self) -> bool {
        self.live_until().is_some()
    }

    /// Whether it is live although its expiry has come.
    pub fn is_due(&self, now: LogTimeMs) -> bool {
        self.live_until().is_some_and(|expires_ms| expires_ms <= now)
    }

    /// When it ended, if it has.
    #[inline]
    pub fn ended_ms(&self) -> Option<LogTimeMs> {
        self.progress.unpack().ended_ms
    }
}

impl Fields {
    #[inline]
    fn pack(self) -> Progress {
        let Self { status, expires_ms, extensions, ended_ms } = self;
        let early = |at: LogTimeMs| i32::try_from(i128::from(expires_ms.0) - i128::from(at.0));
        match (status, ended_ms.map(early)) {
            (Status::Active, None) => Progress::Active { extensions, expires_ms },
            (Status::Released, Some(Ok(early_ms))) => {
                Progress::Released { extensions, early_ms, expires_ms }
            }
            (Status::Expired, Some(Ok(early_ms))) => {
                Progress::Expired { extensions, early_ms, expires_ms }
            }
            (Status::Confirmed(booking), Some(Ok(early_ms))) => {
                Progress::Confirmed { extensions, early_ms, rest: Box::new((booking, expires_ms)) }
            }
            _ => Progress::Other(Box::new(self)),
        }
    }
}

impl Progress {
    #[inline]
    fn unpack(&self) -> Fields {
        let (status, expires_ms, extensions, early_ms) = match *self {
            Self::Active { extensions, expires_ms } => {
                (Status::Active, expires_ms, extensions, None)
            }
            Self::Released { extensions, early_ms, expires_ms } => {
                (Status::Released, expires_ms, extensions, Some(early_ms))
            }
            Self::Expired { extensions, early_ms, expires_ms } => {
                (Status::Expired, expires_ms, extensions, Some(early_ms))
            }
            Self::Confirmed { extensions, early_ms, ref rest } => {
                (Status::Confirmed(rest.0), rest.1, extensions, Some(early_ms))
            }
            Self::Other(ref fields) => return **fields,
        };
        let ended = |early_ms| LogTimeMs(expires_ms.0.saturating_add_signed(-i64::from(early_ms)));
        Fields { status, expires_ms, extensions, ended_ms: early_ms.map(ended) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hold::Confirming;

    #[test]
    fn every_status_is_kept_exactly_however_far_its_end_is_from_its_expiry() {
        let paying = Status::Confirming(Confirming { intent: 1, key: 2, left_ms: 3 });
        let booked = Status::Confirmed(BookingId(u128::MAX));
        let (at, far) = (1 << 40, 1 << 31);
        let ends = [0, at - far, at - far + 1, at, at + far, at + far + 1, u64::MAX];
        for status in [Status::Active, paying, booked, Status::Released, Status::Expired] {
            for ended_ms in ends.map(LogTimeMs).map(Some).into_iter().chain([None]) {
                let fields = Fields { status, expires_ms: LogTimeMs(at), extensions: 2, ended_ms };
                assert_eq!(fields.pack().unpack(), fields);
            }
        }
    }
}
