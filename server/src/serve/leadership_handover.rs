//! Hands leadership over to another voter when this node stops.
//!
//! An operator's request for the same is in `server/api/src/ops/leadership.rs`. The protocol is
//! that of [`holdfast_replication::Membership`].

use holdfast_http::state::AppState;

/// Also makes `/readyz` report `stopping`. Call it while the listeners are still open, so that new
/// requests are forwarded to the next leader.
pub(super) async fn hand_over(state: &AppState) {
    state.readiness.set_stopping();
    state.node().membership().transfer_leadership().await;
}
