//! The metrics and the log line of an answered request. They name its route, never its path.

use axum::extract::MatchedPath;
use http::StatusCode;

use super::RequestContext;
use crate::operations::{self, method_label};

impl RequestContext<'_> {
    /// Counts and logs the request.
    pub(super) fn record(&self, status: StatusCode) {
        let Self { operation, method, trace, .. } = self;
        let elapsed = self.started.elapsed();
        let door = match operation {
            Some(operation) => operation.path,
            None => self.path.as_ref().map_or("none", MatchedPath::as_str),
        };
        match operation {
            Some(operation) => operation.record(method, status, elapsed),
            None => operations::record(door, method, status, elapsed),
        }
        // A client may send any word as its method.
        let method = method_label(method);
        let trace_id = || trace.id();
        if status == StatusCode::GATEWAY_TIMEOUT {
            // Another component took too long; a retry with the same key returns the outcome.
            tracing::warn!(
                %method, door, trace_id = trace_id(),
                "a request timed out: a guest or partner has to repeat it. Check the node's load \
                 and `holdfast admin status` if this goes on"
            );
        } else if status.is_server_error() && status != StatusCode::SERVICE_UNAVAILABLE {
            let status = status.as_u16();
            tracing::error!(
                %method,
                door,
                status,
                trace_id = trace_id(),
                "a request failed with a server error: a guest or partner was not served. See the \
                 alarm before this one, or run `holdfast admin inspect` with the trace id"
            );
        } else {
            tracing::debug!(
                %method,
                door,
                status = status.as_u16(),
                elapsed_us = u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX),
                trace_id = tracing::field::display(trace_id()),
                "served"
            );
        }
    }
}
