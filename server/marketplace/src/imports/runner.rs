//! Decides which jobs the leader runs: the oldest of each partner, a few at a time.
//!
//! **Invariant:** all jobs together use one task and have one command of lines in the log's queue,
//! so a guest's command waits for at most one of theirs.

mod lines;
mod results;
mod run;

use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_api_types::import::Failure;
use holdfast_engine::ids::ImportId;
use tokio::sync::Mutex;
use tokio::time::sleep;

use self::run::Run;
use crate::Error;
use crate::imports::Imports;
use crate::imports::limits::{IMPORT_RETRY_AFTER, JOBS_LOOK_EVERY, JOBS_RUNNING_MAX};
use crate::imports::queue::Queue;
use crate::jobs::{Job, OnLoss};

/// The errors of a run that waiting does not cure.
const BUGS: [&str; 2] = ["internal.invariant", "request.too_large"];

impl Imports {
    /// Runs imports while this node leads.
    pub fn runner_job(self: Arc<Self>) -> Job {
        let term = move || self.clone().keep_running();
        Job::on_leader("imports", JOBS_LOOK_EVERY, OnLoss::FinishStep, term)
    }

    async fn keep_running(self: Arc<Self>) {
        let turn = Mutex::new(());
        let mut shares = Vec::new();
        let mut running = FuturesUnordered::new();
        while self.app.node().leads() || !shares.is_empty() {
            let queue = self.app.node().leads().then(|| Queue::of(&self.app).ok()).flatten();
            for (share, file) in queue.unwrap_or_default().jobs {
                if shares.len() < JOBS_RUNNING_MAX && !shares.contains(&share) {
                    shares.push(share);
                    running.push(self.attempt(ImportId(file.id), &turn).map(move |()| share));
                }
            }
            tokio::select! {
                biased;
                Some(ended) = running.next() => shares.retain(|share| *share != ended),
                () = sleep(JOBS_LOOK_EVERY) => {}
            }
        }
    }

    /// Runs a job from where its record says. After any error, only the record is trusted.
    async fn attempt(&self, id: ImportId, turn: &Mutex<()>) {
        let attempt = async {
            let run = async { Run::claim(self, id).await?.complete(turn).await };
            match AssertUnwindSafe(Box::pin(run)).catch_unwind().await {
                Ok(Ok(())) => {}
                Ok(Err(error)) if !BUGS.contains(&code_of(&error).as_str()) => return Err(error),
                // A bug would happen again, and block the partner's later jobs.
                _ => Run::claim(self, id).await?.end(Some(Error::Internal.into())).await?,
            }
            self.forget_old().await
        };
        if let Err(error) = attempt.await {
            tracing::info!(%id, code = code_of(&error), "an import was interrupted and will continue");
            sleep(IMPORT_RETRY_AFTER).await;
        }
    }
}

fn code_of(error: &Error) -> String {
    Failure::from(error.clone()).code
}
