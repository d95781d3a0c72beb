//! What takes a code from a mail: a new password, the verification of an address, and an invitation.
//!
//! People paste the code, or `?token=` fills it in. **Invariant:** opening a page never uses a code.

use holdfast_api_types::account::{Password, check_email, check_name, check_password};
use holdfast_api_types::check::Check;
use holdfast_http::pages::ClientNetwork;
use holdfast_marketplace::Error;
use holdfast_marketplace::accounts::teams::Acceptance;
use holdfast_marketplace::accounts::{AccountError, Verifier};

use crate::field::{Field, Fields};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/codes.html")]
struct Page<'a> {
    ctx: &'a PageContext,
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
        .route("/password/forgot", get(|ctx| page(ctx, Task::Forgot)).post(forgot))
        .route("/password/reset", get(|ctx| page(ctx, Task::Reset)).post(reset))
        .route("/verify", get(|ctx| page(ctx, Task::Verify)).post(verify))
        .route("/verify/resend", post(resend))
        .route("/invitations/accept", get(|ctx| page(ctx, Task::Accept)).post(accept))
}

async fn page(ctx: PageContext, task: Task) -> Answer {
    match (ctx.uses_issuer(), task) {
        (true, Task::Accept) if ctx.user.is_some() => {}
        (true, Task::Accept) => return ctx.see(ctx.sign_in_address()),
        (true, _) => return ctx.see("/login"),
        (false, _) => ctx.may_anyone(Operation::SignIn).await?,
    }
    ctx.render(&Page { ctx: &ctx, task })
}

async fn forgot(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::RequestPasswordReset).await?;
    let email = Check::one(|check| check_email(form.text("/email"), check))?;
    ctx.state.accounts.forgot_password(&email, from).await?;
    ctx.done("/password/reset", ctx.t("If this address has an account, we have sent it a code."))
}

async fn reset(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::ResetPassword).await?;
    let password = Check::one(|check| check_password("/password", form.raw("/password"), check))?;
    ctx.state.accounts.reset_password(&code(&form), &password.only_if_rare(), from).await?;
    ctx.done("/login", ctx.t("Your password is changed. Sign in with it."))
}

async fn verify(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::VerifyEmail).await?;
    let by = Verifier {
        caller: ctx.user.as_ref().map(|user| &*user.principal),
        password: form.flag("/password").then(|| Password::new(form.raw("/password"))),
        from,
        must_prove: true,
    };
    Box::pin(ctx.state.accounts.verify_email(&code(&form), by))
        .await
        .map_err(|error| ctx.at_password("/password", error))?;
    let next = if ctx.user.is_some() { "/profile" } else { "/login" };
    ctx.done(next, ctx.t("Your e-mail address is verified."))
}

async fn resend(ctx: PageContext) -> Answer {
    let caller = ctx.may(Operation::ResendVerification).await?;
    ctx.state.accounts.resend_verification(caller.user).await?;
    ctx.done("/verify", ctx.t("We have sent you a new code."))
}

async fn accept(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::AcceptInvitation).await?;
    let password = Some(form.raw("/password")).filter(|text| !text.is_empty());
    let how = Check::one(|check| Acceptance {
        caller: ctx.user.as_ref().map(|user| &*user.principal),
        password: password.map(|text| check_password("/password", text, check).only_if_rare()),
        name: check_name(form.text("/name"), check),
        from,
    })?;
    let (accounts, code) = (&ctx.state.accounts, code(&form));
    let accepted = match ctx.state.outside_issuer {
        Some(_) => Box::pin(accounts.accept_as(&code, how.caller)).await.map(|_| None),
        None => Box::pin(accounts.accept(&code, how)).await.map(|done| Some(done.made)),
    };
    let session = match accepted {
        Ok(session) => session,
        Err(Error::Account(AccountError::Credentials)) => {
            let detail = ctx.t("The invited address has an account. Enter its password.");
            return Err(ctx.own_fault("/password", detail));
        }
        Err(Error::NotFound(_)) => {
            let detail = ctx.t("This code is wrong, used or expired. Ask for a new invitation.");
            return Err(ctx.own_fault("/token", detail));
        }
        Err(error) => return Err(error.into()),
    };
    let welcome = ctx.done("/partner", ctx.t("Welcome to the team."))?;
    Ok(match session {
        Some(session) => ctx.signed_in(&session, welcome),
        None => welcome,
    })
}

/// A mail program may have broken its line.
fn code(form: &Form) -> String {
    form.raw("/token").split_whitespace().collect()
}

impl Page<'_> {
    fn title(&self) -> &'static str {
        match self.task {
            Task::Forgot => self.ctx.t("Forgot your password?"),
            Task::Reset => self.ctx.t("Set a new password"),
            Task::Verify => self.ctx.t("Verify your e-mail address"),
            Task::Accept => self.ctx.t("Accept an invitation"),
        }
    }

    fn may_resend(&self) -> bool {
        let is_unverified = self.ctx.user.as_ref().is_some_and(|it| !it.is_verified);
        is_unverified && matches!(self.task, Task::Verify)
    }

    fn password_hint(&self) -> String {
        let which = self.ctx.t(
            "That of your account, or a new one. Leave it empty if you are signed in with the invited address.",
        );
        format!("{which} {}", self.ctx.password_hint())
    }

    fn code(&self, form: &Fields<'_>) -> Field {
        form.input("/token", self.ctx.t("Code from the mail"))
            .value(self.ctx.param("token").unwrap_or_default())
            .hint(self.ctx.t("Copy the long line of letters and digits, and paste it here."))
            .attr("autocomplete", "one-time-code")
            .attr("autocapitalize", "none")
            .attr("spellcheck", "false")
            .required()
    }
}
