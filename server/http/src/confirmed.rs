//! Confirms this node's state with a leader before it refuses a write because of that state.
//!
//! A node may lag, and missing data must not cause a refusal. If the log has not decided a refusal,
//! the handler runs the same request again after a read index. Errors in the request itself
//! (its format, its token) are returned immediately. A standalone node never lags and does not use
//! this.
//!
//! **Invariant:** in a cluster, no write is refused because of data that its node did not have yet.
//! If no leader confirms the state, the reply is 503 `engine.no_leader`, and nothing was changed.

use axum::body::Body;
use axum::extract::{MatchedPath, Request};
use axum::response::{IntoResponse, Response};
use axum::routing::Route;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_api_types::problem::{Problem, Unrendered};
use http::StatusCode;
use tower::ServiceExt;

use super::lanes::Class;
use super::operations::takes_file;
use super::replayable_body::ReplayableBody;
use crate::bulk_streams::BULK_STREAM_PATH;
use crate::state::AppState;

/// The handler's own reply. Nothing of the handler runs before the future is polled.
pub fn answer(handler: Route, request: Request) -> BoxFuture<'static, Response> {
    Box::pin(handler.oneshot(request).map(|Ok(response)| response))
}

/// Answers a request that [`may_change`] something, so that counts and limits see one request.
pub async fn refusals(state: AppState, request: Request, handler: Route) -> Response {
    let (head, body) = request.into_parts();
    let body = ReplayableBody::new(body);
    let first = Request::from_parts(head.clone(), Body::new(body.play()));
    let judged = answer(handler.clone(), first).await;
    if !rests_on_this_node(&judged) {
        return judged;
    }
    metrics::counter!("holdfast_http_refusals_confirmed_total").increment(1);
    let again = async {
        let point = state.app.confirmed().await.map_err(Problem::from)?;
        // Handlers read at most as much as is kept.
        let body = body.again().ok_or_else(Problem::internal)?;
        Ok((point, body))
    };
    match again.await {
        Ok((point, body)) => {
            let mut judged = answer(handler, Request::from_parts(head, Body::new(body))).await;
            if rests_on_this_node(&judged)
                && let Some(Unrendered(problem)) = judged.extensions_mut().get_mut()
            {
                problem.index = Some(point.index);
            }
            judged
        }
        Err(problem) => Problem::into_response(problem),
    }
}

/// Whether a refusal of this request may need confirmation. Streams confirm rejections line by
/// line, and handlers that take a file confirm first.
pub fn may_change(class: Class, request: &Request) -> bool {
    let is_stream = || {
        let route = request.extensions().get::<MatchedPath>();
        route.is_some_and(|it| it.as_str() == BULK_STREAM_PATH || takes_file(it.as_str()))
    };
    class != Class::Read && !is_stream()
}

/// Whether this node refused because of its state, without the log.
fn rests_on_this_node(response: &Response) -> bool {
    let problem = response.extensions().get::<Unrendered>();
    problem.is_some_and(|Unrendered(problem)| rests_on_state(problem))
}

/// The same for a problem, which may be that of an item in a batch.
pub fn rests_on_state(problem: &Problem) -> bool {
    let is_of_state = matches!(
        problem.status,
        StatusCode::NOT_FOUND
            | StatusCode::CONFLICT
            | StatusCode::GONE
            | StatusCode::PRECONDITION_FAILED
            | StatusCode::UNPROCESSABLE_ENTITY
    );
    is_of_state && problem.index.is_none() && !problem.of_request
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_api_types::error::calendar::CalendarError;
    use holdfast_api_types::error::refused::Decided;
    use holdfast_api_types::error::{Error, KeyError};

    #[test]
    fn refusals_by_the_log_or_because_of_the_request_need_no_confirmation() {
        let confirmed = |problem: Problem| rests_on_this_node(&problem.into_response());
        assert!(confirmed(Problem::not_found("hold")));
        assert!(confirmed(Problem::version_mismatch()));
        assert!(confirmed(Problem::from(Error::Key(KeyError::Reused))));
        assert!(confirmed(Problem::field("/expected_total/currency", "currency.mismatch", "no")));
        assert!(!confirmed(Problem::not_found("hold").of_request()));
        assert!(!confirmed(Problem::bad_request("request.malformed", "no")));
        assert!(!confirmed(Problem::forbidden("no")));
        assert!(!confirmed(Problem::unavailable("engine.busy", "no", 1)));
        let partly_saved = CalendarError::PartlySaved(Decided { index: 7, replayed: false });
        assert!(!confirmed(Error::from(partly_saved).into()));
        let mut judged = Problem::conflict("booking.state", "no");
        judged.index = Some(7);
        assert!(!confirmed(judged));
    }
}
