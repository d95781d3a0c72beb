//! Takes a signed token in its compact form apart (RFC 7515), whoever has issued it.
//!
//! It verifies nothing. The caller checks the header and the signature before it reads a claim.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer};

/// A token that is not verified yet.
pub struct Jwt<'t> {
    pub header: Header,
    /// Header and payload as they were sent, which is what the signature covers.
    pub signed: &'t str,
    payload: &'t str,
    signature: &'t str,
}

/// A duplicate field makes a header invalid. Fields that offer a key (`jwk`, `jku`, `x5u`) are
/// ignored on purpose.
#[derive(Deserialize)]
pub struct Header {
    pub alg: String,
    pub kid: Option<String>,
    /// `Some(None)` if it is `null`.
    #[serde(default, deserialize_with = "nullable")]
    pub crit: Option<Option<IgnoredAny>>,
}

impl<'t> Jwt<'t> {
    /// `None` if the text does not have the form of a token. The caller bounds its length.
    pub fn parse(text: &'t str) -> Option<Self> {
        let (signed, signature) = text.rsplit_once('.')?;
        let (header, payload) = signed.split_once('.')?;
        Some(Self { header: decode_json(header)?, signed, payload, signature })
    }

    pub fn signature(&self) -> Option<Vec<u8>> {
        URL_SAFE_NO_PAD.decode(self.signature).ok()
    }

    pub fn claims<T: DeserializeOwned>(&self) -> Option<T> {
        decode_json(self.payload)
    }
}

pub(super) fn decode_json<T: DeserializeOwned>(part: &str) -> Option<T> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(part).ok()?).ok()
}

fn nullable<'de, D: Deserializer<'de>>(field: D) -> Result<Option<Option<IgnoredAny>>, D::Error> {
    Option::<IgnoredAny>::deserialize(field).map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn header(json: &str) -> Option<Header> {
        let text = format!("{}.e30.", URL_SAFE_NO_PAD.encode(json));
        Jwt::parse(&text).map(|jwt| jwt.header)
    }

    #[test]
    fn a_header_needs_exactly_one_algorithm() {
        assert_eq!(header(r#"{"alg":"ES256"}"#).unwrap().alg, "ES256");
        assert!(header("{}").is_none());
        assert!(header(r#"{"alg":"ES256","alg":"ES256"}"#).is_none());
    }

    #[test]
    fn a_null_in_crit_differs_from_a_list_and_from_no_field() {
        assert!(header(r#"{"alg":"ES256"}"#).unwrap().crit.is_none());
        assert!(matches!(header(r#"{"alg":"ES256","crit":null}"#).unwrap().crit, Some(None)));
        assert!(matches!(header(r#"{"alg":"ES256","crit":[]}"#).unwrap().crit, Some(Some(_))));
    }
}
