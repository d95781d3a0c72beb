//! From a bearer token to a principal.
//!
//! **Invariant:** expiry and revocation are checked for every request; only signatures are cached.

use std::sync::Arc;

use holdfast_app::principal::{Credential, Principal};

use crate::Identity;
use crate::api_keys::ApiKey;
use crate::keys::Refused;
use crate::limits::REVOCATION_DELAY_MAX;
use crate::secret::Purpose;
use crate::sessions::Session;

impl Identity {
    /// The principal of one of our tokens or API keys, by this node's state.
    pub fn authenticate(&self, token: &str) -> Result<Arc<Principal>, Refused> {
        if token.starts_with(Purpose::ApiKey.prefix()) {
            return self.verify_api_key(token).map(Arc::new);
        }
        let principal = self.keys().verify(token)?;
        self.check_standing(&principal).map(|()| principal)
    }

    /// Refuses a principal whose session or API key has ended since it was authenticated.
    pub fn check_standing(&self, principal: &Principal) -> Result<(), Refused> {
        let stands = match principal.credential {
            Credential::Token => true,
            Credential::Session { id, .. } => self.app.has_row::<Session>(id.0),
            Credential::ApiKey(_) if principal.expires_s <= self.app.now_ms().0 / 1_000 => {
                return Err(Refused::Expired);
            }
            Credential::ApiKey(_) => self.app.has_row::<ApiKey>(principal.user.0),
        };
        if stands { Ok(()) } else { Err(Refused::Revoked) }
    }

    /// Whether this node may have missed a revocation for longer than is promised. Then it must
    /// [`Self::catch_up`] before it accepts this principal.
    pub fn is_behind_for(&self, principal: &Principal) -> bool {
        let node = self.app.node();
        principal.credential != Credential::Token
            && node.in_cluster()
            && node.freshness().age().is_none_or(|age| age > REVOCATION_DELAY_MAX)
    }
}
