//! Handles a request like a door of the server, but without HTTP: it asks admission before the log,
//! and refuses only after a quorum has confirmed the leader. The steps are those of
//! `server/marketplace/core/src/holds/request.rs`.

use holdfast_engine::stay::Stay;
use holdfast_engine::{Admission, Command, Verb};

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
        let (reader, demand) = (node.reader(), hold.demand());
        match reader.admit(hold.hotel, demand.clone(), node.now_ms()) {
            Admission::Admitted(taken) => ticket = Some(taken),
            Admission::Contended => {}
            Admission::Refused => {
                if node.freshness().read_index().await.is_err() {
                    return Answer::None;
                }
                let answered = reader.stored(key.key).is_some();
                let short = reader.still_short(hold.hotel, &demand, node.now_ms());
                if !answered && short.is_some() {
                    let rooms = demand.rooms().iter().map(|(_, rooms)| *rooms).sum();
                    return Answer::Refused { stay: hold.stay, rooms };
                }
            }
        }
    }
    match node.submit(command, ticket).await {
        Ok(applied) => Answer::Applied(applied),
        Err(_) => Answer::None,
    }
}
