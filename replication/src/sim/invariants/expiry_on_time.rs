//! A hold expires when its time is over: not before, and no later than the next tick. Only log time
//! counts, so slow disks or networks do not matter. A leader begins with a tick and adds one to an
//! entry whenever it is due, so log time never advances further than that without a tick.
//!
//! Whether a hold is valid does not depend on sweeps (`GUARANTEES.md`, G6). They return its rooms
//! where nobody looks.

use std::collections::BTreeSet;

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::{Hold, Status};
use holdfast_engine::ids::HoldId;
use holdfast_engine::limits::PAYMENT_MS_MAX;
use holdfast_engine::{Batch, Event, Reader, Verb};

use crate::limits::TICK_EVERY;
use crate::sim::hotel::HOTEL;
use crate::sim::time::millis;
use crate::sim::world::world;

pub(crate) const LAW: &str = "expiry on time";
/// By how much log time between two ticks may exceed the interval, in milliseconds. Allows for the
/// difference between two clocks of one machine, and for rounding.
const SLACK_MS: u64 = 5;

/// Holds that have not ended. The check does not rely on the engine's own record of the next
/// expiry.
#[derive(Debug, Default)]
pub(crate) struct Standing(BTreeSet<HoldId>);

impl Standing {
    /// Called after each entry.
    pub fn check(&mut self, reader: &Reader, index: u64, batch: &Batch, events: &[Event]) {
        let at_ms = batch.at_ms;
        for event in events {
            if let Event::HoldChanged(hold) = event
                && hold.status == Status::Expired
                && hold.expires_ms > at_ms
            {
                let early = hold.expires_ms - at_ms;
                world().broke(LAW, format_args!("entry {index} ends a hold {early} ms early"));
            }
        }
        let due_ms = self.first_due_ms(reader, events);
        let Some(late) = due_ms.and_then(|due_ms| at_ms.0.checked_sub(due_ms.0)) else { return };
        let is_tick = batch.commands.iter().any(|command| matches!(command.verb, Verb::Tick(_)));
        if is_tick {
            world()
                .broke(LAW, format_args!("entry {index}, a tick, leaves a hold {late} ms overdue"));
        } else if late > millis(TICK_EVERY) + SLACK_MS {
            world().broke(LAW, format_args!("after entry {index} a hold is {late} ms overdue"));
        }
    }

    /// When the first of them is due.
    fn first_due_ms(&mut self, reader: &Reader, events: &[Event]) -> Option<LogTimeMs> {
        for event in events {
            if let Event::Held(terms, _) = event {
                self.0.insert(terms.id);
            }
        }
        let mut first = None;
        self.0.retain(|id| {
            let Some(hold) = reader.hold(*id).filter(Hold::is_live) else {
                return false;
            };
            first = Some(first.map_or(hold.expires_ms, |ms: LogTimeMs| ms.min(hold.expires_ms)));
            true
        });
        first
    }
}

/// Called when there were no requests for longer than a hold lives. Only the deadlines of payments
/// may remain: they lie beyond a run, and stay in the index after a payment has ended.
pub(crate) fn check_end(node: u64, reader: &Reader) {
    let due = reader.next_expiry_ms();
    let founded_ms = reader.hotel(HOTEL).map(|hotel| hotel.created_ms).unwrap_or_default();
    // The index rounds down, by less than a second.
    if due < founded_ms + (PAYMENT_MS_MAX - 1_000) {
        world().broke(LAW, format_args!("node {node} still waits for an expiry at {due}"));
    }
}
