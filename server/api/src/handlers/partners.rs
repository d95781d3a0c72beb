//! Partner organisations: founding one, and what admins decide about them.

use axum::extract::State;
use holdfast_api_types::organisation::{PartnerBody, PartnerView, PartnersQuery};
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::PartnerId;
use holdfast_http::auth::{Admin, Guest, Partner};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::catalogue::partners::Organisation;
use holdfast_marketplace::catalogue::view::partner_view;
use holdfast_marketplace::{Done, waits};
use http::StatusCode;

use super::Empty;

/// Found an organisation
///
/// You become its owner: refresh your tokens to act for it. It can prepare hotels at once, and sell
/// once an admin has approved it.
#[utoipa::path(post, path = "/v1/partner", request_body = PartnerBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = PartnerView)))]
pub async fn found(
    State(state): State<AppState>,
    Guest(caller): Guest,
    key: IdempotencyKey,
    Json(body): Json<PartnerBody>,
) -> Result<Reply, Problem> {
    let name = body.check()?;
    let key = key.bind(state.sealer(), &caller, &name);
    let done = state.accounts.found(&caller, &name, key).await?;
    Ok(Reply::new(StatusCode::CREATED, &partner_view(&done.made)).done(&done))
}

/// Read your organisation
///
/// That of a token from the command line or an external issuer exists from its first hotel,
/// invitation or API key on.
#[utoipa::path(get, path = "/v1/partner", responses((status = 200, body = PartnerView)))]
pub async fn read(State(state): State<AppState>, partner: Partner) -> Result<Reply, Problem> {
    Ok(Reply::ok(&partner_view(&state.app.organisation(partner.org)?)))
}

/// List organisations
///
/// By id. `/v1/admin/users` shows who belongs to one.
#[utoipa::path(get, path = "/v1/admin/partners", params(PartnersQuery),
    responses((status = 200, body = Page<PartnerView>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(query): Query<PartnersQuery>,
) -> Result<Reply, Problem> {
    listed(&state, query).await
}

/// Approve an organisation
///
/// Its hotels can then be approved. After a suspension, those that it took off sale go on sale
/// again.
#[utoipa::path(post, path = "/v1/admin/partners/{id}/approve", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = PartnerView)))]
pub async fn approve(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<PartnerId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    Ok(decided(&state.on_behalf_of(&caller).approve_partner(id, Some(key)).await?))
}

/// Suspend an organisation
///
/// Takes all its hotels off sale. It can still read, and serve existing bookings.
#[utoipa::path(post, path = "/v1/admin/partners/{id}/suspend", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = PartnerView)))]
pub async fn suspend(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<PartnerId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    Ok(decided(&state.on_behalf_of(&caller).suspend_partner(id, Some(key)).await?))
}

/// A page of organisations, for admins and operators.
pub async fn listed(state: &AppState, query: PartnersQuery) -> Result<Reply, Problem> {
    let PartnersQuery { status, q, limit, cursor, lang } = query;
    let name = page::search_text(q.as_deref())?;
    let is_search = !name.is_empty();
    let paging = Paging { limit, cursor, lang };
    let app = state.app.clone();
    let work = async move {
        let name = is_search.then_some(name.as_str());
        app.find_organisations(status, name, &paging).map_err(Problem::from)
    };
    let found =
        if is_search { waits::outside(state.lanes.bulk().run(work)).await? } else { work.await? };
    Ok(Reply::ok(&found.map(|it| partner_view(&it))))
}

pub fn decided(done: &Done<Organisation>) -> Reply {
    Reply::ok(&partner_view(&done.made)).done(done)
}
