//! `holdfast token`, which prints a token and nothing else, and the tokens of the probe.

use std::path::PathBuf;

use anyhow::Context;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use holdfast_client::limits::PROBE_TOKEN_TTL_S;
use holdfast_http::auth::keys::{MintError, is_subject};
use holdfast_http::auth::{Keys, Role};
use holdfast_marketplace::accounts::limits::TOKEN_TTL_S_MAX;
use zeroize::Zeroizing;

use crate::config::environment;
use crate::data_dir;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The node's data directory [default: $HOLDFAST_DATA_DIR, that of $HOLDFAST_CONFIG, or data]
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Sign without a data directory, with $HOLDFAST_CLUSTER_ID and $HOLDFAST_CLUSTER_SIGNING_KEY
    #[arg(long, conflicts_with = "data_dir")]
    from_variables: bool,
    /// What the token may do
    #[arg(long, value_parser = role())]
    role: Role,
    /// The token's subject; a new partner subject gets a new organisation
    #[arg(long, value_name = "SUBJECT", value_parser = subject)]
    sub: String,
    /// Lifetime in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 86_400,
        value_parser = clap::value_parser!(u64).range(1..=TOKEN_TTL_S_MAX))]
    ttl_s: u64,
}

/// Accepts the name of a role; the help lists them.
fn role() -> impl TypedValueParser<Value = Role> {
    PossibleValuesParser::new(Role::ALL.map(Role::name)).try_map(|name| name.parse())
}

/// Checked here, so that a wrong subject is a usage error (exit code 2).
fn subject(text: &str) -> Result<String, MintError> {
    if is_subject(text) { Ok(text.to_owned()) } else { Err(MintError::Subject) }
}

pub fn run(args: &Args) -> anyhow::Result<()> {
    let keys = if args.from_variables {
        keys_of_variables()?
    } else {
        let (identity, seed) =
            data_dir::peek_signing(&environment::data_dir(args.data_dir.clone())?)?;
        Keys::new(&identity.cluster_id, &seed)
    };
    super::output::say(keys.mint(args.role, &args.sub, args.ttl_s)?)
}

/// A short-lived token, signed with the key that the nodes have in the same variables.
pub fn of_variables(role: Role, subject: &str) -> anyhow::Result<String> {
    Ok(keys_of_variables()?.mint(role, subject, PROBE_TOKEN_TTL_S)?)
}

fn keys_of_variables() -> anyhow::Result<Keys> {
    let variable = |name: &str| std::env::var(name).ok().map(Zeroizing::new);
    let id = variable("HOLDFAST_CLUSTER_ID")
        .filter(|text| text.trim().len() == 32)
        .and_then(|text| u128::from_str_radix(text.trim(), 16).ok())
        .context("signing a token needs HOLDFAST_CLUSTER_ID, with 32 hexadecimal digits")?;
    let seed = variable("HOLDFAST_CLUSTER_SIGNING_KEY")
        .and_then(|text| data_dir::unhex(text.trim()).map(Zeroizing::new))
        .context(
            "signing a token needs HOLDFAST_CLUSTER_SIGNING_KEY, with 64 hexadecimal digits",
        )?;
    Ok(Keys::new(&format!("{id:032x}"), &seed))
}
