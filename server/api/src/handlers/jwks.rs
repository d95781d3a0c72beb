//! The public keys with which others verify our tokens.

use axum::extract::State;
use holdfast_api_types::jwks::KeySet;
use holdfast_http::caching::Keep;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

/// Get the keys that sign tokens
///
/// A JWK set (RFC 7517, RFC 8037): the key that signs now, then retired ones whose tokens may
/// still be valid.
#[utoipa::path(get, path = "/.well-known/jwks.json", responses((status = 200, body = KeySet)))]
pub async fn jwks(State(state): State<AppState>) -> Reply {
    Reply::ok(&state.accounts.keys().jwks()).etag_of_content().kept(Keep::Minute)
}
