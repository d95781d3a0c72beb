//! Limits connections: how many are open, how many per address, and which one is closed when there
//! is no room.
//!
//! Idle clients cannot block others: if all places are taken, a connection that has long been idle
//! is closed, even in the middle of a request. **Invariant:** there are never more connections than
//! places, nor more from one address than its limit, unless it is a trusted proxy.

use std::collections::{BTreeMap, HashMap};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use holdfast_marketplace::clock;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::address::{ClientAddress, Networks};
use super::connection::Progress;
use crate::limits::{
    ADDRESS_ALARM_CONNECTIONS_MIN, ADDRESS_ALARM_EVERY, EVICTION_LOOKS_MAX, EVICTION_TRIED_EVERY,
};

pub(super) struct Admission {
    /// The listener's name in metrics.
    listener: &'static str,
    places: usize,
    /// 0: no limit.
    per_address: u32,
    trusted: Arc<Networks>,
    open: Mutex<Open>,
    freed: Notify,
}

#[derive(Default)]
struct Open {
    by_id: BTreeMap<u64, (IpAddr, Arc<Progress>)>,
    by_address: HashMap<IpAddr, u32>,
    next: u64,
    /// Where the next search for a connection to close starts.
    looked: u64,
    /// The connection that was told to close, until it is gone.
    leaving: Option<u64>,
    /// The address with half of all connections.
    alarm: Option<IpAddr>,
    told: Option<Instant>,
}

/// The address has reached its limit of connections.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct TooMany;

/// A place for one connection, released when dropped.
pub(super) struct ConnectionSlot {
    admission: Arc<Admission>,
    id: u64,
    pub progress: Arc<Progress>,
}

impl Admission {
    pub fn new(
        listener: &'static str,
        places: usize,
        per_address: u32,
        trusted: Arc<Networks>,
    ) -> Arc<Self> {
        let open = Mutex::default();
        let freed = Notify::new();
        Arc::new(Self { listener, places, per_address, trusted, open, freed })
    }

    /// Returns a place for a connection from `peer`. Waits while every connection has a request in
    /// flight.
    pub async fn admit(self: &Arc<Self>, peer: IpAddr) -> Result<ConnectionSlot, TooMany> {
        let trusted = self.trusted.contains(peer);
        let address = ClientAddress(peer).subscriber();
        loop {
            if let Some(place) = self.try_admit(address, trusted)? {
                return Ok(place);
            }
            let freed = self.freed.notified();
            if self.evict() {
                freed.await;
            } else {
                // A connection whose request has just been answered may now be closed instead.
                let _ = timeout(EVICTION_TRIED_EVERY, freed).await;
            }
        }
    }

    fn try_admit(
        self: &Arc<Self>,
        address: IpAddr,
        trusted: bool,
    ) -> Result<Option<ConnectionSlot>, TooMany> {
        let mut open = self.open.lock();
        let held = open.by_address.get(&address).copied().unwrap_or(0);
        if self.per_address != 0 && held >= self.per_address && !trusted {
            return Err(TooMany);
        }
        if open.by_id.len() >= self.places {
            return Ok(None);
        }
        let id = open.next;
        open.next += 1;
        let progress = Progress::new(clock::instant());
        open.by_id.insert(id, (address, progress.clone()));
        *open.by_address.entry(address).or_default() += 1;
        if !trusted {
            self.watch(&mut open, address);
        }
        drop(open);
        self.gauge().increment(1.0);
        Ok(Some(ConnectionSlot { admission: self.clone(), id, progress }))
    }

    /// Closes the connection that has been idle longest among the next few, if any can be closed;
    /// returns whether one is closing. New connections need the same lock, so not all are examined.
    pub fn evict(&self) -> bool {
        let open = &mut *self.open.lock();
        if open.leaving.is_some() {
            return true;
        }
        let from = open.looked;
        let in_turn = open.by_id.range(from..).chain(open.by_id.range(..from));
        let few = in_turn.take(EVICTION_LOOKS_MAX).inspect(|(id, _)| open.looked = **id + 1);
        let idle = few.filter_map(|(id, (_, it))| Some((it.evictable()?, id, it)));
        let longest = idle.min_by_key(|(rank, id, _)| (*rank, **id));
        if let Some((_, id, progress)) = longest {
            progress.evict();
            open.leaving = Some(*id);
        }
        open.leaving.is_some()
    }

    /// Raises the alarm if one address has half of all connections. That is also what a proxy looks
    /// like that is missing from the configuration.
    fn watch(&self, open: &mut Open, address: IpAddr) {
        let held = open.by_address.get(&address).copied().unwrap_or(0) as usize;
        let all = open.by_id.len();
        if all < ADDRESS_ALARM_CONNECTIONS_MIN || held * 2 < all {
            return;
        }
        self.alarm(true);
        open.alarm = Some(address);
        let now = clock::instant();
        let told = open.told.is_some_and(|then| now.duration_since(then) < ADDRESS_ALARM_EVERY);
        if !told {
            open.told = Some(now);
            tracing::warn!(
                listener = self.listener,
                %address,
                connections = held,
                of = all,
                "one address holds half of all connections: guests behind it may be refused. Add \
                 it to http.trusted_proxies if it is your proxy"
            );
        }
    }

    fn leave(&self, id: u64) {
        let mut open = self.open.lock();
        let Some((address, _)) = open.by_id.remove(&id) else { return };
        open.leaving.take_if(|leaving| *leaving == id);
        if let Some(held) = open.by_address.get_mut(&address) {
            *held -= 1;
            if *held == 0 {
                open.by_address.remove(&address);
            }
        }
        if let Some(address) = open.alarm {
            let held = open.by_address.get(&address).copied().unwrap_or(0) as usize;
            let all = open.by_id.len();
            if all < ADDRESS_ALARM_CONNECTIONS_MIN || held * 2 < all {
                open.alarm = None;
                self.alarm(false);
            }
        }
        drop(open);
        self.gauge().decrement(1.0);
        self.freed.notify_one();
    }

    fn gauge(&self) -> metrics::Gauge {
        metrics::gauge!("holdfast_http_connections", "listener" => self.listener)
    }

    fn alarm(&self, raised: bool) {
        let raised = f64::from(u8::from(raised));
        metrics::gauge!("holdfast_http_address_alarm", "listener" => self.listener).set(raised);
    }

    /// Counts a connection that this node closed.
    pub fn closed(&self, why: &'static str) {
        let labels = [("listener", self.listener), ("why", why)];
        metrics::counter!("holdfast_http_connections_closed_total", &labels).increment(1);
    }
}

impl Drop for ConnectionSlot {
    fn drop(&mut self) {
        self.admission.leave(self.id);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::address::parse_networks;
    use futures_util::FutureExt;
    use std::time::Duration;

    const ONE: &str = "192.0.2.1";
    const OTHER: &str = "192.0.2.2";
    const PROXY: &str = "10.0.0.1";

    fn admission(places: usize, per_address: u32) -> Arc<Admission> {
        let trusted = parse_networks(&[PROXY.to_owned()]).unwrap();
        Admission::new("test", places, per_address, Arc::new(trusted))
    }

    /// The result if it is immediate.
    fn now(admission: &Arc<Admission>, address: &str) -> Option<Result<ConnectionSlot, TooMany>> {
        admission.admit(address.parse().unwrap()).now_or_never()
    }

    fn admitted(admission: &Arc<Admission>, address: &str) -> ConnectionSlot {
        now(admission, address).unwrap().unwrap()
    }

    #[test]
    fn connections_per_address_are_limited() {
        let admission = admission(10, 2);
        for address in [ONE, "127.0.0.1", "2001:db8::1"] {
            let places = [admitted(&admission, address), admitted(&admission, address)];
            assert_eq!(now(&admission, address).unwrap().err(), Some(TooMany), "{address}");
            drop(places);
            drop(admitted(&admission, address));
        }
        let neighbour = [admitted(&admission, "2001:db8::1"), admitted(&admission, "2001:db8::2")];
        assert_eq!(now(&admission, "2001:db8::3").unwrap().err(), Some(TooMany));
        drop(neighbour);
        let proxied: Vec<_> = (0..5).map(|_| admitted(&admission, PROXY)).collect();
        assert_eq!(proxied.len(), 5);
    }

    #[test]
    fn a_limit_of_0_means_no_limit() {
        let admission = admission(10, 0);
        let places: Vec<_> = (0..10).map(|_| admitted(&admission, ONE)).collect();
        assert_eq!(places.len(), 10);
    }

    #[test]
    fn the_longest_idle_connection_is_closed_but_never_a_busy_one() {
        let admission = admission(2, 0);
        let served = admitted(&admission, ONE);
        let request = served.progress.begin(false);
        let silent = admitted(&admission, ONE);
        assert!(now(&admission, OTHER).is_none());
        assert!(silent.progress.evicted().now_or_never().is_some());
        assert!(served.progress.evicted().now_or_never().is_none());
        drop(silent);
        let next = admitted(&admission, OTHER);
        let _both = next.progress.begin(false);
        assert!(!admission.evict());
        drop(request);
        assert!(admission.evict());
        assert!(served.progress.evicted().now_or_never().is_some());
    }

    #[test]
    fn a_search_for_an_idle_connection_examines_few_and_the_next_one_continues() {
        let admission = admission(EVICTION_LOOKS_MAX + 1, 0);
        let mut places: Vec<_> = (0..EVICTION_LOOKS_MAX)
            .map(|_| {
                let place = admitted(&admission, ONE);
                drop(place.progress.begin(false));
                place
            })
            .collect();
        // It would be closed first.
        let silent = admitted(&admission, ONE);
        let told = |place: &ConnectionSlot| place.progress.evicted().now_or_never().is_some();
        assert!(admission.evict() && !told(&silent));
        let leaving = places.iter().position(told).unwrap();
        // One at a time: there is room for one connection as soon as it is gone.
        assert!(admission.evict() && !told(&silent) && !places.iter().any(told));
        drop(places.remove(leaving));
        assert!(admission.evict() && told(&silent));
    }

    #[tokio::test]
    async fn a_connection_with_an_unread_reply_can_be_closed_to_make_room() {
        let admission = admission(1, 0);
        let unread = admitted(&admission, ONE);
        let request = unread.progress.begin(true);
        let next = timeout(Duration::from_secs(60), admission.admit(OTHER.parse().unwrap()));
        let evicted = async {
            tokio::task::yield_now().await;
            request.answers(1);
            unread.progress.evicted().await;
            drop((request, unread));
        };
        assert!(tokio::join!(next, evicted).0.unwrap().is_ok());
    }

    #[test]
    fn one_address_with_half_of_many_connections_raises_the_alarm_and_a_trusted_proxy_does_not() {
        let admission = admission(1_000, 0);
        let raised = || admission.open.lock().alarm;
        let half = ADDRESS_ALARM_CONNECTIONS_MIN / 2;
        let by_others = |count: usize| -> Vec<_> {
            let address = |at| format!("198.51.{}.{}", at / 200, at % 200);
            (0..count).map(|at| admitted(&admission, &address(at))).collect()
        };
        let others = by_others(half);
        let mut ones: Vec<_> = (1..half).map(|_| admitted(&admission, ONE)).collect();
        assert_eq!(raised(), None);
        ones.push(admitted(&admission, ONE));
        assert_eq!(raised(), Some(ONE.parse().unwrap()));
        ones.pop();
        assert_eq!(raised(), None);
        drop((others, ones));
        let proxied: Vec<_> = (0..half * 2).map(|_| admitted(&admission, PROXY)).collect();
        assert_eq!((raised(), proxied.len()), (None, half * 2));
    }
}
