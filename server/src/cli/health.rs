//! `holdfast health`: finds the node beside this command, and asks whether it is ready. It is
//! for images that have neither a shell nor curl.

use std::path::PathBuf;

use anyhow::ensure;
use holdfast_client::limits::HEALTH_WAIT_MAX;
use holdfast_client::{Client, Limits, Request};

use crate::config::environment;
use crate::data_dir;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// URL of the node's operations listener [default: that of the node on the data directory]
    #[arg(long, conflicts_with = "data_dir")]
    url: Option<String>,
    /// The node's data directory [default: as for `holdfast serve`]
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Only ask whether the process is alive, for a supervisor that ends it otherwise
    #[arg(long)]
    live: bool,
}

/// Prints the node's phase if it is ready; otherwise the error says why it is not.
pub async fn run(args: Args) -> anyhow::Result<()> {
    let url = match args.url {
        Some(url) => url,
        None => {
            let (addresses, _) = data_dir::peek_operator(&environment::data_dir(args.data_dir)?)?;
            format!("http://{}", addresses.ops)
        }
    };
    let limits = Limits { request: HEALTH_WAIT_MAX, ..Limits::default() };
    let path = if args.live { "/healthz" } else { "/readyz" };
    let reply = Client::new(&url, limits)?.send(&Request::get(path)).await?;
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
