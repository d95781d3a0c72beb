//! Webhooks as one node takes part in them: any node manages them, and the leader sends.
//!
//! Requests write only an `endpoint::Endpoint`, and the leader alone writes a
//! `progress::Progress`, so that neither keeps the other's transactions from succeeding.

pub mod dial;
mod endpoint;
#[cfg(test)]
mod layouts;
pub mod limits;
mod log;
mod manage;
mod message;
mod progress;
mod runner;
mod seats;
mod secret;
mod turn;

use std::sync::Arc;

use self::dial::Dialer;
use crate::App;
use crate::accounts::Identity;

/// Each module adds its use cases.
pub struct Webhooks {
    app: App,
    identity: Arc<Identity>,
    dialer: Dialer,
}

impl Webhooks {
    /// `allow_private` allows plain HTTP, and addresses that are not public.
    pub fn new(app: App, identity: Arc<Identity>, allow_private: bool) -> Self {
        Self { app, identity, dialer: Dialer::new(allow_private) }
    }

    /// How many webhooks of all organisations are enabled, and how many of those have failed last.
    /// Reads them all.
    pub fn enabled_and_failing(&self) -> (u64, u64) {
        let all = self.app.rows::<endpoint::Endpoint>(None).map(|(_, endpoint)| endpoint);
        all.filter(|it| it.disabled.is_none()).fold((0, 0), |(enabled, failing), endpoint| {
            let progress = progress::Progress::stored(&self.app, &endpoint);
            (enabled + 1, failing + u64::from(progress.is_ok_and(|it| it.breaker.is_some())))
        })
    }
}
