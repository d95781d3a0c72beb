//! Recognises an Ed25519 signature by the private key that made it, without a point of the curve.
//!
//! A signature is `R` and `S = r + k·a`, where `a` is the private scalar, `r` a keyed hash of the
//! message, and `k` a hash of `R`, the public key and the message (RFC 8032, 5.1.6). Whoever has the
//! private key computes `S` again with two hashes (ADR 0067).
//!
//! **Invariant:** the computed `S` is compared in constant time and never leaves this file. For an
//! `R` that the sender has chosen, it would reveal the private key.

use curve25519_dalek::scalar::{Scalar, clamp_integer};
use ed25519_dalek::SigningKey;
use ring::digest::{Context, SHA512};
use zeroize::Zeroizing;

/// A private key in the form in which it signs.
pub struct Signer {
    scalar: Zeroizing<Scalar>,
    /// The key of the hash that gives `r`.
    prefix: Zeroizing<[u8; 32]>,
    public: [u8; 32],
}

impl Signer {
    pub fn new(key: &SigningKey) -> Option<Self> {
        let expanded = sha512(&[key.as_bytes().as_slice()])?;
        let scalar = Scalar::from_bytes_mod_order(clamp_integer(*expanded.first_chunk::<32>()?));
        Some(Self {
            scalar: Zeroizing::new(scalar),
            prefix: Zeroizing::new(*expanded.last_chunk::<32>()?),
            public: key.verifying_key().to_bytes(),
        })
    }

    /// Whether this key has made the signature. It does not recognise one with a random `r`, which
    /// may be valid all the same.
    pub fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        self.compare(message, signature) == Some(true)
    }

    fn compare(&self, message: &[u8], signature: &[u8]) -> Option<bool> {
        let (point, given) = signature.split_at_checked(32)?;
        let given = Scalar::from_canonical_bytes(given.try_into().ok()?);
        let given = Option::<Scalar>::from(given)?;
        let nonce = Zeroizing::new(hashed(&[self.prefix.as_slice(), message])?);
        let challenge = hashed(&[point, self.public.as_slice(), message])?;
        let expected = Zeroizing::new(*nonce + challenge * *self.scalar);
        // Scalars are compared in constant time.
        Some(*expected == given)
    }
}

fn hashed(parts: &[&[u8]]) -> Option<Scalar> {
    sha512(parts).map(|hash| Scalar::from_bytes_mod_order_wide(&hash))
}

/// Never `None`: the hash has 64 bytes.
fn sha512(parts: &[&[u8]]) -> Option<Zeroizing<[u8; 64]>> {
    let mut context = Context::new(&SHA512);
    for part in parts {
        context.update(part);
    }
    <[u8; 64]>::try_from(context.finish().as_ref()).ok().map(Zeroizing::new)
}

#[cfg(test)]
mod tests {
    use ed25519_dalek::Signer as _;

    use super::*;

    /// The order of the group, least significant byte first.
    const ORDER: [u8; 32] = [
        0xed, 0xd3, 0xf5, 0x5c, 0x1a, 0x63, 0x12, 0x58, 0xd6, 0x9c, 0xf7, 0xa2, 0xde, 0xf9, 0xde,
        0x14, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x10,
    ];

    #[test]
    fn a_key_recognises_its_signatures_and_not_those_of_another() {
        let other = Signer::new(&SigningKey::from_bytes(&[99; 32])).unwrap();
        for seed in 0..16u8 {
            let key = SigningKey::from_bytes(&[seed; 32]);
            let message = vec![seed; usize::from(seed) * 37];
            let signature = key.sign(&message).to_bytes();
            assert!(Signer::new(&key).unwrap().has_signed(&message, &signature));
            assert!(!other.has_signed(&message, &signature));
        }
    }

    #[test]
    fn every_bit_of_the_message_and_of_the_signature_counts() {
        let key = SigningKey::from_bytes(&[7; 32]);
        let signer = Signer::new(&key).unwrap();
        let signature = key.sign(b"claims").to_bytes();
        let whole = [signature.as_slice(), b"claims".as_slice()].concat();
        for bit in 0..whole.len() * 8 {
            let mut changed = whole.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert!(!signer.has_signed(&changed[64..], &changed[..64]), "bit {bit}");
        }
        for length in [0, 32, 63, 65] {
            assert!(!signer.has_signed(b"claims", &whole[..length]), "{length} bytes");
        }
        // The same scalar, written as a greater number.
        let (mut greater, mut carry) = (signature, 0u16);
        for (byte, added) in greater[32..].iter_mut().zip(ORDER) {
            let sum = u16::from(*byte) + u16::from(added) + carry;
            (*byte, carry) = (sum.to_le_bytes()[0], sum >> 8);
        }
        assert!(!signer.has_signed(b"claims", &greater));
    }
}
