//! A history of requests and replies, in the order in which they happened.
//!
//! A request without a reply stays in flight forever: it may have taken effect at any time after it
//! was sent, or never.

use std::fmt::Write as _;
use std::panic::AssertUnwindSafe;
use std::sync::{Mutex, MutexGuard, PoisonError};

use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

use crate::remembered::{self, RecordedRequest};
use crate::spec::{self, Op, Ret, Rooms};

/// A client that sends one request after the other.
pub type Asker = usize;

pub struct History {
    given: i32,
    recorded: Mutex<Recorded>,
}

#[derive(Default)]
struct Recorded {
    askers: Asker,
    requests: Vec<Request>,
    /// Events in order: a request was sent, or its reply was received.
    happened: Vec<(usize, Happened)>,
}

struct Request {
    asker: Asker,
    op: Op,
    answer: Option<Ret>,
    /// Replaced by another request with the same key.
    withdrawn: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Happened {
    Asked,
    Heard,
}

impl History {
    pub fn new(given: i32) -> Self {
        Self { given, recorded: Mutex::default() }
    }

    /// Ignores poisoning: a search that gives up by a panic leaves the record unchanged.
    fn lock(&self) -> MutexGuard<'_, Recorded> {
        self.recorded.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a client.
    pub fn asker(&self) -> Asker {
        let mut recorded = self.lock();
        recorded.askers += 1;
        recorded.askers
    }

    /// Call before sending the first byte.
    pub fn asks(&self, asker: Asker, op: Op) {
        let mut recorded = self.lock();
        let number = recorded.requests.len();
        recorded.happened.push((number, Happened::Asked));
        recorded.requests.push(Request { asker, op, answer: None, withdrawn: false });
    }

    /// Call after receiving the last byte.
    pub fn hears(&self, asker: Asker, ret: Ret) {
        let mut recorded = self.lock();
        let asked = |request: &Request| request.asker == asker && request.answer.is_none();
        let number = recorded.requests.iter().rposition(asked).unwrap();
        recorded.happened.push((number, Happened::Heard));
        recorded.requests[number].answer = Some(ret);
    }

    /// Withdraws a client's last request: an earlier, unanswered request with the same key started
    /// before it and now has its reply, and the two together have one effect.
    pub fn withdraws(&self, asker: Asker) {
        let mut recorded = self.lock();
        let asked = |request: &Request| request.asker == asker && request.answer.is_none();
        let number = recorded.requests.iter().rposition(asked).unwrap();
        recorded.requests[number].withdrawn = true;
    }

    /// Whether some order explains all replies.
    ///
    /// The checker tries its threads in order, so each request is a separate thread, numbered by
    /// whether it changed something and by the time of its reply: the first order it tries is
    /// nearly right. It derives the order of one client's requests from their times. If too many
    /// requests overlap, a search with memoization decides. `None` if that gave up too.
    pub fn is_linearizable(&self) -> Option<bool> {
        let attempt = |search: &dyn Fn() -> bool| {
            spec::begin_search();
            std::panic::catch_unwind(AssertUnwindSafe(search)).ok()
        };
        let plain = attempt(&|| self.search());
        let remembered = attempt(&|| self.remembered());
        if let (Some(plain), Some(remembered)) = (plain, remembered) {
            assert_eq!(plain, remembered, "two searches disagree on {}", self.text());
        }
        plain.or(remembered)
    }

    fn remembered(&self) -> bool {
        let recorded = self.lock();
        let place = |number: usize, what: Happened| {
            recorded.happened.iter().position(|happened| *happened == (number, what))
        };
        let requests =
            recorded.requests.iter().enumerate().filter(|(_, request)| !request.withdrawn);
        let requests: Vec<_> = requests
            .map(|(number, request)| RecordedRequest {
                op: &request.op,
                asked: place(number, Happened::Asked).unwrap(),
                heard: place(number, Happened::Heard).zip(request.answer.as_ref()),
            })
            .collect();
        assert!(requests.len() < 64, "one bit for each");
        remembered::is_linearizable(Rooms::new(self.given), &requests)
    }

    fn search(&self) -> bool {
        let recorded = self.lock();
        let count = recorded.requests.len();
        // Requests without a reply come last.
        let mut thread: Vec<usize> = (2 * count..3 * count).collect();
        let heard = recorded.happened.iter().filter(|what| what.1 == Happened::Heard);
        for (place, (number, _)) in heard.enumerate() {
            // A request that changed nothing can be placed as soon as it is correct; that never
            // affects other replies.
            let changed = recorded.requests[*number].answer == Some(Ret::Done);
            thread[*number] = if changed { count + place } else { place };
        }
        let mut tester = LinearizabilityTester::new(Rooms::new(self.given));
        for &(number, what) in &recorded.happened {
            let Request { op, answer, withdrawn, .. } = &recorded.requests[number];
            if *withdrawn {
                continue;
            }
            match (what, answer) {
                (Happened::Heard, Some(ret)) => tester.on_return(thread[number], ret.clone()),
                _ => tester.on_invoke(thread[number], op.clone()),
            }
            .unwrap();
        }
        tester.is_consistent()
    }

    pub fn requests(&self) -> usize {
        self.lock().requests.len()
    }

    /// The number of replies for which `is_such` is true.
    pub fn count(&self, is_such: impl Fn(&Ret) -> bool) -> usize {
        let recorded = self.lock();
        recorded
            .requests
            .iter()
            .filter(|request| request.answer.as_ref().is_some_and(&is_such))
            .count()
    }

    /// The history as text, for people.
    pub fn text(&self) -> String {
        let recorded = self.lock();
        let mut text = format!("{} rooms on each night\n", self.given);
        for &(number, what) in &recorded.happened {
            let Request { asker, op, answer, .. } = &recorded.requests[number];
            let _ = match (what, answer) {
                (Happened::Heard, Some(ret)) => {
                    writeln!(text, "{asker} hears {ret:?} ({number})")
                }
                _ => writeln!(text, "{asker} asks  {op:?} ({number})"),
            };
        }
        text
    }
}
