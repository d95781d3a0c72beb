//! `/v1/ops/members` and `/v1/ops/leader`: list and change the members and the leader, on any node.
//! Also as metrics. `/v1/ops/safe-to-stop` and `/v1/ops/versions/switch` serve a rolling upgrade.

use axum::Json;
use axum::extract::{Path, State};
use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_http::body::Json as Given;
use holdfast_http::middleware::millis_up;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_replication::{Change, ChangeError, MemberRole, MemberStatus, Membership};
use http::StatusCode;
use serde::{Deserialize, Serialize};

use super::VersionInForce;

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
    Json(listed(state.node().membership()).await)
}

pub(super) async fn add(
    State(state): State<AppState>,
    Given(asked): Given<NewMember>,
) -> Result<Json<Members>, Problem> {
    let NewMember { node, address } = asked;
    change(&state, Change::AddLearner { node, address }).await
}

pub(super) async fn promote(
    State(state): State<AppState>,
    Path(node): Path<String>,
) -> Result<Json<Members>, Problem> {
    let node = node.parse().map_err(|_| Problem::not_found("member"))?;
    change(&state, Change::Promote { node }).await
}

pub(super) async fn remove(
    State(state): State<AppState>,
    Path(node): Path<String>,
) -> Result<Json<Members>, Problem> {
    let node = node.parse().map_err(|_| Problem::not_found("member"))?;
    change(&state, Change::Remove { node }).await
}

pub(super) async fn transfer(
    State(state): State<AppState>,
    Given(asked): Given<Transfer>,
) -> Result<Json<Members>, Problem> {
    change(&state, Change::Transfer { to: asked.to }).await
}

pub(super) async fn safe_to_stop(
    State(state): State<AppState>,
    Query(asked): Query<Stopping>,
) -> Json<SafeToStop> {
    let node = asked.node.unwrap_or_else(|| state.node().status().node);
    let why = state.node().membership().safe_to_stop(Some(node)).await.err();
    Json(SafeToStop { ok: why.is_none(), node, wrong: why.into_iter().collect() })
}

pub(super) async fn switch_versions(
    State(state): State<AppState>,
) -> Result<Json<Versions>, Problem> {
    make(&state, Change::SwitchVersions).await?;
    // A follower applies the switch a moment after the leader.
    if let Err(error) = state.node().freshness().read_index().await {
        return Err(Problem::unavailable(
            "engine.outcome_unknown",
            Message::untranslated(error.to_string()),
            1,
        ));
    }
    let versions = state.node().status().versions;
    Ok(Json(Versions { items: versions.iter().map(VersionInForce::from).collect() }))
}

async fn change(state: &AppState, change: Change) -> Result<Json<Members>, Problem> {
    make(state, change).await?;
    Ok(Json(listed(state.node().membership()).await))
}

async fn make(state: &AppState, change: Change) -> Result<(), Problem> {
    tracing::info!(?change, "an operator is changing the cluster");
    match state.node().membership().change(change).await {
        Ok(()) => Ok(()),
        Err(ChangeError::Refused(why)) => {
            Err(Problem::new(StatusCode::CONFLICT, "cluster.refused", Message::untranslated(why)))
        }
        Err(error @ ChangeError::NotLeader { .. }) => Err(Problem::unavailable(
            "engine.no_leader",
            Message::untranslated(error.to_string()),
            1,
        )),
        Err(error @ ChangeError::Unknown(_)) => Err(Problem::unavailable(
            "engine.outcome_unknown",
            Message::untranslated(error.to_string()),
            1,
        )),
    }
}

async fn listed(membership: &Membership) -> Members {
    Members { items: membership.list().await.into_iter().map(Member::from).collect() }
}

/// The cluster in metrics: each node's own view, and on the leader how far the others lag.
#[expect(clippy::cast_precision_loss, reason = "gauges; exact up to 2^53")]
pub(super) async fn show(state: &AppState) {
    let node = state.node();
    let status = node.status();
    metrics::gauge!("holdfast_term").set(status.term as f64);
    metrics::gauge!("holdfast_leads").set(f64::from(u8::from(node.leads())));
    metrics::gauge!("holdfast_leader_node").set(status.leader.unwrap_or(0) as f64);
    metrics::gauge!("holdfast_log_age_seconds").set(status.quiet.as_secs_f64());
    if let Some(age) = status.age {
        metrics::gauge!("holdfast_state_age_seconds").set(age.as_secs_f64());
    }
    metrics::gauge!("holdfast_stuck").set(f64::from(u8::from(status.stuck.is_some())));
    metrics::gauge!("holdfast_disk_free_bytes").set(status.disk_free as f64);
    for version in &status.versions {
        let of = version.of.key();
        metrics::gauge!("holdfast_version_in_force", "of" => of).set(f64::from(version.in_force));
        metrics::gauge!("holdfast_version_newest", "of" => of).set(f64::from(version.newest));
    }
    if !node.leads() {
        return;
    }
    let last = status.last_log.unwrap_or(0);
    let members = node.membership().list().await;
    let labels = members.iter().map(|member| member.node.to_string()).collect();
    for removed in state.members_shown.replace(labels) {
        metrics::gauge!("holdfast_member_lag_entries", "node" => removed.clone()).set(0.0);
        metrics::gauge!("holdfast_member_heard_seconds", "node" => removed).set(0.0);
    }
    for member in members {
        let label = member.node.to_string();
        if let Some(matched) = member.matched {
            let lag = last.saturating_sub(matched);
            metrics::gauge!("holdfast_member_lag_entries", "node" => label.clone()).set(lag as f64);
        }
        if let Some(heard) = member.heard {
            metrics::gauge!("holdfast_member_heard_seconds", "node" => label)
                .set(heard.as_secs_f64());
        }
    }
}
