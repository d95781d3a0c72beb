//! What batches of holds and of bookings share: waves of items, and rounds of commands.
//!
//! A batch decides only the usual case itself. Every other item takes the way of a single request.
//! **Invariant:** no item is refused because another item of its batch has its key, or fills the
//! caller's share of keys in flight.

use std::collections::HashSet;

use foldhash::fast::RandomState;
use holdfast_api_types::error::Error;
use holdfast_engine::{Command, Ticket};
use holdfast_replication::{AppliedMany, SubmitError};

use crate::app::{App, Applied, OnBehalfOf, not_submitted};
use crate::limits::IN_FLIGHT_PER_GUEST_MAX;
use crate::origin;
use crate::stages::{self, Stage};

/// Results with the positions of their items, in any order.
pub(crate) type Results<T> = Vec<(usize, Result<T, Error>)>;

/// The results in the order of their items.
pub(crate) fn in_order<T>(mut results: Results<T>) -> Vec<Result<T, Error>> {
    results.sort_unstable_by_key(|(position, _)| *position);
    results.into_iter().map(|(_, result)| result).collect()
}

impl OnBehalfOf<'_> {
    /// How many items of a batch may be in flight at once. Only a guest's share is smaller than a
    /// batch.
    pub(crate) fn wave_items_max(self) -> usize {
        if self.acting().is_guest() { IN_FLIGHT_PER_GUEST_MAX } else { usize::MAX }
    }
}

/// Divides items into waves, which run one after the other. A wave has each key once, and at most
/// `most` items. Items get their positions.
pub(crate) fn waves<T>(items: &[T], most: usize, key: fn(&T) -> u128) -> Vec<Vec<(usize, &T)>> {
    let mut waves = Vec::new();
    let mut left: Vec<_> = items.iter().enumerate().collect();
    while !left.is_empty() {
        let mut keys = HashSet::with_capacity_and_hasher(left.len(), RandomState::default());
        let (wave, later): (Vec<_>, Vec<_>) =
            left.into_iter().partition(|&(_, item)| keys.len() < most && keys.insert(key(item)));
        waves.push(wave);
        left = later;
    }
    waves
}

/// Commands that go into one entry of the log, in order.
pub(crate) struct Round {
    commands: Vec<Command>,
    tickets: Vec<Ticket>,
}

impl Round {
    pub fn with_capacity(commands: usize) -> Self {
        Self { commands: Vec::with_capacity(commands), tickets: Vec::new() }
    }

    pub fn push(&mut self, mut command: Command, ticket: Option<Ticket>) {
        origin::stamp(&mut command);
        self.commands.push(command);
        self.tickets.extend(ticket);
    }

    /// Queues the commands when it is first polled, and returns the result of each. `None` if they
    /// were not proposed but may succeed one by one: leadership is changing, or they are too large.
    pub async fn submit(self, app: &App) -> Option<Vec<Result<Applied, Error>>> {
        let count = self.commands.len();
        if count == 0 {
            return Some(Vec::new());
        }
        stages::enter(Stage::Log);
        match app.node().submit_together(self.commands, self.tickets).await {
            Ok(AppliedMany { index, outcomes, .. }) => {
                Some(outcomes.into_iter().map(|outcome| app.settle(outcome, index)).collect())
            }
            Err(SubmitError::NotLeader { .. }) => None,
            Err(error) => match not_submitted(&error, true) {
                Error::Unavailable(why) => {
                    Some((0..count).map(|_| Err(Error::Unavailable(why))).collect())
                }
                _ => None,
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_api_types::limits::BATCH_ITEMS_MAX;
    use holdfast_replication::limits::{
        COMMANDS_PER_GUEST_MAX, COMMANDS_PER_ORGANISATION_MAX, FORWARDS_MAX, MANY_COMMANDS_MAX,
    };

    use super::*;
    use crate::limits::IN_FLIGHT_PER_ORGANISATION_MAX;

    /// A stay has two commands in a round.
    #[test]
    fn sixteen_full_batches_fit_a_share_and_leave_room_for_others() {
        for (wanted, most) in [
            (2 * BATCH_ITEMS_MAX, MANY_COMMANDS_MAX),
            (16 * BATCH_ITEMS_MAX, IN_FLIGHT_PER_ORGANISATION_MAX),
            (2 * IN_FLIGHT_PER_ORGANISATION_MAX, COMMANDS_PER_ORGANISATION_MAX),
            (2 * IN_FLIGHT_PER_GUEST_MAX, COMMANDS_PER_GUEST_MAX),
            (4 * COMMANDS_PER_ORGANISATION_MAX, FORWARDS_MAX),
        ] {
            assert!(wanted <= most, "{wanted} > {most}");
        }
    }

    #[test]
    fn a_wave_has_each_key_once_and_fits_the_share() {
        let keys: [u128; 7] = [7, 7, 8, 9, 10, 7, 11];
        let positions = |wave: Vec<(usize, &u128)>| wave.iter().map(|item| item.0).collect();
        let found: Vec<Vec<usize>> =
            waves(&keys, 3, |key| *key).into_iter().map(positions).collect();
        assert_eq!(found, [vec![0, 2, 3], vec![1, 4, 6], vec![5]]);
    }
}
