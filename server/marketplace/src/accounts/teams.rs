//! The users of a partner organisation: founding one, joining it, and leaving it.
//!
//! Handlers check that the caller is an owner. **Invariant:** a user is in a team exactly if their
//! affiliation names that organisation; only `move_user` changes either. No invitation that is
//! older than a user's removal lets them back in.

mod invitations;

use std::collections::BTreeMap;

use holdfast_api_types::error::Thing;
use holdfast_api_types::error::account::check_room;
pub use holdfast_api_types::organisation::Invitee;
use holdfast_api_types::organisation::{Rank, Status};
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{ApiKeyId, InvitationId, PartnerId, UserId};

pub use self::invitations::{Acceptance, Invitation};
use crate::accounts::limits::{ABANDONED_AFTER_MS, MAILED_OWNERS_MAX, MEMBERS_MAX};
use crate::accounts::mail::Kind;
use crate::accounts::tally::Counted;
use crate::accounts::users::{Affiliation, User};
use crate::accounts::{AccountError, Identity, written_ms};
use crate::catalogue::partners::{self, Organisation};
use crate::registry::{Row, Table, Transaction};
use crate::{Done, Error};

/// Who can act for an organisation; stored by its id.
#[derive(Default, Encode, Decode)]
pub(crate) struct Team {
    pub members: BTreeMap<UserId, Rank>,
    /// All open ones, and perhaps some that have ended.
    pub invitations: Vec<InvitationId>,
    pub api_keys: Vec<ApiKeyId>,
}

impl Row for Team {
    type Id = PartnerId;
    const TABLE: Table = Table::Teams;
}

impl Team {
    pub fn get(transaction: &mut Transaction<'_>, partner: PartnerId) -> Result<Self, Error> {
        Ok(transaction.get(partner)?.unwrap_or_default())
    }
}

/// The organisation that a caller acts for.
pub(crate) fn partner_of(caller: &Principal) -> Result<PartnerId, Error> {
    Ok(caller.org.ok_or(Thing::Partner)?)
}

impl Identity {
    /// Gives a user another affiliation, and updates the teams. The caller stores the user.
    pub(crate) fn move_user(
        &self,
        transaction: &mut Transaction<'_>,
        user: &mut User,
        to: Affiliation,
    ) -> Result<(), Error> {
        if user.affiliation == to {
            return Ok(());
        }
        for open in self.invitations_involving(transaction, user)? {
            open.end(transaction, "withdrawn");
        }
        for partner in user.affiliation.partner().into_iter().chain(to.partner()) {
            let mut team = Team::get(transaction, partner)?;
            team.members.remove(&user.id);
            if let Some(rank) = to.rank().filter(|_| to.partner() == Some(partner)) {
                check_room(team.members.len(), MEMBERS_MAX)?;
                team.members.insert(user.id, rank);
            }
            self.put_team(transaction, partner, &team)?;
        }
        user.set_affiliation(transaction, to);
        Ok(())
    }

    /// An organisation with neither users nor hotels no longer waits for approval.
    pub(super) fn put_team(
        &self,
        transaction: &mut Transaction<'_>,
        partner: PartnerId,
        team: &Team,
    ) -> Result<(), Error> {
        transaction.put(partner, team);
        if team.members.is_empty() && self.app.reader().hotels_of(partner).is_empty() {
            partners::suspend_abandoned(transaction, partner)?;
        }
        Ok(())
    }

    /// One with hotels gives way only when it is old, because the queue also limits the hotels that strangers can add.
    fn is_abandoned(&self, partner: PartnerId) -> bool {
        let reader = self.app.reader();
        let hotels = reader.hotels_of(partner);
        let has_owner =
            self.mailed_owners(partner).any(|id| self.user(id).is_ok_and(|user| user.is_verified));
        if self.app.earliest_now_ms() < written_ms(partner.0) + ABANDONED_AFTER_MS {
            return !has_owner && hotels.is_empty();
        }
        !has_owner
            || hotels
                .iter()
                .filter_map(|ix| reader.hotel(*ix))
                .all(|it| it.status == HotelStatus::Draft)
    }

    /// The same for a user who must be a guest so far.
    fn join(
        &self,
        transaction: &mut Transaction<'_>,
        user: &mut User,
        to: Affiliation,
    ) -> Result<(), Error> {
        if user.affiliation != Affiliation::Guest {
            return Err(AccountError::NotAGuest.into());
        }
        self.move_user(transaction, user, to)
    }

    /// Creates an organisation that waits for approval, with the caller as its owner.
    pub async fn found(
        &self,
        caller: &Principal,
        name: &str,
        key: Idempotency,
    ) -> Result<Done<Organisation>, Error> {
        let applied = self.app.on_behalf_of(caller).transact(Some(key), |transaction| {
            let id = PartnerId(self.mint());
            let mut user = User::get(transaction, caller.user)?;
            self.join(transaction, &mut user, Affiliation::Member(id, Rank::Owner))?;
            user.put(transaction);
            if self.app.policy().is_strict {
                if !user.is_verified {
                    return Err(AccountError::NeedsVerification.into());
                }
                user.networks
                    .first()
                    .map(|from| self.count(transaction, Counted::Foundings(*from)))
                    .transpose()?;
            }
            partners::apply(transaction, id, name, || {
                self.app.pending_partners().find(|it| self.is_abandoned(*it))
            })?;
            transaction.answer(&id);
            Ok::<_, Error>(())
        });
        let done = applied.await?.answer()?;
        Ok(done.with(Organisation { status: Status::Pending, ..self.app.organisation(done.made)? }))
    }

    /// Makes a user of the caller's organisation a guest, and ends their sessions and invitations.
    pub async fn remove_member(&self, caller: &Principal, id: UserId) -> Result<Done<()>, Error> {
        let partner = partner_of(caller)?;
        let removed = self.change_user(caller, id, |transaction, user| {
            let mut others = Team::get(transaction, partner)?.members;
            let rank = others.remove(&id).ok_or(Thing::User)?;
            // A caller without an account has an owner's rights and keeps them.
            let is_last = rank == Rank::Owner && !others.values().any(|it| *it == Rank::Owner);
            // Somebody else may have founded a pending one in this user's name.
            let is_pending = self.app.partner_status(partner) == Status::Pending;
            if is_last && caller.account().is_some() && !is_pending {
                return Err(AccountError::LastOwner.into());
            }
            self.move_user(transaction, user, Affiliation::Guest)
        });
        Ok(removed.await?.with(()))
    }

    /// The owners who get an organisation's mails, by id. A record that cannot be read has been logged.
    pub fn mailed_owners(&self, partner: PartnerId) -> impl Iterator<Item = UserId> + use<> {
        let members = self.team(partner).unwrap_or_default().members;
        let owners = members.into_iter().filter(|(_, rank)| *rank == Rank::Owner);
        owners.map(|(id, _)| id).take(MAILED_OWNERS_MAX)
    }

    pub async fn tell_webhook_disabled(&self, partner: PartnerId, webhook: &str) {
        for account in self.mailed_owners(partner).filter_map(|id| self.account(id).ok()) {
            // The portal shows it too.
            let _ = self.mail_to(&account, Kind::WebhookDisabled, webhook).await;
        }
    }

    pub(crate) fn team(&self, partner: PartnerId) -> Result<Team, Error> {
        Ok(self.app.row(partner)?.unwrap_or_default())
    }
}
