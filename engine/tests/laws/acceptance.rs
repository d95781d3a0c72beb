//! Which changes must be accepted, and which must be refused.

use holdfast_engine::booking::Status;
use holdfast_engine::catalogue::DateChanges;
use holdfast_engine::ids::RatePlanIx;
use holdfast_engine::{Code, Night, Refusal};

use super::findings::Law;
use super::hotel::Hotel;
use super::record::{Record, Shape, fee_due};
use super::requests::{Kind, Request};

#[derive(Debug, Clone, Copy)]
pub enum Verdict {
    Accepted,
    AcceptedWithinQuota,
    Refused,
    RefusedWith(Code),
}

impl Verdict {
    pub fn allows(self, refusal: Option<&Refusal>) -> bool {
        let code = refusal.map(|refusal| refusal.code);
        match self {
            Self::Accepted => code.is_none(),
            Self::AcceptedWithinQuota => matches!(code, None | Some(Code::QuotaExceeded)),
            Self::Refused => code.is_some(),
            Self::RefusedWith(expected) => code == Some(expected),
        }
    }
}

/// Call it before the change. `None` if the laws leave the answer open.
pub fn verdict(hotel: &Hotel, record: &Record, request: &Request) -> Option<(Law, Verdict)> {
    let after = request.expected.as_ref()?;
    let mut before = record.shapes();
    before.resize(after.len(), Shape::default());
    let terms = &record.booking.terms;
    let is_in_house = record.booking.status == Status::CheckedIn;
    let is_from_block = terms.block().is_some();
    let dates = || after.iter().flat_map(|shape| shape.nights.keys().copied());
    let Some(arrival) = dates().min() else { return Some((Law::GivingUp, Verdict::Refused)) };
    if (is_in_house && arrival != terms.check_in)
        || terms.check_out < request.first_open
        || dates().all(|date| date < request.first_open)
        || !hotel.has_rooms(&before, after, is_from_block)
    {
        return None;
    }

    let mut taken: Vec<(&Night, &RatePlanIx)> = Vec::new();
    let mut has_min_stay = false;
    let mut has_fixed_dates = false;
    let mut changes_running_night = false;
    let yesterday = hotel.today().minus(1);
    for (index, (old, new)) in before.iter().zip(after).enumerate() {
        if old.nights == new.nights {
            continue;
        }
        taken.extend(new.nights.iter().filter(|&(date, plan)| old.nights.get(date) != Some(plan)));
        has_min_stay |= new.nights.values().any(|plan| hotel.plan(*plan).min_stay() > 1);
        changes_running_night |= old.nights.get(&yesterday) != new.nights.get(&yesterday);
        if request.is_guests_wish()
            && old.nights.keys().next() != new.nights.keys().next()
            && !new.nights.is_empty()
            && !old.nights.is_empty()
        {
            let room = &record.rooms[index];
            has_fixed_dates |= room.conditions.date_changes == DateChanges::WhileFree
                && fee_due(room, hotel.world.now) > 0;
        }
    }
    let is_closed = taken.iter().any(|&(date, plan)| hotel.plan(*plan).closed.contains(date));
    if is_closed || has_min_stay || has_fixed_dates {
        return if request.wanted.overrides {
            Some((Law::Overrides, Verdict::Accepted))
        } else if has_fixed_dates {
            Some((Law::FixedDates, Verdict::RefusedWith(Code::DatesFixed)))
        } else {
            (is_closed && !is_from_block).then_some((Law::RestrictionsBind, Verdict::Refused))
        };
    }

    let is_off_sale = |index: usize| {
        after[index].nights.iter().any(|(date, plan)| hotel.plan(*plan).closed.contains(date))
    };
    let law = match request.kind {
        Kind::OwnLines => Law::OwnLines,
        Kind::AgreedPrice => Law::AgreedPrice,
        Kind::Party if request.room.is_some_and(is_off_sale) => Law::PartyNeedsNoSale,
        _ if changes_running_night => Law::RunningNight,
        _ if is_from_block => Law::BlockChanges,
        Kind::Move if is_in_house => Law::MoveInHouse,
        _ => Law::LaterNights,
    };
    let needs_quota = !request.caller.is_staff() && !taken.is_empty();
    Some((law, if needs_quota { Verdict::AcceptedWithinQuota } else { Verdict::Accepted }))
}
