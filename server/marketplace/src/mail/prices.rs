//! The mail that tells a hotel's owners of a price that is probably a mistake, and is on sale.
//!
//! **Invariant:** it follows the change feed, so no way of writing prices escapes it.

use bincode::{Decode, Encode};
use holdfast_api_types::ari::PriceChange;
use holdfast_api_types::instant::Local;
use holdfast_engine::Feature;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{HotelId, ImportId, RatePlanId, UserId};
use holdfast_engine::money::iso4217;
use holdfast_engine::search::Filters;
use holdfast_replication::feed::record::{Edit, Setting};
use holdfast_replication::feed::{Change, What};

use super::Mailer;
use super::letter::Content;
use super::page::{Page, Section};
use super::stays::{closing, row};
use crate::accounts::tally::Counted;
use crate::calendar_history::is_taking_back;
use crate::imports::Writes;
use crate::permissions::Operation;

#[derive(Debug, Clone, Encode, Decode)]
pub struct SuspectPrice {
    owner: UserId,
    hotel: HotelId,
    rate_plan: RatePlanId,
    price: PriceChange,
    written_ms: LogTimeMs,
    import: Option<ImportId>,
    /// The price follows from a setting of its plan.
    is_of_plan: bool,
}

impl SuspectPrice {
    pub(super) fn limit(&self) -> Counted {
        Counted::SuspectPrices(self.import.map_or(self.hotel.0, |import| import.0), self.owner)
    }

    pub(super) fn path_to_undo(&self) -> String {
        let hotel = self.hotel;
        match self.import {
            Some(import) => format!("/partner/hotels/{hotel}/import/{import}/undo"),
            None if self.is_of_plan => {
                format!("/partner/hotels/{hotel}/rooms/plans/{}", self.rate_plan)
            }
            None => format!(
                "/partner/hotels/{hotel}/calendar/restore?at={}",
                self.written_ms.saturating_sub(1).0
            ),
        }
    }
}

impl Mailer {
    pub(super) fn suspect_price(&self, change: &Change) -> Option<Vec<Content>> {
        let What::InventoryChanged(written) = &change.what else { return None };
        let rate_plan = written.rate_plan?;
        let price =
            written.values.edits.iter().find_map(|edit| self.suspect_in(rate_plan, edit))?;
        let hotel = self.app.reader().hotel_by_id(change.hotel?)?;
        let is_through = |operation: Operation| change.by.door == operation.code().0;
        // The author of an edit was asked first, but a program may give a night a first price of zero.
        if is_through(Operation::EditCalendar) && price.new.0 > 0
            || is_taking_back(change.by)
            || hotel.draft.property_type == Filters::TEST_HOTEL
            || !self.app.reader().has(Feature::CalendarHistory)
        {
            return None;
        }
        let import =
            if is_through(Operation::WriteAri) { None } else { Writes::job_of(&self.app, change) };
        let letter = |owner| SuspectPrice {
            owner,
            hotel: hotel.id,
            rate_plan,
            price,
            written_ms: change.at_ms,
            import,
            is_of_plan: is_through(Operation::CreateRatePlan)
                || is_through(Operation::UpdateRatePlan),
        };
        Some(
            self.owners(&hotel)
                .into_iter()
                .flatten()
                .map(letter)
                .map(Content::SuspectPrice)
                .collect(),
        )
    }

    fn suspect_in(&self, plan: RatePlanId, edit: &Edit) -> Option<PriceChange> {
        let reader = self.app.reader();
        let night = edit.from;
        let suspect =
            |old, new| Some(PriceChange { night, old, new }).filter(PriceChange::is_suspect);
        match (&edit.before, &edit.after) {
            (Setting::Price(old), Setting::Price(new)) => suspect(Some(*old), *new),
            (_, Setting::Price(new)) => {
                let plan = reader.rate_plan_by_id(plan)?.ix;
                suspect(PriceChange::first(reader, plan, night, *new).old, *new)
            }
            (Setting::Prices(before), Setting::Prices(after)) => after.iter().find_map(|new| {
                let of_night = || {
                    reader.rates(reader.rate_plan_by_id(plan)?.ix, night, night).pop()?.1.price()
                };
                let old = before.iter().find(|old| old.adults == new.adults);
                suspect(old.map(|old| old.price).or_else(of_night), new.price)
            }),
            _ => None,
        }
    }

    pub(super) fn about_suspect_price(&self, letter: &SuspectPrice) -> Option<Page> {
        let (to, words) = self.recipient(letter.owner)?;
        let reader = self.app.reader();
        let hotel = reader.hotel_by_id(letter.hotel)?;
        let plan = reader.rate_plan_by_id(letter.rate_plan)?;
        let PriceChange { night, old, new } = letter.price;
        let money = |amount| iso4217::text(amount, hotel.draft.currency);
        let rows = vec![
            row(words.t("Room type"), words.name(&reader.room_type(plan.room_type)?.draft.name)),
            row(words.t("Rate plan"), words.name(&plan.draft.name)),
            row(words.t("First night"), words.date(night.date())),
            row(words.t("Before"), old.map_or_else(|| words.t("No price").to_owned(), money)),
            row(words.t("After"), money(new)),
            row(
                words.t("Time of the change"),
                words.instant(Local::of(letter.written_ms, &hotel.zone)),
            ),
        ];
        let text = words.t("A new price is zero, or far from the one before. Other nights may have changed too. If that is a mistake, undo it before guests book.");
        Some(Page {
            to,
            words,
            subject: format!(
                "{}: {}",
                words.t("Please check your prices"),
                words.name(&hotel.draft.name)
            ),
            text: text.to_owned(),
            code: String::new(),
            sections: vec![Section { title: words.t("Details"), rows }],
            closing: closing(words, true),
            calendar: None,
        })
    }
}
