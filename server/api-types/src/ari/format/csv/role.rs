//! What a column can mean: a field of a line, or one of the other things that people put in tables.

use super::Column;
use crate::ari::Day;
use crate::ari::format::choices::Choices;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Field(Column),
    /// One night, or a range in one cell.
    Date,
    /// The opposite of `closed`.
    Open,
    /// Whether the row applies on this day.
    Weekday(Day),
    /// Which field the cells of a grid's row are.
    Kind,
    /// A column of a grid: its heading says what its values are for.
    Cell,
    /// "Available Rooms": the allotment, or what is left of it.
    RoomsLeft,
    /// The number of adults that the row's price is for.
    Adults,
    /// Text that may name the row's days, party, plan, room type or dates.
    Label,
    Ignored,
    /// Of a title or a sheet: its rows are left out.
    Skipped,
    Unknown,
}

const NAMED: [(Role, &str); 13] = [
    (Role::Date, "date"),
    (Role::Open, "open"),
    (Role::Weekday(Day::Mon), "mon"),
    (Role::Weekday(Day::Tue), "tue"),
    (Role::Weekday(Day::Wed), "wed"),
    (Role::Weekday(Day::Thu), "thu"),
    (Role::Weekday(Day::Fri), "fri"),
    (Role::Weekday(Day::Sat), "sat"),
    (Role::Weekday(Day::Sun), "sun"),
    (Role::Adults, "adults"),
    (Role::Label, "label"),
    (Role::Kind, "kind"),
    (Role::Cell, "grid"),
];

impl Role {
    pub const PRICE: Self = Self::Field(Column::Price);
    /// What a column of numbers most likely is.
    pub const NUMBERS: &[&str] = &["price", "allotment", "min_stay_arrival"];

    pub fn choosable() -> impl Iterator<Item = Self> {
        let columns = Column::ALL.iter().filter(|it| **it != Column::Unnamed);
        columns.map(|it| Self::Field(*it)).chain(NAMED.map(|(role, _)| role))
    }

    /// By the name that a sender chooses it with.
    pub fn named(name: &str) -> Option<Self> {
        match name {
            Choices::IGNORE => Some(Self::Ignored),
            Choices::SKIP => Some(Self::Skipped),
            _ => Self::choosable().find(|role| role.field() == Some(name)),
        }
    }

    /// Its name, if it is read.
    pub fn field(self) -> Option<&'static str> {
        match self {
            Self::Field(column) => Some(column.name()),
            _ => NAMED.iter().find(|(role, _)| *role == self).map(|(_, name)| *name),
        }
    }

    /// Whether it says what to write, rather than where.
    pub const fn is_value(self) -> bool {
        match self {
            Self::Field(column) => {
                let is_modifier =
                    matches!(column, Column::Currency | Column::AsOfVersion | Column::OnConflict);
                column as usize >= Column::Allotment as usize && !is_modifier
            }
            Self::Open | Self::RoomsLeft => true,
            _ => false,
        }
    }

    pub const fn is_date(self) -> bool {
        matches!(self, Self::Date | Self::Field(Column::From | Column::To))
    }

    /// Whether it names a hotel, a room type or a rate plan.
    pub const fn is_target(self) -> bool {
        matches!(self, Self::Field(it) if it as usize > 0 && (it as usize) < Column::From as usize)
    }
}
