//! The layer around every handler: trace, position, timeout, panics, problem bodies, metrics.
//!
//! A request can require a fresh state: `Min-Engine-Index` (what the client has seen),
//! `Max-Engine-Age` (milliseconds), or `Engine-Read: linearizable` (its own read index, on any
//! node). Errors are reported in this order: the head, then the caller's permissions, then
//! everything else.
//!
//! **Invariant:** every reply has `Engine-Index` and `traceparent`, `Engine-Age` is never less than
//! the age of the state that was read, and the text of a panic is never sent.

mod freshness;
mod record;

use std::convert::Infallible;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use axum::extract::{MatchedPath, Request};
use axum::response::{IntoResponse, Response};
use axum::routing::Route;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_api_types::language::Language;
use holdfast_api_types::message;
use holdfast_api_types::position::position_text;
use holdfast_api_types::problem::{Problem, Unrendered};
use holdfast_engine::Code;
use holdfast_marketplace::{clock, waits};
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Version, header};
use tokio::time::timeout;
use tower::{Layer, Service};

use self::freshness::fresh_enough;
use super::arrival::Arrival;
use super::caching::{self, Preferences};
use super::compression::{self, Coding};
use super::connection::Answering;
use super::lanes::Class;
use super::observed::Observed;
use super::operations::{Operations, ServedOperation};
use super::pages::{self, Refusal, Rendered};
use super::query::known::Known;
use super::rate::{RateHeaders, Who};
use super::trace::{TRACEPARENT, Trace};
use super::{confirmed, etag, head, language, origin};
use crate::auth::extract;
use crate::idempotency::REPLAYED;
use crate::limits::{FILE_REQUEST_TIMEOUT, REQUEST_TIMEOUT};
use crate::state::AppState;

pub const ENGINE_INDEX: HeaderName = HeaderName::from_static("engine-index");
pub const MIN_ENGINE_INDEX: HeaderName = HeaderName::from_static("min-engine-index");
/// The maximum age of the state that the reply reflects, in milliseconds: it contains everything
/// committed earlier. Missing until a leader has confirmed the node's state after its start.
pub const ENGINE_AGE: HeaderName = HeaderName::from_static("engine-age");
pub const MAX_ENGINE_AGE: HeaderName = HeaderName::from_static("max-engine-age");
pub const ENGINE_READ: HeaderName = HeaderName::from_static("engine-read");

/// Tells browsers to trust the content type of every reply.
pub const NOSNIFF: HeaderValue = HeaderValue::from_static("nosniff");

/// The headers of a streamed reply. The second one tells nginx to pass each piece on at once.
pub fn streamed(content_type: &'static str) -> [(&'static str, &'static str); 2] {
    [("content-type", content_type), ("x-accel-buffering", "no")]
}

/// The layer around every handler of the public listener. There is only this one, because each
/// layer costs an allocation and a copy of the layers below it.
#[derive(Clone)]
pub struct Middleware(Arc<Inner>);

/// What all requests share.
struct Inner {
    state: AppState,
    operations: Arc<Operations>,
    known: Known,
    /// `None` without pages.
    refusal: Option<Refusal>,
    /// Refusals may be confirmed with a leader.
    in_cluster: bool,
}

/// A handler inside the middleware.
#[derive(Clone)]
pub struct MiddlewareService {
    middleware: Middleware,
    handler: Route,
}

impl Middleware {
    /// `known` names the query parameters of the `operations`.
    pub fn new(
        state: AppState,
        operations: Arc<Operations>,
        known: Known,
        refusal: Option<Refusal>,
    ) -> Self {
        // The state of a standalone node is always complete.
        let in_cluster = state.node().in_cluster();
        Self(Arc::new(Inner { state, operations, known, refusal, in_cluster }))
    }
}

impl Layer<Route> for Middleware {
    type Service = MiddlewareService;

    fn layer(&self, handler: Route) -> MiddlewareService {
        MiddlewareService { middleware: self.clone(), handler }
    }
}

impl Service<Request> for MiddlewareService {
    type Response = Response;
    type Error = Infallible;
    type Future = Answering;

    /// Always: `confirmed::answer` waits for the handler.
    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request) -> Self::Future {
        Box::pin(Arc::clone(&self.middleware.0).answer(request, self.handler.clone()))
    }
}

/// A request on its way through the middleware.
struct RequestContext<'a> {
    operation: Option<&'a ServedOperation>,
    /// Only for paths without a described operation.
    path: Option<MatchedPath>,
    method: Method,
    class: Class,
    started: Instant,
    trace: Trace,
    observed: Observed<'a>,
}

/// The parts of a reply's head that the middleware knows before the handler.
struct ReplyHead {
    rate_headers: RateHeaders,
    language: Language,
    wants_freshness: bool,
    whole_as_of: Option<Duration>,
    /// The position before the handler read the state, if it got that far.
    index: Option<u64>,
}

impl Inner {
    async fn answer(
        self: Arc<Self>,
        mut request: Request,
        handler: Route,
    ) -> Result<Response, Infallible> {
        let mut context = RequestContext::of(&request, &self.operations);
        let RequestContext { operation, class, .. } = context;
        let preferences = Preferences::of(&request);
        let page =
            (operation.is_none() && self.refusal.is_some() && pages::is_navigation(&request))
                .then(|| Box::new((request.uri().clone(), request.headers().clone())));
        let wants_freshness = caching::wants_freshness(request.headers());
        let (rate_headers, refused) = within_rate(class, &mut request, &self.state);
        let admitted = match refused {
            None => self.admitted(&mut request, operation).await,
            Some(problem) => Err(problem),
        };
        context.observed = Observed::of(&request, operation);
        context.observed.sample(&self.state, &request, &mut context.trace, context.started);
        let fresh = match admitted {
            // Before the request takes a place: waiting for a position must not block others.
            Ok(()) if wants_freshness && operation.is_some() => {
                Box::pin(waits::in_turn(fresh_enough(request.headers(), &self.state))).await
            }
            Ok(()) => Ok(self.state.reader().applied_index()),
            Err(problem) => Err(problem),
        };
        // Read this first: entries applied later only make the reply fresher than it says.
        let whole_as_of = self.state.node().freshness().whole_as_of();
        let (mut response, index) = match fresh {
            Err(problem) => (problem.into_response(), None),
            Ok(index) => {
                (self.guarded(&context, preferences.coding, request, handler).await, Some(index))
            }
        };
        let reply_head = ReplyHead {
            rate_headers,
            language: preferences.language,
            wants_freshness,
            whole_as_of,
            index,
        };
        context.observed.note_refusal(&self.state, &context.trace, &response);
        if class == Class::Hold && is_sold_out(&response) {
            self.state.lanes.saw_sold_out();
        }
        if let Some((page, refusal)) = page.zip(self.refusal.as_ref())
            && let Some(Unrendered(problem)) = response.extensions_mut().remove()
        {
            response = refusal(&page.0, &page.1, problem);
        }
        let response = self.finish(response, &context.trace, reply_head);
        // Problems have their bodies only now.
        let mut response = preferences.coding.apply(response).await;
        compression::mark_plain(&mut response);
        let response = caching::leave(&preferences, response);
        context.record(response.status());
        context.observed.end(response.status());
        Ok(response)
    }

    /// The checks before the state is read: first the head, then the caller. Without an operation
    /// the answer is 404, 405 or a page without state; none depends on caller or state.
    async fn admitted(
        &self,
        request: &mut Request,
        operation: Option<&ServedOperation>,
    ) -> Result<(), Problem> {
        head::check(request)?;
        let Some(operation) = operation else { return Ok(()) };
        extract::admit(request, operation.name, &self.state).await
    }

    /// Runs the handler in a place of its class, and compresses its reply there. Its panics and
    /// timeouts become problems.
    async fn guarded(
        &self,
        context: &RequestContext<'_>,
        coding: Coding,
        request: Request,
        handler: Route,
    ) -> Response {
        let is_short = context.operation.is_some_and(ServedOperation::is_short);
        let place = match self.state.lanes.enter(context.class, is_short).await {
            Ok(place) => place,
            Err(problem) => return problem.into_response(),
        };
        if let Some(operation) = context.operation
            && let Err(problem) = self.known.check(operation.path, &request)
        {
            return problem.into_response();
        }
        let http2 = request.version() == Version::HTTP_2;
        let origin = origin::of(&request, context.operation.map(|it| it.code), &context.trace);
        // Boxed once, because everything around it copies it.
        let answered: BoxFuture<'static, Response> = if self.in_cluster
            && context.operation.is_some_and(|it| confirmed::may_change(it.class, &request))
        {
            Box::pin(confirmed::refusals(self.state.clone(), request, handler))
        } else {
            confirmed::answer(handler, request)
        };
        let answered =
            holdfast_marketplace::origin::scope(origin, context.observed.timed(answered));
        let answered = answered.then(move |response| coding.apply(in_our_words(response)));
        let limit = match (context.operation, &context.path) {
            (Some(operation), _) => operation.timeout,
            (None, Some(path)) if pages::takes_file(path.as_str()) => FILE_REQUEST_TIMEOUT,
            (None, _) => REQUEST_TIMEOUT,
        };
        let answered = in_time(pin!(place.run(answered)), limit, http2).await;
        match answered {
            Some(Some(response)) => response,
            Some(None) => {
                // The panic hook has logged message and location.
                metrics::counter!("holdfast_http_panics_total").increment(1);
                Problem::internal().into_response()
            }
            None => Problem::new(
                StatusCode::GATEWAY_TIMEOUT,
                "request.timeout",
                "The request timed out and may or may not have taken effect; send it again with \
                 the same Idempotency-Key to get its outcome.",
            )
            .into_response(),
        }
    }

    fn finish(&self, mut response: Response, trace: &Trace, reply_head: ReplyHead) -> Response {
        let ReplyHead { rate_headers, language, wants_freshness, whole_as_of, mut index } =
            reply_head;
        let mut replayed = false;
        if let Some(Unrendered(problem)) = response.extensions_mut().remove::<Unrendered>() {
            (index, replayed) = (index.max(problem.index), problem.replayed);
            response = language::render(problem, language, &trace.id(), response.headers());
        }
        let headers = response.headers_mut();
        headers.insert(TRACEPARENT, trace.header());
        headers.insert(header::X_CONTENT_TYPE_OPTIONS, NOSNIFF);
        // The reply to a command has the position of its entry.
        if !headers.contains_key(ENGINE_INDEX) {
            mark(headers, index.unwrap_or_else(|| self.state.reader().applied_index()), replayed);
        }
        caching::settle(headers, wants_freshness);
        etag::mark_history(headers, self.state.reader());
        rate_headers.write(headers);
        if let Some(whole_as_of) = whole_as_of {
            let age = clock::millis_up(self.state.node().freshness().age_of(whole_as_of));
            headers.insert(ENGINE_AGE, HeaderValue::from(age));
        }
        response
    }
}

/// Whether the reply is a refusal for lack of rooms that is not rendered yet.
fn is_sold_out(response: &Response) -> bool {
    let problem = response.extensions().get::<Unrendered>();
    problem.is_some_and(|Unrendered(problem)| problem.code == Code::InventoryInsufficient.name())
}

/// Says which position a reply reflects, and whether it is the stored answer of an earlier request.
pub fn mark(headers: &mut HeaderMap, index: u64, replayed: bool) {
    if let Ok(value) = HeaderValue::try_from(position_text(index)) {
        headers.insert(ENGINE_INDEX, value);
    }
    if replayed {
        headers.insert(REPLAYED, HeaderValue::from_static("true"));
    }
}

/// Checks the rate limits. The principal is stored with the request, so that its token is checked
/// only once.
fn within_rate(
    class: Class,
    request: &mut Request,
    state: &AppState,
) -> (RateHeaders, Option<Problem>) {
    let address = request.extensions().get::<Arrival>().map(|arrival| arrival.address);
    let mut known = None;
    let verdict = state.rates.admit(class, address, || {
        known = extract::known(request.headers(), state);
        known.as_deref().map_or(Who::Nobody, Who::from)
    });
    if let Some(arrival) = request.extensions_mut().get_mut::<Arrival>() {
        arrival.principal = known;
    }
    verdict
}

/// The output of `answered`; `None` if it takes longer than `limit`.
///
/// An HTTP/1.1 request needs no timer of its own: its connection polls it at least every
/// [`CONNECTION_LOOK_EVERY`](crate::limits::CONNECTION_LOOK_EVERY). HTTP/2 streams are tasks of
/// their own, which nobody polls.
async fn in_time<F: Future>(answered: F, limit: Duration, http2: bool) -> Option<F::Output> {
    if http2 {
        return Box::pin(timeout(limit, answered)).await.ok();
    }
    let end = clock::instant() + limit;
    let mut answered = pin!(answered);
    poll_fn(|context| match answered.as_mut().poll(context) {
        Poll::Ready(output) => Poll::Ready(Some(output)),
        Poll::Pending if clock::instant() >= end => Poll::Ready(None),
        Poll::Pending => Poll::Pending,
    })
    .await
}

/// Converts an error reply of the framework (mostly of an extractor) to a problem; other replies do
/// not change.
pub fn in_our_words(response: Response) -> Response {
    let status = response.status();
    let marks = response.extensions();
    let is_ours = || marks.get::<Unrendered>().is_some() || marks.get::<Rendered>().is_some();
    if !(status.is_client_error() || status.is_server_error()) || is_ours() {
        return response;
    }
    let (code, detail) = match status {
        StatusCode::PAYLOAD_TOO_LARGE => ("request.too_large", "The request is too large."),
        StatusCode::UNSUPPORTED_MEDIA_TYPE => {
            ("request.media_type", "This operation does not support the body's media type.")
        }
        status if status.is_server_error() => return Problem::internal().into_response(),
        _ => ("request.malformed", "The request does not match this path's parameters."),
    };
    let mut problem = Problem::new(status, code, detail).into_response();
    // Keep its headers (Allow on 405), except those about the replaced body.
    for (name, value) in response.headers() {
        if name != header::CONTENT_LENGTH && name != header::CONTENT_TYPE {
            problem.headers_mut().insert(name, value.clone());
        }
    }
    problem
}

impl<'a> RequestContext<'a> {
    fn of(request: &Request, operations: &'a Operations) -> Self {
        let started = clock::instant();
        let method = request.method().clone();
        let matched = request.extensions().get::<MatchedPath>();
        let route = matched.map_or("", MatchedPath::as_str);
        let operation = operations.of_call(&method, route);
        let class =
            operation.map_or_else(|| Class::of(&method, route), |operation| operation.class);
        let path = matched.filter(|_| operation.is_none()).cloned();
        let trace = Trace::of(request.headers());
        Self { operation, path, method, class, started, trace, observed: Observed::default() }
    }
}

/// 404 for an unknown path.
pub async fn no_such_route(uri: http::Uri) -> Problem {
    Problem::new(
        StatusCode::NOT_FOUND,
        "route.not_found",
        message!("There is nothing at {path}; see `/docs`.", path = uri.path()),
    )
    .of_request()
}

/// 405 for a method that the path does not support.
pub async fn no_such_method(method: Method, uri: http::Uri) -> Problem {
    Problem::new(
        StatusCode::METHOD_NOT_ALLOWED,
        "route.method_not_allowed",
        message!(
            "{path} does not support {method}; `Allow` lists the supported methods.",
            path = uri.path(),
            method
        ),
    )
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use axum::Router;
    use axum::routing::get;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpStream;
    use tokio::sync::watch;

    use super::*;
    use crate::listen::Listener;
    use crate::pace::Pace;

    #[tokio::test]
    async fn a_request_without_a_timer_times_out_because_its_connection_polls_it() {
        let never = async || {
            let answered = in_time(pending::<()>(), Duration::from_millis(20), false).await;
            if answered.is_none() { "too late" } else { "in time" }
        };
        // A connection is checked four times within its shortest timeout.
        let pace = Pace { stall: Duration::from_millis(40), ..Pace::default() };
        let listener = Listener::bind(([127, 0, 0, 1], 0).into(), 1).await.unwrap().paced(pace);
        let mut client = TcpStream::connect(listener.address()).await.unwrap();
        let (_running, stop) = watch::channel(false);
        let served = tokio::spawn(listener.run(Router::new().route("/", get(never)), stop));
        client.write_all(b"GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n").await.unwrap();
        let mut reply = String::new();
        timeout(REQUEST_TIMEOUT, client.read_to_string(&mut reply)).await.unwrap().unwrap();
        assert!(reply.ends_with("too late"), "{reply}");
        served.abort();
    }
}
