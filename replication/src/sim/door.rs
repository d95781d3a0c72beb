//! Handles a request like a door of the server, but without HTTP: it asks admission before the log,
//! waits if rooms are contended, and refuses only after a quorum has confirmed the leader. The
//! steps are those of `server/marketplace/core/src/holds/request.rs`, and of `cold.rs` for
//! records that have left memory.

use std::ops::ControlFlow;
use std::sync::Arc;

use holdfast_engine::cold::{Met, Name};
use holdfast_engine::command::{Cold, Hold, Recall};
use holdfast_engine::ids::HoldId;
use holdfast_engine::stay::Stay;
use holdfast_engine::{Admission, Command, Outcome, Ticket, Verb};

use crate::limits::ADMISSION_ROUNDS_MAX;
use crate::node::Node;
use crate::submit::Applied;

pub(crate) enum Answer {
    Applied(Applied),
    /// Without a log entry: this many rooms were not available on all nights.
    Refused {
        stay: Stay,
        rooms: u32,
    },
    /// The outcome is unknown, or nothing was done.
    None,
}

pub(crate) async fn ask(node: Node, command: Command) -> Answer {
    let mut ticket = None;
    if let (Verb::Hold(hold), Some(key)) = (&command.verb, command.idempotency) {
        match admit(&node, hold, key.key).await {
            ControlFlow::Continue(taken) => ticket = taken,
            ControlFlow::Break(answer) => return answer,
        }
    }
    let Ok(applied) = node.submit(command, ticket).await else { return Answer::None };
    if let Outcome::Cold(met) = &applied.outcome
        && let Met::Hold(id) = **met
    {
        // The client's next attempt finds the hold in memory.
        if let Some(recall) = recall(&node, id) {
            let _ = node.submit(recall, None).await;
        }
        return Answer::None;
    }
    Answer::Applied(applied)
}

fn recall(node: &Node, id: HoldId) -> Option<Command> {
    let (block, row) = node.cold_row(Name::Hold(id)).ok()??;
    let recall = Recall { block, hold: row.into_hold()? };
    Some(Command::plain(Verb::Cold(Cold::Recall(Box::new(recall)))))
}

/// Replaces an outcome that only points to a cold answer by that answer, if the node has it.
pub(crate) fn resolve_cold(node: &Node, key: u128, applied: Applied) -> Option<Applied> {
    if !matches!(applied.outcome, Outcome::Cold(_)) {
        return Some(applied);
    }
    let (_, row) = node.cold_row(Name::Key(key)).ok()??;
    Some(Applied { outcome: Outcome::Replayed(Arc::new(row.into_answer()?.outcome)), ..applied })
}

/// Continues to the log, with a ticket or without, or ends with an answer.
async fn admit(node: &Node, hold: &Hold, key: u128) -> ControlFlow<Answer, Option<Ticket>> {
    let reader = node.reader();
    let demand = hold.demand();
    let mut must_wait = match reader.admit(hold.hotel, demand.clone(), node.now_ms()) {
        Admission::Admitted(ticket) => return ControlFlow::Continue(Some(ticket)),
        Admission::Contended => true,
        Admission::Refused => false,
    };
    let deadline = node.admission_deadline();
    for _ in 0..ADMISSION_ROUNDS_MAX {
        if must_wait {
            match node.wait_for_rooms(hold.hotel, demand.clone(), deadline).await {
                Some(Admission::Admitted(ticket)) => return ControlFlow::Continue(Some(ticket)),
                Some(Admission::Refused) => {}
                Some(Admission::Contended) | None => break,
            }
        }
        if node.freshness().read_index().await.is_err() {
            return ControlFlow::Break(Answer::None);
        }
        let is_short = reader.is_short(hold.hotel, &demand, node.now_ms());
        if reader.has_answer(key) {
            break;
        }
        if is_short {
            let rooms = demand.rooms().iter().map(|(_, rooms)| *rooms).sum();
            return ControlFlow::Break(Answer::Refused { stay: hold.stay, rooms });
        }
        must_wait = true;
    }
    ControlFlow::Continue(None)
}
