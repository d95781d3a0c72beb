//! The verification of an account's address, and a change to another address.
//!
//! **Invariant:** a new address counts only once its mailed token is used, and the old one is then told.

use bincode::{Decode, Encode};
use holdfast_api_types::account::{EmailBody, Password, Profile};
use holdfast_api_types::error::account::check_room;
use holdfast_api_types::principal::Principal;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::UserId;

use crate::accounts::limits::INVITATION_MS;
use crate::accounts::lockout::{Claim, Factor};
use crate::accounts::mail::{Kind, Mail};
use crate::accounts::sealed::Sealed;
use crate::accounts::secret::{Purpose, Secret};
use crate::accounts::users::{Account, Address, User};
use crate::accounts::{AccountError, Identity, Network};
use crate::bookings::ownership::Ownership;
use crate::limits::ADDRESSES_MAX;
use crate::registry::{Row, Table, Transaction};
use crate::{Done, Error, random};

/// The address that a user has asked for.
#[derive(Encode, Decode)]
pub(super) struct AddressChange {
    email: Sealed,
    salt: u128,
    until_ms: LogTimeMs,
}

impl Row for AddressChange {
    type Id = UserId;
    const TABLE: Table = Table::AddressChanges;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.until_ms)
    }
}

/// Who uses a mailed token. The account's session or its password proves the address.
pub struct Verifier<'a> {
    pub caller: Option<&'a Principal>,
    pub password: Option<Password>,
    pub from: Network,
    /// Whether the token alone is refused even without `strict`.
    pub must_prove: bool,
}

impl Identity {
    /// Verifies the account's address, or moves it to its new one. The token works until the address is proved.
    pub async fn verify_email(&self, token: &str, by: Verifier<'_>) -> Result<Done<()>, Error> {
        let secret = Purpose::Verification.read(token).ok_or(AccountError::MailToken)?;
        let caller = by.caller.filter(|caller| caller.user.0 == secret.id);
        let has_credential = caller.is_some() || by.password.is_some();
        let user = self.app.row::<User>(UserId(secret.id))?.ok_or(AccountError::MailToken)?;
        let salts = self.app.row::<AddressChange>(user.id)?.map(|it| it.salt).into_iter();
        salts
            .chain([user.address])
            .find(|salt| secret.is_genuine(self.app.sealer(), *salt))
            .ok_or(AccountError::MailToken)?;
        if !has_credential && (by.must_prove || self.app.policy().is_strict) {
            return Err(AccountError::ProofRequired.into());
        }
        let done = if let Some(password) = &by.password {
            let claim =
                Claim { address: user.address, password, from: by.from, factor: Factor::SignedIn };
            self.with_password(claim, |transaction, _| self.verify(transaction, &secret, true))
                .await?
        } else {
            self.app
                .transact(|transaction| {
                    caller.map(|caller| transaction.by_caller(caller)).transpose()?;
                    self.verify(transaction, &secret, has_credential)
                })
                .await?
        };
        if let Some(before) = &done.made {
            // The change is made either way.
            let _ = self.mail_to(before, Kind::AddressChanged, "").await;
        }
        Ok(done.with(()))
    }

    /// Returns the account as it was, if its address has changed.
    fn verify(
        &self,
        transaction: &mut Transaction<'_>,
        secret: &Secret<'_>,
        has_credential: bool,
    ) -> Result<Option<Account>, Error> {
        let sealer = self.app.sealer();
        let change = transaction
            .get::<AddressChange>(UserId(secret.id))?
            .filter(|it| secret.is_genuine(sealer, it.salt));
        let mut user = self.addressee(transaction, secret, |user| {
            change.as_ref().map_or(user.address, |it| it.salt)
        })?;
        let mut ownership: Ownership = transaction.get(user.id)?.unwrap_or_default();
        let mut before = None;
        if let Some(change) = change {
            ownership.give_up(transaction, &self.addresses_of(&user), self.app.now_ms());
            let email = change.email.open(sealer, user.id.0)?;
            before = Some(self.move_to(transaction, &mut user, email)?);
        } else if ownership.is_proved() || (user.is_verified && !has_credential) {
            return Err(AccountError::MailToken.into());
        }
        ownership.verify(transaction, &self.addresses_of(&user), has_credential)?;
        transaction.put(user.id, &ownership);
        user.is_verified = true;
        user.put(transaction);
        transaction.note(user.note(if before.is_some() {
            "email_changed"
        } else {
            "email_verified"
        }));
        Ok(before)
    }

    pub(super) fn move_to(
        &self,
        transaction: &mut Transaction<'_>,
        user: &mut User,
        email: String,
    ) -> Result<Account, Error> {
        let before = self.opened(user.clone())?;
        self.end_resets(transaction, user);
        transaction.remove::<AddressChange>(user.id);
        transaction.remove::<Address>(user.address);
        user.address = self.free_address(transaction, &email)?;
        transaction.put(user.address, &Address(user.id));
        user.profile =
            Sealed::new(self.app.sealer(), user.id.0, &Profile { email, ..before.profile.clone() });
        user.version = user.version.wrapping_add(1);
        Ok(before)
    }

    /// For a request that has a mailed token and sets or shows the credential. The caller stores the user.
    pub(super) fn prove_address(
        &self,
        transaction: &mut Transaction<'_>,
        user: &mut User,
    ) -> Result<(), Error> {
        let mut ownership: Ownership = transaction.get(user.id)?.unwrap_or_default();
        ownership.verify(transaction, &self.addresses_of(user), true)?;
        transaction.put(user.id, &ownership);
        user.is_verified = true;
        Ok(())
    }

    /// The digest of an address that no account has in any spelling.
    pub(super) fn free_address(
        &self,
        transaction: &mut Transaction<'_>,
        email: &str,
    ) -> Result<u128, Error> {
        for spelling in self.app.sealer().guest_digests(email) {
            if transaction.get::<Address>(spelling)?.is_some() {
                return Err(AccountError::EmailTaken.into());
            }
        }
        Ok(self.address(email))
    }

    /// Mails a token to the new address. It replaces a request for another address.
    pub async fn change_email(
        &self,
        caller: &Principal,
        body: &EmailBody,
        from: Network,
    ) -> Result<Done<()>, Error> {
        let email = body.check()?;
        let Account { user, profile } = self.account(caller.user)?;
        check_room(self.app.ownership(user.id)?.addresses.len(), ADDRESSES_MAX)?;
        let repeated = self.asked_address(user.id)?.filter(|(asked, _)| *asked == email);
        let change = AddressChange {
            email: Sealed::new(self.app.sealer(), user.id.0, &email),
            salt: repeated.map_or_else(random::bits, |(_, salt)| salt),
            until_ms: self.app.now_ms() + INVITATION_MS,
        };
        let claim = Claim {
            address: user.address,
            password: &Password::new(&body.password),
            from,
            factor: Factor::Code(body.totp.as_deref()),
        };
        let asked = self.with_password(claim, |transaction, user| {
            self.free_address(transaction, &email)?;
            transaction.put(user.id, &change);
            transaction.by_caller(caller)
        });
        let done = asked.await?;
        self.mail_token(user.id, &Profile { email, ..profile }, change.salt).await?;
        Ok(done)
    }

    /// The new address that waits for its token, and that token's salt.
    fn asked_address(&self, user: UserId) -> Result<Option<(String, u128)>, Error> {
        let Some(change) = self.app.row::<AddressChange>(user)? else { return Ok(None) };
        Ok(Some((change.email.open(self.app.sealer(), user.0)?, change.salt)))
    }

    /// Mails a token again: to the new address if there is one, or else to one that is not proved.
    pub async fn resend_verification(&self, user: UserId) -> Result<(), Error> {
        let account = self.account(user)?;
        if let Some((email, salt)) = self.asked_address(user)? {
            self.mail_token(user, &Profile { email, ..account.profile }, salt).await
        } else if self.app.ownership(user)?.is_proved() {
            Ok(())
        } else {
            self.mail_verification(&account).await
        }
    }

    pub(super) async fn mail_verification(
        &self,
        Account { user, profile }: &Account,
    ) -> Result<(), Error> {
        self.mail_token(user.id, profile, user.address).await
    }

    async fn mail_token(&self, user: UserId, to: &Profile, salt: u128) -> Result<(), Error> {
        let token = &Purpose::Verification.make(
            self.app.sealer(),
            user.0,
            (self.app.now_ms() + INVITATION_MS).0,
            salt,
        );
        self.send(&Mail {
            id: self.mint(),
            to: &to.email,
            language: to.language,
            kind: Kind::Verification,
            token,
        })
        .await
    }
}
