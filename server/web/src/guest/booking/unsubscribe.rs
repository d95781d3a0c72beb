//! Stopping the mails about prices: by a button, or by a mailbox provider's POST (RFC 8058).
//!
//! A provider sends no cookie and follows no redirect, so the token in the query is the only proof,
//! and the reply is a page. **Invariant:** opening the page changes nothing.

use axum::extract::Request;
use holdfast_api_types::error::account::AccountError;
use holdfast_http::pages::read_body;
use holdfast_marketplace::Error;
use holdfast_marketplace::saved_searches::unsubscribe;

use crate::prelude::*;

pub const PATH: &str = "/unsubscribe";

#[derive(Template)]
#[template(path = "guest/booking/unsubscribe.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    is_done: bool,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::Unsubscribe).await?;
    ctx.render(&Page { ctx: &ctx, is_done: false })
}

pub async fn stop(ctx: PageContext, request: Request) -> Answer {
    ctx.may_anyone(Operation::Unsubscribe).await?;
    // In either encoding, the body says nothing new. It is read so that the connection stays usable.
    read_body(request).await?;
    let token = ctx.param("token").unwrap_or_default();
    match unsubscribe(&ctx.state.app, &token).await {
        Ok(_) => ctx.render(&Page { ctx: &ctx, is_done: true }),
        Err(Error::Account(AccountError::MailToken)) => {
            Err(ctx
                .own_problem(ctx.t("This link is not valid. Open the whole link from the mail.")))
        }
        Err(error) => Err(error.into()),
    }
}
