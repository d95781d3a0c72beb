//! A hotel's dashboard: occupancy, ADR, RevPAR, pace, lead time and earnings, as tables. A script
//! draws charts from them.
//!
//! **Invariant:** every ratio is made from sums, by the definitions in docs/guides/reports.md.

use holdfast_api_types::limits::PACE_DAYS_DEFAULT;
use holdfast_api_types::report::{adr, revpar, sellable};
use holdfast_engine::Night;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::Amount;
use holdfast_engine::report::{Figures, Sales};
use holdfast_marketplace::reports::Reports;
use holdfast_marketplace::reports::dashboard::{LEAD_DAYS, Month, Sums, month_of};

use super::file_format;
use super::stays::{channel, room_name};
use super::table::{Cell, Row, Table};
use crate::limits::REPORT_PAGE_NIGHTS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/reports.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    from: Night,
    to: Night,
    sums: Sums,
}

/// A figure with its name and a line about it.
struct Tile {
    name: &'static str,
    figure: String,
    note: String,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::GetSummaryReport).await?;
    let reports = Reports::of_hotel(&ctx.state, &caller, id)?;
    let hotel = reports.hotel.clone();
    let today = hotel.zone.night_at(ctx.state.now_ms());
    let (first, last) = month_of(today);
    let this_month = (first.max(ctx.state.reader().first_reported()), last);
    let (ctx, (from, to)) = match nights(&ctx, this_month.0) {
        Ok(nights) => (ctx, nights),
        Err(problem) => (ctx.with_problem(problem), this_month),
    };
    if let Some(format) = file_format(&ctx).filter(|_| ctx.problem().is_none()) {
        let state = ctx.state.clone();
        let until = hotel.zone.instant(today.minus(PACE_DAYS_DEFAULT).plus(1), 0);
        let sheet = move || match ctx.param("report").as_deref() {
            Some("pace") => reports.pace_sheet(from, to, until),
            Some("summary") => reports.summary_sheet(from, to),
            _ => reports.daily_sheet(from, to, ctx.language),
        };
        return state.download(&caller, format, sheet).await;
    }
    let sums = ctx.in_bulk(async move { Ok(reports.dashboard(from, to, today)?) }).await?;
    ctx.render(&Page { ctx: &ctx, hotel: &hotel, from, to, sums })
}

/// The nights of the query; without `to`, up to the end of the month.
fn nights(ctx: &PageContext, usual: Night) -> Result<(Night, Night), Problem> {
    let from = ctx.date_param("from")?.unwrap_or(usual);
    let to = ctx.date_param("to")?.unwrap_or(month_of(from).1);
    let first = ctx.state.reader().first_reported();
    if from < first {
        return Err(
            ctx.own_fault("from", ctx.t("Reports reach back to {0}.").with(ctx.date(first)))
        );
    }
    if !(from..from.plus(REPORT_PAGE_NIGHTS_MAX)).contains(&to) {
        let detail = ctx.t("Choose a period of 1 to {0} nights.");
        return Err(ctx.own_fault("to", detail.with(REPORT_PAGE_NIGHTS_MAX)));
    }
    Ok((from, to))
}

impl Page<'_> {
    fn period(&self) -> String {
        if month_of(self.from) == (self.from, self.to) {
            self.ctx.month(self.from)
        } else {
            self.ctx.stay(self.from, self.to)
        }
    }

    fn is_shown(&self, month: &Month) -> bool {
        month.nights == (self.from, self.to)
    }

    fn month_tile(&self, month: &Month) -> Tile {
        let ctx = self.ctx;
        let name = match month.ahead {
            ..0 => ctx.t("Last month"),
            0 => ctx.t("This month"),
            1 => ctx.t("Next month"),
            2.. => ctx.t("In two months"),
        };
        Tile { name, figure: occupancy(month.figures).text, note: ctx.month(month.nights.0) }
    }

    fn tiles(&self) -> [Tile; 6] {
        let ctx = self.ctx;
        let Sums { total, arrivals, .. } = &self.sums;
        let tile = |name, figure: Cell, note: &str| Tile {
            name,
            figure: figure.text,
            note: note.to_owned(),
        };
        let sold = ctx.t("{0} of {1} room nights sold").with(total.sales.sold).with(total.rooms);
        let cancelled =
            ctx.t("{0} of {1} bookings").with(arrivals.cancelled).with(arrivals.bookings);
        let lead = Cell::mean(arrivals.lead_days, arrivals.bookings - arrivals.cancelled);
        [
            tile(ctx.t("Occupancy"), occupancy(*total), &sold),
            tile(
                ctx.t("Room revenue"),
                self.revenue(total.sales),
                ctx.t("Without service charge and taxes"),
            ),
            tile("ADR", self.adr(total.sales), ctx.t("Average price of a sold room")),
            tile("RevPAR", self.revpar(*total), ctx.t("Revenue per available room")),
            tile(ctx.t("Lead time"), lead, ctx.t("Average days from booking to check-in")),
            tile(
                ctx.t("Cancellation rate"),
                Cell::percent(arrivals.cancelled, arrivals.bookings),
                &cancelled,
            ),
        ]
    }

    fn pickup(&self) -> String {
        let ctx = self.ctx;
        let pace = &self.sums.pace;
        let earlier = pace.iter().map(|(_, [earlier, _])| earlier.sold).sum();
        let now = pace.iter().map(|(_, [_, now])| now.sold).sum();
        ctx.t("Room nights booked: {0} now, {1} a week ago ({2}).")
            .with(now)
            .with(earlier)
            .with(Cell::difference(now, earlier).text)
    }

    fn by_night(&self) -> Table {
        let rows = self.sums.nights.iter().map(|(night, it)| self.night(*night, self.cells(*it)));
        let caption = self.ctx.t("Night by night");
        Table::new("nights", caption, self.ctx.t("Night of"), self.columns(), rows)
    }

    fn by_room_type(&self) -> Table {
        let ctx = self.ctx;
        let rows = self.sums.room_types.iter();
        let rows = rows.map(|(ix, it)| Row::new(room_name(ctx, *ix), self.cells(*it)));
        Table::new("room-types", ctx.t("By room type"), ctx.t("Room type"), self.columns(), rows)
    }

    fn by_channel(&self) -> Table {
        let ctx = self.ctx;
        let rows = self.sums.channels.iter().map(|(name, it)| {
            Row::new(
                channel(ctx, name),
                vec![Cell::count(it.sold), self.adr(*it), self.revenue(*it)],
            )
        });
        let columns =
            vec![("sold", ctx.t("Sold")), ("adr", "ADR"), ("revenue", ctx.t("Room revenue"))];
        Table::new("channels", ctx.t("By channel"), ctx.t("Channel"), columns, rows)
    }

    fn earnings(&self) -> Table {
        let ctx = self.ctx;
        let it = &self.sums.earnings;
        let lines = [
            (ctx.t("Room revenue"), it.room_revenue),
            (ctx.t("Service charge and taxes"), it.service_and_taxes),
            (ctx.t("Retained nights"), it.retained_nights),
            (ctx.t("Cancellation fees"), it.cancellation_fees),
            (ctx.t("No-show fees"), it.no_show_fees),
            (ctx.t("Less goodwill"), it.account.goodwill),
            (ctx.t("Less write-offs"), it.account.written_off),
            (ctx.t("Earned"), it.account.earned()),
        ];
        self.amounts("earnings", ctx.t("Earnings"), &lines)
    }

    fn accounts(&self) -> Table {
        let ctx = self.ctx;
        let it = &self.sums.earnings;
        let lines = [
            (ctx.t("Received"), it.account.received),
            (ctx.t("Refunded"), it.account.refunded),
            (ctx.t("Taken back by the bank"), it.account.charged_back),
            (ctx.t("Owed to guests"), it.account.owed_to_guest),
            (ctx.t("Owed by guests"), it.account.owed_by_guest),
        ];
        self.amounts("accounts", ctx.t("Where the money is"), &lines)
    }

    fn amounts(&self, id: &'static str, caption: &'static str, lines: &[(&str, Amount)]) -> Table {
        let rows = lines.iter().map(|(name, it)| Row::new(*name, vec![self.money(Some(*it))]));
        Table::new(id, caption, self.ctx.t("Item"), vec![("amount", self.ctx.t("Amount"))], rows)
    }

    fn waived(&self) -> String {
        let waived = self.money(Some(self.sums.earnings.waived_fees));
        self.ctx.t("Fees of {0} were waived, and are in neither table.").with(waived.text)
    }

    fn pace(&self) -> Table {
        let ctx = self.ctx;
        let last_year = self.sums.last_year.as_ref();
        let mut columns =
            vec![("now", ctx.t("Now")), ("week", ctx.t("A week ago")), ("pickup", ctx.t("Pickup"))];
        columns.extend(last_year.map(|_| ("year", ctx.t("A year ago"))));
        let rows = self.sums.pace.iter().enumerate().map(|(at, (night, [earlier, now]))| {
            let pickup = Cell::difference(now.sold, earlier.sold);
            let mut cells = vec![Cell::count(now.sold), Cell::count(earlier.sold), pickup];
            cells.extend(last_year.and_then(|year| year.get(at)).map(|it| Cell::count(it.sold)));
            self.night(*night, cells)
        });
        Table::new("pace", ctx.t("Rooms booked for each night"), ctx.t("Night of"), columns, rows)
    }

    fn lead(&self) -> Table {
        let ctx = self.ctx;
        let rows = LEAD_DAYS.iter().zip(self.sums.lead).map(|(first, count)| {
            let label = match LEAD_DAYS.iter().find(|next| *next > first).map(|next| next - 1) {
                Some(last) if last == *first => first.to_string(),
                Some(last) => format!("{first}–{last}"),
                None => format!("{first}+"),
            };
            Row::new(label, vec![Cell::count(count)])
        });
        let columns = vec![("bookings", ctx.t("Bookings"))];
        Table::new("lead", ctx.t("Bookings by lead time"), ctx.t("Days ahead"), columns, rows)
    }

    fn night(&self, night: Night, cells: Vec<Cell>) -> Row {
        let label = self.ctx.day(night);
        let tick = label.split_once(' ').map(|(_, date)| date.to_owned()).unwrap_or_default();
        Row { label, tick, cells }
    }

    fn columns(&self) -> Vec<(&'static str, &'static str)> {
        let ctx = self.ctx;
        vec![
            ("occupancy", ctx.t("Occupancy")),
            ("sellable", ctx.t("Of rooms on sale")),
            ("sold", ctx.t("Sold")),
            ("rooms", ctx.t("All rooms")),
            ("adr", "ADR"),
            ("revpar", "RevPAR"),
            ("revenue", ctx.t("Room revenue")),
        ]
    }

    /// In the order of [`Self::columns`].
    fn cells(&self, it: Figures) -> Vec<Cell> {
        vec![
            occupancy(it),
            Cell::percent(it.sales.sold, sellable(it)),
            Cell::count(it.sales.sold),
            Cell::count(it.rooms),
            self.adr(it.sales),
            self.revpar(it),
            self.revenue(it.sales),
        ]
    }

    fn revenue(&self, sales: Sales) -> Cell {
        self.money(Some(sales.revenue))
    }

    fn adr(&self, sales: Sales) -> Cell {
        self.money(adr(sales))
    }

    fn revpar(&self, figures: Figures) -> Cell {
        self.money(revpar(figures))
    }

    fn money(&self, amount: Option<Amount>) -> Cell {
        Cell::money(self.ctx, amount, self.hotel.draft.currency)
    }
}

fn occupancy(figures: Figures) -> Cell {
    Cell::percent(figures.sales.sold, figures.rooms)
}
