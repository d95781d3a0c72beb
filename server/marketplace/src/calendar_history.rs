//! A hotel's calendar at a past moment, and the way back to it (ADR 0091).
//!
//! The present is copied, and the hotel's changes are taken back one by one, the newest first.
//! **Invariant:** an answer has the values that were stored at that moment, or is refused.

mod authors;
mod fields;
mod promises;
mod restore;
mod rewind;

use std::sync::{Arc, LazyLock};

use holdfast_api_types::ari::ExportParams;
use holdfast_api_types::ari::format::Selection;
use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::calendar::restore::parse_as_of;
use holdfast_api_types::error::Unavailable;
use holdfast_api_types::inventory::{CellView, Range, key, parse_night};
use holdfast_api_types::page::{self, Page};
use holdfast_api_types::position::position_text;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::HotelId;
use holdfast_engine::{Feature, Night};
use holdfast_replication::feed::By;

pub use self::authors::{Authorship, PastCalendar};
use self::rewind::{Present, Rewind, Stop};
use crate::audit::search_error;
use crate::inventory::CalendarError;
use crate::limits::{HISTORY_ATTEMPTS_MAX, HISTORY_CLOCK_AHEAD_MS, HISTORY_NIGHTS_MAX};
use crate::permissions::Operation;
use crate::{Error, Marketplace, waits};

/// Whether a change puts earlier values back.
pub(crate) fn is_taking_back(by: By) -> bool {
    static CODES: LazyLock<[u32; 3]> = LazyLock::new(|| {
        [Operation::UndoImport, Operation::UndoCalendarEdit, Operation::RestoreCalendar]
            .map(|it| it.code().0)
    });
    CODES.contains(&by.door)
}

impl Marketplace {
    /// The calendars of an export, as they are or as they were.
    pub async fn calendars_to_export(
        &self,
        caller: &Principal,
        params: &ExportParams,
    ) -> Result<Selection, Error> {
        let selected = params.selected();
        let mut selection = self.on_behalf_of(caller).select_calendars(selected)?;
        let Some(as_of) = params.as_of.as_deref() else { return Ok(selection) };
        let as_of = parse_as_of(as_of)?;
        self.reach("?as_of", as_of).await?;
        let todays = selection.hotels.iter().map(|hotel| hotel.zone.night_at(as_of));
        let from = selected.from.map(|text| parse_night("?from", text)).transpose()?;
        selection.from = from.or(todays.max()).unwrap_or(selection.from);
        selection.to = selection.to.min(self.last_night_at(as_of));
        let nights = Nights::all(selection.from, selection.to);
        self.check_size(&selection.hotels, nights)?;
        let mut past = Vec::new();
        for hotel in &selection.hotels {
            let rewound = self.rewind(hotel, nights, move |mut rewind| {
                rewind.values_to(as_of, None)?;
                Ok(rewind.calendar)
            });
            past.push(rewound.await?);
        }
        Ok(Selection { past: Some(past), ..selection })
    }

    /// The counters of the nights of the caller's hotel, as they are or as they were.
    pub async fn inventory(
        &self,
        caller: &Principal,
        id: HotelId,
        range: &Range,
    ) -> Result<Page<CellView>, Error> {
        let caller = self.on_behalf_of(caller);
        let Some(as_of) = range.as_of.as_deref() else { return caller.inventory(id, range) };
        let hotel = caller.own_hotel(id)?;
        let (from, to) = range.nights()?;
        let most = range.page_size()?;
        let after = range.after()?;
        let as_of = parse_as_of(as_of)?;
        self.reach("?as_of", as_of).await?;
        let nights = Nights::all(from, to.min(self.last_night_at(as_of)));
        let page = self.rewind(&hotel, nights, move |mut rewind| {
            rewind.values_to(as_of, None)?;
            rewind.promises_to(as_of)?;
            // A past count is no basis for writing `available`.
            let version = &position_text(0);
            let rooms = rewind.calendar.existing().filter(|(_, row)| row.rate_plan.is_none());
            let cells = rooms.flat_map(|(_, row)| {
                let id = row.room_type.id.to_string();
                let cells = nights.iter().map(|night| (row.room_type.ix.0, night)).zip(&row.nights);
                let later = cells.filter(move |(place, _)| Some(*place) > after);
                later.map(move |(place, it)| {
                    (key(place), CellView::of(&id, place.1, it.cell, it.given(), version))
                })
            });
            Ok(page::cut(most, cells))
        });
        page.await
    }

    /// Waits until this node has all changes up to the moment in the field `pointer`.
    async fn reach(&self, pointer: &'static str, as_of: LogTimeMs) -> Result<(), Error> {
        if as_of.since(self.now_ms()) > HISTORY_CLOCK_AHEAD_MS {
            return Err(CalendarError::Future(pointer).into());
        }
        if as_of >= self.reader().log_time_ms() {
            self.catch_up().await?;
        }
        Ok(())
    }

    fn last_night_at(&self, moment: LogTimeMs) -> Night {
        moment.night().plus(self.reader().settings().map_or(0, |it| it.horizon_nights)).minus(1)
    }

    fn check_size(&self, hotels: &[Arc<Hotel>], nights: Nights) -> Result<(), CalendarError> {
        let room_types = hotels.iter().flat_map(|hotel| &hotel.room_types);
        let room_types = room_types.filter_map(|ix| self.reader().room_type(*ix));
        let rows: usize = room_types.map(|it| 1 + it.rate_plans.len()).sum();
        let fits = rows * usize::from(nights.to.plus(1).0.saturating_sub(nights.from.0))
            <= HISTORY_NIGHTS_MAX;
        fits.then_some(()).ok_or(CalendarError::HistoryTooLarge)
    }

    /// Runs `work` on a thread that may block, and again if the hotel changed while it was copied.
    async fn rewind<T: Send + 'static>(
        &self,
        hotel: &Arc<Hotel>,
        nights: Nights,
        work: impl FnOnce(Rewind<'_>) -> Result<T, Stop> + Clone + Send + 'static,
    ) -> Result<T, Error> {
        self.require(Feature::CalendarHistory)?;
        self.check_size(std::slice::from_ref(hotel), nights)?;
        for _ in 0..HISTORY_ATTEMPTS_MAX {
            let app = self.app.clone();
            let hotel = Arc::clone(hotel);
            let work = work.clone();
            let read = self.audit.read_index(
                move || Present::of(&app, hotel, nights),
                move |present, index, last| work(Rewind::new(present, index, last)),
            );
            match waits::outside(read).await.map_err(search_error)? {
                Ok(made) => return Ok(made),
                Err(Stop::Failed(error)) => return Err(error),
                Err(Stop::Torn) => {}
            }
        }
        Err(Error::Unavailable(Unavailable::Busy { retry_after_s: 1 }))
    }
}
