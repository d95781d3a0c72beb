//! The page that shows a new secret.
//!
//! It is the reply to the action itself. **Invariant:** a secret is in no address, cookie or cache.

use http::{HeaderValue, header};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/secret.html")]
pub struct Secret<'a> {
    pub ctx: &'a PageContext,
    pub title: &'static str,
    /// `None` if the form is sent again much later.
    pub secret: Option<String>,
    /// How it is used.
    pub usage: &'static str,
    pub back: String,
}

impl Secret<'_> {
    pub fn show(&self) -> Answer {
        let mut response = self.ctx.render(self)?;
        response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        Ok(response)
    }
}
