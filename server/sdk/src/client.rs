//! The calls that a client offers.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;

use crate::batch::Batcher;
use crate::limits::{DEADLINE_MAX, REQUESTS_IN_FLIGHT_MAX};
use crate::nodes::Nodes;
use crate::retry::{self, Effect, Failure};
use crate::{
    Availability, AvailabilityRequest, Booking, BookingRequest, Builder, Error, ErrorKind, Hold,
    HoldRequest, Request, Response, random,
};

/// A client of one deployment for one caller. Clones are cheap and share everything, so the
/// concurrent holds and bookings of all clones are sent in the same batches.
///
/// Dropping the future of a call ends its retries, but what was sent may still take effect.
#[derive(Clone)]
pub struct Client(Arc<Shared>);

struct Shared {
    nodes: Arc<Nodes>,
    holds: Arc<Batcher<Hold>>,
    bookings: Arc<Batcher<Booking>>,
    /// Bounds the requests outside batches.
    slots: Semaphore,
    deadline: Duration,
}

impl Client {
    /// `urls` name nodes of one deployment. The client uses the first until it fails, then the next.
    pub fn builder(urls: impl IntoIterator<Item = impl Into<String>>) -> Builder {
        Builder::new(urls.into_iter().map(Into::into).collect())
    }

    pub(crate) fn new(settings: &Builder) -> Result<Self, Error> {
        let senders = settings.batches_in_flight;
        if senders == 0 {
            return Err(Error::invalid("batches_in_flight must be at least 1"));
        }
        let ca_file = settings.ca_file.as_deref();
        let nodes = Arc::new(Nodes::new(&settings.urls, ca_file, settings.attempt_timeout)?);
        if let Some(token) = &settings.token {
            nodes.set_token(token)?;
        }
        let minimal = settings.minimal_replies;
        let holds = Batcher::new(Arc::clone(&nodes), "/v1/holds/batch", senders, minimal);
        let bookings = Batcher::new(Arc::clone(&nodes), "/v1/bookings/batch", senders, minimal);
        Ok(Self(Arc::new(Shared {
            nodes,
            holds: Arc::new(holds),
            bookings: Arc::new(bookings),
            slots: Semaphore::new(REQUESTS_IN_FLIGHT_MAX),
            deadline: settings.deadline.min(DEADLINE_MAX),
        })))
    }

    /// Replaces the token of all clones, also for calls that are being retried. The new token must
    /// be the same caller's, because idempotency keys belong to a caller.
    pub fn set_token(&self, token: &str) -> Result<(), Error> {
        self.0.nodes.set_token(token)
    }

    /// Holds rooms, with a random idempotency key.
    pub async fn hold(&self, request: &HoldRequest) -> Result<Hold, Error> {
        self.hold_with_key(&random::key(), request).await
    }

    /// Holds rooms. A repetition with the same `key` gets the first answer.
    pub async fn hold_with_key(&self, key: &str, request: &HoldRequest) -> Result<Hold, Error> {
        self.batched(&self.0.holds, key, request).await
    }

    /// Books a hold or a stay, with a random idempotency key.
    pub async fn book(&self, request: &BookingRequest) -> Result<Booking, Error> {
        self.book_with_key(&random::key(), request).await
    }

    /// Books a hold or a stay. A repetition with the same `key` gets the first answer.
    pub async fn book_with_key(
        &self,
        key: &str,
        request: &BookingRequest,
    ) -> Result<Booking, Error> {
        self.batched(&self.0.bookings, key, request).await
    }

    /// Reads a hold.
    pub async fn get_hold(&self, id: &str) -> Result<Hold, Error> {
        self.typed(Request::get(path_of("holds", id)?), Effect::Read).await
    }

    /// Reads a booking.
    pub async fn get_booking(&self, id: &str) -> Result<Booking, Error> {
        self.typed(Request::get(path_of("bookings", id)?), Effect::Read).await
    }

    /// Releases a hold. A repetition gets the first answer.
    pub async fn release(&self, id: &str) -> Result<Hold, Error> {
        self.typed(Request::delete(path_of("holds", id)?), Effect::Idempotent).await
    }

    /// Cancels a booking. The fee of its policy applies only if this caller made the booking. A
    /// repetition gets the first answer.
    pub async fn cancel(&self, id: &str) -> Result<Booking, Error> {
        self.typed(Request::delete(path_of("bookings", id)?), Effect::Idempotent).await
    }

    /// The cheapest offer of each of up to 250 hotels.
    pub async fn availability(
        &self,
        request: &AvailabilityRequest,
    ) -> Result<Vec<Availability>, Error> {
        #[derive(Deserialize)]
        struct Reply {
            items: Vec<Availability>,
        }
        let request = Request::post("/v1/availability").json(request)?;
        let reply: Reply = self.typed(request, Effect::Read).await?;
        Ok(reply.items)
    }

    /// Sends any other request of the API; a refusal is an error. A POST that needs an idempotency
    /// key gets a random one unless it has its own. After an unknown outcome, only a GET or a
    /// request with a key is repeated.
    pub async fn send(&self, request: Request) -> Result<Response, Error> {
        let request = if request.lacks_key() { request.key(&random::key())? } else { request };
        let effect = request.effect();
        let key = request.key.as_deref();
        retry::run(self.0.deadline, effect, key, || self.attempt(&request)).await
    }

    async fn batched<T: DeserializeOwned + Send + 'static>(
        &self,
        batcher: &Arc<Batcher<T>>,
        key: &str,
        body: &(impl Serialize + Sync),
    ) -> Result<T, Error> {
        retry::check_key(key)?;
        let attempt = || batcher.attempt(key, body);
        retry::run(self.0.deadline, Effect::Idempotent, Some(key), attempt).await
    }

    async fn typed<T: DeserializeOwned>(
        &self,
        request: Request,
        effect: Effect,
    ) -> Result<T, Error> {
        let response = retry::run(self.0.deadline, effect, None, || self.attempt(&request)).await?;
        let is_read = effect == Effect::Read;
        let kind = if is_read { ErrorKind::Unavailable } else { ErrorKind::OutcomeUnknown };
        response.json().map_err(|error| error.ending(kind, None))
    }

    async fn attempt(&self, request: &Request) -> Result<Response, Failure> {
        if !request.path.starts_with('/') {
            return Err(Failure::permanent(ErrorKind::Invalid, "a path must start with a slash"));
        }
        // The semaphore is never closed.
        let _slot = self.0.slots.acquire().await;
        let nodes = &self.0.nodes;
        let mut headers = request.headers.clone();
        if let Some(index) = nodes.index() {
            headers.entry("min-engine-index").or_insert(index);
        }
        let turn = nodes.turn();
        let method = request.method.clone();
        let sent = nodes.send(turn, method, &request.path, headers, request.body.clone()).await;
        sent.inspect_err(|failure| nodes.report(turn, failure))
    }
}

impl fmt::Debug for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").finish_non_exhaustive()
    }
}

/// Refuses an id that would name another route, or add a query.
fn path_of(collection: &str, id: &str) -> Result<String, Error> {
    let is_plain = id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    if id.is_empty() || !is_plain {
        return Err(Error::invalid(format!("{id:?} is not an id")));
    }
    Ok(format!("/v1/{collection}/{id}"))
}
