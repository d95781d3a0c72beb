//! Removes a person from accounts, teams and invitations, as part of an erasure's transaction.
//!
//! Who may erase whom is decided by [`crate::privacy`]. **Invariant:** no record that is left names
//! an erased user as a member, or holds the key of their profile.

use holdfast_api_types::assignment::Assignment;
use holdfast_api_types::organisation::{Invitee, Rank, Status};
use holdfast_engine::ids::{InvitationId, PartnerId, UserId};

use crate::Error;
use crate::accounts::enrolment::Enrolment;
use crate::accounts::lockout::Failures;
use crate::accounts::teams::{Invitation, Team};
use crate::accounts::totp::SecondFactor;
use crate::accounts::users::{Address, Admin, Affiliation, User};
use crate::accounts::{AccountError, Identity};
use crate::bookings::ownership::Ownership;
use crate::registry::Transaction;

impl Identity {
    /// The open invitations to an address, by its digest; oldest first. Reads all invitations.
    pub fn invitations_to(&self, address: u128) -> impl Iterator<Item = (Invitation, Invitee)> {
        let all = self.app.rows::<Invitation>(None);
        all.filter(move |(_, it)| it.address == address).filter_map(|(id, invitation)| {
            let invitee = invitation.invitee.open(self.app.sealer(), id.0).ok()?;
            Some((invitation, invitee))
        })
    }

    /// Ends these invitations, and those to and from the user in their organisation, even if their
    /// address is not verified: they could register it again.
    pub fn erase_invitations(
        &self,
        transaction: &mut Transaction<'_>,
        ids: &[InvitationId],
        user: Option<UserId>,
    ) -> Result<(), Error> {
        let user = user.map(|id| transaction.get::<User>(id)).transpose()?.flatten();
        let mut open = match user {
            Some(user) => self.invitations_involving(transaction, &user)?,
            None => Vec::new(),
        };
        open.retain(|it| !ids.contains(&it.id));
        for id in ids {
            open.extend(transaction.get::<Invitation>(*id)?);
        }
        for invitation in open {
            invitation.end(transaction, "withdrawn");
        }
        Ok(())
    }

    /// Refuses the only owner of an organisation, unless that still waits for approval.
    pub fn check_dispensable(
        &self,
        transaction: &mut Transaction<'_>,
        id: UserId,
    ) -> Result<(), Error> {
        let Affiliation::Member(partner, Rank::Owner) = User::get(transaction, id)?.affiliation
        else {
            return Ok(());
        };
        let members = Team::get(transaction, partner)?.members;
        let has_other = members.iter().any(|(other, rank)| *other != id && *rank == Rank::Owner);
        let is_pending = self.app.partner_status(partner) == Status::Pending;
        if has_other || is_pending { Ok(()) } else { Err(AccountError::LastOwner.into()) }
    }

    /// Removes the account, if it exists, with its sessions. Returns the organisation that it has
    /// left.
    pub fn erase_user(
        &self,
        transaction: &mut Transaction<'_>,
        id: UserId,
    ) -> Result<Option<PartnerId>, Error> {
        let Some(mut user) = transaction.get::<User>(id)? else { return Ok(None) };
        if let Some(partner) = user.affiliation.partner() {
            let mut team = Team::get(transaction, partner)?;
            team.members.remove(&id);
            self.put_team(transaction, partner, &team)?;
        }
        user.end_sessions(transaction, None);
        transaction.remove::<User>(id);
        transaction.remove::<Assignment>(id.0);
        transaction.remove::<SecondFactor>(id);
        transaction.remove::<Ownership>(id);
        transaction.remove::<Enrolment>(id);
        transaction.remove::<Admin>(id);
        transaction.remove::<Address>(user.address);
        transaction.remove::<Failures>(user.address);
        Ok(user.affiliation.partner())
    }
}
