//! `holdfast config`: shows the configuration that a node would use, and the documented defaults.

use std::path::PathBuf;

use anyhow::Context;
use serde_json::json;

use super::output::{self, say};
use crate::config::{Flags, Layers, Setting, environment, reference};
use crate::data_dir::restored::deployment_key;
use crate::memory;

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// Check a configuration, and print each value in effect with its source
    Check {
        /// A TOML file [default: $HOLDFAST_CONFIG, or none]
        file: Option<PathBuf>,
        #[command(flatten)]
        flags: Flags,
        /// Print JSON instead of TOML
        #[arg(long)]
        json: bool,
    },
    /// Print a configuration file with every key, its meaning and its default
    Reference,
}

pub fn run(call: Call) -> anyhow::Result<()> {
    let Call::Check { file, flags, json } = call else { return say(reference::TEXT.trim_end()) };
    let settings = output::with_verdict(json, check(file, &flags))?;
    if json {
        return output::json(&json!({"ok": true, "settings": settings}));
    }
    for Setting { key, value, source } in settings {
        say(format!("{:<48} # {source}", format!("{key} = {value}")))?;
    }
    say("# The configuration is valid.")
}

/// Also checks what a start needs of this machine.
fn check(file: Option<PathBuf>, flags: &Flags) -> anyhow::Result<Vec<Setting>> {
    let layers = Layers::of_file(environment::file(file).as_deref())?;
    let layers = layers.with_environment()?.with_flags(flags)?;
    let config = layers.check()?;
    memory::bytes_of(config.memory_reserve_mib)?;
    if let Some(cluster) = config.cluster {
        cluster.keys.as_deref().map(deployment_key).transpose().context("cluster.keys")?;
        if let Some(tls) = &cluster.tls {
            tls.check(cluster.node).context("cluster.tls")?;
        }
    }
    Ok(layers.effective())
}
