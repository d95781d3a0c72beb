//! Reads the body of a stream and queues its lines, ready for the log.
//!
//! **Invariant:** it works in bounded turns, and reads no more from the network while the queue
//! is full.

use std::collections::VecDeque;
use std::time::Duration;

use axum::body::{Body, Bytes};
use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::{Decoder, Encoding, Format, Names, Row, Step};
use holdfast_api_types::problem::Problem;
use holdfast_http::limits::ARI_DRAIN_TIMEOUT;
use holdfast_http::state::AppState;
use holdfast_http::stream_bounds::idle_for;
use holdfast_marketplace::clock;
use holdfast_workbooks::limits::WORKBOOK_BYTES_MAX;
use holdfast_workbooks::{SIGNATURE_BYTES, is_workbook};
use http_body_util::BodyExt;
use tokio::sync::SemaphorePermit;
use tokio::task::yield_now;
use tokio::time::{Instant, timeout, timeout_at};

use super::ahead::{Ahead, Input};
use super::workbook::{self, Reading};
use crate::limits::ARI_TURN_LINES_MAX;

/// Bytes of the body, or its end, or why the rest of it cannot be read.
type Piece = Result<Option<Bytes>, Refusal>;

/// Reads one stream.
pub struct LineReader {
    state: AppState,
    body: Body,
    /// What was received, and not yet given to the decoder.
    pending: VecDeque<Piece>,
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
    pub fn new(state: AppState, body: Body, idle: Duration, names: Names) -> Self {
        let deadline = clock::timer() + idle;
        Self { state, body, pending: VecDeque::new(), names, idle, deadline, is_confirmed: false }
    }

    /// Queues lines until the stream ends. Then it reads on for a while, because a client that is
    /// still sending would otherwise lose the reply.
    pub async fn run(mut self, reading: Reading, ahead: Ahead) {
        match self.open(reading).await {
            Ok((decoder, _place)) => self.queue_lines(decoder, &ahead).await,
            Err(why) => ahead.send(Input::End(Err(why))).await,
        }
        self.pending.clear();
        let rest = async { while let Some(Ok(_)) = self.body.frame().await {} };
        // After the limit the connection is closed, which the client sees as an error.
        let _ = timeout(ARI_DRAIN_TIMEOUT, rest).await;
    }

    /// The decoder for the body. A workbook is received whole, and its text takes its place.
    async fn open(
        &mut self,
        reading: Reading,
    ) -> Result<(Decoder, Option<SemaphorePermit<'static>>), Refusal> {
        let options = reading.options;
        let mut bytes = Vec::new();
        if options.format == Format::Csv && options.encoding == Encoding::Identity {
            self.gather(&mut bytes, SIGNATURE_BYTES).await;
        }
        // The decoder keeps the names that it finds, so they must not be older than the table.
        if options.format == Format::Csv && self.state.node().in_cluster() {
            self.confirm().await?;
        }
        if !is_workbook(&bytes) {
            if !bytes.is_empty() {
                self.pending.push_front(Ok(Some(bytes.into())));
            }
            return Ok((Decoder::with_context(options, &reading.choices, reading.context), None));
        }
        let place = timeout_at(self.deadline, workbook::place()).await;
        let place = place.map_err(|_elapsed| idle_for(self.idle))?;
        self.gather(&mut bytes, WORKBOOK_BYTES_MAX + 1).await;
        self.pending.pop_front().transpose()?;
        let (text, decoder) = workbook::survey(bytes, reading).await?;
        self.pending.extend([Ok(Some(text)), Ok(None)]);
        Ok((decoder, place))
    }

    async fn queue_lines(&mut self, mut decoder: Decoder, ahead: &Ahead) {
        let mut usual = 0;
        while !ahead.is_gone() {
            let mut rows = Vec::with_capacity(usual);
            let then = self.turn(&mut decoder, &mut rows).await;
            if !rows.is_empty() {
                usual = rows.len() + 1;
                ahead.send(Input::Rows(rows, decoder.header().cloned())).await;
                // The time that the client had to wait for space does not count.
                self.deadline = clock::timer() + self.idle;
            }
            match then {
                Then::GoOn => yield_now().await,
                Then::Receive => match self.next_piece().await {
                    Ok(Some(bytes)) => decoder.push(bytes),
                    Ok(None) => decoder.finish(),
                    Err(why) => decoder.cut(why),
                },
                Then::End(end) => {
                    ahead.send(Input::Warnings(decoder.warnings())).await;
                    return ahead.send(Input::End(end)).await;
                }
            }
        }
    }

    /// Waits for the first piece of the body, and keeps it.
    pub async fn look_ahead(&mut self) {
        let piece = self.next_piece().await;
        self.pending.push_front(piece);
    }

    /// Adds pieces until there are `enough` bytes. If the body ends before, its end is pending.
    async fn gather(&mut self, bytes: &mut Vec<u8>, enough: usize) {
        while bytes.len() < enough {
            match self.next_piece().await {
                Ok(Some(piece)) => bytes.extend_from_slice(&piece),
                end => return self.pending.push_front(end),
            }
        }
    }

    async fn next_piece(&mut self) -> Piece {
        if let Some(piece) = self.pending.pop_front() {
            return piece;
        }
        let frame = timeout_at(self.deadline, self.body.frame()).await;
        self.is_confirmed = !self.state.node().in_cluster();
        match frame {
            // Trailers are ignored.
            Ok(Some(Ok(frame))) => Ok(Some(frame.into_data().unwrap_or_default())),
            Ok(None) => Ok(None),
            Ok(Some(Err(_))) => Err(Refusal::new("request.cut", "", "The request was cut short.")),
            Err(_elapsed) => Err(idle_for(self.idle)),
        }
    }

    async fn confirm(&mut self) -> Result<(), Refusal> {
        let confirmed = self.state.app.confirmed().await;
        confirmed.map_err(|error| Refusal::from(&Problem::from(error)))?;
        self.is_confirmed = true;
        Ok(())
    }

    async fn turn(&mut self, decoder: &mut Decoder, rows: &mut Vec<Row>) -> Then {
        let mut turn = self.state.streams.turn().await;
        while rows.len() < ARI_TURN_LINES_MAX {
            let step = decoder.step();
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
                if let Err(why) = self.confirm().await {
                    return Then::End(Err(why));
                }
                turn = self.state.streams.turn().await;
                row = self.names.row(parsed);
            }
            rows.push(row);
        }
        Then::GoOn
    }
}
