//! A hotel's dashboard: occupancy, ADR, RevPAR, pace, lead time and earnings, as tables. A script
//! draws charts from them.
//!
//! **Invariant:** every ratio is made from sums, by the definitions in docs/guides/reports.md.

use holdfast_api::doors::reports;
use holdfast_contract::report::{adr, revpar, sellable};
use holdfast_engine::Night;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::Amount;
use holdfast_engine::report::{Figures, Report, Sales};
use holdfast_http::query::date;

use super::figures::{LEAD_DAYS, Month, Sums, month_of};
use super::stays::{channel, room_name};
use super::table::{Cell, Row, Table};
use crate::limits::REPORT_PAGE_NIGHTS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/reports.html")]
struct Page<'a> {
    v: &'a Visit,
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

pub async fn page(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/hotels/{id}/reports/summary").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let (reader, today) = (v.state.reader().clone(), hotel.zone.night_at(v.state.now_ms()));
    let (first, last) = month_of(today);
    let this_month = (first.max(reader.first_reported()), last);
    let (v, (from, to)) = match nights(&v, this_month.0) {
        Ok(nights) => (v, nights),
        Err(problem) => (v.with_problem(problem), this_month),
    };
    let report = Report { reader, hotel: hotel.clone(), from, to };
    let sums = reports::read(&v.state, report, move |report| Sums::of(report, today)).await?;
    v.render(&Page { v: &v, hotel: &hotel, from, to, sums })
}

/// The nights of the query; without `to`, up to the end of the month.
fn nights(v: &Visit, usual: Night) -> Result<(Night, Night), Problem> {
    let from = v.param("from").map_or(Ok(usual), |text| date("?from", &text))?;
    let to = v.param("to").map_or(Ok(month_of(from).1), |text| date("?to", &text))?;
    let first = v.state.reader().first_reported();
    if from < first {
        return Err(v.own_fault("from", v.t("Reports reach back to {0}.").with(v.date(first))));
    }
    if !(from..from.plus(REPORT_PAGE_NIGHTS_MAX)).contains(&to) {
        let detail = v.t("Choose a period of 1 to {0} nights.");
        return Err(v.own_fault("to", detail.with(REPORT_PAGE_NIGHTS_MAX)));
    }
    Ok((from, to))
}

impl Page<'_> {
    fn period(&self) -> String {
        if month_of(self.from) == (self.from, self.to) {
            self.v.month(self.from)
        } else {
            self.v.stay(self.from, self.to)
        }
    }

    fn is_shown(&self, month: &Month) -> bool {
        month.nights == (self.from, self.to)
    }

    fn month_tile(&self, month: &Month) -> Tile {
        let v = self.v;
        let name = match month.ahead {
            ..0 => v.t("Last month"),
            0 => v.t("This month"),
            1 => v.t("Next month"),
            2.. => v.t("In two months"),
        };
        Tile { name, figure: occupancy(month.figures).text, note: v.month(month.nights.0) }
    }

    fn tiles(&self) -> [Tile; 6] {
        let (v, Sums { total, arrivals, .. }) = (self.v, &self.sums);
        let tile = |name, figure: Cell, note: &str| Tile {
            name,
            figure: figure.text,
            note: note.to_owned(),
        };
        let sold = v.t("{0} of {1} room nights sold").with(total.sales.sold).with(total.rooms);
        let cancelled = v.t("{0} of {1} bookings").with(arrivals.cancelled).with(arrivals.bookings);
        let lead = Cell::mean(arrivals.lead_days, arrivals.bookings - arrivals.cancelled);
        [
            tile(v.t("Occupancy"), occupancy(*total), &sold),
            tile(
                v.t("Room revenue"),
                self.revenue(total.sales),
                v.t("Without service charge and taxes"),
            ),
            tile("ADR", self.adr(total.sales), v.t("Average price of a sold room")),
            tile("RevPAR", self.revpar(*total), v.t("Revenue per available room")),
            tile(v.t("Lead time"), lead, v.t("Average days from booking to check-in")),
            tile(
                v.t("Cancellation rate"),
                Cell::percent(arrivals.cancelled, arrivals.bookings),
                &cancelled,
            ),
        ]
    }

    fn pickup(&self) -> String {
        let (v, pace) = (self.v, &self.sums.pace);
        let earlier = pace.iter().map(|(_, [earlier, _])| earlier.sold).sum();
        let now = pace.iter().map(|(_, [_, now])| now.sold).sum();
        v.t("Room nights booked: {0} now, {1} a week ago ({2}).")
            .with(now)
            .with(earlier)
            .with(Cell::difference(now, earlier).text)
    }

    fn by_night(&self) -> Table {
        let v = self.v;
        let rows = self.sums.nights.iter().map(|(night, it)| self.night(*night, self.cells(*it)));
        let (caption, corner) = (v.t("Night by night"), v.t("Night of"));
        Table { id: "nights", caption, corner, columns: self.columns(), rows: rows.collect() }
    }

    fn by_room_type(&self) -> Table {
        let v = self.v;
        let rows = self
            .sums
            .room_types
            .iter()
            .map(|(ix, it)| Row::new(room_name(v, *ix), self.cells(*it)));
        let (caption, corner) = (v.t("By room type"), v.t("Room type"));
        Table { id: "room-types", caption, corner, columns: self.columns(), rows: rows.collect() }
    }

    fn by_channel(&self) -> Table {
        let v = self.v;
        let rows = self.sums.channels.iter().map(|(name, it)| {
            Row::new(channel(v, name), vec![Cell::count(it.sold), self.adr(*it), self.revenue(*it)])
        });
        let columns = vec![("sold", v.t("Sold")), ("adr", "ADR"), ("revenue", v.t("Room revenue"))];
        let (caption, corner) = (v.t("By channel"), v.t("Channel"));
        Table { id: "channels", caption, corner, columns, rows: rows.collect() }
    }

    fn earnings(&self) -> Table {
        let (v, it) = (self.v, &self.sums.earnings);
        let lines = [
            (v.t("Room revenue"), it.room_revenue),
            (v.t("Service charge and taxes"), it.service_and_taxes),
            (v.t("Retained nights"), it.retained_nights),
            (v.t("Cancellation fees"), it.cancellation_fees),
            (v.t("No-show fees"), it.no_show_fees),
            (v.t("Less goodwill"), it.account.goodwill),
            (v.t("Less write-offs"), it.account.written_off),
            (v.t("Earned"), it.account.earned()),
        ];
        self.amounts("earnings", v.t("Earnings"), &lines)
    }

    fn accounts(&self) -> Table {
        let (v, it) = (self.v, &self.sums.earnings);
        let lines = [
            (v.t("Received"), it.account.received),
            (v.t("Refunded"), it.account.refunded),
            (v.t("Taken back by the bank"), it.account.charged_back),
            (v.t("Owed to guests"), it.account.owed_to_guest),
            (v.t("Owed by guests"), it.account.owed_by_guest),
        ];
        self.amounts("accounts", v.t("Where the money is"), &lines)
    }

    fn amounts(&self, id: &'static str, caption: &'static str, lines: &[(&str, Amount)]) -> Table {
        let rows = lines.iter().map(|(name, it)| Row::new(*name, vec![self.money(Some(*it))]));
        let (corner, columns) = (self.v.t("Item"), vec![("amount", self.v.t("Amount"))]);
        Table { id, caption, corner, columns, rows: rows.collect() }
    }

    fn waived(&self) -> String {
        let waived = self.money(Some(self.sums.earnings.waived_fees));
        self.v.t("Fees of {0} were waived, and are in neither table.").with(waived.text)
    }

    fn pace(&self) -> Table {
        let (v, last_year) = (self.v, self.sums.last_year.as_ref());
        let mut columns =
            vec![("now", v.t("Now")), ("week", v.t("A week ago")), ("pickup", v.t("Pickup"))];
        columns.extend(last_year.map(|_| ("year", v.t("A year ago"))));
        let rows = self.sums.pace.iter().enumerate().map(|(at, (night, [earlier, now]))| {
            let pickup = Cell::difference(now.sold, earlier.sold);
            let mut cells = vec![Cell::count(now.sold), Cell::count(earlier.sold), pickup];
            cells.extend(last_year.and_then(|year| year.get(at)).map(|it| Cell::count(it.sold)));
            self.night(*night, cells)
        });
        let caption = v.t("Rooms booked for each night");
        Table { id: "pace", caption, corner: v.t("Night of"), columns, rows: rows.collect() }
    }

    fn lead(&self) -> Table {
        let v = self.v;
        let rows = LEAD_DAYS.iter().zip(self.sums.lead).map(|(first, count)| {
            let label = match LEAD_DAYS.iter().find(|next| *next > first).map(|next| next - 1) {
                Some(last) if last == *first => first.to_string(),
                Some(last) => format!("{first}–{last}"),
                None => format!("{first}+"),
            };
            Row::new(label, vec![Cell::count(count)])
        });
        Table {
            id: "lead",
            caption: v.t("Bookings by lead time"),
            corner: v.t("Days ahead"),
            columns: vec![("bookings", v.t("Bookings"))],
            rows: rows.collect(),
        }
    }

    fn night(&self, night: Night, cells: Vec<Cell>) -> Row {
        let label = self.v.day(night);
        let tick = label.split_once(' ').map(|(_, date)| date.to_owned()).unwrap_or_default();
        Row { label, tick, cells }
    }

    fn columns(&self) -> Vec<(&'static str, &'static str)> {
        let v = self.v;
        vec![
            ("occupancy", v.t("Occupancy")),
            ("sellable", v.t("Of rooms on sale")),
            ("sold", v.t("Sold")),
            ("rooms", v.t("All rooms")),
            ("adr", "ADR"),
            ("revpar", "RevPAR"),
            ("revenue", v.t("Room revenue")),
        ]
    }

    /// In the order of [`Self::columns`].
    fn cells(&self, it: Figures) -> Vec<Cell> {
        let (sold, rooms) = (Cell::count(it.sales.sold), Cell::count(it.rooms));
        vec![
            occupancy(it),
            Cell::percent(it.sales.sold, sellable(it)),
            sold,
            rooms,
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
        Cell::money(self.v, amount, self.hotel.draft.currency)
    }
}

fn occupancy(figures: Figures) -> Cell {
    Cell::percent(figures.sales.sold, figures.rooms)
}
