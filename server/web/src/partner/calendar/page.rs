//! The calendar's page: a month's table, which a script replaces with a grid of all nights, and the
//! form that changes a range.

use holdfast_api_types::calendar::edit::{Field, Nights};
use holdfast_api_types::principal::Role;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::limits::STAY_LIMIT_MAX;
use holdfast_marketplace::inventory::{Row, Stored};

use super::cell::Face;
use super::form::{DAYS, is_scripted};
use super::labels::{RowWords, label};
use super::sheet::{Sheet, month_of, months};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/calendar/calendar.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    sheet: &'a Sheet,
    months: &'a [Nights],
    month: Nights,
    /// The checksums of the month's rows.
    seen: String,
    table: Vec<(&'a Row, Vec<Face>)>,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::GetInventory).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let outer = ctx.clone();
    let render = async move {
        let sheet = &Sheet::of(&ctx, hotel);
        let months = &months(sheet.nights);
        let chosen = ctx.param("month");
        let month = months.iter().find(|month| Some(month_of(month.from)) == chosen);
        let month = month.or(months.first()).copied().unwrap_or(sheet.nights);
        // Before the table, so that a change in between shows as a conflict.
        let seen = seen(&ctx, sheet, month);
        // The script takes only the errors from a page that is shown again.
        let is_read = !ctx.refused_form().is_some_and(is_scripted);
        let table = if is_read { table(&ctx, sheet, month) } else { Vec::new() };
        ctx.render(&Page { ctx: &ctx, hotel: &sheet.hotel, sheet, months, month, seen, table })
    };
    outer.in_bulk(render).await
}

fn seen(ctx: &PageContext, sheet: &Sheet, month: Nights) -> String {
    let mark = |row: &Row| format!(" {}:{}", row.key(), row.mark(ctx.state.reader(), month));
    let marks: String = sheet.rows.iter().map(mark).collect();
    format!("{} {} {}{marks}", month.from.0, month.to.0, month.days.0)
}

fn table<'a>(ctx: &PageContext, sheet: &'a Sheet, month: Nights) -> Vec<(&'a Row, Vec<Face>)> {
    let mut table = Vec::new();
    let mut shut = Vec::new();
    for row in &sheet.rows {
        let stored = row.read(ctx.state.reader(), month);
        if let Row::Room(_) = row {
            let is_shut = |it: &Stored| matches!(it, Stored::Room(cell, _) if cell.closed());
            shut = stored.iter().filter(|it| is_shut(&it.1)).map(|it| it.0).collect();
        }
        let defaults = if let Row::Plan(_, plan) = row {
            plan.draft.rules.limits()
        } else {
            Default::default()
        };
        let face = |(night, stored)| match stored {
            Stored::Hotel { closed } => Face::of_hotel(ctx, closed),
            Stored::Room(cell, given) => Face::of_room(ctx, cell, given),
            Stored::Plan(word) => {
                let word = word.over(defaults);
                Face::of_plan(ctx, word, sheet.hotel.draft.currency, shut.contains(&night))
            }
        };
        table.push((row, stored.into_iter().map(face).collect()));
    }
    table
}

impl Page<'_> {
    fn may_write(&self) -> bool {
        self.ctx.role() == Some(Role::Partner) && !self.ctx.is_limited()
    }

    fn label(&self, name: &'static str) -> &'static str {
        label(self.ctx, name)
    }

    fn month_options(&self) -> Vec<(String, String)> {
        self.months.iter().map(|month| (month_of(month.from), self.ctx.month(month.from))).collect()
    }

    fn row_options(&self) -> Vec<(String, String)> {
        self.sheet.rows.iter().map(|row| (row.key(), row.full_name(self.ctx))).collect()
    }

    fn day_options(&self) -> Vec<(&'static str, &'static str)> {
        DAYS.into_iter().zip(1_i8..).map(|(day, number)| (day, self.ctx.weekday(number))).collect()
    }

    /// The pointer and the label of each stay limit.
    fn limits(&self) -> [(&'static str, &'static str); 4] {
        Field::LIMITS.map(|field| (field.pointer(), label(self.ctx, field.name())))
    }

    fn limit_options(&self) -> Vec<(String, String)> {
        let ctx = self.ctx;
        let words = [
            ("", ctx.t("No change")),
            ("-1", ctx.t("As in the rate plan")),
            ("0", ctx.t("No limit")),
        ];
        let words = words.map(|(value, label)| (value.to_owned(), label.to_owned()));
        let nights = (1..=STAY_LIMIT_MAX).map(|nights| (nights.to_string(), ctx.nights(nights)));
        words.into_iter().chain(nights).collect()
    }

    fn flag_options(&self) -> [(&'static str, &'static str); 3] {
        let ctx = self.ctx;
        [("", ctx.t("No change")), ("0", ctx.t("Allowed")), ("1", ctx.t("Not allowed"))]
    }

    fn has_restrictions(&self) -> bool {
        let mut restrictions = Field::ALL.into_iter().filter(|field| field.is_restriction());
        self.ctx.refused_form().is_some_and(|form| restrictions.any(|it| form.flag(it.pointer())))
    }

    /// The warning that is shown, or else the one that a refused form has consented to.
    fn warning(&self) -> &str {
        let errors = self.ctx.problem().map_or(&[][..], |problem| &problem.errors);
        let shown = errors.iter().find(|error| error.pointer == "anyway").map(|it| &*it.detail);
        let consented = self.ctx.refused_form().filter(|form| form.flag("anyway"));
        shown.or(consented.map(|form| form.text("warned"))).unwrap_or_default()
    }
}
