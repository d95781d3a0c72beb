//! The admin whom `identity.first_admin` names: the account, and the mail with which they enter.
//!
//! **Invariant:** the setting makes at most one admin in the life of a deployment, and never of an
//! account that somebody else may have registered.

use std::sync::Arc;

use holdfast_api_types::account::{Password, Profile};
use holdfast_api_types::language::Language;
use holdfast_engine::Feature;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::UserId;
use tokio::time::sleep;

use crate::accounts::limits::{INVITATION_MS, UPKEEP_EVERY};
use crate::accounts::mail::Kind;
use crate::accounts::secret::Purpose;
use crate::accounts::users::{Affiliation, User};
use crate::accounts::{AccountError, Identity, Network};
use crate::jobs::Job;
use crate::registry::{Row, Table};
use crate::{Error, random};

/// The setting has been used. It has made this account, unless the address had one.
#[derive(Encode, Decode)]
struct FirstAdmin(Option<UserId>);

impl Row for FirstAdmin {
    type Id = ();
    const TABLE: Table = Table::FirstAdmin;
}

impl Identity {
    /// Mails the link once after each start, when this node leads, until it has been used.
    pub fn first_admin_job(self: Arc<Self>, email: String) -> Job {
        Job::on_every_node("first_admin", async move {
            while !self.app.has_row::<FirstAdmin>(()) || self.waiting_admin().is_some() {
                if self.app.node().leads() && self.app.reader().has(Feature::PaymentClaims) {
                    match self.invite_first_admin(&email).await {
                        Ok(()) | Err(Error::Account(AccountError::TooOften { .. })) => return,
                        Err(error) => tracing::debug!(?error, "the first admin is not invited yet"),
                    }
                }
                sleep(UPKEEP_EVERY).await;
            }
        })
    }

    fn waiting_admin(&self) -> Option<User> {
        let FirstAdmin(id) = self.app.row(()).ok()??;
        self.user(id?).ok().filter(|it| it.affiliation == Affiliation::Admin && !it.is_verified)
    }

    async fn invite_first_admin(&self, email: &str) -> Result<(), Error> {
        let unknown = self.hash(&Password::new(&random::bits().to_string()), Network(0)).await?;
        let profile = Profile { email: email.to_owned(), name: None, language: Language::En };
        let decided = self.app.transact(|transaction| {
            let first = transaction.get::<FirstAdmin>(())?;
            // Until the link is used, the operator can correct a mistyped address.
            let mistyped = self.waiting_admin().filter(|it| it.address != self.address(email));
            if first.is_some() && mistyped.is_none() {
                return Ok(false);
            }
            if let Some(user) = mistyped {
                let mut user = User::get(transaction, user.id)?;
                self.move_user(transaction, &mut user, Affiliation::Guest)?;
                user.reset_salt = random::bits();
                user.put(transaction);
            }
            if User::at(transaction, self.address(email))?.is_some() {
                transaction.put((), &FirstAdmin(None));
                return Ok(true);
            }
            let mut user = self.new_user(transaction, &profile, unknown)?;
            self.move_user(transaction, &mut user, Affiliation::Admin)?;
            user.put(transaction);
            transaction.put((), &FirstAdmin(Some(user.id)));
            Ok::<_, Error>(false)
        });
        if decided.await?.made {
            tracing::warn!(
                "identity.first_admin names an address that has an account, so it makes no admin. \
                 Guests are not affected. Use `holdfast admin user role`"
            );
        }
        let Some(user) = self.waiting_admin() else { return Ok(()) };
        let until_ms = self.app.now_ms() + INVITATION_MS;
        let token = Purpose::Reset.make(self.app.sealer(), user.id.0, until_ms.0, user.reset_salt);
        self.mail_to(&self.opened(user)?, Kind::FirstAdmin, &token).await?;
        tracing::info!("the first admin is mailed a link to set a password");
        Ok(())
    }
}
