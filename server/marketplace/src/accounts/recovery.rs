//! What takes a mail: a forgotten password, and the verification of an address.
//!
//! Their tokens carry their expiry and are not stored. **Invariant:** asking for a reset takes the
//! same steps and gets the same answer, whether or not the address has an account.

use holdfast_api_types::account::Password;
use holdfast_engine::ids::UserId;

use crate::accounts::limits::{INVITATION_MS, RESET_MS};
use crate::accounts::lockout::Failures;
use crate::accounts::mail::{Kind, Mail};
use crate::accounts::passwords::Hash;
use crate::accounts::secret::{Purpose, Secret};
use crate::accounts::tally::{Counted, Tally};
use crate::accounts::users::{Account, User};
use crate::accounts::{AccountError, Identity, Network};
use crate::registry::Transaction;
use crate::{Done, Error, random};

impl Identity {
    /// Sends a token to reset the password, if the address has an account and few such mails. If
    /// others have used up the count, those mails are valid until it starts again.
    pub async fn forgot_password(&self, email: &str, from: Network) -> Result<(), Error> {
        // Anybody can ask, so a log entry must cost as much as a sign-in does.
        self.hash(&Password::new(""), from).await?;
        let address = self.address(email);
        let counted = self.app.transact(|it| self.count(it, Counted::ResetMails(address)));
        match counted.await {
            Err(Error::Account(AccountError::TooOften { .. })) => return Ok(()),
            counted => counted?,
        };
        match self.user_at(address)? {
            Some(user) => {
                let until_ms = self.app.now_ms() + RESET_MS;
                let token =
                    Purpose::Reset.make(self.app.sealer(), user.id.0, until_ms.0, user.reset_salt);
                self.mail_to(&self.opened(user)?, Kind::Reset, &token).await;
            }
            None => self.outbox.rehearse().await,
        }
        Ok(())
    }

    /// Sets a new password, ends all sessions, and lifts the lock-out. All earlier tokens end.
    pub async fn reset_password(
        &self,
        token: &str,
        password: &Password,
        from: Network,
    ) -> Result<Done<()>, Error> {
        let secret = Purpose::Reset.read(token).ok_or(AccountError::MailToken)?;
        let password = self.hash(password, from).await?;
        let reset = self.app.transact(|transaction| {
            let user = self.addressee(transaction, &secret, |user| user.reset_salt)?;
            self.reset(transaction, user, password, from);
            Ok(())
        });
        reset.await
    }

    /// Stores the user as a reset leaves them.
    pub(crate) fn reset(
        &self,
        transaction: &mut Transaction<'_>,
        mut user: User,
        password: Hash,
        from: Network,
    ) {
        (user.password, user.is_verified, user.networks) = (password, true, vec![from]);
        self.end_resets(transaction, &mut user);
        user.end_sessions(transaction, None);
        user.put(transaction);
        transaction.remove::<Failures>(user.address);
        transaction.note(user.note("password_reset"));
    }

    /// Marks an address as verified. The token works once.
    pub async fn verify_email(&self, token: &str) -> Result<Done<()>, Error> {
        let secret = Purpose::Verification.read(token).ok_or(AccountError::MailToken)?;
        let verified = self.app.transact(|transaction| {
            let mut user = self.addressee(transaction, &secret, |user| user.address)?;
            if std::mem::replace(&mut user.is_verified, true) {
                return Err(AccountError::MailToken.into());
            }
            user.put(transaction);
            transaction.note(user.note("email_verified"));
            Ok(())
        });
        verified.await
    }

    /// Sends the mail that verifies the address again, unless it is verified.
    pub async fn resend_verification(&self, user: UserId) -> Result<(), Error> {
        let account = self.account(user)?;
        if !account.user.is_verified {
            let address = account.user.address;
            self.app.transact(|it| self.count(it, Counted::VerificationMails(address))).await?;
            self.mail_verification(&account).await;
        }
        Ok(())
    }

    /// Ends the user's tokens to reset the password, and lets them ask for new ones.
    pub(crate) fn end_resets(&self, transaction: &mut Transaction<'_>, user: &mut User) {
        user.reset_salt = random::bits();
        transaction.remove::<Tally>(self.tally_id(Counted::ResetMails(user.address)));
    }

    pub(crate) async fn mail_verification(&self, account: &Account) {
        let until_ms = self.app.now_ms() + INVITATION_MS;
        let token = Purpose::Verification.make(
            self.app.sealer(),
            account.user.id.0,
            until_ms.0,
            account.user.address,
        );
        self.mail_to(account, Kind::Verification, &token).await;
    }

    pub(crate) async fn mail_to(
        &self,
        Account { profile, .. }: &Account,
        kind: Kind<'_>,
        token: &str,
    ) {
        let to = profile.email.as_str();
        let language = profile.language;
        self.outbox.put(&Mail { id: self.mint(), to, language, kind, token }).await;
    }

    /// The user whom a token was mailed to, if it is still valid.
    fn addressee(
        &self,
        transaction: &mut Transaction<'_>,
        secret: &Secret<'_>,
        salt: fn(&User) -> u128,
    ) -> Result<User, Error> {
        let user = transaction.get::<User>(UserId(secret.id))?.filter(|user| {
            secret.is_genuine(self.app.sealer(), salt(user)) && self.app.now_ms().0 < secret.number
        });
        let user = user.ok_or(AccountError::MailToken)?;
        transaction.by(user.acting(), user.id);
        user.unless_locked()
    }
}
