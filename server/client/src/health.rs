//! `holdfast health`: asks a node's `/readyz` or `/healthz`, for images that have neither a shell nor curl.

use anyhow::ensure;

use crate::client::{Client, Limits, Request};
use crate::limits::HEALTH_WAIT_MAX;

/// Prints the node's phase if it is ready; otherwise the error says why it is not. `url` is that
/// of its operations listener. With `live`, it is enough that the process answers.
pub async fn run(url: &str, live: bool) -> anyhow::Result<()> {
    let limits = Limits { request: HEALTH_WAIT_MAX, ..Limits::default() };
    let path = if live { "/healthz" } else { "/readyz" };
    let reply = Client::new(url, limits)?.send(&Request::get(path)).await?;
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
