//! The calendar's actions: change a range, and undo a change.

use axum::Json;
use holdfast_api_types::calendar::edit::{CalendarEditView, Nights};
use holdfast_api_types::error::calendar::Warning;
use holdfast_engine::Night;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::origin;

use super::form::{is_scripted, read_edit};
use super::refusals::{problem_of, warning_text};
use super::sheet::month_of;
use crate::prelude::*;

pub async fn save(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::EditCalendar).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let request = read_edit(&ctx, &form, &hotel)?;
    let nights = request.nights;
    let warned = form.text("warned").to_owned();
    let inner = ctx.clone();
    let work = async move {
        // Consent is given to the words that were shown, and to no others.
        let were_shown = |warnings: &[Warning]| warning_text(&inner, &hotel, warnings) == warned;
        let done =
            inner.state.on_behalf_of(&caller).edit_calendar(&hotel, &request, were_shown).await;
        done.map_err(|error| problem_of(&inner, &hotel, error))
    };
    let edited = ctx.in_bulk(origin::inherit(Box::pin(work))).await?.made;
    let notice = notice_of(&ctx, &form, nights, &edited);
    show_result(&ctx, &form, id, nights.from, &notice, edited.changed, edited.undo)
}

pub async fn undo(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::UndoCalendarEdit).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let token = form.text("undo").to_owned();
    let inner = ctx.clone();
    let work = async move {
        let done = inner.state.on_behalf_of(&caller).undo_calendar_edit(&hotel, &token).await;
        done.map_err(|error| problem_of(&inner, &hotel, error))
    };
    let undone = ctx.in_bulk(origin::inherit(Box::pin(work))).await?.made;
    let notice = if undone.closed_unpriced {
        ctx.t(
            "The change is undone. A price cannot be removed, so nights that had none are closed.",
        )
    } else {
        ctx.t("The change is undone.")
    };
    show_result(&ctx, &form, id, undone.night, notice, true, None)
}

fn notice_of(ctx: &PageContext, form: &Form, nights: Nights, edited: &CalendarEditView) -> String {
    let range = if nights.from == nights.to {
        ctx.date(nights.from)
    } else {
        ctx.stay(nights.from, nights.to)
    };
    let mut notice = match form.text("/closed") {
        _ if !edited.changed => {
            ctx.t("Nothing changed: these nights had those values already.").to_owned()
        }
        "1" => {
            let bookings = ctx.t("Bookings that you already have are not cancelled.");
            format!("{} {bookings}", ctx.t("Closed for sale: {0}.").with(range))
        }
        "0" => ctx.t("Opened for sale: {0}.").with(range),
        _ => ctx.t("Saved for {0}.").with(range),
    };
    if edited.stays_closed {
        let why =
            ctx.t("Some nights stay closed, because their room type or the whole hotel is closed.");
        notice = format!("{notice} {why}");
    }
    notice
}

/// Answers the script, or leads to the month of `night`.
fn show_result(
    ctx: &PageContext,
    form: &Form,
    id: HotelId,
    night: Night,
    notice: &str,
    is_changed: bool,
    undo: Option<String>,
) -> Answer {
    if is_scripted(form) {
        let result = json!({"notice": notice, "changed": is_changed, "undo": undo});
        return Ok(Json(result).into_response());
    }
    let month = month_of(night);
    let page = form.number("page").ok().flatten().unwrap_or(1);
    let undo = undo.map(|undo| format!("&undo={undo}")).unwrap_or_default();
    ctx.done(format!("/partner/hotels/{id}/calendar?month={month}&page={page}{undo}"), notice)
}
