//! Reads the published hotel booking demand file (Antonio, de Almeida, Nunes 2019) into stays.
//!
//! It handles that file's quirks: padded fields, `NA` and `NULL`, English month names, the day of
//! booking given only as a lead time, identical rows (several rooms of one party: all kept), a
//! status date that matters only for cancelled rows, and rows that no hotel could accept.
//! It also reads the file as a spreadsheet saves it.
//! Invariant: every row of the file is either a stay or counted under one [`Reason`].

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use anyhow::{Context, bail};
use csv::StringRecord;
use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::saved_text::SavedText;
use holdfast_api_types::typed::{self, DateEvidence};
use holdfast_engine::Night;
use jiff::civil::Date;
use serde::Serialize;

/// Rows with more people than this are whole groups on one line.
pub const PEOPLE_PER_ROOM_MAX: u32 = 8;
/// The longest stay that a hotel may allow.
pub const STAY_NIGHTS_MAX: u32 = 365;
/// Most rows read: far above the published 119,390, and still small enough for memory.
pub const ROWS_MAX: u64 = 5_000_000;
/// Most unpacked bytes read: room for that many rows.
const FILE_BYTES_MAX: u64 = 1 << 30;

/// A row that a hotel can accept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stay {
    /// Line in the unpacked file; the header is line 1.
    pub line: u64,
    pub hotel: String,
    /// The *booked* room type; the one assigned on arrival does not matter here.
    pub room_type: String,
    /// Days since 1970-01-01, like all days here.
    pub arrival: i32,
    pub nights: u32,
    pub adults: u32,
    pub children: u32,
    pub babies: u32,
    pub booked_on: i32,
    pub cancelled_on: Option<i32>,
}

/// Why a row cannot be replayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// A field is missing, or is not a number or date.
    Unreadable,
    NoGuests,
    ZeroNights,
    /// Children or babies without an adult.
    NoAdult,
    TooManyPeople,
    StayTooLong,
}

impl Reason {
    pub fn text(self) -> &'static str {
        match self {
            Reason::Unreadable => "a field is unreadable",
            Reason::NoGuests => "no guests",
            Reason::ZeroNights => "zero nights",
            Reason::NoAdult => "children without an adult",
            Reason::TooManyPeople => "more people than a room can hold",
            Reason::StayTooLong => "longer than any hotel allows",
        }
    }
}

/// How many rows have the same reason, and the first of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SetAside {
    pub rows: u64,
    pub first_line: u64,
    pub first: String,
}

/// The contents of the file.
#[derive(Debug, Default)]
pub struct Demand {
    pub rows: u64,
    /// In file order.
    pub stays: Vec<Stay>,
    pub set_aside: BTreeMap<Reason, SetAside>,
    /// Rows whose number of children is `NA`, read as none.
    pub children_unknown: u64,
    /// Rows cancelled before they were booked, read as cancelled on the day of booking.
    pub cancelled_too_early: u64,
}

impl Demand {
    /// Reads `path`, plain or gzip (detected by its first bytes, not its name).
    pub fn open(path: &Path) -> anyhow::Result<Self> {
        let shown = path.display();
        let file = File::open(path).with_context(|| format!("cannot open {shown}"))?;
        let mut file = BufReader::new(file);
        let start = file.fill_buf().with_context(|| format!("cannot read {shown}"))?;
        if start.starts_with(b"PK") {
            bail!("{shown} is a zip archive: unpack it first");
        }
        let demand = if start.starts_with(&[0x1f, 0x8b]) {
            Self::read(flate2::read::MultiGzDecoder::new(file))
        } else {
            Self::read(file)
        };
        demand.with_context(|| format!("{shown} is not the booking demand file"))
    }

    /// Reads the unpacked CSV.
    pub fn read(source: impl Read) -> anyhow::Result<Self> {
        let saved = saved_text(source)?;
        let mut reader = csv_reader(&saved);
        let mut columns = Columns::find(reader.headers()?)?;
        columns.date_order = date_order(&saved, columns.status_date)?;
        let mut demand = Demand::default();
        let mut record = StringRecord::new();
        loop {
            let line = reader.position().line();
            let read = reader.read_record(&mut record);
            if matches!(read, Ok(false)) {
                return Ok(demand);
            }
            if read.is_ok() && record.iter().all(str::is_empty) {
                continue;
            }
            demand.rows += 1;
            if demand.rows > ROWS_MAX {
                bail!("more than {ROWS_MAX} rows");
            }
            match read {
                Ok(_) => demand.take(line, &columns, &record),
                // A malformed row affects only itself; an unreadable file ends the reading.
                Err(error) if is_of_the_row(&error) => {
                    demand.put_aside(Reason::Unreadable, line, &error.to_string());
                }
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Whether the file is damaged. Rows that no hotel could accept are in the published file too.
    pub fn has_unreadable_rows(&self) -> bool {
        self.set_aside.contains_key(&Reason::Unreadable)
    }

    fn take(&mut self, line: u64, columns: &Columns, record: &StringRecord) {
        let mut stay = match columns.stay(line, record) {
            Ok(stay) => stay,
            Err(error) => return self.put_aside(Reason::Unreadable, line, &format!("{error:#}")),
        };
        if let Some((reason, what)) = stay.refusal() {
            return self.put_aside(reason, line, &what);
        }
        self.children_unknown += u64::from(record.get(columns.children).is_none_or(is_missing));
        if stay.cancelled_on.is_some_and(|day| day < stay.booked_on) {
            self.cancelled_too_early += 1;
            stay.cancelled_on = Some(stay.booked_on);
        }
        self.stays.push(stay);
    }

    fn put_aside(&mut self, reason: Reason, line: u64, what: &str) {
        self.set_aside
            .entry(reason)
            .or_insert_with(|| SetAside { rows: 0, first_line: line, first: what.to_owned() })
            .rows += 1;
    }
}

fn saved_text(source: impl Read) -> anyhow::Result<SavedText> {
    let mut bytes = Vec::new();
    if source.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > FILE_BYTES_MAX {
        bail!("more than {FILE_BYTES_MAX} bytes");
    }
    Ok(SavedText::of(&bytes))
}

fn csv_reader(saved: &SavedText) -> csv::Reader<&[u8]> {
    let mut builder = csv::ReaderBuilder::new();
    builder.delimiter(saved.separator).trim(csv::Trim::All).from_reader(saved.text.as_bytes())
}

/// The order of day and month that the dates in this column show.
fn date_order(saved: &SavedText, column: usize) -> anyhow::Result<Option<DateOrder>> {
    let mut evidence = DateEvidence::default();
    for (line, record) in (2..).zip(csv_reader(saved).into_records()) {
        if let Some(date) = record.as_ref().ok().and_then(|record| record.get(column)) {
            evidence.note(line, date);
        }
    }
    evidence.settle(None).ok().context(
        "its dates do not show one order of day and month: write reservation_status_date like \
         2015-06-30",
    )
}

fn is_of_the_row(error: &csv::Error) -> bool {
    matches!(error.kind(), csv::ErrorKind::UnequalLengths { .. })
}

impl Stay {
    /// The first reason, in this order, why no hotel could accept the row.
    fn refusal(&self) -> Option<(Reason, String)> {
        let minors = self.children.saturating_add(self.babies);
        let people = self.adults.saturating_add(minors);
        let guests = format!("{} adults, {minors} children and babies", self.adults);
        if people == 0 {
            Some((Reason::NoGuests, guests))
        } else if self.nights == 0 {
            Some((Reason::ZeroNights, format!("arrives and departs {}", date_of(self.arrival))))
        } else if self.adults == 0 {
            Some((Reason::NoAdult, guests))
        } else if people > PEOPLE_PER_ROOM_MAX {
            Some((Reason::TooManyPeople, guests))
        } else if self.nights > STAY_NIGHTS_MAX {
            Some((Reason::StayTooLong, format!("{} nights", self.nights)))
        } else {
            None
        }
    }
}

/// Positions of the columns. Found by name, because published copies differ in order and have extra
/// columns.
struct Columns {
    hotel: Option<usize>,
    room_type: usize,
    year: usize,
    month: usize,
    day: usize,
    lead_days: usize,
    weekend_nights: usize,
    week_nights: usize,
    adults: usize,
    children: usize,
    babies: usize,
    status: usize,
    status_date: usize,
    date_order: Option<DateOrder>,
}

impl Columns {
    fn find(headers: &StringRecord) -> anyhow::Result<Self> {
        let position = |name: &str| {
            let mut found =
                headers.iter().enumerate().filter(|(_, header)| header.eq_ignore_ascii_case(name));
            match (found.next(), found.next()) {
                (Some((at, _)), None) => Ok(at),
                (None, _) => bail!("it has no column {name}"),
                (Some(_), Some(_)) => bail!("it has two columns {name}"),
            }
        };
        Ok(Self {
            hotel: position("hotel").ok(),
            room_type: position("reserved_room_type")?,
            year: position("arrival_date_year")?,
            month: position("arrival_date_month")?,
            day: position("arrival_date_day_of_month")?,
            lead_days: position("lead_time")?,
            weekend_nights: position("stays_in_weekend_nights")?,
            week_nights: position("stays_in_week_nights")?,
            adults: position("adults")?,
            children: position("children")?,
            babies: position("babies")?,
            status: position("reservation_status")?,
            status_date: position("reservation_status_date")?,
            date_order: None,
        })
    }

    fn stay(&self, line: u64, record: &StringRecord) -> anyhow::Result<Stay> {
        let field = |at: usize| record.get(at).unwrap_or_default();
        let number = |at: usize, name: &str| {
            whole_number(field(at)).with_context(|| format!("{name} is {:?}", field(at)))
        };
        let room_type = field(self.room_type).to_owned();
        if is_missing(&room_type) {
            bail!("reserved_room_type is {room_type:?}");
        }
        let children = match field(self.children) {
            missing if is_missing(missing) => 0,
            _ => number(self.children, "children")?,
        };
        let weekend_nights = number(self.weekend_nights, "stays_in_weekend_nights")?;
        let week_nights = number(self.week_nights, "stays_in_week_nights")?;
        let arrival = arrival(field(self.year), field(self.month), field(self.day))?;
        Ok(Stay {
            line,
            hotel: self.hotel.map_or("Hotel", field).to_owned(),
            room_type,
            arrival,
            nights: weekend_nights.saturating_add(week_nights),
            booked_on: arrival.saturating_sub_unsigned(number(self.lead_days, "lead_time")?),
            adults: number(self.adults, "adults")?,
            children,
            babies: number(self.babies, "babies")?,
            cancelled_on: cancelled_on(
                field(self.status),
                field(self.status_date),
                self.date_order,
            )?,
        })
    }
}

/// Only `Canceled` rows were cancelled; `is_canceled` is also 1 for no-shows, who keep their room.
/// Other rows use the date for something else, so it is read only for cancelled ones.
fn cancelled_on(status: &str, date: &str, order: Option<DateOrder>) -> anyhow::Result<Option<i32>> {
    match status {
        "Canceled" => {
            // The second also takes a date with a time of day.
            let read = typed::date(date, order).map(Night::date).or_else(|_| date.parse());
            let date: Date =
                read.with_context(|| format!("reservation_status_date is {date:?}"))?;
            Ok(Some(day_number(date)))
        }
        "Check-Out" | "No-Show" => Ok(None),
        other => bail!("reservation_status is {other:?}"),
    }
}

fn arrival(year: &str, month: &str, day: &str) -> anyhow::Result<i32> {
    let text = format!("{year} {month} {day}");
    let date = Date::strptime("%Y %B %d", &text).ok();
    Ok(day_number(date.with_context(|| format!("arrival is {text}"))?))
}

/// A count; copies exported from a data frame contain `2.0`. Bounded so that sums cannot overflow.
fn whole_number(text: &str) -> anyhow::Result<u32> {
    let number = typed::number(text, 0, None).ok().context("not a whole number")?;
    Ok(u16::try_from(number)?.into())
}

fn is_missing(text: &str) -> bool {
    matches!(text, "" | "NA" | "NULL" | "NaN")
}

const EPOCH: Date = jiff::civil::date(1970, 1, 1);

/// Days since 1970-01-01.
pub fn day_number(date: Date) -> i32 {
    i32::try_from(EPOCH.duration_until(date).as_hours() / 24).unwrap_or(i32::MAX)
}

/// The date `day` days after 1970-01-01; [`day_number`] never returns years outside 1..=9999.
pub fn date_of(day: i32) -> Date {
    EPOCH.saturating_add(jiff::SignedDuration::from_hours(i64::from(day) * 24))
}

#[cfg(test)]
mod tests;
