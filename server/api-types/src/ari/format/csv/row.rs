//! Reads a row as a line. An empty cell changes nothing, like a field that JSON leaves out.

use std::ops::Range;
use std::sync::Arc;

use holdfast_engine::ari::LineRefusal;
use holdfast_engine::money::{Currency, iso4217};

use super::grid::Kind;
use super::values::{self, date_range, is_none, is_placeholder};
use super::{Across, Column, DEFAULT, Reading, Role, Table};
use crate::ari::format::hotels::{Index, is_id};
use crate::ari::{Line, OccupancyPrice, PriceUnit, Refusal};
use crate::typed::{self, DecimalMark};

/// The cells of one record below a header.
#[derive(Clone, Copy)]
pub struct Row<'a> {
    pub table: &'a Table,
    pub number: u64,
    pub text: &'a str,
    pub spans: &'a [Range<usize>],
    /// What its cells hold, in a grid that says so.
    pub kind: Option<Kind>,
    /// Why none of its cells can be read.
    pub fault: Option<&'a Refusal>,
}

impl<'a> Row<'a> {
    /// Empty beyond the end of a short row.
    pub fn cell(&self, at: usize) -> &'a str {
        self.spans.get(at).map_or("", |span| &self.text[span.clone()])
    }

    pub fn field(&self, column: Column) -> &'a str {
        self.table.position(column).map_or("", |at| self.cell(at))
    }

    /// The positions of the cells that are not empty.
    pub fn filled(&self) -> impl Iterator<Item = usize> {
        (0..self.spans.len()).filter(|at| !self.spans[*at].is_empty())
    }

    /// Fills an empty line. In a grid, `cell` is the position of its value.
    pub fn read(
        &self,
        cell: Option<usize>,
        reading: &mut Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        self.read_place(cell, reading, line)?;
        if let Some(currency) = self.stated_currency(reading)? {
            let text = self.field(Column::Currency);
            let code = currency.code();
            line.currency = Some(if text == code { text.into() } else { code.to_owned().into() });
        }
        for &at in self.table.fields.iter().filter(|at| self.table.roles[**at].is_value()) {
            self.read_value(at, self.table.roles[at], reading, line)?;
        }
        if let Some(at) = cell {
            let role = self.role_of_cell(at, reading).map_err(|it| it.in_column(at + 1))?;
            self.read_value(at, role, reading, line)?;
        }
        self.check_stands_alone(reading, line)?;
        self.identify(reading, line)
    }

    /// Reads where a row writes, and how.
    pub fn read_place(
        &self,
        cell: Option<usize>,
        reading: &Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        let table = self.table;
        if let Some(fault) = self.fault {
            return Err(fault.clone());
        }
        for &at in table.fields.iter().filter(|at| !table.roles[**at].is_value()) {
            // In a column of plans, some rows of a grid have a kind instead.
            if self.kind.is_none_or(|kind| kind.at != at) {
                let role = table.roles[at];
                let is_ticked = matches!(role, Role::Weekday(_)) && self.is_tick(at);
                let text = if is_ticked { "yes" } else { self.cell(at) };
                set_place(line, role, text, reading).map_err(|it| located(it, role, at))?;
            }
        }
        match &table.sheet {
            Some(it) if table.is_sheet_room_type => line.room_type = Some(it.name.as_str().into()),
            Some(it) if table.is_sheet_rate_plan => line.rate_plan = Some(it.name.as_str().into()),
            _ => {}
        }
        let (Some(at), Some(across)) = (cell, table.across) else { return Ok(()) };
        let heading = table.headings[at].as_str();
        match across {
            Across::Dates => set_place(line, Role::Date, heading, reading)
                .map_err(|it| located(it, Role::Date, at))?,
            Across::RoomTypes => line.room_type = Some(heading.into()),
            Across::Weekdays => {
                let mut days = typed::weekdays(heading).unwrap_or_default();
                days.retain(|day| line.days.as_ref().is_none_or(|only| only.contains(day)));
                line.days = Some(days);
            }
        }
        Ok(())
    }

    /// A cross below a weekday is a tick, unless the row says yes in another way.
    fn is_tick(&self, at: usize) -> bool {
        let says_yes = |at: &usize| {
            matches!(self.table.roles[*at], Role::Weekday(_))
                && typed::flag(self.cell(*at)) == Some(true)
        };
        self.cell(at).eq_ignore_ascii_case("x") && !self.table.fields.iter().any(says_yes)
    }

    /// Replaces the names and codes of a line with ids.
    pub fn identify(&self, reading: &mut Reading, line: &mut Line<'a>) -> Result<(), Refusal> {
        let has_plan = match line.rate_plan.as_deref() {
            Some(plan) => is_id(plan),
            None => line.rate_plan_name.is_none() && !line.needs_rate_plan(),
        };
        let has_room_type = line.room_type.as_deref().is_some_and(is_id);
        if has_room_type && has_plan && line.hotel.as_deref().is_none_or(is_id) {
            return Ok(());
        }
        self.hotel(reading).map_or(Ok(()), |hotel| hotel.identify(line))
    }

    pub fn hotel(&self, reading: &mut Reading) -> Option<Arc<Index>> {
        let hotel = Some(self.field(Column::Hotel)).filter(|it| !it.is_empty());
        let hotel = hotel.unwrap_or_else(|| self.field(Column::HotelName));
        reading.context.hotels.find(hotel, self.field(Column::RoomType))
    }

    /// The currency of its prices.
    pub fn currency(&self, reading: &mut Reading) -> Result<Currency, Refusal> {
        let stated = self.stated_currency(reading)?.or(reading.options.currency);
        let found = stated.or_else(|| Some(self.hotel(reading)?.directory.currency));
        let is_known = !reading.context.hotels.is_empty();
        found.ok_or_else(
            || if is_known { LineRefusal::UnknownRoomType.into() } else { no_currency() },
        )
    }

    /// The currency in its own cell, in a heading, or in a title.
    fn stated_currency(&self, reading: &Reading) -> Result<Option<Currency>, Refusal> {
        let headed = self.kind.and_then(|kind| kind.currency).or(self.table.currency);
        let text = self.field(Column::Currency);
        if text.is_empty() || is_placeholder(text) {
            return Ok(headed.or(reading.caption.currency));
        }
        let own = typed::currency(text).filter(|own| headed.is_none_or(|it| it == *own));
        own.map(Some).ok_or_else(|| {
            let detail = "Name the hotel's currency by its ISO 4217 code, such as THB.";
            Refusal::new("currency.mismatch", "/currency", detail)
        })
    }

    fn read_value(
        &self,
        at: usize,
        role: Role,
        reading: &mut Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        let text = self.cell(at);
        match role {
            _ if is_blank(role, text) => Ok(()),
            Role::Field(column) => self.set_value(line, column, text, reading),
            Role::Open if self.table.status != Some(at) || values::is_closed(text).is_some() => {
                values::closed(text, false).map(|closed| line.closed = Some(closed))
            }
            _ => Err(role.question(&self.table.label(at))),
        }
        .map_err(|refusal| located(of_failed_formula(text, refusal), role, at))?;
        // Only a column that was chosen to mean `available` goes without a version of its own.
        if role == Role::Field(Column::Available)
            && self.table.position(Column::AsOfVersion).is_none()
            && self.table.headings[at] != Column::Available.name()
        {
            line.as_of_version = reading.context.version.clone().map(Into::into);
        }
        Ok(())
    }

    fn set_value(
        &self,
        line: &mut Line<'a>,
        column: Column,
        text: &'a str,
        reading: &mut Reading,
    ) -> Result<(), Refusal> {
        if let Some(rule) = column.rule().filter(|_| text.eq_ignore_ascii_case(DEFAULT)) {
            line.clear.get_or_insert_default().push(rule);
            return Ok(());
        }
        let mark = reading.options.decimal;
        let whole = || values::whole(text, mark).map(Some);
        let nullable = || if is_none(text) { Ok(None) } else { whole() };
        let stay_limit = || nullable().map(|nights| nights.or(Some(0)));
        match column {
            Column::Allotment => line.allotment = whole()?,
            Column::AllotmentDelta => line.allotment_delta = whole()?,
            Column::Available => line.available = whole()?,
            Column::Overbook => line.overbook = whole()?,
            Column::OutOfOrder => line.out_of_order = whole()?,
            Column::Price | Column::PriceMinor => {
                line.price = Some(self.price(column, text, reading, line)?);
            }
            Column::Closed => line.closed = Some(values::closed(text, true)?),
            Column::ClosedToArrival => line.closed_to_arrival = Some(values::closed(text, true)?),
            Column::ClosedToDeparture => {
                line.closed_to_departure = Some(values::closed(text, true)?);
            }
            Column::MinStayArrival => line.min_stay_arrival = stay_limit()?,
            Column::MaxStayArrival => line.max_stay_arrival = stay_limit()?,
            Column::MinStayThrough => line.min_stay_through = stay_limit()?,
            Column::MaxStayThrough => line.max_stay_through = stay_limit()?,
            Column::MinAdvance => line.min_advance = Some(nullable()?),
            Column::MaxAdvance => line.max_advance = Some(nullable()?),
            Column::ReleaseDays => line.release_days = Some(nullable()?),
            Column::ReleaseTime => line.release_time = Some(values::time(text)),
            Column::OccupancyPrices | Column::OccupancyPricesMinor => {
                let mut prices = Vec::new();
                for pair in text.split('|').filter(|_| !is_none(text)) {
                    let (adults, price) = occupancy_pair(pair)?;
                    let price = self.price(column, price, reading, line)?;
                    prices.push(OccupancyPrice { adults, price });
                }
                line.occupancy_prices = Some(prices);
            }
            Column::Clear => line.clear.get_or_insert_default().append(&mut values::words(text)?),
            _ => {}
        }
        Ok(())
    }

    /// In minor units. The line gets the currency, so that it is checked against the hotel's.
    fn price(
        &self,
        column: Column,
        text: &str,
        reading: &mut Reading,
        line: &mut Line<'a>,
    ) -> Result<i64, Refusal> {
        if column.unit() == Some(PriceUnit::Minor) {
            return values::minor(text, reading.options.decimal);
        }
        let stated = line.currency.as_deref().and_then(|code| code.as_bytes().try_into().ok());
        let currency = stated.map_or_else(|| self.currency(reading), |code| Ok(Currency(code)))?;
        if stated.is_none() && reading.options.currency.is_none() {
            line.currency = Some(currency.code().to_owned().into());
        }
        let decimals = iso4217::exponent(currency);
        if decimals == Some(2)
            && reading.options.decimal != Some(DecimalMark::Comma)
            && let Some(minor) = values::plain_hundredths(text)
        {
            return Ok(minor);
        }
        let implied = || DecimalMark::implied(self.table.separator, text, decimals?);
        typed::money(text, currency, reading.options.decimal.or_else(implied))
    }
}

/// A dash for rooms may also be the zero of an accounting format.
pub(super) fn is_blank(role: Role, text: &str) -> bool {
    let is_rooms = matches!(role, Role::Field(Column::Allotment | Column::Available));
    text.is_empty() || !is_rooms && is_placeholder(text)
}

fn set_place<'a>(
    line: &mut Line<'a>,
    role: Role,
    text: &'a str,
    reading: &Reading,
) -> Result<(), Refusal> {
    let order = reading.options.dates;
    match role {
        _ if text.is_empty() && role.is_date() => {
            return Err(Refusal::new("field.missing", "", "is missing"));
        }
        _ if text.is_empty() => {}
        Role::Field(Column::Seq) => {
            line.seq = Some(values::whole(text, reading.options.decimal)?.max(0).cast_unsigned());
        }
        Role::Field(Column::HotelName) => line.hotel_name = Some(text.into()),
        Role::Field(Column::RoomTypeName) => line.room_type_name = Some(text.into()),
        Role::Field(Column::RatePlanName) => line.rate_plan_name = Some(text.into()),
        Role::Field(Column::Hotel) => line.hotel = Some(text.into()),
        Role::Field(Column::RoomType) => line.room_type = Some(text.into()),
        Role::Field(Column::RatePlan) => line.rate_plan = Some(text.into()),
        Role::Field(Column::From) => line.from = values::date(text, order)?,
        Role::Field(Column::To) => line.to = values::date(text, order)?,
        Role::Date => {
            let [from, to] = date_range(text);
            line.from = values::date(from, order)?;
            line.to = values::date(to, order)?;
        }
        Role::Field(Column::Days) => {
            // The words of JSON explain what is wrong.
            let days = typed::weekdays(text).map_or_else(|| values::words(text), Ok)?;
            line.days.get_or_insert_default().extend(days);
        }
        Role::Weekday(day) => {
            let applies = !is_placeholder(text) && values::flag(text)?;
            line.days.get_or_insert_default().extend(applies.then_some(day));
        }
        Role::Field(Column::AsOfVersion) => line.as_of_version = Some(text.into()),
        Role::Field(Column::OnConflict) => line.on_conflict = Some(values::word(text)?),
        _ => {}
    }
    Ok(())
}

fn occupancy_pair(pair: &str) -> Result<(u8, &str), Refusal> {
    let detail = "Write prices by number of adults like `1=1200|2=1500`.";
    let invalid = || Refusal::new("field.invalid", "", detail);
    let (adults, price) = pair.split_once('=').ok_or_else(invalid)?;
    Ok((typed::plain(adults).parse().map_err(|_| invalid())?, price.trim()))
}

/// Names the cause if a cell shows an error such as `#REF!`.
fn of_failed_formula(text: &str, refusal: Refusal) -> Refusal {
    if !text.starts_with('#') {
        return refusal;
    }
    let detail = "The cell has a formula without a result. Open the file in a spreadsheet program, \
                  check the formula, and save the file again.";
    Refusal::new(&refusal.code, &refusal.pointer, detail)
}

/// Gives a refusal the column of its cell, unless it is about another field.
fn located(refusal: Refusal, role: Role, at: usize) -> Refusal {
    if !refusal.pointer.is_empty() {
        return refusal;
    }
    let pointer = format!("/{}", role.field().unwrap_or_default());
    Refusal { pointer, ..refusal.in_column(at + 1) }
}

pub(super) fn no_currency() -> Refusal {
    let detail = "Prices in major units need a currency: fill a column `currency`, or add \
                  `?currency=`.";
    Refusal::new("csv.currency_required", "/currency", detail)
}
