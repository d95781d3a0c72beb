//! The ledger: what guests asked of a cluster and what it answered, recorded outside the cluster.
//!
//! It judges by answers alone. While guests book, no night may be promised more often than it has
//! rooms, and none may be called full unless it can have been. At the end, every node must have
//! exactly what was answered.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use holdfast_server::client::{Client, Reply, Request};
use holdfast_server::clock;
use serde_json::Value;

use crate::faults::beat::Beat;
use crate::faults::hotel::Hotel;
use crate::faults::nodes::Nodes;

/// How many of the newest stories are checked on each node at the end; about as many more are
/// picked from all ages.
const ASKED_BY_NAME: usize = 60;

/// The room type's position in the hotel, and nights.
#[derive(Clone, Debug)]
pub struct Stay {
    pub room_type: usize,
    pub nights: Range<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    Held { hold: String },
    Released { hold: String },
    Booked { booking: String },
    Cancelled { booking: String },
}

/// A stay that was held, and what became of it.
#[derive(Clone, Debug)]
pub struct Story {
    pub stay: Stay,
    pub state: State,
    /// Requests with keys, and their answers.
    pub told: Vec<(Request, Value)>,
}

pub struct Ledger {
    pub hotel: Hotel,
    pub beat: Beat,
    book: Mutex<Book>,
}

#[derive(Default)]
struct Book {
    stories: Vec<Story>,
    cells: HashMap<(usize, usize), Promised>,
    refused: usize,
    /// Refused after an unanswered attempt, which may have made the hold.
    doubtful: Vec<(Request, Stay)>,
}

/// How often a night is promised.
#[derive(Default)]
struct Promised {
    /// Counts a promise from its acknowledgement until its end is requested: never too high.
    sure: u32,
    /// Counts a promise from its request until its end is acknowledged: never too low.
    possible: u32,
    /// All values of `possible`, each with the time of the change.
    history: Vec<(Instant, u32)>,
}

impl Promised {
    fn maybe(&mut self, change: i32) {
        self.possible = self.possible.checked_add_signed(change).unwrap();
        self.history.push((clock::instant(), self.possible));
    }

    /// The highest value of `possible` since then.
    fn most_since(&self, since: Instant) -> u32 {
        let after = self.history.partition_point(|(at, _)| *at <= since);
        let lasting = after.checked_sub(1).map_or(0, |at| self.history[at].1);
        self.history[after..].iter().map(|(_, most)| *most).fold(lasting, u32::max)
    }
}

impl Ledger {
    pub fn new(hotel: Hotel) -> Self {
        Self { hotel, beat: Beat::new(), book: Mutex::default() }
    }

    fn book(&self) -> MutexGuard<'_, Book> {
        self.book.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Call before a hold is requested; returns the time.
    pub fn asks(&self, stay: &Stay) -> Instant {
        let since = clock::instant();
        let mut book = self.book();
        for night in stay.nights.clone() {
            book.cells.entry((stay.room_type, night)).or_default().maybe(1);
        }
        since
    }

    /// Call when a hold was acknowledged.
    pub fn is_held(&self, stay: &Stay) {
        let mut book = self.book();
        let rooms = self.hotel.room_types[stay.room_type].rooms;
        for night in stay.nights.clone() {
            let cell = book.cells.get_mut(&(stay.room_type, night)).unwrap();
            cell.sure += 1;
            assert!(cell.sure <= rooms, "{} of {rooms} rooms promised: {stay:?}", cell.sure);
        }
    }

    /// Call when a hold was refused for lack of rooms. Each night that the refusal names must have
    /// been possibly full at some time since the request.
    pub fn is_refused(
        &self,
        (request, stay, since): (&Request, &Stay, Instant),
        told: (&Reply, bool),
    ) {
        let (reply, in_doubt) = told;
        let mut book = self.book();
        let rooms = self.hotel.room_types[stay.room_type].rooms;
        for blocker in reply.json::<Value>().unwrap()["blockers"].as_array().unwrap() {
            let named = blocker["night"].as_str().unwrap();
            let mut nights = stay.nights.clone();
            let night = nights.find(|night| self.hotel.night(*night).to_string() == named).unwrap();
            let others = book.cells[&(stay.room_type, night)].most_since(since) - 1;
            let full = others >= rooms;
            assert!(full, "{named} called full with {others} of {rooms} promised: {stay:?}");
        }
        book.refused += 1;
        if in_doubt {
            book.doubtful.push((request.clone(), stay.clone()));
        } else {
            Self::no_more(&mut book, stay);
        }
    }

    /// Call before a release or a cancellation is requested.
    pub fn is_ending(&self, stay: &Stay) {
        let mut book = self.book();
        for night in stay.nights.clone() {
            book.cells.get_mut(&(stay.room_type, night)).unwrap().sure -= 1;
        }
    }

    /// Call when it was acknowledged.
    pub fn is_over(&self, stay: &Stay) {
        Self::no_more(&mut self.book(), stay);
    }

    fn no_more(book: &mut Book, stay: &Stay) {
        for night in stay.nights.clone() {
            book.cells.get_mut(&(stay.room_type, night)).unwrap().maybe(-1);
        }
    }

    pub fn keep(&self, story: Story) {
        self.book().stories.push(story);
    }

    /// Repeats each request that was refused in doubt, until it is known whether the hold exists.
    async fn settle(&self, client: &Client) {
        let doubtful = std::mem::take(&mut self.book().doubtful);
        for (request, stay) in doubtful {
            let reply = client.settle(&request).await.unwrap().reply;
            match reply.status {
                201 => {
                    self.is_held(&stay);
                    let state = State::Held { hold: reply.field("id").unwrap() };
                    let told = vec![(request, reply.json().unwrap())];
                    self.keep(Story { stay, state, told });
                }
                409 => self.is_over(&stay),
                _ => panic!("{}", reply.refusal()),
            }
        }
    }

    /// Compares all nodes with the ledger once the guests have stopped; returns a summary.
    pub async fn check(&self, nodes: &Nodes) -> String {
        let clients: Vec<Client> =
            nodes.up.keys().map(|node| nodes.client(*node, "partner")).collect();
        self.settle(&clients[0]).await;
        self.release_held(&clients[0]).await;
        nodes.digests_agree().await;
        for client in &clients {
            self.check_cells(client).await;
            self.check_states(client, nodes.has_older_build).await;
        }
        for node in nodes.up.keys() {
            let report = nodes.call(*node, &["verify"]).unwrap();
            assert_eq!(report["found"], 0, "node {node}: {report}");
        }
        let book = self.book();
        let is_booked = |story: &&Story| matches!(story.state, State::Booked { .. });
        let booked = book.stories.iter().filter(is_booked).count();
        format!(
            "{} holds, {booked} booked, {} refused: all there",
            book.stories.len(),
            book.refused
        )
    }

    /// Releases the remaining holds, so that none expires between two checks.
    async fn release_held(&self, client: &Client) {
        let mut stories = std::mem::take(&mut self.book().stories);
        for story in &mut stories {
            if let State::Held { hold } = story.state.clone() {
                self.is_ending(&story.stay);
                let request = Request::delete(format!("/v1/holds/{hold}"));
                let reply = client.settle(&request).await.unwrap().reply;
                assert!(reply.is_success(), "{}", reply.refusal());
                self.is_over(&story.stay);
                story.state = State::Released { hold };
                // The first answer says that the hold is active.
                story.told.clear();
            }
        }
        self.book().stories = stories;
    }

    async fn check_cells(&self, client: &Client) {
        let mut sold: HashMap<(usize, usize), u32> = HashMap::new();
        for story in &self.book().stories {
            if matches!(story.state, State::Booked { .. }) {
                for night in story.stay.nights.clone() {
                    *sold.entry((story.stay.room_type, night)).or_default() += 1;
                }
            }
        }
        for (place, cell) in self.hotel.inventory(client).await {
            let sold = sold.get(&place).copied().unwrap_or(0);
            assert_eq!((cell.held, cell.sold), (0, sold), "held and sold of {cell:?}");
            assert!(cell.sold <= cell.allotment, "{cell:?} is sold too often");
        }
    }

    /// Checks the state of the newest stories and of some of all ages. Repeated requests must get
    /// their first answers, with more fields only if an older build may have given those.
    async fn check_states(&self, client: &Client, has_older_build: bool) {
        let stories = self.book().stories.clone();
        let newest = stories.iter().rev().take(ASKED_BY_NAME);
        let some = stories.iter().step_by((stories.len() / ASKED_BY_NAME).max(1));
        for story in newest.chain(some) {
            let (path, status) = match &story.state {
                State::Held { hold } => (format!("/v1/holds/{hold}"), "active"),
                State::Released { hold } => (format!("/v1/holds/{hold}"), "released"),
                State::Booked { booking } => (format!("/v1/bookings/{booking}"), "confirmed"),
                State::Cancelled { booking } => (format!("/v1/bookings/{booking}"), "cancelled"),
            };
            let reply = client.get(&path).await.unwrap();
            assert_eq!(reply.status, 200, "{path}: {}", reply.refusal());
            assert_eq!(reply.field("status").unwrap(), status, "{path}");
            for (request, first) in &story.told {
                let again = client.settle(request).await.unwrap().reply;
                assert_eq!(
                    again.header("idempotent-replayed"),
                    Some("true"),
                    "{}",
                    again.refusal()
                );
                let mut again = again.json::<Value>().unwrap();
                if has_older_build {
                    drop_new_fields(&mut again, first);
                }
                assert_eq!(again, *first);
            }
        }
    }
}

/// Removes the fields that `old` does not have, at any depth.
fn drop_new_fields(new: &mut Value, old: &Value) {
    match new {
        Value::Object(fields) => {
            fields.retain(|name, _| old.get(name).is_some());
            for (name, value) in fields {
                drop_new_fields(value, &old[name]);
            }
        }
        Value::Array(items) => {
            for (at, item) in items.iter_mut().enumerate() {
                drop_new_fields(item, &old[at]);
            }
        }
        _ => {}
    }
}
