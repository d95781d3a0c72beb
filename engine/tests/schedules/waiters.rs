//! A request begins to wait for the last room while its ticket is settled. Every checker runs this
//! race with its own threads.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};
#[cfg(not(any(holdfast_sync = "loom", holdfast_sync = "shuttle")))]
use std::thread::spawn;

use holdfast_engine::admission::{Admission, Demand, Waiter};
use holdfast_engine::{Batch, Command, Verb};
#[cfg(holdfast_sync = "shuttle")]
use shuttle::thread::spawn;

#[cfg(holdfast_sync = "loom")]
use super::every::spawn;
use crate::world::{World, night, stay};

#[derive(Debug, Clone, Copy)]
pub struct Case {
    /// Whether the command of the ticket takes the room. Otherwise it fails.
    is_sold: bool,
    /// Requests that wait before the race begins.
    ahead: usize,
}

pub const CASES: [Case; 4] = [
    Case { is_sold: true, ahead: 2 },
    Case { is_sold: true, ahead: 0 },
    Case { is_sold: false, ahead: 1 },
    Case { is_sold: false, ahead: 0 },
];

/// Relaxed, throughout: it is read after the threads were joined.
#[derive(Default)]
struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// A request as a task, which is polled again only after it was woken.
enum Request {
    Waiting(Waiter, Arc<Woken>),
    Answered(Admission),
}

impl Request {
    fn poll(mut waiter: Waiter) -> Self {
        let woken = Arc::new(Woken::default());
        let waker = Waker::from(Arc::clone(&woken));
        match Pin::new(&mut waiter).poll(&mut Context::from_waker(&waker)) {
            Poll::Ready(admission) => Self::Answered(admission),
            Poll::Pending => Self::Waiting(waiter, woken),
        }
    }

    fn is_asleep(&self) -> bool {
        matches!(self, Self::Waiting(_, woken) if !woken.0.load(Ordering::Relaxed))
    }

    fn answer(self) -> Admission {
        assert!(!self.is_asleep(), "a waiter sleeps although no ticket is ahead of it");
        match self {
            Self::Waiting(waiter, _) => Self::poll(waiter).answer(),
            Self::Answered(admission) => admission,
        }
    }
}

pub fn race(case: Case) {
    let mut world = World::new();
    let product = world.product();
    world.offer(product, 0, 0, 1, 100_000);
    let hold = world.wish(product, stay(0, 1), 1);
    let World { mut writer, reader, now, index, .. } = world;
    let demand = Demand::of(stay(0, 1), [(product.room_type, 1)]);
    let ticket = reader.admit(product.hotel, demand.clone(), now);
    assert!(matches!(ticket, Admission::Admitted(_)), "alone, yet {ticket:?}");
    let own_reader = reader.clone();
    let ask = move || match own_reader.admit(product.hotel, demand.clone(), now) {
        Admission::Contended => {
            Request::poll(own_reader.wait(product.hotel, demand.clone(), now, usize::MAX))
        }
        admission => Request::Answered(admission),
    };
    let mut requests: Vec<_> = (0..case.ahead).map(|_| ask()).collect();

    #[cfg(holdfast_sync = "loom")]
    loom::explore();
    let log = spawn(move || {
        if case.is_sold {
            let batch = Batch { at_ms: now, commands: vec![Command::plain(Verb::Hold(hold))] };
            writer.apply(index + 1, &batch, &mut Vec::new(), &mut Vec::new());
        }
        drop(ticket);
    });
    let newcomer = spawn(ask);
    log.join().unwrap();
    requests.push(newcomer.join().unwrap());

    while !requests.is_empty() {
        let request = requests.remove(0);
        let has_waited = matches!(request, Request::Waiting(..));
        match request.answer() {
            Admission::Refused => {
                assert!(case.is_sold, "refused on the word of requests that may still fail");
            }
            Admission::Admitted(ticket) => {
                // A newcomer may read the cell before the sale, and escrow after it.
                assert!(!(case.is_sold && has_waited), "a waiter got a room that is sold");
                assert!(requests.iter().all(Request::is_asleep), "a waiter was overtaken");
                // Its command fails too, and the room goes to the next.
                drop(ticket);
            }
            Admission::Contended => panic!("the lines are never full"),
        }
    }
    assert_eq!(reader.escrowed(product.room_type, night(0)), Some(0));
}

#[cfg(not(any(holdfast_sync = "loom", holdfast_sync = "shuttle")))]
#[test]
fn waiters_get_their_answers_in_order_on_threads() {
    for case in CASES {
        race(case);
    }
}
