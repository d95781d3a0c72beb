//! `holdfast admin user | partner | key | signing-key …`, through any node of the cluster.

use anyhow::Context;
use holdfast_client::{Client, Request};
use holdfast_engine::ids::{ApiKeyId, PartnerId, UserId};
use serde_json::{Value, json};

use super::node::{all, ask};
use crate::cli::output;

const USER: &[&str] =
    &["id", "email", "email_verified", "name", "role", "partner_id", "partner_role", "locked"];
const ERASED: &[&str] = &["id", "status", "keys_destroyed"];
const PARTNER: &[&str] = &["id", "name", "status", "created_at"];
const KEY: &[&str] = &["id", "partner_id", "name", "scopes", "last_used_at", "expires_at"];
const AGENT_KEY: &[&str] = &["id", "agent", "agent_id", "name", "last_used_at", "expires_at"];
const SIGNING_KEY: &[&str] = &["id", "status", "retired_at", "verifies_until"];

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// List users, lock them, give them roles, and erase them
    #[command(subcommand)]
    User(UserCall),
    /// List, approve and suspend partner organisations
    #[command(subcommand)]
    Partner(PartnerCall),
    /// List and revoke API keys, and create those of agents
    #[command(subcommand)]
    Key(KeyCall),
    /// List and rotate the keys that sign tokens
    #[command(subcommand)]
    SigningKey(SigningKeyCall),
}

#[derive(Debug, clap::Subcommand)]
pub enum UserCall {
    /// List users, oldest first
    List {
        /// Only users with this role
        #[arg(long, value_parser = ["guest", "partner", "admin"])]
        role: Option<String>,
        /// Only the users of this organisation
        #[arg(long, value_name = "ID")]
        partner: Option<PartnerId>,
    },
    /// Show one user
    Show(UserArg),
    /// End a user's sessions and refuse new ones
    Lock(UserArg),
    /// Let a user sign in again, also after too many wrong passwords
    Unlock(UserArg),
    /// Turn off the second factor of a user who has lost it
    ResetTotp(UserArg),
    /// Give a user another role; this is how the first admin is made
    Role {
        #[command(flatten)]
        user: UserArg,
        /// The new role
        #[arg(value_parser = ["guest", "admin", "owner", "staff"])]
        role: String,
        /// The organisation of an owner or of staff
        #[arg(long, value_name = "ID", required_if_eq_any([("role", "owner"), ("role", "staff")]))]
        partner: Option<PartnerId>,
    },
    /// Erase a person for good: the account, and their data in bookings. An address also names a
    /// guest without an account, and a booking's reference names one without an address
    Erase {
        #[command(flatten)]
        user: UserArg,
        /// Even if a stay is not over, money is not settled, or an organisation loses its last owner
        #[arg(long)]
        force: bool,
    },
}

#[derive(Debug, clap::Args)]
pub struct UserArg {
    /// The user's id or e-mail address
    user: String,
}

#[derive(Debug, clap::Subcommand)]
pub enum PartnerCall {
    /// List organisations
    List {
        /// Only organisations with this status
        #[arg(long, value_parser = ["pending", "approved", "suspended"])]
        status: Option<String>,
    },
    /// Approve a new organisation, or end a suspension
    Approve {
        /// The organisation, ptn_…
        id: PartnerId,
    },
    /// Suspend an organisation and take its hotels off sale
    Suspend {
        /// The organisation, ptn_…
        id: PartnerId,
    },
}

#[derive(Debug, clap::Subcommand)]
pub enum KeyCall {
    /// Create an API key for an agent; the key is shown only this once
    Create {
        /// The agent's name; a new name makes a new agent
        #[arg(long, value_name = "NAME")]
        agent: String,
        /// What the key is for
        #[arg(long)]
        name: Option<String>,
        /// When it stops working, such as 2028-01-01T00:00:00Z [default: never]
        #[arg(long, value_name = "INSTANT")]
        expires_at: Option<String>,
    },
    /// List the API keys of partners or of agents, oldest first
    List {
        /// Only the keys of this organisation
        #[arg(long, value_name = "ID")]
        partner: Option<PartnerId>,
        /// The keys of agents instead of those of partners
        #[arg(long, conflicts_with = "partner")]
        agents: bool,
    },
    /// Revoke an API key of a partner or an agent
    Revoke {
        /// The key's id, as `key list` shows it
        id: ApiKeyId,
    },
}

#[derive(Debug, clap::Subcommand)]
pub enum SigningKeyCall {
    /// List the keys that verify tokens
    List,
    /// Sign with a new key; tokens of the old keys stay valid until they expire
    Rotate {
        /// End all tokens of the old keys now, for example after a leak. Users refresh theirs; those
        /// of `holdfast token` must be made again
        #[arg(long)]
        revoke: bool,
    },
}

pub async fn run(client: &Client, call: Call, json: bool) -> anyhow::Result<()> {
    let (answer, columns) = match call {
        Call::User(call @ UserCall::Erase { .. }) => (user(client, call).await?, ERASED),
        Call::User(call) => (user(client, call).await?, USER),
        Call::Partner(call) => (partner(client, call).await?, PARTNER),
        Call::Key(KeyCall::Create { agent, name, expires_at }) => {
            let name = name.unwrap_or_default();
            let body = json!({"agent": agent, "name": name, "expires_at": expires_at});
            let request = Request::post("/v1/ops/agent-keys").json(&body);
            (ask(client, request).await?, &["id", "agent", "key"][..])
        }
        Call::Key(KeyCall::List { agents: true, .. }) => {
            (all(client, "agent-keys", json!({})).await?, AGENT_KEY)
        }
        Call::Key(KeyCall::List { partner, .. }) => {
            (all(client, "api-keys", json!({"partner_id": text(partner)})).await?, KEY)
        }
        Call::Key(KeyCall::Revoke { id }) => {
            let request = Request::delete(format!("/v1/ops/api-keys/{id}"));
            (ask(client, request).await?, &["id", "status"][..])
        }
        Call::SigningKey(SigningKeyCall::List) => {
            (all(client, "signing-keys", json!({})).await?, SIGNING_KEY)
        }
        Call::SigningKey(SigningKeyCall::Rotate { revoke }) => {
            let request = Request::post("/v1/ops/signing-keys").json(&json!({"revoke": revoke}));
            (ask(client, request).await?, SIGNING_KEY)
        }
    };
    output::show(&answer, json, |answer| output::items(answer, columns))
}

async fn user(client: &Client, call: UserCall) -> anyhow::Result<Value> {
    let request = match call {
        UserCall::List { role, partner } => {
            return all(client, "users", json!({"role": role, "partner_id": text(partner)})).await;
        }
        UserCall::Show(user) => Request::get(user.path(client).await?),
        UserCall::Lock(user) => Request::post(user.path(client).await? + "/lock"),
        UserCall::Unlock(user) => Request::post(user.path(client).await? + "/unlock"),
        UserCall::ResetTotp(user) => Request::delete(user.path(client).await? + "/totp"),
        UserCall::Erase { user, force } => {
            Request::post("/v1/ops/erasures").json(&json!({"user": user.user, "force": force}))
        }
        UserCall::Role { user, role, partner } => {
            let body = json!({"role": role, "partner_id": text(partner)});
            Request::put(user.path(client).await? + "/role").json(&body)
        }
    };
    ask(client, request).await
}

async fn partner(client: &Client, call: PartnerCall) -> anyhow::Result<Value> {
    let path = match call {
        PartnerCall::List { status } => {
            return all(client, "partners", json!({"status": status})).await;
        }
        PartnerCall::Approve { id } => format!("/v1/ops/partners/{id}/approve"),
        PartnerCall::Suspend { id } => format!("/v1/ops/partners/{id}/suspend"),
    };
    ask(client, Request::post(path)).await
}

impl UserArg {
    async fn path(self, client: &Client) -> anyhow::Result<String> {
        let id = if self.user.contains('@') {
            let found = all(client, "users", json!({"email": self.user})).await?;
            found["items"][0]["id"].as_str().context("no user has this address")?.to_owned()
        } else {
            self.user
        };
        let id: UserId = id.parse().context("name a user by id or e-mail address")?;
        Ok(format!("/v1/ops/users/{id}"))
    }
}

fn text(partner: Option<PartnerId>) -> Option<String> {
    partner.map(|id| id.to_string())
}
