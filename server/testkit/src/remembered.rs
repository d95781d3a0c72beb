//! A search with memoization, for histories in which too many requests overlap for a plain search.
//!
//! It uses the same reference, and its result is compared with that of the other search if both
//! have one. The idea is from Wing, Gong and Lowe: the future depends only on which requests have
//! happened and on the resulting rooms.

use std::collections::HashSet;

use stateright::semantics::SequentialSpec;

use crate::spec::{Op, Ret, Rooms};

pub struct RecordedRequest<'a> {
    pub op: &'a Op,
    /// Positions in the order of all events.
    pub asked: usize,
    /// `None`: it happened at any time after it was sent, or never.
    pub heard: Option<(usize, &'a Ret)>,
}

/// Whether some order that fits the times explains all replies.
pub fn is_linearizable(rooms: Rooms, requests: &[RecordedRequest<'_>]) -> bool {
    let answered = |request: &RecordedRequest<'_>| request.heard.is_some();
    let bits = requests.iter().enumerate().filter(|(_, request)| answered(request));
    let all: u64 = bits.map(|(number, _)| 1 << number).sum();
    let mut seen = HashSet::from([(0, rooms.clone())]);
    let mut open = vec![(0, rooms)];
    while let Some((happened, rooms)) = open.pop() {
        if happened & all == all {
            return true;
        }
        for (number, request) in requests.iter().enumerate() {
            let waits = |(earlier, other): (usize, &RecordedRequest<'_>)| {
                let is_before = other.heard.is_some_and(|(heard, _)| heard < request.asked);
                is_before && happened & (1 << earlier) == 0
            };
            let is_open = happened & (1 << number) == 0;
            if !is_open || requests.iter().enumerate().any(waits) {
                continue;
            }
            let mut rooms = rooms.clone();
            let fits = match request.heard {
                Some((_, ret)) => rooms.is_valid_step(request.op, ret),
                None => {
                    rooms.invoke(request.op);
                    true
                }
            };
            let next = (happened | 1 << number, rooms);
            if fits && seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
    false
}
