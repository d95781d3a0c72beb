//! Undoes an import, or restores the calendar to a past moment. Its page shows a dry run first.

use std::sync::Arc;

use axum::extract::Path;
use holdfast_api_types::calendar::restore::{CalendarRestore, CalendarRestoreView, RestoreMode};
use holdfast_api_types::instant;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{HotelId, ImportId};
use holdfast_marketplace::origin;

use super::changes::Changes;
use super::job::own_job;
use super::refusals::problem_of;
use crate::prelude::*;

#[derive(Clone, Copy)]
enum Target {
    Moment(CalendarRestore),
    Import(ImportId),
}

struct Request {
    caller: Arc<Principal>,
    hotel: Arc<Hotel>,
    target: Target,
}

#[derive(Template)]
#[template(path = "partner/calendar/restore.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    target: Target,
    view: Option<CalendarRestoreView>,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    Request::of_moment(&ctx, id).await?.show(ctx).await
}

pub async fn restore(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    Request::of_moment(&ctx, id).await?.carry_out(&ctx, &form).await
}

pub async fn import_page(ctx: PageContext, Path((hotel, job)): Path<(String, String)>) -> Answer {
    Request::of_import(&ctx, &hotel, &job).await?.show(ctx).await
}

pub async fn undo_import(
    ctx: PageContext,
    Path((hotel, job)): Path<(String, String)>,
    form: Form,
) -> Answer {
    Request::of_import(&ctx, &hotel, &job).await?.carry_out(&ctx, &form).await
}

impl Request {
    async fn of_moment(ctx: &PageContext, id: HotelId) -> Result<Self, Problem> {
        let caller = ctx.may(Operation::RestoreCalendar).await?;
        let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
        let at = ctx.param("at").and_then(|ms| ms.parse().ok());
        let target = Target::Moment(CalendarRestore {
            as_of: at.map_or(LogTimeMs::MAX, LogTimeMs).min(ctx.state.now_ms()),
            from: ctx.date_param("from")?,
            to: ctx.date_param("to")?,
            mode: RestoreMode::DryRun,
        });
        Ok(Self { caller, hotel, target })
    }

    async fn of_import(ctx: &PageContext, hotel: &str, job: &str) -> Result<Self, Problem> {
        let caller = ctx.may(Operation::UndoImport).await?;
        let (hotel, id, _) = own_job(ctx, &caller, hotel, job).await?;
        Ok(Self { caller, hotel, target: Target::Import(id) })
    }

    async fn run(
        self,
        ctx: &PageContext,
        mode: RestoreMode,
    ) -> Result<CalendarRestoreView, Problem> {
        let inner = ctx.clone();
        let work = async move {
            let Self { caller, hotel, target } = self;
            let done = match target {
                Target::Import(id) => inner.state.undo_import(&caller, id, mode).await,
                Target::Moment(it) => {
                    inner
                        .state
                        .restore_calendar(&caller, hotel.id, CalendarRestore { mode, ..it })
                        .await
                }
            };
            done.map(|done| done.made).map_err(|error| problem_of(&inner, &hotel, error))
        };
        ctx.in_bulk(origin::inherit(Box::pin(work))).await
    }

    async fn show(self, ctx: PageContext) -> Answer {
        let hotel = Arc::clone(&self.hotel);
        let target = self.target;
        let (ctx, view) = match self.run(&ctx, RestoreMode::DryRun).await {
            Ok(view) => (ctx, Some(view)),
            Err(problem) => (ctx.with_problem(problem), None),
        };
        ctx.render(&Page { ctx: &ctx, hotel: &hotel, target, view })
    }

    /// Leads back to the page, which still lists the bookings.
    async fn carry_out(self, ctx: &PageContext, form: &Form) -> Answer {
        let view =
            self.run(ctx, RestoreMode::AsShown(form.text("seen").parse().unwrap_or(0))).await?;
        ctx.done(ctx.here(), ctx.t("Values that were put back: {0}.").with(view.changes_total))
    }
}

impl Page<'_> {
    fn title(&self) -> &'static str {
        match self.target {
            Target::Moment(_) => self.ctx.t("Restore the calendar"),
            Target::Import(_) => self.ctx.t("Undo the import"),
        }
    }

    fn when(&self, restore: &CalendarRestore) -> String {
        self.ctx.instant(instant::local(restore.as_of, &self.hotel.zone))
    }

    fn table<'a>(&'a self, view: &'a CalendarRestoreView) -> Changes<'a> {
        Changes { ctx: self.ctx, hotel: self.hotel, changes: &view.changes }
    }
}
