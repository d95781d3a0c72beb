//! The users of an organisation, and invitations to it.

use axum::extract::{Path, State};
use holdfast_api_types::account::{TokensView, check_name, check_password};
use holdfast_api_types::check::Check;
use holdfast_api_types::organisation::{
    AcceptBody, InvitationBody, InvitationView, MemberBody, MemberView,
};
use holdfast_api_types::page::{Page, Paging, of_ids};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::{InvitationId, UserId};
use holdfast_http::arrival::ClientNetwork;
use holdfast_http::auth::{MaybePrincipal, Partner};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::language::Requested;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::accounts::teams::Acceptance;
use holdfast_marketplace::accounts::view::tokens_view;
use http::StatusCode;

/// Invite a colleague
///
/// For owners. Mails a token that is valid for 7 days, and replaces an earlier invitation to that
/// address.
#[utoipa::path(post, path = "/v1/partner/invitations", request_body = InvitationBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = InvitationView)))]
pub async fn invite(
    State(state): State<AppState>,
    partner: Partner,
    key: IdempotencyKey,
    Requested(language): Requested,
    Json(body): Json<InvitationBody>,
) -> Result<Reply, Problem> {
    let invitee = body.check(language)?;
    let key = key.bind(state.sealer(), &partner.principal, &invitee.meaning());
    let done = state.accounts.invite(&partner.principal, &invitee, key).await?;
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done))
}

/// List open invitations
///
/// For owners. Oldest first.
#[utoipa::path(get, path = "/v1/partner/invitations", params(Paging),
    responses((status = 200, body = Page<InvitationView>)))]
pub async fn invitations(
    State(state): State<AppState>,
    partner: Partner,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&of_ids(&paging, state.list_invitations(partner.org)?.into_iter())?))
}

/// Withdraw an invitation
///
/// For owners. Its token no longer works.
#[utoipa::path(delete, path = "/v1/partner/invitations/{id}", responses((status = 204)))]
pub async fn withdraw(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<InvitationId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&state.accounts.withdraw(&partner.principal, id).await?))
}

/// Accept an invitation
///
/// Adds the account of the invited address to the organisation, or creates one, and signs it in.
/// With an external issuer, send the invited person's token of that issuer.
#[utoipa::path(post, path = "/v1/auth/invitations/{token}/accept", request_body = Option<AcceptBody>,
    responses((status = 200, body = TokensView),
        (status = 204, description = "The external issuer's token now acts for the organisation.")))]
pub async fn accept(
    State(state): State<AppState>,
    MaybePrincipal(caller): MaybePrincipal,
    ClientNetwork(from): ClientNetwork,
    Path(token): Path<String>,
    MaybeJson(body): MaybeJson<AcceptBody>,
) -> Result<Reply, Problem> {
    if state.outside_issuer.is_some() {
        return Ok(Reply::no_content(&state.accounts.accept_as(&token, caller.as_deref()).await?));
    }
    let AcceptBody { password, name } = body.unwrap_or_default();
    let how = Check::one(|check| Acceptance {
        caller: caller.as_deref(),
        password: password.map(|text| check_password("/password", &text, check)),
        name: name.and_then(|text| check_name(&text, check)),
        from,
    })?;
    let done = state.accounts.accept(&token, how).await?;
    Ok(Reply::ok(&tokens_view(&done.made)).done(&done))
}

/// List your organisation's users
///
/// Oldest account first.
#[utoipa::path(get, path = "/v1/partner/users", params(Paging),
    responses((status = 200, body = Page<MemberView>)))]
pub async fn members(
    State(state): State<AppState>,
    partner: Partner,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.list_members(partner.org, &paging)?))
}

/// Change a user's role or hotels
///
/// For owners. Other hotels count at once. Another role signs the user out everywhere.
#[utoipa::path(patch, path = "/v1/partner/users/{id}", request_body = MemberBody,
    responses((status = 200, body = MemberView)))]
pub async fn change(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<UserId>,
    Json(body): Json<MemberBody>,
) -> Result<Reply, Problem> {
    let done = state.accounts.change_member(&partner.principal, id, &body).await?;
    Ok(Reply::ok(&done.made).done(&done))
}

/// Remove a user
///
/// For owners. The user becomes a guest and is signed out everywhere. The organisation's invitations
/// to them and from them are withdrawn. API keys that they created stay.
#[utoipa::path(delete, path = "/v1/partner/users/{id}", responses((status = 204)))]
pub async fn remove(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<UserId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&state.accounts.remove_member(&partner.principal, id).await?))
}
