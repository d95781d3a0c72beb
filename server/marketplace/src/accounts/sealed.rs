//! An encrypted part of a record, with its own key, which is wrapped by the deployment's key.

use holdfast_engine::codec::{self, Decode, Encode};
use zeroize::Zeroizing;

use crate::Error;
use crate::seal::Sealer;

/// It can be opened only for the record that it was made for.
#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct Sealed {
    key: Vec<u8>,
    bytes: Vec<u8>,
}

impl Sealed {
    pub fn new(sealer: &Sealer, record: u128, plain: &impl Encode) -> Self {
        let (key, wrapped) = sealer.new_guest_key(record);
        Self { key: wrapped, bytes: key.seal(record, &Zeroizing::new(codec::encode(plain))) }
    }

    /// Without its key.
    pub fn ciphertext(&self) -> &[u8] {
        &self.bytes
    }

    pub fn open<T: Decode<()>>(&self, sealer: &Sealer, record: u128) -> Result<T, Error> {
        let key = sealer.unwrap_guest_key(record, &self.key);
        let plain = key.and_then(|key| key.open(record, &self.bytes));
        plain.ok().and_then(|plain| codec::decode(&plain).ok()).ok_or_else(|| {
            tracing::error!(
                "an account, a signing key or a webhook cannot be decrypted: guests may be unable \
                 to sign in at this node. Check that keys/deployment.key is the cluster's"
            );
            Error::Internal
        })
    }
}
