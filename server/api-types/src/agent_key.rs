//! API keys of agents, which admins make.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::account::check_name;
use crate::check::Check;
use crate::desk::check_instant;
use crate::limits::NAME_GRAPHEMES_MAX;
use crate::problem::Problem;
use crate::text::check_line;

/// A new API key of an agent.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AgentKeyBody {
    /// The agent's name. Keys with the same name act for the same agent.
    pub agent: String,
    /// What it is for.
    #[serde(default)]
    pub name: String,
    /// When it stops working. Default: never.
    pub expires_at: Option<String>,
}

/// An API key of an agent.
#[derive(Serialize, ToSchema)]
pub struct AgentKeyView {
    #[schema(example = "key_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// The secret, `hfk_…`. Only the reply that creates the key has it, and retries within an hour.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    pub agent: String,
    pub agent_id: String,
    pub name: String,
    /// The id of the user who created it.
    pub created_by: String,
    pub created_at: String,
    /// When it stops working; `null` for never.
    pub expires_at: Option<String>,
    /// When it was last used, to the minute; `null` for never.
    #[schema(format = DateTime)]
    pub last_used_at: Option<String>,
}

impl AgentKeyBody {
    pub fn check(&self) -> Result<AgentKeyDraft, Problem> {
        Check::one(|check| {
            let agent = check_line("/agent", &self.agent, 1..=NAME_GRAPHEMES_MAX, check);
            let name = check_name(&self.name, check).unwrap_or_default();
            let expires_ms =
                self.expires_at.as_deref().map(|at| check_instant("/expires_at", at, check));
            AgentKeyDraft { agent, name, expires_ms }
        })
    }
}

/// What an admin says about a new key.
#[derive(Debug, Clone, Encode, Decode)]
pub struct AgentKeyDraft {
    /// The agent's subject, from which its id is derived.
    pub agent: String,
    pub name: String,
    pub expires_ms: Option<LogTimeMs>,
}

impl AgentKeyDraft {
    pub fn has_expired(&self, now: LogTimeMs) -> bool {
        self.expires_ms.is_some_and(|at| at <= now)
    }
}
