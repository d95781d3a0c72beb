//! The accounts of the external issuer's people. The issuer says who somebody is, and the account
//! says what they may do (ADR 0089).
//!
//! **Invariant:** a role from the issuer's claims counts exactly while a token has those claims. The
//! account repeats it only so that its user is listed and mailed.

use std::sync::Arc;

use holdfast_api_types::account::Profile;
use holdfast_api_types::error::account::check_room;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::{Credential, Principal, Role};
use holdfast_engine::Feature;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::UserId;

use crate::Error;
use crate::accounts::Identity;
use crate::accounts::oidc::Person;
use crate::accounts::passwords::Hash;
use crate::accounts::users::{Affiliation, User};
use crate::bookings::ownership::Ownership;
use crate::limits::ADDRESSES_MAX;
use crate::registry::{Row, Table, Transaction};

/// What an account has last taken from a token. A role from elsewhere removes this, but becoming a
/// guest does not: a reader who still sees the former role must also see whose it was.
#[derive(Default, Encode, Decode)]
pub(super) struct Enrolment {
    pub has_role_of_claims: bool,
    /// The token's expiry. An older token changes nothing back.
    expires_s: u64,
}

impl Row for Enrolment {
    type Id = UserId;
    const TABLE: Table = Table::Enrolments;
}

/// The user has lost rights. No session ends for an issuer's user, so the version of this record tells
/// their requests that are under way.
#[derive(Encode, Decode)]
pub(super) struct Revocation;

impl Row for Revocation {
    type Id = UserId;
    const TABLE: Table = Table::Revocations;
}

fn claimed(person: &Person) -> Option<Affiliation> {
    match (person.principal.role, person.principal.org) {
        (Role::Admin, _) => Some(Affiliation::Admin),
        (Role::Partner, Some(org)) => Some(Affiliation::Member(org, Rank::Owner)),
        _ => None,
    }
}

impl Identity {
    /// As whom a person acts, by this node's state. Refuses a locked account.
    pub fn principal_of(&self, person: &Person) -> Result<Arc<Principal>, Error> {
        let as_of = self.app.reader().applied_index();
        let user = self.app.row::<User>(person.account)?.map(User::unless_locked).transpose()?;
        let Some(user) = user.filter(|_| person.principal.role != Role::Agent) else {
            return Ok(Arc::clone(&person.principal));
        };
        let credential = |is_owner| Credential::Issuer { account: user.id, is_owner, as_of };
        let by_claims = Principal::clone(&person.principal);
        if by_claims.role != Role::Guest || self.enrolment(user.id)?.has_role_of_claims {
            return Ok(Arc::new(Principal { credential: credential(true), ..by_claims }));
        }
        Ok(Arc::new(Principal {
            role: user.affiliation.role(),
            org: user.affiliation.partner(),
            assignment: self.limit_of(&user),
            credential: credential(user.affiliation.rank() == Some(Rank::Owner)),
            ..by_claims
        }))
    }

    pub(super) fn enrolment(&self, id: UserId) -> Result<Enrolment, Error> {
        Ok(self.app.row(id)?.unwrap_or_default())
    }

    /// Gives a person with a verified address an account, or brings theirs up to date. Fails with
    /// [`super::AccountError::EmailTaken`] if another account has the address.
    pub async fn enrol(&self, person: &Person) -> Result<(), Error> {
        if !self.is_outdated(person)? {
            return Ok(());
        }
        self.app.transact(|transaction| self.write_account(transaction, person)).await.map(drop)
    }

    fn is_outdated(&self, person: &Person) -> Result<bool, Error> {
        if person.principal.role == Role::Agent || !self.app.reader().has(Feature::IssuerAccounts) {
            return Ok(false);
        }
        let Some(user) = self.app.row::<User>(person.account)? else {
            return Ok(person.profile.is_some());
        };
        let last = self.enrolment(user.id)?;
        let has_other_role = claimed(person)
            != Some(user.affiliation)
                .filter(|it| last.has_role_of_claims && *it != Affiliation::Guest);
        let has_news = has_other_role || self.new_address(person, &user).is_some();
        Ok(has_news && !user.is_locked && last.expires_s <= person.principal.expires_s)
    }

    fn new_address<'a>(&self, person: &'a Person, user: &User) -> Option<&'a Profile> {
        let is_known =
            |it: &&Profile| self.app.sealer().guest_digests(&it.email).contains(&user.address);
        person.profile.as_ref().filter(|it| !is_known(it))
    }

    fn write_account(
        &self,
        transaction: &mut Transaction<'_>,
        person: &Person,
    ) -> Result<(), Error> {
        let mut user = match (transaction.get::<User>(person.account)?, &person.profile) {
            (Some(user), _) => user,
            (None, Some(profile)) => {
                self.new_user_with_id(transaction, person.account, profile, Hash::DECOY)?
            }
            (None, None) => return Ok(()),
        };
        transaction.by(user.acting(), user.id);
        let mut ownership: Ownership = transaction.get(user.id)?.unwrap_or_default();
        if let Some(profile) = self.new_address(person, &user) {
            check_room(ownership.addresses.len(), ADDRESSES_MAX)?;
            ownership.give_up(transaction, &self.addresses_of(&user), self.app.now_ms());
            self.move_to(transaction, &mut user, profile.email.clone())?;
            transaction.note(user.note("email_changed"));
        }
        ownership.verify(transaction, &self.addresses_of(&user), true)?;
        transaction.put(user.id, &ownership);
        user.is_verified = true;
        let last: Enrolment = transaction.get(user.id)?.unwrap_or_default();
        if let Some(role) =
            claimed(person).or(last.has_role_of_claims.then_some(Affiliation::Guest))
        {
            self.move_user(transaction, &mut user, role)?;
        }
        let expires_s = person.principal.expires_s;
        transaction.put(
            user.id,
            &Enrolment {
                has_role_of_claims: last.has_role_of_claims || claimed(person).is_some(),
                expires_s,
            },
        );
        user.put(transaction);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::codec::{decode, encode};

    use super::*;

    #[test]
    fn stored_enrolments_stay_readable() {
        let stored: Enrolment = decode(&encode(&(true, 7u64))).unwrap();
        assert_eq!((stored.has_role_of_claims, stored.expires_s), (true, 7));
    }
}
