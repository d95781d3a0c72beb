//! Registration, changes of one's own account, and what admins and operators do to accounts.

use std::ops::Range;

use holdfast_api_types::account::{Password, Profile};
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;
use holdfast_engine::ids::UserId;

use crate::accounts::lockout::{Claim, Factor, Failures};
use crate::accounts::passwords::Hash;
use crate::accounts::sealed::Sealed;
use crate::accounts::sessions::SignedIn;
use crate::accounts::tally::Counted;
use crate::accounts::users::{Account, Address, Affiliation, User};
use crate::accounts::{AccountError, Identity, Network};
use crate::catalogue::check_version;
use crate::registry::Transaction;
use crate::{Done, Error, random};

impl Identity {
    /// Creates a guest's account, signs it in, and sends the mail that verifies its address.
    pub async fn register(
        &self,
        profile: &Profile,
        password: &Password,
        from: Network,
    ) -> Result<Done<SignedIn>, Error> {
        let password = self.hash_new("/password", password, from).await?;
        let done = self.app.transact(|transaction| {
            self.count(transaction, Counted::Registrations(from))?;
            let user = self.new_user(transaction, profile, password)?;
            self.begin_session(transaction, user, from, false)
        });
        let done = done.await?;
        // The account exists either way, and its user can ask for the mail again.
        let _ = self.mail_verification(&done.made.account).await;
        Ok(done)
    }

    /// Creates a guest for each number, and signs it in. It is for benchmarks, which cannot wait for
    /// a hash for each guest: all have one password, which nobody knows. No route leads here.
    pub async fn register_for_load(&self, numbers: Range<usize>) -> Result<Vec<SignedIn>, Error> {
        const PER_TRANSACTION: usize = 128;
        let from = Network(0);
        let password = Password::new(&random::bits().to_string());
        let password = self.hash(&password, from).await?;
        let mut all = Vec::with_capacity(numbers.len());
        for first in numbers.clone().step_by(PER_TRANSACTION) {
            let done = self.app.transact(|transaction| {
                let mut some = Vec::new();
                for number in (first..numbers.end).take(PER_TRANSACTION) {
                    let email = format!("guest-{number}@load.example");
                    let profile = Profile { email, name: None, language: Language::En };
                    let user = self.new_user(transaction, &profile, password)?;
                    some.push(self.begin_session(transaction, user, from, false)?);
                }
                Ok::<_, Error>(some)
            });
            all.extend(done.await?.made);
        }
        Ok(all)
    }

    /// Makes a verified account for an address, or takes over the one that it has as a reset does;
    /// for operators.
    pub async fn provide(
        &self,
        profile: &Profile,
        affiliation: Affiliation,
        password: &Password,
        from: Network,
    ) -> Result<Done<()>, Error> {
        affiliation.partner().map(|partner| self.app.organisation(partner)).transpose()?;
        let password = self.hash(password, from).await?;
        let provided = self.app.transact(|transaction| {
            let mut user = match User::at(transaction, self.address(&profile.email))? {
                Some(user) => user,
                None => self.new_user(transaction, profile, password)?,
            };
            transaction.by_caller(&Principal::operator())?;
            self.move_user(transaction, &mut user, affiliation)?;
            self.reset(transaction, user, password, from)
        });
        provided.await
    }

    /// Takes the address for a new guest, whom the caller stores.
    pub(crate) fn new_user(
        &self,
        transaction: &mut Transaction<'_>,
        profile: &Profile,
        password: Hash,
    ) -> Result<User, Error> {
        self.new_user_with_id(transaction, UserId(self.mint()), profile, password)
    }

    pub(super) fn new_user_with_id(
        &self,
        transaction: &mut Transaction<'_>,
        id: UserId,
        profile: &Profile,
        password: Hash,
    ) -> Result<User, Error> {
        let address = self.free_address(transaction, &profile.email)?;
        let user = User {
            id,
            version: 1,
            affiliation: Affiliation::Guest,
            is_verified: false,
            is_locked: false,
            created_ms: self.app.now_ms(),
            address,
            profile: Sealed::new(self.app.sealer(), id.0, profile),
            password,
            reset_salt: random::bits(),
            sessions: Vec::new(),
            networks: Vec::new(),
        };
        transaction.put(address, &Address(id));
        transaction.remove::<Failures>(address);
        transaction.by(user.acting(), user.id);
        transaction.note(user.note("registered"));
        Ok(user)
    }

    /// Changes name or language; if the caller names a `version`, it must match.
    pub async fn change_profile(
        &self,
        caller: &Principal,
        version: Option<u32>,
        change: impl Fn(Profile) -> Profile,
    ) -> Result<Done<Account>, Error> {
        let changed = self.change_user(caller, caller.own_id(), |transaction, user| {
            check_version(version, user.version)?;
            let before = self.opened(user.clone())?.profile;
            let profile = Profile { email: before.email.clone(), ..change(before) };
            user.profile = Sealed::new(self.app.sealer(), user.id.0, &profile);
            user.version = user.version.wrapping_add(1);
            transaction.note(user.note("profile_changed"));
            Ok(())
        });
        changed.await
    }

    /// Changes the password and ends all sessions but the caller's. A wrong `old` one is counted.
    pub async fn change_password(
        &self,
        caller: &Principal,
        old: &Password,
        new: &Password,
        from: Network,
    ) -> Result<Done<()>, Error> {
        let claim = Claim {
            address: self.user(caller.user)?.address,
            password: old,
            from,
            factor: Factor::SignedIn,
        };
        let new = self.hash_new("/new", new, from).await?;
        let changed = self.with_password(claim, |transaction, mut user| {
            user.password = new;
            // Once an hour only: a thief must not be able to end every token before it is used.
            if self.count(transaction, Counted::ResetsEnded(user.address)).is_ok() {
                self.end_resets(transaction, &mut user);
            }
            user.end_sessions(transaction, caller.session());
            transaction.note(user.note("password_changed"));
            user.put(transaction);
            Ok(())
        });
        changed.await
    }

    /// Locks an account and ends its sessions, invitations, holds and waitlist entries, or unlocks it
    /// and forgets its wrong passwords.
    pub async fn set_locked(
        &self,
        by: &Principal,
        id: UserId,
        is_locked: bool,
        key: Option<Idempotency>,
    ) -> Result<Done<Account>, Error> {
        if is_locked && by.own_id() == id {
            return Err(AccountError::OwnLock.into());
        }
        let applied = self.app.on_behalf_of(by).transact(key, |transaction| {
            let user = &mut User::get(transaction, id)?;
            user.is_locked = is_locked;
            if is_locked {
                user.end_sessions(transaction, None);
                for open in self.invitations_involving(transaction, user)? {
                    open.end(transaction, "withdrawn");
                }
            } else {
                transaction.remove::<Failures>(user.address);
            }
            transaction.note(user.note(if is_locked { "locked" } else { "unlocked" }));
            user.put(transaction);
            Ok::<_, Error>(())
        });
        let applied = applied.await?;
        let user = self.user(id)?;
        // A retry finishes this too, unless the account was unlocked meanwhile.
        if user.is_locked {
            self.app.withdraw_guest(id).await?;
        }
        Ok(applied.with(self.opened(User { is_locked, ..user })?))
    }

    /// Gives a user any role; for operators, who may leave an organisation without an owner.
    pub async fn set_role(
        &self,
        id: UserId,
        affiliation: Affiliation,
    ) -> Result<Done<Account>, Error> {
        affiliation.partner().map(|partner| self.app.organisation(partner)).transpose()?;
        let operator = Principal::operator();
        let set = |transaction: &mut Transaction<'_>, user: &mut User| {
            self.move_user(transaction, user, affiliation)
        };
        self.change_user(&operator, id, set).await
    }

    pub(crate) async fn change_user(
        &self,
        by: &Principal,
        id: UserId,
        change: impl Fn(&mut Transaction<'_>, &mut User) -> Result<(), Error>,
    ) -> Result<Done<Account>, Error> {
        let changed = self.app.transact(|transaction| {
            let mut user = User::get(transaction, id)?;
            transaction.by_caller(by)?;
            change(transaction, &mut user)?;
            user.put(transaction);
            self.opened(user)
        });
        changed.await
    }
}
