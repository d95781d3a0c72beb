//! A signed token in its compact form (RFC 7515), and the check of its signature.
//!
//! **Invariant:** no claim is read before the signature was verified.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use crate::Refused;
use crate::claims::Claims;
use crate::keys::KeySet;
use crate::limits::{KEYS_TRIED_MAX, OUTSIDE_TOKEN_BYTES_MAX};
use crate::settings::Algorithm;

/// A token that is not verified yet.
pub struct Token<'t> {
    header: Header,
    /// Header and payload, as sent.
    signed: &'t str,
    payload: &'t str,
    signature: &'t str,
}

/// Fields that offer a key (`jwk`, `jku`, `x5u`) are ignored on purpose.
#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    crit: Option<IgnoredAny>,
}

impl<'t> Token<'t> {
    /// `None` if the text does not have the form of a token.
    pub fn parse(text: &'t str) -> Option<Self> {
        if text.len() > OUTSIDE_TOKEN_BYTES_MAX {
            return None;
        }
        let (signed, signature) = text.rsplit_once('.')?;
        let (header, payload) = signed.split_once('.')?;
        Some(Self { header: decode(header)?, signed, payload, signature })
    }

    /// The algorithm that its header names.
    pub fn algorithm(&self) -> &str {
        &self.header.alg
    }

    /// Its claims, if one of the `keys` has signed it with an `allowed` algorithm.
    pub(crate) fn verify(&self, keys: &KeySet, allowed: &[Algorithm]) -> Result<Claims, Refused> {
        let Header { alg, kid, crit } = &self.header;
        let algorithm = allowed.iter().find(|it| it.name() == alg).ok_or(Refused::Algorithm)?;
        if crit.is_some() {
            return Err(Refused::Critical);
        }
        let signature = URL_SAFE_NO_PAD.decode(self.signature).map_err(|_| Refused::Invalid)?;
        let mut fitting = keys.fitting(*algorithm, kid.as_deref()).take(KEYS_TRIED_MAX).peekable();
        // Without a key id, a new key looks like a wrong signature.
        let is_known = kid.is_some() && fitting.peek().is_some();
        if !fitting.any(|key| key.has_signed(self.signed.as_bytes(), &signature)) {
            return Err(if is_known { Refused::Invalid } else { Refused::UnknownKey });
        }
        decode(self.payload).ok_or(Refused::Invalid)
    }
}

fn decode<T: DeserializeOwned>(part: &str) -> Option<T> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(part).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_read_up_to_its_limit() {
        let start = format!("{}.e30.", URL_SAFE_NO_PAD.encode(r#"{"alg":"RS256"}"#));
        let is_read = |bytes: usize| Token::parse(&format!("{start:A<bytes$}")).is_some();
        assert!(is_read(OUTSIDE_TOKEN_BYTES_MAX));
        assert!(!is_read(OUTSIDE_TOKEN_BYTES_MAX + 1));
    }
}
