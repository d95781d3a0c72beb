//! The flags that name a server and the token for it.

use std::path::PathBuf;

use anyhow::Context;

use crate::{Client, Limits};

#[derive(Debug, clap::Args)]
pub struct Server {
    /// URL of the server [default: $HOLDFAST_URL, or http://127.0.0.1:8080]
    #[arg(long)]
    url: Option<String>,
    /// An API key or access token. Other users of this machine can see it [default: $HOLDFAST_TOKEN]
    #[arg(long)]
    token: Option<String>,
    /// A file that contains the token
    #[arg(long, value_name = "FILE", conflicts_with = "token")]
    token_file: Option<PathBuf>,
    /// For https: trust the certificates in this PEM file instead of the system's
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

impl Server {
    pub fn client(&self) -> anyhow::Result<Client> {
        let token = match &self.token_file {
            Some(file) => std::fs::read_to_string(file)
                .with_context(|| format!("cannot read {}", file.display()))?,
            None => or_variable(self.token.as_deref(), "HOLDFAST_TOKEN")
                .context("no token: use --token-file or --token, or set HOLDFAST_TOKEN")?,
        };
        Ok(self.anonymous()?.with_token(&token)?)
    }

    /// A client without a token.
    pub fn anonymous(&self) -> anyhow::Result<Client> {
        let url = or_variable(self.url.as_deref(), "HOLDFAST_URL");
        let url = url.as_deref().unwrap_or("http://127.0.0.1:8080");
        Ok(Client::trusting(url, Limits::default(), self.ca_file.as_deref())?)
    }
}

fn or_variable(flag: Option<&str>, name: &str) -> Option<String> {
    flag.map(str::to_owned).or_else(|| std::env::var(name).ok())
}
