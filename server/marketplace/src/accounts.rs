//! Who is asking: accounts, sessions, teams of organisations, API keys, and the keys that sign
//! tokens.
//!
//! All of it is in the replicated registry, so every node knows it. [`oidc`] reads the tokens of
//! an external issuer.
//!
//! **Invariant:** no password, token or API key is stored, except in a mail that waits to be sent.
//! That, addresses and names are stored only encrypted.

mod agent_keys;
pub mod api_keys;
mod assignments;
mod authenticate;
mod enrolment;
mod erasure;
mod first_admin;
pub mod limits;
mod lists;
mod lockout;
mod mail;
pub mod oidc;
mod outbox;
mod passwords;
pub mod private_file;
mod recovery;
mod registration;
pub mod rotation;
pub mod sealed;
mod secret;
pub mod sessions;
pub(crate) mod tally;
pub mod teams;
mod totp;
pub mod users;
mod verification;
pub mod view;
mod visitors;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

pub use holdfast_api_types::account::Password;
pub use holdfast_api_types::error::Error;
pub use holdfast_api_types::error::account::AccountError;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::ApiKeyId;
use parking_lot::Mutex;

use self::keys::Keys;
use self::limits::{OUTBOX_PRUNE_EVERY, UPKEEP_EVERY};
pub use self::lockout::Network;
pub use self::mail::{Written, written_ms};
use self::outbox::Outbox;
use self::passwords::Hasher;
pub use self::sealed::Sealed;
pub use self::secret::Purpose;
pub use self::verification::Verifier;
pub use crate::tokens::{cache, jwt, keys};
use crate::{App, clock};

/// The embedded identity on one node. Each module adds its use cases.
pub struct Identity {
    pub(crate) app: App,
    keys: Keys,
    hasher: Hasher,
    outbox: Outbox,
    data_dir: PathBuf,
    /// The id of the signing key that was last published in the data directory.
    published: tokio::sync::Mutex<String>,
    /// Uses of API keys that are not in the registry yet.
    uses: Mutex<BTreeMap<ApiKeyId, LogTimeMs>>,
}

impl Identity {
    /// `keys` has the deployment's first signing key.
    pub fn new(app: App, keys: Keys, data_dir: &Path) -> Self {
        Self {
            app,
            keys,
            hasher: Hasher::new(),
            outbox: Outbox::new(data_dir.join("outbox")),
            data_dir: data_dir.to_owned(),
            published: tokio::sync::Mutex::default(),
            uses: Mutex::default(),
        }
    }

    /// With `[mail]`, mails go to the queue that the leader sends, instead of staying as files.
    #[must_use]
    pub fn with_mail(mut self, settings: Option<&crate::mail::Settings>) -> Self {
        self.outbox.queue = settings.filter(|mail| !mail.is_demo).map(|_| self.app.clone());
        self.outbox.site = settings.and_then(|mail| mail.site.clone());
        self
    }

    /// Until the node stops: stores the uses of API keys, publishes the signing key for the command
    /// line, and deletes old mail.
    pub async fn keep_up(&self) {
        let mut prune_at = clock::timer();
        loop {
            self.publish_signing_key().await;
            self.store_uses().await;
            if clock::timer() >= prune_at {
                self.outbox.prune().await;
                prune_at += OUTBOX_PRUNE_EVERY;
            }
            tokio::time::sleep(UPKEEP_EVERY).await;
        }
    }

    /// A new id. Accounts belong to the first Raft group.
    pub fn mint(&self) -> u128 {
        self.app.mint(0)
    }
}

#[cfg(test)]
mod layouts;
