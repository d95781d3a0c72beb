//! `holdfast config`: shows the configuration that a node would use, and the documented defaults.

use std::path::PathBuf;

use anyhow::Context;
use serde_json::json;

use super::output::{self, say};
use crate::config::production::{self, Finding, Level};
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
        /// List what is unsafe with real guests, instead of the values; exit code 1 if anything is
        #[arg(long)]
        production: bool,
        /// Print JSON instead of TOML
        #[arg(long)]
        json: bool,
    },
    /// Print a configuration file with every key, its meaning and its default
    Reference,
    /// Pay, capture and refund 20 baht in your Stripe sandbox, with the test key of a configuration
    TryStripe {
        /// A TOML file [default: $HOLDFAST_CONFIG, or none]
        file: Option<PathBuf>,
    },
}

/// `false` if the configuration is valid, but unsafe for production.
pub fn run(call: Call) -> anyhow::Result<bool> {
    if let Call::TryStripe { file } = call {
        let payments = check(file, &Flags::default())?.check()?.payments;
        // Stripe's own reason for a refusal is in the log.
        tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).init();
        return super::on_runtime(payments.try_stripe(|step| _ = say(step))).map(|()| true);
    }
    let Call::Check { file, flags, production, json } = call else {
        return say(reference::TEXT.trim_end()).map(|()| true);
    };
    let layers = output::with_verdict(json, check(file, &flags))?;
    if production {
        return show_findings(&production::review(&layers)?, json);
    }
    show_settings(layers.effective(), json).map(|()| true)
}

/// `false` if one of them is unsafe.
fn show_findings(findings: &[Finding], json: bool) -> anyhow::Result<bool> {
    let wrong = findings.iter().filter(|finding| finding.level == Level::Unsafe);
    let wrong: Vec<String> = wrong.map(Finding::to_string).collect();
    let is_safe = wrong.is_empty();
    if json {
        output::json(&json!({"ok": is_safe, "wrong": wrong, "findings": findings}))?;
        return Ok(is_safe);
    }
    for Finding { level, key, harm, remedy } in findings {
        let level = if *level == Level::Unsafe { "unsafe" } else { "note" };
        say(format!("{level}: {key}\n  {harm}\n  {remedy}"))?;
    }
    say(if is_safe {
        "The configuration is valid, and nothing unsafe was found."
    } else {
        "The configuration is valid, but unsafe for production."
    })?;
    Ok(is_safe)
}

fn show_settings(settings: Vec<Setting>, json: bool) -> anyhow::Result<()> {
    if json {
        return output::json(&json!({"ok": true, "settings": settings}));
    }
    for Setting { key, value, source } in settings {
        say(format!("{:<48} # {source}", format!("{key} = {value}")))?;
    }
    say("# The configuration is valid.")
}

/// Also checks what a start needs of this machine.
fn check(file: Option<PathBuf>, flags: &Flags) -> anyhow::Result<Layers> {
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
    Ok(layers)
}
