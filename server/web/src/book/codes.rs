//! What takes a code from a mail: a new password, the verification of an address, and an invitation.
//!
//! People paste the code, or `?token=` fills it in. **Invariant:** opening a page never uses a code.

use holdfast_contract::account::{check_email, check_name, check_password};
use holdfast_contract::check::Check;
use holdfast_http::pages::ClientNetwork;
use holdfast_identity::Error;
use holdfast_identity::teams::Acceptance;

use crate::field::{Field, Fields};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/codes.html")]
struct Page<'a> {
    v: &'a Visit,
    task: Task,
}

#[derive(Clone, Copy)]
enum Task {
    Forgot,
    Reset,
    Verify,
    Accept,
}

pub fn router() -> Router {
    Router::new()
        .route("/password/forgot", get(|v| page(v, Task::Forgot)).post(forgot))
        .route("/password/reset", get(|v| page(v, Task::Reset)).post(reset))
        .route("/verify", get(|v| page(v, Task::Verify)).post(verify))
        .route("/verify/resend", post(resend))
        .route("/invitations/accept", get(|v| page(v, Task::Accept)).post(accept))
}

async fn page(v: Visit, task: Task) -> Answer {
    if v.uses_issuer() {
        return v.see("/login");
    }
    v.may_anyone("post /v1/auth/token").await?;
    v.render(&Page { v: &v, task })
}

async fn forgot(v: Visit, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    v.may_anyone("post /v1/auth/password/forgot").await?;
    let email = Check::one(|check| check_email(form.text("/email"), check))?;
    v.state.identity().forgot_password(&email, from).await?;
    v.done("/password/reset", v.t("If this address has an account, we have sent it a code."))
}

async fn reset(v: Visit, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    v.may_anyone("post /v1/auth/password/reset").await?;
    let password = Check::one(|check| check_password("/password", form.raw("/password"), check))?;
    v.state.identity().reset_password(&code(&form), &password, from).await?;
    v.done("/login", v.t("Your password is changed. Sign in with it."))
}

async fn verify(v: Visit, form: Form) -> Answer {
    v.may_anyone("post /v1/auth/email/verify").await?;
    v.state.identity().verify_email(&code(&form)).await?;
    let next = if v.user.is_some() { "/profile" } else { "/login" };
    v.done(next, v.t("Your e-mail address is verified."))
}

async fn resend(v: Visit) -> Answer {
    let caller = v.may("post /v1/auth/email/resend").await?;
    v.state.identity().resend_verification(caller.user).await?;
    v.done("/verify", v.t("We have sent you a new code."))
}

async fn accept(v: Visit, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    v.may_anyone("post /v1/auth/invitations/{token}/accept").await?;
    let password = Some(form.raw("/password")).filter(|text| !text.is_empty());
    let how = Check::one(|check| Acceptance {
        caller: v.user.as_ref().map(|user| &*user.principal),
        password: password.map(|text| check_password("/password", text, check)),
        name: check_name(form.text("/name"), check),
        from,
    })?;
    let session = match Box::pin(v.state.identity().accept(&code(&form), how)).await {
        Ok(done) => done.made,
        Err(Error::Credentials) => {
            let detail = v.t("The invited address has an account. Enter its password.");
            return Err(v.own_fault("/password", detail));
        }
        Err(Error::App(holdfast_app::Error::NotFound(_))) => {
            let detail = v.t("This code is wrong, used or expired. Ask for a new invitation.");
            return Err(v.own_fault("/token", detail));
        }
        Err(error) => return Err(error.into()),
    };
    Ok(v.signed_in(&session, v.done("/partner", v.t("Welcome to the team."))?))
}

/// A mail program may have broken its line.
fn code(form: &Form) -> String {
    form.raw("/token").split_whitespace().collect()
}

impl Page<'_> {
    fn title(&self) -> &'static str {
        match self.task {
            Task::Forgot => self.v.t("Forgot your password?"),
            Task::Reset => self.v.t("Set a new password"),
            Task::Verify => self.v.t("Verify your e-mail address"),
            Task::Accept => self.v.t("Accept an invitation"),
        }
    }

    fn may_resend(&self) -> bool {
        let is_unverified = self.v.user.as_ref().is_some_and(|it| !it.is_verified);
        is_unverified && matches!(self.task, Task::Verify)
    }

    fn password_hint(&self) -> String {
        let which = self.v.t(
            "That of your account, or a new one. Leave it empty if you are signed in with the invited address.",
        );
        format!("{which} {}", self.v.password_hint())
    }

    fn code(&self, form: &Fields<'_>) -> Field {
        form.input("/token", self.v.t("Code from the mail"))
            .value(self.v.param("token").unwrap_or_default())
            .hint(self.v.t("Copy the long line of letters and digits, and paste it here."))
            .attr("autocomplete", "one-time-code")
            .attr("autocapitalize", "none")
            .attr("spellcheck", "false")
            .required()
    }
}
