//! The node that a command talks to: the one that runs on a data directory, or the one at a URL.
//!
//! **Invariant:** the operator token goes to a URL only over TLS, or to a loopback address.

use std::net::IpAddr;
use std::path::PathBuf;

use anyhow::{Context, ensure};
use holdfast_client::{Client, Limits};
use http::Uri;
use http::uri::Scheme;
use zeroize::Zeroizing;

use crate::config::environment;
use crate::data_dir;

#[derive(Debug, clap::Args)]
pub struct Target {
    /// The node's data directory [default: $HOLDFAST_DATA_DIR, that of $HOLDFAST_CONFIG, or data]
    #[arg(long, value_name = "DIR", global = true)]
    pub data_dir: Option<PathBuf>,
    /// A node's operations listener, instead of --data-dir: https, or http to a loopback address
    /// [default: $HOLDFAST_ADMIN_URL]
    #[arg(long, global = true)]
    url: Option<String>,
    /// With --url: a file with the operator token [default: $HOLDFAST_OPS_TOKEN_FILE, or the token
    /// in $HOLDFAST_OPS_TOKEN]
    #[arg(long, value_name = "FILE", global = true)]
    token_file: Option<PathBuf>,
    /// With --url: trust the certificates in this PEM file instead of the system's [default:
    /// $HOLDFAST_ADMIN_CA_FILE]
    #[arg(long, value_name = "FILE", global = true)]
    ca_file: Option<PathBuf>,
}

impl Target {
    /// Refuses flags that do not go together. clap misses those on both sides of a subcommand.
    pub fn check(&self) -> anyhow::Result<()> {
        ensure!(
            self.url.is_none() || self.data_dir.is_none(),
            "--url and --data-dir both name a node: leave one out"
        );
        ensure!(
            self.is_remote() || (self.token_file.is_none() && self.ca_file.is_none()),
            "--token-file and --ca-file need --url"
        );
        Ok(())
    }

    /// For a command that talks to no node. It ignores the variable, which may be set for others.
    pub fn refuse_url(&self) -> anyhow::Result<()> {
        ensure!(
            self.url.is_none(),
            "this command works on files, not through a node: leave out --url, and run it on a \
             machine that can reach the files"
        );
        Ok(())
    }

    pub fn is_remote(&self) -> bool {
        self.url().is_some()
    }

    pub fn client(&self) -> anyhow::Result<Client> {
        self.client_with(Limits::default())
    }

    pub fn client_with(&self, limits: Limits) -> anyhow::Result<Client> {
        let Some(url) = self.url() else {
            let (addresses, token) = data_dir::peek_operator(&self.directory()?)?;
            let client = Client::new(&format!("http://{}", addresses.ops), limits)?;
            return Ok(client.with_token(&token)?);
        };
        ensure!(
            !exposes_token(&url),
            "{url}: plain http would show the operator token to the network. Use https and the \
             port of ops.tls.address, or a tunnel to a loopback address"
        );
        let ca_file = path_or_variable(self.ca_file.clone(), "HOLDFAST_ADMIN_CA_FILE");
        let client = Client::trusting(&url, limits, ca_file.as_deref())?;
        client.with_token(&self.token()?).context("the operator token must be one line of text")
    }

    /// The data directory of a node on this machine.
    pub fn directory(&self) -> anyhow::Result<PathBuf> {
        Ok(environment::data_dir(self.data_dir.clone())?)
    }

    /// Either flag overrides the variable.
    fn url(&self) -> Option<String> {
        let of_variable = || variable("HOLDFAST_ADMIN_URL").filter(|_| self.data_dir.is_none());
        self.url.clone().or_else(of_variable)
    }

    fn token(&self) -> anyhow::Result<Zeroizing<String>> {
        let Some(file) = path_or_variable(self.token_file.clone(), "HOLDFAST_OPS_TOKEN_FILE")
        else {
            let token = variable("HOLDFAST_OPS_TOKEN").map(Zeroizing::new);
            return token.context("no operator token: use --token-file, or set HOLDFAST_OPS_TOKEN");
        };
        let token = std::fs::read_to_string(&file).map(Zeroizing::new);
        let token = token.with_context(|| format!("cannot read {}", file.display()))?;
        ensure!(!token.trim().is_empty(), "{} is empty", file.display());
        Ok(token)
    }
}

/// An empty variable counts as unset.
fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|text| !text.is_empty())
}

fn path_or_variable(given: Option<PathBuf>, name: &str) -> Option<PathBuf> {
    given.or_else(|| variable(name).map(PathBuf::from))
}

/// Whether it is plain HTTP to another machine. The client refuses what is no URL.
fn exposes_token(url: &str) -> bool {
    let Ok(uri) = url.parse::<Uri>() else { return false };
    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    let is_loopback = host.eq_ignore_ascii_case("localhost")
        || host.parse::<IpAddr>().is_ok_and(|address| address.to_canonical().is_loopback());
    uri.scheme() == Some(&Scheme::HTTP) && !is_loopback
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_http_is_allowed_only_to_this_machine() {
        for url in ["http://127.0.0.1:1", "http://[::1]:1/", "http://LocalHost", "https://a.test"] {
            assert!(!exposes_token(url), "{url}");
        }
        for url in [
            "http://192.0.2.1:9090",
            "HTTP://a.test",
            "http://localhost.a.test",
            "http://127.0.0.1@a.test",
            "http://[2001:db8::1]:9090",
        ] {
            assert!(exposes_token(url), "{url}");
        }
    }
}
