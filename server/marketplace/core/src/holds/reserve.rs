//! A guest who chooses rooms again on the pages keeps one hold for a stay in a hotel.
//!
//! **Invariant:** an earlier hold is released first only if it is what keeps the new one from being made.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::principal::Principal;
use holdfast_engine::command::{Hold, Release};
use holdfast_engine::hold::{Status, Terms};
use holdfast_engine::ids::{HoldId, RoomTypeIx, UserId};
use holdfast_engine::limits::FAMILY_ROOMS;
use holdfast_engine::refusal::Cap;
use holdfast_engine::visitor::quota_holder;
use holdfast_engine::{Code, Command, Idempotency, Verb, waitlist};

use crate::app::OnBehalfOf;

impl OnBehalfOf<'_> {
    /// Holds the rooms, or finds them held. `selves` are all who the caller is, such as a visitor who has signed in since.
    pub async fn reserve(
        self,
        draft: &HoldDraft,
        key: Idempotency,
        selves: &[Principal],
    ) -> Result<HoldId, Error> {
        let request = self.resolve(draft, self.app.now_ms())?;
        let wanted = request.hold;
        let mut earlier = Vec::from_iter(
            selves.iter().flat_map(|guest| self.app.on_behalf_of(guest).earlier_choices(&wanted)),
        );
        // A visitor's hold cannot be paid at the hotel, so an account needs its own for that.
        let may_pay_there = self.app.payment_settings(&request.hotel)?.pay_at_hotel
            && self.has_verified_address()?;
        let serves = |terms: &Terms| {
            terms.principal == self.acting() || terms.deposit_due().0 > 0 || !may_pay_there
        };
        if let Some(at) = earlier.iter().position(|it| is_same(it, &wanted) && serves(it)) {
            let same = earlier.remove(at);
            // Two windows at once, or an interrupted request, can have left others.
            self.release_all(&earlier).await;
            return Ok(same.id);
        }
        let first = self.hold(draft, key_of_attempt(key, &earlier, false)).await;
        if let Err(error) = &first
            && !self.is_in_the_way(&earlier, &wanted, error)
        {
            return Err(error.clone());
        }
        self.release_all(&earlier).await;
        let held = match first {
            Ok(held) => held,
            Err(_) => self.hold(draft, key_of_attempt(key, &earlier, true)).await?,
        };
        Ok(held.made.terms.id)
    }

    async fn release_all(self, holds: &[Arc<Terms>]) {
        for terms in holds {
            let release = Release { hold: terms.id, principal: terms.principal };
            // If this fails, the hold expires.
            let _ = self.app.submit(Command::plain(Verb::Release(release)), None).await;
        }
    }

    fn earlier_choices(self, wanted: &Hold) -> Vec<Arc<Terms>> {
        let reader = self.app.reader();
        let holds = reader
            .holds_of(UserId(quota_holder(self.principal.user.0)))
            .into_iter()
            .filter_map(|id| reader.hold(id));
        let active = holds.filter(|hold| hold.status_at(self.app.now_ms()) == Status::Active);
        active
            .map(|hold| hold.terms)
            .filter(|terms| {
                terms.principal == self.acting()
                    && terms.hotel == wanted.hotel
                    && terms.waitlist().is_none()
                    && terms.client_reference().is_none()
                    && wanted.stay.dates().any(|night| terms.stay().contains(night))
            })
            .collect()
    }

    fn is_in_the_way(self, earlier: &[Arc<Terms>], wanted: &Hold, error: &Error) -> bool {
        let Some(refused) = error.refused().filter(|_| !earlier.is_empty()) else { return false };
        let own = |room_type, night| -> u32 {
            let lines = earlier
                .iter()
                .filter(|terms| terms.stay().contains(night))
                .flat_map(|terms| &terms.lines);
            lines
                .filter(|line| line.room_type == room_type)
                .map(|line| u32::from(line.quantity))
                .sum()
        };
        let would_fit = |&(room_type, rooms): &(RoomTypeIx, u32)| {
            let cells = self.app.reader().cells(
                room_type,
                wanted.stay.check_in,
                wanted.stay.check_out.minus(1),
            );
            cells.iter().all(|(night, cell)| rooms <= cell.available() + own(room_type, *night))
        };
        // The waitlist would get the released rooms first.
        let is_awaited = || {
            self.app.reader().waitlist_entries_of_hotel(wanted.hotel).iter().any(|entry| {
                let Hold { lines, stay, .. } = &entry.wish;
                entry.status == waitlist::Status::Waiting
                    && lines
                        .iter()
                        .any(|line| stay.dates().any(|night| own(line.room_type, night) > 0))
            })
        };
        let would_help = match refused.refusal.code {
            // Only the log knows a share, so the new choice must be no larger than the old one, or a family's.
            Code::QuotaExceeded
                if matches!(refused.refusal.cap, Some(Cap::NetworkShare | Cap::CellShare)) =>
            {
                let rooms: u32 = wanted.lines.iter().map(|line| u32::from(line.quantity)).sum();
                rooms <= earlier.iter().map(|terms| terms.rooms()).sum::<u32>().max(FAMILY_ROOMS)
            }
            Code::QuotaExceeded => !refused.exceeds_alone,
            Code::InventoryInsufficient => wanted.demand().rooms().iter().all(would_fit),
            code => {
                code == Code::PromoExhausted && earlier.iter().any(|terms| terms.promo().is_some())
            }
        };
        would_help && !is_awaited()
    }
}

/// One form can be sent again after another choice, and a refusal is stored under its key. So each
/// attempt has a key of its own. The upper bits stay, because they name the key's owner.
fn key_of_attempt(form: Idempotency, earlier: &[Arc<Terms>], is_second: bool) -> Idempotency {
    let replaced = earlier.first().map_or(0, |terms| (terms.id.0 >> 16) & 0xFFFF_FFFF);
    Idempotency { key: form.key ^ replaced ^ u128::from(is_second), ..form }
}

fn is_same(held: &Terms, wanted: &Hold) -> bool {
    let lines = held.lines.iter().map(|it| (it.rate_plan, it.quantity, it.adults, &*it.children));
    held.stay() == wanted.stay
        && wanted.expected_total.is_none_or(|total| held.total <= total)
        && held.promo().map(|it| &it.code) == wanted.promo.as_ref().map(|it| &it.code)
        && lines
            .eq(wanted.lines.iter().map(|it| (it.rate_plan, it.quantity, it.adults, &*it.children)))
}
