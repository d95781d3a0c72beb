//! `holdfast health`: finds the node beside this command, and asks whether it is ready.

use std::path::PathBuf;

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

pub async fn run(args: Args) -> anyhow::Result<()> {
    let url = match args.url {
        Some(url) => url,
        None => {
            let (addresses, _) = data_dir::peek_operator(&environment::data_dir(args.data_dir)?)?;
            format!("http://{}", addresses.ops)
        }
    };
    holdfast_client::health::run(&url, args.live).await
}
