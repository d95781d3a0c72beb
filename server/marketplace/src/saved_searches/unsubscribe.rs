//! Stopping the mails about a user's saved searches with the token that those mails carry.
//!
//! The token is the user's id, encrypted. It is not stored and never expires. **Invariant:** it can
//! do nothing else, and its holder learns nothing about the user.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use holdfast_api_types::error::account::AccountError;
use holdfast_api_types::saved_search::SavedSearchDraft;
use holdfast_engine::ids::UserId;

use super::{List, Watch};
use crate::accounts::sealed::Sealed;
use crate::seal::Sealer;
use crate::{App, Done, Error};

const PREFIX: &str = "hfn_";
const CONTEXT: &str = "unsubscribe from mails about prices";

/// A token for [`unsubscribe`]. It needs no escaping in a URL.
pub fn unsubscribe_token(sealer: &Sealer, user: UserId) -> String {
    let bytes = sealer.seal_for_browser(CONTEXT, &user.0.to_be_bytes());
    format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(bytes))
}

fn user_of(sealer: &Sealer, token: &str) -> Option<UserId> {
    let bytes = URL_SAFE_NO_PAD.decode(token.strip_prefix(PREFIX)?).ok()?;
    let plain = sealer.open_from_browser(CONTEXT, &bytes).ok()?;
    Some(UserId(u128::from_be_bytes(plain.as_slice().try_into().ok()?)))
}

/// Turns `notify` off in all saved searches of the token's user, and keeps them. It also
/// succeeds if there are none, or if the account is locked or gone.
pub async fn unsubscribe(app: &App, token: &str) -> Result<Done<()>, Error> {
    let sealer = app.sealer();
    let user = user_of(sealer, token).ok_or(AccountError::MailToken)?;
    let stopped = app.transact(|transaction| {
        let mut list: List = transaction.get(user)?.unwrap_or_default();
        let mut has_changed = false;
        for search in &mut list.0 {
            let Some(watch) = search.watch.take() else { continue };
            transaction.remove::<Watch>(watch);
            let draft: SavedSearchDraft = search.draft.open(sealer, search.id.0)?;
            search.draft =
                Sealed::new(sealer, search.id.0, &SavedSearchDraft { notify: false, ..draft });
            has_changed = true;
        }
        if has_changed {
            transaction.put(user, &list);
        }
        Ok(())
    });
    stopped.await
}
