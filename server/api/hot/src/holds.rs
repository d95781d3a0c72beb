//! Creates a hold.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::batch::{MinimalHold, Preferred};
use holdfast_api_types::error::Error;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::hold::{HoldBody, HoldView};
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Code;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::prefer::Return;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::App;
use holdfast_marketplace::holds::Held;
use holdfast_marketplace::holds::view::show_new_hold;
use http::StatusCode;

/// Hold rooms
///
/// Holds all lines on all nights, or nothing. The hold guarantees its price. Partners and admins
/// may hold rooms in their hotels on behalf of guests.
#[utoipa::path(post, path = "/v1/holds", request_body = HoldBody,
    params(("Idempotency-Key" = String, Header), ("Prefer" = Option<String>, Header)),
    responses((status = 201, body = HoldView)))]
pub async fn create(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    key: IdempotencyKey,
    form: Return,
    Json(body): Json<HoldBody>,
) -> Result<Response, Problem> {
    let draft = body.check()?;
    let idempotency = key.bind(state.sealer(), &principal, &draft.meaning());
    let held = state.on_behalf_of(&principal).hold(&draft, idempotency).await;
    let held = held.map_err(|error| refusal(error, &draft))?;
    let view = show(&state.app, &held.made, form)?;
    let location = format!("/v1/holds/{}", held.made.terms.id);
    let reply = Reply::written(StatusCode::CREATED, &view).location(&location).done(&held);
    Ok(form.declared(reply.into_response()))
}

/// A new hold, in the form that the caller prefers.
pub(crate) fn show(
    app: &App,
    held: &Held,
    form: Return,
) -> Result<Preferred<HoldView, MinimalHold>, Error> {
    if form == Return::Representation {
        return show_new_hold(app, held).map(Preferred::Full);
    }
    let hotel = app.hotel_of(&held.terms)?;
    Ok(Preferred::Minimal(MinimalHold::new(&held.terms, held.expires_ms, &hotel)))
}

/// The problem of a request to hold.
pub(crate) fn refusal(error: Error, draft: &HoldDraft) -> Problem {
    not_final(error.into()).of_stay(draft)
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
