//! Waitlist commands: a guest starts to wait for rooms that are not available, or stops waiting.

use std::sync::Arc;

use super::hold::Taker;
use crate::civil::LogTimeMs;
use crate::codec::{Decode, Encode};
use crate::command::{Due, Hold, Principal, Steps, Stop};
use crate::hold;
use crate::ids::WaitId;
use crate::limits::{HOLD_TTL_S_MIN, WAITLIST_OFFER_S_MAX};
use crate::outcome::Outcome;
use crate::refusal::{Code, Refusal};
use crate::rules::Feature;
use crate::state::{Unpaid, Writer};
use crate::waitlist::{Entry, Status};

/// A guest wants an offer for something that cannot be held now.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct JoinWaitlist {
    /// Generated at the door.
    pub id: WaitId,
    /// The request, as for a hold. Its id becomes that of the offered hold, and `ttl_s` (1–7,200)
    /// the lifetime of the offer. Quotes and expected total are ignored: an offer is priced when it
    /// is made.
    pub wish: Hold,
}

/// A guest stops waiting, or gives back an offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct LeaveWaitlist {
    pub id: WaitId,
    pub principal: Principal,
}

impl Steps for JoinWaitlist {
    /// The request as the waitlist keeps it.
    type Valid = Hold;

    /// Refusals in order: malformed, the entry's or the hold's id is taken, everything that a hold
    /// is refused for except missing rooms, rooms are available (hold them instead), more than the
    /// whole quota, duplicate reference, too many entries.
    fn validate(&self, writer: &Writer) -> Result<Hold, Stop> {
        let ttl = HOLD_TTL_S_MIN..=WAITLIST_OFFER_S_MAX;
        if !ttl.contains(&self.wish.ttl_s) || self.wish.block.is_some() {
            return Err(Code::Malformed.into());
        }
        let wish = self.wish.to_be_offered();
        if !wish.is_well_formed(WAITLIST_OFFER_S_MAX) {
            return Err(Code::Malformed.into());
        }
        let shared = &writer.shared;
        if shared.waitlist.contains(&self.id) || shared.holds.contains(&wish.id) {
            return Err(Code::StateConflict.into());
        }
        match wish.check(writer, Taker::Exempt) {
            Ok(_) => return Err(Code::WaitlistNotNeeded.into()),
            Err(Stop::Answer(refusal)) if refusal.code == Code::InventoryInsufficient => {}
            Err(stop) => return Err(stop.into()),
        }
        if shared.has(Feature::UnpaidQuota) {
            // No offer could ever be made.
            let hotel = shared.hotels.get_full(wish.hotel.0).ok_or(Code::NotFound)?;
            shared.check_unpaid(wish.principal, &hotel, Unpaid::of_hold(&wish))?;
        }
        if let Some(reference) = &wish.client_reference {
            writer.check_reference(wish.principal, reference, wish.id)?;
        }
        if !writer.may_wait(wish.hotel, wish.principal) {
            return Err(Code::WaitlistLimit.into());
        }
        Ok(wish)
    }

    fn apply(&self, wish: Hold, writer: &mut Writer) -> Outcome {
        Outcome::Waitlist(writer.join_waitlist(self.id, wish))
    }
}

/// An entry that may end.
pub(crate) struct Leaving {
    entry: Arc<Entry>,
    offer: Offer,
}

/// What is left of the offer.
enum Offer {
    Nothing,
    Held(hold::Hold),
    /// It has expired, but was not settled yet.
    Expired,
}

impl Steps for LeaveWaitlist {
    type Valid = Leaving;

    /// Refusals in order: not found, used, the offer is being paid for, an inconsistent state. An
    /// entry that ended in another way is returned as it is.
    fn validate(&self, writer: &Writer) -> Result<Leaving, Stop> {
        let entry = writer.waitlist_entry_for(self.id, self.principal).ok_or(Code::NotFound)?;
        let offer = match entry.status {
            Status::Waiting => None,
            Status::Offered(hold) => writer.shared.hold(hold),
            Status::Used(_) => return Err(Code::WaitlistState.into()),
            Status::Lapsed | Status::Cancelled | Status::Closed => {
                return Err(Outcome::Waitlist(entry).into());
            }
        };
        let Some(hold) = offer.filter(hold::Hold::is_live) else {
            return Ok(Leaving { entry, offer: Offer::Nothing });
        };
        match hold.status_at(writer.now_ms) {
            hold::Status::Confirming(_) => return Err(Code::HoldConfirming.into()),
            hold::Status::Expired => return Ok(Leaving { entry, offer: Offer::Expired }),
            _ => {}
        }
        if !writer.cells_hold(&hold.terms) || !writer.promo_reserved(&hold.terms) {
            return Err(Code::Invariant.into());
        }
        Ok(Leaving { entry, offer: Offer::Held(hold) })
    }

    fn apply(&self, Leaving { entry, offer }: Leaving, writer: &mut Writer) -> Outcome {
        if let Offer::Expired = offer {
            writer.settle_due(Due::Hotel(entry.wish.hotel));
            return Outcome::Waitlist(writer.end_waiting(&entry, Status::Lapsed));
        }
        let entry = writer.end_waiting(&entry, Status::Cancelled);
        if let Offer::Held(hold) = offer {
            writer.end_hold(hold, hold::Status::Released);
        }
        Outcome::Waitlist(entry)
    }
}

impl Entry {
    /// Whether this refusal of an offer is permanent.
    pub(crate) fn is_closed_by(refusal: &Refusal) -> bool {
        use crate::refusal::Reason;
        let sales_ended = |blocker: &crate::refusal::Blocker| {
            matches!(blocker.reason, Reason::CutOff(_) | Reason::MinAdvance(_))
        };
        let gone = matches!(
            refusal.code,
            Code::NotFound | Code::StayInPast | Code::ReferenceDuplicate | Code::StateConflict
        );
        gone || refusal.blockers.iter().any(sales_ended)
    }

    pub(crate) fn ended(&self, status: Status, now_ms: LogTimeMs) -> Arc<Self> {
        let ended_ms = (!matches!(status, Status::Offered(_))).then_some(now_ms);
        Arc::new(Self { status, ended_ms, ..self.clone() })
    }
}
