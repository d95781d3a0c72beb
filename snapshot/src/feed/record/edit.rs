//! What a write of rooms or prices has replaced, field by field.
//!
//! **Invariant**: a record of `inventory.changed` that ends before its values stays readable.

use holdfast_engine::Night;
use holdfast_engine::money::Amount;

use super::CutOff;
use crate::Malformed;
use crate::feed::fields::{Field, Value, choices};
use crate::format::Fields;

records! {
    /// One field on the written nights from `from` to `to`, both included.
    Edit {
        from: Night,
        to: Night,
        term: Term,
        before: Setting,
        after: Setting,
    }

    AdultsPrice {
        adults: u8,
        price: Amount,
    }
}

/// The end of a record. The default means unknown, and takes no bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Values {
    /// The weekdays that were written; bit 0 is Monday.
    pub days: u8,
    pub edits: Vec<Edit>,
}

impl Field for Values {
    fn put(&self, out: &mut Vec<u8>) {
        if *self != Self::default() {
            self.days.put(out);
            self.edits.put(out);
        }
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        if from.0.is_empty() {
            return Ok(Self::default());
        }
        Ok(Self { days: Field::take(from)?, edits: Field::take(from)? })
    }

    fn show(&self) -> Value {
        Value::Record(vec![("days", self.days.show()), ("edits", self.edits.show())])
    }
}

/// A field of a night.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Term {
    /// Some of these nights changed too, but the write had too many different values to list.
    Unlisted,
    Allotment,
    Overbook,
    RoomTypeClosed,
    HotelClosed,
    Price,
    MinStayArrival,
    MaxStayArrival,
    MinStayThrough,
    MaxStayThrough,
    /// Of the rate plan.
    Closed,
    ClosedToArrival,
    ClosedToDeparture,
    MinAdvance,
    MaxAdvance,
    CutOff,
    OccupancyPrices,
    /// `Allotment` is without these rooms.
    OutOfOrder,
    /// Rooms out of order beyond all rooms. This and the following exist from rules 3 on.
    OutOfOrderExcess,
    Blocked,
    Held,
    Sold,
}

choices!(Term {
    Unlisted = 0, "unlisted";
    Allotment = 1, "allotment";
    Overbook = 2, "overbook";
    RoomTypeClosed = 3, "room_type_closed";
    HotelClosed = 4, "hotel_closed";
    Price = 5, "price";
    MinStayArrival = 6, "min_stay_arrival";
    MaxStayArrival = 7, "max_stay_arrival";
    MinStayThrough = 8, "min_stay_through";
    MaxStayThrough = 9, "max_stay_through";
    Closed = 10, "closed";
    ClosedToArrival = 11, "closed_to_arrival";
    ClosedToDeparture = 12, "closed_to_departure";
    MinAdvance = 13, "min_advance";
    MaxAdvance = 14, "max_advance";
    CutOff = 15, "cut_off";
    OccupancyPrices = 16, "occupancy_prices";
    OutOfOrder = 17, "out_of_order";
    OutOfOrderExcess = 18, "out_of_order_excess";
    Blocked = 19, "blocked";
    Held = 20, "held";
    Sold = 21, "sold";
});

impl Term {
    /// As the feed shows it.
    #[must_use]
    pub fn name(self) -> String {
        if let Value::Text(name) = self.show() { name } else { String::new() }
    }
}

/// The value of such a field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Setting {
    /// No price, or the plan's default of a rule.
    Unset,
    /// The rule does not apply, whatever the plan's default is.
    Lifted,
    Flag(bool),
    Number(u32),
    Price(Amount),
    CutOff(CutOff),
    Prices(Vec<AdultsPrice>),
}

choices!(Setting {
    Unset = 0, "unset";
    Lifted = 1, "lifted";
    Flag(flag: bool) = 2, "flag";
    Number(number: u32) = 3, "number";
    Price(price: Amount) = 4, "price";
    CutOff(cut_off: CutOff) = 5, "cut_off";
    Prices(prices: Vec<AdultsPrice>) = 6, "prices";
});

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_of_values_never_change() {
        let (before, after) = (Setting::Unset, Setting::Price(Amount(258)));
        let edit = Edit { from: Night(7), to: Night(9), term: Term::Price, before, after };
        let values = Values { days: 127, edits: vec![edit] };
        let mut bytes = Vec::new();
        values.put(&mut bytes);
        assert_eq!(bytes, [127, 1, 0, 0, 0, 7, 0, 9, 0, 5, 0, 4, 2, 1, 0, 0, 0, 0, 0, 0]);
        assert_eq!(Values::take(&mut Fields(&bytes)), Ok(values));
    }
}
