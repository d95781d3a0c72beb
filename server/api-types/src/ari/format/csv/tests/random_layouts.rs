//! A calendar reads back the same from any layout, and no further cell that matters is passed over.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::files::{context, options, read};
use crate::ari::format::{Choices, Context, Options};
use crate::import::Understood;

/// The heading of each part's column, and two spellings of its two values.
const PARTS: [(&str, [[&str; 2]; 2]); 5] = [
    ("Room Type", [["Garden Villa", "Twin Room"], ["การ์เด้นวิลล่า", "เตียงคู่"]]),
    ("Rate Plan", [["Flexible", "Breakfast"], ["ยืดหยุ่น", "รวมอาหารเช้า"]]),
    (
        "Period",
        [["1 May - 31 Oct 2027", "November 2027"], ["1/5/2027 - 31/10/2027", "1-30 พ.ย. 2570"]],
    ),
    ("Days", [["Sun-Thu", "Fri-Sat"], ["Sunday to Thursday", "ศุกร์-เสาร์"]]),
    ("Adults", [["1 adult", "2 adults"], ["1 ท่าน", "2 ท่าน"]]),
];
/// How lines have the first four.
const IN_LINES: [[&str; 2]; 4] = [
    ["villa/", "twin/"],
    ["flex ", "bb "],
    ["05-01..10-31 ", "11-01..11-30 "],
    ["days=[sun,mon,tue,wed,thu]", "days=[fri,sat]"],
];
const STRAYS: [&str; 7] = [
    "per person",
    "Rates in USD",
    "Sat +500",
    "Extra bed 600",
    "except 13-15 Jun 2027",
    "+20%",
    "1900",
];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Place {
    Sheet,
    Title,
    Heading,
    Row,
}

/// Each part with its place and its spelling.
#[derive(Debug, Clone)]
struct Layout(Vec<(usize, Place, usize)>);

/// A price is chosen by one bit for each part. The villa has no second plan.
fn price(choice: usize) -> Option<usize> {
    (choice & 3 != 2).then_some(3_000 + 50 * choice)
}

impl Layout {
    fn parts(&self, place: Place) -> impl Iterator<Item = (usize, usize)> {
        self.0.iter().filter(move |it| it.1 == place).map(|it| (it.0, it.2))
    }

    /// Each choice among the parts of a place, with its labels.
    fn choices(&self, place: Place) -> Vec<(usize, Vec<String>)> {
        self.parts(place).fold(vec![(0, Vec::new())], |all, (part, spelling)| {
            let both = |(choice, labels): (usize, Vec<String>)| {
                let label = |value: usize| [PARTS[part].1[spelling][value].to_owned()];
                [0, 1].map(|it| (choice | it << part, [&labels[..], &label(it)].concat()))
            };
            all.into_iter().flat_map(both).collect()
        })
    }

    fn table(&self, outer: usize) -> Vec<Vec<String>> {
        let columns = self.choices(Place::Heading);
        let depth = columns[0].1.len().max(1);
        let header = (0..depth).map(|row| {
            let own = |(part, _): (usize, _)| if row + 1 == depth { PARTS[part].0 } else { "" };
            let across = columns.iter().map(|it| it.1.get(row).map_or("Rate", String::as_str));
            self.parts(Place::Row).map(own).chain(across).map(str::to_owned).collect()
        });
        let rows = self.choices(Place::Row).into_iter().filter_map(|(choice, labels)| {
            let prices = || columns.iter().map(|it| price(outer | choice | it.0));
            let cells = prices().map(|it| it.map_or(String::new(), |it| it.to_string()));
            prices().any(|it| it.is_some()).then(|| labels.into_iter().chain(cells).collect())
        });
        let table: Vec<_> = header.chain(rows).collect();
        if table.len() > depth { table } else { Vec::new() }
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for (sheet, name) in self.choices(Place::Sheet) {
            rows.push(vec![format!("\x0cRates {}", name.join(" | "))]);
            for (title, labels) in self.choices(Place::Title) {
                let table = self.table(sheet | title);
                rows.extend((!table.is_empty()).then(|| vec![labels.join(" | ")]));
                rows.extend(table);
            }
        }
        rows
    }
}

fn layouts() -> impl Strategy<Value = Layout> {
    let place = prop::sample::select(&[Place::Sheet, Place::Title, Place::Heading, Place::Row][..]);
    let parts: Vec<_> = (0..5_usize).map(|part| (Just(part), place.clone(), 0..2_usize)).collect();
    let has_rows = |it: &Layout| it.parts(Place::Row).count() > 0;
    parts.prop_shuffle().prop_map(Layout).prop_filter("a table has rows", has_rows)
}

/// The last values of each room type, plan, period and days; `None` if anything was refused.
fn calendar(rows: &[Vec<String>]) -> (Option<BTreeMap<String, String>>, Understood, String) {
    let file: String = rows.iter().map(|row| row.join(",") + "\n").collect();
    let options = Options { is_workbook: true, ..options() };
    let context = Context { is_strict: true, ..context() };
    let (lines, understood) = read(options, &Choices::default(), context, file.as_bytes());
    let values = lines
        .iter()
        .map(|it| it.split_once("] ").map(|it| (format!("{}]", it.0), it.1.to_owned())));
    (values.collect(), understood, format!("{file}{lines:?}"))
}

fn wanted() -> BTreeMap<String, String> {
    let line = |choice: usize| {
        let [single, double] = [price(choice)?, price(choice | 16)?];
        let place = (0..4).map(|part| IN_LINES[part][choice >> part & 1]).collect();
        Some((place, format!("price={double}00 occupancy_prices=[{{adults:1,price:{single}00}}]")))
    };
    (0..16).filter_map(line).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_calendar_reads_back_the_same_from_any_layout(layout in layouts()) {
        let (found, understood, shown) = calendar(&layout.rows());
        prop_assert!(found == Some(wanted()) && understood.warnings.is_empty(), "{shown}");
    }

    #[test]
    fn one_more_meaningful_cell_is_never_passed_over(
        layout in layouts(),
        stray in prop::sample::select(&STRAYS[..]),
        row: prop::sample::Index,
        column in prop::option::of(0..6_usize),
    ) {
        let mut rows = layout.rows();
        let row = row.index(rows.len());
        match column.or(rows[row][0].starts_with('\x0c').then_some(0)) {
            Some(column) => rows.insert(row + 1, vec![",".repeat(column) + stray]),
            None => rows[row].push(stray.to_owned()),
        }
        // A workbook's rows are all as wide as the widest.
        for row in rows.iter_mut().filter(|it| !it[0].starts_with('\x0c')) {
            row.resize(24, String::new());
        }
        let (found, understood, shown) = calendar(&rows);
        let is_warned = !understood.warnings.is_empty();
        prop_assert!(found.is_none_or(|it| it == wanted() && is_warned), "{shown}");
    }
}
