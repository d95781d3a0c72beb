//! Operator requests about users, organisations, API keys and signing keys.
//!
//! Changes first wait until this node is up to date, so an id from another node is found.

use axum::Router;
use axum::extract::State;
use axum::routing::{delete, get, post, put};
use holdfast_api_types::account::UsersQuery;
use holdfast_api_types::agent_key::AgentKeyBody;
use holdfast_api_types::instant;
use holdfast_api_types::language::Message;
use holdfast_api_types::organisation::{PartnersQuery, Rank, partner_id};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{ApiKeyId, PartnerId, UserId};
use holdfast_http::auth::Principal;
use holdfast_http::body::Json;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::Error;
use holdfast_marketplace::accounts::AccountError;
use holdfast_marketplace::accounts::keys::{PublicKey, key_id};
use holdfast_marketplace::accounts::users::Affiliation;
use holdfast_marketplace::privacy::Named;
use serde::Deserialize;
use serde_json::json;

use crate::handlers::{accounts, partners};

type Answer = Result<Reply, Problem>;

pub fn router() -> Router<AppState> {
    Router::new()
        .route("/v1/ops/users", get(users))
        .route("/v1/ops/users/{id}", get(user))
        .route("/v1/ops/users/{id}/lock", post(set_locked::<true>))
        .route("/v1/ops/users/{id}/unlock", post(set_locked::<false>))
        .route("/v1/ops/users/{id}/role", put(set_role))
        .route("/v1/ops/users/{id}/totp", delete(reset_totp))
        .route("/v1/ops/erasures", post(erase))
        .route("/v1/ops/partners", get(organisations))
        .route("/v1/ops/partners/{id}/approve", post(approve))
        .route("/v1/ops/partners/{id}/suspend", post(suspend))
        .route("/v1/ops/api-keys", get(keys))
        .route("/v1/ops/api-keys/{id}", delete(revoke))
        .route("/v1/ops/agent-keys", get(agent_keys).post(add_agent_key))
        .route("/v1/ops/signing-keys", get(signing_keys).post(rotate))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NewRole {
    role: String,
    partner_id: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NewErasure {
    /// An id, an e-mail address or a booking's reference.
    user: String,
    force: bool,
}

#[derive(Deserialize)]
struct KeysQuery {
    partner_id: Option<String>,
    limit: Option<usize>,
    cursor: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Rotation {
    revoke: bool,
}

async fn users(State(state): State<AppState>, Query(query): Query<UsersQuery>) -> Answer {
    // The command line looks an address up before it changes that user.
    if query.email.is_some() {
        state.app.catch_up().await?;
    }
    accounts::listed(&state, query)
}

async fn user(State(state): State<AppState>, Id(id): Id<UserId>) -> Answer {
    Ok(accounts::shown(&state.accounts.account(id)?))
}

async fn set_locked<const LOCKED: bool>(
    State(state): State<AppState>,
    Id(id): Id<UserId>,
) -> Answer {
    state.app.catch_up().await?;
    let done = state.accounts.set_locked(&Principal::operator(), id, LOCKED, None).await?;
    Ok(accounts::shown(&done.made))
}

async fn reset_totp(State(state): State<AppState>, Id(id): Id<UserId>) -> Answer {
    state.app.catch_up().await?;
    Ok(accounts::shown(&state.accounts.reset_totp(id).await?.made))
}

async fn set_role(
    State(state): State<AppState>,
    Id(id): Id<UserId>,
    Json(new): Json<NewRole>,
) -> Answer {
    let affiliation = match (new.role.as_str(), new.partner_id.as_deref()) {
        ("guest", None) => Affiliation::Guest,
        ("admin", None) => Affiliation::Admin,
        ("owner", Some(partner)) => Affiliation::Member(partner_id(partner)?, Rank::Owner),
        ("staff", Some(partner)) => Affiliation::Member(partner_id(partner)?, Rank::Staff),
        _ => {
            let detail = "must be guest or admin without a partner, or owner or staff with one";
            return Err(Problem::field("/role", "field.invalid", detail));
        }
    };
    state.app.catch_up().await?;
    Ok(accounts::shown(&state.accounts.set_role(id, affiliation).await?.made))
}

async fn erase(State(state): State<AppState>, Json(new): Json<NewErasure>) -> Answer {
    let named = match new.user.parse() {
        Ok(id) => Named::User(id),
        Err(_) if new.user.contains('@') => Named::Address(&new.user),
        Err(_) => {
            let detail = "must be a user's id, an e-mail address or a booking's reference";
            let booking = state.privacy.booking_by_reference(&new.user).await?;
            Named::Booking(booking.ok_or_else(|| Problem::field("/user", "field.invalid", detail))?)
        }
    };
    let erased = match state.privacy.erase(&Principal::operator(), named, new.force).await {
        Ok(done) => done.made,
        Err(error) => {
            let mut problem = Problem::from(error);
            match &*problem.code {
                "user.unverified" => problem.detail.push_str(" Or name the address, not the id."),
                "user.has_bookings" | "user.has_open_money" | "partner.last_owner" => {
                    problem.detail.push_str(" Or use --force.");
                }
                _ => {}
            }
            return Err(problem);
        }
    };
    let id = erased.user.map(|id| id.to_string());
    Ok(Reply::ok(&json!({"id": id, "status": "erased", "keys_destroyed": erased.keys.len()})))
}

async fn organisations(
    State(state): State<AppState>,
    Query(query): Query<PartnersQuery>,
) -> Answer {
    partners::listed(&state, query).await
}

async fn approve(State(state): State<AppState>, Id(id): Id<PartnerId>) -> Answer {
    state.app.catch_up().await?;
    let operator = Principal::operator();
    Ok(partners::decided(&state.on_behalf_of(&operator).approve_partner(id, None).await?))
}

async fn suspend(State(state): State<AppState>, Id(id): Id<PartnerId>) -> Answer {
    state.app.catch_up().await?;
    let operator = Principal::operator();
    Ok(partners::decided(&state.on_behalf_of(&operator).suspend_partner(id, None).await?))
}

async fn keys(State(state): State<AppState>, Query(query): Query<KeysQuery>) -> Answer {
    let partner = query.partner_id.as_deref().map(partner_id).transpose()?;
    let paging = Paging { limit: query.limit, cursor: query.cursor, lang: None };
    Ok(Reply::ok(&state.list_api_keys(partner, &paging)?))
}

async fn agent_keys(State(state): State<AppState>, Query(paging): Query<Paging>) -> Answer {
    Ok(Reply::ok(&state.accounts.agent_keys(&paging)?))
}

async fn add_agent_key(State(state): State<AppState>, Json(body): Json<AgentKeyBody>) -> Answer {
    let (draft, operator) = (body.check()?, Principal::operator());
    state.app.catch_up().await?;
    Ok(Reply::ok(&state.accounts.add_agent_key(&operator, &draft, None).await?.made))
}

async fn revoke(State(state): State<AppState>, Id(id): Id<ApiKeyId>) -> Answer {
    state.app.catch_up().await?;
    state.accounts.revoke_api_key(&Principal::operator(), id).await?;
    Ok(Reply::ok(&json!({"id": id.to_string(), "status": "revoked"})))
}

async fn signing_keys(State(state): State<AppState>) -> Reply {
    let at = |seconds: u64| instant::utc(LogTimeMs(seconds * 1_000));
    let shown = |key: &PublicKey| {
        json!({
            "id": key_id(&key.bytes),
            "status": if key.retired_s.is_some() { "retired" } else { "current" },
            "retired_at": key.retired_s.map(at),
            "verifies_until": key.valid_until_s().map(at),
        })
    };
    Reply::ok(&Page {
        items: state.accounts.keys().public().iter().map(shown).collect(),
        next_cursor: None,
    })
}

async fn rotate(state: State<AppState>, Json(rotation): Json<Rotation>) -> Answer {
    match state.accounts.rotate(rotation.revoke).await {
        Err(Error::Account(AccountError::Full { most })) => {
            let detail =
                format!("{most} keys still verify tokens; rotate with --revoke to end them.");
            Err(Problem::conflict("capacity.share_reached", Message::untranslated(detail)))
        }
        Err(error) => Err(error.into()),
        Ok(()) => Ok(signing_keys(state).await),
    }
}
