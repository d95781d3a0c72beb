//! Stopping the mails about prices: by a button, or by a mailbox provider's POST (RFC 8058).
//!
//! A provider sends no cookie and follows no redirect, so the token in the query is the only proof,
//! and the reply is a page. **Invariant:** opening the page changes nothing.

use axum::extract::Request;
use holdfast_http::pages::read_body;
use holdfast_identity::Error;

use crate::prelude::*;

pub const PATH: &str = "/unsubscribe";

#[derive(Template)]
#[template(path = "book/unsubscribe.html")]
struct Page<'a> {
    v: &'a Visit,
    is_done: bool,
}

pub async fn page(v: Visit) -> Answer {
    v.may_anyone("post /v1/auth/email/unsubscribe").await?;
    v.render(&Page { v: &v, is_done: false })
}

pub async fn stop(v: Visit, request: Request) -> Answer {
    v.may_anyone("post /v1/auth/email/unsubscribe").await?;
    // In either encoding, the body says nothing new. It is read so that the connection stays usable.
    read_body(request).await?;
    let token = v.param("token").unwrap_or_default();
    match v.state.identity().unsubscribe(&token).await {
        Ok(_) => v.render(&Page { v: &v, is_done: true }),
        Err(Error::MailToken) => {
            Err(v.own_problem(v.t("This link is not valid. Open the whole link from the mail.")))
        }
        Err(error) => Err(error.into()),
    }
}
