//! Detects an address that exceeds its rate and sends half of all requests.
//!
//! That is what a proxy looks like that is missing from the configuration: its guests share the
//! limit of one address, even if it has few connections. This module only raises an alarm.

use std::net::IpAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use holdfast_marketplace::clock;
use parking_lot::Mutex;

use crate::limits::{ADDRESS_ALARM_EVERY, ADDRESS_ALARM_REQUESTS};

#[derive(Default)]
pub struct Busiest {
    counting: AtomicBool,
    seen: Mutex<Seen>,
}

/// The requests since the last refused one that started a count.
#[derive(Default)]
struct Seen {
    /// Its address.
    suspect: Option<IpAddr>,
    all: u32,
    /// Requests from that address, and whether another one was refused.
    own: u32,
    refused: bool,
    alarm: bool,
    told: Option<Instant>,
}

impl Busiest {
    /// Records a request; `refused`: its address had no token left.
    pub fn look_at(&self, address: IpAddr, refused: bool) {
        // Relaxed: only a hint. Requests that miss it, or would have to wait for the lock, are not
        // counted: a sample is enough.
        if !refused && !self.counting.load(Ordering::Relaxed) {
            return;
        }
        let Some(mut seen) = self.seen.try_lock() else { return };
        if seen.suspect.is_none() && refused {
            seen.suspect = Some(address);
            self.counting.store(true, Ordering::Relaxed);
        }
        seen.all += 1;
        if seen.suspect == Some(address) {
            seen.own += 1;
            seen.refused |= refused;
        }
        if seen.all >= ADDRESS_ALARM_REQUESTS {
            self.judge(&mut seen);
        }
    }

    /// Raises or clears the alarm, and starts a new count.
    fn judge(&self, seen: &mut Seen) {
        let alarm = seen.refused && seen.own * 2 >= seen.all;
        let now = clock::instant();
        let told = seen.told.is_some_and(|then| now.duration_since(then) < ADDRESS_ALARM_EVERY);
        if let (true, false, Some(address)) = (alarm, told, seen.suspect) {
            seen.told = Some(now);
            tracing::warn!(
                %address,
                requests = seen.own,
                of = seen.all,
                "one address sends half of all requests and exceeds its rate limit: guests behind \
                 it get 429. Add it to http.trusted_proxies if it is your proxy, and make it send \
                 the client's address"
            );
        }
        if alarm != seen.alarm {
            metrics::gauge!("holdfast_http_address_rate_alarm").set(f64::from(u8::from(alarm)));
        }
        let suspect = seen.suspect.filter(|_| alarm);
        *seen = Seen { suspect, alarm, told: seen.told, ..Seen::default() };
        // Relaxed: as above.
        self.counting.store(alarm, Ordering::Relaxed);
    }

    #[cfg(test)]
    pub fn alarm(&self) -> bool {
        self.seen.lock().alarm
    }
}
