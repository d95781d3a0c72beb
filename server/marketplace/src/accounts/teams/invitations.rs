//! Invitations to an organisation.
//!
//! **Invariant:** an invitation works once, for its address alone, and only while the user who sent
//! it is an owner. It never replaces the password of an existing account.

use holdfast_api_types::account::{Password, Profile};
use holdfast_api_types::assignment::Assignment;
use holdfast_api_types::error::Thing;
use holdfast_api_types::error::account::check_room;
use holdfast_api_types::organisation::{InvitationDraft, InvitationView, Invitee, Rank, Status};
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{InvitationId, PartnerId, UserId};
use holdfast_engine::registry::{Note, Topic};

use super::{Team, partner_of};
use crate::accounts::limits::{INVITATION_MS, INVITATIONS_MAX};
use crate::accounts::lockout::{Claim, Factor};
use crate::accounts::mail::{Kind, Mail};
use crate::accounts::sealed::Sealed;
use crate::accounts::secret::Purpose;
use crate::accounts::sessions::SignedIn;
use crate::accounts::tally::Counted;
use crate::accounts::users::{Affiliation, User};
use crate::accounts::{AccountError, Identity, Network};
use crate::registry::{Row, Table, Transaction};
use crate::{Done, Error, random};

/// An open invitation.
#[derive(Clone, Encode, Decode)]
pub struct Invitation {
    pub id: InvitationId,
    pub expires_ms: LogTimeMs,
    pub partner: PartnerId,
    /// `None` if the sender had no account.
    pub(crate) by: Option<UserId>,
    /// The digest of the e-mail address.
    pub(crate) address: u128,
    pub(crate) invitee: Sealed,
    pub(crate) salt: u128,
}

/// How an invitation is accepted.
pub struct Acceptance<'a> {
    /// If this is the invited user, no password is needed.
    pub caller: Option<&'a Principal>,
    /// That of the existing account, or the one for a new account.
    pub password: Option<Password>,
    /// For a new account.
    pub name: Option<String>,
    pub from: Network,
}

impl Row for Invitation {
    type Id = InvitationId;
    const TABLE: Table = Table::Invitations;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.expires_ms)
    }
}

impl Invitation {
    pub(crate) fn end(&self, transaction: &mut Transaction<'_>, action: &str) {
        transaction.remove::<Self>(self.id);
        transaction.remove::<Assignment>(self.id.0);
        transaction.note(Note::new(Topic::Invitation, &self.id, action).of(self.partner));
    }
}

impl Identity {
    /// Mails an invitation, which replaces an earlier one for the same address. The answer does not
    /// tell whether the address has an account. A retry writes the same mail again, within the
    /// hourly limit.
    pub async fn invite(
        &self,
        caller: &Principal,
        draft: &InvitationDraft,
        key: Idempotency,
    ) -> Result<Done<InvitationView>, Error> {
        let partner = partner_of(caller)?;
        let invitee = &draft.invitee;
        let acting = self.app.on_behalf_of(caller);
        acting.make_known(partner).await?;
        let applied = acting.transact(Some(key), |it| self.add_invitation(it, caller, draft));
        let stored: Done<(InvitationId, LogTimeMs)> = applied.await?.answer()?;
        let (InvitationId(id), expires_ms) = stored.made;
        let done = stored.with(InvitationView::of(InvitationId(id), expires_ms, draft.clone()));
        if let Some(open) = self.app.row::<Invitation>(InvitationId(id))? {
            let token = &Purpose::Invitation.make(self.app.sealer(), id, 0, open.salt);
            let organisation = &self.app.organisation(partner)?.partner.name;
            let kind = match self.app.partner_status(partner) {
                Status::Approved => Kind::Invitation { organisation },
                _ => Kind::UnapprovedInvitation,
            };
            let language = invitee.language;
            // A refusal would tell the sender about the invitations of others.
            let _ = self.send(&Mail { id, to: &invitee.email, language, kind, token }).await;
        }
        Ok(done)
    }

    fn add_invitation(
        &self,
        transaction: &mut Transaction<'_>,
        caller: &Principal,
        draft: &InvitationDraft,
    ) -> Result<(), Error> {
        let partner = partner_of(caller)?;
        let invitee = &draft.invitee;
        let address = self.address(&invitee.email);
        let spellings = self.app.sealer().guest_digests(&invitee.email);
        let mut team = Team::get(transaction, partner)?;
        for id in std::mem::take(&mut team.invitations) {
            match transaction.get::<Invitation>(id)? {
                Some(open) if spellings.contains(&open.address) => {
                    open.end(transaction, "replaced");
                }
                Some(_) => team.invitations.push(id),
                None => transaction.remove::<Assignment>(id.0),
            }
        }
        check_room(team.invitations.len(), INVITATIONS_MAX)?;
        self.count(transaction, Counted::Invitations(partner, address))?;
        let id = InvitationId(self.mint());
        let expires_ms = self.app.now_ms() + INVITATION_MS;
        let invitation = Invitation {
            id,
            expires_ms,
            partner,
            by: caller.account(),
            address,
            invitee: Sealed::new(self.app.sealer(), id.0, invitee),
            salt: random::bits(),
        };
        team.invitations.push(id);
        transaction.put(partner, &team);
        self.assign(transaction, caller, id.0, draft.assignment.as_ref())?;
        transaction.put(id, &invitation);
        let after = Some(Affiliation::Member(partner, invitee.rank).name().to_owned());
        transaction.note(Note { after, ..Note::new(Topic::Invitation, &id, "sent").of(partner) });
        transaction.answer(&(id, expires_ms));
        Ok(())
    }

    /// The open invitations of a user's organisation that they have sent, or that are for them.
    pub(crate) fn invitations_involving(
        &self,
        transaction: &mut Transaction<'_>,
        user: &User,
    ) -> Result<Vec<Invitation>, Error> {
        let Some(partner) = user.affiliation.partner() else { return Ok(Vec::new()) };
        let addresses = self.addresses_of(user);
        let mut found = Vec::new();
        for id in Team::get(transaction, partner)?.invitations {
            let open = transaction.get::<Invitation>(id)?;
            found.extend(
                open.filter(|it| it.by == Some(user.id) || addresses.contains(&it.address)),
            );
        }
        Ok(found)
    }

    pub async fn withdraw(&self, caller: &Principal, id: InvitationId) -> Result<Done<()>, Error> {
        let withdrawn = self.app.transact(|transaction| {
            let own =
                transaction.get::<Invitation>(id)?.filter(|it| Some(it.partner) == caller.org);
            transaction.by_caller(caller)?;
            own.ok_or(Thing::Invitation)?.end(transaction, "withdrawn");
            Ok(())
        });
        withdrawn.await
    }

    /// Adds the invited user to the organisation, with a new account if the address has none, and
    /// signs them in.
    pub async fn accept(&self, token: &str, how: Acceptance<'_>) -> Result<Done<SignedIn>, Error> {
        let (open, Invitee { email, language, rank }) = self.open_invitation(token).await?;
        let Acceptance { caller, password, name, from } = how;
        let enter = |transaction: &mut Transaction<'_>, mut user: User| {
            caller.map(|caller| transaction.by_caller(caller)).transpose()?;
            self.take_invitation(transaction, &open, rank, &mut user)?;
            self.begin_session(transaction, user, from, false)
        };
        let address = self.address(&email);
        match (self.user_at(address)?, &password) {
            (Some(user), _) if caller.is_some_and(|caller| caller.user == user.id) => {
                self.app
                    .transact(|it| User::get(it, user.id).and_then(|user| enter(it, user)))
                    .await
            }
            (_, None) => Err(AccountError::PasswordRequired.into()),
            (Some(_), Some(password)) => {
                self.with_password(
                    Claim { address, password, from, factor: Factor::Code(None) },
                    enter,
                )
                .await
            }
            (None, Some(password)) => {
                let profile = Profile { email, name, language };
                let hash = self.hash_new("/password", password, from).await?;
                let entered = self.app.transact(|transaction| {
                    let user = self.new_user(transaction, &profile, hash)?;
                    enter(transaction, user)
                });
                entered.await
            }
        }
    }

    /// The same for a user of the external issuer, whose token has the new role from then on.
    pub async fn accept_as(
        &self,
        token: &str,
        caller: Option<&Principal>,
    ) -> Result<Done<()>, Error> {
        let (open, invitee) = self.open_invitation(token).await?;
        let accepted = self.app.transact(|transaction| {
            let invited = User::at(transaction, self.address(&invitee.email))?;
            let own = invited.filter(|user| caller.and_then(Principal::account) == Some(user.id));
            let mut user = own.ok_or(AccountError::NotInvited)?;
            self.take_invitation(transaction, &open, invitee.rank, &mut user)?;
            user.put(transaction);
            Ok(())
        });
        accepted.await
    }

    async fn open_invitation(&self, token: &str) -> Result<(Invitation, Invitee), Error> {
        let secret = Purpose::Invitation.read(token).ok_or(Thing::Invitation)?;
        self.app.catch_up().await?;
        let open = self.app.row::<Invitation>(InvitationId(secret.id))?;
        let open = open.filter(|it| secret.is_genuine(self.app.sealer(), it.salt));
        let open = open.ok_or(Thing::Invitation)?;
        let invitee = open.invitee.open(self.app.sealer(), secret.id)?;
        Ok((open, invitee))
    }

    /// The caller stores the user.
    fn take_invitation(
        &self,
        transaction: &mut Transaction<'_>,
        open: &Invitation,
        rank: Rank,
        user: &mut User,
    ) -> Result<(), Error> {
        transaction.get::<Invitation>(open.id)?.ok_or(Thing::Invitation)?;
        let sender = open.by.map(|id| transaction.get::<User>(id)).transpose()?;
        let sender = sender.map(|erased| erased.ok_or(Thing::Invitation)).transpose()?;
        let owner = Affiliation::Member(open.partner, Rank::Owner);
        if sender.is_some_and(|sender| sender.affiliation != owner || sender.is_locked) {
            return Err(Thing::Invitation.into());
        }
        transaction.by(user.acting(), user.id);
        open.end(transaction, "accepted");
        self.prove_address(transaction, user)?;
        self.join(transaction, user, Affiliation::Member(open.partner, rank))?;
        if rank.is_limited() {
            let assignment: Assignment = transaction.get(open.id.0)?.ok_or(Thing::Invitation)?;
            transaction.put(user.id.0, &assignment);
        }
        if user.is_locked { Err(AccountError::Disabled.into()) } else { Ok(()) }
    }
}
