//! `holdfast health`: asks a node's `/readyz`, for images that have neither a shell nor curl.

use anyhow::ensure;

use crate::client::{Client, Limits, Request};
use crate::limits::HEALTH_WAIT_MAX;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// URL of the node's operations listener
    #[arg(long, default_value = "http://127.0.0.1:9090")]
    url: String,
}

/// Prints the node's phase if it is ready; otherwise the error says why it is not.
pub async fn run(args: Args) -> anyhow::Result<()> {
    let limits = Limits { request: HEALTH_WAIT_MAX, ..Limits::default() };
    let reply = Client::new(&args.url, limits)?.send(&Request::get("/readyz")).await?;
    let says = String::from_utf8_lossy(&reply.body);
    ensure!(reply.status != 503, "the node is not ready: {}", says.trim());
    ensure!(
        reply.is_success(),
        "{}; --url must name the operations listener",
        reply.refusal().to_string().trim_end_matches('.')
    );
    println!("{}", says.trim());
    Ok(())
}
