//! Reads a row as a line. An empty cell changes nothing, like a field that JSON leaves out.

use holdfast_engine::money::{Currency, iso4217};
use serde::de::DeserializeOwned;
use serde::de::value::{Error, StrDeserializer};

use super::cells::Cells;
use super::header::{Header, no_currency};
use super::{Column, DEFAULT, NONE, date, number};
use crate::ari::{Line, OccupancyPrice, PriceUnit, Refusal};
use crate::language::Message;
use crate::message;
use crate::shape::{UNREADABLE, worded};

/// The cells of one row, by [`Column`].
type Values<'a> = [&'a str; Column::ALL.len()];

impl Header {
    /// Fills an empty line.
    pub(crate) fn read_row<'a>(&self, row: &'a str, line: &mut Line<'a>) -> Result<(), Refusal> {
        let values = self.values(row)?;
        // Prices need it, wherever its column is.
        let currency = Some(values[Column::Currency as usize]).filter(|code| !code.is_empty());
        line.currency = currency.map(Into::into);
        for (&column, number) in self.columns.iter().zip(1..) {
            self.set(line, column, values[column as usize]).map_err(|refusal| {
                if refusal.pointer.is_empty() {
                    Refusal { pointer: column.pointer(), ..refusal.in_column(number) }
                } else {
                    refusal
                }
            })?;
        }
        Ok(())
    }

    /// The `seq` of a row that is otherwise invalid.
    pub(crate) fn seq_of(&self, row: &str) -> Option<u64> {
        let at = self.columns.iter().position(|column| *column == Column::Seq)?;
        Cells::new(row, self.separator).nth(at)?.ok()?.parse().ok()
    }

    /// The cells `from` and `to`, unless the row is ragged.
    pub(crate) fn date_cells<'a>(&self, row: &'a str) -> Option<[&'a str; 2]> {
        let values = self.values(row).ok()?;
        Some([values[Column::From as usize], values[Column::To as usize]])
    }

    /// Checks the row's shape before any value: in a ragged row, values are in wrong columns.
    fn values<'a>(&self, row: &'a str) -> Result<Values<'a>, Refusal> {
        let (mut values, mut found): (Values<'_>, _) = ([""; Column::ALL.len()], 0);
        for cell in Cells::new(row, self.separator) {
            found += 1;
            let cell = cell.map_err(|quote| Refusal::from(quote).in_column(found))?;
            match self.columns.get(found - 1) {
                Some(Column::Unnamed) if !cell.is_empty() => {
                    let detail = "The cell has a value, but its column has no name.";
                    return Err(Refusal::new("csv.ragged_row", "", detail).in_column(found));
                }
                Some(&column) => values[column as usize] = cell,
                None => {}
            }
        }
        let wanted = self.columns.len();
        if found != wanted {
            let detail =
                message!("The row has {found} cells, but the header has {wanted}.", found, wanted);
            return Err(Refusal::new("csv.ragged_row", "", detail).in_column(found.min(wanted) + 1));
        }
        Ok(values)
    }

    fn set<'a>(&self, line: &mut Line<'a>, column: Column, text: &'a str) -> Result<(), Refusal> {
        if let Some(rule) = column.rule().filter(|_| text.eq_ignore_ascii_case(DEFAULT)) {
            line.clear.get_or_insert_default().push(rule);
            return Ok(());
        }
        let whole = || number::scaled(text, 0, self.separator).map(Some);
        let nullable = || if is_none(text) { Ok(None) } else { whole() };
        let stay_limit = || nullable().map(|nights| nights.or(Some(0)));
        match column {
            Column::From | Column::To if text.is_empty() => {
                return Err(Refusal::new("field.missing", "", "is missing"));
            }
            _ if text.is_empty() => {}
            Column::HotelName => line.hotel_name = Some(text.into()),
            Column::RoomTypeName => line.room_type_name = Some(text.into()),
            Column::RatePlanName => line.rate_plan_name = Some(text.into()),
            Column::Currency | Column::Unnamed => {}
            Column::Seq => line.seq = whole()?.map(|seq| seq.max(0).cast_unsigned()),
            Column::Hotel => line.hotel = Some(text.into()),
            Column::RoomType => line.room_type = Some(text.into()),
            Column::RatePlan => line.rate_plan = Some(text.into()),
            Column::From => line.from = date::iso(text, self.dates)?,
            Column::To => line.to = date::iso(text, self.dates)?,
            Column::Days => line.days = Some(words(text)?),
            Column::Allotment => line.allotment = whole()?,
            Column::AllotmentDelta => line.allotment_delta = whole()?,
            Column::Available => line.available = whole()?,
            Column::AsOfVersion => line.as_of_version = Some(text.into()),
            Column::Overbook => line.overbook = whole()?,
            Column::OutOfOrder => line.out_of_order = whole()?,
            Column::Price | Column::PriceMinor => line.price = Some(self.price(text, line)?),
            Column::Closed => line.closed = Some(flag(text)?),
            Column::ClosedToArrival => line.closed_to_arrival = Some(flag(text)?),
            Column::ClosedToDeparture => line.closed_to_departure = Some(flag(text)?),
            Column::MinStayArrival => line.min_stay_arrival = stay_limit()?,
            Column::MaxStayArrival => line.max_stay_arrival = stay_limit()?,
            Column::MinStayThrough => line.min_stay_through = stay_limit()?,
            Column::MaxStayThrough => line.max_stay_through = stay_limit()?,
            Column::MinAdvance => line.min_advance = Some(nullable()?),
            Column::MaxAdvance => line.max_advance = Some(nullable()?),
            Column::ReleaseDays => line.release_days = Some(nullable()?),
            Column::ReleaseTime => line.release_time = Some(date::time(text)),
            Column::OccupancyPrices | Column::OccupancyPricesMinor => {
                line.occupancy_prices = Some(self.occupancy_prices(text, line)?);
            }
            Column::Clear => line.clear.get_or_insert_default().append(&mut words(text)?),
            Column::OnConflict => line.on_conflict = Some(word(text)?),
        }
        Ok(())
    }

    /// In minor units.
    fn price(&self, text: &str, line: &Line<'_>) -> Result<i64, Refusal> {
        if self.unit() == PriceUnit::Minor {
            return number::minor(text, self.separator);
        }
        let currency = match line.currency.as_deref() {
            Some(code) => code.as_bytes().try_into().ok().map(Currency),
            None => Some(self.currency.ok_or_else(no_currency)?),
        };
        let decimals = currency.and_then(iso4217::exponent).ok_or_else(|| {
            let detail = "Name the hotel's currency by its ISO 4217 code, such as THB.";
            Refusal::new("currency.mismatch", "/currency", detail)
        })?;
        number::scaled(text, decimals, self.separator)
    }

    fn occupancy_prices(
        &self,
        text: &str,
        line: &Line<'_>,
    ) -> Result<Vec<OccupancyPrice>, Refusal> {
        let one = |pair: &str| {
            let detail = "Write prices by number of adults like `1=1200|2=1500`.";
            let invalid = || Refusal::new("field.invalid", "", detail);
            let (adults, price) = pair.split_once('=').ok_or_else(invalid)?;
            let adults = adults.trim().parse().map_err(|_| invalid())?;
            Ok(OccupancyPrice { adults, price: self.price(price.trim(), line)? })
        };
        if is_none(text) { Ok(Vec::new()) } else { text.split('|').map(one).collect() }
    }
}

fn is_none(text: &str) -> bool {
    text.eq_ignore_ascii_case(NONE) || text.eq_ignore_ascii_case("null")
}

fn flag(text: &str) -> Result<bool, Refusal> {
    let is = |words: [&str; 4]| words.iter().any(|word| word.eq_ignore_ascii_case(text));
    if is(["false", "no", "0", "เท็จ"]) {
        Ok(false)
    } else if is(["true", "yes", "1", "จริง"]) {
        Ok(true)
    } else {
        Err(Refusal::new("field.invalid", "", "Write `true` or `false`, `yes` or `no`, 1 or 0."))
    }
}

fn words<T: DeserializeOwned>(text: &str) -> Result<Vec<T>, Refusal> {
    text.split([' ', ',', ';', '|']).filter(|it| !it.is_empty()).map(word).collect()
}

/// One of the words that JSON has for `T`, in any case.
fn word<T: DeserializeOwned>(text: &str) -> Result<T, Refusal> {
    T::deserialize(StrDeserializer::<Error>::new(&text.to_ascii_lowercase())).map_err(|error| {
        let detail =
            worded(&error.to_string()).map_or_else(|| UNREADABLE.into(), Message::rendered);
        Refusal::new("field.invalid", "", detail)
    })
}
