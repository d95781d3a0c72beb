//! Reads a row as a line. An empty cell changes nothing, like a field that JSON leaves out.

use std::ops::Range;
use std::sync::Arc;

use holdfast_engine::ari::LineRefusal;
use holdfast_engine::catalogue::Adjustment;
use holdfast_engine::money::{Amount, Currency, iso4217};

use super::grid::Kind;
use super::prices::without_base;
use super::values::{self, is_none, is_placeholder};
use super::{Column, DEFAULT, Part, Party, Reading, Role, Table, UNSEEN_ZERO};
use crate::ari::format::hotels::{Index, is_id};
use crate::ari::{Line, OccupancyPrice, PriceUnit, Refusal};
use crate::typed::{self, DecimalMark};

/// The cells of one record below a header.
#[derive(Clone, Copy)]
pub struct Row<'a> {
    pub table: &'a Arc<Table>,
    pub number: u64,
    pub text: &'a str,
    pub spans: &'a [Range<usize>],
    /// The positions of the cells that are hidden or struck through.
    pub hidden: &'a [usize],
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

    /// Fills an empty line.
    pub fn read(
        &self,
        part: &mut Part,
        reading: &mut Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        self.read_place(part, reading, line)?;
        for &at in &self.table.remarks {
            // A survey has asked already.
            let doubt = (!reading.has_survey).then(|| self.doubt_in(at, line, *part, reading));
            match doubt.flatten() {
                Some(it) if it.is_question() => return Err(it.refusal.in_column(at + 1)),
                Some(warning) => reading.doubt(warning.at(None, self.number)),
                None => {}
            }
        }
        let headed = part.cell.and_then(|at| self.table.labels.get(&at)?.currency);
        if let Some(currency) = headed.or(self.stated_currency(reading)?) {
            let text = self.field(Column::Currency);
            let code = currency.code();
            line.currency = Some(if text == code { text.into() } else { code.to_owned().into() });
        }
        for &at in self.table.fields.iter().filter(|at| self.table.roles[**at].is_value()) {
            self.read_value(at, self.table.roles[at], reading, line)?;
        }
        if let Some(at) = part.cell {
            let role = self.role_of_cell(at, reading).map_err(|it| it.in_column(at + 1))?;
            self.read_value(at, role, reading, line)?;
        }
        self.check_stands_alone(line)?;
        self.identify(reading, line)?;
        self.complete_price(*part, reading, line)
    }

    /// The position of the cell that has a line's price.
    pub fn price_cell(&self, part: Part) -> Option<usize> {
        part.cell.or(self.table.position(Column::Price)).or(self.table.position(Column::PriceMinor))
    }

    /// For a price that has a sign, or is that of a party.
    fn complete_price(
        &self,
        part: Part,
        reading: &mut Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        let Some((price, text)) = line.price.zip(self.price_cell(part).map(|at| self.cell(at)))
        else {
            return Ok(());
        };
        let by = typed::is_signed(text).then(|| match share(text) {
            Some(share) => Adjustment::PercentBp(share),
            None => Adjustment::Absolute(Amount(price)),
        });
        // Programs have always had a negative price rejected.
        if by.is_none() && part.party == Party::ANY && !reading.prices.has_signs
            || price < 0 && self.table.is_of_program
        {
            return Ok(());
        }
        let hotel = self.hotel(reading);
        match hotel.as_ref().and_then(|hotel| hotel.rate_plan(line)) {
            Some(plan) => reading.prices.complete(line, plan, part.party, by),
            None if hotel.is_some() => Ok(()),
            None if by.is_some() => Err(without_base()),
            None if part.party == Party::ANY => Ok(()),
            None => Err(LineRefusal::UnknownHotel.into()),
        }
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
            Column::Price if share(text).is_some() => line.price = Some(0),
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
pub fn is_blank(role: Role, text: &str) -> bool {
    let is_rooms = matches!(role, Role::Field(Column::Allotment | Column::Available));
    let is_price = matches!(role, Role::Field(Column::Price | Column::PriceMinor));
    let is_dash =
        || !text.contains(char::is_numeric) && text.contains('-') && typed::is_number(text);
    text.is_empty()
        || !is_rooms && is_placeholder(text)
        || is_price && (text == UNSEEN_ZERO || is_dash())
}

/// A percentage with its sign, in basis points.
fn share(text: &str) -> Option<i32> {
    (text.ends_with('%') && typed::is_signed(text))
        .then(|| typed::percent(text).ok()?.try_into().ok())?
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
pub(super) fn located(refusal: Refusal, role: Role, at: usize) -> Refusal {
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
