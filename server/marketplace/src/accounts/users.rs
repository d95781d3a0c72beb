//! Users: what is stored of them, and how they are found.
//!
//! **Invariant:** an e-mail address has at most one user, however it is spelled. Only a released
//! build may have given two spellings a user each, and each is then found by its own.

use holdfast_api_types::account::{Profile, UserFilter};
use holdfast_api_types::assignment::Assignment;
use holdfast_api_types::error::Thing;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::Role;
use holdfast_engine::Principal;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{PartnerId, SessionId, UserId};
use holdfast_engine::registry::{Note, Topic};

use crate::Error;
use crate::accounts::enrolment::Enrolment;
use crate::accounts::limits::{MAILED_OWNERS_MAX, NETWORKS_KEPT, USERS_SCANNED_MAX};
use crate::accounts::passwords::Hash;
use crate::accounts::sealed::Sealed;
use crate::accounts::{AccountError, Identity, Network};
use crate::registry::{Row, Table, Transaction, ids_of};

/// A user's role, with its organisation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Affiliation {
    Guest,
    Member(PartnerId, Rank),
    Admin,
}

/// A user as stored.
#[derive(Clone, Encode, Decode)]
pub struct User {
    pub id: UserId,
    /// Increases with every change of the profile.
    pub version: u32,
    pub affiliation: Affiliation,
    /// Whether the user has shown that they read the address's mail.
    pub is_verified: bool,
    /// By an admin or an operator.
    pub is_locked: bool,
    pub created_ms: LogTimeMs,
    /// The digest of the e-mail address.
    pub address: u128,
    pub(crate) profile: Sealed,
    pub(crate) password: Hash,
    /// Of the tokens to reset the password.
    pub(crate) reset_salt: u128,
    /// All live sessions, and perhaps some that have ended.
    pub(crate) sessions: Vec<SessionId>,
    /// Where the user has signed in from, newest first.
    pub(crate) networks: Vec<Network>,
}

/// A user with decrypted personal data.
#[derive(Clone)]
pub struct Account {
    pub user: User,
    pub profile: Profile,
}

/// The user of an e-mail address; stored by its digest.
#[derive(Encode, Decode)]
pub(crate) struct Address(pub UserId);

/// Stored by the id of each admin, so that they are found among all users.
#[derive(Encode, Decode)]
pub(crate) struct Admin;

impl Row for Admin {
    type Id = UserId;
    const TABLE: Table = Table::Admins;
}

impl Row for User {
    type Id = UserId;
    const TABLE: Table = Table::Users;
}

impl Row for Address {
    type Id = u128;
    const TABLE: Table = Table::Addresses;
}

impl Affiliation {
    pub const fn role(self) -> Role {
        match self {
            Self::Guest => Role::Guest,
            Self::Member(..) => Role::Partner,
            Self::Admin => Role::Admin,
        }
    }

    pub const fn partner(self) -> Option<PartnerId> {
        if let Self::Member(partner, _) = self { Some(partner) } else { None }
    }

    pub const fn rank(self) -> Option<Rank> {
        if let Self::Member(_, rank) = self { Some(rank) } else { None }
    }

    pub(crate) fn name(self) -> &'static str {
        match self.rank() {
            Some(Rank::Owner) => "owner",
            Some(Rank::Staff) => "staff",
            Some(Rank::FrontDesk) => "front_desk",
            Some(Rank::Viewer) => "viewer",
            None => self.role().name(),
        }
    }
}

impl User {
    /// The encrypted profile, without its key.
    pub fn sealed_profile(&self) -> &[u8] {
        self.profile.ciphertext()
    }

    pub(crate) fn get(transaction: &mut Transaction<'_>, id: UserId) -> Result<Self, Error> {
        Ok(transaction.get(id)?.ok_or(Thing::User)?)
    }

    /// By the digest of the e-mail address.
    pub(crate) fn at(
        transaction: &mut Transaction<'_>,
        address: u128,
    ) -> Result<Option<Self>, Error> {
        transaction.get(address)?.map(|Address(id)| Self::get(transaction, id)).transpose()
    }

    pub(crate) fn put(&self, transaction: &mut Transaction<'_>) {
        transaction.put(self.id, self);
        if self.affiliation == Affiliation::Admin {
            transaction.put(self.id, &Admin);
        }
    }

    pub(crate) fn unless_locked(self) -> Result<Self, Error> {
        if self.is_locked { Err(AccountError::Disabled.into()) } else { Ok(self) }
    }

    pub(crate) const fn acting(&self) -> Principal {
        match self.affiliation {
            Affiliation::Guest => Principal::Guest(self.id.0),
            Affiliation::Member(partner, _) => Principal::Partner(partner.0),
            Affiliation::Admin => Principal::Admin(self.id.0),
        }
    }

    pub(crate) fn note(&self, action: &str) -> Note {
        Note::new(Topic::User, &self.id, action)
    }

    /// Tokens state their role, so a user who loses rights is signed out everywhere.
    pub(crate) fn set_affiliation(
        &mut self,
        transaction: &mut Transaction<'_>,
        affiliation: Affiliation,
    ) {
        let before = std::mem::replace(&mut self.affiliation, affiliation);
        // A node that lags must not know the session of a clerk without the limit.
        if before != Affiliation::Guest || affiliation.rank().is_some_and(Rank::is_limited) {
            self.end_sessions(transaction, None);
            transaction.remove::<Assignment>(self.id.0);
        }
        if affiliation != Affiliation::Guest {
            transaction.remove::<Enrolment>(self.id);
        }
        transaction.remove::<Admin>(self.id);
        let note = self.note("role_changed").changed(before.name(), affiliation.name());
        transaction.note(Note { partner: affiliation.partner().or(before.partner()), ..note });
    }

    pub(crate) fn remember(&mut self, network: Network) {
        self.networks.retain(|known| *known != network);
        self.networks.insert(0, network);
        self.networks.truncate(NETWORKS_KEPT);
    }
}

impl Identity {
    pub fn account(&self, id: UserId) -> Result<Account, Error> {
        self.opened(self.user(id)?)
    }

    /// Up to `limit` users after an id, oldest first, and the id after which more may follow.
    pub fn accounts(
        &self,
        filter: &UserFilter,
        after: Option<u128>,
        limit: usize,
    ) -> Result<(Vec<Account>, Option<u128>), Error> {
        let candidates: Box<dyn Iterator<Item = User>> = match (&filter.email, filter.partner) {
            (Some(email), _) => Box::new(self.user_at(self.address(email))?.into_iter()),
            (None, Some(partner)) => Box::new(
                self.team(partner)?.members.into_keys().filter_map(|id| self.user(id).ok()),
            ),
            (None, None) => {
                Box::new(self.app.rows::<User>(after.map(UserId)).map(|(_, user)| user))
            }
        };
        let mut found = Vec::new();
        let mut last = None;
        for (seen, user) in candidates.filter(|user| Some(user.id.0) > after).enumerate() {
            if found.len() == limit || seen == USERS_SCANNED_MAX {
                return Ok((found, last));
            }
            last = Some(user.id.0);
            if filter.role.is_none_or(|role| role == user.affiliation.role())
                && filter.partner.is_none_or(|partner| Some(partner) == user.affiliation.partner())
            {
                found.push(self.opened(user)?);
            }
        }
        Ok((found, None))
    }

    /// The admins who get the marketplace's mails. One from an earlier release counts from their next sign-in.
    pub fn mailed_admins(&self) -> impl Iterator<Item = UserId> {
        let is_admin = |user: User| user.affiliation == Affiliation::Admin && !user.is_locked;
        let all = ids_of::<Admin>(self.app.reader(), None);
        all.filter(move |id| self.user(*id).is_ok_and(is_admin)).take(MAILED_OWNERS_MAX)
    }

    /// The digest under which an address has its account, or would get one.
    pub fn address(&self, email: &str) -> u128 {
        let sealer = self.app.sealer();
        let mut digests = sealer.guest_digests(email).into_iter();
        let taken = digests.find(|digest| self.app.has_row::<Address>(*digest));
        taken.unwrap_or_else(|| sealer.guest_digest(email))
    }

    /// The digests of all spellings of a user's address. A profile that cannot be read must not
    /// prevent a removal or an erasure, so it gives the account's own digest.
    pub fn addresses_of(&self, user: &User) -> Vec<u128> {
        match self.opened(user.clone()) {
            Ok(account) => self.app.sealer().guest_digests(&account.profile.email),
            Err(_) => vec![user.address],
        }
    }

    pub fn user(&self, id: UserId) -> Result<User, Error> {
        Ok(self.app.row(id)?.ok_or(Thing::User)?)
    }

    /// By the digest of the e-mail address.
    pub fn user_at(&self, address: u128) -> Result<Option<User>, Error> {
        let Some(Address(id)) = self.app.row(address)? else { return Ok(None) };
        self.app.row(id)
    }

    pub(crate) fn opened(&self, user: User) -> Result<Account, Error> {
        Ok(Account { profile: user.profile.open(self.app.sealer(), user.id.0)?, user })
    }
}
