//! Encrypts guests' personal data before it enters a command.
//!
//! Each guest has a separate key (XChaCha20-Poly1305). That key, wrapped by the deployment's key,
//! is sent with the encrypted field. Destroying a wrapped key erases everything encrypted with it.
//!
//! ```text
//! sealed   version(1) | key id(16) | nonce(24) | ciphertext + tag(16)
//! wrapped  version(1) | key id(16) | nonce(24) | ciphertext(32) + tag(16)
//! ```
//!
//! **Invariant:** plain personal data leaves this process only in replies to those who may read it,
//! and an encrypted field can be decrypted only with the key id in its header and in its original
//! context.

use chacha20poly1305::aead::{Aead, KeyInit, Payload};
use chacha20poly1305::{Key, XChaCha20Poly1305, XNonce};
use holdfast_api_types::email;
use zeroize::Zeroizing;

use crate::random;

const VERSION: u8 = 1;
/// Separates the key for guests' digests from every other use of the deployment's key.
const DIGEST_CONTEXT: &str = "holdfast 2026 guest digest";
/// Separates the key for what browsers keep from every other use of the deployment's key.
const BROWSER_CONTEXT: &str = "holdfast 2026 browser";
const ID_BYTES: usize = 16;
const NONCE_BYTES: usize = 24;
const HEADER_BYTES: usize = 1 + ID_BYTES + NONCE_BYTES;

/// Separates the name of the deployment's key from every other use of it.
const NAME_CONTEXT: &str = "holdfast 2026 deployment key name";

/// Identifies a key without revealing it; a backup stores it for the key that decrypts its guests'
/// data.
pub fn key_name(deployment_key: &[u8; 32]) -> [u8; 32] {
    blake3::derive_key(NAME_CONTEXT, deployment_key)
}

/// Why an encrypted field cannot be decrypted. The error never says which byte was wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("encrypted data is shorter than its header, or has another version")]
    Format,
    #[error("encrypted data belongs to another key")]
    OtherKey,
    #[error("encrypted data or its key was changed, or belongs to another context")]
    Damaged,
}

/// A guest's key, in memory for the duration of one request.
pub struct GuestKey {
    id: [u8; ID_BYTES],
    key: Zeroizing<[u8; 32]>,
}

/// Creates, wraps and unwraps guests' keys.
pub struct Sealer {
    deployment: XChaCha20Poly1305,
    browser: XChaCha20Poly1305,
    digest_key: Zeroizing<[u8; 32]>,
}

impl Sealer {
    pub fn new(deployment_key: &[u8; 32]) -> Self {
        let browser_key = Zeroizing::new(blake3::derive_key(BROWSER_CONTEXT, deployment_key));
        Self {
            deployment: XChaCha20Poly1305::new(Key::from_slice(deployment_key)),
            browser: XChaCha20Poly1305::new(Key::from_slice(browser_key.as_slice())),
            digest_key: Zeroizing::new(blake3::derive_key(DIGEST_CONTEXT, deployment_key)),
        }
    }

    /// A guest's id, derived from the e-mail address. Without the deployment's key, nobody can
    /// compute it or find the address from it.
    pub fn guest_digest(&self, address: &str) -> u128 {
        self.digest(email::stored_spelling(address).as_bytes())
    }

    /// All ids under which records of an address may be stored: one for each of its spellings.
    pub fn guest_digests(&self, address: &str) -> Vec<u128> {
        email::spellings(address).iter().map(|it| self.digest(it.as_bytes())).collect()
    }

    /// A digest that needs the deployment's key, so that stored digests reveal no personal data.
    pub fn digest(&self, bytes: &[u8]) -> u128 {
        let digest = blake3::keyed_hash(&self.digest_key, bytes);
        digest.as_bytes().iter().take(16).fold(0, |id, byte| (id << 8) | u128::from(*byte))
    }

    /// Encrypts what a browser carries from one node to any other, and may neither read nor change.
    pub fn seal_for_browser(&self, context: &str, plain: &[u8]) -> Vec<u8> {
        encrypt(&self.browser, [0; ID_BYTES], plain, context.as_bytes())
    }

    pub fn open_from_browser(
        &self,
        context: &str,
        sealed: &[u8],
    ) -> Result<Zeroizing<Vec<u8>>, Error> {
        Ok(decrypt(&self.browser, sealed, context.as_bytes())?.1)
    }

    /// A new key for `guest` and its wrapped form, which only works for this guest.
    pub fn new_guest_key(&self, guest: u128) -> (GuestKey, Vec<u8>) {
        let mut key = GuestKey { id: [0; ID_BYTES], key: Zeroizing::new([0; 32]) };
        random::fill(&mut key.id);
        random::fill(key.key.as_mut());
        let wrapped = encrypt(&self.deployment, key.id, key.key.as_ref(), &guest.to_be_bytes());
        (key, wrapped)
    }

    /// Unwraps a key of `guest`.
    pub fn unwrap_guest_key(&self, guest: u128, wrapped: &[u8]) -> Result<GuestKey, Error> {
        let (id, plain) = decrypt(&self.deployment, wrapped, &guest.to_be_bytes())?;
        let key = plain.as_slice().try_into().map_err(|_| Error::Format)?;
        Ok(GuestKey { id, key: Zeroizing::new(key) })
    }
}

impl GuestKey {
    /// Identifies the key in the fields that it encrypts.
    pub fn id(&self) -> u128 {
        u128::from_be_bytes(self.id)
    }

    /// Encrypts `plain` for one context (its booking).
    pub fn seal(&self, context: u128, plain: &[u8]) -> Vec<u8> {
        encrypt(&self.cipher(), self.id, plain, &context.to_be_bytes())
    }

    pub fn open(&self, context: u128, sealed: &[u8]) -> Result<Zeroizing<Vec<u8>>, Error> {
        if sealed.get(1..=ID_BYTES).ok_or(Error::Format)? != self.id {
            return Err(Error::OtherKey);
        }
        Ok(decrypt(&self.cipher(), sealed, &context.to_be_bytes())?.1)
    }

    fn cipher(&self) -> XChaCha20Poly1305 {
        XChaCha20Poly1305::new(Key::from_slice(self.key.as_ref()))
    }
}

fn encrypt(
    cipher: &XChaCha20Poly1305,
    id: [u8; ID_BYTES],
    plain: &[u8],
    context: &[u8],
) -> Vec<u8> {
    let mut nonce = [0u8; NONCE_BYTES];
    random::fill(&mut nonce);
    let mut sealed = Vec::with_capacity(HEADER_BYTES + plain.len() + 16);
    sealed.push(VERSION);
    sealed.extend_from_slice(&id);
    // Authenticates the header so far together with the context.
    let aad = [sealed.as_slice(), context].concat();
    sealed.extend_from_slice(&nonce);
    let payload = Payload { msg: plain, aad: &aad };
    match cipher.encrypt(XNonce::from_slice(&nonce), payload) {
        Ok(ciphertext) => sealed.extend_from_slice(&ciphertext),
        // Fails only for more than 256 GiB, which body limits exclude; a field without its tag
        // cannot be decrypted.
        Err(_) => tracing::error!(
            "encryption refused an input of {} bytes, which is a bug: a guest's data was not \
             stored. Report it",
            plain.len()
        ),
    }
    sealed
}

fn decrypt(
    cipher: &XChaCha20Poly1305,
    sealed: &[u8],
    context: &[u8],
) -> Result<([u8; ID_BYTES], Zeroizing<Vec<u8>>), Error> {
    let (header, ciphertext) = sealed.split_at_checked(HEADER_BYTES).ok_or(Error::Format)?;
    let (named, nonce) = header.split_at(1 + ID_BYTES);
    let (version, id) = named.split_at(1);
    if version != [VERSION] {
        return Err(Error::Format);
    }
    let aad = [named, context].concat();
    let payload = Payload { msg: ciphertext, aad: &aad };
    let plain = cipher.decrypt(XNonce::from_slice(nonce), payload).map_err(|_| Error::Damaged)?;
    Ok((id.try_into().map_err(|_| Error::Format)?, Zeroizing::new(plain)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encrypted_data_can_only_be_read_with_its_guest_key_and_context() {
        let sealer = Sealer::new(&[3; 32]);
        let (key, wrapped) = sealer.new_guest_key(1);
        let sealed = key.seal(77, b"Somchai");
        let opened = sealer.unwrap_guest_key(1, &wrapped).unwrap();
        assert_eq!(opened.open(77, &sealed).unwrap().as_slice(), b"Somchai");
        assert_eq!(opened.open(78, &sealed), Err(Error::Damaged));
        assert!(matches!(sealer.unwrap_guest_key(2, &wrapped), Err(Error::Damaged)));
        let other = Sealer::new(&[4; 32]);
        assert!(matches!(other.unwrap_guest_key(1, &wrapped), Err(Error::Damaged)));
        let (other_key, _) = sealer.new_guest_key(1);
        assert_eq!(other_key.open(77, &sealed), Err(Error::OtherKey));
    }

    #[test]
    fn a_guests_digest_depends_on_the_address_and_the_deployment() {
        let sealer = Sealer::new(&[3; 32]);
        assert_eq!(sealer.guest_digest("A@b.c "), sealer.guest_digest("a@b.c"));
        assert_ne!(sealer.guest_digest("a@b.c"), sealer.guest_digest("a@b.d"));
        assert_ne!(sealer.guest_digest("a@b.c"), Sealer::new(&[4; 32]).guest_digest("a@b.c"));
    }

    #[test]
    fn any_changed_byte_is_detected() {
        let sealer = Sealer::new(&[3; 32]);
        let (key, _) = sealer.new_guest_key(1);
        let sealed = key.seal(77, b"Somchai");
        for position in 0..sealed.len() {
            let mut changed = sealed.clone();
            changed[position] ^= 1;
            assert!(key.open(77, &changed).is_err(), "byte {position}");
        }
        for length in 0..sealed.len() {
            assert!(key.open(77, &sealed[..length]).is_err(), "length {length}");
        }
    }

    #[test]
    fn encrypting_twice_gives_different_bytes() {
        let sealer = Sealer::new(&[3; 32]);
        let (key, _) = sealer.new_guest_key(1);
        assert_ne!(key.seal(1, b"x"), key.seal(1, b"x"));
    }
}
