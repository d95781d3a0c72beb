//! Signing secrets, and signatures by the Standard Webhooks specification.
//!
//! **Invariant:** a secret is not stored. Making it takes both the deployment's key and the random
//! salt in its webhook's record.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::hmac;

use crate::seal::Sealer;

/// 256 bits.
pub struct Secret(Vec<u8>);

impl Secret {
    pub fn of(sealer: &Sealer, webhook: u128, salt: u128) -> Self {
        let webhook = webhook.to_be_bytes();
        let salt = salt.to_be_bytes();
        let half = |name: &[u8]| sealer.digest(&[name, &webhook, &salt].concat()).to_be_bytes();
        Self([half(b"whsec 1"), half(b"whsec 2")].concat())
    }

    /// As its owner gets it.
    pub fn text(&self) -> String {
        format!("whsec_{}", STANDARD.encode(&self.0))
    }

    /// One entry of `webhook-signature`.
    pub fn sign(&self, id: &str, timestamp_s: u64, body: &[u8]) -> String {
        let mut signed = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, &self.0));
        signed.update(format!("{id}.{timestamp_s}.").as_bytes());
        signed.update(body);
        format!("v1,{}", STANDARD.encode(signed.sign()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_never_changes_and_depends_on_the_deployment_the_webhook_and_the_salt() {
        let of = |key, webhook, salt| Secret::of(&Sealer::new(&[key; 32]), webhook, salt).text();
        assert_eq!(of(1, 2, 3), "whsec_INXnIh3oGY7Zpq6uWh2zQ4aPljDlz0ig9mt/YxhyEww=");
        assert!(![of(9, 2, 3), of(1, 9, 3), of(1, 2, 9)].contains(&of(1, 2, 3)));
    }
}
