//! How many requests one runtime sheds, by how late its timers fire.
//!
//! Refusing a hold for lack of rooms costs little more than shedding it, and its guest does not
//! retry. So each such refusal spares one hold that would be shed, and no more holds reach the log.
//!
//! **Invariant:** a request thread sheds by its own lag. Idle threads do not hide a busy one,
//! and a busy one does not make the others shed.

use std::cell::OnceCell;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use holdfast_marketplace::clock;
use tokio::sync::Notify;

use super::class::Class;
use crate::limits::{
    LAG_BUSY_PERCENT, LAG_LOOK_EVERY, LAG_LOOKS, LAG_SOLD_OUT_MAX, SHED_LESS, SHED_MAX, SHED_MORE,
    SHED_SPARED_MAX,
};

thread_local!(static OWN: OnceCell<Arc<Shedding>> = const { OnceCell::new() });

#[derive(Default)]
pub(crate) struct Shedding {
    /// The lag at the last checks.
    looks: Mutex<[Duration; LAG_LOOKS]>,
    /// Whether the last of them was too long for reads. Relaxed: it publishes nothing.
    is_late: AtomicBool,
    /// By class.
    shares: [Share; Class::ALL.len()],
    /// Holds that will pass instead of being shed. Relaxed: it publishes nothing.
    spared: AtomicU32,
    /// Whether the lag is so near that of bookings that no hold is spared. Relaxed too.
    spares_none: AtomicBool,
    /// Whether a request has come since the last check. Relaxed: the next request repeats a lost one.
    has_requests: AtomicBool,
    first_request: Notify,
}

#[derive(Default)]
struct Share {
    /// How many of a thousand requests are shed.
    shed: AtomicU32,
    /// Sum of `shed` over all requests; each time it passes a thousand, one request is shed.
    dealt: AtomicU32,
}

impl Shedding {
    /// From now on, requests on this thread are shed by the returned value and by no other.
    pub fn of_this_thread() -> Arc<Self> {
        OWN.with(|own| Arc::clone(own.get_or_init(Arc::default)))
    }

    /// Calls `act` with this thread's own state if its lag is measured, and otherwise with this one.
    fn with_own<T>(&self, act: impl FnOnce(&Self) -> T) -> T {
        OWN.with(|own| act(own.get().map_or(self, Arc::as_ref)))
    }

    /// Whether to shed a request.
    pub(super) fn sheds(&self, class: Class) -> bool {
        self.with_own(|own| {
            if !own.has_requests.load(Ordering::Relaxed) {
                own.has_requests.store(true, Ordering::Relaxed);
                own.first_request.notify_one();
            }
            own.shares[class as usize].sheds() && !(class == Class::Hold && own.spares())
        })
    }

    /// Whether this thread has begun to lag, so that it will shed reads unless it catches up.
    pub(super) fn is_late(&self) -> bool {
        self.with_own(|own| own.is_late.load(Ordering::Relaxed))
    }

    /// Records that a hold on this thread was refused for lack of rooms.
    pub(super) fn saw_sold_out(&self) {
        self.with_own(|own| {
            let more = |count: u32| (count < SHED_SPARED_MAX).then_some(count + 1);
            let _ = own.spared.fetch_update(Ordering::Relaxed, Ordering::Relaxed, more);
        });
    }

    fn spares(&self) -> bool {
        let fewer = |count: u32| count.checked_sub(1);
        !self.spares_none.load(Ordering::Relaxed)
            && self.spared.fetch_update(Ordering::Relaxed, Ordering::Relaxed, fewer).is_ok()
    }

    /// Measures the lag of this runtime while it is polled, and has requests or sheds any.
    pub async fn watch(&self) {
        loop {
            let sheds_any = self.shares.iter().any(|it| it.shed.load(Ordering::Relaxed) > 0);
            if !self.has_requests.swap(false, Ordering::Relaxed) && !sheds_any {
                self.first_request.notified().await;
            }
            let begun = clock::timer();
            let used = clock::cpu();
            let due = begun + LAG_LOOK_EVERY;
            tokio::time::sleep_until(due).await;
            let now = clock::timer();
            let used = clock::cpu().saturating_sub(used);
            // Without much processor use, the lag is the machine's, not ours.
            let busy = used * 100 >= now.duration_since(begun) * LAG_BUSY_PERCENT;
            let late = now.saturating_duration_since(due);
            self.saw(if busy { late } else { Duration::ZERO });
        }
    }

    /// Records a lag: how long a new request would wait before it is processed. A class is shed
    /// more while the smallest of the last values is above its limit, and less otherwise.
    pub(super) fn saw(&self, late: Duration) {
        let standing = {
            let mut looks = self.looks.lock().unwrap_or_else(PoisonError::into_inner);
            looks.rotate_right(1);
            if let Some(first) = looks.first_mut() {
                *first = late;
            }
            looks.iter().min().copied().unwrap_or_default()
        };
        self.is_late.store(late > Class::Read.lag_max(), Ordering::Relaxed);
        self.spares_none.store(standing > LAG_SOLD_OUT_MAX, Ordering::Relaxed);
        for (share, class) in self.shares.iter().zip(Class::ALL) {
            share.adjust(standing > class.lag_max());
        }
    }
}

impl Share {
    fn adjust(&self, late: bool) {
        // Relaxed, here and below: there is a single writer, and it publishes one number.
        let shed = self.shed.load(Ordering::Relaxed);
        let shed = if late { shed + SHED_MORE } else { shed.saturating_sub(SHED_LESS) };
        self.shed.store(shed.min(SHED_MAX), Ordering::Relaxed);
    }

    /// Whether to shed this request; spread evenly over a thousand.
    fn sheds(&self) -> bool {
        let shed = self.shed.load(Ordering::Relaxed);
        shed > 0 && self.dealt.fetch_add(shed, Ordering::Relaxed) % 1_000 + shed >= 1_000
    }
}
