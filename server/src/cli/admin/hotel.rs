//! `holdfast admin hotel …`, through any node of the cluster.

use holdfast_client::{Client, Request};
use holdfast_engine::ids::HotelId;
use serde_json::json;

use super::node::{all, ask};
use crate::cli::output;

const COLUMNS: &[&str] = &["id", "name", "status", "province", "partner_id", "created_at"];

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// List hotels, oldest first
    List {
        /// Only hotels with this status
        #[arg(long, value_parser = ["draft", "pending", "live", "suspended"])]
        status: Option<String>,
    },
    /// Put a pending or suspended hotel on sale; its organisation must be approved
    Approve {
        /// The hotel, htl_…
        id: HotelId,
    },
    /// Take a hotel off sale; its holds and bookings stay
    Suspend {
        /// The hotel, htl_…
        id: HotelId,
    },
}

pub async fn run(client: &Client, call: Call, json: bool) -> anyhow::Result<()> {
    let post = |id, verb| ask(client, Request::post(format!("/v1/ops/hotels/{id}/{verb}")));
    let answer = match call {
        Call::List { status } => all(client, "hotels", json!({"status": status})).await?,
        Call::Approve { id } => post(id, "approve").await?,
        Call::Suspend { id } => post(id, "suspend").await?,
    };
    output::show(&answer, json, |answer| output::items(answer, COLUMNS))
}
