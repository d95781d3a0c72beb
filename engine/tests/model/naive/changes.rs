//! Changes of bookings in the model: the steps that all rules share, and how rules 1 and 2 decide
//! which rooms the guest already has. [`super::rooms`] decides under rules 3.

use std::collections::BTreeMap;

use holdfast_engine::booking::Status;
use holdfast_engine::booking::cause::Cause;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::command::{HoldLine, Modify};
use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::money::Amount;
use holdfast_engine::refusal::{Blocker, Layer, Reason};
use holdfast_engine::stay::{RoomChange, StayRequest};
use holdfast_engine::{Code, Night};

use super::bookings::changed;
use super::catalogue::acts;
use super::holds::{is_malformed_line, join, party, price_changed, refuse, wish_of};
use super::promos::{self, Going};
use super::{Booking, Hold, Line, Model, Price, money};
use crate::world::answer::Answer;

/// A number of wanted rooms, and the line of the booking that already has them, if any.
struct Rooms {
    wish: HoldLine,
    kept: Option<usize>,
}

/// Matches the wanted rooms with the booking's own rooms of the same type, plan and party.
fn rooms(lines: &[Line], wanted: Option<&[HoldLine]>) -> Vec<Rooms> {
    let Some(wanted) = wanted else {
        let all = lines.iter().enumerate();
        return all.map(|(at, line)| Rooms { wish: wish_of(line), kept: Some(at) }).collect();
    };
    let mut left: Vec<usize> = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        left.extend((0..line.rooms).map(|_| at));
    }
    let mut found = Vec::new();
    for wish in wanted {
        let wish = HoldLine { quote: None, children: party(wish).1, ..wish.clone() };
        // The booking's own rooms first, line by line, then the new ones.
        let mut of_line: BTreeMap<usize, u16> = BTreeMap::new();
        for _ in 0..wish.quantity {
            let alike = |at: usize| HoldLine { quantity: wish.quantity, ..wish_of(&lines[at]) };
            let own = left.iter().position(|&at| alike(at) == wish);
            *of_line.entry(own.map_or(usize::MAX, |place| left.remove(place))).or_default() += 1;
        }
        found.extend(of_line.into_iter().map(|(at, quantity)| Rooms {
            wish: HoldLine { quantity, ..wish.clone() },
            kept: Some(at).filter(|&at| at != usize::MAX),
        }));
    }
    found
}

pub(super) fn agrees_price(wanted: &StayRequest) -> bool {
    wanted.room.as_ref().is_some_and(|room| room.agreed_total.is_some())
        || wanted.lines.iter().flatten().any(|line| line.agreed_total.is_some())
}

/// The earliest check-in that the booking has or that the request names.
fn first_night(before: &Hold, wanted: &StayRequest) -> u16 {
    let mut named = vec![wanted.check_in, wanted.room.as_ref().and_then(|room| room.check_in)];
    named.extend(wanted.lines.iter().flatten().map(|line| line.stay.map(|stay| stay.check_in)));
    named.into_iter().flatten().map(|night| night.0).fold(before.check_in, u16::min)
}

impl Model {
    fn is_malformed_change(&self, verb: &Modify) -> bool {
        let wanted = &verb.wanted;
        let lines_max = if self.has_rules(3) { 64 } else { 16 };
        let are_odd = |lines: &[HoldLine]| {
            lines.is_empty() || lines.len() > lines_max || lines.iter().any(is_malformed_line)
        };
        let is_odd = |room: &RoomChange| {
            wanted.check_in.is_some()
                || wanted.check_out.is_some()
                || wanted.lines.is_some()
                || room.adults == Some(0)
                || room.agreed_total.is_some_and(|total| total.0 < 0)
        };
        let needs_staff = wanted.overrides || wanted.names_initiator || agrees_price(wanted);
        let needs_rooms = needs_staff
            || wanted.room.is_some()
            || wanted.lines.iter().flatten().any(|line| line.stay.is_some());
        wanted.lines.as_deref().is_some_and(are_odd)
            || wanted.room.as_deref().is_some_and(is_odd)
            || (needs_staff && !verb.principal.is_staff())
            || (needs_rooms && !self.has_rules(3))
    }

    pub(super) fn modify(&mut self, verb: &Modify, cause: Option<&Cause>) -> Answer {
        let guest = &verb.guest;
        if self.is_malformed_change(verb)
            || guest.as_ref().is_some_and(|guest| guest.bytes.len() > 16_384)
        {
            return Code::Malformed.into();
        }
        let Some(mut booking) = self.bookings.get(&verb.booking).cloned() else {
            return Code::NotFound.into();
        };
        let partner = self.hotels[booking.hold.hotel as usize].partner;
        if booking.hold.principal != verb.principal && !acts(verb.principal, partner) {
            return Code::NotFound.into();
        }
        if verb.version.is_some_and(|version| version != booking.version) {
            return Code::VersionMismatch.into();
        }
        if guest.as_ref().is_some_and(|sealed| !self.has_room_for_guest(sealed.guest)) {
            return Code::CapacityReached.into();
        }
        let first = first_night(&booking.hold, &verb.wanted);
        let now =
            self.time_of_sale(&self.hotels[booking.hold.hotel as usize], verb.principal, first);
        let decided = if self.has_rules(3) {
            self.change_rooms(&booking, &verb.wanted, cause, now)
                .map(|(hold, fee)| (hold, Some(fee)))
        } else {
            self.terms_after(&booking, &verb.wanted, now).map(|hold| (hold, None))
        };
        let (hold, fee_of_rooms) = match decided {
            Ok(decided) => decided,
            Err(answer) => return answer,
        };
        if let Some(no) = self.change_over_quota(verb.principal, &booking, &hold) {
            return Answer::Refused(no);
        }
        if verb.expected_total.is_some_and(|expected| expected != Amount(hold.total)) {
            return price_changed(hold.total);
        }
        let names_rooms = verb.wanted.lines.is_some() || verb.wanted.room.is_some();
        let expected_fee = cause.and_then(|cause| cause.expected_fee);
        let is_expected = fee_of_rooms
            .is_some_and(|fee| expected_fee.is_none_or(|expected| expected.0 == fee.shown));
        if names_rooms && is_expected && guest.is_none() && hold.rooms == booking.hold.rooms {
            return changed(verb.booking, &booking);
        }
        let fee_floor = match fee_of_rooms {
            Some(fee) => self.note_change(&mut booking, verb, cause, fee).map(|()| fee.floor),
            None => self.decide_fee_floor(&mut booking, verb.principal, cause, hold.total),
        };
        let fee_floor = match fee_floor {
            Ok(fee_floor) => fee_floor,
            Err(code) => return code.into(),
        };
        if let Some(sealed) = guest {
            self.keep_guest_key(sealed.guest, verb.guest_key.as_ref());
        }
        let price_before = booking.price_of_stay();
        let mut after = Booking { hold, version: booking.version + 1, fee_floor, ..booking };
        if self.has_rules(3) {
            let price = after.price_of_stay();
            after.ledger.follow_price(price_before, price, verb.principal == after.hold.principal);
        }
        let answer = changed(verb.booking, &after);
        self.touch(after.hold.hotel);
        self.bookings.insert(verb.booking, after);
        answer
    }

    fn terms_after(
        &self,
        booking: &Booking,
        wanted: &StayRequest,
        now: u64,
    ) -> Result<Hold, Answer> {
        let before = &booking.hold;
        let check_in = wanted.check_in.map_or(before.check_in, |night| night.0);
        let check_out = wanted.check_out.map_or(before.check_out, |night| night.0);
        let after = Hold { check_in, check_out, ..before.clone() };
        let rooms = rooms(&before.lines, wanted.lines.as_deref());
        let today = Self::date_at(&self.hotels[before.hotel as usize], now);
        let has_come = match booking.status {
            Status::Confirmed => today > before.check_in,
            Status::CheckedIn => true,
            _ => return Err(Code::BookingState.into()),
        };
        let count = |hold: &Hold| hold.lines.iter().map(|line| line.rooms).sum::<i64>();
        let kept = rooms.iter().filter(|rooms| rooms.kept.is_some());
        let kept: i64 = kept.map(|rooms| i64::from(rooms.wish.quantity)).sum();
        let other_rooms = kept != count(before) || rooms.iter().any(|rooms| rooms.kept.is_none());
        let other_nights = before.nights() != after.nights();
        if (has_come && (check_in != before.check_in || other_rooms))
            || (before.block.is_some() && (other_rooms || other_nights))
        {
            return Err(Code::BookingState.into());
        }
        if let Some(code) = self.change_of_dates(before, &after, today) {
            return Err(code.into());
        }
        let blockers = self.change_blockers(before, &after, &rooms, now).ok_or(Code::NotFound)?;
        if !blockers.is_empty() {
            return Err(refuse(&blockers));
        }
        let mut going = self.going(before, &after);
        let mut lines = self.lines_after((before, going), &after, &rooms)?;
        if going.discount.is_some() && !self.affords(before, promos::off(&lines)) {
            going.discount = None;
            lines = self.lines_after((before, going), &after, &rooms)?;
        }
        let total = lines.iter().map(Line::total).sum();
        let promo = before.promo.filter(|_| !going.lost);
        let promo = promo.map(|taken| promos::Taken { off: promos::off(&lines), ..taken });
        let promo = promo.filter(|taken| taken.off > 0 || going.discount.is_some());
        Ok(Hold { lines, total, promo, ..after })
    }

    fn lines_after(
        &self,
        (before, going): (&Hold, Going),
        after: &Hold,
        rooms: &[Rooms],
    ) -> Result<Vec<Line>, Answer> {
        let mut lines: Vec<Line> = Vec::new();
        for rooms in rooms {
            let line = self.line_after((before, going), after, rooms).ok_or(Code::RateMissing)?;
            join(&mut lines, line);
        }
        Ok(lines)
    }

    fn change_of_dates(&self, before: &Hold, after: &Hold, today: u16) -> Option<Code> {
        let hotel = &self.hotels[before.hotel as usize];
        let moves_in = before.check_in != after.check_in;
        let moves_out = before.check_out != after.check_out;
        let longer = after.nights().len() > before.nights().len();
        let rules = [
            (after.nights().is_empty(), Code::StayTooShort),
            (longer && after.nights().len() > hotel.draft.max_stay.into(), Code::StayTooLong),
            (moves_in && after.check_in < today, Code::StayInPast),
            (moves_out && after.check_out < today, Code::StayInPast),
            (moves_out && after.check_out > self.window.1, Code::StayBeyondHorizon),
        ];
        rules.iter().find(|rule| rule.0).map(|rule| rule.1)
    }

    /// All blockers of what is new. `None` if a line names something unknown.
    fn change_blockers(
        &self,
        before: &Hold,
        after: &Hold,
        all: &[Rooms],
        now: u64,
    ) -> Option<Vec<Blocker>> {
        let mut found = Vec::new();
        let stay = (after.check_in, after.check_out);
        let new_night = |night: u16| !before.nights().contains(&night);
        let takes_more =
            after.nights().any(new_night) || all.iter().any(|rooms| rooms.kept.is_none());
        if takes_more && self.hotels[before.hotel as usize].status != HotelStatus::Live {
            let (layer, night) = (Layer::Hotel, Night(after.check_in));
            found.push(Blocker { reason: Reason::HotelNotLive, layer, night });
        }
        for rooms in all {
            let blockers = self.line_blockers(before.hotel, &rooms.wish, stay, now)?;
            found.extend(blockers.into_iter().filter(|blocker| {
                rooms.kept.is_none()
                    || match blocker.reason {
                        // These depend on the arrival.
                        Reason::ClosedToArrival | Reason::MinAdvance(_) | Reason::MaxAdvance(_) => {
                            after.check_in != before.check_in
                        }
                        // This depends on the departure.
                        Reason::ClosedToDeparture => after.check_out != before.check_out,
                        // These depend on the length.
                        Reason::MinStayArrival(_)
                        | Reason::MaxStayArrival(_)
                        | Reason::MinStayThrough(_)
                        | Reason::MaxStayThrough(_) => after.nights() != before.nights(),
                        // The room accepted the party when it was booked.
                        Reason::TooManyGuests if matches!(blocker.layer, Layer::RoomType(_)) => {
                            false
                        }
                        // All others depend on the night.
                        _ => new_night(blocker.night.0),
                    }
            }));
        }
        for kind in 0..self.room_types.len() as u32 {
            let mut first_extra = None;
            for night in after.nights() {
                let of_kind = all.iter().filter(|rooms| rooms.wish.room_type.0 == kind);
                let wanted: i64 = of_kind.map(|rooms| i64::from(rooms.wish.quantity)).sum();
                let extra = wanted - before.rooms_of(kind, night);
                if extra > 0 {
                    first_extra = first_extra.or(Some(Night(night)));
                    found.extend(self.cell_blockers(before.hotel, (kind, night), extra));
                }
            }
            if let Some(night) = first_extra.filter(|_| self.is_withheld(kind)) {
                let layer = Layer::RoomType(RoomTypeIx(kind));
                found.push(Blocker { reason: Reason::Closed, layer, night });
            }
        }
        Some(found)
    }

    /// A line after the change: kept nights at their own price, the others at today's.
    fn line_after(
        &self,
        (before, going): (&Hold, Going),
        after: &Hold,
        rooms: &Rooms,
    ) -> Option<Line> {
        let wish = &rooms.wish;
        let hotel = &self.hotels[before.hotel as usize].draft;
        let plan = &self.plans[wish.rate_plan.at()].draft;
        let shares = self.shares(hotel, after.check_in, before.taxes);
        let all = vec![shares; after.nights().len()];
        let today = |nights| self.listed(wish, before.hotel, nights);
        let extra = money::extra(hotel, plan, &wish.children);
        let fresh = Line {
            room_type: wish.room_type.0,
            rate_plan: wish.rate_plan.0,
            rooms: wish.quantity.into(),
            party: party(wish),
            price: Price::of(Vec::new(), plan.tax_inclusive, shares),
            policy: plan.policy.as_ref().clone(),
            deposit: plan.deposit,
            extras: vec![extra; all.len()],
            meals: None,
            date_changes: plan.date_changes,
            supplements: Vec::new(),
            is_agreed: false,
        };
        let Some(own) = rooms.kept.map(|at| &before.lines[at]) else {
            let listed = today(after.nights())?;
            let off = promos::off_all(&listed, going.discount);
            let price = Price::less(listed, off, plan.tax_inclusive, all);
            return Some(Line { price, ..fresh });
        };
        let own = Line { rooms: fresh.rooms, ..own.clone() };
        if before.nights() == after.nights() {
            return Some(own);
        }
        // If the plan has changed between prices with and without taxes, convert the new nights.
        let on_basis = |nights: std::ops::Range<u16>| {
            let listed = today(nights)?;
            let price = Price::of(listed, plan.tax_inclusive, shares);
            Some(match (plan.tax_inclusive, own.price.inclusive) {
                (false, true) => price.nightly,
                (true, false) => price.nightly_room(),
                _ => price.listed,
            })
        };
        let kept = after.nights().filter(|night| before.nights().contains(night));
        let kept: Vec<u16> = kept.collect();
        let (from, until) = match (kept.first(), kept.last()) {
            (Some(&first), Some(&last)) => (first, last + 1),
            _ => (after.check_out, after.check_out),
        };
        let mut listed = on_basis(after.check_in..from)?;
        let prices = kept.iter().map(|night| usize::from(night - before.check_in));
        listed.extend(prices.map(|at| own.price.listed[at]));
        listed.extend(on_basis(until..after.check_out)?);
        let had = |night: &u16| {
            let at = usize::from(night - before.check_in);
            own.price.off.get(at).copied().filter(|_| !going.lost).unwrap_or(0)
        };
        let had = after.nights().map(|night| kept.contains(&night).then(|| had(&night))).collect();
        let off = promos::off_new(&listed, had, going.discount);
        // Kept nights keep their tax rates.
        let own_shares = |night: u16| match kept.contains(&night) {
            true => own.price.shares[usize::from(night - before.check_in)],
            false => shares,
        };
        let shares = after.nights().map(own_shares).collect();
        let price = Price::less(listed, off, own.price.inclusive, shares);
        // A converted price does not show the children's part.
        let extra_on = |night: u16| match kept.contains(&night) {
            true => own.extras[usize::from(night - before.check_in)],
            false if plan.tax_inclusive == own.price.inclusive => extra,
            false => 0,
        };
        let extras = after.nights().map(extra_on).collect();
        Some(Line { price, extras, ..own })
    }
}
