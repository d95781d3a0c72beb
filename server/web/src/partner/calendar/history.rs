//! A month of the calendar as it was at a past moment, with who had last changed each night.

use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::{instant, typed};
use holdfast_engine::Night;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::calendar_history::{Authorship, PastCalendar};
use holdfast_marketplace::inventory::Row;

use super::cell::Face;
use super::labels::RowWords;
use super::refusals::problem_of;
use super::sheet::{month_of, months};
use crate::prelude::*;

/// The months on offer begin this many nights before today.
const NIGHTS_BACK: u16 = 35;

/// A cell, with the number of its last change.
type Numbered = (Face, Option<usize>);

#[derive(Template)]
#[template(path = "partner/calendar/history.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    at: LogTimeMs,
    months: Vec<(String, String)>,
    month: String,
    past: Option<PastCalendar>,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::GetInventory).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let sellable = ctx.state.sellable_nights(&hotel);
    let all = months(Nights::all(sellable.from.minus(NIGHTS_BACK), sellable.to));
    let named = |name: String| all.iter().find(|month| month_of(month.from) == name);
    let month = ctx.param("month").and_then(named).or_else(|| named(month_of(sellable.from)));
    let nights = month.copied().unwrap_or(sellable);
    let mut at = ctx.state.now_ms();
    let read = async {
        at = moment(&ctx, &hotel)?.unwrap_or(at);
        let past = Box::pin(ctx.state.past_calendar(&caller, id, nights, at)).await;
        past.map_err(|error| problem_of(&ctx, &hotel, error))
    };
    let (inner, past) = match read.await {
        Ok(past) => (ctx.clone(), Some(past)),
        Err(problem) => (ctx.with_problem(problem), None),
    };
    let months = all.iter().map(|it| (month_of(it.from), ctx.month(it.from))).collect();
    let month = month_of(nights.from);
    ctx.in_bulk(async move {
        inner.render(&Page { ctx: &inner, hotel: &hotel, at, months, month, past })
    })
    .await
}

/// `at` is exact, and counts unless the form names another minute.
fn moment(ctx: &PageContext, hotel: &Hotel) -> Result<Option<LogTimeMs>, Problem> {
    let exact = ctx
        .param("at")
        .and_then(|ms| ms.parse().ok())
        .map(|ms| LogTimeMs(ms).min(ctx.state.now_ms()));
    let Some(day) = ctx.date_param("day")? else { return Ok(exact) };
    let time = ctx.param("time").map_or(Some((0, 0)), |text| typed::time(&text));
    let (hour, minute) =
        time.ok_or_else(|| ctx.own_fault("time", ctx.t("Enter a time such as 14:30.")))?;
    let chosen = hotel.zone.instant(day, u16::from(hour) * 60 + u16::from(minute));
    Ok(exact.filter(|exact| exact.0 / 60_000 == chosen.0 / 60_000).or(Some(chosen)))
}

impl Page<'_> {
    fn day(&self) -> Night {
        self.hotel.zone.night_at(self.at)
    }

    /// `HH:MM` at the hotel.
    fn time(&self) -> String {
        instant::local(self.at, &self.hotel.zone).get(11..16).unwrap_or_default().to_owned()
    }

    fn when(&self, at: &LogTimeMs) -> String {
        self.ctx.instant(instant::local(*at, &self.hotel.zone))
    }

    fn table(&self, past: &PastCalendar) -> Vec<(Row, Vec<Numbered>)> {
        let rows = past.calendar.existing().map(|(at, row)| {
            let faces = past.calendar.nights.iter().zip(&row.nights).map(|(night, values)| {
                let face = match row.rate_plan {
                    Some(_) => {
                        Face::of_plan(self.ctx, values.word, self.hotel.draft.currency, false)
                    }
                    None => Face::of_room(self.ctx, values.cell, values.given()),
                };
                (face, past.last_change.get(&(at, night)).map(|number| number + 1))
            });
            (row.row(), faces.collect())
        });
        rows.collect()
    }

    fn way(&self, change: &Authorship) -> &'static str {
        let ctx = self.ctx;
        match change.operation {
            Some(Operation::EditCalendar) => ctx.t("Calendar"),
            Some(Operation::CreateImport) => ctx.t("Import of a file"),
            Some(Operation::WriteAri) => ctx.t("A connected system"),
            Some(Operation::RestoreCalendar) => ctx.t("Restore the calendar"),
            Some(Operation::UndoCalendarEdit | Operation::UndoImport) => ctx.t("Undo"),
            Some(_) => ctx.t("Rooms and rates"),
            None => "–",
        }
    }
}
