//! The lists of users, sessions, invitations and API keys that handlers and pages show.
//!
//! **Invariant:** a partner learns the names of people only while they belong to its organisation.

use holdfast_api_types::account::{SessionView, UserFilter};
use holdfast_api_types::api_key::ApiKeyView;
use holdfast_api_types::error::Thing;
use holdfast_api_types::organisation::{InvitationDraft, InvitationView, MemberView};
use holdfast_api_types::page::{Page, Paging, cut, encode_cursor};
use holdfast_api_types::principal::Principal;
use holdfast_engine::ids::{PartnerId, UserId};

use crate::accounts::sessions::Session;
use crate::accounts::teams::Invitation;
use crate::accounts::users::Account;
use crate::accounts::view::session_view;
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
        Ok(self.list_users(&filter, paging)?.map(|it| self.accounts.member_view(it)))
    }

    /// A user of the caller's organisation.
    pub fn member(&self, caller: &Principal, id: UserId) -> Result<MemberView, Error> {
        let account = self.accounts.account(id)?;
        let is_colleague = caller.org.is_some() && account.user.affiliation.partner() == caller.org;
        Ok(is_colleague.then(|| self.accounts.member_view(account)).ok_or(Thing::User)?)
    }

    /// The name or address of such a user.
    pub fn colleague_name(&self, caller: &Principal, id: UserId) -> Option<String> {
        self.member(caller, id).ok().map(|it| it.name.unwrap_or(it.email))
    }

    /// The caller's live sessions, each with its id.
    pub fn list_sessions(&self, caller: &Principal) -> Result<Vec<(u128, SessionView)>, Error> {
        let mut live = Vec::new();
        for id in self.accounts.user(caller.own_id())?.sessions {
            let session = self.app.row::<Session>(id)?;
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
            if let Some(invitation) = self.app.row::<Invitation>(id)? {
                let invitee = invitation.invitee.open(self.app.sealer(), id.0)?;
                let draft =
                    InvitationDraft { invitee, assignment: self.accounts.assignment(id.0)? };
                open.push((id.0, InvitationView::of(id, invitation.expires_ms, draft)));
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
        Ok(cut(most, keys.map(|key| (key.id.0.to_be_bytes(), self.accounts.api_key_view(key)))))
    }
}
