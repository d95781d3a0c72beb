//! What an operation needs besides a role: a scope, an owner, an organisation that is not suspended.
//!
//! **Invariant:** an API key can use only the operations that are named here.

use holdfast_api_types::organisation::Status;
use holdfast_api_types::principal::{Credential, Scope};
use holdfast_api_types::problem::Problem;
use http::{Method, StatusCode};

use super::Principal;
use crate::state::AppState;

/// The conditions of one operation.
#[derive(Debug, Clone, Copy)]
pub struct Needs {
    /// An API key needs one of these.
    pub scopes: &'static [Scope],
    /// Staff may not use it.
    pub owner: bool,
    /// A suspended organisation may not use it, and a pending one only so often.
    pub good_standing: bool,
    /// It has no meaning with an external issuer.
    pub own_accounts: bool,
}

impl Needs {
    /// `path` has placeholders, as in the description.
    pub fn of(method: &Method, path: &str) -> Self {
        let parts: Vec<&str> = path.split('/').skip(2).filter(|it| !it.starts_with('{')).collect();
        let (reads, removes) = (method == Method::GET, method == Method::DELETE);
        let is_allowed_while_suspended = match parts[..] {
            ["auth" | "me", ..] => true,
            // Guests who have booked still arrive.
            ["bookings", ..] => path != "/v1/bookings",
            ["receipts", ..] => true,
            ["partner" | "holds" | "waitlist" | "webhooks", ..] => removes,
            _ => false,
        };
        Self {
            scopes: scopes(&parts, reads),
            owner: match parts[..] {
                ["partner", "users"] | ["hotels", "payment-settings"] => !reads,
                ["partner", _, ..] | ["webhooks", ..] => true,
                _ => false,
            },
            good_standing: !reads && !is_allowed_while_suspended,
            // Users from before a switch to an external issuer still get mails about prices.
            own_accounts: matches!(parts[..], ["auth", ..] | ["partner", "invitations"])
                && path != "/v1/auth/email/unsubscribe",
        }
    }

    /// 403 unless the caller meets the conditions.
    pub fn check(&self, caller: Option<&Principal>, state: &AppState) -> Result<(), Problem> {
        if self.own_accounts && state.outside_issuer.as_ref().is_some() {
            let detail = "This deployment has no accounts of its own; use its external issuer.";
            return Err(Problem::new(StatusCode::FORBIDDEN, "auth.external", detail));
        }
        let Some(caller) = caller else { return Ok(()) };
        match &caller.credential {
            Credential::ApiKey(has) if !self.scopes.iter().any(|scope| has.contains(scope)) => {
                Err(match self.scopes.first() {
                    Some(scope) => Problem::lacks(*scope),
                    None => Problem::forbidden("API keys cannot use this operation; sign in."),
                })
            }
            Credential::Session { is_owner: false, .. } if self.owner => {
                Err(Problem::forbidden("This operation is for owners of the organisation."))
            }
            _ if self.good_standing && status(caller, state) == Status::Suspended => {
                Err(Problem::suspended())
            }
            _ => Ok(()),
        }
    }
}

/// The status of the caller's organisation; callers without one count as approved.
pub fn status(caller: &Principal, state: &AppState) -> Status {
    caller.org.map_or(Status::Approved, |org| state.app.partner_status(org))
}

/// By the fixed parts of the path after `/v1`.
fn scopes(parts: &[&str], reads: bool) -> &'static [Scope] {
    let (to_read, to_write): (&[_], &[_]) = match parts {
        // A sender must be able to resume.
        ["ari", "sources"] => (&[Scope::AriRead, Scope::AriWrite], &[]),
        ["ari"] | ["ari", "digest"] | ["hotels", "inventory"] | ["rate-plans", "history"] => {
            (&[Scope::AriRead], &[Scope::AriWrite])
        }
        ["hotels", "calendar", "edit" | "undo"] => (&[], &[Scope::AriWrite]),
        ["imports", ..] | ["hotels", "inventory", "import"] => {
            (&[Scope::AriRead, Scope::AriWrite], &[Scope::AriWrite])
        }
        ["holds" | "bookings" | "waitlist" | "blocks", ..] | ["hotels", "bookings" | "blocks"] => {
            (&[Scope::BookingsRead], &[Scope::BookingsWrite])
        }
        ["hotels", "reports", _] | ["hotels", "payments" | "waitlist"] => {
            (&[Scope::BookingsRead], &[])
        }
        ["receipts", ..] | ["hotels", "receipts"] => {
            (&[Scope::BookingsRead], &[Scope::BookingsWrite])
        }
        ["hotels", "seller" | "photos"] | ["photos"] => (&Scope::ALL, &[Scope::CatalogueWrite]),
        ["hotels" | "room-types" | "rate-plans" | "promo-codes" | "search" | "destinations"]
        | ["hotels", "room-types" | "submit" | "offers" | "calendar" | "explain"]
        | ["room-types", "rate-plans"] => (&Scope::ALL, &[Scope::CatalogueWrite]),
        // Each type of event has its own scope too.
        ["events"] => (&[Scope::BookingsRead, Scope::AriRead], &[]),
        _ => (&[], &[]),
    };
    if reads { to_read } else { to_write }
}
