//! Accounts: profile, password, verification of the address, and the admins' list.

use axum::extract::State;
use holdfast_api_types::account::{
    EmailBody, ForgotBody, Password, PasswordBody, ProfileBody, ResetBody, UnsubscribeBody,
    UserView, UsersQuery, VerifyBody, check_email, check_password,
};
use holdfast_api_types::check::Check;
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_http::arrival::ClientNetwork;
use holdfast_http::auth::{Admin, AnyPrincipal};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::etag::IfMatch;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::accounts::Verifier;
use holdfast_marketplace::accounts::users::Account;
use holdfast_marketplace::accounts::view::user_view;
use holdfast_marketplace::saved_searches;
use http::{HeaderMap, StatusCode};

use super::Empty;

/// Read your profile
///
/// A token from the command line has none, nor has an issuer's user without a verified address.
#[utoipa::path(get, path = "/v1/me", responses((status = 200, body = UserView)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
) -> Result<Reply, Problem> {
    Ok(shown(&state.accounts.account(caller.own_id())?))
}

/// Change your profile
///
/// Your name, or the language of your mails.
#[utoipa::path(patch, path = "/v1/me", request_body = ProfileBody,
    params(("If-Match" = String, Header)), responses((status = 200, body = UserView)))]
pub async fn change(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    IfMatch(version): IfMatch,
    Json(body): Json<ProfileBody>,
) -> Result<Reply, Problem> {
    let done = state.accounts.change_profile(&caller, version, body.check()?).await?;
    Ok(shown(&done.made).done(&done))
}

/// Change your password
///
/// Ends your other sessions.
#[utoipa::path(post, path = "/v1/auth/password/change", request_body = PasswordBody,
    responses((status = 204)))]
pub async fn change_password(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    ClientNetwork(from): ClientNetwork,
    Json(body): Json<PasswordBody>,
) -> Result<Reply, Problem> {
    let old = Password::new(&body.old);
    let new = Check::one(|check| check_password("/new", &body.new, check))?;
    Ok(Reply::no_content(&state.accounts.change_password(&caller, &old, &new, from).await?))
}

/// Ask for a new password
///
/// Mails a token that is valid for an hour. The reply is the same whether or not the address has an
/// account.
#[utoipa::path(post, path = "/v1/auth/password/forgot", request_body = ForgotBody,
    responses((status = 202, body = Empty)))]
pub async fn forgot(
    State(state): State<AppState>,
    ClientNetwork(from): ClientNetwork,
    Json(body): Json<ForgotBody>,
) -> Result<Reply, Problem> {
    let email = Check::one(|check| check_email(&body.email, check))?;
    state.accounts.forgot_password(&email, from).await?;
    Ok(Reply::new(StatusCode::ACCEPTED, &Empty {}))
}

/// Reset a forgotten password
///
/// Ends all sessions and lifts a lock-out. The token works once.
#[utoipa::path(post, path = "/v1/auth/password/reset", request_body = ResetBody,
    responses((status = 204)))]
pub async fn reset(
    State(state): State<AppState>,
    ClientNetwork(from): ClientNetwork,
    Json(body): Json<ResetBody>,
) -> Result<Reply, Problem> {
    let password = Check::one(|check| check_password("/password", &body.password, check))?;
    Ok(Reply::no_content(&state.accounts.reset_password(&body.token, &password, from).await?))
}

/// Verify your address
///
/// Also confirms a new address. Send the account's access token or its `password` too: only then does
/// the account get the bookings of that address. Under `strict`, one of them is required.
#[utoipa::path(post, path = "/v1/auth/email/verify", request_body = VerifyBody,
    responses((status = 204)))]
pub async fn verify(
    State(state): State<AppState>,
    ClientNetwork(from): ClientNetwork,
    headers: HeaderMap,
    Json(body): Json<VerifyBody>,
) -> Result<Reply, Problem> {
    // This node may not know the session yet. A token that is not valid is ignored.
    state.catch_up().await?;
    let caller = holdfast_http::auth::known(&headers, &state);
    let by = Verifier {
        caller: caller.as_deref(),
        password: body.password.as_deref().map(Password::new),
        from,
        must_prove: false,
    };
    Ok(Reply::no_content(&Box::pin(state.accounts.verify_email(&body.token, by)).await?))
}

/// Change your e-mail address
///
/// Mails a token to the new address, which counts once you have verified it. The old one is then told.
#[utoipa::path(post, path = "/v1/me/email", request_body = EmailBody,
    responses((status = 202, body = Empty)))]
pub async fn change_email(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    ClientNetwork(from): ClientNetwork,
    Json(body): Json<EmailBody>,
) -> Result<Reply, Problem> {
    let done = Box::pin(state.accounts.change_email(&caller, &body, from)).await?;
    Ok(Reply::new(StatusCode::ACCEPTED, &Empty {}).done(&done))
}

/// Stop the mails about prices
///
/// Turns `notify` off in all saved searches of the user who got the token, and keeps the searches.
/// The token does not expire, and can be used again.
#[utoipa::path(post, path = "/v1/auth/email/unsubscribe", request_body = UnsubscribeBody,
    responses((status = 204)))]
pub async fn unsubscribe(
    State(state): State<AppState>,
    Json(body): Json<UnsubscribeBody>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&saved_searches::unsubscribe(&state.app, &body.token).await?))
}

/// Ask for another verification mail
///
/// It goes to your new address if you have asked for one. Otherwise nothing is sent once you have verified
/// your address together with your credential.
#[utoipa::path(post, path = "/v1/auth/email/resend", request_body = Option<Empty>,
    responses((status = 202, body = Empty)))]
pub async fn resend(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    state.accounts.resend_verification(caller.user).await?;
    Ok(Reply::new(StatusCode::ACCEPTED, &Empty {}))
}

/// List users
///
/// Oldest first. With `role`, a page can be short although more follow.
#[utoipa::path(get, path = "/v1/admin/users", params(UsersQuery),
    responses((status = 200, body = Page<UserView>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(query): Query<UsersQuery>,
) -> Result<Reply, Problem> {
    listed(&state, query)
}

/// A page of users, for admins and operators.
pub fn listed(state: &AppState, query: UsersQuery) -> Result<Reply, Problem> {
    let filter = query.check()?;
    let paging = Paging { limit: query.limit, cursor: query.cursor, lang: query.lang };
    Ok(Reply::ok(&state.list_users(&filter, &paging)?.map(|account| user_view(&account))))
}

pub fn shown(account: &Account) -> Reply {
    Reply::ok(&user_view(account)).etag(account.user.version)
}
