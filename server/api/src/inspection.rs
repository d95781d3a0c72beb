//! What nodes ask each other for `admin inspect` and the overview, and how they answer.
//!
//! Questions and answers are JSON, so that builds can add fields. **Invariant:** no leader is
//! needed, and a node that does not answer is named, never silently left out.

use std::collections::BTreeMap;
use std::io;

use bytes::Bytes;
use futures_util::future::join_all;
use holdfast_api_types::inspect::RefusalView;
use holdfast_engine::civil::LogTimeMs;
use holdfast_http::middleware::millis_up;
use holdfast_http::state::AppState;
use holdfast_marketplace::clock;
use holdfast_replication::{NoAnswer, Question, Topic};
use holdfast_telemetry::refusals::Filter;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Asked {
    Refusals(Filter),
    Summary { since_ms: u64 },
}

/// One node's part of the overview.
#[derive(Serialize, Deserialize)]
pub(crate) struct Summary {
    pub leads: bool,
    pub applied: u64,
    pub age_ms: Option<u64>,
    pub backup_age_ms: Option<u64>,
    pub refusals: BTreeMap<String, u64>,
}

/// Each member's id and its answer.
type Answers<T> = Vec<(u64, Result<T, NoAnswer>)>;

pub(crate) async fn refusals(state: &AppState, filter: Filter) -> Answers<Vec<RefusalView>> {
    ask_all(state, &Asked::Refusals(filter)).await
}

/// With the refusals from `since_ms` on.
pub(crate) async fn summaries(state: &AppState, since_ms: u64) -> Answers<Summary> {
    ask_all(state, &Asked::Summary { since_ms }).await
}

async fn ask_all<T: DeserializeOwned>(state: &AppState, asked: &Asked) -> Answers<T> {
    let (mut nodes, me) = (state.node().questions().nodes(), state.node().status().node);
    // A node that was removed, or has not joined yet, may have refusals too.
    if !nodes.contains(&me) {
        nodes.push(me);
    }
    let answers = join_all(nodes.iter().map(|node| ask(state, *node, asked))).await;
    nodes.into_iter().zip(answers).collect()
}

async fn ask<T: DeserializeOwned>(
    state: &AppState,
    node: u64,
    asked: &Asked,
) -> Result<T, NoAnswer> {
    let body = serde_json::to_vec(asked).map_err(no_answer)?;
    let answer = state.node().questions().ask(node, Topic::Inspection, body.into()).await?;
    serde_json::from_slice(&answer).map_err(no_answer)
}

/// Takes questions from now on. The future answers them, one at a time, until it is dropped.
pub fn answer(state: AppState) -> impl Future<Output = ()> {
    let mut questions = state.node().questions().listen(Topic::Inspection);
    async move {
        while let Some(Question { body, answer }) = questions.recv().await {
            if answer.is_closed() {
                continue;
            }
            let state = state.clone();
            let found = spawn_blocking(move || look_up(&state, &body).map_err(no_answer)).await;
            // The node that asked may have given up.
            let _ = answer.send(found.map_err(no_answer).flatten());
        }
    }
}

/// Reads files.
fn look_up(state: &AppState, question: &[u8]) -> io::Result<Bytes> {
    let (refusals, status) = (&state.telemetry.refusals, state.node().status());
    let answer = match serde_json::from_slice(question)? {
        Asked::Refusals(filter) => {
            serde_json::to_vec(&refusals.find(&filter, status.node, clock::wall_clock_ms())?)
        }
        Asked::Summary { since_ms } => {
            let backup = state.backup.report();
            serde_json::to_vec(&Summary {
                leads: state.node().leads(),
                applied: status.applied.unwrap_or(0),
                age_ms: status.age.map(millis_up),
                backup_age_ms: backup
                    .last_index
                    .map(|_| state.now_ms().since(LogTimeMs(backup.to_ms))),
                refusals: refusals.by_code(since_ms)?,
            })
        }
    };
    Ok(answer?.into())
}

fn no_answer(error: impl std::error::Error) -> NoAnswer {
    NoAnswer(error.to_string())
}
