//! Why a search found nothing, and the nearest searches that find something.
//!
//! **Invariant:** every proposal has just been searched, and has hotels.

use holdfast_engine::stay::Stay;

use super::filters::NARROWING;
use super::labels;
use super::query_string::QueryString;
use super::run::Search;
use crate::limits::OTHER_DATES_MAX;
use crate::prelude::*;

/// How check-in and check-out are moved, in days, the nearest first. A longer stay meets a minimum.
const MOVES: [(i16, i16); 8] =
    [(1, 1), (-1, -1), (0, 1), (2, 2), (-2, -2), (0, 2), (7, 7), (-7, -7)];
const NEARBY_KM: u16 = 50;

pub struct Advice {
    pub reason: &'static str,
    pub proposals: Vec<Proposal>,
}

pub struct Proposal {
    pub href: String,
    pub label: String,
    pub detail: String,
}

impl Advice {
    /// The reason is that of the smallest change that helps.
    pub fn of(ctx: &PageContext, search: &Search) -> Self {
        let causes = [
            (
                ctx.t("Hotels here have rooms, but none passes your filters."),
                unfiltered(ctx, search),
            ),
            (
                ctx.t("No hotel here has this number of rooms for your party."),
                other_rooms(ctx, search),
            ),
            (ctx.t("The hotels here are full or closed on these dates."), other_dates(ctx, search)),
            (
                ctx.t("We have no hotel with rooms right here, but some nearby."),
                nearby(ctx, search),
            ),
        ];
        let reason = causes.iter().find(|cause| !cause.1.is_empty()).map_or(
            ctx.t("We found no rooms here on or near these dates. Try another place, other dates or fewer guests."),
            |cause| cause.0,
        );
        Self { reason, proposals: causes.into_iter().flat_map(|cause| cause.1).collect() }
    }
}

fn unfiltered(ctx: &PageContext, search: &Search) -> Vec<Proposal> {
    let is_narrowed = NARROWING.iter().any(|name| search.filters.has(name));
    let other = Search { filters: search.filters.clone().without(&NARROWING), ..search.clone() };
    let label = ctx.t("Without filters").to_owned();
    is_narrowed.then(|| propose(ctx, &other, label)).flatten().into_iter().collect()
}

/// As many as needed, if the guest gave a number; and one more than was tried.
fn other_rooms(ctx: &PageContext, search: &Search) -> Vec<Proposal> {
    let (fewer, more) = search.trip.room_choices();
    let next = Some(more.unwrap_or(fewer) + 1).filter(|rooms| *rooms <= search.trip.rooms_max());
    let in_rooms = |rooms, label| {
        let mut other = search.clone();
        other.trip.rooms = rooms;
        propose(ctx, &other, label)
    };
    let label = ctx.t("With as many rooms as needed").to_owned();
    let found = search.trip.rooms.and_then(|_| in_rooms(None, label));
    let found = found.or_else(|| in_rooms(next, ctx.t("With {0}").with(ctx.rooms(next?))));
    found.into_iter().collect()
}

fn other_dates(ctx: &PageContext, search: &Search) -> Vec<Proposal> {
    let moved = MOVES.iter().filter_map(|(arrival, departure)| {
        let mut other = search.clone();
        let Stay { check_in, check_out } = &mut other.trip.stay;
        check_in.0 = check_in.0.checked_add_signed(*arrival)?;
        check_out.0 = check_out.0.checked_add_signed(*departure)?;
        let label = ctx.stay(check_in, check_out);
        propose(ctx, &other, label)
    });
    moved.take(OTHER_DATES_MAX).collect()
}

fn nearby(ctx: &PageContext, search: &Search) -> Vec<Proposal> {
    let Some(place) = &search.location.destination else { return Vec::new() };
    let mut other = search.clone();
    let near = QueryString::default().with("near", format_args!("{},{}", place.lat, place.lon));
    other.location.area = near.with("radius_km", NEARBY_KM);
    let label = ctx.t("Within {0} km of {1}").with(NEARBY_KM).with(ctx.name(&place.name));
    propose(ctx, &other, label).into_iter().collect()
}

fn propose(ctx: &PageContext, search: &Search, label: String) -> Option<Proposal> {
    let (hotels, price) = search.probe(ctx)?;
    let detail = ctx.t("{0}, from {1}").with(labels::hotels(ctx, hotels)).with(price);
    Some(Proposal { href: search.address(), label, detail })
}
