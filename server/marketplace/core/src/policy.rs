//! The stricter rules that an operator can switch on. They would refuse what released programs do (ADR 0086).

use holdfast_api_types::error::Error;
use holdfast_api_types::error::permission::PermissionError;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::{Credential, Principal, Role};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::Strictness;
use holdfast_engine::registry::Key;
use holdfast_engine::{Feature, visitor};
use serde::Deserialize;

use crate::app::OnBehalfOf;
use crate::permissions::{Flag, Operation};
use crate::registry::Table;
use crate::tokens::limits::RECENT_SIGN_IN_MS;
use crate::tokens::session::Session;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Policy {
    /// `limits.strict`.
    pub is_strict: bool,
    /// `identity.require_second_factor`.
    pub second_factor: Vec<AccountRole>,
    /// The external issuer decides who is a guest, so nobody books without signing in.
    pub has_no_visitors: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AccountRole {
    Admin,
    Owner,
    Staff,
    FrontDesk,
    Viewer,
    Guest,
}

impl AccountRole {
    fn of(caller: &Principal) -> Option<Self> {
        let Credential::Session { is_owner, .. } = caller.credential else { return None };
        Some(match (caller.role, caller.assignment.as_ref().map(|it| it.rank)) {
            (Role::Admin, _) => Self::Admin,
            (Role::Guest | Role::Agent, _) => Self::Guest,
            _ if is_owner => Self::Owner,
            (_, Some(Rank::FrontDesk)) => Self::FrontDesk,
            (_, Some(_)) => Self::Viewer,
            (_, None) => Self::Staff,
        })
    }
}

impl OnBehalfOf<'_> {
    /// Whether the caller's role requires a second factor, and the caller has none.
    pub fn lacks_second_factor(self) -> bool {
        let key = Key { table: Table::SecondFactors as u8, id: self.principal.user.0 };
        // Only one that is not confirmed expires.
        self.app
            .policy()
            .second_factor
            .iter()
            .any(|role| Some(*role) == AccountRole::of(self.principal))
            && self.app.reader().registry().get(key).is_none_or(|it| it.value.expires_ms.is_some())
    }

    /// What the API asks of a sensitive operation. The pages ask for the password instead.
    pub fn check_recent_sign_in(self, operation: Operation) -> Result<(), Error> {
        if self.app.policy().is_strict
            && operation.has(Flag::Sensitive)
            && self
                .session()?
                .is_some_and(|it| self.app.now_ms().since(it.created_ms) > RECENT_SIGN_IN_MS)
        {
            return Err(Error::Permission(PermissionError::OldSignIn));
        }
        Ok(())
    }

    /// The rules for the caller's new stays.
    pub(crate) fn strictness(self) -> Result<Strictness, Error> {
        if !self.app.policy().is_strict
            || !self.acting().is_guest()
            || !self.app.reader().has(Feature::NetworkQuota)
        {
            return Ok(Strictness::None);
        }
        let guest = self.principal.user;
        let counted_as = match self.session()?.and_then(|session| session.unverified_at) {
            Some(network) if !self.app.ownership(guest)?.is_verified() => visitor::id(network, 0),
            _ => guest.0,
        };
        Ok(visitor::network_of(counted_as).map_or(Strictness::Guest, Strictness::Network))
    }

    /// The rules for the caller's new stays in this hotel. One that may be paid at the desk always counts.
    pub(crate) fn strictness_in(self, hotel: &Hotel) -> Result<Strictness, Error> {
        let strictness = self.strictness()?;
        let counts_anyway = strictness == Strictness::None
            && self.acting().is_guest()
            && self.app.payment_settings(hotel)?.pay_at_hotel;
        Ok(if counts_anyway { Strictness::Guest } else { strictness })
    }

    /// Whether the caller is signed in to an account whose address is verified.
    pub fn has_verified_address(self) -> Result<bool, Error> {
        // Only a verified address gets an issuer's user an account.
        let is_of_issuer = matches!(self.principal.credential, Credential::Issuer { .. });
        let Some(session) = self.session()? else { return Ok(is_of_issuer) };
        // Only its sessions know that an account was verified with an earlier release.
        Ok((session.token.is_some() && session.unverified_at.is_none())
            || self.app.ownership(self.principal.user)?.is_verified())
    }

    fn session(self) -> Result<Option<Session>, Error> {
        self.principal.session().map_or(Ok(None), |id| self.app.row(id))
    }
}
