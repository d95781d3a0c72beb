//! Batches of holds and of bookings.

use axum::extract::{Request, State};
use axum::response::Response;
use futures_util::future::BoxFuture;
use holdfast_api_types::batch::{BatchView, BookingBatchBody, HoldBatchBody};
use holdfast_api_types::booking::BookingBody;
use holdfast_api_types::booking::draft::BookingDraft;
use holdfast_api_types::hold::HoldBody;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Idempotency;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::batch::Batch;
use holdfast_http::state::AppState;
use holdfast_marketplace::bookings::purchase::{Purchase, PurchaseOutcome, purchase_all};
use holdfast_marketplace::holds::Held;
use holdfast_marketplace::permissions::Operation;
use holdfast_marketplace::{Done, OnBehalfOf};
use http::StatusCode;

/// An item that is checked as soon as it is parsed, so that all items use the same memory for texts.
#[derive(serde::Deserialize)]
#[serde(from = "HoldBody")]
struct CheckedHold(Result<HoldDraft, Problem>);

impl From<HoldBody> for CheckedHold {
    fn from(body: HoldBody) -> Self {
        Self(body.check())
    }
}

/// Hold rooms in a batch
///
/// Each item is a request to `POST /v1/holds` with its key, and is decided alone. Its result has the
/// status and the body that this request would get. Each item counts for the rate limit.
#[utoipa::path(post, path = "/v1/holds/batch", request_body = HoldBatchBody,
    params(("Prefer" = Option<String>, Header)), responses((status = 200, body = BatchView)))]
pub async fn holds(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    request: Request,
) -> Result<Response, Problem> {
    let (batch, items) = Batch::read::<CheckedHold>(
        &state,
        &principal,
        request,
        Operation::CreateHolds,
        Operation::CreateHold,
    )
    .await?;
    let mut checked = Vec::with_capacity(items.len());
    for item in items {
        checked.push(item.and_then(|(key, CheckedHold(draft))| {
            let draft = draft?;
            let idempotency = batch.bind(key, &draft.meaning());
            Ok((draft, idempotency))
        }));
    }
    let results = batch.decide::<HoldDraft, Held>(checked, hold_all).await;
    let form = batch.form;
    batch.reply(results, |held| {
        Ok((StatusCode::CREATED, crate::holds::show(&state.app, held, form)?))
    })
}

fn hold_all<'a>(
    by: OnBehalfOf<'a>,
    items: &'a [(&'a HoldDraft, Idempotency)],
) -> BoxFuture<'a, Vec<Result<Done<Held>, Problem>>> {
    Box::pin(async move {
        let results = by.hold_all(items).await.into_iter().zip(items);
        results
            .map(|(result, item)| result.map_err(|error| crate::holds::refusal(error, item.0)))
            .collect::<Vec<_>>()
    })
}

/// Book in a batch
///
/// Each item is a request to `POST /v1/bookings` with its key, and is decided alone. Its result has
/// the status and the body that this request would get. Each item counts for the rate limit.
#[utoipa::path(post, path = "/v1/bookings/batch", request_body = BookingBatchBody,
    params(("Prefer" = Option<String>, Header)), responses((status = 200, body = BatchView)))]
pub async fn bookings(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    request: Request,
) -> Result<Response, Problem> {
    let (batch, items) = Batch::read::<BookingBody>(
        &state,
        &principal,
        request,
        Operation::CreateBookings,
        Operation::CreateBooking,
    )
    .await?;
    let mut checked = Vec::with_capacity(items.len());
    for item in items {
        checked.push(item.and_then(|(key, body)| {
            let draft = crate::bookings::check(&body, batch.language)?;
            let idempotency = batch.bind(key, &draft.meaning());
            Ok((draft, idempotency))
        }));
    }
    let results = batch.decide::<BookingDraft, PurchaseOutcome>(checked, book_all).await;
    let form = batch.form;
    batch.reply(results, |outcome| {
        crate::bookings::show(&state.app, outcome, form).map_err(Problem::from)
    })
}

fn book_all<'a>(
    by: OnBehalfOf<'a>,
    items: &'a [(&'a BookingDraft, Idempotency)],
) -> BoxFuture<'a, Vec<Result<Done<PurchaseOutcome>, Problem>>> {
    let purchases: Vec<_> =
        items.iter().map(|&(draft, idempotency)| Purchase { by, draft, idempotency }).collect();
    Box::pin(async move {
        let results = purchase_all(&purchases).await.into_iter().zip(items);
        results
            .map(|(result, item)| result.map_err(|error| crate::bookings::refusal(error, item.0)))
            .collect::<Vec<_>>()
    })
}
