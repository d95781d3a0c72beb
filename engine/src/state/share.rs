//! The limit on one guest's share of a cell, if the deployment sets it: one in
//! [`QUOTA_SHARE_OF_FREE`] of what would be free without that guest's own holds, and at least one
//! room.
//!
//! There is no table for it: it counts the guest's live holds, which quotas limit. Offers and rooms
//! that are being paid for count too; rooms picked up from a block do not, since they were never
//! free.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::Writer;
use crate::command::{Hold, Principal};
use crate::hold::Terms;
use crate::ids::RoomTypeIx;
use crate::inventory::Cell;
use crate::limits::QUOTA_SHARE_OF_FREE;
use crate::refusal::{Blocker, Cap, Code, Layer, Reason, Refusal};
use crate::stay::Stay;
use crate::visitor::quota_holder;

impl Writer {
    /// Refuses if the guest would hold more than its share of a cell, and names every such night.
    /// The caller has settled what is due in the hotel.
    pub(crate) fn check_share(&self, wish: &Hold) -> Result<(), Refusal> {
        let Principal::Guest(guest) = wish.principal else { return Ok(()) };
        if wish.block.is_some() || !self.shared.settings().is_some_and(|it| it.quota.cell_share) {
            return Ok(());
        }
        let own = self.held_by(quota_holder(guest), wish);
        let narrow = |rooms: u32| u16::try_from(rooms).unwrap_or(u16::MAX);
        let mut blockers = Vec::new();
        let demand = wish.demand();
        for &(room_type, wanted) in demand.rooms() {
            let Some(row) = self.shared.cells.row(room_type.0) else { continue };
            let Stay { check_in, check_out } = demand.stay();
            let nights = check_in.until(check_out);
            for (slot, night) in row.nights(check_in, demand.stay().nights()).zip(nights) {
                let held: u32 = own.iter().map(|terms| rooms_on(terms, room_type, night)).sum();
                // Relaxed: only the writer stores.
                let free = Cell(slot.load(Ordering::Relaxed)).free() + held;
                let share = (free / QUOTA_SHARE_OF_FREE).max(1);
                if held + wanted > share {
                    let (held, wanted, share) = (narrow(held), narrow(wanted), narrow(share));
                    let reason = Reason::OverShare { held, wanted, share };
                    blockers.push(Blocker { reason, layer: Layer::RoomType(room_type), night });
                }
            }
        }
        if blockers.is_empty() {
            return Ok(());
        }
        Err(Refusal { blockers, cap: Some(Cap::CellShare), ..Code::QuotaExceeded.into() })
    }

    /// The guest's live holds that took free rooms of this hotel.
    fn held_by(&self, guest: u128, wish: &Hold) -> Vec<Arc<Terms>> {
        let holds = self.usage_of(guest).unwrap_or_default().holds;
        let terms = holds.iter().filter_map(|id| {
            let terms = |hold: &crate::hold::Record| Arc::clone(&hold.terms);
            self.shared.holds.look(id, terms)
        });
        terms.filter(|terms| terms.hotel == wish.hotel && terms.block().is_none()).collect()
    }
}

fn rooms_on(terms: &Terms, room_type: RoomTypeIx, night: crate::Night) -> u32 {
    if !(terms.check_in..terms.check_out).contains(&night) {
        return 0;
    }
    let lines = terms.lines.iter().filter(|line| line.room_type == room_type);
    lines.map(|line| u32::from(line.quantity)).sum()
}
