//! The `Prefer` header of RFC 7240, of which only `return` has a meaning here.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use axum::response::Response;
use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue};

const PREFER: HeaderName = HeaderName::from_static("prefer");
pub const PREFERENCE_APPLIED: HeaderName = HeaderName::from_static("preference-applied");

/// The form of a successful reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Return {
    Representation,
    /// Only the fields that a client needs to continue.
    Minimal,
}

impl Return {
    /// The first `return` counts. Other preferences, and all parameters, are ignored.
    pub fn of(headers: &HeaderMap) -> Self {
        let lines = headers.get_all(PREFER).iter().filter_map(|value| value.to_str().ok());
        let wanted = lines.flat_map(|line| line.split(',')).find_map(|preference| {
            let (name, value) = preference.split(';').next()?.split_once('=')?;
            name.trim().eq_ignore_ascii_case("return").then(|| value.trim().trim_matches('"'))
        });
        if wanted == Some("minimal") { Self::Minimal } else { Self::Representation }
    }

    /// Says so if a reply is minimal.
    #[must_use]
    pub fn declared(self, mut response: Response) -> Response {
        if self == Self::Minimal {
            let applied = const { HeaderValue::from_static("return=minimal") };
            response.headers_mut().insert(PREFERENCE_APPLIED, applied);
        }
        response
    }
}

impl<S: Sync> FromRequestParts<S> for Return {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self::of(&parts.headers))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_minimal(lines: &[&'static str]) -> bool {
        let headers: HeaderMap =
            lines.iter().map(|&line| (PREFER, HeaderValue::from_static(line))).collect();
        Return::of(&headers) == Return::Minimal
    }

    #[test]
    fn the_first_return_counts_among_other_preferences() {
        assert!(is_minimal(&["return=minimal"]));
        assert!(is_minimal(&["respond-async, wait=5", "Return = \"minimal\"; a=b"]));
        assert!(!is_minimal(&["return=representation, return=minimal"]));
        assert!(!is_minimal(&["handling=lenient; return=minimal"]));
        assert!(!is_minimal(&[]));
    }
}
