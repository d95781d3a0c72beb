//! What a public page tells search engines and link previews: its canonical address, its languages,
//! Open Graph and schema.org.
//!
//! **Invariant:** no text of a partner can end the element that holds the JSON-LD.

use super::query_string::QueryString;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/search/meta.html")]
pub struct Meta {
    pub title: String,
    pub description: String,
    pub image: Option<String>,
    canonical: String,
    /// By `hreflang`.
    alternates: [(&'static str, String); 3],
    locale: &'static str,
    json_ld: Option<String>,
}

impl askama::filters::HtmlSafe for Meta {}

impl Meta {
    /// The address has no dates or guests. Without `lang` it shows the visitor's language.
    pub fn of(
        ctx: &PageContext,
        path: &str,
        query: QueryString,
        title: String,
        description: String,
    ) -> Self {
        let of = |language| query.clone().with("lang", language).at(absolute(ctx, path));
        let pairs = form_urlencoded::parse(ctx.uri.query().unwrap_or_default().as_bytes());
        let names_language = pairs.into_iter().any(|(name, _)| name == "lang");
        Self {
            title,
            description,
            image: None,
            canonical: of(if names_language { ctx.lang() } else { "" }),
            alternates: [("th", of("th")), ("en", of("en")), ("x-default", of(""))],
            locale: ctx.language.one_of("th_TH", "en_GB"),
            json_ld: None,
        }
    }

    pub fn describe(&mut self, thing: &Value) {
        self.json_ld = Some(thing.to_string().replace('<', "\\u003c"));
    }
}

/// An address of this site with its origin; any other as it is.
pub fn absolute(ctx: &PageContext, address: &str) -> String {
    [if address.starts_with('/') { &ctx.origin } else { "" }, address].concat()
}
