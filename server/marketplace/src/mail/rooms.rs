//! The rooms of a stay as rows of a mail.
//!
//! Equal rooms share a row unless their names differ. A room whose guests move has a row for each part.

use holdfast_api_types::booking::extras::Extras;
use holdfast_api_types::message;
use holdfast_api_types::money::Money;
use holdfast_engine::Reader;
use holdfast_engine::catalogue::MealPlan;
use holdfast_engine::hold::{Line, Terms};

use super::limits::MAILED_ROOM_ROWS_MAX;
use super::stays::row;
use super::words::Words;

/// By number, without the rooms that were given up.
pub(super) fn rows(
    reader: &Reader,
    words: Words,
    terms: &Terms,
    names: &Extras,
) -> Vec<(String, String)> {
    let share_row =
        |one: &u16, next: &u16| one + 1 == *next && names.name_of(*one) == names.name_of(*next);
    let mut groups: Vec<(u16, u16, &Line)> = Vec::new();
    for (line, numbers) in terms.lines.iter().zip(terms.room_numbers()) {
        groups.extend(numbers.chunk_by(share_row).map(|run| (run[0], run[run.len() - 1], line)));
    }
    groups.sort_by_key(|(first, _, line)| (*first, line.delay));
    let mut rows = Vec::new();
    for &(first, last, line) in groups.iter().take(MAILED_ROOM_ROWS_MAX) {
        let name = names.name_of(first).map(|name| format!("{name} · ")).unwrap_or_default();
        let value =
            format!("{name}{} × {}", last - first + 1, describe(reader, words, terms, line));
        rows.push((label(words, first, last), value));
    }
    if groups.len() > MAILED_ROOM_ROWS_MAX {
        rows.push(row(words.t("Further rooms"), words.t("See the booking").to_owned()));
    }
    rows
}

/// The rooms that were given up, with their fees.
pub(super) fn cancelled_rows(words: Words, terms: &Terms) -> Vec<(String, String)> {
    let given_up = terms.stored_rooms().into_iter().flatten().filter(|it| it.is_given_up);
    let rows = given_up.take(MAILED_ROOM_ROWS_MAX).map(|rooms| {
        let fee = words.money(&Money::new(rooms.retained(), terms.currency));
        let value = format!("{} · {}: {fee}", words.t("Cancelled"), words.t("Fee for changes"));
        (label(words, rooms.numbers.start, rooms.numbers.end - 1), value)
    });
    rows.collect()
}

fn label(words: Words, first: u16, last: u16) -> String {
    let label = if first == last {
        message!("Room {number}", number = first)
    } else {
        message!("Rooms {first} to {last}", first, last)
    };
    label.in_language(words.0)
}

fn describe(reader: &Reader, words: Words, terms: &Terms, line: &Line) -> String {
    let plan = reader.rate_plan(line.rate_plan);
    let room_name = reader.room_type(line.room_type).map(|it| words.name(&it.draft.name));
    let plan_name = plan.as_ref().map(|it| words.name(&it.draft.name));
    let mut parts = vec![
        format!("{} ({})", room_name.unwrap_or_default(), plan_name.unwrap_or_default()),
        party(words, line.adults.into(), line.children.len()),
    ];
    let meal_plan = line.meals.or(plan.map(|it| it.draft.meal_plan));
    parts.extend(meal_plan.map(|it| meals(words, it).to_owned()));
    let stay = line.stay(terms.check_in);
    if stay != terms.stay() {
        parts.push([stay.check_in, stay.check_out].map(|it| words.date(it.date())).join(" – "));
    }
    parts.join(" · ")
}

/// The guests of one room.
fn party(words: Words, adults: usize, children: usize) -> String {
    let adults = match adults {
        1 => message!("1 adult"),
        count => message!("{count} adults", count),
    };
    let children = match children {
        0 => return message!("{@guests} per room", guests = adults).in_language(words.0),
        1 => message!("1 child"),
        count => message!("{count} children", count),
    };
    message!("{@adults}, {@children} per room", adults, children).in_language(words.0)
}

fn meals(words: Words, plan: MealPlan) -> &'static str {
    match plan {
        MealPlan::RoomOnly => words.t("Room only"),
        MealPlan::Breakfast => words.t("Breakfast included"),
        MealPlan::HalfBoard => words.t("Half board"),
        MealPlan::FullBoard => words.t("Full board"),
        MealPlan::AllInclusive => words.t("All inclusive"),
    }
}
