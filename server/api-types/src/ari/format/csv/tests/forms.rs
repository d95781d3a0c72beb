//! A table that is written in any combination of the forms of text reads back the same.

use holdfast_engine::civil::Night;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::files::{context, options, read};
use crate::ari::format::Choices;

const HEADINGS: [[&str; 7]; 3] = [
    ["room_type", "rate_plan", "from", "to", "allotment", "price", "notes"],
    ["Room Type", "Rate Plan", "Start Date", "End Date", "Available Rooms", "Rate (THB)", "Why"],
    ["ประเภทห้อง", "แผนราคา", "ตั้งแต่วันที่", "ถึงวันที่", "จำนวนห้อง", "ราคา (บาท)", "หมายเหตุ"],
];
const ROOM_TYPES: [[&str; 4]; 2] =
    [["villa", "Garden Villa", "การ์เด้นวิลล่า", "gv"], ["twin", "twin room", "เตียงคู่", "TW"]];
const PLANS: [&str; 4] = ["flex", "Flexible", "ยืดหยุ่น", "FL"];
const NOTES: [&str; 4] = ["", "ask \"Ann\"; or Bo", "long weekend,\nask first", "วันหยุดยาว"];

/// The room type, the nights after the first one, the rooms, the price in satang, and the note.
type Values = (usize, u16, u16, u32, usize);

/// Each number chooses one of its kind, by its remainder.
type Form = [usize; 10];

fn pick<T: Copy>(all: &[T], number: usize) -> T {
    all[number % all.len()]
}

fn night(offset: u16) -> Night {
    Night::from_ymd(2027, 8, 21).unwrap().plus(offset)
}

fn date(night: Night, form: usize) -> String {
    let date = night.date();
    let format =
        pick(&["%F", "%-d/%-m/%Y", "%-m/%-d/%Y", "%d.%m.%Y", "%-d %B %Y", "%F 00:00:00"], form);
    let text = date.strftime(format).to_string();
    if form % 12 == 1 { text.replace("2027", "2570") } else { text }
}

fn price(satang: u32, form: usize) -> String {
    let (group, mark, sign) =
        pick(&[("", '.', ""), (",", '.', "฿"), (".", ',', ""), (" ", ',', "THB ")], form);
    format!("{sign}{}{group}{:03}{mark}{:02}", satang / 100_000, satang / 100 % 1_000, satang % 100)
}

fn write(rows: &[Values], form: Form) -> Vec<u8> {
    let [headings, names, dates, prices, separator, ending, quotes, charset, first, around] = form;
    let separator = pick(&[",", ";", "\t", "|"], separator);
    let ending = pick(&["\n", "\r\n", "\r"], ending);
    let line = |mut cells: Vec<String>| {
        cells.rotate_left(first % 7);
        for cell in &mut cells {
            if quotes % 2 == 1 || cell.contains(separator) || cell.contains(['"', '\n']) {
                *cell = format!("\"{}\"", cell.replace('"', "\"\""));
            }
        }
        cells.join(separator) + ending
    };
    let other = |cells: [&str; 7]| line(cells.map(str::to_owned).into());
    let has = |bit: usize| (around >> bit) & 1 == 1;
    let header = other(pick(&HEADINGS, headings));
    let mut text =
        if has(0) { other(["Rates for August", "", "", "", "", "", ""]) } else { String::new() };
    text += &header;
    for &(room_type, offset, rooms, satang, note) in rows {
        text += &line(vec![
            pick(&ROOM_TYPES[room_type], names).to_owned(),
            pick(&PLANS, names).to_owned(),
            date(night(0), dates),
            date(night(offset), dates),
            rooms.to_string(),
            price(satang, prices),
            NOTES[note].to_owned(),
        ]);
        text.extend(has(1).then(|| other([""; 7])));
        text.extend(has(2).then_some(header.as_str()));
    }
    text.extend(has(3).then(|| other(["Total", "", "", "", "24", "", ""])));
    let text = if has(4) { text.strip_suffix(ending).unwrap() } else { text.as_str() };
    let marked = if has(5) { format!("\u{feff}{text}") } else { text.to_owned() };
    match charset % 4 {
        0 => marked.into_bytes(),
        1 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        2 => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        _ => encoding_rs::WINDOWS_874.encode(text).0.into_owned(),
    }
}

#[test]
fn a_table_in_any_form_reads_back_the_same() {
    let values = (0..2_usize, 0..100_u16, 0..50_u16, 100_000..9_999_999_u32, 0..NOTES.len());
    let tables = (prop::collection::vec(values, 1..6), prop::array::uniform10(0..768_usize));
    let config = Config { cases: 300, failure_persistence: None, ..Config::default() };
    let mut runner =
        TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let result = runner.run(&tables, |(mut rows, form)| {
        // Two notes for one night cause a question.
        let note = rows[0].4;
        rows.iter_mut().for_each(|row| row.4 = (note + row.0) % NOTES.len());
        let file = write(&rows, form);
        let wanted = rows.iter().map(|&(room_type, offset, rooms, satang, _)| {
            let id = ROOM_TYPES[room_type][0];
            let to = night(offset).to_string().replace("2027-", "");
            format!("{id}/flex 08-21..{to} allotment={rooms} price={satang}")
        });
        let (found, _) = read(options(), &Choices::default(), context(), &file);
        prop_assert_eq!(found, wanted.collect::<Vec<_>>(), "{}", String::from_utf8_lossy(&file));
        Ok(())
    });
    result.unwrap();
}
