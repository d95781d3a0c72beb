//! The lists of users, sessions, invitations and API keys that handlers and pages show.
//!
//! **Invariant:** a partner learns the names of people only while they belong to its organisation.

use holdfast_api_types::account::{SessionView, UserFilter};
use holdfast_api_types::api_key::ApiKeyView;
use holdfast_api_types::organisation::{InvitationView, MemberView};
use holdfast_api_types::page::{Page, Paging, cut, encode_cursor};
use holdfast_api_types::principal::Principal;
use holdfast_engine::ids::{PartnerId, UserId};

use crate::accounts::sessions::Session;
use crate::accounts::teams::Invitation;
use crate::accounts::users::Account;
use crate::accounts::view::{api_key_view, member_view, session_view};
use crate::{Error, Marketplace};

impl Marketplace {
    /// Oldest first. With a filter by role, a page can be short although more follow.
    pub fn list_users(&self, filter: &UserFilter, paging: &Paging) -> Result<Page<Account>, Error> {
        let (after, most) = paging.by_id()?;
        let (items, last) = self.accounts.accounts(filter, after, most)?;
        Ok(Page { items, next_cursor: last.map(|id| encode_cursor(&id.to_be_bytes())) })
    }

    /// The users of an organisation, oldest account first.
    pub fn list_members(
        &self,
        partner: PartnerId,
        paging: &Paging,
    ) -> Result<Page<MemberView>, Error> {
        let filter = UserFilter { partner: Some(partner), ..UserFilter::default() };
        Ok(self.list_users(&filter, paging)?.map(member_view))
    }

    /// The name or address of a user of the caller's organisation.
    pub fn colleague_name(&self, caller: &Principal, id: UserId) -> Option<String> {
        let Account { user, profile } = self.accounts.account(id).ok()?;
        (user.affiliation.partner()? == caller.org?).then(|| profile.name.unwrap_or(profile.email))
    }

    /// The caller's live sessions, each with its id.
    pub fn list_sessions(&self, caller: &Principal) -> Result<Vec<(u128, SessionView)>, Error> {
        let mut live = Vec::new();
        for id in self.accounts.user(caller.user)?.sessions {
            let session = self.app.row::<Session>(id.0)?;
            live.extend(session.map(|session| (id.0, session_view(&session, caller))));
        }
        Ok(live)
    }

    /// An organisation's open invitations, each with its id.
    pub fn list_invitations(
        &self,
        partner: PartnerId,
    ) -> Result<Vec<(u128, InvitationView)>, Error> {
        let mut open = Vec::new();
        for id in self.accounts.team(partner)?.invitations {
            if let Some(invitation) = self.app.row::<Invitation>(id.0)? {
                let invitee = invitation.invitee.open(self.app.sealer(), id.0)?;
                open.push((id.0, InvitationView::of(id, invitation.expires_ms, invitee)));
            }
        }
        Ok(open)
    }

    /// The keys of one organisation, or of all, oldest first.
    pub fn list_api_keys(
        &self,
        partner: Option<PartnerId>,
        paging: &Paging,
    ) -> Result<Page<ApiKeyView>, Error> {
        let (after, most) = paging.by_id()?;
        let keys = self.accounts.api_keys(partner, after, most + 1)?.into_iter();
        Ok(cut(most, keys.map(|key| (key.id.0.to_be_bytes(), api_key_view(key)))))
    }
}
