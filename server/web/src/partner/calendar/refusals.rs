//! The calendar's words for why a change was refused, and for its warnings.

use holdfast_api_types::ari::{PriceChange, Refusal};
use holdfast_api_types::error::calendar::{CalendarError, UnusedValue, Warning};
use holdfast_api_types::instant;
use holdfast_engine::catalogue::Hotel;
use holdfast_marketplace::Error;
use holdfast_marketplace::inventory::Shortage;
use http::StatusCode;

use super::labels::RowWords;
use crate::limits::CALENDAR_NIGHTS_NAMED_MAX;
use crate::prelude::*;

pub fn problem_of(ctx: &PageContext, hotel: &Hotel, error: Error) -> Problem {
    let Error::Calendar(error) = error else { return error.into() };
    match *error {
        CalendarError::NightOutside { pointer, sellable } => {
            let detail = ctx.t("Choose a night from {0} to {1}.");
            ctx.own_fault(pointer, detail.with(ctx.date(sellable.from)).with(ctx.date(sellable.to)))
        }
        CalendarError::NightsReversed => {
            ctx.own_fault("/to", ctx.t("The last night is before the first."))
        }
        CalendarError::NoWeekday => {
            ctx.own_fault("/days", ctx.t("None of these days is in the range."))
        }
        CalendarError::NoValue => {
            let detail = ctx.t("Choose to open or close these nights, or enter another value.");
            ctx.own_fault("/closed", detail)
        }
        CalendarError::OutOfRange { field, range } => {
            ctx.own_fault(field.pointer(), ctx.t("Enter a number from 0 to {0}.").with(range.end()))
        }
        CalendarError::UnknownRow => {
            let detail =
                ctx.t("One of these rooms or rate plans no longer exists. Open the page again.");
            ctx.own_fault("rows", detail)
        }
        CalendarError::Unused { field, why } => ctx.own_fault(field.pointer(), unused_text(ctx, why)),
        CalendarError::TooManyCells => {
            ctx.own_fault("/to", ctx.t("That is too much for one change. Choose fewer nights."))
        }
        CalendarError::Stale(row) => {
            let detail = ctx.t(
                "Somebody else changed “{0}” after you opened the calendar, so nothing was saved. The calendar now shows their values. Save again to replace them.",
            );
            ctx.own_problem(detail.with(row.full_name(ctx)))
        }
        CalendarError::Warned(warnings) => ctx.own_fault("anyway", warning_text(ctx, hotel, &warnings)),
        CalendarError::ValueRefused { field, refusal } => {
            let Refusal { code, message: detail, .. } = refusal.into();
            Problem::field(field.pointer(), &code, detail)
        }
        CalendarError::Refused(refusal) => {
            let Refusal { code, message: detail, .. } = refusal.into();
            Problem::new(StatusCode::UNPROCESSABLE_ENTITY, &code, detail)
        }
        CalendarError::PartlySaved(_) => ctx.own_problem(ctx.t(
            "Only a part was saved, because the hotel changed at the same moment. Check the calendar, and save again.",
        )),
        CalendarError::UndoInvalid => ctx.own_problem(ctx.t("This change can no longer be undone.")),
        CalendarError::HistoryGone(since) => {
            let detail = ctx.t("The calendar's history begins on {0}. Choose a later time.");
            ctx.own_problem(detail.with(ctx.instant(instant::local(since, &hotel.zone))))
        }
        CalendarError::Future(_) => ctx.own_problem(ctx.t("That time has not come yet.")),
        other @ (CalendarError::HistoryTooLarge | CalendarError::NoPriceToChange) => {
            Error::from(other).into()
        }
        CalendarError::UndoStale => {
            ctx.own_problem(ctx.t("These nights were changed again since, so nothing was undone."))
        }
    }
}

fn unused_text(ctx: &PageContext, why: UnusedValue) -> &'static str {
    match why {
        UnusedValue::NeedsRoomType => ctx.t("Choose a room type above, or one of its rate plans."),
        UnusedValue::DerivedPrice => {
            ctx.t("This price follows another rate plan. Change the price of that one.")
        }
        UnusedValue::NeedsRatePlanBesideRooms => {
            ctx.t("Choose a rate plan above. Its room type then gets the number of rooms.")
        }
        UnusedValue::NeedsRatePlan => ctx.t("This value belongs to a rate plan. Choose one above."),
    }
}

pub fn warning_text(ctx: &PageContext, hotel: &Hotel, warnings: &[Warning]) -> String {
    let sentence = |warning: &Warning| match warning {
        Warning::Overbooked(shortages) => shortage_text(ctx, shortages),
        Warning::PriceJump(PriceChange { night, old, new }) => {
            let amount = |price| ctx.amount(price, hotel.draft.currency);
            let old = old.map_or_else(|| ctx.t("No price").to_owned(), amount);
            let text = ctx.t("The price for {0} would go from {1} to {2}.");
            text.with(ctx.day(*night)).with(old).with(amount(*new))
        }
        Warning::OccupancyPrices(night) => {
            let text = ctx.t(
                "{0} also has prices by number of adults, from a file or the API. They stay, and those guests pay them instead.",
            );
            text.with(ctx.day(*night))
        }
        Warning::TooLargeToUndo => ctx.t("This change is too large to be undone.").to_owned(),
    };
    warnings.iter().map(sentence).collect::<Vec<_>>().join(" ").replace('`', "")
}

fn shortage_text(ctx: &PageContext, shortages: &[Shortage]) -> String {
    let named = shortages.iter().take(CALENDAR_NIGHTS_NAMED_MAX).map(|shortage| {
        let Shortage { row, night, promised } = shortage;
        format!("{}, {}: {}", row.name(ctx), ctx.day(*night), ctx.rooms(promised))
    });
    let more = if shortages.len() > CALENDAR_NIGHTS_NAMED_MAX { "; …" } else { "" };
    let text = ctx.t(
        "More rooms than that are already sold, held or blocked ({0}). If you save, those guests keep their rooms and you are overbooked.",
    );
    text.with(named.collect::<Vec<_>>().join("; ") + more)
}
