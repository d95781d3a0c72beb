//! Allot: writes a batch of ARI lines from one source to cells and rate words.
//!
//! Each line is applied completely or not at all, and a refused line does not stop later ones. The
//! `seq` of lines increases within a source; a line that is not above the last applied `seq` is
//! stale.

use std::sync::Arc;

use crate::ari::{self, Change, Line, LineOutcome, LineRefusal, Rules, Target, supersede, write};
use crate::catalogue::RatePlan;
use crate::civil::Night;
use crate::codec::{Decode, Encode};
use crate::command::{Due, Principal};
use crate::event::Event;
use crate::ids::{HotelIx, PartnerId, RatePlanIx, RoomTypeIx};
use crate::limits::{
    ADVANCE_DAYS_MAX, ARI_LINES_MAX, ARI_NIGHTS_MAX, ROOMS_PER_CELL_MAX, SOURCE_BYTES_MAX,
    STAY_LIMIT_MAX,
};
use crate::outcome::Outcome;
use crate::rates::derived;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;
use crate::state::owners::Stock;
use crate::sync::lock;

/// ARI lines from one source of one partner.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Allot {
    pub principal: Principal,
    /// The partner whose hotels are written, and whose source it is.
    pub partner: PartnerId,
    /// Empty for unnumbered lines: none is stale, and no `seq` is remembered.
    pub source: String,
    /// At most 4,096 lines, and at most 1,048,576 nights over all of them.
    pub lines: Vec<Line>,
}

impl Line {
    /// Nights from `from` to `to`, on any weekday.
    #[must_use]
    pub const fn span(&self) -> u16 {
        if self.to.0 < self.from.0 { 0 } else { (self.to.0 - self.from.0).saturating_add(1) }
    }

    /// The nights it writes.
    pub(crate) fn nights(&self) -> impl Iterator<Item = Night> + Clone + use<> {
        let days = self.days;
        self.from.until(self.to.plus(1)).filter(move |&night| days.contains(night))
    }

    /// Checks what needs no state.
    fn check_shape(&self, is_legacy: bool) -> Result<(), LineRefusal> {
        let change = &self.change;
        let has_plan = self.rate_plan.is_some();
        let of_hotel = Change { closed: change.closed, ..Change::default() };
        if matches!(self.target, Target::Hotel(_)) && *change != of_hotel {
            return Err(LineRefusal::HotelTakesClosedOnly);
        }
        if !change.touches_cells(has_plan) && !change.needs_plan() && change.closed.is_none() {
            return Err(LineRefusal::NothingToWrite);
        }
        if change.needs_plan() && !has_plan {
            return Err(LineRefusal::NeedsRatePlan);
        }
        if self.span() == 0 {
            return Err(LineRefusal::EmptyRange);
        }
        if self.days.is_empty() || (!is_legacy && self.nights().next().is_none()) {
            return Err(LineRefusal::NoWeekday);
        }
        if change.available.is_some()
            && (change.allotment.is_some() || change.allotment_delta.is_some())
        {
            return Err(LineRefusal::Contradiction);
        }
        let rooms = change.allotment.or(change.available.map(|left| left.rooms));
        if rooms.max(change.out_of_order).is_some_and(|it| u32::from(it) > ROOMS_PER_CELL_MAX) {
            return Err(LineRefusal::TooLarge);
        }
        change.check_values()
    }

    /// Checks that the calendar has every night and that none is before the hotel's today.
    fn check_nights(&self, writer: &Writer, today: Night) -> Result<(), LineRefusal> {
        let (_, end) = writer.shared.window().ok_or(LineRefusal::BeyondHorizon)?;
        if self.from < today {
            return Err(LineRefusal::PastNight);
        }
        if self.to >= end { Err(LineRefusal::BeyondHorizon) } else { Ok(()) }
    }
}

impl Change {
    /// Checks the values for a rate plan, as far as that needs no state.
    fn check_values(&self) -> Result<(), LineRefusal> {
        if self.price.is_some_and(|price| !price.is_price()) {
            return Err(LineRefusal::PriceOutOfRange);
        }
        let limits = [
            (self.min_stay_arrival, Rules::MIN_STAY_ARRIVAL),
            (self.max_stay_arrival, Rules::MAX_STAY_ARRIVAL),
            (self.min_stay_through, Rules::MIN_STAY_THROUGH),
            (self.max_stay_through, Rules::MAX_STAY_THROUGH),
        ];
        if limits.iter().any(|limit| limit.0.is_some_and(|nights| nights > STAY_LIMIT_MAX)) {
            return Err(LineRefusal::StayLimitOutOfRange);
        }
        let advance =
            [(self.min_advance, Rules::MIN_ADVANCE), (self.max_advance, Rules::MAX_ADVANCE)];
        let too_far =
            |days: Option<Option<u16>>| days.flatten().is_some_and(|days| days > ADVANCE_DAYS_MAX);
        if advance.iter().any(|rule| too_far(rule.0)) {
            return Err(LineRefusal::AdvanceOutOfRange);
        }
        if self.cut_off.flatten().is_some_and(|cut_off| !cut_off.is_valid()) {
            return Err(LineRefusal::CutOffOutOfRange);
        }
        if self.occupancy.is_some_and(|prices| !prices.is_valid()) {
            return Err(LineRefusal::OccupancyInvalid);
        }
        let both = limits.iter().any(|limit| limit.0.is_some() && self.clear.contains(limit.1))
            || advance.iter().any(|rule| rule.0.is_some() && self.clear.contains(rule.1))
            || (self.cut_off.is_some() && self.clear.contains(Rules::CUT_OFF))
            || (self.price.is_some() && self.clear.contains(Rules::PRICE));
        if both { Err(LineRefusal::Contradiction) } else { Ok(()) }
    }

    /// Whether it writes a price, of a night or of a number of adults. Removing prices does not
    /// count.
    fn writes_prices(&self) -> bool {
        self.price.is_some() || self.occupancy.is_some_and(|prices| !prices.is_empty())
    }

    /// Whether every price it writes lies within the plan's bounds.
    fn prices_fit(&self, plan: &RatePlan) -> bool {
        self.prices().all(|price| plan.draft.admits_price(price))
    }
}

/// What a line names. The catalogue cannot change within a command, so the next line may use it too.
struct Named {
    ids: (RoomTypeIx, Option<RatePlanIx>),
    hotel: HotelIx,
    today: Night,
    rate_plan: Option<Arc<RatePlan>>,
}

impl Allot {
    /// Whether it is within the limits of one command.
    pub(crate) fn fits(&self) -> bool {
        let nights: usize = self.lines.iter().map(|line| usize::from(line.span())).sum();
        self.lines.len() <= ARI_LINES_MAX
            && nights <= ARI_NIGHTS_MAX
            && self.source.len() <= SOURCE_BYTES_MAX
    }

    /// Refusals of the whole command, in order: malformed, not found (another partner's), capacity,
    /// the partner's share of it.
    pub(crate) fn apply(&self, writer: &mut Writer) -> Outcome {
        let removes_price = |line: &Line| line.change.clear.contains(Rules::PRICE);
        let is_early =
            !writer.shared.has(Feature::CalendarHistory) && self.lines.iter().any(removes_price);
        if !self.fits() || is_early {
            return Code::Malformed.into();
        }
        if !self.principal.acts_for(self.partner) {
            return Code::NotFound.into();
        }
        let name = (self.partner, self.source.clone());
        let known = writer.shared.sources.get(&name);
        let is_numbered = !self.source.is_empty();
        let is_new = is_numbered && known.is_none();
        if is_new && writer.shared.sources.len() >= writer.bounds.sources {
            return Code::CapacityReached.into();
        }
        if is_new && let Err(refusal) = writer.check_stock(self.partner, Stock::Sources) {
            return refusal.into();
        }
        // From here the command must succeed.
        let (mut seq, mut last) = (known, None);
        let mut outcomes = Vec::with_capacity(self.lines.len());
        for line in &self.lines {
            let outcome = if seq.is_some_and(|seq| line.seq <= seq) {
                LineOutcome::Stale
            } else {
                self.write(writer, line, &mut last)
            };
            let counts = !matches!(outcome, LineOutcome::Stale | LineOutcome::Rejected(_));
            seq = if counts && is_numbered { Some(line.seq) } else { seq };
            outcomes.push(outcome);
        }
        if let Some((first, _)) = writer.shared.window() {
            supersede::mark(&self.lines, &mut outcomes, first);
        }
        if let Some(seq) = seq
            && writer.shared.sources.insert(name, seq).is_none()
        {
            writer.owners.stock_up(self.partner, Stock::Sources);
        }
        Outcome::Allotted(outcomes.into())
    }

    fn find(
        &self,
        writer: &Writer,
        ids: (RoomTypeIx, Option<RatePlanIx>),
    ) -> Result<Named, LineRefusal> {
        let (shared, (room_type, rate_plan)) = (&writer.shared, ids);
        let found = shared.room_types.get_full(room_type.0);
        let room_type = found.filter(|found| !found.removed).ok_or(LineRefusal::UnknownRoomType)?;
        let hotel =
            shared.hotels.get_full(room_type.hotel.0).ok_or(LineRefusal::UnknownRoomType)?;
        if hotel.partner != self.partner {
            return Err(LineRefusal::NotYours);
        }
        let rate_plan = match rate_plan {
            None => None,
            Some(rate_plan) if !room_type.rate_plans.contains(&rate_plan) => {
                return Err(LineRefusal::UnknownRatePlan);
            }
            Some(rate_plan) => shared.rate_plans.get_full(rate_plan.0),
        };
        if rate_plan.as_ref().is_some_and(|plan| plan.removed) {
            return Err(LineRefusal::UnknownRatePlan);
        }
        Ok(Named { ids, hotel: hotel.ix, today: hotel.zone.night_at(writer.now_ms), rate_plan })
    }

    /// Checks a line against the catalogue and the window. Returns its rate plan.
    fn check<'n>(
        &self,
        writer: &mut Writer,
        (line, room_type): (&Line, RoomTypeIx),
        last: &'n mut Option<Named>,
    ) -> Result<Option<&'n RatePlan>, LineRefusal> {
        line.check_shape(writer.is_legacy)?;
        let ids = (room_type, line.rate_plan);
        let same = last.take().filter(|last| last.ids == ids);
        let Named { hotel, today, rate_plan, .. } =
            last.insert(same.map_or_else(|| self.find(writer, ids), Ok)?);
        let derived = rate_plan.as_ref().is_some_and(|plan| plan.draft.derived_from.is_some());
        if derived && (line.change.writes_prices() || line.change.touches_price()) {
            return Err(LineRefusal::DerivedPrice);
        }
        if rate_plan.as_ref().is_some_and(|plan| !line.change.prices_fit(plan)) {
            return Err(LineRefusal::PriceOutsideBounds);
        }
        line.check_nights(writer, *today)?;
        // Expire due holds first: their rooms no longer count as promised.
        writer.settle_due(Due::Hotel(*hotel));
        let known = line.change.available.map(|left| left.as_of);
        if !writer.is_legacy && known.is_some_and(|as_of| as_of > writer.index) {
            return Err(LineRefusal::FutureVersion);
        }
        if known.is_some_and(|as_of| writer.shared.promised_at(room_type) > as_of) {
            return Err(LineRefusal::StaleVersion);
        }
        Ok(Option::as_deref(rate_plan))
    }

    fn write_hotel(
        &self,
        writer: &mut Writer,
        line: &Line,
        hotel: HotelIx,
    ) -> Result<bool, LineRefusal> {
        line.check_shape(writer.is_legacy)?;
        let hotel = writer.shared.hotels.get_full(hotel.0).ok_or(LineRefusal::UnknownHotel)?;
        if hotel.partner != self.partner {
            return Err(LineRefusal::UnknownHotel);
        }
        line.check_nights(writer, hotel.zone.night_at(writer.now_ms))?;
        ari::hotel::close(writer, &hotel, line)
    }

    fn write(&self, writer: &mut Writer, line: &Line, last: &mut Option<Named>) -> LineOutcome {
        let room_type = match line.target {
            Target::RoomType(room_type) => room_type,
            Target::Hotel(hotel) => {
                return match self.write_hotel(writer, line, hotel) {
                    Err(refusal) => LineOutcome::Rejected(refusal),
                    Ok(false) => LineOutcome::Unchanged,
                    Ok(true) => LineOutcome::Applied,
                };
            }
        };
        let checked = self
            .check(writer, (line, room_type), last)
            .and_then(|plan| Ok((write::check(&writer.shared, line, plan)?, plan)));
        match checked {
            Err(refusal) => LineOutcome::Rejected(refusal),
            Ok((changes, _)) if changes.is_empty() => LineOutcome::Unchanged,
            Ok((changes, _)) if !writer.has_overlay_share(self.partner, changes.overlay_more) => {
                LineOutcome::Rejected(LineRefusal::ShareReached)
            }
            Ok((changes, plan)) => {
                if line.change.writes_prices()
                    && let Some(plan) = &plan
                {
                    lock(&writer.unpriced).remove(&plan.ix);
                }
                let Writer { shared, events, owners, .. } = writer;
                let before = shared.overlays.nights_count();
                let runs = changes.store(shared, line, events);
                owners.count_overlay(self.partner, before, shared.overlays.nights_count());
                let Line { rate_plan, from, to, days, .. } = *line;
                let partner = self.partner;
                events.push(Event::AriChanged {
                    partner,
                    room_type,
                    rate_plan,
                    from,
                    to,
                    days,
                    runs,
                });
                if let Some(plan) = plan.filter(|_| line.change.touches_price()) {
                    derived::rewrite_beneath(writer, partner, plan, (from, to));
                }
                LineOutcome::Applied
            }
        }
    }
}
