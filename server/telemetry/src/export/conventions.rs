//! Names and attributes of spans, by OpenTelemetry's stable conventions for HTTP servers.
//!
//! `url.query`, `client.address` and `user_agent.original` are left out: they are personal data, or
//! may contain it.

use std::time::{Duration, Instant, SystemTime};

use holdfast_marketplace_core::clock;
use holdfast_marketplace_core::stages::Stage;
use http::Version;
use opentelemetry::trace::{Event, SpanContext, SpanKind, Status, TraceFlags, TraceState};
use opentelemetry::{InstrumentationScope, KeyValue};
use opentelemetry_sdk::trace::{SpanData, SpanEvents, SpanLinks};

use crate::tracer::{Entry, Exchange, Finished};

/// Converts spans that have ended before it was created.
pub(super) struct Converter {
    /// One moment on both clocks.
    now: (Instant, SystemTime),
    scope: InstrumentationScope,
}

impl Converter {
    pub fn now() -> Self {
        let scope = InstrumentationScope::builder("holdfast").build();
        Self { now: (clock::instant(), clock::wall_clock()), scope }
    }

    pub fn span(&self, span: Finished) -> SpanData {
        let Finished { ids, time, entry, exchange, marks } = span;
        let trace = ids.trace.into();
        let id = ids.span.into();
        let mut span = SpanData {
            span_context: SpanContext::new(trace, id, TraceFlags::SAMPLED, false, TraceState::NONE),
            parent_span_id: ids.parent.into(),
            parent_span_is_remote: ids.parent != 0,
            span_kind: SpanKind::Consumer,
            name: "apply".into(),
            start_time: self.wall(time.start),
            end_time: self.wall(time.end),
            attributes: Vec::new(),
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links: SpanLinks::default(),
            status: Status::Unset,
            instrumentation_scope: self.scope.clone(),
        };
        if let Some(exchange) = exchange {
            describe_request(&mut span, exchange);
        }
        if let Some(Entry { index, commands }) = entry {
            span.attributes.push(KeyValue::new("holdfast.log.index", index.cast_signed()));
            span.attributes.push(KeyValue::new("holdfast.log.commands", commands as i64));
        }
        self.add_stages(&mut span, &marks, time.end);
        span
    }

    /// An event where a stage begins, and an attribute with all the time in it.
    fn add_stages(&self, span: &mut SpanData, marks: &[(Stage, Instant)], end: Instant) {
        let mut totals: Vec<(&str, Duration)> = Vec::new();
        let ends = marks.iter().skip(1).map(|(_, at)| *at).chain([end]);
        for (&(stage, began), ended) in marks.iter().zip(ends) {
            let (event, attribute) = names(stage);
            span.events.events.push(Event::new(event, self.wall(began), Vec::new(), 0));
            match totals.iter_mut().find(|(name, _)| *name == attribute) {
                Some((_, total)) => *total += ended - began,
                None => totals.push((attribute, ended - began)),
            }
        }
        let totals = totals.into_iter().map(|(name, time)| KeyValue::new(name, time.as_secs_f64()));
        span.attributes.extend(totals);
    }

    fn wall(&self, at: Instant) -> SystemTime {
        self.now.1 - (self.now.0 - at)
    }
}

fn names(stage: Stage) -> (&'static str, &'static str) {
    match stage {
        Stage::Handler => ("door", "holdfast.stage.door.duration"),
        Stage::Admission => ("admission", "holdfast.stage.admission.duration"),
        Stage::Log => ("log", "holdfast.stage.log.duration"),
        Stage::Apply => ("apply", "holdfast.stage.apply.duration"),
        Stage::Reply => ("reply", "holdfast.stage.reply.duration"),
    }
}

fn describe_request(span: &mut SpanData, exchange: Exchange) {
    let Exchange { method, route, path, version, tls, status, code } = exchange;
    let verb = method.unwrap_or("HTTP");
    span.name = route.as_ref().map_or(verb.into(), |route| format!("{verb} {route}").into());
    span.span_kind = SpanKind::Server;
    let version = match version {
        Version::HTTP_2 => "2",
        Version::HTTP_10 => "1.0",
        _ => "1.1",
    };
    // A 4xx is the client's error, not the server's.
    let error = match status {
        Some(status) => status.is_server_error().then(|| status.as_str().to_owned()),
        None => Some("client_disconnected".to_owned()),
    };
    if error.is_some() {
        span.status = Status::error("");
    }
    span.attributes.extend([
        KeyValue::new("http.request.method", method.unwrap_or("_OTHER")),
        KeyValue::new("url.scheme", if tls { "https" } else { "http" }),
        KeyValue::new("url.path", path.unwrap_or_else(|| "/REDACTED".to_owned())),
        KeyValue::new("network.protocol.version", version),
    ]);
    let optional = [
        route.map(|route| KeyValue::new("http.route", route)),
        status.map(|it| KeyValue::new("http.response.status_code", i64::from(it.as_u16()))),
        error.map(|error| KeyValue::new("error.type", error)),
        code.map(|code| KeyValue::new("holdfast.refusal.code", code)),
    ];
    span.attributes.extend(optional.into_iter().flatten());
}
