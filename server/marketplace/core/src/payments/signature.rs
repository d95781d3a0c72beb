//! The signatures of webhooks that come in: Stripe's, and Standard Webhooks for a bank.
//!
//! Both are HMAC-SHA256 over a timestamp and the body as it was sent. **Invariant:** signatures are
//! compared in constant time, and one of another time is refused however right it is.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::HeaderMap;
use ring::hmac;

use crate::payments::limits::WEBHOOK_TOLERANCE_S;

/// A request as it arrived.
#[derive(Debug, Clone, Copy)]
pub struct Signed<'a> {
    pub headers: &'a HeaderMap,
    pub body: &'a [u8],
    /// This node's clock, in seconds since 1970.
    pub now_s: u64,
}

impl<'a> Signed<'a> {
    /// `Stripe-Signature: t=…,v1=…`, with one `v1` in hex for each valid secret.
    pub(crate) fn is_of_stripe(self, secret: &str) -> bool {
        let header = self.header("stripe-signature");
        let values =
            |name| header.split(',').filter_map(move |part| part.trim().strip_prefix(name));
        let timestamp = values("t=").next().unwrap_or_default();
        let signatures = values("v1=").filter_map(unhex);
        self.is_now(timestamp) && self.has(secret.as_bytes(), &format!("{timestamp}."), signatures)
    }

    pub(crate) fn is_standard(self, secret: &[u8]) -> bool {
        let id = self.header("webhook-id");
        let timestamp = self.header("webhook-timestamp");
        let signatures = self.header("webhook-signature").split(' ');
        let signatures = signatures.filter_map(|it| STANDARD.decode(it.strip_prefix("v1,")?).ok());
        self.is_now(timestamp) && self.has(secret, &format!("{id}.{timestamp}."), signatures)
    }

    fn header(self, name: &str) -> &'a str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    fn is_now(self, timestamp: &str) -> bool {
        timestamp.parse().is_ok_and(|at_s: u64| at_s.abs_diff(self.now_s) <= WEBHOOK_TOLERANCE_S)
    }

    /// At most a few signatures are tried, because each costs a pass over the body.
    fn has(self, secret: &[u8], head: &str, signatures: impl Iterator<Item = Vec<u8>>) -> bool {
        let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
        let text = [head.as_bytes(), self.body];
        let text = text.concat();
        signatures.take(4).any(|signature| hmac::verify(&key, &text, &signature).is_ok())
    }
}

fn unhex(text: &str) -> Option<Vec<u8>> {
    let byte = |at| u8::from_str_radix(text.get(at..at + 2)?, 16).ok();
    (0..text.len()).step_by(2).map(byte).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signature_counts_for_its_body_and_within_five_minutes() {
        // By Python's `hmac`: HMAC-SHA256 of `1000.{}` with the key `whsec_a`.
        let header =
            "t=1000,v1=00,v1=857c03773d397d92057cb2494a710df506e33c71b1e2fba087f0aedc667ef532";
        let headers = HeaderMap::from_iter([(
            http::HeaderName::from_static("stripe-signature"),
            header.parse().unwrap(),
        )]);
        let signed = Signed { headers: &headers, body: b"{}", now_s: 1_000 };
        for (now_s, counts) in [(699, false), (700, true), (1_300, true), (1_301, false)] {
            assert_eq!(Signed { now_s, ..signed }.is_of_stripe("whsec_a"), counts, "{now_s}");
        }
        assert!(!signed.is_of_stripe("whsec_b") && !signed.is_standard(b"whsec_a"));
        assert!(!Signed { body: b"{ }", ..signed }.is_of_stripe("whsec_a"));
    }
}
