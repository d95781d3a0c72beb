//! Resynchronisation: when the feed cannot bring the tables up to date, a snapshot does.
//!
//! History that the feed still has follows afterwards. **Invariant:** all tables change in one
//! transaction that blocks no reader, and the feed has a note of it before it commits.

use std::sync::atomic::Ordering;

use holdfast_engine::command::Transact;
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::{Command, Night, Verb};
use holdfast_marketplace::history::is_given_up;
use holdfast_replication::SubmitError;
use holdfast_replication::feed::{Position, Wanted};

use super::Runner;
use crate::Error;
use crate::limits::{FEED_SHORT_MS, RESYNC_RETRY_MAX};
use crate::position::Progress;
use crate::snapshot::{self, Target, copy};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    Empty,
    /// New columns need their values.
    Migrated,
    Requested,
    /// The feed no longer has the next change.
    FeedGone,
    /// The tables have changes that this log lacks.
    Diverged,
}

impl Reason {
    const fn name(self) -> &'static str {
        match self {
            Self::Empty => "empty",
            Self::Migrated => "migrated",
            Self::Requested => "requested",
            Self::FeedGone => "feed_gone",
            Self::Diverged => "diverged",
        }
    }
}

impl Runner<'_> {
    pub async fn reason_at_start(&self) -> Result<Option<Reason>, Error> {
        // Relaxed: only this task uses it.
        let is_suspect = self.mirror.is_suspect.load(Ordering::Relaxed);
        Ok(match self.stored.progress.schema_version {
            0 => Some(Reason::Empty),
            _ if is_suspect || !self.is_in_log().await? => Some(Reason::Diverged),
            version if version < self.database.version => Some(Reason::Migrated),
            _ => self.stored.awaits_resync(self.database.version).then_some(Reason::Requested),
        })
    }

    pub async fn resync(&mut self, reason: Reason) -> Result<(), Error> {
        let node = &self.mirror.node;
        let before = self.stored.progress;
        tracing::info!(reason = reason.name(), "resynchronising the mirror");
        self.back_off.most = RESYNC_RETRY_MAX;
        // So that every node's status shows it, and a successor finishes it.
        self.database.run("UPDATE mirror_position SET resyncs_asked = resyncs_asked + 1").await?;
        let asked = self.database.stored().await?.ok_or(Error::Fenced)?.resyncs_asked;
        let written = self.end_of_history(reason).await?;
        *self.mirror.running.lock() = Some(written);

        let index = self.database.alive_during(snapshot::take(node)).await??;
        let first_night = if self.database.is_empty().await? {
            self.fill(index).await?
        } else {
            self.replace(index, reason).await?
        };
        self.database.drop_lost_revisions().await?;
        self.database.close_nights("", Night::default()..first_night, node.reader()).await?;
        let end = Position::after_entry(index);
        let feed = node.change_feed().status();
        // A feed that turns over quickly would drop its oldest changes again before they are written.
        let is_short = feed.oldest_ms.is_none_or(|ms| ms + FEED_SHORT_MS > node.now_ms().0);
        let kept = if reason == Reason::FeedGone && is_short { end } else { feed.oldest };
        let position = written.max(kept).min(end);
        self.database.alive_during(self.announce(reason, written, position)).await??;
        self.commit(Progress {
            position,
            changed_ms: before.changed_ms.filter(|_| position == before.position),
            snapshot_index: index,
            imports_index: index,
            first_night,
            schema_version: self.database.version,
            resyncs_done: asked,
        })
        .await?;
        // Relaxed: only this task uses it.
        self.mirror.is_suspect.store(false, Ordering::Relaxed);
        metrics::counter!("holdfast_mirror_resyncs_total").increment(1);
        tracing::info!(index, "the mirror is resynchronised");
        Ok(())
    }

    /// Begins the transaction, and writes the rows into empty tables. Returns the first night.
    async fn fill(&mut self, index: u64) -> Result<Night, Error> {
        let database = &mut self.database;
        database.run("BEGIN; SET LOCAL enable_nestloop = off").await?;
        for table in database.state() {
            database.check_types(&table).await?;
        }
        database.begin_fill().await?;
        let (first_night, _) = copy(&self.mirror.node, index, Target::Empty, database).await?;
        database.end_fill().await?;
        Ok(first_night)
    }

    /// The same for tables that have rows.
    async fn replace(&mut self, index: u64, reason: Reason) -> Result<Night, Error> {
        let database = &mut self.database;
        for table in database.state() {
            // Now, because another type would fail a comparison with a less clear error.
            database.check_types(&table).await?;
            database.run(&table.begin_comparison()).await?;
        }
        let (first_night, days) =
            copy(&self.mirror.node, index, Target::Differences, database).await?;
        database.partition("", &days).await?;
        database.run("BEGIN; SET LOCAL enable_nestloop = off").await?;
        if reason != Reason::Diverged {
            database.end_forgotten_holds().await?;
        }
        let mut tables = database.state();
        // The nights first, because they need the staged room types.
        tables.sort_by_key(|table| !table.is_sorted);
        for table in tables {
            database.check_types(&table).await?;
            if !table.is_sorted {
                database.run(&table.compare("true")).await?;
            }
            database.run(&table.replace()).await?;
        }
        Ok(first_night)
    }

    /// Whether the last change that was written is one of this log, as far as the feed can tell.
    /// An older copy of a data directory uses positions again, but at later times.
    async fn is_in_log(&self) -> Result<bool, Error> {
        let Progress { position, changed_ms, imports_index, .. } = self.stored.progress;
        let feed = self.mirror.node.change_feed();
        let state = self.mirror.node.reader();
        if [position.index, imports_index]
            .into_iter()
            .any(|index| index > state.applied_index() || is_given_up(state, index))
        {
            return Ok(false);
        }
        let Some(at_ms) = changed_ms.filter(|_| position > feed.status().oldest) else {
            return Ok(true);
        };
        let just_before = match position.ordinal.checked_sub(1) {
            Some(ordinal) => Position { ordinal, ..position },
            None => Position::after_entry(position.index - 1),
        };
        let block = feed.after(Some(just_before), Wanted::default()).await?;
        let found = block.iter().next().transpose()?;
        Ok(found.is_some_and(|it| (it.position, it.at_ms) == (position, at_ms)))
    }

    /// The last change of this log that `audit_log` has.
    async fn end_of_history(&self, reason: Reason) -> Result<Position, Error> {
        if !matches!(reason, Reason::Empty | Reason::Diverged) {
            return Ok(self.stored.progress.position);
        }
        let query = "SELECT (extract(epoch FROM at) * 1000)::int8, position FROM audit_log
            ORDER BY at DESC, position DESC LIMIT 1";
        let Some(last) = self.database.client.query_opt(query, &[]).await? else {
            return Ok(Position::START);
        };
        let position: Position =
            last.try_get::<_, &str>(1)?.parse().map_err(|_| Error::Position)?;
        let at_ms = last.try_get::<_, i64>(0)?.cast_unsigned();
        let feed = self.mirror.node.change_feed();
        let mut end = feed.before_time(at_ms);
        loop {
            let block = feed.after(Some(end), Wanted::default()).await?;
            let changes = block.iter().flatten();
            let written = changes.take_while(|it| (it.at_ms.0, it.position) <= (at_ms, position));
            match written.last() {
                Some(change) => end = change.position,
                None => return Ok(end),
            }
        }
    }

    /// Notes it in the feed. The history lacks the changes after `written`, up to `position`.
    async fn announce(
        &self,
        reason: Reason,
        written: Position,
        position: Position,
    ) -> Result<(), Error> {
        let mut note = Note::new(Topic::Mirror, &self.database.schema, reason.name());
        if written < position {
            note = note.changed(&written.to_string(), &position.to_string());
            tracing::warn!(
                after = %written, upto = %position,
                "the feed no longer has changes that the mirror lacks: a snapshot brings it up to \
                 date, but its audit_log has a gap. Guests are not affected. Run `holdfast admin \
                 audit` to read what is missing"
            );
        }
        let transact = Transact { notes: vec![note], ..Transact::default() };
        let node = &self.mirror.node;
        let command = Command::plain(Verb::Transact(transact.into()));
        match node.submit(command.clone(), None).await {
            Err(SubmitError::NotLeader { .. }) => node.resubmit(command).await?,
            submitted => submitted?,
        };
        Ok(())
    }
}
