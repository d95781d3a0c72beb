//! Blockers: every reason why a stay cannot be booked, by layer and night. [`nights`] decides
//! whether a rate plan has any.

use std::sync::atomic::Ordering;

use super::{Moment, Pricing, Stay, find_promo, nights};
use crate::admission::Demand;
use crate::block::{self, Block};
use crate::catalogue::{Hotel, HotelStatus, RatePlan};
use crate::civil::{LogTimeMs, Night};
use crate::command::Hold;
use crate::ids::{BlockId, HotelIx, RoomTypeIx};
use crate::inventory::Cell;
use crate::rates::{Dated, RateWord};
use crate::refusal::{Blocker, Code, Layer, Reason, Refusal};
use crate::state::Shared;

/// Checks a hold. A refusal names every blocker of every line. `now_ms` is log time.
pub fn check_lines(
    shared: &Shared,
    hotel: &Hotel,
    hold: &Hold,
    now_ms: LogTimeMs,
) -> Result<(), Refusal> {
    let moment = Moment::new(hold.stay, hotel, now_ms);
    let mut blockers = Vec::new();
    if hotel.status != HotelStatus::Live {
        let (layer, night) = (Layer::Hotel, hold.stay.check_in);
        blockers.push(Blocker { reason: Reason::HotelNotLive, layer, night });
    }
    for line in &hold.lines {
        let room_type = shared.room_types.get(line.room_type.0);
        let rate_plan = shared.rate_plans.get(line.rate_plan.0);
        let (Some(Some(room_type)), Some(Some(rate_plan))) =
            (room_type.as_deref(), rate_plan.as_deref())
        else {
            return Err(Code::NotFound.into());
        };
        let gone = rate_plan.removed || !shared.is_offered(room_type);
        if gone || room_type.hotel != hotel.ix || rate_plan.room_type != room_type.ix {
            return Err(Code::NotFound.into());
        }
        let party = (line.adults, line.children.as_slice());
        let pricing = Pricing::of(&hotel.draft, &room_type.draft, rate_plan, party);
        let of_others = blockers.len();
        pricing.find_blockers(shared, hold.stay, &mut blockers);
        find_rate_blockers(shared, rate_plan, &moment, &mut blockers);
        if line.agreed_total.is_some() {
            let is_of_price = |it: &mut Blocker| {
                matches!(
                    (it.reason, it.layer),
                    (Reason::NoPrice | Reason::TooManyGuests, Layer::RatePlan(_))
                )
            };
            blockers.extract_if(of_others.., is_of_price).for_each(drop);
        }
    }
    if let Some(asked) = hold.promo.as_deref() {
        find_promo(shared, &moment, &asked.code, &mut blockers);
    }
    let demand = hold.demand();
    match hold.block {
        None => {
            for &(room_type, wanted) in demand.rooms() {
                find_cell_blockers(shared, room_type, hold.stay, wanted, &mut blockers);
            }
        }
        Some(id) => find_block_blockers(shared, (id, hotel.ix), &demand, &mut blockers)?,
    }
    blockers.retain(|blocker| !(hold.overrides() && blocker.reason.is_restriction()));
    if blockers.is_empty() { Ok(()) } else { Err(Refusal::blocked(blockers)) }
}

/// Finds closures, and rooms that are missing in the block from which the hold takes its rooms;
/// free rooms outside the block do not matter. Refused: the hotel has no such block, or it is not
/// definite.
fn find_block_blockers(
    shared: &Shared,
    (id, hotel): (BlockId, HotelIx),
    demand: &Demand,
    blockers: &mut Vec<Blocker>,
) -> Result<(), Refusal> {
    let look = |block: &Block| {
        if block.hotel != hotel {
            return Err(Code::NotFound);
        }
        if block.status != block::Status::Definite {
            return Err(Code::BlockState);
        }
        let stay = demand.stay();
        for &(room_type, wanted) in demand.rooms() {
            // With 0 rooms wanted, this finds only closures.
            find_cell_blockers(shared, room_type, stay, 0, blockers);
            for night in stay.check_in.until(stay.check_out) {
                let left = block.left(room_type, night);
                if left < wanted {
                    let narrow = |rooms: u32| u16::try_from(rooms).unwrap_or(u16::MAX);
                    let (left, wanted) = (narrow(left), narrow(wanted));
                    let reason = Reason::BlockInsufficient { left, wanted };
                    blockers.push(Blocker { reason, layer: Layer::RoomType(room_type), night });
                }
            }
        }
        Ok(())
    };
    Ok(shared.blocks.look(&id, look).unwrap_or(Err(Code::NotFound))?)
}

/// Finds closures and missing rooms of a room type over a stay, by night.
pub fn find_cell_blockers(
    shared: &Shared,
    room_type: RoomTypeIx,
    stay: Stay,
    wanted: u32,
    blockers: &mut Vec<Blocker>,
) {
    let Some(row) = shared.cells.row(room_type.0) else { return };
    // Acquire: pairs with the writer's Release, so that a night is seen whole.
    let cells = row.nights(stay.check_in, stay.nights()).map(|slot| slot.load(Ordering::Acquire));
    list_cell_blockers(Layer::RoomType(room_type), stay, cells.map(Cell), wanted, blockers);
}

/// Like [`find_cell_blockers`], for cells that were already read: those of the stay's nights.
pub(crate) fn list_cell_blockers(
    layer: Layer,
    stay: Stay,
    cells: impl Iterator<Item = Cell>,
    wanted: u32,
    blockers: &mut Vec<Blocker>,
) {
    for (cell, night) in cells.zip(stay.check_in.until(stay.check_out)) {
        if cell.hotel_closed() {
            blockers.push(Blocker { reason: Reason::Closed, layer: Layer::Hotel, night });
        }
        if cell.room_type_closed() {
            blockers.push(Blocker { reason: Reason::Closed, layer, night });
        }
        if cell.free() < wanted {
            let narrow = |rooms: u32| u16::try_from(rooms).unwrap_or(u16::MAX);
            let reason = Reason::Insufficient {
                free: narrow(cell.free()),
                wanted: narrow(wanted),
                held: narrow(cell.held()),
            };
            blockers.push(Blocker { reason, layer, night });
        }
    }
}

/// Finds closures, missing prices and stay limits of a rate plan, by night, the departure last;
/// then what its advance rules and cut-offs block, by night.
pub fn find_rate_blockers(
    shared: &Shared,
    rate_plan: &RatePlan,
    moment: &Moment<'_>,
    blockers: &mut Vec<Blocker>,
) {
    let Some(row) = shared.rates.row(rate_plan.ix.0) else { return };
    let (stay, layer) = (moment.stay, Layer::RatePlan(rate_plan.ix));
    let limits = rate_plan.draft.rules.limits();
    // One more than the nights: the word of the departure.
    let words = row.nights(stay.check_in, stay.nights().saturating_add(1));
    let words = words.map(|slot| RateWord(row.load(slot)).over(limits));
    list_rate_blockers(layer, stay, words.clone(), blockers);
    // Most plans have no rule that depends on the clock. Asked here, where their record is at hand.
    if rate_plan.draft.rules.watches_clock() || words.clone().any(RateWord::overlaid) {
        moment.list_clock_blockers(shared, rate_plan.ix, words, blockers);
    }
}

/// Like [`find_rate_blockers`], without advance rules and cut-offs. The words were already read and
/// include the plan's limits: those of the stay's nights, then that of the departure.
pub(crate) fn list_rate_blockers(
    layer: Layer,
    stay: Stay,
    mut words: impl Iterator<Item = RateWord> + Clone,
    blockers: &mut Vec<Blocker>,
) {
    if nights::fold(stay.nights(), words.clone()).is_some() {
        return;
    }
    for (night, word) in stay.check_in.until(stay.check_out).zip(words.by_ref()) {
        let found = night_reasons(word, stay, night).into_iter().flatten();
        blockers.extend(found.map(|reason| Blocker { reason, layer, night }));
    }
    if words.next().is_some_and(RateWord::closed_to_departure) {
        let (reason, night) = (Reason::ClosedToDeparture, stay.check_out);
        blockers.push(Blocker { reason, layer, night });
    }
}

/// The blockers of one night. The word includes the plan's defaults.
fn night_reasons(word: RateWord, stay: Stay, night: Night) -> [Option<Reason>; 7] {
    let (nights, arrival) = (stay.nights(), night == stay.check_in);
    let short = |limit: Dated<u8>| limit.over(None).filter(|&least| nights < u16::from(least));
    let long = |limit: Dated<u8>| limit.over(None).filter(|&most| nights > u16::from(most));
    let on_arrival = |limit: Option<u8>| limit.filter(|_| arrival);
    [
        word.closed().then_some(Reason::Closed),
        word.price().is_none().then_some(Reason::NoPrice),
        (arrival && word.closed_to_arrival()).then_some(Reason::ClosedToArrival),
        on_arrival(short(word.min_stay_arrival())).map(Reason::MinStayArrival),
        on_arrival(long(word.max_stay_arrival())).map(Reason::MaxStayArrival),
        short(word.min_stay_through()).map(Reason::MinStayThrough),
        long(word.max_stay_through()).map(Reason::MaxStayThrough),
    ]
}
