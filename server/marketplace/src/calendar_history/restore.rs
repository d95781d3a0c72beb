//! Puts earlier values back: all since a moment, or those that an import has replaced.
//!
//! **Invariant:** it writes only over the values that it has read, and withdraws no hold or booking.

mod plan;

use std::sync::Arc;

use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::calendar::past::CalendarCopy;
use holdfast_api_types::calendar::restore::{CalendarRestore, CalendarRestoreView, RestoreMode};
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::limits::IMPORT_LISTED_MAX;
use holdfast_api_types::principal::Principal;
use holdfast_engine::{Outcome, codec};

use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::dry_run::DryRun;
use holdfast_engine::event::Replaced;
use holdfast_engine::ids::{HotelId, ImportId};

use self::plan::{Plan, Scope};
use super::rewind::Stop;
use crate::app::Done;
use crate::imports::{Writes, changes_of};
use crate::inventory::{CalendarError, Source, first_refusal};
use crate::limits::RESTORE_LINES_MAX;
use crate::permissions::Operation;
use crate::{App, Error, Marketplace};

impl Marketplace {
    /// It copies the hotel, so run it away from the threads that serve requests.
    pub async fn restore_calendar(
        &self,
        caller: &Principal,
        id: HotelId,
        request: CalendarRestore,
    ) -> Result<Done<CalendarRestoreView>, Error> {
        let hotel = self.on_behalf_of(caller).own_hotel(id)?;
        let CalendarRestore { as_of, from, to, mode } = request;
        if from.zip(to).is_some_and(|(from, to)| to < from) {
            return Err(CalendarError::NightsReversed.into());
        }
        self.reach("/as_of", as_of).await?;
        self.catch_up().await?;
        let mut nights = self.writable_since(&hotel, as_of);
        nights.from = nights.from.max(from.unwrap_or(nights.from));
        nights.to = nights.to.min(to.unwrap_or(nights.to));
        self.put_back(caller, &hotel, nights, as_of, Scope::Everything, mode).await
    }

    /// Leaves alone what others have changed since. Run it like [`Self::restore_calendar`].
    pub async fn undo_import(
        &self,
        caller: &Principal,
        id: ImportId,
        mode: RestoreMode,
    ) -> Result<Done<CalendarRestoreView>, Error> {
        self.catch_up().await?;
        let job = self.imports.own_job(caller, id).await?;
        let hotel = self.on_behalf_of(caller).own_hotel(job.hotel)?;
        job.end.as_ref().ok_or(ImportError::NotEnded)?;
        let writes = Writes::of(self, id, &job);
        let before = writes.as_ref().map_or(job.created_ms, |it| it.begun_ms).saturating_sub(1);
        let nights = self.writable_since(&hotel, before);
        self.put_back(caller, &hotel, nights, before, Scope::Import(writes), mode).await
    }

    /// With nights that have passed since, which may have been booked at a wrong price.
    fn writable_since(&self, hotel: &Hotel, moment: LogTimeMs) -> Nights {
        Nights::all(hotel.zone.night_at(moment), self.sellable_nights(hotel).to)
    }

    async fn put_back(
        &self,
        caller: &Principal,
        hotel: &Arc<Hotel>,
        nights: Nights,
        since: LogTimeMs,
        scope: Scope,
        mode: RestoreMode,
    ) -> Result<Done<CalendarRestoreView>, Error> {
        let app = self.app.clone();
        let source = Source::unnumbered(hotel.partner, caller.acting());
        let today = self.sellable_nights(hotel).from;
        let planned = self.rewind(hotel, nights, move |rewind| {
            let mut plan = Plan::of(rewind, since, &scope, today)?;
            rehearse(&app, &source, &mut plan).map_err(Stop::Failed)?;
            Ok(plan)
        });
        let mut plan = planned.await?;
        if matches!(mode, RestoreMode::AsShown(checksum) if checksum != plan.view.checksum) {
            return Err(Error::VersionMismatch);
        }
        if Operation::GetBooking.check(self, Some(caller), false).is_err() {
            plan.view.bookings.clear();
        }
        let dry_run = mode == RestoreMode::DryRun;
        let mut index = self.reader().applied_index();
        for lines in plan.lines.chunks(RESTORE_LINES_MAX).filter(|_| !dry_run) {
            let check = || {
                let hotel = Arc::clone(&plan.present.hotel);
                let is_unchanged =
                    plan.is_based_on(lines, &CalendarCopy::of(self.reader(), hotel, nights));
                is_unchanged.then_some(()).ok_or(Error::VersionMismatch)
            };
            let lines = lines.iter().map(|it| it.line).collect();
            index = self.on_behalf_of(caller).write_checked(hotel, lines, check).await?.1.index;
        }
        Ok(Done { made: CalendarRestoreView { dry_run, ..plan.view }, index, replayed: false })
    }
}

/// Tries the lines on a copy of the hotel, and lists what they change.
fn rehearse(app: &App, source: &Source, plan: &mut Plan) -> Result<(), Error> {
    let copy = DryRun::of(app.reader(), plan.present.hotel.ix, app.now_ms());
    let mut hasher = blake3::Hasher::new();
    let mut copy = copy.ok_or(Error::Internal)?;
    for lines in plan.lines.chunks(RESTORE_LINES_MAX) {
        let allot = source.allot(lines.iter().map(|it| it.line).collect());
        hasher.update(&codec::encode(&allot.lines));
        let Outcome::Allotted(outcomes) = copy.apply(allot) else { return Err(Error::Internal) };
        if let Some(refusal) = first_refusal(&outcomes) {
            return Err(CalendarError::Refused(refusal).into());
        }
    }
    let view = &mut plan.view;
    view.checksum =
        hasher.finalize().as_bytes().first_chunk().map_or(0, |it| u64::from_le_bytes(*it));
    for difference in copy.differences() {
        let overbooked = difference.runs.iter().filter(
            |run| matches!(run.replaced, Replaced::Cell([old, new]) if new.deficit() > old.deficit()),
        );
        view.overbooked_nights += overbooked.count() as u64;
        let changes = changes_of(&difference);
        view.changes_total += changes.len() as u64;
        view.changes.extend(changes.take(IMPORT_LISTED_MAX - view.changes.len()));
    }
    Ok(())
}
