//! Rules for browsers: other origins by configuration, and the page at `/docs` by the hashes of its
//! own scripts.
//!
//! It also owns the compression of replies.

use std::convert::Infallible;
use std::future::ready;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::Request;
use axum::response::Response;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::{HeaderName, HeaderValue, Method, header};
use sha2::{Digest, Sha256};
use tower::{Layer, ServiceExt, service_fn};
use tower_http::CompressionLevel;
use tower_http::compression::{CompressionLayer, Predicate};
use tower_http::cors::{AllowHeaders, AllowOrigin, CorsLayer};

use super::middleware::{ENGINE_AGE, ENGINE_INDEX};
use super::trace::TRACEPARENT;
use crate::idempotency::REPLAYED;
use crate::limits::{COMPRESSED_FROM_BYTES, CORS_REMEMBERED};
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

/// Compresses a reply that is worth it, if its client accepts one of our codings.
pub async fn compressed(accepted: &[HeaderValue], mut response: Response) -> Response {
    if !Worthwhile.should_compress(&response) {
        return response;
    }
    if accepted.is_empty() {
        response.headers_mut().append(header::VARY, header::ACCEPT_ENCODING.into());
        return response;
    }
    // Boxed, because it is large and most replies are short.
    Box::pin(compress(accepted, response)).await
}

async fn compress(accepted: &[HeaderValue], response: Response) -> Response {
    let mut request = Request::new(Body::empty());
    for codings in accepted {
        request.headers_mut().append(header::ACCEPT_ENCODING, codings.clone());
    }
    let layer =
        CompressionLayer::new().quality(CompressionLevel::Fastest).compress_when(Worthwhile);
    let mut response = Some(response);
    let service = layer.layer(service_fn(move |_: Request| {
        // Called once.
        ready(Ok::<_, Infallible>(response.take().unwrap_or_default()))
    }));
    let Ok(compressed) = service.oneshot(request).await;
    compressed.map(Body::new)
}

/// JSON and pages above a minimum size. Never streams, whose lines must be sent immediately.
#[derive(Debug, Clone, Copy)]
struct Worthwhile;

impl Predicate for Worthwhile {
    fn should_compress<B: http_body::Body>(&self, response: &http::Response<B>) -> bool {
        let of_type = |value: &HeaderValue| {
            let known: [&[u8]; 3] =
                [b"application/json", b"application/problem+json", b"text/html"];
            known.iter().any(|known| value.as_bytes().starts_with(known))
        };
        let size = response.body().size_hint().exact();
        size.is_some_and(|size| size > COMPRESSED_FROM_BYTES)
            && response.headers().get(header::CONTENT_TYPE).is_some_and(of_type)
    }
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
    fn only_large_json_and_pages_of_known_size_are_compressed() {
        let response = |kind: &str, size: usize| {
            let body = http_body_util::Full::new(bytes::Bytes::from(vec![b' '; size]));
            http::Response::builder().header("content-type", kind).body(body).unwrap()
        };
        let bound = usize::try_from(COMPRESSED_FROM_BYTES).unwrap();
        for (kind, size, worthwhile) in [
            ("application/json", bound, false),
            ("application/json", bound + 1, true),
            ("application/problem+json", bound + 1, true),
            ("text/html; charset=utf-8", bound + 1, true),
            ("application/x-ndjson", bound + 1, false),
            ("text/plain", bound + 1, false),
        ] {
            let found = Worthwhile.should_compress(&response(kind, size));
            assert_eq!(found, worthwhile, "{kind} {size}");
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
