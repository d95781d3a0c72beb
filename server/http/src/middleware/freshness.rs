//! Waits until this node's state is as fresh as a request's headers require.

use holdfast_api_types::position::{digits, parse_position};
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::clock::millis_up;
use http::{HeaderMap, HeaderValue};
use tokio::time::timeout;

use super::{ENGINE_READ, MAX_ENGINE_AGE, MIN_ENGINE_INDEX};
use crate::limits::{FRESH_WAIT, LINEARIZABLE_WAIT};
use crate::state::AppState;

/// Waits until this node's state is as fresh as the request requires; returns the minimum position
/// that the reply reflects.
pub async fn fresh_enough(headers: &HeaderMap, state: &AppState) -> Result<u64, Problem> {
    let index = wait_for_position(headers, state).await?;
    let index = match headers.get(ENGINE_READ).map(HeaderValue::as_bytes) {
        None => index,
        Some(b"linearizable") => index.max(read_index(state).await?),
        Some(_) => {
            return Err(Problem::bad_request(
                "engine.read",
                "Engine-Read supports only `linearizable`.",
            ));
        }
    };
    let Some(most) = headers.get(MAX_ENGINE_AGE) else { return Ok(index) };
    let most = most.to_str().ok().and_then(digits).filter(|most| i64::try_from(*most).is_ok());
    let most = most.ok_or_else(|| {
        Problem::bad_request("engine.age", "Max-Engine-Age must be a whole number of milliseconds.")
    })?;
    if state.node().freshness().age().is_some_and(|age| millis_up(age) <= most) {
        return Ok(index);
    }
    // This node cannot tell whether its state is fresh enough, so ask the leader.
    match timeout(FRESH_WAIT, state.node().freshness().read_index()).await {
        Ok(Ok(point)) => Ok(index.max(point.index)),
        Ok(Err(_)) | Err(_) => Err(Problem::unavailable(
            "engine.behind",
            "This node's state may be older than you allow; use another node, or try again.",
            1,
        )),
    }
}

async fn read_index(state: &AppState) -> Result<u64, Problem> {
    let error = match timeout(LINEARIZABLE_WAIT, state.node().freshness().read_index()).await {
        Ok(Ok(point)) => return Ok(point.index),
        Ok(Err(error)) => error.to_string(),
        Err(elapsed) => elapsed.to_string(),
    };
    tracing::warn!(
        error,
        "no leader confirmed a linearizable read in time: it was answered 503. Guests may be \
         unable to book at this node. Check that a majority of the voters is up and connected"
    );
    Err(Problem::unavailable("engine.no_leader", "No node can confirm a read right now.", 1))
}

/// Waits until this node has the position that the client has seen; returns the minimum position
/// that the reply reflects.
async fn wait_for_position(headers: &HeaderMap, state: &AppState) -> Result<u64, Problem> {
    let Some(value) = headers.get(MIN_ENGINE_INDEX) else {
        return Ok(state.reader().applied_index());
    };
    let wanted = value.to_str().ok().and_then(parse_position).ok_or_else(|| {
        Problem::bad_request(
            "engine.position",
            "Min-Engine-Index must be the Engine-Index of an earlier reply.",
        )
    })?;
    if state.node().freshness().wait_applied(wanted, FRESH_WAIT).await {
        return Ok(state.reader().applied_index());
    }
    Err(Problem::behind())
}
