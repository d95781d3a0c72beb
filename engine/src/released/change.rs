//! Changes of bookings before [`crate::Feature::Rooms`], when a booking was one period and a list of
//! quantities.

mod portions;
mod priced;
mod promotion;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use self::portions::{Portion, portions};
use self::priced::price;
use crate::booking::cause::{Cause, Fee, Initiator};
use crate::booking::{Booking, Status, fees};
use crate::catalogue::{Hotel, HotelStatus, RatePlan, RoomType};
use crate::civil::Night;
use crate::hold::{Line, Terms};
use crate::ids::RoomTypeIx;
use crate::inventory::Cell;
use crate::limits::HOLD_LINES_MAX;
use crate::money::Amount;
use crate::refusal::{Blocker, Code, Layer, Reason, Refusal};
use crate::state::Shared;
use crate::stay::{
    self, Changed, DateRules, Moment, Pricing, Stay, StayRequest, find_rate_blockers,
    list_cell_blockers,
};

/// Refusals in order: the booking's state, dates, not found, all blockers at once, more than 16
/// lines (malformed), price out of range. The state allows a change only while the booking is
/// confirmed or checked in. After the check-in day, or once the guest has arrived, only the
/// check-out date can change. A booking from a block can change neither dates nor rooms.
pub(crate) fn check(request: &stay::Change<'_>) -> Result<Changed, Refusal> {
    let stay::Change { shared, hotel, zone, booking, wanted, cause, now, is_legacy, .. } = *request;
    let terms = booking.terms.as_ref();
    let moment = Moment::new(wanted.stay(terms), hotel, request.sold_ms());
    let terms =
        changed_terms(&Change { shared, hotel, terms, moment, is_legacy }, booking, wanted)?;
    let cancelling = if is_legacy { fees::legacy_cancelling } else { fees::cancelling };
    let (fee, fee_floor) = cause.changing(booking, terms.total, cancelling(booking, now, zone));
    Ok(Changed { terms, fee_floor, fee, is_free_upgrade: false })
}

impl Cause {
    /// What is retained after a change to a new `total`, and the booking's new
    /// [`Booking::fee_floor`]. `cancelling` is the policy's fee for the booking as it was.
    fn changing(&self, before: &Booking, total: Amount, cancelling: Amount) -> (Fee, Amount) {
        let retained = |floor: Amount, total| floor.saturating_sub(total).max(Amount::ZERO);
        // What the guest's earlier changes have cost stays.
        let earlier = retained(before.fee_floor, before.terms.total);
        let earlier = earlier.min(retained(before.fee_floor, total));
        let fee = self.lowered(retained(cancelling, total), earlier);
        let floor = if self.initiator == Initiator::Guest { cancelling } else { before.fee_floor };
        (fee, floor.min(total.saturating_add(fee.charged)))
    }
}

fn changed_terms(
    change: &Change<'_>,
    booking: &Booking,
    wanted: &StayRequest,
) -> Result<Terms, Refusal> {
    let Change { shared, hotel, terms, is_legacy, .. } = *change;
    let moment = &change.moment;
    let stay = moment.stay;
    let portions = portions(&terms.lines, wanted.lines.as_deref(), is_legacy);
    let arrived = match booking.status {
        Status::Confirmed => moment.today() > terms.check_in,
        Status::CheckedIn => true,
        _ => return Err(Code::BookingState.into()),
    };
    let other_rooms = are_other_rooms(&portions, &terms.lines);
    let moves = stay != terms.stay() || other_rooms;
    if (arrived && (stay.check_in != terms.check_in || other_rooms))
        || (terms.block().is_some() && moves)
    {
        return Err(Code::BookingState.into());
    }
    DateRules::of(hotel, moment.today(), false).check(shared, stay, Some(terms.stay()))?;
    change.check_blockers(&portions)?;
    // Amounts in two currencies cannot be added. Normally a hotel keeps its currency while it has
    // bookings.
    if !is_legacy && terms.currency != hotel.draft.currency && change.takes_more(&portions) {
        return Err(Code::BookingState.into());
    }
    let mut going = change.going();
    let (mut lines, mut total) = price(change, &portions, going)?;
    if going.discount.is_some() && !change.affords(&lines) {
        going.discount = None;
        (lines, total) = price(change, &portions, going)?;
    }
    if lines.len() > HOLD_LINES_MAX {
        return Err(Code::Malformed.into());
    }
    let (check_in, check_out) = (stay.check_in, stay.check_out);
    let promo = change.taken(going, &lines);
    let mut changed = Terms { check_in, check_out, lines, total, ..terms.clone() };
    changed.set_promo(promo);
    Ok(changed)
}

/// A requested change: the booking's terms, the new stay, and the current time.
struct Change<'a> {
    shared: &'a Shared,
    hotel: &'a Hotel,
    terms: &'a Terms,
    moment: Moment<'a>,
    /// Whether the rules of legacy entries apply.
    is_legacy: bool,
}

/// Whether the portions differ from the rooms that the booking has.
fn are_other_rooms(portions: &[Portion<'_>], lines: &[Line]) -> bool {
    let kept = portions.iter().filter(|portion| portion.kept.is_some());
    let kept_rooms: u32 = kept.map(|portion| u32::from(portion.quantity)).sum();
    let rooms: u32 = lines.iter().map(|line| u32::from(line.quantity)).sum();
    kept_rooms != rooms || portions.iter().any(|portion| portion.kept.is_none())
}

impl Change<'_> {
    /// Whether the booking already has this night.
    fn has(&self, night: Night) -> bool {
        (self.terms.check_in..self.terms.check_out).contains(&night)
    }

    /// Whether the booking gets additional nights or rooms.
    fn takes_more(&self, portions: &[Portion<'_>]) -> bool {
        let (stay, terms) = (self.moment.stay, self.terms);
        let is_longer = stay.check_in < terms.check_in || stay.check_out > terms.check_out;
        is_longer || portions.iter().any(|portion| portion.kept.is_none())
    }

    fn check_blockers(&self, portions: &[Portion<'_>]) -> Result<(), Refusal> {
        let stay = self.moment.stay;
        let mut found = Vec::new();
        if self.takes_more(portions) && self.hotel.status != HotelStatus::Live {
            let (layer, night) = (Layer::Hotel, stay.check_in);
            found.push(Blocker { reason: Reason::HotelNotLive, layer, night });
        }
        for portion in portions {
            self.check_portion(portion, &mut found)?;
        }
        for (room_type, extra) in self.extra_rooms(portions) {
            let id = self.shared.room_types.get_full(room_type.0).map_or(0, |it| it.id.0);
            if let Some(&night) = extra.keys().next().filter(|_| self.shared.is_withheld(id)) {
                found.push(Blocker {
                    reason: Reason::Closed,
                    layer: Layer::RoomType(room_type),
                    night,
                });
            }
            let Some(row) = self.shared.cells.row(room_type.0) else { continue };
            for (night, rooms) in extra {
                let one = Stay { check_in: night, check_out: night.plus(1) };
                // Acquire: pairs with the writer's Release, so that a night is seen whole.
                let cell = row.slot(night).map(|slot| Cell(slot.load(Ordering::Acquire)));
                list_cell_blockers(
                    Layer::RoomType(room_type),
                    one,
                    cell.into_iter(),
                    rooms,
                    &mut found,
                );
            }
        }
        if found.is_empty() { Ok(()) } else { Err(Refusal::blocked(found)) }
    }

    fn check_portion(
        &self,
        portion: &Portion<'_>,
        blockers: &mut Vec<Blocker>,
    ) -> Result<(), Refusal> {
        let (room_type, rate_plan) = self.product(portion)?;
        let mut found = Vec::new();
        let party = (portion.adults, portion.children);
        let pricing = Pricing::of(&self.hotel.draft, &room_type.draft, &rate_plan, party);
        pricing.find_blockers(self.shared, self.moment.stay, &mut found);
        find_rate_blockers(self.shared, &rate_plan, &self.moment, &mut found);
        if portion.kept.is_some() {
            found.retain(|blocker| self.bars_kept_rooms(*blocker));
        }
        blockers.extend(found);
        Ok(())
    }

    /// Whether a blocker applies to rooms that the booking already has. Closures, missing prices
    /// and cut-offs apply on new nights only. Rules about arrival or departure apply if that date
    /// changes, and rules about the length if the stay changes. That the room takes the party was
    /// checked when it was sold.
    fn bars_kept_rooms(&self, blocker: Blocker) -> bool {
        let (stay, before) = (self.moment.stay, self.terms.stay());
        match blocker.reason {
            Reason::ClosedToArrival | Reason::MinAdvance(_) | Reason::MaxAdvance(_) => {
                stay.check_in != before.check_in
            }
            Reason::ClosedToDeparture => stay.check_out != before.check_out,
            Reason::MinStayArrival(_)
            | Reason::MaxStayArrival(_)
            | Reason::MinStayThrough(_)
            | Reason::MaxStayThrough(_) => stay != before,
            Reason::TooManyGuests
                if !self.is_legacy && matches!(blocker.layer, Layer::RoomType(_)) =>
            {
                false
            }
            _ => !self.has(blocker.night),
        }
    }

    /// The room type and rate plan of a portion, if they belong to this hotel.
    fn product(&self, portion: &Portion<'_>) -> Result<(Arc<RoomType>, Arc<RatePlan>), Refusal> {
        let room_type = self.shared.room_types.get_full(portion.room_type.0);
        let rate_plan = self.shared.rate_plans.get_full(portion.rate_plan.0);
        match (room_type, rate_plan) {
            (Some(room_type), Some(rate_plan))
                if room_type.hotel == self.hotel.ix
                    && rate_plan.room_type == room_type.ix
                    && !(room_type.removed || rate_plan.removed) =>
            {
                Ok((room_type, rate_plan))
            }
            _ => Err(Code::NotFound.into()),
        }
    }

    /// The additional rooms that the booking needs, by room type and night.
    fn extra_rooms(&self, portions: &[Portion<'_>]) -> BTreeMap<RoomTypeIx, BTreeMap<Night, u32>> {
        let stay = self.moment.stay;
        let mut extra: BTreeMap<RoomTypeIx, BTreeMap<Night, u32>> = BTreeMap::new();
        for portion in portions {
            let nights = extra.entry(portion.room_type).or_default();
            for night in stay.check_in.until(stay.check_out) {
                *nights.entry(night).or_default() += u32::from(portion.quantity);
            }
        }
        for line in &self.terms.lines {
            let Some(nights) = extra.get_mut(&line.room_type) else { continue };
            for (_, rooms) in nights.iter_mut().filter(|(night, _)| self.has(**night)) {
                *rooms = rooms.saturating_sub(u32::from(line.quantity));
            }
        }
        for nights in extra.values_mut() {
            nights.retain(|_, rooms| *rooms > 0);
        }
        extra
    }
}
