//! The nearest stays of a refused hold. In a flash sale thousands of refusals ask the same, so each
//! thread keeps its last search.
//!
//! **Invariant:** a search is reused only if everything that it depends on is the same: the request,
//! the applied state, and the second of log time. Dates and cut-offs change at whole seconds.

use std::cell::RefCell;
use std::sync::Arc;

use holdfast_api_types::error::refused::NearestStay;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::Hold;

use crate::App;

struct Search {
    /// Compared by address, which also tells the states of one process apart.
    hotel: Arc<Hotel>,
    hold: Hold,
    applied_index: u64,
    second: u64,
    found: Vec<NearestStay>,
}

thread_local! {
    static LAST: RefCell<Option<Search>> = const { RefCell::new(None) };
}

/// The stays that can be booked instead of `hold`, nearest first.
pub(super) fn stays(
    app: &App,
    hotel: &Arc<Hotel>,
    hold: &Hold,
    now: LogTimeMs,
) -> Vec<NearestStay> {
    // Read before the search, so that a result is never older than its index.
    let applied_index = app.reader().applied_index();
    let second = now.0 / 1_000;
    LAST.with_borrow_mut(|last| {
        if let Some(last) = last.as_ref()
            && last.applied_index == applied_index
            && last.second == second
            && Arc::ptr_eq(&last.hotel, hotel)
            && last.hold.stay == hold.stay
            && last.hold.lines == hold.lines
            && last.hold.promo == hold.promo
            && last.hold.principal.is_staff() == hold.principal.is_staff()
        {
            return last.found.clone();
        }
        let found = search(app, hotel, hold, now);
        let hotel = Arc::clone(hotel);
        let hold = hold.clone();
        *last = Some(Search { hotel, hold, applied_index, second, found: found.clone() });
        found
    })
}

fn search(app: &App, hotel: &Hotel, hold: &Hold, now: LogTimeMs) -> Vec<NearestStay> {
    let reader = app.reader();
    let mut found = reader.nearest_for(hold, now);
    let is_payable = |plan| reader.rate_plan(plan).is_some_and(|it| app.can_be_paid(hotel, &it));
    found.retain(|one| hold.principal.is_staff() || is_payable(one.rate_plan));
    let several = hold.lines.len() > 1;
    let stays = found.iter().map(|one| {
        let stay = NearestStay::of(one, hotel, reader);
        if several { NearestStay { room_type: None, rate_plan: None, ..stay } } else { stay }
    });
    stays.collect()
}
