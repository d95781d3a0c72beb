//! The overview for admins, put together from the state, the change feed and every node's answer.

mod inspection;
mod today;
mod view;

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use holdfast_api_types::limits::OVERVIEW_NODES_MAX;
use holdfast_api_types::overview::{Overview, Today};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::zone::{self, Zone};
use holdfast_telemetry::refusals::Refusals;
use tokio::runtime::Handle;
use tokio::task::JoinSet;

use self::today::Tally;
use crate::registry::Table;
use crate::{App, Error, waits};

/// The states of the backup and of the mirror. The binary provides them, because both are built on
/// this crate.
pub trait ExternalCopies: Send + Sync {
    /// `None` if this node writes no backup.
    fn backup(&self) -> Option<BackupState>;

    /// `None` without a mirror. An error says why its state cannot be read.
    fn mirror(&self) -> Option<BoxFuture<'_, Result<MirrorState, String>>>;
}

pub struct BackupState {
    /// The log time of the newest entry in the backup.
    pub newest: Option<LogTimeMs>,
    /// Why the last attempt failed.
    pub error: Option<String>,
}

pub struct MirrorState {
    /// `following`, `resynchronising`, `waiting` or `failing`.
    pub state: String,
    pub lag_changes: u64,
    pub lag_seconds: f64,
    pub error: Option<String>,
}

/// The mails that are not delivered.
pub struct MailBacklog {
    pub waiting: u64,
    pub given_up: u64,
}

/// Reports on the whole deployment, and answers the other nodes' questions about this one.
pub struct Inspector {
    app: App,
    refusals: Arc<Refusals>,
    today: Tally,
    /// For long work, which would keep the other connections of a request thread waiting.
    runtime: Handle,
    pub copies: Box<dyn ExternalCopies>,
}

impl Inspector {
    /// It works on the current runtime.
    pub fn new(app: App, refusals: Arc<Refusals>, copies: Box<dyn ExternalCopies>) -> Self {
        Self { app, refusals, today: Tally::default(), runtime: Handle::current(), copies }
    }

    /// The overview, for a caller whose permission was checked.
    pub async fn overview(self: &Arc<Self>) -> Result<Overview, Error> {
        // A set with one task, so that the work ends with the request.
        let mut work = JoinSet::new();
        work.spawn_on(Arc::clone(self).gather(), &self.runtime);
        let ended = waits::outside(work.join_next()).await;
        ended.and_then(Result::ok).ok_or(Error::Internal)?
    }

    pub fn mail_backlog(&self) -> MailBacklog {
        let rows = |table: Table| self.app.reader().registry().count(table as u8) as u64;
        MailBacklog { waiting: rows(Table::Letters), given_up: rows(Table::DeadLetters) }
    }

    async fn gather(self: Arc<Self>) -> Result<Overview, Error> {
        let zone = Zone::find(zone::DEFAULT).ok_or(Error::Internal)?;
        let date = zone.night_at(self.app.now_ms());
        let midnight = zone.instant(date, 0);
        let answers = self.summaries(midnight.0).await;
        let counts = self.today.count(self.app.node().change_feed(), midnight).await;
        let counts = counts.map_err(|error| {
            tracing::error!(
                %error,
                "the overview cannot read the change feed. Guests are not affected. Ask another \
                 node, and check this one's disk"
            );
            Error::Internal
        })?;
        let summaries = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
        let mut refusals = BTreeMap::new();
        for (code, count) in summaries().flat_map(|summary| &summary.refusals) {
            *refusals.entry(code.clone()).or_default() += count;
        }
        let newest = summaries().map(|summary| summary.applied).max().unwrap_or(0);
        let nodes = answers
            .iter()
            .map(|(node, answer)| view::node_health(*node, answer.as_ref().ok(), newest));
        Ok(Overview {
            hotels: view::hotel_counts(self.app.reader()),
            live_holds: self.app.node().status().live_holds,
            today: Today {
                date: date.to_string(),
                holds: counts.holds,
                bookings: counts.bookings,
                cancellations: counts.cancellations,
                complete: counts.is_complete,
                refusals,
            },
            nodes: nodes.take(OVERVIEW_NODES_MAX).collect(),
            backup_age_s: summaries().filter_map(|it| it.backup_age_ms).min().map(|ms| ms / 1_000),
        })
    }
}
