//! The webhooks of an organisation, their secrets and their delivery logs.

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::webhook::{
    DeliveryId, DeliveryView, QueuedView, WebhookBody, WebhookId, WebhookPatch, WebhookView,
};
use holdfast_http::auth::Partner;
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::events::view::is_event_type;
use http::StatusCode;

use super::{Empty, Resource};

/// Create a webhook
///
/// For owners. From now on, your events of these types are posted to `url`, as `GET /v1/events`
/// shows them: at least once, and in order for each hotel. They are signed by the Standard Webhooks
/// specification. Store `secret` now: it is not shown again.
#[utoipa::path(post, path = "/v1/webhooks", request_body = WebhookBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = WebhookView)))]
pub async fn create(
    State(state): State<AppState>,
    partner: Partner,
    key: IdempotencyKey,
    Json(body): Json<WebhookBody>,
) -> Result<Reply, Problem> {
    let draft = body.check(is_event_type)?;
    let key = key.bind(state.sealer(), &partner.principal, &draft.meaning());
    let done = state.webhooks.add(&partner.principal, &draft, key).await?;
    Ok(resource(&done.made).created(&done))
}

/// List webhooks
///
/// For owners. Oldest first.
#[utoipa::path(get, path = "/v1/webhooks", params(Paging),
    responses((status = 200, body = Page<WebhookView>)))]
pub async fn list(
    State(state): State<AppState>,
    partner: Partner,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.webhooks.list(&partner.principal, &paging)?))
}

/// Read a webhook
///
/// For owners. It says whether deliveries fail, and when the next attempt is due.
#[utoipa::path(get, path = "/v1/webhooks/{id}", responses((status = 200, body = WebhookView)))]
pub async fn read(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<WebhookId>,
) -> Result<Reply, Problem> {
    Ok(resource(&state.webhooks.read(&partner.principal, id)?).read())
}

/// Change a webhook
///
/// For owners. With a `url`, or the status `active`, earlier failures are forgotten, and the first
/// undelivered event is sent at once.
#[utoipa::path(patch, path = "/v1/webhooks/{id}", request_body = WebhookPatch,
    params(("If-Match" = String, Header)), responses((status = 200, body = WebhookView)))]
pub async fn change(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<WebhookId>,
    IfMatch(version): IfMatch,
    Json(body): Json<WebhookPatch>,
) -> Result<Reply, Problem> {
    let amendment = body.check(is_event_type)?;
    let done = state.webhooks.amend(&partner.principal, id, version, &amendment).await?;
    Ok(resource(&done.made).changed(&done))
}

/// Remove a webhook
///
/// For owners. Its undelivered events and its delivery log are dropped.
#[utoipa::path(delete, path = "/v1/webhooks/{id}", responses((status = 204)))]
pub async fn remove(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<WebhookId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&state.webhooks.remove(&partner.principal, id).await?))
}

/// Rotate a webhook's secret
///
/// For owners. Store `secret` now: it is not shown again. For a day, messages are signed with the
/// last secret too. Rotating again ends that at once.
#[utoipa::path(post, path = "/v1/webhooks/{id}/rotate-secret", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = WebhookView)))]
pub async fn rotate(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<WebhookId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &partner.principal, &());
    let done = state.webhooks.rotate(&partner.principal, id, key).await?;
    Ok(resource(&done.made).changed(&done))
}

/// Send a test message
///
/// For owners. A message of the type `webhook.test` is sent once, even if the webhook is disabled.
#[utoipa::path(post, path = "/v1/webhooks/{id}/test", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 202, body = QueuedView)))]
pub async fn test(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<WebhookId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    queue(&state, &partner, id, None, &key).await
}

/// Read a webhook's delivery log
///
/// For owners. About the last hundred attempts, newest first.
#[utoipa::path(get, path = "/v1/webhooks/{id}/deliveries", params(Paging),
    responses((status = 200, body = Page<DeliveryView>)))]
pub async fn deliveries(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<WebhookId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.webhooks.deliveries(&partner.principal, id, &paging)?))
}

/// Send a message again
///
/// For owners. A message of the delivery log is sent once more, with the same `webhook-id` and out
/// of order, even if the webhook is disabled.
#[utoipa::path(post, path = "/v1/webhooks/{id}/deliveries/{delivery}/redeliver",
    request_body = Option<Empty>, params(("Idempotency-Key" = String, Header)),
    responses((status = 202, body = QueuedView)))]
pub async fn redeliver(
    State(state): State<AppState>,
    partner: Partner,
    ids: Result<Path<(String, String)>, PathRejection>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let (id, delivery) = ids.map(|Path(ids)| ids).unwrap_or_default();
    let id = id.parse().map_err(|_| Problem::not_found("webhook").of_request())?;
    let delivery = delivery.parse().map_err(|_| Problem::not_found("delivery").of_request())?;
    queue(&state, &partner, id, Some(delivery), &key).await
}

async fn queue(
    state: &AppState,
    partner: &Partner,
    id: WebhookId,
    again: Option<DeliveryId>,
    key: &IdempotencyKey,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &partner.principal, &());
    let done = state.webhooks.request(&partner.principal, id, again, key).await?;
    let log = format!("/v1/webhooks/{id}/deliveries");
    Ok(Reply::new(StatusCode::ACCEPTED, &done.made).done(&done).location(&log))
}

fn resource(view: &WebhookView) -> Resource<&WebhookView> {
    Resource { view, version: view.version, place: format!("/v1/webhooks/{}", view.id) }
}
