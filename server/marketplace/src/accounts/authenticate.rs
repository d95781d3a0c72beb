//! From a bearer token to a principal.
//!
//! **Invariant:** expiry and revocation are checked for every request; only signatures are cached.

use std::sync::Arc;

use holdfast_api_types::error::account::TokenRefusal;
use holdfast_api_types::principal::{Credential, Principal};

use crate::accounts::Identity;
use crate::accounts::limits::REVOCATION_DELAY_MAX;
use crate::accounts::secret::Purpose;
use crate::accounts::sessions::Session;

impl Identity {
    /// The principal of one of our tokens or API keys, by this node's state.
    // Inlined, like the lookup of the keys: every request comes here, and this crate is not
    // optimised in the demo's build, but the crate of its caller is.
    #[inline]
    pub fn authenticate(&self, token: &str) -> Result<Arc<Principal>, TokenRefusal> {
        if token.starts_with(Purpose::ApiKey.prefix()) {
            return self.verify_api_key(token).map(Arc::new);
        }
        let principal = self.keys().verify(token)?;
        let has_ended = principal.session().is_some_and(|id| !self.app.has_row::<Session>(id.0));
        if has_ended { Err(TokenRefusal::Revoked) } else { Ok(principal) }
    }

    /// Whether this node may have missed a revocation for longer than is promised. Then it must
    /// [`crate::App::catch_up`] before it accepts this principal.
    #[inline]
    pub fn is_behind_for(&self, principal: &Principal) -> bool {
        let node = self.app.node();
        principal.credential != Credential::Token
            && node.in_cluster()
            && node.freshness().age().is_none_or(|age| age > REVOCATION_DELAY_MAX)
    }
}
