//! The webhooks in the runner's memory: which of them have a turn, and which wait for one.
//!
//! **Invariant:** a webhook is behind from the first event that it is told of until a turn that
//! began after the last one finds nothing left.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::PartnerId;
use holdfast_replication::feed::{Kind, Position};
use tokio::task::JoinSet;

use super::store::Changed;
use crate::events::view::kinds_of;
use crate::interrupted::Error;
use crate::webhooks::Webhooks;
use crate::webhooks::endpoint::Endpoint;
use crate::webhooks::log::{self, Attempt};
use crate::webhooks::progress::Progress;
use crate::webhooks::seats::Seats;
use crate::webhooks::turn::{Next, Turn};

pub struct Slots {
    webhooks: Arc<Webhooks>,
    seats: Seats,
    by_id: HashMap<u128, Slot>,
    /// The webhooks of each organisation, and its seats.
    partners: HashMap<PartnerId, (Vec<u128>, Seats)>,
    due: BTreeSet<(LogTimeMs, u128)>,
    /// Those whose progress is not stored.
    changed: HashSet<u128>,
    pub turns: JoinSet<(Turn, Next)>,
}

struct Slot {
    seats: Seats,
    kinds: Vec<Kind>,
    progress: Progress,
    unstored: Vec<Attempt>,
    is_proven: bool,
    /// `Now` while it has a turn.
    next: Next,
    /// Something happened during its turn.
    is_woken: bool,
}

impl Slots {
    pub fn new(webhooks: Arc<Webhooks>, seats: Seats) -> Self {
        let (by_id, partners, due, changed, turns) = Default::default();
        Self { webhooks, seats, by_id, partners, due, changed, turns }
    }

    /// Adds a webhook, or updates its types. Returns whether it is behind, and so has to be woken.
    pub fn load(&mut self, endpoint: &Endpoint) -> Result<bool, Error> {
        let kinds = kinds_of(&endpoint.types);
        if let Some(slot) = self.by_id.get_mut(&endpoint.id) {
            slot.kinds = kinds;
            return Ok(slot.progress.is_behind);
        }
        let progress = Progress::stored(&self.webhooks.app, endpoint)?;
        let is_behind = progress.is_behind;
        let partner = self.partners.entry(endpoint.partner);
        let (ids, seats) = partner.or_insert_with(|| (Vec::new(), self.seats.for_another()));
        ids.push(endpoint.id);
        let seats = seats.clone();
        let unstored = Vec::new();
        let next = Next::Idle;
        let slot =
            Slot { seats, kinds, progress, unstored, is_proven: false, next, is_woken: false };
        self.by_id.insert(endpoint.id, slot);
        Ok(is_behind)
    }

    pub fn forget(&mut self, partner: PartnerId, id: u128) {
        if let Some(Slot { next: Next::At(due), .. }) = self.by_id.remove(&id) {
            self.due.remove(&(due, id));
        }
        // Its seats stay, because turns of removed webhooks may still have some.
        if let Some((ids, _)) = self.partners.get_mut(&partner) {
            ids.retain(|other| *other != id);
        }
    }

    /// A change has the position `at`; all up to `before` were announced.
    pub fn announce(&mut self, partner: PartnerId, kind: Kind, before: Position, at: Position) {
        let Some((ids, _)) = self.partners.get(&partner) else { return };
        let is_concerned = |slot: &Slot| {
            let is_listening = slot.next == Next::Idle || slot.next == Next::Now && !slot.is_woken;
            is_listening && slot.progress.after < at && slot.kinds.contains(&kind)
        };
        let concerned = ids.iter().filter(|id| self.by_id.get(*id).is_some_and(is_concerned));
        for id in concerned.copied().collect::<Vec<_>>() {
            self.wake(id, before);
        }
    }

    /// Gives a webhook a turn. All changes up to `announced` were announced.
    pub fn wake(&mut self, id: u128, announced: Position) {
        let Some(slot) = self.by_id.get_mut(&id) else { return };
        if !slot.progress.is_behind {
            slot.progress.pass(announced);
            slot.progress.is_behind = true;
            self.changed.insert(id);
        }
        match slot.next {
            Next::Now => slot.is_woken = true,
            _ => self.start(id),
        }
    }

    pub fn start_due(&mut self, now: LogTimeMs) {
        while self.due.first().is_some_and(|(due, _)| *due <= now)
            && let Some((_, id)) = self.due.pop_first()
        {
            self.start(id);
        }
    }

    pub fn ended(&mut self, turn: Turn, next: Next) {
        let Turn { id, mut progress, is_proven, attempts, .. } = turn;
        let Some(slot) = self.by_id.get_mut(&id) else { return };
        let next = if slot.is_woken { Next::Now } else { next };
        progress.is_behind = next != Next::Idle;
        if progress != slot.progress {
            self.changed.insert(id);
        }
        (slot.progress, slot.is_proven, slot.next) = (progress, is_proven, next);
        slot.unstored.extend(attempts);
        log::trim(&mut slot.unstored);
        match next {
            Next::Now => self.start(id),
            Next::At(due) => _ = self.due.insert((due, id)),
            Next::Idle | Next::Disabled => {}
        }
    }

    pub fn take_changed(&mut self) -> Vec<Changed> {
        let changed = self.changed.drain().filter_map(|id| {
            let slot = self.by_id.get_mut(&id)?;
            let attempts = std::mem::take(&mut slot.unstored);
            Some(Changed { id, progress: slot.progress.clone(), attempts })
        });
        changed.collect()
    }

    /// Reports how many fail; returns the position of the enabled one that is furthest behind.
    pub fn survey(&self) -> Option<Position> {
        let busy = self.by_id.values().filter(|it| matches!(it.next, Next::Now | Next::At(_)));
        let failing = busy.clone().filter(|slot| slot.progress.breaker.is_some()).count();
        metrics::gauge!("holdfast_webhooks_failing").set(failing as f64);
        busy.map(|slot| slot.progress.after).min()
    }

    fn start(&mut self, id: u128) {
        let Some(slot) = self.by_id.get_mut(&id) else { return };
        if let Next::At(due) = slot.next {
            self.due.remove(&(due, id));
        }
        (slot.next, slot.is_woken) = (Next::Now, false);
        let turn = Turn {
            webhooks: self.webhooks.clone(),
            id,
            seats: slot.seats.clone(),
            progress: slot.progress.clone(),
            is_proven: slot.is_proven,
            attempts: Vec::new(),
        };
        self.turns.spawn(turn.run());
    }
}
