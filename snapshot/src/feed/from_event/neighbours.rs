//! Joins the events of ARI lines for neighbouring nights, because partners often send a calendar
//! night by night.
//!
//! **Invariant**: the joined event covers the same nights and lists the same values as its parts.

use holdfast_engine::Event;
use holdfast_engine::event::Run;

use crate::limits::FEED_JOINED_RUNS_MAX;

/// Joins the first event with those that continue it. Returns how many did, unless none does.
pub(super) fn join(events: &[Event]) -> Option<(usize, Event)> {
    let (first, rest) = events.split_first()?;
    let &Event::AriChanged { partner, room_type, rate_plan, from, mut to, days, ref runs } = first
    else {
        return None;
    };
    let (mut more, mut count) = (0, runs.len());
    for next in rest {
        match next {
            Event::AriChanged {
                room_type: room,
                rate_plan: plan,
                from,
                to: end,
                days: mask,
                runs,
                ..
            } if (*room, *plan, *mask, *from) == (room_type, rate_plan, days, to.plus(1))
                && count + runs.len() <= FEED_JOINED_RUNS_MAX =>
            {
                (more, count, to) = (more + 1, count + runs.len(), *end);
            }
            _ => break,
        }
    }
    (more > 0).then(|| {
        let mut runs = Vec::with_capacity(count);
        runs.extend(events.iter().take(1 + more).flat_map(runs_of).cloned());
        (more, Event::AriChanged { partner, room_type, rate_plan, from, to, days, runs })
    })
}

fn runs_of(event: &Event) -> &[Run] {
    if let Event::AriChanged { runs, .. } = event { runs } else { &[] }
}
