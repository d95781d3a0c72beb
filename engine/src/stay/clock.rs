//! Rules that depend on when a stay is booked: advance rules, and the cut-off of each night. "Now"
//! is log time, "today" is the hotel's date.

use super::Stay;
use crate::catalogue::{Hotel, StayRules};
use crate::civil::{LogTimeMs, Night};
use crate::ids::RatePlanIx;
use crate::rates::{CutOff, RateWord};
use crate::refusal::{Blocker, Layer, Reason};
use crate::state::Shared;

/// A stay at a hotel, and the time at which it is booked.
#[derive(Debug, Clone, Copy)]
pub struct Moment<'a> {
    pub stay: Stay,
    pub hotel: &'a Hotel,
    now_ms: LogTimeMs,
    today: Night,
}

impl<'a> Moment<'a> {
    /// `now_ms` is log time.
    #[must_use]
    pub fn new(stay: Stay, hotel: &'a Hotel, now_ms: LogTimeMs) -> Self {
        let today = hotel.zone.night_at(now_ms);
        Self { stay, hotel, now_ms, today }
    }

    /// The hotel's today.
    #[must_use]
    pub const fn today(&self) -> Night {
        self.today
    }

    /// Whether sales of a night have ended. They end at the instant of the cut-off.
    #[must_use]
    pub fn is_cut_off(&self, night: Night, cut_off: CutOff) -> bool {
        let day = night.0.saturating_sub(cut_off.days);
        // More than a day away, the time of day does not matter. Only near the cut-off are the
        // zone's rules needed.
        if day > self.today.0.saturating_add(1) {
            return false;
        }
        if day.saturating_add(1) < self.today.0 {
            return true;
        }
        self.now_ms >= self.hotel.zone.instant(Night(day), cut_off.minute)
    }

    /// What blocks a night, or an arrival on it, in order: too near, too far ahead, cut off.
    fn reasons(&self, night: Night, arrival: bool, rules: &ClockRules) -> [Option<Reason>; 3] {
        let ahead = night.0.saturating_sub(self.today.0);
        let near = rules.min_advance.filter(|&least| arrival && ahead < least);
        let far = rules.max_advance.filter(|&most| arrival && ahead > most);
        let late = rules.cut_off.filter(|&cut_off| self.is_cut_off(night, cut_off));
        [near.map(Reason::MinAdvance), far.map(Reason::MaxAdvance), late.map(Reason::CutOff)]
    }

    /// Finds what advance rules and cut-offs block, by night, from words that were already read.
    pub(crate) fn list_clock_blockers(
        &self,
        shared: &Shared,
        rate_plan: RatePlanIx,
        words: impl Iterator<Item = RateWord> + Clone,
        blockers: &mut Vec<Blocker>,
    ) {
        let nights = self.stay.check_in.until(self.stay.check_out).zip(words);
        let watched = watching(shared, rate_plan, nights.clone().map(|(_, word)| word));
        let Some(watched) = watched else { return };
        let layer = Layer::RatePlan(rate_plan);
        for (night, word) in nights {
            let rules = watched.rules(night, word);
            let found = self.reasons(night, night == self.stay.check_in, &rules);
            let found = found.into_iter().flatten();
            blockers.extend(found.map(|reason| Blocker { reason, layer, night }));
        }
    }

    /// A night's word with the plan's rules applied, for checks of many stays: closed if the night
    /// is cut off, closed to arrival if an advance rule blocks it.
    pub(crate) fn mark(&self, watched: &Watched<'_>, night: Night, word: RateWord) -> RateWord {
        let rules = watched.rules(night, word);
        let [near, far, late] = self.reasons(night, true, &rules);
        let barred = near.is_some() || far.is_some();
        word.with_closed(word.closed() || late.is_some())
            .with_closed_to_arrival(word.closed_to_arrival() || barred)
    }
}

/// A rate plan that may have an advance rule or a cut-off on some nights.
#[derive(Debug)]
pub(crate) struct Watched<'a> {
    shared: &'a Shared,
    rate_plan: RatePlanIx,
    defaults: StayRules,
}

/// The plan, if its defaults or one of these nights may have an advance rule or a cut-off.
pub(crate) fn watching(
    shared: &Shared,
    rate_plan: RatePlanIx,
    mut words: impl Iterator<Item = RateWord>,
) -> Option<Watched<'_>> {
    let guard = shared.rate_plans.get(rate_plan.0)?;
    let defaults = guard.as_ref()?.draft.rules;
    let is_watched = defaults.watches_clock() || words.any(RateWord::overlaid);
    is_watched.then_some(Watched { shared, rate_plan, defaults })
}

/// The advance rules and the cut-off of one night, including the plan's defaults.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClockRules {
    pub min_advance: Option<u16>,
    pub max_advance: Option<u16>,
    pub cut_off: Option<CutOff>,
}

impl Watched<'_> {
    /// The rules of a night: its own, and the plan's defaults for the others.
    fn rules(&self, night: Night, word: RateWord) -> ClockRules {
        let StayRules { min_advance, max_advance, cut_off, .. } = self.defaults;
        if !word.overlaid() {
            return ClockRules { min_advance, max_advance, cut_off };
        }
        let dated = self.shared.overlays.at(self.rate_plan.0, night);
        ClockRules {
            min_advance: dated.min_advance.over(min_advance),
            max_advance: dated.max_advance.over(max_advance),
            cut_off: dated.cut_off.over(cut_off),
        }
    }
}

/// Whether an advance rule or a cut-off blocks the stay. Only needed for plans that have such a
/// rule, by default or on a night of the stay.
#[must_use]
pub fn is_barred_by_clock(shared: &Shared, rate_plan: RatePlanIx, moment: &Moment<'_>) -> bool {
    let Some(row) = shared.rates.row(rate_plan.0) else { return true };
    let words = row.nights(moment.stay.check_in, moment.stay.nights());
    let mut blockers = Vec::new();
    let words = words.map(|slot| RateWord(row.load(slot)));
    moment.list_clock_blockers(shared, rate_plan, words, &mut blockers);
    !blockers.is_empty()
}
