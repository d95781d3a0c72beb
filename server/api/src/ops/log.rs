//! `GET /v1/ops/log`: applied entries of this node's log, in words.
//!
//! The log says what was asked for; the audit trail says what came of it. **Invariant:** a page
//! takes bounded work.

mod words;

use std::io;

use crate::limits::{LOG_PAGE_ENTRIES_MAX, LOG_PAGE_WORK_MAX};
use axum::Json;
use axum::extract::State;
use holdfast_api_types::instant;
use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::{Command, Reader, Verb};
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_replication::backup::StoredEntry;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogQuery {
    /// Read forwards from this index; without it, backwards from `to`.
    pub from: Option<u64>,
    /// Included. Default: the last applied entry.
    pub to: Option<u64>,
    pub limit: usize,
    /// Whether entries that only keep the log going are wanted too.
    #[serde(default)]
    pub all: bool,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Entries {
    /// Oldest first.
    pub items: Vec<EntryView>,
    /// The index that would be read next, if there is one.
    pub next: Option<u64>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct EntryView {
    pub index: u64,
    pub term: u64,
    /// Log time, RFC 3339; Raft's own entries have none.
    pub at: Option<String>,
    pub commands: Vec<CommandView>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CommandView {
    /// A role and an id, or `system`.
    pub by: String,
    pub text: String,
    pub trace_id: Option<String>,
}

pub(super) async fn read(
    State(state): State<AppState>,
    Query(request): Query<LogQuery>,
) -> Result<Json<Entries>, Problem> {
    super::check_limit(request.limit, LOG_PAGE_ENTRIES_MAX)?;
    let first = state.node().status().purged.map_or(0, |purged| purged + 1);
    let applied = state.reader().applied_index();
    let from = request.from.unwrap_or(first);
    let to = request.to.map_or(applied, |to| to.min(applied));
    if from < first || request.to.is_some_and(|to| to < from) {
        let why = format!("must name entries that the log has, in order: {first} to {applied}");
        let field = if from < first { "?from" } else { "?to" };
        return Err(Problem::field(field, "field.range", Message::untranslated(why)).of_request());
    }
    let read = move || match request.from {
        Some(_) => page(&state, from..=to, request),
        None => page(&state, (from..=to).rev(), request),
    };
    from_disk(read).await.map(Json)
}

/// Runs work that reads the log.
pub(super) async fn from_disk<T: Send + 'static>(
    read: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, Problem> {
    let read = tokio::task::spawn_blocking(read).await;
    read.unwrap_or_else(|panic| Err(panic.into())).map_err(|error| {
        tracing::error!(
            %error,
            "an operator's call could not read the log. Guests are not affected yet, but the next \
             start may fail. Check the disk, and run `holdfast admin verify`"
        );
        Problem::internal()
    })
}

fn page(
    state: &AppState,
    mut indexes: impl Iterator<Item = u64>,
    request: LogQuery,
) -> io::Result<Entries> {
    let mut items = Vec::new();
    let mut work = 0;
    while items.len() < request.limit
        && work < LOG_PAGE_WORK_MAX
        && let Some(index) = indexes.next()
    {
        work += 1;
        let Some(entry) = state.node().backup_log().entry(index)? else { continue };
        let commands = match commands(&entry)? {
            Some(commands) => {
                work += commands.len();
                let wanted = commands.iter().filter(|it| request.all || !is_routine(&it.verb));
                wanted.map(|command| CommandView::of(command, state.reader())).collect()
            }
            None => vec![CommandView::of_raft(&entry)],
        };
        if request.all || !commands.is_empty() {
            let at = entry.at_ms().map(|ms| instant::utc(LogTimeMs(ms)));
            items.push(EntryView { index, term: entry.leader().0, at, commands });
        }
    }
    items.sort_unstable_by_key(|entry| entry.index);
    Ok(Entries { items, next: indexes.next() })
}

/// The command of a trace in an entry, if the log still has it and it is the only one. Blocks.
pub(super) fn command_of(state: &AppState, index: u64, trace: &str) -> io::Result<Option<String>> {
    let Some(entry) = state.node().backup_log().entry(index)? else { return Ok(None) };
    let commands = commands(&entry)?.unwrap_or_default().iter();
    let mut found = commands.filter(|command| trace_id(command).as_deref() == Some(trace));
    let only = found.next().filter(|_| found.next().is_none());
    Ok(only.map(|command| words::of(&command.verb, state.reader())))
}

fn commands(entry: &StoredEntry) -> io::Result<Option<&[Command]>> {
    let batch = entry.batch().map_err(|error| io::Error::other(error.to_string()))?;
    Ok(batch.map(|batch| &*batch.commands))
}

fn is_routine(verb: &Verb) -> bool {
    matches!(verb, Verb::Tick(_)) || matches!(verb, Verb::ConfirmFeed(it) if it.upto.is_some())
}

fn trace_id(command: &Command) -> Option<String> {
    let id = u128::from_be_bytes(command.origin.as_ref()?.trace);
    (id != 0).then(|| format!("{id:032x}"))
}

impl CommandView {
    fn of(command: &Command, reader: &Reader) -> Self {
        let text = words::of(&command.verb, reader);
        Self { by: words::who(command), text, trace_id: trace_id(command) }
    }

    fn of_raft(entry: &StoredEntry) -> Self {
        let text = match (entry.members(), entry.leader()) {
            (Some((voters, learners)), _) => {
                format!("set the members: voters {voters:?}, learners {learners:?}")
            }
            (None, (term, node)) => format!("node {node} leads in term {term}"),
        };
        Self { by: "system".to_owned(), text, trace_id: None }
    }
}
