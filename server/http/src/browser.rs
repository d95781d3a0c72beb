//! Rules for browsers: other origins by configuration, and the page at `/docs` by the hashes of its
//! own scripts.

use std::sync::Arc;

use axum::Router;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::{HeaderName, HeaderValue, Method, header};
use sha2::{Digest, Sha256};
use tower_http::cors::{AllowHeaders, AllowOrigin, CorsLayer};

use super::middleware::{ENGINE_AGE, ENGINE_INDEX};
use super::trace::TRACEPARENT;
use crate::idempotency::REPLAYED;
use crate::limits::CORS_REMEMBERED;
use crate::prefer::PREFERENCE_APPLIED;

/// Origins whose pages may call the API.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Origins(Arc<[HeaderValue]>);

impl Origins {
    /// Parses origins: a scheme, a host and an optional port, as browsers send them; fails with the
    /// first invalid one.
    pub fn parse(texts: &[String]) -> Result<Self, String> {
        let parse = |text: &String| origin(text).ok_or_else(|| text.clone());
        texts.iter().map(parse).collect::<Result<Vec<_>, _>>().map(|all| Self(all.into()))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Allows pages of these origins to send requests and read the headers that clients need.
    /// Without origins, the router does not change.
    pub fn layered(&self, router: Router) -> Router {
        if self.is_empty() {
            return router;
        }
        let methods =
            [Method::GET, Method::HEAD, Method::POST, Method::PUT, Method::PATCH, Method::DELETE];
        let readable = [
            ENGINE_INDEX,
            ENGINE_AGE,
            TRACEPARENT,
            REPLAYED,
            PREFERENCE_APPLIED,
            HeaderName::from_static("ratelimit"),
            HeaderName::from_static("ratelimit-policy"),
            header::ETAG,
            header::LINK,
            header::LOCATION,
            header::RETRY_AFTER,
        ];
        router.layer(
            CorsLayer::new()
                .allow_origin(AllowOrigin::list(self.0.iter().cloned()))
                .allow_methods(methods)
                // Any header is fine: pages set tokens themselves, and browsers never add
                // credentials.
                .allow_headers(AllowHeaders::mirror_request())
                .expose_headers(readable)
                .max_age(CORS_REMEMBERED),
        )
    }
}

fn origin(text: &str) -> Option<HeaderValue> {
    let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"))?;
    let authority: http::uri::Authority = rest.parse().ok()?;
    let plain = !rest.contains('@') && text == text.to_ascii_lowercase();
    let named =
        !authority.host().is_empty() && (authority.port().is_some() || !rest.ends_with(':'));
    (plain && named).then(|| HeaderValue::from_str(text).ok()).flatten()
}

/// The headers of an embedded page: it may run its own script and style and call its own server,
/// nothing else.
pub fn page_headers(page: &str) -> [(HeaderName, HeaderValue); 3] {
    let hash = |tag: &str| {
        let open = format!("<{tag}>");
        let close = format!("</{tag}>");
        let inside = page.split_once(&open).and_then(|(_, rest)| rest.split_once(&close));
        let inside = inside.map_or("", |(inside, _)| inside);
        STANDARD.encode(Sha256::digest(inside))
    };
    let policy = format!(
        "default-src 'none'; script-src 'sha256-{}'; style-src 'sha256-{}'; connect-src 'self'; \
         img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
        hash("script"),
        hash("style")
    );
    let policy = HeaderValue::from_str(&policy);
    let nothing = HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'");
    [
        (header::CONTENT_SECURITY_POLICY, policy.unwrap_or(nothing)),
        (header::X_FRAME_OPTIONS, HeaderValue::from_static("DENY")),
        (header::REFERRER_POLICY, HeaderValue::from_static("no-referrer")),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_is_a_scheme_a_host_and_an_optional_port() {
        let parsed = |text: &str| Origins::parse(&[text.to_owned()]).is_ok();
        for good in ["https://app.example", "http://localhost:3000", "https://[::1]:8443"] {
            assert!(parsed(good), "{good}");
        }
        for bad in [
            "*",
            "null",
            "app.example",
            "https://app.example/",
            "https://",
            "https://a@b.example",
            "https://App.example",
            "https://a.example:",
            "ftp://a.example",
            "",
        ] {
            assert!(!parsed(bad), "{bad}");
        }
    }

    #[test]
    fn a_page_may_run_its_own_script_and_nothing_else() {
        let page = "<style>a</style><script>b</script>";
        let [(_, policy), (_, framing), (_, referrer)] = page_headers(page);
        let policy = policy.to_str().unwrap();
        let of_b = STANDARD.encode(Sha256::digest("b"));
        assert!(policy.contains(&format!("script-src 'sha256-{of_b}'")), "{policy}");
        assert!(policy.starts_with("default-src 'none'") && !policy.contains("unsafe"));
        assert!(policy.contains("frame-ancestors 'none'"));
        assert_eq!((framing, referrer), ("DENY".parse().unwrap(), "no-referrer".parse().unwrap()));
    }
}
