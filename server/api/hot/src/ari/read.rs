//! Reads the body of a stream and queues its lines, ready for the log.
//!
//! **Invariant:** it works in bounded turns, and reads no more from the network while the queue
//! is full.

use std::time::Duration;

use axum::body::Body;
use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::{Decoder, Names, Options, Row, Step};
use holdfast_api_types::problem::Problem;
use holdfast_http::limits::ARI_DRAIN_TIMEOUT;
use holdfast_http::state::AppState;
use holdfast_http::stream_bounds::idle_for;
use holdfast_marketplace::clock;
use http_body_util::BodyExt;
use tokio::task::yield_now;
use tokio::time::{Instant, timeout, timeout_at};

use super::ahead::{Ahead, Input};
use crate::limits::ARI_TURN_LINES_MAX;

/// Reads one stream.
pub struct LineReader {
    state: AppState,
    body: Body,
    decoder: Decoder,
    names: Names,
    idle: Duration,
    /// When the next line must be complete. Other bytes do not move it.
    deadline: Instant,
    /// Whether this node has everything that was acknowledged before the last bytes arrived.
    is_confirmed: bool,
}

/// What follows a turn.
enum Then {
    GoOn,
    Receive,
    End(Result<(), Refusal>),
}

impl LineReader {
    pub fn new(
        state: AppState,
        body: Body,
        idle: Duration,
        options: Options,
        names: Names,
    ) -> Self {
        let decoder = Decoder::new(options);
        let deadline = clock::timer() + idle;
        Self { state, body, decoder, names, idle, deadline, is_confirmed: false }
    }

    /// Queues lines until the stream ends. Then it reads on for a while, because a client that is
    /// still sending would otherwise lose the reply.
    pub async fn run(mut self, ahead: Ahead) {
        let mut usual = 0;
        while !ahead.is_gone() {
            let mut rows = Vec::with_capacity(usual);
            let then = self.turn(&mut rows).await;
            if !rows.is_empty() {
                usual = rows.len() + 1;
                ahead.send(Input::Rows(rows, self.decoder.header().cloned())).await;
                // The time that the client had to wait for space does not count.
                self.deadline = clock::timer() + self.idle;
            }
            match then {
                Then::GoOn => yield_now().await,
                Then::Receive => self.receive().await,
                Then::End(end) => {
                    ahead.send(Input::End(end)).await;
                    break;
                }
            }
        }
        drop(self.decoder);
        let rest = async { while let Some(Ok(_)) = self.body.frame().await {} };
        // After the limit the connection is closed, which the client sees as an error.
        let _ = timeout(ARI_DRAIN_TIMEOUT, rest).await;
    }

    /// Waits for the next part of the body.
    pub async fn receive(&mut self) {
        match timeout_at(self.deadline, self.body.frame()).await {
            // Trailers are ignored.
            Ok(Some(Ok(frame))) => self.decoder.push(frame.into_data().unwrap_or_default()),
            Ok(None) => self.decoder.finish(),
            Ok(Some(Err(_))) => {
                self.decoder.cut(Refusal::new("request.cut", "", "The request was cut short."));
            }
            Err(_elapsed) => self.decoder.cut(idle_for(self.idle)),
        }
        self.is_confirmed = !self.state.node().in_cluster();
    }

    async fn turn(&mut self, rows: &mut Vec<Row>) -> Then {
        let mut turn = self.state.streams.turn().await;
        while rows.len() < ARI_TURN_LINES_MAX {
            let step = self.decoder.step();
            let parsed = match step {
                Step::Line(ref parsed) => parsed,
                Step::Pause => break,
                Step::NeedInput => return Then::Receive,
                Step::End => return Then::End(Ok(())),
                Step::Broken(why) => return Then::End(Err(why)),
            };
            let mut row = self.names.row(parsed);
            // Another node may know an id that this one does not know yet.
            if row.line.is_err() && parsed.line.is_ok() && !self.is_confirmed {
                drop(turn);
                if let Err(error) = self.state.app.confirmed().await {
                    return Then::End(Err(Refusal::from(&Problem::from(error))));
                }
                self.is_confirmed = true;
                turn = self.state.streams.turn().await;
                row = self.names.row(parsed);
            }
            rows.push(row);
        }
        Then::GoOn
    }
}
