//! The values of `inventory.changed`: the fields that differ between the engine's packed words.

use holdfast_engine::event::{Replaced, Run};
use holdfast_engine::inventory::Cell;
use holdfast_engine::rates::{Dated, DatedRules, RateWord};

use super::super::record::{AdultsPrice, CutOff, Edit, Setting, Term};

/// A field, and how to read it.
type Reading<T> = (Term, fn(&T) -> Setting);

const ALLOTMENT: Reading<Cell> = (Term::Allotment, |cell| Setting::Number(cell.allotment()));
const PRICE: Reading<RateWord> =
    (Term::Price, |word| word.price().map_or(Setting::Unset, Setting::Price));

const OF_CELL: [Reading<Cell>; 7] = [
    ALLOTMENT,
    (Term::Overbook, |cell| Setting::Number(cell.overbook())),
    (Term::RoomTypeClosed, |cell| Setting::Flag(cell.room_type_closed())),
    (Term::HotelClosed, |cell| Setting::Flag(cell.hotel_closed())),
    (Term::Blocked, |cell| Setting::Number(cell.blocked())),
    (Term::Held, |cell| Setting::Number(cell.held())),
    (Term::Sold, |cell| Setting::Number(cell.sold())),
];

const OF_RATE: [Reading<RateWord>; 8] = [
    PRICE,
    (Term::MinStayArrival, |word| number(word.min_stay_arrival())),
    (Term::MaxStayArrival, |word| number(word.max_stay_arrival())),
    (Term::MinStayThrough, |word| number(word.min_stay_through())),
    (Term::MaxStayThrough, |word| number(word.max_stay_through())),
    (Term::Closed, |word| Setting::Flag(word.closed())),
    (Term::ClosedToArrival, |word| Setting::Flag(word.closed_to_arrival())),
    (Term::ClosedToDeparture, |word| Setting::Flag(word.closed_to_departure())),
];

const OF_RULES: [Reading<DatedRules>; 4] = [
    (Term::MinAdvance, |rules| number(rules.min_advance)),
    (Term::MaxAdvance, |rules| number(rules.max_advance)),
    (Term::CutOff, |rules| {
        dated(rules.cut_off, |cut| Setting::CutOff(CutOff { days: cut.days, minute: cut.minute }))
    }),
    (Term::OccupancyPrices, |rules| {
        let prices = rules.occupancy.pairs().map(|(adults, price)| AdultsPrice { adults, price });
        Setting::Prices(prices.collect())
    }),
];

/// The fields that differ within each run.
#[must_use]
pub fn of(runs: &[Run]) -> Vec<Edit> {
    let mut edits = Vec::with_capacity(runs.len());
    for run in runs {
        let mut add = |term, before, after| {
            edits.push(Edit { from: run.from, to: run.to, term, before, after });
        };
        match &run.replaced {
            // Most writes change only one of these two.
            Replaced::Cell(cells @ [old, new])
                if old.with_allotment(0) == new.with_allotment(0) =>
            {
                compare([ALLOTMENT], cells, add);
            }
            Replaced::Rate(words @ [old, new]) if old.without_price() == new.without_price() => {
                compare([PRICE], words, add);
            }
            Replaced::Cell(cells) => compare(OF_CELL, cells, add),
            Replaced::OutOfOrder([before, after]) => {
                add(Term::OutOfOrder, Setting::Number(*before), Setting::Number(*after));
            }
            Replaced::Excess([before, after]) => {
                add(Term::OutOfOrderExcess, Setting::Number(before.0), Setting::Number(after.0));
            }
            Replaced::Rate(words) => compare(OF_RATE, words, add),
            Replaced::Rules(rules) => compare(OF_RULES, rules, add),
            Replaced::Unlisted => add(Term::Unlisted, Setting::Flag(true), Setting::Flag(true)),
        }
    }
    edits
}

#[inline]
fn compare<T, const N: usize>(
    fields: [Reading<T>; N],
    [before, after]: &[T; 2],
    mut add: impl FnMut(Term, Setting, Setting),
) {
    for (term, read) in fields {
        let (before, after) = (read(before), read(after));
        if before != after {
            add(term, before, after);
        }
    }
}

fn number<T: Into<u32>>(rule: Dated<T>) -> Setting {
    dated(rule, |number| Setting::Number(number.into()))
}

fn dated<T>(rule: Dated<T>, set: impl FnOnce(T) -> Setting) -> Setting {
    match rule {
        Dated::Unset => Setting::Unset,
        Dated::Lifted => Setting::Lifted,
        Dated::Set(rule) => set(rule),
    }
}
