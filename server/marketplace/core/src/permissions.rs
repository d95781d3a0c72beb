//! Who may use which operation. The API and the pages check every request here.
//!
//! **Invariant:** an API key can use only the operations whose row names one of its scopes.
//! Whether a hotel or a booking belongs to the caller is decided by its use case.

mod limited;
mod operations;
pub mod operator_calls;

use holdfast_api_types::error::Unavailable;
use holdfast_api_types::error::permission::PermissionError;
use holdfast_api_types::organisation::Status;
use holdfast_api_types::principal::{Credential, Principal, Role, Scope};
use holdfast_engine::Feature;
use http::Method;

pub use self::operations::Operation;
use crate::origin::OperationCode;
use crate::{App, Error};

/// The callers of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Everyone; tokens are ignored.
    Open,
    /// Everyone; but a token must be valid if present.
    Anyone,
    /// Callers with a valid token, of any role.
    SignedIn,
    Guests,
    Partners,
    /// Partners, and admins on their behalf.
    Managers,
    Admins,
}

impl Access {
    /// The roles of which a caller needs one; `None` if no token is needed.
    pub fn roles(self) -> Option<&'static [Role]> {
        match self {
            Self::Open | Self::Anyone => None,
            Self::SignedIn => Some(&Role::ALL),
            Self::Guests => Some(&[Role::Guest]),
            Self::Partners => Some(&[Role::Partner]),
            Self::Managers => Some(&[Role::Partner, Role::Admin]),
            Self::Admins => Some(&[Role::Admin]),
        }
    }

    /// Refuses a caller who has none of the roles.
    pub fn check(self, caller: Option<&Principal>) -> Result<(), PermissionError> {
        let Some(allowed) = self.roles() else { return Ok(()) };
        let found = caller.ok_or(PermissionError::NoToken)?.role;
        if allowed.contains(&found) {
            return Ok(());
        }
        Err(PermissionError::WrongRole { allowed, found })
    }
}

/// What sets an operation apart from the others of its [`Access`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flag {
    /// An organisation's staff may not use it.
    OwnersOnly,
    /// A write that a suspended organisation may use, and a pending one without a limit.
    WhileSuspended,
    /// It has no meaning with an external issuer.
    OwnAccounts,
    /// It serves guests without an account, of whom an external issuer may allow none.
    Visitors,
    /// It changes nothing, although its question is sent as a body.
    Reads,
    /// It moves money or access, so a session alone is not enough.
    Sensitive,
}

struct Row {
    tag: &'static str,
    path: &'static str,
    access: Access,
    scopes: &'static [Scope],
    flags: &'static [Flag],
}

impl Operation {
    /// The operation at a path with placeholders. It searches the whole table.
    pub fn find(method: &Method, path: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.path() == path && it.method() == *method)
    }

    /// Its `operationId`.
    pub fn id(self) -> String {
        operation_id(self.method().as_str(), self.path())
    }

    /// Its number in the audit trail.
    pub fn code(self) -> OperationCode {
        OperationCode::public(&self.id())
    }

    /// With placeholders, such as `/v1/holds/{id}`.
    pub fn path(self) -> &'static str {
        self.row().path
    }

    /// Its group in the API description.
    pub fn tag(self) -> &'static str {
        self.row().tag
    }

    pub fn access(self) -> Access {
        self.row().access
    }

    pub fn has(self, flag: Flag) -> bool {
        self.row().flags.contains(&flag)
    }

    /// Whether it changes nothing.
    pub fn is_read(self) -> bool {
        self.method() == Method::GET || self.has(Flag::Reads)
    }

    /// Whether a suspended organisation may not use it, and a pending one only so often.
    pub fn needs_approval(self) -> bool {
        !self.is_read() && !self.has(Flag::WhileSuspended)
    }

    /// Whether an agent can use it to write. The log's first rules know no agents.
    pub fn is_write_of_agents(self) -> bool {
        !self.is_read()
            && match self.access() {
                Access::SignedIn => true,
                Access::Anyone => matches!(self, Self::SignOut | Self::AcceptInvitation),
                _ => false,
            }
    }

    /// The status of the caller's organisation, if it restricts this operation.
    pub fn restriction(self, app: &App, caller: &Principal) -> Option<Status> {
        let organisation = caller.org.filter(|_| self.needs_approval())?;
        Some(app.partner_status(organisation)).filter(|status| *status != Status::Approved)
    }

    /// Refuses a caller who may not use it.
    pub fn check(
        self,
        app: &App,
        caller: Option<&Principal>,
        has_external_issuer: bool,
    ) -> Result<(), PermissionError> {
        let Row { access, scopes, .. } = self.row();
        access.check(caller)?;
        if has_external_issuer
            && (self.has(Flag::OwnAccounts)
                || self.has(Flag::Visitors) && app.policy().has_no_visitors)
        {
            return Err(PermissionError::ExternalIssuer);
        }
        let Some(caller) = caller else { return Ok(()) };
        limited::check(self, caller)?;
        if app.on_behalf_of(caller).lacks_second_factor() && self.tag() != "identity" {
            return Err(PermissionError::NoSecondFactor);
        }
        match &caller.credential {
            Credential::ApiKey(granted) if !scopes.iter().any(|it| granted.contains(it)) => {
                Err(PermissionError::MissingScope(scopes.first().copied()))
            }
            Credential::Session { is_owner: false, .. }
            | Credential::Issuer { is_owner: false, .. }
                if self.has(Flag::OwnersOnly) =>
            {
                Err(PermissionError::NotOwner)
            }
            _ if self.restriction(app, caller) == Some(Status::Suspended) => {
                Err(PermissionError::Suspended)
            }
            _ => Ok(()),
        }
    }

    /// The same at the start of a request. It also counts the write of a pending organisation, and
    /// refuses that of an agent while some node could not read it.
    pub async fn admit(
        self,
        app: &App,
        caller: Option<&Principal>,
        has_external_issuer: bool,
    ) -> Result<(), Error> {
        self.check(app, caller, has_external_issuer).map_err(Error::Permission)?;
        let is_agent = caller.is_some_and(|it| it.role == Role::Agent);
        if is_agent && !app.reader().has(Feature::Agents) && self.is_write_of_agents() {
            return Err(Error::Unavailable(Unavailable::Upgrading));
        }
        let pending = caller.filter(|it| self.restriction(app, it) == Some(Status::Pending));
        if let Some(organisation) = pending.and_then(|caller| caller.org) {
            Box::pin(app.count_pending_write(organisation)).await?;
        }
        Ok(())
    }

    /// Counts each item of a pending organisation's batch as a write. [`Self::admit`] has counted
    /// the first.
    pub async fn admit_items(
        self,
        app: &App,
        caller: &Principal,
        items: usize,
    ) -> Result<(), Error> {
        let more = u32::try_from(items.saturating_sub(1)).unwrap_or(u32::MAX);
        let is_pending = more > 0 && self.restriction(app, caller) == Some(Status::Pending);
        if let Some(organisation) = caller.org.filter(|_| is_pending) {
            Box::pin(app.count_pending_writes(organisation, more)).await?;
        }
        Ok(())
    }
}

/// `GET /v1/hotels/{id}/offers` is `get_hotels_by_id_offers`.
pub fn operation_id(method: &str, path: &str) -> String {
    let parts = path.split('/').filter(|part| !part.is_empty() && *part != "v1");
    let words = parts.map(|part| match part.strip_prefix('{') {
        Some(name) => format!("by_{}", name.trim_end_matches('}')),
        None => part.trim_start_matches('.').to_owned(),
    });
    let words: Vec<_> = words.collect();
    let name = format!("{}_{}", method.to_ascii_lowercase(), words.join("_"));
    name.replace(|symbol: char| !symbol.is_ascii_alphanumeric(), "_")
}

#[cfg(test)]
mod tests {
    use holdfast_engine::ids::UserId;

    use super::*;

    #[test]
    fn operation_names_come_from_method_and_path() {
        assert_eq!(Operation::GetOffers.id(), "get_hotels_by_id_offers");
        assert_eq!(Operation::CheckIn.id(), "post_bookings_by_id_check_in");
        assert_eq!(Operation::GetSigningKeys.id(), "get_well_known_jwks_json");
    }

    #[test]
    fn an_access_admits_its_roles_and_no_other() {
        let callers = Role::ALL.map(|role| Principal {
            role,
            user: UserId(1),
            org: None,
            subject: String::new(),
            expires_s: 0,
            credential: Credential::Token,
            assignment: None,
        });
        // Whether it admits nobody in particular, and then a guest, a partner, an admin and an agent.
        for (access, without_token, by_role) in [
            (Access::Open, true, [true, true, true, true]),
            (Access::Anyone, true, [true, true, true, true]),
            (Access::SignedIn, false, [true, true, true, true]),
            (Access::Guests, false, [true, false, false, false]),
            (Access::Partners, false, [false, true, false, false]),
            (Access::Managers, false, [false, true, true, false]),
            (Access::Admins, false, [false, false, true, false]),
        ] {
            assert_eq!(access.check(None).is_ok(), without_token, "{access:?}");
            let admitted = callers.each_ref().map(|caller| access.check(Some(caller)).is_ok());
            assert_eq!(admitted, by_role, "{access:?}");
        }
    }
}
