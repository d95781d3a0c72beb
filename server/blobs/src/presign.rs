//! Presigned uploads: a URL to which whoever has it may send one object, without credentials.
//!
//! S3 checks its own signatures. Without a store the URL leads to a node, and contains a token that
//! every node can check; the caller then enforces the expiry. It always enforces the size.

use std::time::Duration;

use object_store::signer::{Method, Signer};

use crate::limits::PRESIGNED_TEMPORARY_MS_MAX;
use crate::{Store, StoreError, signature};

const CONTEXT: &str = "holdfast upload tokens 1";
const PREFIX: &str = "hfu_";

pub struct Presigned {
    pub url: String,
    /// How long it surely works; at most as long as was asked.
    pub valid_ms: u64,
}

impl Store {
    /// The URL for a `PUT` of exactly `bytes`; a directory has none.
    pub async fn presign(
        &self,
        name: &str,
        bytes: u64,
        valid_ms: u64,
    ) -> Result<Presigned, StoreError> {
        let unsupported = |why: &str| StoreError::NotSupported { source: why.into() };
        let signer = self.signer.as_ref().ok_or_else(|| unsupported("a directory has no URL"))?;
        // S3 counts from the start of the second in which the URL is signed.
        let valid = Duration::from_secs(valid_ms.div_ceil(1_000) + 1);
        let url = signer.signed_url(Method::PUT, &self.path(name), valid).await?;
        let credential = signer.credentials().get_credential().await?;
        let url = signature::with_length(&url, &credential, bytes);
        let url = url.ok_or_else(|| unsupported("the URL has no signature"))?;
        // A URL ends with its credentials. The library does not say when that is, but it renews
        // temporary ones as soon as they have five minutes left.
        let is_temporary = credential.token.is_some();
        let valid_ms =
            if is_temporary { valid_ms.min(PRESIGNED_TEMPORARY_MS_MAX) } else { valid_ms };
        Ok(Presigned { url, valid_ms })
    }
}

/// Makes and checks the tokens in a node's own upload URLs.
pub struct Tokens([u8; 32]);

impl Tokens {
    /// `secret` is the same on all nodes.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self(blake3::derive_key(CONTEXT, secret))
    }

    pub fn sign(&self, object: u128) -> String {
        format!("{PREFIX}{object:032x}{}", self.signature(object))
    }

    /// The object that a genuine token is for.
    pub fn verify(&self, token: &str) -> Option<u128> {
        let (object, signature) = token.strip_prefix(PREFIX)?.split_at_checked(32)?;
        let object = u128::from_str_radix(object, 16).ok()?;
        // Hashes are compared in constant time.
        (blake3::Hash::from_hex(signature).ok()? == self.signature(object)).then_some(object)
    }

    fn signature(&self, object: u128) -> blake3::Hash {
        blake3::keyed_hash(&self.0, &object.to_be_bytes())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_valid_for_one_object_of_one_deployment() {
        let ours = Tokens::new(&[1; 32]);
        let theirs = Tokens::new(&[2; 32]);
        let token = ours.sign(7);
        assert_eq!(ours.verify(&token), Some(7));
        assert_eq!(theirs.verify(&token), None);
        assert_eq!(ours.verify(&token.replacen("07", "08", 1)), None);
        assert_eq!(ours.verify(&token[..36]), None);
    }
}
