//! The server that a command talks to, and how long to keep trying when it does not answer.

use std::time::{Duration, Instant};

use anyhow::bail;
use serde::de::DeserializeOwned;

use crate::client::backoff;
use crate::server::Server;
use crate::{Client, Error, Request, clock};

#[derive(Debug, clap::Args)]
pub struct Remote {
    #[command(flatten)]
    pub server: Server,
    /// Give up after failing for this many seconds
    #[arg(long, value_name = "N", default_value_t = 120)]
    patience_s: u64,
}

impl Remote {
    pub fn patience(&self) -> Patience {
        Patience { most: Duration::from_secs(self.patience_s), failing: None, was_reached: false }
    }
}

/// Decides whether to try again.
pub struct Patience {
    most: Duration,
    /// Since when, and how often, attempts have failed without any progress.
    failing: Option<(Instant, u32)>,
    was_reached: bool,
}

impl Patience {
    /// Notes progress.
    pub fn renew(&mut self) {
        (self.failing, self.was_reached) = (None, true);
    }

    /// Reads something that includes all acknowledged writes.
    pub async fn get<T: DeserializeOwned>(
        &mut self,
        client: &Client,
        path: String,
    ) -> anyhow::Result<T> {
        let request = Request::get_linearizable(path);
        loop {
            match client.send(&request).await.and_then(|reply| reply.ok()) {
                Ok(found) => {
                    self.renew();
                    return Ok(found);
                }
                Err(error) => self.after(error).await?,
            }
        }
    }

    /// Waits before the next attempt; fails if there is no point in one.
    pub async fn after(&mut self, error: Error) -> anyhow::Result<()> {
        let may_pass = match error {
            // At the start, that is more likely a wrong address or certificate.
            Error::Connect { .. } => self.was_reached,
            Error::Timeout(_) | Error::Broken(_) => true,
            Error::Refused { status, .. } => matches!(status, 408 | 429 | 502..=504),
            _ => false,
        };
        if !may_pass {
            return Err(error.into());
        }
        self.was_reached = true;
        let (since, attempts) = self.failing.get_or_insert((clock::instant(), 0));
        *attempts += 1;
        if clock::instant() - *since >= self.most {
            bail!("gave up after {} s: {error}", self.most.as_secs());
        }
        tokio::time::sleep(backoff(*attempts)).await;
        Ok(())
    }
}
