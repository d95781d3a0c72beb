//! Mail as one node takes part in it: any node queues, and the leader sends.
//!
//! The queue is a table of the registry. **Invariant:** a mail leaves it only when the server has
//! taken it, when it becomes a dead letter, or when what it is about is gone.

mod account;
mod arrival;
mod calendar;
mod dead;
mod decisions;
mod erasure;
#[cfg(test)]
mod layouts;
pub mod letter;
pub mod limits;
mod notes;
mod notices;
mod pace;
pub mod page;
mod payments;
mod prices;
mod queue;
mod refusal;
mod resend;
mod rooms;
mod sender;
mod ses;
pub mod settings;
mod smtp;
mod stays;
mod steps;
pub mod tls;
mod transfers;
pub mod words;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use tokio::time::sleep;

use self::limits::MAILS_LOOK_EVERY;
pub(crate) use self::queue::queue_account_mail;
pub use self::resend::resend_confirmation;
use self::ses::Ses;
pub use self::settings::Settings;
use self::tls::Tls;
use crate::App;
use crate::accounts::Identity;
use crate::jobs::{Job, OnLoss};
use crate::limits::PROGRESS_CONFIRM_EVERY;
use crate::saved_searches::price_fall::keep_watching_prices;

/// Each module adds its part.
pub struct Mailer {
    pub(crate) app: App,
    pub(crate) identity: Arc<Identity>,
    /// `None`: nothing is queued or sent.
    settings: Option<Settings>,
    data_dir: PathBuf,
    tls: Tls,
    ses: Ses,
}

impl Mailer {
    /// `identity` must have the same settings, through [`Identity::with_mail`].
    pub fn new(
        app: App,
        identity: Arc<Identity>,
        settings: Option<Settings>,
        data_dir: &Path,
    ) -> Self {
        Self {
            app,
            identity,
            settings,
            data_dir: data_dir.to_owned(),
            tls: Tls::default(),
            ses: Ses::default(),
        }
    }

    /// Queues and sends while this node leads.
    pub fn job(self: Arc<Self>) -> Job {
        metrics::gauge!("holdfast_mails_paused").set(0.0);
        let on_loss = OnLoss::Cancel { clean_up: reset_gauges };
        Job::on_leader("mail", MAILS_LOOK_EVERY, on_loss, move || self.clone().lead())
    }

    async fn lead(self: Arc<Self>) {
        // A restored queue may have mails to people who were erased since.
        while crate::erasure::are_pending(&self.data_dir) {
            sleep(MAILS_LOOK_EVERY).await;
        }
        let Some(settings) = &self.settings else {
            self.stop_following().await;
            return sleep(PROGRESS_CONFIRM_EVERY).await;
        };
        tokio::select! {
            biased;
            () = Box::pin(self.keep_following()) => {}
            () = Box::pin(self.keep_reminding()) => {}
            () = Box::pin(keep_watching_prices(&self.app)) => {}
            () = Box::pin(self.keep_sending(settings)) => {}
        }
    }
}

fn reset_gauges() {
    metrics::gauge!("holdfast_mails_waiting").set(0.0);
    metrics::gauge!("holdfast_mails_paused").set(0.0);
}
