//! What each agent has in live holds in each hotel, and the quota on that.
//!
//! The counts are derived from the holds, counted again when a state is loaded, and in no digest.
//! **Invariant**: an agent has a count in a hotel exactly while it has a live hold there.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use super::Shared;
use crate::command::Principal;
use crate::hash::BuildFolded;
use crate::hold::Terms;
use crate::ids::HotelIx;
use crate::limits::AGENT_ROOM_NIGHTS_DEFAULT;
use crate::registry::AGENT_QUOTA;

/// Room-nights, by agent and hotel.
#[derive(Debug, Default)]
pub(super) struct AgentHolds(HashMap<(u128, HotelIx), u64, BuildFolded>);

impl AgentHolds {
    pub(super) fn room_nights(&self, agent: u128, hotel: HotelIx) -> u64 {
        self.0.get(&(agent, hotel)).copied().unwrap_or(0)
    }

    /// Counts a hold that has become live, if it is an agent's.
    #[inline]
    pub(super) fn add(&mut self, terms: &Terms) {
        if let Principal::Agent(agent) = terms.principal {
            *self.0.entry((agent, terms.hotel)).or_default() += room_nights(terms);
        }
    }

    /// Forgets a hold that is no longer live.
    #[inline]
    pub(super) fn remove(&mut self, terms: &Terms) {
        if let Principal::Agent(agent) = terms.principal
            && let Entry::Occupied(mut held) = self.0.entry((agent, terms.hotel))
        {
            match held.get().saturating_sub(room_nights(terms)) {
                0 => _ = held.remove(),
                left => *held.get_mut() = left,
            }
        }
    }
}

fn room_nights(terms: &Terms) -> u64 {
    u64::from(terms.rooms()) * u64::from(terms.nights())
}

impl Shared {
    /// The room-nights that one agent may hold in one hotel; 0 for no limit.
    #[must_use]
    pub fn agent_quota(&self) -> u32 {
        self.registry().decoded(AGENT_QUOTA).unwrap_or(AGENT_ROOM_NIGHTS_DEFAULT)
    }
}
