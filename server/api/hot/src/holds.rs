//! Creates a hold.

use axum::extract::State;
use holdfast_api_types::hold::{HoldBody, HoldView};
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Code;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::holds::view::show_new_hold;
use http::StatusCode;

/// Hold rooms
///
/// Holds all lines on all nights, or nothing. The hold guarantees its price. Partners and admins
/// may hold rooms in their hotels on behalf of guests.
#[utoipa::path(post, path = "/v1/holds", request_body = HoldBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = HoldView)))]
pub async fn create(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    key: IdempotencyKey,
    Json(body): Json<HoldBody>,
) -> Result<Reply, Problem> {
    let draft = body.check()?;
    let idempotency = key.bind(state.sealer(), &principal, &draft.meaning());
    let held = state.on_behalf_of(&principal).hold(&draft, idempotency).await;
    let held = held.map_err(|error| not_final(error.into()).of_stay(&draft))?;
    let view = show_new_hold(&state.app, &held.made)?;
    let location = format!("/v1/holds/{}", held.made.terms.id);
    Ok(Reply::new(StatusCode::CREATED, &view).location(&location).done(&held))
}

/// Availability is checked again on each attempt, and an earlier attempt may still be in flight.
fn not_final(mut problem: Problem) -> Problem {
    if problem.code == Code::InventoryInsufficient.name() {
        let detail = message!(
            "{@refusal} If an earlier attempt with this key got no answer, it may still succeed; \
             send it again to get its outcome.",
            refusal = problem.message
        );
        problem.set_detail(detail);
    }
    problem
}
