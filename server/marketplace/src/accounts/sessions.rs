//! Sessions: sign in, refresh, sign out.
//!
//! A session is a family of refresh tokens, numbered from 0. **Invariant:** each works once, on all
//! nodes together; an earlier one ends the session, because two parties must have had it (RFC 9700,
//! 4.14.2).

use holdfast_api_types::account::Password;
use holdfast_api_types::error::Thing;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::{Credential, Principal};
use holdfast_engine::Feature;
use holdfast_engine::ids::SessionId;

use crate::accounts::enrolment::Revocation;
use crate::accounts::limits::SESSIONS_PER_USER_MAX;
use crate::accounts::lockout::{Claim, Factor};
use crate::accounts::secret::{Purpose, Secret};
use crate::accounts::tally::Counted;
use crate::accounts::users::{Account, Affiliation, User};
use crate::accounts::verification::AddressChange;
use crate::accounts::{AccountError, Identity, Network};
use crate::registry::Transaction;
use crate::tokens::session::token_digest;
use crate::{Done, Error, grants, random};

pub use crate::tokens::session::Session;

/// New tokens of a session.
pub struct SignedIn {
    pub access_token: String,
    pub refresh_token: String,
    /// For a browser, instead of the two tokens: [`Identity::resume`] takes it, and nothing else does.
    pub cookie: String,
    /// With the role of the tokens.
    pub account: Account,
}

impl User {
    /// What the user has begun ends with them, unless the user keeps one.
    pub(crate) fn end_sessions(
        &mut self,
        transaction: &mut Transaction<'_>,
        but: Option<SessionId>,
    ) {
        transaction.remove::<AddressChange>(self.id);
        if but.is_none() {
            grants::withdraw(transaction, self.id.0);
            transaction.put(self.id, &Revocation);
        }
        for id in self.sessions.extract_if(.., |id| Some(*id) != but) {
            transaction.remove::<Session>(id);
        }
    }
}

impl Identity {
    /// With `as_guest`, a partner's user or an admin gets a guest's tokens, for their own stays.
    pub async fn sign_in(
        &self,
        email: &str,
        password: &Password,
        totp: Option<&str>,
        from: Network,
        as_guest: bool,
    ) -> Result<Done<SignedIn>, Error> {
        let claim =
            Claim { address: self.address(email), password, from, factor: Factor::Code(totp) };
        self.with_password(claim, |transaction, user| {
            self.begin_session(transaction, user, from, as_guest)
        })
        .await
    }

    /// Exchanges a refresh token for new tokens, with the role that the user has now.
    pub async fn refresh(&self, token: &str) -> Result<Done<SignedIn>, Error> {
        let secret = Purpose::Refresh.read(token).ok_or(AccountError::SessionEnded)?;
        self.app.catch_up().await?;
        let done = self.app.transact(|transaction| {
            let (mut session, user) = self.session_of(transaction, &secret)?;
            if secret.number != session.generation {
                session.end(transaction, "revoked_for_reuse");
                return Ok(None);
            }
            self.count(transaction, Counted::Refreshes(session.id))?;
            session.generation += 1;
            session.refreshed_ms = self.app.now_ms();

            transaction.note(session.note("refreshed"));
            self.store_with_tokens(transaction, user, session).map(Some)
        });
        let mut done = done.await?;
        let made = done.made.take().ok_or(AccountError::RefreshReused)?;
        Ok(done.with(made))
    }

    /// Who has this cookie, with the role that they have now, by this node's state. It is not
    /// used up, so a browser can send it with many requests at once. `None` if it does not work.
    pub fn resume(&self, cookie: &str) -> Result<Option<(Principal, Account)>, Error> {
        let Some(secret) = Purpose::Cookie.read(cookie) else { return Ok(None) };
        let session = self.app.row::<Session>(SessionId(secret.id))?.filter(|it| {
            secret.is_genuine(self.app.sealer(), it.salt) && secret.number == it.generation
        });
        let Some(session) = session else { return Ok(None) };
        let Some(mut user) = self.app.row::<User>(session.user)? else { return Ok(None) };
        if session.as_guest {
            user.affiliation = Affiliation::Guest;
        }
        let is_owner = user.affiliation.rank() == Some(Rank::Owner);
        let principal = Principal {
            assignment: self.limit_of(&user),
            role: user.affiliation.role(),
            user: user.id,
            org: user.affiliation.partner(),
            subject: user.id.to_string(),
            expires_s: session.end_ms().0 / 1_000,
            credential: Credential::Session { id: session.id, is_owner },
        };
        Ok(Some((principal, self.opened(user)?)))
    }

    /// Ends the session of a refresh token, even of a used one.
    pub async fn sign_out(&self, token: &str) -> Result<Done<()>, Error> {
        let secret = Purpose::Refresh.read(token).ok_or(AccountError::SessionEnded)?;
        self.app.catch_up().await?;
        let ended = self.app.transact(|transaction| {
            self.session_of(transaction, &secret)?.0.end(transaction, "ended");
            Ok(())
        });
        ended.await
    }

    /// Ends one of the caller's sessions.
    pub async fn end_session(&self, caller: &Principal, id: SessionId) -> Result<Done<()>, Error> {
        let ended = self.app.transact(|transaction| {
            let own = transaction.get::<Session>(id)?.filter(|it| it.user == caller.user);
            transaction.by_caller(caller)?;
            own.ok_or(Thing::Session)?.end(transaction, "ended");
            Ok(())
        });
        ended.await
    }

    /// Stores the user with one more session.
    pub(crate) fn begin_session(
        &self,
        transaction: &mut Transaction<'_>,
        mut user: User,
        from: Network,
        as_guest: bool,
    ) -> Result<SignedIn, Error> {
        let live = user.sessions.iter().filter_map(|id| transaction.get(*id).transpose());
        let mut live: Vec<Session> = live.collect::<Result<_, _>>()?;
        live.sort_by_key(|session| session.refreshed_ms);
        for unused in live.drain(..(live.len() + 1).saturating_sub(SESSIONS_PER_USER_MAX)) {
            unused.end(transaction, "displaced");
        }
        let id = SessionId(self.mint());
        let now = self.app.now_ms();
        let session = Session {
            id,
            user: user.id,
            created_ms: now,
            refreshed_ms: now,
            token: None,
            unverified_at: None,
            as_guest,
            generation: 0,
            salt: random::bits(),
        };
        user.sessions = live.iter().map(|session| session.id).chain([id]).collect();
        user.remember(from);
        user.put(transaction);

        transaction.note(session.note("started"));
        self.store_with_tokens(transaction, user, session)
    }

    fn session_of(
        &self,
        transaction: &mut Transaction<'_>,
        secret: &Secret<'_>,
    ) -> Result<(Session, User), Error> {
        let session = transaction.get::<Session>(SessionId(secret.id))?;
        let session = session.filter(|it| secret.is_genuine(self.app.sealer(), it.salt));
        let session = session.ok_or(AccountError::SessionEnded)?;
        let user = User::get(transaction, session.user)?;
        transaction.by(user.acting(), user.id);
        Ok((session, user))
    }

    fn store_with_tokens(
        &self,
        transaction: &mut Transaction<'_>,
        mut user: User,
        mut session: Session,
    ) -> Result<SignedIn, Error> {
        if session.as_guest {
            user.affiliation = Affiliation::Guest;
        }
        let secret = |purpose: Purpose| {
            purpose.make(self.app.sealer(), session.id.0, session.generation, session.salt)
        };
        let refresh_token = secret(Purpose::Refresh);
        let cookie = secret(Purpose::Cookie);
        let (role, org) = (user.affiliation.role(), user.affiliation.partner());
        let is_owner = user.affiliation.rank() == Some(Rank::Owner);
        let access_token = self.keys().access_token(user.id, role, org, is_owner, session.id);
        if self.app.reader().has(Feature::AccountSecurity) {
            session.token = Some(token_digest(&blake3::hash(access_token.as_bytes())));
            session.unverified_at =
                user.networks.first().filter(|_| !user.is_verified).map(|it| it.0);
        }
        transaction.put(session.id, &session);
        Ok(SignedIn { access_token, refresh_token, cookie, account: self.opened(user)? })
    }
}
