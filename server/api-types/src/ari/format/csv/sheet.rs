//! Writes lines as rows: plain ASCII for programs, or with names and major units for spreadsheets.

use holdfast_engine::catalogue::Text;
use holdfast_engine::money::{Amount, iso4217};

use super::{BYTE_ORDER_MARK, Column, DEFAULT, NONE, inert};
use crate::ari::format::stored::Calendar;
use crate::ari::{Line, OccupancyPrice};

pub struct Sheet {
    columns: Vec<Column>,
    is_for_people: bool,
}

impl Sheet {
    pub fn new(is_for_people: bool) -> Self {
        let is_written = |column: &Column| match column {
            Column::HotelName | Column::RoomTypeName | Column::RatePlanName => is_for_people,
            Column::Price | Column::OccupancyPrices | Column::Currency => is_for_people,
            Column::PriceMinor | Column::OccupancyPricesMinor => !is_for_people,
            Column::Seq | Column::Days | Column::AllotmentDelta | Column::Available => false,
            Column::AsOfVersion | Column::Clear | Column::OnConflict | Column::Unnamed => false,
            _ => true,
        };
        Self { columns: Column::ALL.iter().copied().filter(is_written).collect(), is_for_people }
    }

    pub fn head(&self) -> Vec<u8> {
        let mut text = Vec::from(if self.is_for_people { BYTE_ORDER_MARK } else { "" });
        self.row(|column| Some(column.name().to_owned()), &mut text);
        text
    }

    pub fn write(&self, line: &Line<'_>, calendar: &Calendar<'_>, text: &mut Vec<u8>) {
        self.row(|column| self.cell(column, line, calendar), text);
    }

    fn row(&self, cell: impl Fn(Column) -> Option<String>, text: &mut Vec<u8>) {
        let cells: Vec<_> = self.columns.iter().map(|it| cell(*it).unwrap_or_default()).collect();
        text.extend(cells.join(",").bytes().chain(*b"\r\n"));
    }

    fn cell(&self, column: Column, line: &Line<'_>, calendar: &Calendar<'_>) -> Option<String> {
        if line.clear.iter().flatten().any(|rule| Some(*rule) == column.rule()) {
            return Some(DEFAULT.to_owned());
        }
        let currency = calendar.hotel.draft.currency;
        let price = |minor: i64| {
            if self.is_for_people {
                iso4217::decimal(Amount(minor), currency)
            } else {
                minor.to_string()
            }
        };
        // A spreadsheet would save `true` in the language of its user.
        let flags = if self.is_for_people { ["no", "yes"] } else { ["false", "true"] };
        let flag = |is_set: bool| flags[usize::from(is_set)].to_owned();
        let days = |days: Option<i64>| days.map_or_else(|| NONE.to_owned(), |it| it.to_string());
        Some(match column {
            Column::HotelName => name(&calendar.hotel.draft.name),
            Column::RoomTypeName => name(&calendar.room_type.as_ref()?.draft.name),
            Column::RatePlanName => name(&calendar.rate_plan.as_ref()?.draft.name),
            Column::Hotel => line.hotel.as_deref()?.to_owned(),
            Column::RoomType => line.room_type.as_deref()?.to_owned(),
            Column::RatePlan => line.rate_plan.as_deref()?.to_owned(),
            Column::From => line.from.to_string(),
            Column::To => line.to.to_string(),
            Column::Allotment => line.allotment?.to_string(),
            Column::Overbook => line.overbook?.to_string(),
            Column::OutOfOrder => line.out_of_order?.to_string(),
            Column::Price | Column::PriceMinor => price(line.price?),
            Column::Currency => currency.code().to_owned(),
            Column::Closed => flag(line.closed?),
            Column::ClosedToArrival => flag(line.closed_to_arrival?),
            Column::ClosedToDeparture => flag(line.closed_to_departure?),
            Column::MinStayArrival => line.min_stay_arrival?.to_string(),
            Column::MaxStayArrival => line.max_stay_arrival?.to_string(),
            Column::MinStayThrough => line.min_stay_through?.to_string(),
            Column::MaxStayThrough => line.max_stay_through?.to_string(),
            Column::MinAdvance => days(line.min_advance?),
            Column::MaxAdvance => days(line.max_advance?),
            Column::ReleaseDays => days(line.release_days?),
            Column::ReleaseTime => line.release_time.as_deref()?.to_owned(),
            Column::OccupancyPrices | Column::OccupancyPricesMinor => {
                let pair = |it: &OccupancyPrice| format!("{}={}", it.adults, price(it.price));
                let pairs: Vec<_> = line.occupancy_prices.as_ref()?.iter().map(pair).collect();
                if pairs.is_empty() { NONE.to_owned() } else { pairs.join("|") }
            }
            _ => return None,
        })
    }
}

/// A name in both languages, quoted.
fn name(name: &Text) -> String {
    let mut both = vec![&*name.th, &*name.en];
    both.retain(|it| !it.is_empty());
    both.dedup();
    format!("\"{}\"", inert(&both.join(" / ")).replace('"', "\"\""))
}
