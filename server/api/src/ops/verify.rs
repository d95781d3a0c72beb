//! `POST /v1/ops/verify`: replays the node's log and reports any problems; `GET /v1/ops/digest`:
//! the digest of the node's state.
//!
//! The replay runs on its own thread and ends when the client disconnects. **Invariant:** one
//! verification at a time, because each needs as much memory as the node's state.

pub mod view;

use std::convert::Infallible;

use crate::limits::VERIFY_TELL_EVERY;
use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use futures_util::stream;
use holdfast_api_types::problem::Problem;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_replication::verify::{GiveUp, Scope, VerifyError};
use holdfast_replication::{Progress, Verification};
use http::{HeaderValue, header};
use serde::Deserialize;
use tokio::runtime::Handle;
use tokio::sync::{OwnedSemaphorePermit, mpsc, watch};

use self::view::{DigestAt, Line, Report, parts};
use super::state::LongWork;

/// Lines that wait for a slow client.
const LINES_MAX: usize = 4;

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct VerifyParams {
    /// Check from this index on.
    #[serde(default)]
    from: u64,
    /// Check the whole state after every entry.
    #[serde(default)]
    full: bool,
    /// Compare the result with the digest of the node's state; writes pause while it is computed.
    #[serde(default)]
    compare: bool,
}

pub(super) async fn digest(State(state): State<AppState>) -> Result<Json<DigestAt>, Problem> {
    let digest = state.node().verification().digest().await;
    let (index, digest) = digest.map_err(|error| {
        tracing::error!(
            %error,
            "the digest of the state could not be computed, because the node is stopping or has \
             failed. Guests need another node. See the alarm before this one"
        );
        Problem::internal()
    })?;
    Ok(Json(DigestAt { index, parts: parts(&digest) }))
}

pub(super) async fn verify(
    State(state): State<AppState>,
    Extension(long_work): Extension<LongWork>,
    Query(params): Query<VerifyParams>,
) -> Result<Response, Problem> {
    let Ok(alone) = long_work.try_acquire_owned() else {
        return Err(Problem::conflict("verify.running", "A verification is already running."));
    };
    let (lines, receiver) = mpsc::channel(LINES_MAX);
    tokio::spawn(replay_with_progress(state.node().verification().clone(), params, alone, lines));
    let body = Body::from_stream(stream::unfold(receiver, async |mut receiver| {
        let line: Bytes = receiver.recv().await?;
        Some((Ok::<_, Infallible>(line), receiver))
    }));
    let ndjson = HeaderValue::from_static("application/x-ndjson");
    Ok(([(header::CONTENT_TYPE, ndjson)], body).into_response())
}

/// Replays the log and sends progress, until the end or until the client disconnects.
async fn replay_with_progress(
    node: Verification,
    params: VerifyParams,
    alone: OwnedSemaphorePermit,
    lines: mpsc::Sender<Bytes>,
) {
    let give_up = GiveUp::default();
    let given_up = give_up.flag();
    let (progress, watched) = watch::channel(Progress { applied: 0, last: 0 });
    let runtime = Handle::current();
    let mut replay = tokio::task::spawn_blocking(move || {
        // Released when the replay ends, not when its client disconnects.
        let _alone = alone;
        let mut on_progress = |now: Progress| {
            progress.send_replace(now);
            !given_up()
        };
        replay(&node, params, &runtime, &mut on_progress)
    });
    let mut tick = tokio::time::interval(VERIFY_TELL_EVERY);
    loop {
        tokio::select! {
            ended = &mut replay => {
                let ended = ended.unwrap_or_else(|panic| Err(VerifyError::Panicked(panic.to_string())));
                let last = match ended {
                    Ok(report) => Line::Report(Box::new(report)),
                    Err(error) => Line::Failed(error.to_string()),
                };
                // Ignore an error: the client has disconnected.
                let _ = lines.send(line(&last)).await;
                return;
            }
            _ = tick.tick() => {
                let Progress { applied, last } = *watched.borrow();
                // A slow client misses progress lines, but not the result.
                let _ = lines.try_send(line(&Line::Progress { applied, last }));
            }
            () = lines.closed() => return,
        }
    }
}

fn replay(
    node: &Verification,
    params: VerifyParams,
    runtime: &Handle,
    on_progress: &mut dyn FnMut(Progress) -> bool,
) -> Result<Report, VerifyError> {
    let scope = Scope { from: params.from, full: params.full };
    if params.compare {
        let take = || runtime.block_on(node.digest());
        let (verified, digest) = node.run_against(scope, take, on_progress)?;
        return Ok(Report::new(scope, &verified, Some(&digest)));
    }
    node.run(scope, on_progress).map(|verified| Report::new(scope, &verified, None))
}

fn line(line: &Line) -> Bytes {
    // Serializing our own types cannot fail; the default is never used.
    let mut text = serde_json::to_vec(line).unwrap_or_default();
    text.push(b'\n');
    text.into()
}
