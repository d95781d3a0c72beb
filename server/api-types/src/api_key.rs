//! API keys of partners' systems.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::account::check_name;
use crate::assignment::Assignment;
use crate::check::Check;
use crate::desk::check_instant;
use crate::message;
use crate::organisation::Rank;
use crate::principal::Scope;
use crate::problem::Problem;

/// A new API key.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ApiKeyBody {
    /// What it is for.
    #[serde(default)]
    pub name: String,
    /// What it may do.
    #[schema(min_items = 1)]
    pub scopes: Vec<Scope>,
    /// `front_desk` or `viewer`: the key may do only what both this role and its scopes allow.
    /// Default with `hotels`: `front_desk` if it has `bookings:write`, and otherwise `viewer`.
    pub role: Option<Rank>,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
    /// When it stops working. Default: never.
    pub expires_at: Option<String>,
}

/// An API key.
#[derive(Serialize, ToSchema)]
pub struct ApiKeyView {
    #[schema(example = "key_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// The secret, `hfk_…`. Only the reply that creates the key has it, and retries within an hour.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    pub partner_id: String,
    pub name: String,
    /// What it may do.
    #[schema(max_items = 5)]
    pub scopes: Vec<Scope>,
    /// The role that limits it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<Rank>,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
    /// The id of the user who created it.
    pub created_by: String,
    pub created_at: String,
    /// When it stops working; `null` for never.
    pub expires_at: Option<String>,
    /// When it was last used, to the minute; `null` for never.
    #[schema(format = DateTime)]
    pub last_used_at: Option<String>,
}

impl ApiKeyBody {
    pub fn check(&self) -> Result<(ApiKeyDraft, Option<Assignment>), Problem> {
        Check::one(|check| {
            let mut scopes = Scope::ALL.to_vec();
            scopes.retain(|scope| self.scopes.contains(scope));
            if scopes.is_empty() {
                check.fault("/scopes", "list.length", "must name at least one scope");
            }
            let name = check_name(&self.name, check).unwrap_or_default();
            let expires_ms =
                self.expires_at.as_deref().map(|at| check_instant("/expires_at", at, check));
            (ApiKeyDraft { name, scopes, expires_ms }, self.check_assignment(check))
        })
    }

    fn check_assignment(&self, check: &mut Check) -> Option<Assignment> {
        let books = self.scopes.contains(&Scope::BookingsWrite);
        let implied = if books { Rank::FrontDesk } else { Rank::Viewer };
        let rank = self.role.or(self.hotels.as_ref().map(|_| implied))?;
        let edits =
            self.scopes.iter().any(|it| matches!(it, Scope::AriWrite | Scope::CatalogueWrite));
        if !rank.is_limited() {
            check.fault(
                "/role",
                "field.invalid",
                message!("must be one of {@names}", names = "front_desk, viewer".to_owned()),
            );
        } else if edits || (books && rank == Rank::Viewer) {
            check.fault(
                "/scopes",
                "field.unexpected",
                "has more than a key for named hotels may do in this role",
            );
        }
        Assignment::check(rank, self.hotels.as_deref(), check)
    }
}

/// What an owner says about a new key.
#[derive(Debug, Clone, Encode, Decode)]
pub struct ApiKeyDraft {
    pub name: String,
    /// Sorted, each once.
    pub scopes: Vec<Scope>,
    pub expires_ms: Option<LogTimeMs>,
}

impl ApiKeyDraft {
    pub fn has_expired(&self, now: LogTimeMs) -> bool {
        self.expires_ms.is_some_and(|at| at <= now)
    }
}
