//! `POST /v1/ops/leader`: hands leadership over to another voter at an operator's request.
//!
//! A node that stops does so by itself, in `server/src/serve/leadership_handover.rs`.

use axum::Json;
use axum::extract::State;
use holdfast_api_types::problem::Problem;
use holdfast_http::body::Json as Given;
use holdfast_http::state::AppState;
use holdfast_replication::Change;

use super::members::{self, Members, Transfer};

pub(super) async fn transfer(
    State(state): State<AppState>,
    Given(Transfer { to }): Given<Transfer>,
) -> Result<Json<Members>, Problem> {
    members::change(state, Change::Transfer { to }).await
}
