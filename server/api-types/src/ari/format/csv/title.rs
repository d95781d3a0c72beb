//! A title, a footer or the name of a sheet: which of its parts are used, and what becomes of the rest.
//!
//! **Invariant:** what may change the values of a table is used or asked about, and any other amount
//! or date gets a warning.

use holdfast_engine::money::Currency;

use super::doubt::Doubt;
use super::headings::key;
use super::label::Label;
use super::scope::{Party, Scope};
use super::table::SheetStart;
use super::{Column, Role, Table};
use crate::ari::Refusal;
use crate::ari::format::hotels::Index;
use crate::{message, typed};

#[derive(Debug)]
pub struct Title {
    /// Its start, by which the sender answers.
    pub text: String,
    pub number: u64,
    pub sheet: Option<SheetStart>,
    pub label: Label,
    pub answer: Option<Role>,
}

/// Where a title stands.
#[derive(Clone, Copy)]
pub enum Place<'a> {
    Above(&'a Table),
    Below(&'a Table),
    /// On a sheet without a table.
    Alone,
}

impl Title {
    /// The parts that count for the rows below it. Unknown words leave only its dates.
    pub fn scope(&self) -> Scope {
        let label = &self.label;
        let dates = || Scope { periods: label.scope.periods.clone(), ..Scope::default() };
        let mut scope = match self.answer {
            Some(Role::Ignored) if label.topics.contains(&Role::PRICE) && !self.is_exception() => {
                dates()
            }
            Some(Role::Ignored | Role::Skipped) => return Scope::default(),
            Some(_) => return label.scope.clone(),
            None if label.is_qualified() || label.has_amount => return Scope::default(),
            // A single room may be one room of a house.
            None if label.has_unknown_words
                || label.scope.party != Party::ANY && key(&self.text).contains("singleroom") =>
            {
                dates()
            }
            None => label.scope.clone(),
        };
        // "Rates from 1 May 2027" is not about one night.
        scope.periods.retain(|period| !period.is_one_night() || typed::is_date(&self.text));
        scope
    }

    /// That of the table, and not that of an amount or a name in the title.
    pub fn currency(&self) -> Option<Currency> {
        let label = &self.label;
        label.currency.filter(|_| label.is_understood() || label.topics.contains(&Role::PRICE))
    }

    pub fn is_name_of_sheet(&self) -> bool {
        self.sheet.as_ref().is_some_and(|sheet| sheet.number == self.number)
    }

    pub fn doubt(&self, place: Place<'_>, hotel: Option<&Index>) -> Option<Doubt> {
        if self.answer.is_some() {
            return None;
        }
        let doubt = match place {
            Place::Above(table) => {
                self.foreign_currency(table, hotel).or_else(|| self.doubt_above(table, hotel))
            }
            Place::Below(table) => {
                self.foreign_currency(table, hotel).or_else(|| self.doubt_below(table))
            }
            Place::Alone => self.doubt_alone(),
        };
        Some(doubt?.at(self.sheet.as_ref(), self.number))
    }

    fn foreign_currency(&self, table: &Table, hotel: Option<&Index>) -> Option<Doubt> {
        let own = hotel?.directory.currency;
        let stated = self.currency().or(self.label.currency.filter(|_| !self.label.has_amount))?;
        if stated == own
            || table.unit.is_none()
            || table.currency.is_some()
            || table.position(Column::Currency).is_some()
        {
            return None;
        }
        let detail = message!(
            "`{text}` names the currency {stated}, but the hotel's prices are in {own}.",
            text = self.text,
            stated = stated.code(),
            own = own.code()
        );
        let refusal = Refusal::new("currency.mismatch", "", detail);
        Some(Doubt { refusal, ..self.question(Doubt::IGNORE_OR_SKIP) })
    }

    fn doubt_above(&self, table: &Table, hotel: Option<&Index>) -> Option<Doubt> {
        let Label { scope, has_amount, .. } = &self.label;
        let is_other_price = self.label.has_unit || self.label.is_extra;
        let is_about_table =
            !has_amount || self.label.has_unit && self.label.topics.contains(&Role::PRICE);
        if is_other_price && is_about_table && table.unit.is_some() || self.is_exception() {
            return Some(self.question(Doubt::IGNORE_OR_SKIP));
        }
        let used = self.scope();
        let is_other_plan =
            |plan: &str| hotel.is_some_and(|it| it.has_among_other_rate_plans(plan));
        let may_narrow = |part: &str| match part {
            "rate_plan" => scope.rate_plan.as_deref().is_some_and(is_other_plan),
            "adults" => !scope.party.is_usual(),
            "days" => !self.label.is_stamp,
            _ => true,
        };
        let mut unused = scope.parts().filter(|part| used.parts().all(|it| it != *part));
        if unused.any(|part| !table.has_part(part) && may_narrow(part)) && !self.label.is_stamp {
            return Some(self.question(Doubt::ANY));
        }
        let has_other_dates =
            self.label.has_unknown_words && !scope.periods.is_empty() && table.has_part("date");
        self.warning_if(*has_amount || has_other_dates)
    }

    fn doubt_below(&self, table: &Table) -> Option<Doubt> {
        let label = &self.label;
        let is_about_table =
            !label.has_amount && !label.is_extra || label.topics.contains(&Role::PRICE);
        let narrows = label.scope.has_days() && !table.has_part("days") && !label.is_stamp
            || !label.scope.party.is_usual() && !table.has_part("adults") && label.is_understood();
        if is_about_table && (narrows || label.has_unit && table.unit.is_some())
            || self.is_exception()
        {
            return Some(self.question(Doubt::IGNORE));
        }
        self.warning_if(
            label.has_amount
                || label.has_unit
                || label.lacks_year
                || label.scope.has_days()
                || !label.scope.periods.is_empty(),
        )
    }

    fn doubt_alone(&self) -> Option<Doubt> {
        let label = &self.label;
        if let Some(sheet) = self.sheet.as_ref().filter(|_| !self.is_name_of_sheet())
            && label.has_amount
            && (!label.scope.is_empty() || label.lacks_year)
            && !label.is_stamp
        {
            return Some(sheet.question());
        }
        self.warning_if(
            label.has_amount
                || label.has_unit
                || label.currency.is_some()
                || label.scope.has_days()
                || !label.scope.periods.is_empty(),
        )
    }

    /// As in "Fri-Sat +500", "Garden Villa 2400" or "Closed 10 - 15 June".
    fn is_exception(&self) -> bool {
        let label = &self.label;
        let has_nights = label.scope.has_days()
            || label.scope.periods.iter().any(|it| !it.is_one_night())
            || label.lacks_year;
        let is_row = !label.scope.is_empty() && !label.has_unknown_words && !label.is_qualified();
        (has_nights || is_row)
            && (label.has_amount || label.is_negated)
            && !label.is_stamp
            && !self.is_name_of_sheet()
    }

    pub fn question(&self, answers: &'static [&'static str]) -> Doubt {
        let detail = message!(
            "`{text}` may change what the values near it mean. Choose what to do with it, or remove it.",
            text = self.text
        );
        Doubt::question(&self.text, answers, detail)
    }

    fn warning_if(&self, has_facts: bool) -> Option<Doubt> {
        (has_facts && !self.label.is_stamp && !self.is_name_of_sheet())
            .then(|| Doubt::unused(&self.text))
    }
}
