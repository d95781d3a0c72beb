//! What a booking may say besides its guest: who books, who sleeps in which room, and when they
//! arrive. It is encrypted with the guest's data.

use holdfast_engine::codec::Encode;
use serde::{Deserialize, Serialize};

use crate::check::Check;
use crate::limits::{NAME_GRAPHEMES_MAX, ROOM_GUESTS_MAX};
use crate::message;
use crate::text::check_line;

/// In a change, `None` keeps a field, and an empty value removes it.
#[derive(Clone, Default, PartialEq, Eq, Encode, Serialize, Deserialize)]
pub struct Extras {
    pub booker_name: Option<String>,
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

    /// The names of the rooms on one line; `None` without any.
    pub fn room_guests_line(&self) -> Option<String> {
        let names = (1..).zip(self.room_guests.as_ref()?).filter(|(_, name)| !name.is_empty());
        Some(names.map(|(room, name)| format!("({room}) {name}")).collect::<Vec<_>>().join(", "))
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
    while checked.pop_if(|name| name.is_empty()).is_some() {}
    checked
}
