//! `/v1/ops/members`: lists and changes the members, on any node. `/v1/ops/safe-to-stop` and
//! `/v1/ops/versions/switch` serve a rolling upgrade.

use axum::Json;
use axum::extract::{Path, State};
use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_http::body::Json as Given;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_marketplace::clock::millis_up;
use holdfast_replication::{Change, ChangeError, MemberRole, MemberStatus};
use serde::{Deserialize, Serialize};

use super::{VersionInForce, outcome_unknown};

/// A member of the cluster, as shown by `holdfast admin member list`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub node: u64,
    /// `leader`, `voter` or `learner`.
    pub role: String,
    /// The address at which other nodes reach it.
    pub address: String,
    /// The last log index it shares with the leader, if the leader answered.
    pub matched_index: Option<u64>,
    /// Milliseconds since the leader last heard from it.
    pub heard_ms: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members {
    pub items: Vec<Member>,
}

/// A node to add as a learner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewMember {
    pub node: u64,
    pub address: String,
}

/// The new leader; default: the most advanced other voter.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Transfer {
    pub to: Option<u64>,
}

/// The node that is to stop; default: this one.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Stopping {
    node: Option<u64>,
}

/// Whether the cluster can still write if a node stops now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SafeToStop {
    pub ok: bool,
    pub node: u64,
    /// Why it cannot, or why that is not known; empty if it can.
    pub wrong: Vec<String>,
}

/// The versions after a switch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    pub items: Vec<VersionInForce>,
}

impl From<MemberStatus> for Member {
    fn from(member: MemberStatus) -> Self {
        let role = match member.role {
            MemberRole::Leader => "leader",
            MemberRole::Voter => "voter",
            MemberRole::Learner => "learner",
        };
        Self {
            node: member.node,
            role: role.to_owned(),
            address: member.address,
            matched_index: member.matched,
            heard_ms: member.heard.map(millis_up),
        }
    }
}

pub(super) async fn list(State(state): State<AppState>) -> Json<Members> {
    let members = state.node().membership().list().await;
    Json(Members { items: members.into_iter().map(Member::from).collect() })
}

pub(super) async fn add(
    State(state): State<AppState>,
    Given(NewMember { node, address }): Given<NewMember>,
) -> Result<Json<Members>, Problem> {
    change(state, Change::AddLearner { node, address }).await
}

pub(super) async fn promote(
    State(state): State<AppState>,
    Path(node): Path<String>,
) -> Result<Json<Members>, Problem> {
    let node = node.parse().map_err(|_| Problem::not_found("member"))?;
    change(state, Change::Promote { node }).await
}

pub(super) async fn remove(
    State(state): State<AppState>,
    Path(node): Path<String>,
) -> Result<Json<Members>, Problem> {
    let node = node.parse().map_err(|_| Problem::not_found("member"))?;
    change(state, Change::Remove { node }).await
}

pub(super) async fn safe_to_stop(
    State(state): State<AppState>,
    Query(params): Query<Stopping>,
) -> Json<SafeToStop> {
    let node = params.node.unwrap_or_else(|| state.node().status().node);
    let why = state.node().membership().safe_to_stop(Some(node)).await.err();
    Json(SafeToStop { ok: why.is_none(), node, wrong: why.into_iter().collect() })
}

pub(super) async fn switch_versions(
    State(state): State<AppState>,
) -> Result<Json<Versions>, Problem> {
    make(&state, Change::SwitchVersions).await?;
    // A follower applies the switch a moment after the leader.
    state.node().freshness().read_index().await.map_err(|error| outcome_unknown(&error))?;
    let versions = state.node().status().versions;
    Ok(Json(Versions { items: versions.iter().map(VersionInForce::from).collect() }))
}

/// Makes the change, and lists the members after it.
pub(super) async fn change(state: AppState, change: Change) -> Result<Json<Members>, Problem> {
    make(&state, change).await?;
    Ok(list(State(state)).await)
}

async fn make(state: &AppState, change: Change) -> Result<(), Problem> {
    tracing::info!(?change, "an operator is changing the cluster");
    state.node().membership().change(change).await.map_err(|error| match error {
        ChangeError::Refused(why) => {
            Problem::conflict("cluster.refused", Message::untranslated(why))
        }
        ChangeError::NotLeader { .. } => {
            Problem::unavailable("engine.no_leader", Message::untranslated(error.to_string()), 1)
        }
        ChangeError::Unknown(_) => outcome_unknown(&error),
    })
}
