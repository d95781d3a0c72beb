//! A user's own account: details, password, sessions, the export of their data, and its erasure.

use holdfast_api::doors::privacy::{erased, exported};
use holdfast_app::email::normal_form;
use holdfast_contract::account::{ProfileBody, SessionView, UserView, check_password};
use holdfast_contract::check::Check;
use holdfast_engine::ids::{SessionId, UserId};
use holdfast_http::pages::ClientNetwork;
use holdfast_identity::{Error, Password};
use http::header;

use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/profile.html")]
struct Page<'a> {
    v: &'a Visit,
    user: UserView,
    sessions: Vec<SessionView>,
}

/// For a user of the external issuer.
#[derive(Template)]
#[template(path = "book/issuer_profile.html")]
struct IssuerPage<'a> {
    v: &'a Visit,
    name: &'a str,
    email: &'a str,
    id: UserId,
}

#[derive(Template)]
#[template(path = "book/erase.html")]
struct ErasePage<'a> {
    v: &'a Visit,
}

pub fn router() -> Router {
    Router::new()
        .route("/profile", get(page).post(change))
        .route("/profile/password", post(change_password))
        .route("/profile/sessions/{id}/end", post(end_session))
        .route("/profile/export", get(export))
        .route("/profile/erase", get(erase_page).post(erase))
}

async fn page(v: Visit) -> Answer {
    let caller = v.may("get /v1/me").await?;
    if let Some(user) = v.user.as_ref().filter(|_| v.uses_issuer()) {
        let name = user.name.as_deref().unwrap_or_default();
        return v.render(&IssuerPage { v: &v, name, email: &user.email, id: caller.user });
    }
    let user = UserView::of(&v.state.identity().account(caller.user)?);
    let sessions = v.state.identity().sessions(caller.user)?;
    let sessions =
        sessions.iter().rev().map(|it| SessionView::of(it, Some(it.id) == caller.session()));
    v.render(&Page { v: &v, user, sessions: sessions.collect() })
}

async fn change(v: Visit, form: Form) -> Answer {
    let caller = v.may("patch /v1/me").await?;
    let body: ProfileBody =
        form.body(json!({"name": form.text("/name"), "language": form.optional("/language")}))?;
    v.state.identity().change_profile(&caller, Some(form.version()?), body.check()?).await?;
    v.done("/profile", v.t("Your details are saved."))
}

async fn change_password(v: Visit, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    let caller = v.may("post /v1/auth/password/change").await?;
    let old = Password::new(form.raw("/old"));
    let new = Check::one(|check| check_password("/new", form.raw("/new"), check))?;
    match v.state.identity().change_password(&caller, [&old, &new], from).await {
        Ok(_) => v.done("/profile", v.t("Your password is changed. Other devices are signed out.")),
        Err(Error::Credentials) => Err(v.own_fault("/old", v.t("This is not your password."))),
        Err(error) => Err(error.into()),
    }
}

async fn end_session(v: Visit, Id(id): Id<SessionId>) -> Answer {
    let caller = v.may("delete /v1/me/sessions/{id}").await?;
    v.state.identity().end_session(&caller, id).await?;
    v.done("/profile", v.t("That device is signed out."))
}

async fn export(v: Visit) -> Answer {
    let caller = v.may_as_guest("get /v1/me/export").await?;
    let file = exported(&v.state, (*caller).clone(), |view| {
        serde_json::to_vec_pretty(view).map_err(|_| Problem::internal())
    });
    let headers = [
        (header::CONTENT_TYPE, "application/json"),
        (header::CONTENT_DISPOSITION, "attachment; filename=holdfast-my-data.json"),
        (header::CACHE_CONTROL, "no-store"),
    ];
    Ok((headers, file.await?).into_response())
}

async fn erase_page(v: Visit) -> Answer {
    v.may("get /v1/me").await?;
    if v.uses_issuer() {
        return v.see("/profile");
    }
    v.render(&ErasePage { v: &v })
}

async fn erase(v: Visit, form: Form) -> Answer {
    let caller = v.may("delete /v1/me").await?;
    let email = v.state.identity().account(caller.user)?.profile.email;
    if normal_form(form.text("/email")) != normal_form(&email) {
        return Err(v.own_fault("/email", v.t("This is not the address of your account.")));
    }
    erased(&v.state, (*caller).clone()).await?;
    Ok(v.signed_out(v.done("/", v.t("Your account is erased."))?))
}
