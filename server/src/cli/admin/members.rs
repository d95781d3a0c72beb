//! `holdfast admin member …`, `leader transfer` and `version switch`, through any node of the
//! cluster.

use holdfast_api::ops::members::{Members, NewMember, Transfer, Versions};
use holdfast_client::{Client, Request};

use super::node::ask;
use super::safe_to_stop;
use super::status::version_row;
use super::target::Target;
use crate::cli::output;

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// List the members with role, address and log position
    List,
    /// Ask whether the cluster can still write if a node stops now; exit code 1 if it cannot
    SafeToStop(safe_to_stop::Args),
    /// Add a running node that has no log yet as a learner, which receives the log but does not
    /// vote; with autopilot, nodes join by themselves
    Add {
        /// The new node's id; it must never have been used
        node: u64,
        /// The address at which other nodes reach it, host:port
        address: String,
    },
    /// Make a learner that has caught up a voter
    Promote {
        /// The node's id, as `member list` shows it
        node: u64,
    },
    /// Remove a voter or a learner
    Remove {
        /// The node's id, as `member list` shows it
        node: u64,
    },
}

#[derive(Debug, clap::Subcommand)]
pub enum LeaderCall {
    /// Transfer leadership and wait until another node leads
    Transfer {
        /// Id of the new leader, a voter [default: the most advanced one]
        #[arg(long, value_name = "NODE")]
        to: Option<u64>,
    },
}

#[derive(Debug, clap::Subcommand)]
pub enum VersionCall {
    /// Put the newest versions in force, in spite of cluster.hold_versions; afterwards no node can
    /// go back to an older build
    Switch,
}

/// `false` if the command ran and its answer is no.
pub async fn run(target: &Target, call: Call, json: bool) -> anyhow::Result<bool> {
    let request = match call {
        Call::SafeToStop(args) => return safe_to_stop::run(target, args, json).await,
        Call::List => Request::get("/v1/ops/members"),
        Call::Add { node, address } => {
            Request::post("/v1/ops/members").json(&NewMember { node, address })
        }
        Call::Promote { node } => Request::post(format!("/v1/ops/members/{node}/promote")),
        Call::Remove { node } => Request::delete(format!("/v1/ops/members/{node}")),
    };
    output::show(&ask(&target.client()?, request).await?, json, table).map(|()| true)
}

pub async fn transfer(client: &Client, call: LeaderCall, json: bool) -> anyhow::Result<()> {
    let LeaderCall::Transfer { to } = call;
    let request = Request::post("/v1/ops/leader").json(&Transfer { to });
    output::show(&ask(client, request).await?, json, table)
}

/// Ends an upgrade that `cluster.hold_versions` keeps open.
pub async fn switch_versions(client: &Client, json: bool) -> anyhow::Result<()> {
    let versions: Versions = ask(client, Request::post("/v1/ops/versions/switch")).await?;
    output::show(&versions, json, |it| output::table(&[], it.items.iter().map(version_row)))
}

fn table(members: &Members) -> String {
    // Voters first: a replaced one has a higher id than the learners that joined before it.
    let mut members: Vec<_> = members.items.iter().collect();
    members.sort_by_key(|member| member.role == "learner");
    let rows = members.into_iter().map(|member| {
        let known = |value: Option<u64>, unit: &str| {
            value.map_or_else(|| "-".to_owned(), |value| format!("{value}{unit}"))
        };
        [
            member.node.to_string(),
            member.role.clone(),
            member.address.clone(),
            known(member.matched_index, ""),
            known(member.heard_ms, " ms ago"),
        ]
    });
    output::table(&["node", "role", "address", "log up to", "last heard"], rows)
}
