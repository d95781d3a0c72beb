//! How fast the leader sends: all mails pause while the server cannot be used, and go out slowly
//! after it has refused the account.

use std::time::Duration;

use holdfast_engine::civil::LogTimeMs;

use super::smtp;
use crate::jobs::Backoff;
use crate::mail::limits::{
    MAIL_GAP_FIRST, MAIL_GAP_MAX, MAIL_PAUSE_FIRST_MS, SMTP_CONNECTIONS_MAX, SMTP_PAUSE_MAX_MS,
};

pub struct Pace {
    backoff: Backoff,
    /// The time between two mails; zero for full speed.
    pub gap: Duration,
}

impl Default for Pace {
    fn default() -> Self {
        Self { backoff: Backoff::new(MAIL_PAUSE_FIRST_MS, SMTP_PAUSE_MAX_MS), gap: Duration::ZERO }
    }
}

impl Pace {
    pub fn is_paused(&self) -> bool {
        self.backoff.is_failing()
    }

    pub fn is_due(&self, now: LogTimeMs) -> bool {
        self.backoff.is_due(now)
    }

    pub fn connections(&self) -> usize {
        if self.gap.is_zero() { SMTP_CONNECTIONS_MAX } else { 1 }
    }

    pub fn pause(&mut self, error: &smtp::Error, now: LogTimeMs) {
        if !self.is_paused() {
            tracing::warn!(
                %error,
                "mails cannot be sent, and wait: guests get them late. Check the mail server, \
                 its account and [mail]; the node keeps trying"
            );
        }
        self.backoff.record_failure(now);
        if matches!(error, smtp::Error::Account(_)) {
            self.gap = (self.gap * 2).clamp(MAIL_GAP_FIRST, MAIL_GAP_MAX);
        }
    }

    pub fn resume(&mut self) {
        if self.backoff.record_success() {
            tracing::info!("mails are being sent again");
            metrics::gauge!("holdfast_mails_paused").set(0.0);
        }
    }

    /// After a turn in which the server has taken mails.
    pub fn speed_up(&mut self) {
        let shorter = self.gap * 15 / 16;
        self.gap = if shorter < MAIL_GAP_FIRST / 8 { Duration::ZERO } else { shorter };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_account_slows_mails_down_until_they_are_taken_again() {
        let mut pace = Pace::default();
        let now = LogTimeMs(0);
        pace.pause(&smtp::Error::Protocol, now);
        assert!(!pace.is_due(now) && pace.is_due(now + MAIL_PAUSE_FIRST_MS));
        assert_eq!(pace.connections(), SMTP_CONNECTIONS_MAX);

        let throttled = smtp::Error::Account(String::new());
        pace.pause(&throttled, now);
        assert_eq!((pace.gap, pace.connections()), (MAIL_GAP_FIRST, 1));
        (0..20).for_each(|_| pace.pause(&throttled, now));
        pace.resume();
        assert!(pace.is_due(now) && pace.gap == MAIL_GAP_MAX);

        (0..100).for_each(|_| pace.speed_up());
        assert_eq!(pace.connections(), SMTP_CONNECTIONS_MAX);
    }
}
