//! Overload protection: three classes of requests, each with its own places.
//!
//! Searches are shed before holds, and holds before bookings, so that an overloaded node first
//! finishes what guests are about to pay for. Reads use most processor time, so few of them run at
//! once, on low-priority threads; the others queue, and bookings overtake them. A request that only
//! waits (for its body, for a payment provider) occupies no place. **Invariant:** a class never
//! takes places of another, and a shed request has changed nothing.
//!
//! A low priority yields to other programs too. Reads that wait for those keep the lane crowded, so
//! all later ones would follow them. They therefore step back only while this node itself is busy.

mod class;
mod shedding;

use std::future::poll_fn;
use std::num::NonZero;
use std::panic::AssertUnwindSafe;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;
use std::{io, thread};

use futures_util::FutureExt;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::{clock, waits};
use tokio::runtime::Handle;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::{JoinSet, yield_now};
use tokio::time::timeout;

pub use self::class::Class;
pub(crate) use self::shedding::Shedding;
use crate::background::Background;
use crate::limits::{
    BUSY_LOOK_EVERY, BUSY_PERCENT, FEW_PER_PROCESSOR, LANE_PLACES, LANE_QUEUE_MAX, LANE_WAIT_MAX,
    READS_NICE, READS_PER_PROCESSOR, SHED_OTHERS_MIN,
};

/// The lanes of a node.
pub struct Lanes {
    reads: Lane,
    long_reads: Lane,
    holds: Lane,
    bookings: Lane,
    /// With more requests at work, short reads move to other threads too.
    few: usize,
    /// For requests on the shared runtime.
    shared: Shedding,
    readers: Background,
    /// Of normal priority, instead of `readers` while the node is not busy.
    prompt_readers: Background,
    /// Whether this process used much of the processors lately. Relaxed: it publishes nothing.
    is_busy: AtomicBool,
    bulk: Background,
}

struct Lane {
    places: Arc<Semaphore>,
    size: usize,
    /// The places that are free while there is one request for each processor.
    spare: usize,
    waiting: AtomicUsize,
    queue_max: usize,
    wait_max: Duration,
}

/// A request's place in its class.
pub struct LanePermit {
    class: Class,
    place: waits::WorkPermit,
    /// The threads to run on, if not the current ones.
    threads: Option<Handle>,
}

impl Lanes {
    /// Fails if the system cannot create more threads.
    pub fn open() -> io::Result<Self> {
        let reads = READS_PER_PROCESSOR * processors();
        Self::within([reads, LANE_PLACES, LANE_PLACES], LANE_QUEUE_MAX, LANE_WAIT_MAX)
    }

    /// With this many places for reads, holds and bookings.
    fn within(
        [reads, holds, bookings]: [usize; 3],
        queue_max: usize,
        wait_max: Duration,
    ) -> io::Result<Self> {
        let lane = |size: usize| {
            let spare = size.saturating_sub(processors());
            let places = Arc::new(Semaphore::new(size));
            let waiting = AtomicUsize::new(0);
            Lane { places, size, spare, waiting, queue_max, wait_max }
        };
        Ok(Self {
            reads: lane(reads),
            long_reads: lane(reads),
            holds: lane(holds),
            bookings: lane(bookings),
            few: FEW_PER_PROCESSOR * processors(),
            shared: Shedding::default(),
            readers: Background::start("holdfast-read", READS_NICE)?,
            prompt_readers: Background::start("holdfast-read", 0)?,
            is_busy: AtomicBool::new(true),
            bulk: Background::start("holdfast-bulk", READS_NICE)?,
        })
    }

    /// Low-priority threads for uploads, exports and the audit trail, so that guests pass them.
    pub fn bulk(&self) -> &Background {
        &self.bulk
    }

    /// Returns a place for a request, possibly after a short wait; 503 if there is none.
    ///
    /// While the node has few requests at work, a short read stays on its thread: moving to another
    /// and back would take much of its time. A thread that lags passes it on before it sheds any.
    pub async fn enter(&self, class: Class, is_short: bool) -> Result<LanePermit, Problem> {
        let lane = match class {
            Class::Read => &self.reads,
            Class::Hold => &self.holds,
            Class::Booking => &self.bookings,
        };
        // The long requests of a few clients make timers late too, although nothing queues behind them.
        if self.shared.sheds(class) && self.at_work() >= SHED_OTHERS_MIN {
            return Err(shed(class));
        }
        let (permit, waited) = lane.enter().await.ok_or_else(|| shed(class))?;
        let stays = || is_short && self.at_work() <= self.few && !self.shared.is_late();
        let is_crowded = || lane.is_crowded() && !stays();
        let moves = class == Class::Read
            && (waited || is_crowded() || {
                // Everything that is ready has its turn first, and is counted.
                yield_now().await;
                is_crowded() || lane.has_waiting()
            });
        let threads = moves.then(|| self.aside().handle().clone());
        Ok(LanePermit {
            class,
            place: waits::WorkPermit::new(Arc::clone(&lane.places), permit),
            threads,
        })
    }

    /// The requests of all classes that have a place.
    fn at_work(&self) -> usize {
        let lanes = [&self.reads, &self.long_reads, &self.holds, &self.bookings];
        lanes.into_iter().map(Lane::taken).sum()
    }

    fn aside(&self) -> &Background {
        if self.is_busy.load(Ordering::Relaxed) { &self.readers } else { &self.prompt_readers }
    }

    /// Runs a long read away from the thread of its request. A read gives up its place when it
    /// waits, so long ones have a lane of their own; 503 if that is full.
    pub async fn run_long<T: Send + 'static>(
        &self,
        read: impl FnOnce() -> Result<T, Problem> + Send + 'static,
    ) -> Result<T, Problem> {
        let (place, _) = self.long_reads.enter().await.ok_or_else(|| shed(Class::Read))?;
        self.aside()
            .run(async move {
                let _place = place;
                read()
            })
            .await
    }

    /// Records that a single hold was refused for lack of rooms, so that fewer are shed.
    pub fn saw_sold_out(&self) {
        self.shared.saw_sold_out();
    }

    /// The low-priority threads, for reads that go on after they have waited.
    pub fn readers(&self) -> &Background {
        &self.readers
    }

    /// Measures the lag of the shared runtime while it is polled there, and the use of processors.
    pub async fn watch(&self) {
        let processors = processors();
        let watch_use = async {
            loop {
                let begun = clock::timer();
                let used = clock::cpu();
                tokio::time::sleep(BUSY_LOOK_EVERY).await;
                let offered = (clock::timer() - begun) * processors as u32;
                self.saw_use(clock::cpu().saturating_sub(used), offered);
            }
        };
        tokio::join!(self.shared.watch(), watch_use);
    }

    fn saw_use(&self, used: Duration, offered: Duration) {
        self.is_busy.store(used * 100 >= offered * BUSY_PERCENT, Ordering::Relaxed);
    }
}

impl Lane {
    fn taken(&self) -> usize {
        self.size - self.places.available_permits()
    }

    /// Whether more requests have a place than there are processors.
    fn is_crowded(&self) -> bool {
        self.places.available_permits() < self.spare
    }

    fn has_waiting(&self) -> bool {
        // Relaxed: as in `enter`.
        self.waiting.load(Ordering::Relaxed) > 0
    }

    /// Returns a place, and whether it had to wait.
    async fn enter(&self) -> Option<(OwnedSemaphorePermit, bool)> {
        if let Ok(permit) = Arc::clone(&self.places).try_acquire_owned() {
            return Some((permit, false));
        }
        // Relaxed: an independent limit; it publishes nothing.
        let claim = |waiting: usize| (waiting < self.queue_max).then_some(waiting + 1);
        self.waiting.fetch_update(Ordering::Relaxed, Ordering::Relaxed, claim).ok()?;
        let _waits = Waits(&self.waiting);
        // Boxed: a timer is large, and most requests find a place at once.
        let place = Arc::clone(&self.places).acquire_owned();
        let permit = Box::pin(timeout(self.wait_max, place)).await;
        // The semaphore is never closed.
        Some((permit.ok()?.ok()?, true))
    }
}

/// A request in a queue, which leaves it if its client disconnects.
struct Waits<'a>(&'a AtomicUsize);

impl Drop for Waits<'_> {
    fn drop(&mut self) {
        // Relaxed: as in `enter`.
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl LanePermit {
    /// Runs a handler in this place; `None` if it panicked. Dropping the future stops the handler.
    pub async fn run<F>(mut self, handler: F) -> Option<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        match (self.class, self.threads.take()) {
            (Class::Read, Some(threads)) => {
                // A set with one task: dropping it aborts the task.
                let mut running = JoinSet::new();
                running.spawn_on(self.run_until_it_waits(handler), &threads);
                running.join_next().await?.ok()
            }
            (Class::Read, None) => caught(self.run_until_it_waits(handler)).await,
            _ => caught(self.place.run(handler)).await,
        }
    }

    /// A read that has to wait gives up its place for good, because little work is left then.
    async fn run_until_it_waits<F: Future>(self, handler: F) -> F::Output {
        let mut place = Some(self);
        let mut handler = pin!(handler);
        poll_fn(|context| {
            let polled = handler.as_mut().poll(context);
            drop(place.take());
            polled
        })
        .await
    }
}

fn processors() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get)
}

async fn caught<F: Future>(handler: F) -> Option<F::Output> {
    AssertUnwindSafe(handler).catch_unwind().await.ok()
}

fn shed(class: Class) -> Problem {
    metrics::counter!("holdfast_shed_total", "class" => class.name()).increment(1);
    let detail = "This node has more to do than it gets done; nothing was changed.";
    Problem::unavailable("engine.busy", detail, 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{
        LAG_BOOKINGS_MAX, LAG_HOLDS_MAX, LAG_LOOKS, LAG_READS_MAX, LAG_SOLD_OUT_MAX, SHED_LESS,
        SHED_MAX, SHED_MORE, SHED_SPARED_MAX,
    };
    use http::Method;

    #[test]
    fn the_class_of_a_request_follows_from_its_route() {
        for (method, route, class) in [
            (Method::GET, "/v1/search", Class::Read),
            (Method::GET, "/v1/bookings/{id}", Class::Read),
            (Method::POST, "/v1/holds", Class::Hold),
            (Method::DELETE, "/v1/holds/{id}", Class::Hold),
            (Method::PUT, "/v1/hotels/{id}", Class::Hold),
            (Method::POST, "/v1/bookings", Class::Booking),
            (Method::PATCH, "/v1/bookings/{id}", Class::Booking),
            (Method::DELETE, "/v1/bookings/{id}", Class::Booking),
            (Method::POST, "/v1/bookings/{id}/check-in", Class::Booking),
            (Method::POST, "/v1/bookingsx", Class::Hold),
        ] {
            assert_eq!(Class::of(&method, route), class, "{method} {route}");
        }
    }

    /// How many of a thousand requests of each class are shed.
    async fn shed_of_each(lanes: &Lanes) -> [u32; 3] {
        let _others = lanes.bookings.places.acquire_many(SHED_OTHERS_MIN as u32).await;
        let mut shed = [0; 3];
        for (class, shed) in [Class::Read, Class::Hold, Class::Booking].into_iter().zip(&mut shed) {
            for _ in 0..1_000 {
                *shed += u32::from(lanes.enter(class, false).await.is_err());
            }
        }
        shed
    }

    #[tokio::test]
    async fn a_client_with_one_long_request_at_a_time_is_not_shed() {
        let lanes = Lanes::open().unwrap();
        for _ in 0..100 {
            lanes.shared.saw(LAG_BOOKINGS_MAX * 2);
            for class in Class::ALL {
                assert!(lanes.enter(class, false).await.is_ok());
            }
        }
    }

    #[tokio::test]
    async fn search_is_shed_before_holds_and_holds_before_bookings() {
        let more = Duration::from_micros(1);
        for (late, most) in [
            (LAG_READS_MAX, [0, 0, 0]),
            (LAG_READS_MAX + more, [SHED_MAX, 0, 0]),
            (LAG_HOLDS_MAX, [SHED_MAX, 0, 0]),
            (LAG_HOLDS_MAX + more, [SHED_MAX, SHED_MAX, 0]),
            (LAG_BOOKINGS_MAX, [SHED_MAX, SHED_MAX, 0]),
            (LAG_BOOKINGS_MAX + more, [SHED_MAX; 3]),
        ] {
            let lanes = Lanes::open().unwrap();
            (0..100).for_each(|_| lanes.shared.saw(late));
            assert_eq!(shed_of_each(&lanes).await, most, "{late:?}");
        }
    }

    #[tokio::test]
    async fn shedding_increases_during_an_overload_and_decreases_afterwards() {
        let lanes = Lanes::open().unwrap();
        // A single long task is not a lag.
        lanes.shared.saw(LAG_BOOKINGS_MAX * 2);
        lanes.shared.saw(Duration::ZERO);
        assert_eq!(shed_of_each(&lanes).await, [0; 3]);
        let late = || lanes.shared.saw(LAG_READS_MAX * 2);
        (0..LAG_LOOKS).for_each(|_| late());
        assert_eq!(shed_of_each(&lanes).await, [SHED_MORE, 0, 0]);
        (0..9).for_each(|_| late());
        assert_eq!(shed_of_each(&lanes).await, [SHED_MORE * 10, 0, 0]);
        lanes.shared.saw(Duration::ZERO);
        assert_eq!(shed_of_each(&lanes).await, [SHED_MORE * 10 - SHED_LESS, 0, 0]);
        (0..SHED_MAX / SHED_LESS).for_each(|_| lanes.shared.saw(Duration::ZERO));
        assert_eq!(shed_of_each(&lanes).await, [0; 3]);
    }

    #[tokio::test]
    async fn each_hold_that_finds_no_room_spares_another_until_bookings_are_at_risk() {
        let lanes = Lanes::open().unwrap();
        for (late, refusals, spared) in [
            (LAG_SOLD_OUT_MAX, 7, 7),
            (LAG_SOLD_OUT_MAX, SHED_SPARED_MAX + 1, SHED_SPARED_MAX),
            (LAG_SOLD_OUT_MAX + Duration::from_micros(1), 7, 0),
        ] {
            (0..100).for_each(|_| lanes.shared.saw(late));
            (0..refusals).for_each(|_| lanes.saw_sold_out());
            assert_eq!(shed_of_each(&lanes).await, [SHED_MAX, SHED_MAX - spared, 0], "{late:?}");
        }
    }

    #[test]
    fn a_request_thread_sheds_by_its_own_lag() {
        let lanes = Lanes::open().unwrap();
        for (late, shed) in [(LAG_READS_MAX * 2, SHED_MAX), (Duration::ZERO, 0)] {
            let handler = || {
                (0..100).for_each(|_| Shedding::of_this_thread().saw(late));
                let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
                runtime.block_on(shed_of_each(&lanes))
            };
            assert_eq!(thread::scope(|scope| scope.spawn(handler).join().unwrap()), [shed, 0, 0]);
        }
    }

    #[tokio::test]
    async fn a_full_class_has_a_bounded_queue_and_does_not_affect_others() {
        let lanes = Lanes::within([1; 3], 1, Duration::MAX).unwrap();
        let place = lanes.enter(Class::Hold, false).await.ok().unwrap();
        let mut queued = Box::pin(lanes.enter(Class::Hold, false));
        assert!(queued.as_mut().now_or_never().is_none());
        let refused = lanes.enter(Class::Hold, false).await.err().unwrap();
        assert_eq!((refused.status.as_u16(), &*refused.code), (503, "engine.busy"));
        assert_eq!(refused.retry_after_s, Some(1));
        assert!(lanes.enter(Class::Read, false).await.is_ok());
        assert!(lanes.enter(Class::Booking, false).await.is_ok());
        drop(place);
        assert!(queued.await.is_ok());
        // A request that waits too long is shed, and one whose client disconnects leaves the queue.
        let impatient = Lanes::within([0; 3], 1, Duration::ZERO).unwrap();
        assert!(impatient.enter(Class::Read, false).await.is_err());
        let patient = Lanes::within([0; 3], 1, Duration::MAX).unwrap();
        for _ in 0..3 {
            assert!(patient.enter(Class::Read, false).now_or_never().is_none());
        }
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn queued_reads_yield_to_other_work_while_the_node_itself_is_busy() {
        use rustix::process::getpriority_process;
        use rustix::thread::gettid;

        let lanes = Lanes::within([1; 3], 1, Duration::MAX).unwrap();
        let priority = || getpriority_process(Some(gettid())).unwrap();
        for (class, percent, nice) in [
            (Class::Booking, 100, 0),
            (Class::Hold, 100, 0),
            (Class::Read, BUSY_PERCENT, READS_NICE),
            (Class::Read, BUSY_PERCENT - 1, 0),
        ] {
            lanes.saw_use(Duration::from_millis(percent.into()), Duration::from_millis(100));
            let first = lanes.enter(class, false).await.ok().unwrap();
            let mut second = Box::pin(lanes.enter(class, false));
            assert!(second.as_mut().now_or_never().is_none());
            assert_eq!(first.run(async move { priority() }).await, Some(priority()));
            let second = second.await.ok().unwrap();
            assert_eq!(
                second.run(async move { priority() }).await,
                Some((priority() + nice).min(19))
            );
        }
    }

    #[tokio::test]
    async fn reads_beyond_one_for_each_processor_run_on_the_low_priority_threads() {
        let lanes = Lanes::open().unwrap();
        let mut places = Vec::new();
        for nth in 0..=processors() {
            let place = lanes.enter(Class::Read, false).await.ok().unwrap();
            assert_eq!(place.threads.is_some(), nth == processors());
            places.push(place);
        }
    }

    #[tokio::test]
    async fn a_short_read_stays_on_its_thread_until_reads_or_writes_crowd_the_node() {
        for others in [Class::Read, Class::Hold, Class::Booking] {
            let lanes = Lanes::open().unwrap();
            let mut places = Vec::new();
            for nth in 1..lanes.few {
                let class = if nth <= processors() { Class::Read } else { others };
                places.push(lanes.enter(class, false).await.ok().unwrap());
            }
            for moves in [false, true] {
                let place = lanes.enter(Class::Read, true).await.ok().unwrap();
                assert_eq!(place.threads.is_some(), moves, "{others:?}");
                places.push(place);
            }
        }
    }

    #[tokio::test]
    async fn a_panicking_handler_returns_nothing_and_frees_its_place() {
        let lanes = Lanes::within([1; 3], 1, Duration::MAX).unwrap();
        for class in [Class::Booking, Class::Hold, Class::Read] {
            for _ in 0..2 {
                let place = lanes.enter(class, false).await.ok().unwrap();
                assert_eq!(place.run(async { panic!("on purpose") }).await, None::<()>);
            }
        }
    }

    #[tokio::test]
    async fn a_read_ends_when_its_client_disconnects() {
        let lanes = Lanes::within([1; 3], 1, Duration::MAX).unwrap();
        let (runs, ended) = tokio::sync::oneshot::channel::<()>();
        let place = lanes.enter(Class::Read, false).await.ok().unwrap();
        let mut read = Box::pin(place.run(async {
            let _runs = runs;
            std::future::pending::<()>().await;
        }));
        assert!(read.as_mut().now_or_never().is_none());
        drop(read);
        assert!(ended.await.is_err());
    }

    #[tokio::test]
    async fn a_read_that_queues_too_long_is_shed_while_holds_and_bookings_continue() {
        let lanes = Lanes::within([1, 9, 9], 9, Duration::ZERO).unwrap();
        let running = lanes.enter(Class::Read, false).await.ok().unwrap();
        let late = lanes.enter(Class::Read, false).await.err().unwrap();
        assert_eq!((late.status.as_u16(), &*late.code), (503, "engine.busy"));
        for class in [Class::Hold, Class::Booking] {
            assert!(lanes.enter(class, false).now_or_never().unwrap().is_ok());
        }
        drop(running);
        assert!(lanes.enter(Class::Read, false).await.is_ok());
    }

    #[tokio::test]
    async fn a_thread_that_begins_to_lag_passes_short_reads_on_until_it_has_caught_up() {
        let lanes = Lanes::open().unwrap();
        let _others = lanes.reads.places.acquire_many(processors() as u32).await;
        for (late, moves) in
            [(LAG_READS_MAX, false), (LAG_READS_MAX * 2, true), (Duration::ZERO, false)]
        {
            lanes.shared.saw(late);
            let place = lanes.enter(Class::Read, true).await.ok().unwrap();
            assert_eq!(place.threads.is_some(), moves, "{late:?}");
        }
    }

    #[tokio::test]
    async fn a_waiting_read_frees_its_place() {
        let lanes = Lanes::within([1; 3], 1, Duration::MAX).unwrap();
        let (answer, asked) = tokio::sync::oneshot::channel::<u8>();
        let place = lanes.enter(Class::Read, false).await.ok().unwrap();
        let slow = tokio::spawn(place.run(asked));
        assert!(lanes.enter(Class::Read, false).await.is_ok());
        answer.send(7).unwrap();
        assert_eq!(slow.await.unwrap(), Some(Ok(7)));
    }

    #[tokio::test]
    async fn a_request_that_waits_outside_occupies_no_place() {
        let lanes = Lanes::within([1; 3], 0, Duration::ZERO).unwrap();
        let (answer, asked) = tokio::sync::oneshot::channel::<()>();
        let place = lanes.enter(Class::Booking, false).await.ok().unwrap();
        let mut slow = Box::pin(place.run(async {
            waits::outside(asked).await.unwrap();
            waits::outside(async {}).await;
        }));
        assert!(slow.as_mut().now_or_never().is_none());
        // Five thousand others run while it waits, one after another.
        for _ in 0..5_000 {
            let place = lanes.enter(Class::Booking, false).await.ok().unwrap();
            assert!(lanes.enter(Class::Booking, false).await.is_err());
            place.run(async {}).await.unwrap();
        }
        // After its wait, it continues as soon as there is a place.
        let other = lanes.enter(Class::Booking, false).await.ok().unwrap();
        answer.send(()).unwrap();
        assert!(slow.as_mut().now_or_never().is_none());
        drop(other);
        slow.await;
        assert!(lanes.enter(Class::Booking, false).await.is_ok());
    }
}
