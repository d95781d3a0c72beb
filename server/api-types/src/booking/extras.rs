//! What a booking may say besides its guest: who books, who sleeps in which room, and when they
//! arrive. It is encrypted with the guest's data.

use holdfast_engine::codec::Encode;
use holdfast_engine::hold::Terms;
use serde::{Deserialize, Serialize};

use crate::check::Check;
use crate::hold::draft::LineDraft;
use crate::limits::{NAME_GRAPHEMES_MAX, ROOM_GUESTS_MAX};
use crate::message;
use crate::text::check_line;

/// In a change, `None` keeps a field, and an empty value removes it.
#[derive(Clone, Default, PartialEq, Eq, Encode, Serialize, Deserialize)]
pub struct Extras {
    pub booker_name: Option<String>,
    /// In a booking, by the numbers of the rooms. In a request, in the order of the lines.
    pub room_guests: Option<Vec<String>>,
    pub arrival_time: Option<String>,
}

impl std::fmt::Debug for Extras {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Extras")
    }
}

impl Extras {
    pub(crate) fn check(
        booker_name: Option<&str>,
        room_guests: Option<&[String]>,
        arrival_time: Option<&str>,
        check: &mut Check,
    ) -> Self {
        if let Some(time) = arrival_time.filter(|time| !time.is_empty()) {
            check.minute_of_day("/arrival_time", time);
        }
        Self {
            booker_name: booker_name
                .map(|it| check_line("/booker_name", it, 0..=NAME_GRAPHEMES_MAX, check)),
            room_guests: room_guests.map(|names| check_names(names, check)),
            arrival_time: arrival_time.map(str::to_owned),
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// What a booking has after this change.
    #[must_use]
    pub fn over(self, before: Self) -> Self {
        Self {
            booker_name: self.booker_name.or(before.booker_name).filter(|it| !it.is_empty()),
            room_guests: self.room_guests.or(before.room_guests).filter(|it| !it.is_empty()),
            arrival_time: self.arrival_time.or(before.arrival_time).filter(|it| !it.is_empty()),
        }
    }

    /// The name for a room, if it has one of its own.
    pub fn name_of(&self, number: u16) -> Option<&str> {
        let name = self.room_guests.as_ref()?.get(usize::from(number.checked_sub(1)?))?;
        Some(name.as_str()).filter(|name| !name.is_empty())
    }

    /// Names a room. An empty name stands for the booking's guest.
    pub fn set_name(&mut self, number: u16, name: &str) {
        let mut names = self.room_guests.take().unwrap_or_default();
        names.resize(names.len().max(number.into()), String::new());
        if let Some(own) = names.get_mut(usize::from(number).wrapping_sub(1)) {
            name.clone_into(own);
        }
        self.room_guests = trimmed(names);
    }

    /// Equal lines of a request become one, which numbers their rooms in another order.
    pub(crate) fn follow_joined_lines(&mut self, lines: &[LineDraft]) {
        let Some(names) = self.room_guests.take() else { return };
        let mut names = names.into_iter();
        let mut of_lines = Vec::from_iter(lines.iter().map(|line| {
            let first_equal = lines.iter().position(|other| other.kind() == line.kind());
            (
                first_equal,
                Vec::from_iter((0..line.quantity).map(|_| names.next().unwrap_or_default())),
            )
        }));
        of_lines.sort_by_key(|(first_equal, _)| *first_equal);
        self.room_guests =
            trimmed(of_lines.into_iter().flat_map(|(_, own)| own).chain(names).collect());
    }

    /// The names as replies show them: in the order of the lines, without rooms that were given up.
    pub fn names_by_lines(&self, terms: &Terms) -> Option<Vec<String>> {
        if terms.stored_rooms().is_none() {
            return trimmed(
                self.room_guests.as_ref()?.iter().take(ROOM_GUESTS_MAX).cloned().collect(),
            );
        }
        let numbers = terms.room_order().into_iter().take(ROOM_GUESTS_MAX);
        trimmed(numbers.map(|number| self.name_of(number).unwrap_or_default().to_owned()).collect())
    }

    /// The names of the rooms on one line; `None` without any.
    pub fn room_guests_line(&self, terms: &Terms) -> Option<String> {
        let named = |number| Some(format!("({number}) {}", self.name_of(number)?));
        let names: Vec<_> = terms.room_order().into_iter().filter_map(named).collect();
        (!names.is_empty()).then(|| names.join(", "))
    }

    /// Its part in the meaning of a request.
    pub(crate) fn meaning(&self) -> Option<Self> {
        (!self.is_empty()).then(|| self.clone())
    }
}

fn check_names(names: &[String], check: &mut Check) -> Vec<String> {
    if names.len() > ROOM_GUESTS_MAX {
        let detail = message!("must have at most {most} items", most = ROOM_GUESTS_MAX);
        check.fault("/room_guests", "list.too_long", detail);
        return Vec::new();
    }
    let mut checked = Vec::new();
    for (at, name) in names.iter().enumerate() {
        checked.push(check_line(
            &format!("/room_guests/{at}"),
            name,
            0..=NAME_GRAPHEMES_MAX,
            check,
        ));
    }
    trimmed(checked).unwrap_or_default()
}

/// Without empty names at the end; `None` if none is left.
fn trimmed(mut names: Vec<String>) -> Option<Vec<String>> {
    while names.pop_if(|name| name.is_empty()).is_some() {}
    Some(names).filter(|names| !names.is_empty())
}
