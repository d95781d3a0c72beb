//! A token of the external issuer, and the check of its signature.
//!
//! **Invariant:** no claim is read before the signature was verified.

use crate::accounts::jwt::{Header, Jwt};
use crate::accounts::oidc::Refused;
use crate::accounts::oidc::claims::Claims;
use crate::accounts::oidc::keys::KeySet;
use crate::accounts::oidc::limits::{KEYS_TRIED_MAX, OUTSIDE_TOKEN_BYTES_MAX};
use crate::accounts::oidc::settings::Algorithm;

/// A token that is not verified yet.
pub struct Token<'t>(Jwt<'t>);

impl<'t> Token<'t> {
    /// `None` if the text does not have the form of a token.
    pub fn parse(text: &'t str) -> Option<Self> {
        if text.len() > OUTSIDE_TOKEN_BYTES_MAX {
            return None;
        }
        Jwt::parse(text).map(Self)
    }

    /// The algorithm that its header names.
    pub fn algorithm(&self) -> &str {
        &self.0.header.alg
    }

    /// Its claims, if one of the `keys` has signed it with an `allowed` algorithm.
    pub(crate) fn verify(&self, keys: &KeySet, allowed: &[Algorithm]) -> Result<Claims, Refused> {
        let Header { alg, kid, crit } = &self.0.header;
        let algorithm = allowed.iter().find(|it| it.name() == alg).ok_or(Refused::Algorithm)?;
        if matches!(crit, Some(Some(_))) {
            return Err(Refused::Critical);
        }
        let signature = self.0.signature().ok_or(Refused::Invalid)?;
        let mut fitting = keys.fitting(*algorithm, kid.as_deref()).take(KEYS_TRIED_MAX).peekable();
        // Without a key id, a new key looks like a wrong signature.
        let is_known = kid.is_some() && fitting.peek().is_some();
        if !fitting.any(|key| key.has_signed(self.0.signed.as_bytes(), &signature)) {
            return Err(if is_known { Refused::Invalid } else { Refused::UnknownKey });
        }
        self.0.claims().ok_or(Refused::Invalid)
    }
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    use super::*;

    #[test]
    fn a_token_is_read_up_to_its_limit() {
        let start = format!("{}.e30.", URL_SAFE_NO_PAD.encode(r#"{"alg":"RS256"}"#));
        let is_read = |bytes: usize| Token::parse(&format!("{start:A<bytes$}")).is_some();
        assert!(is_read(OUTSIDE_TOKEN_BYTES_MAX));
        assert!(!is_read(OUTSIDE_TOKEN_BYTES_MAX + 1));
    }
}
