//! The issuer's public keys, read from a JWK set (RFC 7517).
//!
//! Keys of other types or for other uses are skipped. **Invariant:** a key has one algorithm.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde_json::Value;

use crate::accounts::oidc::settings::Algorithm;

/// The first byte of a point that is given by both coordinates (SEC 1, 2.3.3).
const UNCOMPRESSED: u8 = 4;

/// The keys that can verify signatures.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KeySet(Vec<Key>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Key {
    id: Option<String>,
    public: Public,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Public {
    Rsa { n: Vec<u8>, e: Vec<u8> },
    P256 { point: Vec<u8> },
}

impl KeySet {
    pub fn of(jwks: &[Value]) -> Self {
        Self(jwks.iter().filter_map(Key::of).collect())
    }

    /// The keys of an algorithm that have this id; all of them for `None`.
    pub fn fitting(&self, algorithm: Algorithm, id: Option<&str>) -> impl Iterator<Item = &Key> {
        let keys = self.0.iter().filter(move |key| key.algorithm() == algorithm);
        keys.filter(move |key| id.is_none() || key.id.as_deref() == id)
    }
}

impl Key {
    fn of(jwk: &Value) -> Option<Self> {
        let bytes =
            |name: &str| URL_SAFE_NO_PAD.decode(jwk[name].as_str()?.trim_end_matches('=')).ok();
        // Some issuers write a zero before a number, which `ring` refuses.
        let number = |name| Some(bytes(name)?.into_iter().skip_while(|byte| *byte == 0).collect());
        let public = match jwk["kty"].as_str()? {
            "RSA" => Public::Rsa { n: number("n")?, e: number("e")? },
            "EC" if jwk["crv"] == "P-256" => {
                Public::P256 { point: [vec![UNCOMPRESSED], bytes("x")?, bytes("y")?].concat() }
            }
            _ => return None,
        };
        let key = Self { id: jwk["kid"].as_str().map(str::to_owned), public };
        let allows = |name: &str, wanted: &str| jwk[name].is_null() || jwk[name] == wanted;
        let verifies =
            jwk["key_ops"].as_array().is_none_or(|all| all.iter().any(|it| it == "verify"));
        (verifies && allows("use", "sig") && allows("alg", key.algorithm().name())).then_some(key)
    }

    pub fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        let verified = match &self.public {
            Public::Rsa { n, e } => RsaPublicKeyComponents { n, e }.verify(
                &RSA_PKCS1_2048_8192_SHA256,
                message,
                signature,
            ),
            Public::P256 { point } => {
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(message, signature)
            }
        };
        verified.is_ok()
    }

    fn algorithm(&self) -> Algorithm {
        match self.public {
            Public::Rsa { .. } => Algorithm::Rs256,
            Public::P256 { .. } => Algorithm::Es256,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::accounts::oidc::settings::tests::changed;

    #[test]
    fn a_key_of_another_type_or_use_is_skipped_and_the_others_are_kept() {
        let plain = json!({"kty": "RSA", "n": "AQI", "e": "AQAB"});
        for (changes, kept) in [
            (json!({"use": "sig", "alg": "RS256", "key_ops": ["verify"]}), 2),
            (json!({"n": "AAEC"}), 2),
            (json!({"use": "enc"}), 1),
            (json!({"alg": "PS256"}), 1),
            (json!({"key_ops": ["encrypt"]}), 1),
            (json!({"kty": "oct"}), 1),
            (json!({"n": 7}), 1),
        ] {
            let keys = KeySet::of(&[changed(plain.clone(), &changes), plain.clone()]);
            assert_eq!(keys.0, vec![Key::of(&plain).unwrap(); kept], "{changes}");
            assert_eq!(keys.fitting(Algorithm::Es256, None).count(), 0);
        }
    }
}
