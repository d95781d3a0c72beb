//! `holdfast admin version switch`: ends an upgrade that `cluster.hold_versions` keeps open.

use holdfast_api::ops::members::Versions;
use holdfast_client::client::{Client, Request};

use super::node::ask;
use super::status::version_row;
use crate::cli::output;

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// Put the newest versions in force, in spite of cluster.hold_versions; afterwards no node can
    /// go back to an older build
    Switch,
}

pub async fn run(client: &Client, call: Call, json: bool) -> anyhow::Result<()> {
    let request = match call {
        Call::Switch => Request::post("/v1/ops/versions/switch"),
    };
    let versions: Versions = ask(client, request).await?;
    output::show(&versions, json, |it| output::table(&[], it.items.iter().map(version_row)))
}
