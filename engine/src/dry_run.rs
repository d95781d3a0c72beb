//! Dry runs of ARI lines: a private state with a copy of one hotel, to which [`Allot`] is applied.
//!
//! It has no checks of its own, so it cannot disagree with apply. The copy is made while the writer
//! continues: each night is consistent, the whole is not of one instant. **Invariant**: the state
//! that was copied is only read.
//!
//! Apply makes such a copy too, for lines that are written all or none. So what a copy has is part
//! of the rules: it must have everything by which [`Allot`] can reject a line.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::ari::{Line, Target};
use crate::capacity::Capacity;
use crate::catalogue::{Hotel, RatePlan, RoomType};
use crate::civil::{LogTimeMs, Night};
use crate::command::Allot;
use crate::event::{Replaced, Run};
use crate::ids::{HotelIx, PartnerId, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx};
use crate::inventory::{Given, Rows, Word};
use crate::outcome::Outcome;
use crate::state::{Bounds, Reader, State, Writer};

/// The only hotel of a copy.
const HOTEL: HotelIx = HotelIx(0);
/// The position of what a copy does not have.
const ABSENT: u32 = u32::MAX;

/// One hotel, as it was and as the lines so far would leave it.
#[derive(Debug)]
pub struct DryRun {
    before: Reader,
    after: Reader,
    rehearsal: Rehearsal,
}

/// A copy of one hotel that takes lines.
#[derive(Debug)]
pub(crate) struct Rehearsal {
    positions: Positions,
    writer: Writer,
}

impl Rehearsal {
    /// Copies a hotel within a command, so that lines get exactly the outcomes that `original`
    /// would give them. The hotel's due holds must have ended. `None` if there is no such hotel.
    pub(crate) fn of(original: &Writer, hotel: HotelIx) -> Option<Self> {
        let reader = Reader { shared: Arc::clone(&original.shared) };
        let positions = Positions::of(&reader, hotel)?;
        let own = positions.overlay_nights(&reader);
        let others = reader.overlays.nights_count().saturating_sub(own);
        let overlay_nights = original.bounds.overlay_nights.saturating_sub(others);
        let (mut writer, _) =
            positions.copy(&reader, Bounds { overlay_nights, ..original.bounds })?;
        let partner = positions.hotel.partner;
        writer.owners.count_overlay(partner, 0, original.owners.overlay_nights_of(partner));
        writer.now_ms = original.now_ms;
        writer.index = original.index;
        Some(Self { positions, writer })
    }

    pub(crate) fn apply(&mut self, mut allot: Allot) -> Outcome {
        allot.lines.iter_mut().for_each(|line| self.positions.translate(line));
        self.writer.events.clear();
        allot.apply(&mut self.writer)
    }
}

/// The nights of a room type, or of one of its plans, that would change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    pub room_type: RoomTypeId,
    pub rate_plan: Option<RatePlanId>,
    /// Single nights, in order.
    pub runs: Vec<Run>,
}

impl DryRun {
    /// Copies a hotel. `None` if there is none.
    #[must_use]
    pub fn of(reader: &Reader, hotel: HotelIx, now_ms: LogTimeMs) -> Option<Self> {
        let partner = reader.hotel(hotel)?.partner;
        let positions = Positions::of(reader, hotel)?;
        let (_, before) = positions.copy(reader, Bounds::default())?;
        let own = before.overlays.nights_count();
        let others = reader.overlays.nights_count().saturating_sub(own);
        let mut bounds = Bounds::default();
        bounds.raise(Capacity::DatedRules, reader.raised(Capacity::DatedRules));
        bounds.overlay_nights = bounds.overlay_nights.saturating_sub(others);
        let (mut writer, after) = Positions::of(&before, HOTEL)?.copy(&before, bounds)?;
        writer.owners.count_overlay(partner, 0, overlay_nights_of(reader, partner));
        (writer.now_ms, writer.index) = (now_ms, reader.applied_index().saturating_add(1));
        Some(Self { before, after, rehearsal: Rehearsal { positions, writer } })
    }

    /// The outcome that the command would have after the earlier ones. Other hotels are unknown.
    pub fn apply(&mut self, allot: Allot) -> Outcome {
        self.rehearsal.apply(allot)
    }

    /// What all commands together would change: room types first, then rate plans.
    pub fn differences(&self) -> impl Iterator<Item = Difference> + Send {
        let rooms = (0..self.after.room_types.len()).map(|at| self.of_rooms(RoomTypeIx(at)));
        let rates = (0..self.after.rate_plans.len()).map(|at| self.of_rates(RatePlanIx(at)));
        rooms.chain(rates).flatten()
    }

    fn of_rooms(&self, ix: RoomTypeIx) -> Option<Difference> {
        let (first, end) = self.after.window()?;
        let nights = self.before.cells(ix, first, end).into_iter();
        let nights = nights.zip(self.after.cells(ix, first, end));
        let [was, now] = [&self.before, &self.after].map(|side| side.out_of_order(ix));
        let mut runs = Vec::new();
        for ((night, old), (_, new)) in nights {
            runs.extend(run(night, [old, new]));
            let given = [was.given(night, old), now.given(night, new)];
            runs.extend(run(night, given.map(Given::withdrawn)));
        }
        Some(Difference { room_type: self.after.room_type(ix)?.id, rate_plan: None, runs })
    }

    fn of_rates(&self, ix: RatePlanIx) -> Option<Difference> {
        let ((first, end), plan) = (self.after.window()?, self.after.rate_plan(ix)?);
        let sides = [&self.before, &self.after];
        let [before, after] = sides.map(|side| side.rates(ix, first, end));
        let mut runs = Vec::new();
        for ((night, old), (_, new)) in before.into_iter().zip(after) {
            runs.extend(run(night, [old, new]));
            runs.extend(run(night, sides.map(|side| side.dated_rules(ix, night))));
        }
        let room_type = self.after.room_type(plan.room_type)?.id;
        Some(Difference { room_type, rate_plan: Some(plan.id), runs })
    }
}

fn run<T: PartialEq>(night: Night, [before, after]: [T; 2]) -> Option<Run>
where
    Replaced: From<[T; 2]>,
{
    (before != after).then(|| Run { from: night, to: night, replaced: [before, after].into() })
}

/// What counts towards the partner's share of dated rules.
fn overlay_nights_of(reader: &Reader, partner: PartnerId) -> usize {
    let hotels = reader.hotels_of(partner);
    let hotels = hotels.iter().filter_map(|hotel| Positions::of(reader, *hotel));
    hotels.map(|hotel| hotel.overlay_nights(reader)).sum()
}

/// Where a hotel's records lie in its copy: in the same order, without gaps.
#[derive(Debug)]
struct Positions {
    hotel: Arc<Hotel>,
    room_types: BTreeMap<RoomTypeIx, u32>,
    rate_plans: BTreeMap<RatePlanIx, u32>,
}

impl Positions {
    fn of(reader: &Reader, hotel: HotelIx) -> Option<Self> {
        let hotel = reader.hotel(hotel)?;
        let kinds = hotel.room_types.iter().filter_map(|ix| reader.room_type(*ix));
        let mut plans: Vec<_> = kinds.flat_map(|kind| kind.rate_plans.clone()).collect();
        plans.sort_unstable();
        let room_types = hotel.room_types.iter().copied().zip(0..).collect();
        Some(Self { hotel, room_types, rate_plans: plans.into_iter().zip(0..).collect() })
    }

    fn overlay_nights(&self, reader: &Reader) -> usize {
        let overlays = self.rate_plans.keys().filter_map(|plan| reader.overlays.of(plan.0));
        overlays.map(|nights| nights.iter().count()).sum()
    }

    fn room_type(&self, ix: RoomTypeIx) -> RoomTypeIx {
        RoomTypeIx(self.room_types.get(&ix).copied().unwrap_or(ABSENT))
    }

    fn rate_plan(&self, ix: RatePlanIx) -> RatePlanIx {
        RatePlanIx(self.rate_plans.get(&ix).copied().unwrap_or(ABSENT))
    }

    /// Without plans that were added meanwhile.
    fn plans(&self, plans: &[RatePlanIx]) -> Vec<RatePlanIx> {
        plans.iter().filter_map(|ix| self.rate_plans.get(ix).copied().map(RatePlanIx)).collect()
    }

    fn translate(&self, line: &mut Line) {
        line.rate_plan = line.rate_plan.map(|ix| self.rate_plan(ix));
        line.target = match line.target {
            Target::RoomType(ix) => Target::RoomType(self.room_type(ix)),
            Target::Hotel(ix) if ix == self.hotel.ix => Target::Hotel(HOTEL),
            Target::Hotel(_) => Target::Hotel(HotelIx(ABSENT)),
        };
    }

    /// A state with everything that [`Allot`] reads of the hotel.
    fn copy(&self, from: &Reader, bounds: Bounds) -> Option<(Writer, Reader)> {
        let (mut writer, to) = State::within(bounds);
        let (first, end) = from.window()?;
        to.configure(from.settings()?);
        to.set_window(first, end);
        from.versions.named().for_each(|(of, version)| to.versions.set(of, version));
        let room_types = self.room_types.values().copied().map(RoomTypeIx).collect();
        let hotel = Hotel::clone(&self.hotel);
        to.hotels.push(Hotel { ix: HOTEL, room_types, offerings: Arc::default(), ..hotel }.into());
        self.room_types.keys().try_for_each(|ix| self.copy_room_type(*ix, from, &to))?;
        self.rate_plans.keys().try_for_each(|ix| self.copy_rate_plan(*ix, from, &to))?;
        for (night, cell) in to.cells(RoomTypeIx(0), first, end) {
            writer.closures.set(HOTEL, night, cell.hotel_closed());
        }
        Some((writer, to))
    }

    fn copy_room_type(&self, old: RoomTypeIx, from: &Reader, to: &Reader) -> Option<()> {
        let (ix, kind) = (self.room_type(old), Arc::unwrap_or_clone(from.room_type(old)?));
        let rate_plans = self.plans(&kind.rate_plans);
        to.room_types.push(RoomType { ix, hotel: HOTEL, rate_plans, ..kind }.into());
        to.mark_promised(ix, from.promised_at(old));
        to.set_out_of_order(ix, from.out_of_order(old));
        let (first, end) = to.window()?;
        fill(&to.cells, ix.0, from.cells(old, first, end).iter().map(|it| (it.0, it.1.0)))
    }

    fn copy_rate_plan(&self, old: RatePlanIx, from: &Reader, to: &Reader) -> Option<()> {
        let (ix, mut plan) = (self.rate_plan(old), Arc::unwrap_or_clone(from.rate_plan(old)?));
        if let Some(derivation) = &mut plan.draft.derived_from {
            derivation.parent = self.rate_plan(derivation.parent);
        }
        let (room_type, derived) = (self.room_type(plan.room_type), self.plans(&plan.derived));
        to.rate_plans.push(RatePlan { ix, room_type, derived, ..plan }.into());
        if let Some(nights) = from.overlays.of(old.0) {
            let entries: Vec<_> = nights.iter().map(|(night, rules)| (night, *rules)).collect();
            to.overlays.put(ix.0, &entries);
        }
        let (first, end) = to.window()?;
        fill(&to.rates, ix.0, from.rates(old, first, end).iter().map(|it| (it.0, it.1.0)))
    }
}

fn fill(rows: &Rows<impl Word>, at: u32, words: impl Iterator<Item = (Night, u64)>) -> Option<()> {
    rows.grow(at);
    let row = rows.row(at)?;
    for (night, word) in words {
        row.store(row.slot(night)?, word);
    }
    Some(())
}
