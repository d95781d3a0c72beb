//! The calendar's words for why a change was refused, and for its warnings.

use holdfast_app::Error;
use holdfast_app::inventory::{CalendarError, Shortage, UnusedValue, Warning};
use holdfast_contract::ari::Refusal;
use holdfast_engine::catalogue::Hotel;
use http::StatusCode;

use super::terms::RowWords;
use crate::limits::CALENDAR_NIGHTS_NAMED_MAX;
use crate::prelude::*;

pub fn problem_of(v: &Visit, hotel: &Hotel, error: Error) -> Problem {
    let Error::Calendar(error) = error else { return error.into() };
    match *error {
        CalendarError::NightOutside { pointer, sellable } => {
            let detail = v.t("Choose a night from {0} to {1}.");
            v.own_fault(pointer, detail.with(v.date(sellable.from)).with(v.date(sellable.to)))
        }
        CalendarError::NightsReversed => {
            v.own_fault("/to", v.t("The last night is before the first."))
        }
        CalendarError::NoWeekday => {
            v.own_fault("/days", v.t("None of these days is in the range."))
        }
        CalendarError::NoValue => {
            let detail = v.t("Choose to open or close these nights, or enter another value.");
            v.own_fault("/closed", detail)
        }
        CalendarError::OutOfRange { field, range } => {
            v.own_fault(field.pointer(), v.t("Enter a number from 0 to {0}.").with(range.end()))
        }
        CalendarError::UnknownRow => {
            let detail =
                v.t("One of these rooms or rate plans no longer exists. Open the page again.");
            v.own_fault("rows", detail)
        }
        CalendarError::Unused { field, why } => v.own_fault(field.pointer(), unused_text(v, why)),
        CalendarError::TooManyCells => {
            v.own_fault("/to", v.t("That is too much for one change. Choose fewer nights."))
        }
        CalendarError::Stale(row) => {
            let detail = v.t(
                "Somebody else changed “{0}” after you opened the calendar, so nothing was saved. The calendar now shows their values. Save again to replace them.",
            );
            v.own_problem(detail.with(row.full_name(v)))
        }
        CalendarError::Warned(warnings) => v.own_fault("anyway", warning_text(v, hotel, &warnings)),
        CalendarError::ValueRefused { field, refusal } => {
            let Refusal { code, detail, .. } = refusal.into();
            Problem::field(field.pointer(), &code, detail)
        }
        CalendarError::Refused(refusal) => {
            let Refusal { code, detail, .. } = refusal.into();
            Problem::new(StatusCode::UNPROCESSABLE_ENTITY, &code, detail)
        }
        CalendarError::PartlySaved => v.own_problem(v.t(
            "Only a part was saved, because the hotel changed at the same moment. Check the calendar, and save again.",
        )),
        CalendarError::UndoInvalid => v.own_problem(v.t("This change can no longer be undone.")),
        CalendarError::UndoStale => {
            v.own_problem(v.t("These nights were changed again since, so nothing was undone."))
        }
    }
}

fn unused_text(v: &Visit, why: UnusedValue) -> &'static str {
    match why {
        UnusedValue::NeedsRoomType => v.t("Choose a room type above, or one of its rate plans."),
        UnusedValue::DerivedPrice => {
            v.t("This price follows another rate plan. Change the price of that one.")
        }
        UnusedValue::NeedsRatePlanBesideRooms => {
            v.t("Choose a rate plan above. Its room type then gets the number of rooms.")
        }
        UnusedValue::NeedsRatePlan => v.t("This value belongs to a rate plan. Choose one above."),
    }
}

pub fn warning_text(v: &Visit, hotel: &Hotel, warnings: &[Warning]) -> String {
    let sentence = |warning: &Warning| match warning {
        Warning::Overbooked(shortages) => shortage_text(v, shortages),
        Warning::PriceJump { night, old, new } => {
            let [old, new] = [*old, *new].map(|price| v.amount(price, hotel.draft.currency));
            let text = v.t("The price for {0} would go from {1} to {2}.");
            text.with(v.day(*night)).with(old).with(new)
        }
        Warning::OccupancyPrices(night) => {
            let text = v.t(
                "{0} also has prices by number of adults, from a file or the API. They stay, and those guests pay them instead.",
            );
            text.with(v.day(*night))
        }
        Warning::TooLargeToUndo => v.t("This change is too large to be undone.").to_owned(),
    };
    warnings.iter().map(sentence).collect::<Vec<_>>().join(" ").replace('`', "")
}

fn shortage_text(v: &Visit, shortages: &[Shortage]) -> String {
    let named = shortages.iter().take(CALENDAR_NIGHTS_NAMED_MAX).map(|shortage| {
        let Shortage { row, night, promised } = shortage;
        format!("{}, {}: {}", row.name(v), v.day(*night), v.rooms(promised))
    });
    let more = if shortages.len() > CALENDAR_NIGHTS_NAMED_MAX { "; …" } else { "" };
    let text = v.t(
        "More rooms than that are already sold, held or blocked ({0}). If you save, those guests keep their rooms and you are overbooked.",
    );
    text.with(named.collect::<Vec<_>>().join("; ") + more)
}
