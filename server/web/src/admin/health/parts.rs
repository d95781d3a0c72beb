//! Each part of the deployment as a card: how it is, its numbers, and what to do if it is not well.

use std::time::Duration;

use holdfast_api_types::overview::NodeHealth;
use holdfast_engine::civil::LogTimeMs;
use holdfast_marketplace::events::feed_view::Feed;
use holdfast_marketplace::waits;
use tokio::time::timeout;

use crate::admin::labels::{count, duration};
use crate::limits::{
    HEALTH_BACKUP_AGE_S_MAX, HEALTH_MAIL_WAIT_S_MAX, HEALTH_MIRROR_LAG_S_MAX, HEALTH_MIRROR_WAIT_S,
    HEALTH_NODE_LAG_MAX, HEALTH_READER_LAG_MAX,
};
use crate::prelude::*;

pub struct Part {
    pub title: &'static str,
    pub tone: Tone,
    pub facts: Vec<(String, String)>,
    /// What the tone means, and what to do.
    pub advice: &'static str,
    /// The error as the node logs it, in English.
    pub error: Option<String>,
}

#[derive(Clone, Copy)]
pub enum Tone {
    Good,
    Warn,
    Bad,
    /// Not set up.
    Off,
}

impl Part {
    fn new(title: &'static str, tone: Tone, advice: &'static str) -> Self {
        Self { title, tone, facts: Vec::new(), advice, error: None }
    }

    fn fact(mut self, name: &str, value: String) -> Self {
        self.facts.push((name.to_owned(), value));
        self
    }

    /// The class of its badge, and the text.
    pub fn badge(&self, ctx: &PageContext) -> (&'static str, &'static str) {
        match self.tone {
            Tone::Good => ("good", ctx.t("Working")),
            Tone::Warn => ("warn", ctx.t("Needs attention")),
            Tone::Bad => ("bad", ctx.t("Failing")),
            Tone::Off => ("off", ctx.t("Not set up")),
        }
    }
}

const WELL: (Tone, &str) = (Tone::Good, "");

pub fn cluster(ctx: &PageContext, nodes: &[NodeHealth]) -> Part {
    let status = ctx.state.node().status();
    let answering = nodes.iter().filter(|node| node.reachable).count();
    let (tone, advice) = if status.stuck.is_some() || !nodes.iter().any(|node| node.leads) {
        (Tone::Bad, ctx.t("Bookings may fail. Call an operator now."))
    } else if answering < nodes.len() {
        (Tone::Warn, ctx.t("A node does not answer. Ask an operator to bring it back."))
    } else if nodes.iter().any(|node| node.lag_entries > Some(HEALTH_NODE_LAG_MAX)) {
        (Tone::Warn, ctx.t("A node is far behind. Tell an operator if it does not catch up."))
    } else {
        WELL
    };
    Part {
        error: status.stuck.map(|why| why.to_string()),
        ..Part::new(ctx.t("Cluster"), tone, advice)
    }
    .fact(ctx.t("Nodes that answer"), ctx.t("{0} of {1}").with(answering).with(nodes.len()))
    .fact(ctx.t("Writes waiting here"), count(status.queued))
    .fact(ctx.t("Free disk space here"), megabytes(status.disk_free))
}

pub fn backup(ctx: &PageContext, age_s: Option<u64>) -> Part {
    let backup = ctx.state.inspector.copies.backup();
    let error = backup.as_ref().and_then(|backup| backup.error.clone());
    let (tone, advice) = if backup.is_none() && age_s.is_none() {
        (Tone::Off, ctx.t("No backup is written. An operator can set one up."))
    } else if error.is_none() && age_s.is_some_and(|age| age < HEALTH_BACKUP_AGE_S_MAX) {
        WELL
    } else {
        let tone = if error.is_some() { Tone::Bad } else { Tone::Warn };
        (tone, ctx.t("The backup lacks recent bookings. Ask an operator to check it."))
    };
    let part = Part { error, ..Part::new(ctx.t("Backup"), tone, advice) };
    age_s
        .into_iter()
        .fold(part, |part, age| part.fact(ctx.t("Age of the backup"), duration(ctx, age)))
}

pub async fn mirror(ctx: &PageContext) -> Part {
    let title = ctx.t("Reporting mirror");
    let Some(reading) = ctx.state.inspector.copies.mirror() else {
        return Part::new(title, Tone::Off, ctx.t("No copy is kept in PostgreSQL."));
    };
    let old = ctx.t("Reports from PostgreSQL may be out of date. Guests are not affected.");
    let wait = Duration::from_secs(HEALTH_MIRROR_WAIT_S);
    let status = match waits::outside(timeout(wait, reading)).await {
        Ok(Ok(status)) => status,
        failed => {
            let error = failed.ok().and_then(Result::err);
            return Part { error, ..Part::new(title, Tone::Bad, old) };
        }
    };
    let lag_s = Duration::try_from_secs_f64(status.lag_seconds).unwrap_or_default().as_secs();
    let (tone, advice) = match status.state.as_str() {
        "following" if lag_s <= HEALTH_MIRROR_LAG_S_MAX => WELL,
        "failing" => (Tone::Bad, old),
        _ => (Tone::Warn, old),
    };
    Part { error: status.error, ..Part::new(title, tone, advice) }
        .fact(ctx.t("Changes to copy"), count(status.lag_changes))
        .fact(ctx.t("Behind by"), duration(ctx, lag_s))
}

pub fn feed(ctx: &PageContext) -> Part {
    let status = ctx.state.node().change_feed().status();
    let feed = Feed::from(&status);
    let (tone, advice) = if feed.readers.iter().any(|it| it.behind_entries > HEALTH_READER_LAG_MAX)
    {
        (Tone::Warn, ctx.t("A reader is far behind. Tell an operator if it does not catch up."))
    } else {
        WELL
    };
    let mut part = Part::new(ctx.t("Change feed"), tone, advice)
        .fact(ctx.t("Changes kept"), count(feed.changes))
        .fact(ctx.t("Size on disk"), megabytes(feed.bytes));
    if let Some(at) = status.oldest_ms {
        let age_s = ctx.state.now_ms().since(LogTimeMs(at)) / 1_000;
        part = part.fact(ctx.t("Age of the oldest"), duration(ctx, age_s));
    }
    feed.readers.iter().fold(part, |part, reader| {
        part.fact(&ctx.t("Entries unread by {0}").with(&reader.name), count(reader.behind_entries))
    })
}

pub fn mail(ctx: &PageContext) -> Part {
    let backlog = ctx.state.inspector.mail_backlog();
    let wait_s = ctx.state.mailer.longest_wait_ms().map(|ms| ms / 1_000);
    let (tone, advice) = if wait_s > Some(HEALTH_MAIL_WAIT_S_MAX) {
        (Tone::Warn, ctx.t("Mails are late. Ask an operator to check the mail server."))
    } else if backlog.given_up > 0 {
        (Tone::Warn, ctx.t("Some mails were given up. They are listed below."))
    } else if ctx.state.settings.mail.is_none() {
        (Tone::Off, ctx.t("No mail server is set up, so guests get no mails."))
    } else {
        WELL
    };
    Part::new(ctx.t("Outgoing mail"), tone, advice)
        .fact(ctx.t("Waiting to be sent"), count(backlog.waiting))
        .fact(ctx.t("Longest wait"), duration(ctx, wait_s.unwrap_or(0)))
        .fact(ctx.t("Given up"), count(backlog.given_up))
}

pub fn webhooks(ctx: &PageContext, enabled: u64, failing: u64) -> Part {
    let (tone, advice) = if failing > 0 {
        (
            Tone::Warn,
            ctx.t("Some partners' systems do not take their events. Holdfast keeps trying."),
        )
    } else {
        WELL
    };
    Part::new(ctx.t("Webhooks"), tone, advice)
        .fact(ctx.t("Enabled"), count(enabled))
        .fact(ctx.t("Failing"), count(failing))
}

fn megabytes(bytes: u64) -> String {
    format!("{} MB", count(bytes.div_ceil(1_000_000)))
}
