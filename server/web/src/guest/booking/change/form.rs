//! The form in which a change is chosen. It has only the fields that the caller can change.
//!
//! **Invariant:** as it opens, it asks for what is booked.

use holdfast_api_types::hold::LineView;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Night;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::limits::HOLD_LINES_MAX;
use holdfast_marketplace::bookings::Visible;
use holdfast_marketplace::bookings::options::{ChangeOptions, RoomCancellation};

use crate::guest::booking::line_fields::LineFields;
use crate::guest::booking::rooms::{number_ranges, room_facts};
use crate::guest::booking::stay_fields::{StayFields, ages};
use crate::guest::booking::summary::fixed_dates;
use crate::ledger::{initiator_name, initiators};
use crate::prelude::*;

/// The values of `guest/booking/change_fields.html`.
pub struct ChangeForm {
    pub title: String,
    /// The hidden fields, which say what is changed.
    pub subject: StayFields,
    pub gives_up: bool,
    pub options: ChangeOptions,
    pub notes: Vec<&'static str>,
    /// Links to the same stay on other days, each with its label.
    pub shifts: Vec<(&'static str, String)>,
    pub choice: LineFields,
    pub room: Option<RoomFields>,
    /// The name for the room, which may be empty; `None` if none can be set.
    pub guest_name: Option<String>,
    /// The choices of whose wish it is, for staff.
    pub initiators: Vec<(String, &'static str)>,
}

pub struct RoomFields {
    pub facts: Vec<String>,
    pub adults: u8,
    pub ages: String,
}

impl ChangeForm {
    /// `None` if the caller cannot make such a change.
    pub fn of(
        ctx: &PageContext,
        caller: &Principal,
        found: &Visible,
        lines: &[LineView],
        room: Option<&Rooms>,
    ) -> Option<Self> {
        let by = ctx.state.on_behalf_of(caller);
        let terms = &found.booking.terms;
        let mut options = by.change_options(found, room)?;
        let gives_up = ctx.param("/gives_up").is_some();
        if gives_up && by.room_cancellation(found, room?)? != RoomCancellation::Alone {
            return None;
        }
        // Lines cannot say from which night a room moves, or which of them are one room.
        let edits_lines = room.is_none()
            && options.can_move_arrival
            && lines.len() <= HOLD_LINES_MAX
            && lines.iter().all(|line| line.check_in.is_none());
        let adds = room.is_none() && !edits_lines;
        let may_enlarge = by.may_enlarge(terms);
        let has_spare = room.is_none() && may_enlarge && options.open.nights() > 0;
        let edited: &[LineView] = if edits_lines { lines } else { &[] };
        let mut choice = LineFields::new(ctx, &found.hotel, edited, has_spare.into())
            .with_exceptions(by, terms.currency);
        let next = terms.numbered_rooms().last().map_or(1, |rooms| rooms.numbers.end);
        let numbers = terms.room_numbers().into_iter().take(edited.len()).chain([vec![next]]);
        for (line, numbers) in choice.lines.iter_mut().zip(numbers) {
            line.numbers = number_ranges(&numbers);
        }

        let has_fixed_dates = by.has_fixed_dates(found, room);
        let notes = [
            has_fixed_dates.then(|| fixed_dates(ctx)),
            (!may_enlarge).then(|| ctx.t("This stay is free or has an agreed price, so your role cannot add rooms, nights or guests.")),
            adds.then(|| ctx.t("To change or cancel one room, choose it on the booking's page.")),
        ];
        let number = room.map(|room| room.numbers.start);
        let subject = [
            number.map(|number| ("/room".to_owned(), number.to_string())),
            gives_up.then(|| ("/gives_up".to_owned(), true.to_string())),
            adds.then(|| ("/adds".to_owned(), true.to_string())),
        ];
        let can_shift = options.can_move_arrival && !has_fixed_dates;
        options.can_move_arrival &= can_shift || by.may_override();
        Some(Self {
            title: match number {
                Some(number) if gives_up => ctx.t("Cancel room {0}").with(number),
                Some(number) => ctx.t("Change room {0}").with(number),
                None => ctx.t("Change booking").to_owned(),
            },
            subject: StayFields(subject.into_iter().flatten().collect()),
            gives_up,
            options,
            notes: notes.into_iter().flatten().collect(),
            shifts: if can_shift { shifts(ctx, options, number) } else { Vec::new() },
            choice,
            room: room.map(|room| RoomFields::of(ctx, found, room)),
            guest_name: number.filter(|_| !gives_up).and_then(|number| {
                let extras = ctx.state.app.personal_of(&found.booking)?.extras;
                Some(extras.name_of(number).unwrap_or_default().to_owned())
            }),
            initiators: initiators(caller)
                .into_iter()
                .map(|it| (ctx.code(it), initiator_name(ctx, it)))
                .collect(),
        })
    }

    /// The nights on which a move can begin, after the first of them.
    pub fn later_nights(&self, ctx: &PageContext) -> Vec<(Night, String)> {
        self.options.open.dates().skip(1).map(|night| (night, ctx.date(night))).collect()
    }
}

impl RoomFields {
    fn of(ctx: &PageContext, found: &Visible, room: &Rooms) -> Self {
        Self {
            facts: room_facts(ctx, &found.booking, room),
            adults: room.adults,
            // A query has no empty values: ages that were removed must not come back.
            ages: if ctx.param("/adults").is_some() { String::new() } else { ages(&room.children) },
        }
    }
}

fn shifts(
    ctx: &PageContext,
    options: ChangeOptions,
    room: Option<u16>,
) -> Vec<(&'static str, String)> {
    let stay = options.stay;
    let room = room.map(|number| format!("&/room={number}")).unwrap_or_default();
    let days = [
        (ctx.t("A day earlier"), stay.check_in.minus(1)),
        (ctx.t("A day later"), stay.check_in.plus(1)),
    ];
    let links = days.into_iter().filter(|(_, day)| *day >= options.today).map(|(label, day)| {
        (
            label,
            format!("{}?/check_in={day}&/check_out={}{room}", ctx.path(), day.plus(stay.nights())),
        )
    });
    links.collect()
}
