//! `GET /v1/ops/feed`: what happened, from the change feed; and `…/readers`: who reads it.

use crate::limits::{FEED_BATCHES_READ_MAX, FEED_ITEMS_DEFAULT, FEED_ITEMS_MAX, FEED_WAIT_MAX};
use axum::Json;
use axum::extract::{Path, State};
use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_marketplace::events::feed_view::{ChangeView, Changes, Feed};
use holdfast_replication::ConfirmError;
use holdfast_replication::feed::{FeedBatch, FeedError, Kind, Position, Wanted};
use http::StatusCode;
use serde::Deserialize;

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct FeedParams {
    /// Return the changes after this position; without it, the newest ones.
    after: Option<String>,
    /// Return only changes of this type.
    #[serde(rename = "type")]
    kind: Option<String>,
    limit: Option<usize>,
    /// If there are none yet, wait some seconds for one.
    #[serde(default)]
    wait: bool,
}

pub(super) async fn tail(
    State(state): State<AppState>,
    Query(params): Query<FeedParams>,
) -> Result<Json<Changes>, Problem> {
    let refused =
        |field: &str, why: &'static str| Problem::field(field, "field.invalid", why).of_request();
    let kind = params.kind.map(|name| {
        let unknown = || refused("?type", "must be a type of change, such as `booking.confirmed`");
        Kind::of_name(&name).ok_or_else(unknown)
    });
    let kind = kind.transpose()?;
    let limit = params.limit.unwrap_or(FEED_ITEMS_DEFAULT);
    super::check_limit(limit, FEED_ITEMS_MAX)?;
    let after = match params.after {
        Some(text) => text.parse().map_err(|_| refused("?after", "must be a `position`"))?,
        None => state.node().change_feed().before_newest(limit),
    };
    let mut page = Page { changes: Vec::new(), next_after: after, kind, limit };
    let is_newest = read(&state, &mut page).await?;
    if params.wait && is_newest && page.changes.is_empty() {
        let mut coming =
            state.node().change_feed().follow(Some(page.next_after), Wanted::default());
        if let Ok(batch) = tokio::time::timeout(FEED_WAIT_MAX, coming.next()).await {
            page.add(&batch.map_err(problem)?)?;
        }
    }
    Ok(Json(Changes { items: page.changes, next_after: page.next_after.to_string(), is_newest }))
}

/// The reply so far.
struct Page {
    changes: Vec<ChangeView>,
    next_after: Position,
    kind: Option<Kind>,
    limit: usize,
}

impl Page {
    /// Adds the changes that fit. Returns whether all did.
    fn add(&mut self, batch: &FeedBatch) -> Result<bool, Problem> {
        for raw in batch.iter() {
            if self.changes.len() >= self.limit {
                return Ok(false);
            }
            let raw = raw.map_err(|error| problem(error.into()))?;
            if self.kind.is_none_or(|kind| raw.kind() == Some(kind)) {
                let change = raw.change().map_err(|error| problem(error.into()))?;
                self.changes.push(ChangeView::from(&change));
            }
            self.next_after = raw.position;
        }
        self.next_after = batch.next_after;
        Ok(true)
    }
}

/// Reads until the reply is full or enough was searched. Returns whether it reached the newest change.
async fn read(state: &AppState, page: &mut Page) -> Result<bool, Problem> {
    for _ in 0..FEED_BATCHES_READ_MAX {
        let read = state.node().change_feed().after(Some(page.next_after), Wanted::default()).await;
        let batch = read.map_err(problem)?;
        let all_fit = page.add(&batch)?;
        if !all_fit || batch.is_newest {
            return Ok(all_fit);
        }
    }
    Ok(false)
}

fn problem(error: FeedError) -> Problem {
    match error {
        FeedError::Gone { oldest } => {
            let detail = format!("Changes up to position {oldest} are no longer kept.");
            Problem::new(StatusCode::GONE, "feed.gone", Message::untranslated(detail))
                .with("oldest", oldest.to_string())
        }
        FeedError::Fetching => {
            Problem::unavailable("engine.behind", Message::untranslated(error.to_string()), 1)
        }
        FeedError::Closed => {
            Problem::unavailable("engine.stopping", Message::untranslated(error.to_string()), 1)
        }
        error => {
            tracing::error!(
                %error,
                "an operator's call could not read the change feed. Guests can still book. Ask \
                 another node, and check this one's disk"
            );
            Problem::internal()
        }
    }
}

pub(super) async fn readers(State(state): State<AppState>) -> Json<Feed> {
    Json(Feed::from(&state.node().change_feed().status()))
}

/// Removes a reader that will not come back, so that nothing is kept for it.
pub(super) async fn forget(
    State(state): State<AppState>,
    Path(reader): Path<String>,
) -> Result<Json<Feed>, Problem> {
    let feed = state.node().change_feed();
    if !feed.status().readers.iter().any(|known| known.name == reader) {
        return Err(Problem::not_found("reader"));
    }
    tracing::info!(reader, "an operator has removed a reader of the change feed");
    match feed.confirm(&reader, None).await {
        Ok(()) => Ok(Json(Feed::from(&feed.status()))),
        Err(error @ ConfirmError::Submit(_)) => Err(super::outcome_unknown(&error)),
        Err(error) => {
            tracing::error!(
                %error,
                "a reader of the change feed could not be removed; it keeps its changes. Guests \
                 are not affected. Repeat `holdfast admin feed forget`"
            );
            Err(Problem::internal())
        }
    }
}
