//! What the middleware records of a request: its span if it is sampled, and its refusal if it is
//! refused.
//!
//! **Invariant:** a request that is neither allocates nothing and takes no lock here.

use std::time::Instant;

use axum::extract::{MatchedPath, Request};
use axum::response::Response;
use futures_util::future::BoxFuture;
use holdfast_api_types::problem::Unrendered;
use holdfast_marketplace::clock;
use holdfast_telemetry::ids::safe_path;
use holdfast_telemetry::refusals::{Caller, Refused};
use holdfast_telemetry::tracer::{Exchange, Ids, Span};
use http::{StatusCode, Uri};

use crate::arrival::Arrival;
use crate::operations::{ServedOperation, known_method};
use crate::state::AppState;
use crate::trace::Trace;

/// What must be remembered of a request while its handler has it.
#[derive(Default)]
pub struct Observed<'a> {
    /// Method and route; `None` without a described operation.
    call: Option<(&'static str, &'a str)>,
    /// Only if the route has parameters.
    uri: Option<Uri>,
    caller: Option<Caller<'static>>,
    span: Option<Box<Span>>,
}

impl<'a> Observed<'a> {
    /// Of a request whose token was checked.
    pub fn of(request: &Request, operation: Option<&'a ServedOperation>) -> Self {
        let route = operation.map(|operation| operation.path);
        let arrival = request.extensions().get::<Arrival>();
        Self {
            call: known_method(request.method()).zip(route),
            uri: route.filter(|route| route.contains('{')).map(|_| request.uri().clone()),
            caller: arrival.and_then(|it| it.principal.as_deref()).map(Caller::from),
            span: None,
        }
    }

    /// Decides whether the request is sampled, and begins its span if so.
    pub fn sample(
        &mut self,
        state: &AppState,
        request: &Request,
        trace: &mut Trace,
        began: Instant,
    ) {
        let tracer = state.telemetry.tracer.as_ref();
        let Some(tracer) = tracer.filter(|it| it.samples(trace.span_id, trace.asked)) else {
            return;
        };
        trace.sampled = true;
        let matched = request.extensions().get::<MatchedPath>().map(MatchedPath::as_str);
        let route = self.call.map(|(_, route)| route).or(matched);
        let exchange = Exchange {
            method: known_method(request.method()),
            route: route.map(str::to_owned),
            path: route.map(|route| safe_path(route, request.uri().path()).into_owned()),
            version: request.version(),
            tls: state.settings.transport.tls.is_some(),
            ..Exchange::default()
        };
        let ids = Ids { trace: trace.trace_id, span: trace.span_id, parent: trace.parent_id };
        self.span = Some(Box::new(tracer.begin(ids, began, exchange)));
    }

    /// Lets the handler of a sampled request mark its stages.
    pub fn timed(&self, handler: BoxFuture<'static, Response>) -> BoxFuture<'static, Response> {
        match &self.span {
            Some(span) => Box::pin(span.timeline.clone().run(handler)),
            None => handler,
        }
    }

    /// Keeps the refusal, if this reply is a problem that is not rendered yet.
    pub fn note_refusal(&mut self, state: &AppState, trace: &Trace, response: &Response) {
        let Some(Unrendered(problem)) = response.extensions().get() else { return };
        if let Some(span) = &mut self.span {
            span.exchange.code = Some(problem.code.clone());
        }
        let Some((method, route)) = self.call else { return };
        state.telemetry.refusals.note(&Refused {
            at_ms: clock::wall_clock_ms(),
            trace: trace.trace_id,
            caller: self.caller,
            method,
            path: &self.uri.as_ref().map_or(route.into(), |uri| safe_path(route, uri.path())),
            problem,
        });
    }

    /// Ends the span.
    pub fn end(self, status: StatusCode) {
        if let Some(mut span) = self.span {
            span.exchange.status = Some(status);
        }
    }
}
