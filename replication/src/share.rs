//! Limits how much each principal has in flight on this node, so that nobody takes all the room.
//!
//! **Invariant**: a place is returned exactly once, when it is dropped.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use holdfast_engine::{Owner, Principal};
use parking_lot::Mutex;

use crate::limits::{
    COMMAND_BYTES_PER_PRINCIPAL_MAX, COMMANDS_PER_GUEST_MAX, COMMANDS_PER_ORGANISATION_MAX,
};
use crate::payload::Part;

/// By principal: the number of commands in flight, and their total length in bytes.
#[derive(Debug, Default)]
pub(crate) struct Shares(Mutex<HashMap<Owner, (usize, usize)>>);

/// The place of one or several commands among those of their principal.
#[derive(Debug)]
pub(crate) struct Place {
    shares: Arc<Shares>,
    /// `None` if the command has no principal. Then it is not limited.
    owner: Option<Owner>,
    commands: usize,
    bytes: usize,
}

impl Shares {
    /// `None` if the command's principal has too many commands or bytes in flight.
    pub fn claim(self: &Arc<Self>, part: &Part) -> Option<Place> {
        self.claim_all(std::slice::from_ref(part))
    }

    /// The same for several commands of one principal: all of them, or none.
    pub fn claim_all(self: &Arc<Self>, parts: &[Part]) -> Option<Place> {
        let principal = parts.iter().find_map(|part| part.command.verb.principal());
        let owner = principal.map(Principal::owner);
        let bytes: usize = parts.iter().map(|part| part.encoded.len()).sum();
        let wanted = parts.len();
        if let Some(owner) = owner {
            let most = if owner.is_guest() {
                COMMANDS_PER_GUEST_MAX
            } else {
                COMMANDS_PER_ORGANISATION_MAX
            };
            let mut counts = self.0.lock();
            let (commands, of_them) = counts.get(&owner).copied().unwrap_or_default();
            if commands + wanted > most || of_them + bytes > COMMAND_BYTES_PER_PRINCIPAL_MAX {
                return None;
            }
            counts.insert(owner, (commands + wanted, of_them + bytes));
        }
        Some(Place { shares: self.clone(), owner, commands: wanted, bytes })
    }

    #[cfg(test)]
    pub fn is_empty(&self) -> bool {
        self.0.lock().is_empty()
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let Some(owner) = self.owner else { return };
        if let Entry::Occupied(mut count) = self.shares.0.lock().entry(owner) {
            let (commands, bytes) = count.get_mut();
            *commands -= self.commands;
            *bytes -= self.bytes;
            if *commands == 0 {
                count.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::command::{Cancel, Release};
    use holdfast_engine::ids::{BookingId, HoldId};
    use holdfast_engine::{Command, Encoding, Principal, Verb};

    use super::*;

    fn part(principal: Principal) -> Part {
        let verb = match principal {
            Principal::Guest(_) => Verb::Release(Release { hold: HoldId(1), principal }),
            _ => Verb::Cancel(Cancel { booking: BookingId(1), principal, version: None }),
        };
        Part::new(Command::plain(verb), Encoding::BASE)
    }

    #[test]
    fn commands_in_flight_are_limited_per_principal_until_a_place_is_dropped() {
        for (one, other, share) in [
            (Principal::Guest(1), Principal::Guest(2), COMMANDS_PER_GUEST_MAX),
            (Principal::Partner(1), Principal::Admin(1), COMMANDS_PER_ORGANISATION_MAX),
        ] {
            let shares = Arc::new(Shares::default());
            let mut places: Vec<_> =
                (0..share).map(|_| shares.claim(&part(one)).expect("a share")).collect();
            assert!(shares.claim(&part(one)).is_none());
            assert!(shares.claim(&part(other)).is_some());
            places.pop();
            places.extend(shares.claim(&part(one)));
            assert_eq!(places.len(), share);
            drop(places);
            assert!(shares.is_empty());
        }
    }

    #[test]
    fn commands_that_are_submitted_together_count_one_by_one() {
        let shares = Arc::new(Shares::default());
        let parts = |count| (0..count).map(|_| part(Principal::Guest(1))).collect::<Vec<_>>();
        let most = shares.claim_all(&parts(COMMANDS_PER_GUEST_MAX - 1)).expect("a share");
        assert!(shares.claim_all(&parts(2)).is_none());
        assert!(shares.claim_all(&parts(1)).is_some());
        drop(most);
        assert!(shares.is_empty());
    }

    #[test]
    fn bytes_in_flight_are_limited_per_principal() {
        let shares = Arc::new(Shares::default());
        let long = |bytes| {
            let mut part = part(Principal::Partner(1));
            part.encoded = vec![0; bytes];
            part
        };
        let half = COMMAND_BYTES_PER_PRINCIPAL_MAX / 2;
        let _places = [half, half].map(|bytes| shares.claim(&long(bytes)).expect("a share"));
        assert!(shares.claim(&long(1)).is_none());
        assert!(shares.claim(&part(Principal::Partner(2))).is_some());
    }
}
