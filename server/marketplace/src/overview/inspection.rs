//! What nodes ask each other for `admin inspect` and the overview, and how they answer.
//!
//! Questions and answers are JSON, so that builds can add fields. **Invariant:** no leader is
//! needed, and a node that does not answer is named, never silently left out.

use std::sync::Arc;

use std::collections::BTreeMap;
use std::io;

use bytes::Bytes;
use futures_util::future::join_all;
use holdfast_api_types::inspect::{Inspection, RefusalView, Unanswered};
use holdfast_replication::{NoAnswer, Question, Topic};
use holdfast_telemetry::refusals::Filter;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;

use super::Inspector;
use crate::clock::{self, millis_up};

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Query {
    Refusals(Filter),
    Summary { since_ms: u64 },
}

/// One node's part of the overview.
#[derive(Serialize, Deserialize)]
pub(super) struct Summary {
    pub leads: bool,
    pub applied: u64,
    pub age_ms: Option<u64>,
    pub backup_age_ms: Option<u64>,
    pub refusals: BTreeMap<String, u64>,
}

/// Each member's id and its answer.
type Answers<T> = Vec<(u64, Result<T, NoAnswer>)>;

impl Inspector {
    /// The newest refusals of all nodes.
    pub async fn find_refusals(&self, filter: Filter) -> Inspection {
        let limit = filter.limit;
        // One more shows whether there are more.
        let query = Query::Refusals(Filter { limit: limit + 1, ..filter });
        let mut items = Vec::new();
        let mut unanswered = Vec::new();
        for (node, answer) in self.ask_all::<Vec<RefusalView>>(&query).await {
            match answer {
                Ok(found) => items.extend(found),
                Err(why) => unanswered.push(Unanswered { node, reason: why.to_string() }),
            }
        }
        items.sort_by(|one, other| other.at.cmp(&one.at));
        let more = items.len() > limit;
        items.truncate(limit);
        Inspection { items, more, unanswered }
    }

    /// With the refusals from `since_ms` on.
    pub(super) async fn summaries(&self, since_ms: u64) -> Answers<Summary> {
        self.ask_all(&Query::Summary { since_ms }).await
    }

    async fn ask_all<T: DeserializeOwned>(&self, query: &Query) -> Answers<T> {
        let mut nodes = self.app.node().questions().nodes();
        let me = self.app.node().status().node;
        // A node that was removed, or has not joined yet, may have refusals too.
        if !nodes.contains(&me) {
            nodes.push(me);
        }
        let answers = join_all(nodes.iter().map(|node| self.ask(*node, query))).await;
        nodes.into_iter().zip(answers).collect()
    }

    async fn ask<T: DeserializeOwned>(&self, node: u64, query: &Query) -> Result<T, NoAnswer> {
        let body = serde_json::to_vec(query).map_err(no_answer)?;
        let answer = self.app.node().questions().ask(node, Topic::Inspection, body.into()).await?;
        serde_json::from_slice(&answer).map_err(no_answer)
    }

    /// Takes questions from now on. The future answers them, one at a time, until it is dropped.
    pub fn answer_questions(self: Arc<Self>) -> impl Future<Output = ()> {
        let mut questions = self.app.node().questions().listen(Topic::Inspection);
        async move {
            while let Some(Question { body, answer }) = questions.recv().await {
                if answer.is_closed() {
                    continue;
                }
                let inspector = Arc::clone(&self);
                let found =
                    spawn_blocking(move || inspector.look_up(&body).map_err(no_answer)).await;
                // The node that asked may have given up.
                let _ = answer.send(found.map_err(no_answer).flatten());
            }
        }
    }

    /// Reads files.
    fn look_up(&self, question: &[u8]) -> io::Result<Bytes> {
        let status = self.app.node().status();
        let answer = match serde_json::from_slice(question)? {
            Query::Refusals(filter) => serde_json::to_vec(&self.refusals.find(
                &filter,
                status.node,
                clock::wall_clock_ms(),
            )?),
            Query::Summary { since_ms } => {
                let backed_up = self.copies.backup().and_then(|backup| backup.newest);
                serde_json::to_vec(&Summary {
                    leads: self.app.node().leads(),
                    applied: status.applied.unwrap_or(0),
                    age_ms: status.age.map(millis_up),
                    backup_age_ms: backed_up.map(|newest| self.app.now_ms().since(newest)),
                    refusals: self.refusals.by_code(since_ms)?,
                })
            }
        };
        Ok(answer?.into())
    }
}

fn no_answer(error: impl std::error::Error) -> NoAnswer {
    NoAnswer(error.to_string())
}
