//! Derived rate plans: their prices are computed from another plan's, and stored as rate words of
//! their own, so that readers need not know about derivations.
//!
//! Owns which derivations are allowed, and recomputes the words of derived plans. **Invariant**:
//! after a command, each word of a derived plan has the price that its derivation gives for its
//! parent's word of the same night, or no price if the plan does not admit the result.

use std::sync::Arc;

use crate::catalogue::{Derivation, RatePlan, RoomType};
use crate::civil::{Night, Weekdays};
use crate::event::{Event, Runs};
use crate::ids::{HotelIx, PartnerId, RatePlanIx};
use crate::limits::{DERIVATION_DEPTH_MAX, DERIVED_PLANS_MAX};
use crate::rates::RateWord;
use crate::refusal::{Cap, Code, Refusal};
use crate::state::{Shared, Writer};
use crate::sync::lock;

/// Checks whether a plan of a hotel may have this derivation; `plan` is `None` for a new plan.
/// Refusals in order: the parent is no plan of the hotel, cycle, too deep, too many plans derived
/// from one.
pub fn check(
    shared: &Shared,
    hotel: HotelIx,
    plan: Option<RatePlanIx>,
    derivation: Option<Derivation>,
) -> Result<(), Refusal> {
    let Some(derivation) = derivation else { return Ok(()) };
    let parent = shared.rate_plans.get_full(derivation.parent.0).filter(|parent| {
        let room_type = shared.room_types.get_full(parent.room_type.0);
        let stands = |kind: &RoomType| kind.hotel == hotel && !kind.removed;
        !parent.removed && room_type.is_some_and(|kind| stands(&kind))
    });
    let Some(parent) = parent else { return Err(Code::RatePlanParent.into()) };
    let mut above = vec![parent];
    while let Some(next) = above.last().and_then(|last| last.draft.derived_from) {
        // Existing derivations have no cycles. The bound makes sure that the loop ends in any case.
        let Some(next) = shared.rate_plans.get_full(next.parent.0) else { break };
        if above.len() > DERIVATION_DEPTH_MAX {
            break;
        }
        above.push(next);
    }
    if above.iter().any(|ancestor| Some(ancestor.ix) == plan) {
        return Err(Code::RatePlanCycle.into());
    }
    let plan = plan.and_then(|plan| shared.rate_plans.get_full(plan.0));
    let below = plan.as_ref().map_or_else(Vec::new, |plan| beneath(shared, plan));
    let height = below.iter().map(|one| one.0).max().unwrap_or(0);
    if above.len() + height > DERIVATION_DEPTH_MAX {
        return Err(Code::RatePlanTooDeep.into());
    }
    let root = above.last().map_or_else(Vec::new, |root| beneath(shared, root));
    let known = |ix| root.iter().any(|one| one.1.ix == ix);
    let mine = plan.iter().map(|plan| plan.ix).chain(below.iter().map(|one| one.1.ix));
    let more = if plan.is_none() { 1 } else { mine.filter(|ix| !known(*ix)).count() };
    if root.len() + more > DERIVED_PLANS_MAX {
        return Err(Cap::DerivedRatePlans.into());
    }
    Ok(())
}

/// Number of plans whose prices are derived from this plan's, directly or not.
pub(crate) fn count_beneath(shared: &Shared, plan: &RatePlan) -> usize {
    if plan.derived.is_empty() { 0 } else { beneath(shared, plan).len() }
}

/// The plans whose prices are derived from this plan's, each with its number of derivations from
/// it; parents first.
fn beneath(shared: &Shared, plan: &RatePlan) -> Vec<(usize, Arc<RatePlan>)> {
    let children = |depth: usize, plan: &RatePlan| {
        let children = plan.derived.iter().filter_map(|ix| shared.rate_plans.get_full(ix.0));
        children.map(|child| (depth + 1, child)).collect::<Vec<_>>()
    };
    let mut found = children(0, plan);
    let mut at = 0;
    while let Some((depth, next)) = found.get(at).cloned() {
        if depth < DERIVATION_DEPTH_MAX {
            found.extend(children(depth, &next));
        }
        at += 1;
    }
    found
}

/// Updates the lists of the old and the new parent when a plan's derivation changes. The parents'
/// versions do not rise, because their partner has changed nothing about them.
pub(crate) fn move_plan(
    shared: &Shared,
    plan: RatePlanIx,
    before: Option<Derivation>,
    after: Option<Derivation>,
) {
    let (before, after) = (before.map(|one| one.parent), after.map(|one| one.parent));
    if before == after {
        return;
    }
    let change = |parent: Option<RatePlanIx>, change: &dyn Fn(&mut Vec<RatePlanIx>)| {
        if let Some(parent) = parent.and_then(|parent| shared.rate_plans.get_full(parent.0)) {
            let mut changed = RatePlan::clone(&parent);
            change(&mut changed.derived);
            shared.rate_plans.replace(parent.ix.0, Arc::new(changed));
        }
    };
    change(before, &|derived| derived.retain(|one| *one != plan));
    change(after, &|derived| derived.push(plan));
}

/// Recomputes the prices of a derived plan on all nights, and those of the plans derived from it.
pub(crate) fn rewrite_plan(writer: &mut Writer, partner: PartnerId, plan: &RatePlan) {
    let Some((first, end)) = writer.shared.window() else { return };
    let nights = (first, end.minus(1));
    if rewrite(writer, partner, plan, nights) {
        rewrite_beneath(writer, partner, plan, nights);
    }
}

/// Recomputes the plans derived from one whose prices were written on `nights` (both included).
pub(crate) fn rewrite_beneath(
    writer: &mut Writer,
    partner: PartnerId,
    plan: &RatePlan,
    nights: (Night, Night),
) {
    if plan.derived.is_empty() {
        return;
    }
    for (_, derived) in beneath(&writer.shared, plan) {
        rewrite(writer, partner, &derived, nights);
    }
}

/// Recomputes one plan's prices. Returns whether any night's price changed.
fn rewrite(
    writer: &mut Writer,
    partner: PartnerId,
    plan: &RatePlan,
    (from, to): (Night, Night),
) -> bool {
    let Writer { shared, events, unpriced, .. } = writer;
    let Some(derivation) = plan.draft.derived_from else { return false };
    let rows = (shared.rates.row(derivation.parent.0), shared.rates.row(plan.ix.0));
    let (Some(parent), Some(row)) = rows else { return false };
    let mut runs = Vec::new();
    let mut prices = Runs::<RateWord>::new(shared.rules(), &mut runs);
    let price_of = |word: RateWord| RateWord(word.0 ^ word.without_price().0);
    shared.rates.keep(plan.ix.0, from, to.0.saturating_sub(from.0).saturating_add(1));
    for night in from.until(to.plus(1)) {
        let (Some(source), Some(slot)) = (parent.slot(night), row.slot(night)) else { continue };
        let listed = RateWord(parent.load(source)).price();
        let before = RateWord(row.load(slot));
        let price = listed.and_then(|listed| derivation.by.of(listed));
        let after = match price.filter(|price| plan.draft.admits_price(*price)) {
            Some(price) => before.with_price(price),
            None => before.without_price(),
        };
        prices.note(night, price_of(before), price_of(after));
        if after != before {
            row.store(slot, after.0);
        }
    }
    prices.finish();
    let changed = !runs.is_empty();
    if changed {
        shared.forget_rates(plan.ix, from, to.0.saturating_sub(from.0).saturating_add(1));
        lock(unpriced).remove(&plan.ix);
        // After the words: a quote made in between has the old version, so apply makes it again.
        shared.bump_quote_version(plan.ix);
        let (room_type, rate_plan, days) = (plan.room_type, Some(plan.ix), Weekdays::ALL);
        events.push(Event::AriChanged { partner, room_type, rate_plan, from, to, days, runs });
    }
    changed
}
