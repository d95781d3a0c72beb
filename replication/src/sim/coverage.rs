//! Which commands have succeeded in the log of a simulation.
//!
//! **Invariant**: one list makes both an exhaustive `match` and the names that must be seen. A new
//! command does not compile until it is listed, and is then missing until a client sends it.

use std::collections::BTreeSet;

use holdfast_engine::command::Cold;
use holdfast_engine::hold::Terms;
use holdfast_engine::{Code, Command, Outcome, Verb};

use super::hotel::DEARER_PLAN;

macro_rules! commands {
    ($($pattern:pat,)*) => {
        const COMMANDS: &[&str] = &[$(stringify!($pattern)),*];

        fn name_of(verb: &Verb) -> &'static str {
            match verb {
                $($pattern => stringify!($pattern),)*
            }
        }
    };
}

commands! {
    Verb::Genesis(_), Verb::Tick(_), Verb::Sweep(_), Verb::AddPartner(_), Verb::AddHotel(_),
    Verb::ChangeHotel(_), Verb::SetHotelStatus(_), Verb::AddRoomType(_), Verb::ChangeRoomType(_),
    Verb::AddRatePlan(_), Verb::ChangeRatePlan(_), Verb::Allot(_), Verb::Hold(_), Verb::Extend(_),
    Verb::Release(_), Verb::BeginPayment(_), Verb::DeclinePayment(_), Verb::Confirm(_),
    Verb::Cancel(_), Verb::CheckIn(_), Verb::CheckOut(_), Verb::NoShow(_), Verb::SetTaxes(_),
    Verb::AddBlock(_), Verb::ChangeBlock(_), Verb::ReleaseBlock(_), Verb::Modify(_),
    Verb::JoinWaitlist(_), Verb::LeaveWaitlist(_), Verb::RemoveRoomType(_), Verb::RemoveRatePlan(_),
    Verb::Archive(_), Verb::AddPromo(_), Verb::ChangePromo(_), Verb::RemovePromo(_),
    Verb::SetVersion(_), Verb::ConfirmFeed(_), Verb::Transact(_), Verb::Decide(_),
    Verb::Cold(Cold::Keep(_)), Verb::Cold(Cold::Recall(_)), Verb::Undo(_),
}

const LATE_SWITCH: &str = "a switch of versions after a booking";
const COLD_ANSWER: &str = "a repeated request whose answer is cold";

type TermsCheck = fn(&Terms) -> bool;

/// What some changed booking must have.
const ROOM_CASES: [(&str, TermsCheck); 4] = [
    ("a line with its own dates", |terms| terms.dated_lines().any(|it| it.0 != terms.stay())),
    ("a moved room", |terms| terms.lines.iter().any(|line| line.rate_plan == DEARER_PLAN)),
    ("a room that is given up", |terms| terms.room(1).is_some_and(|room| room.is_given_up)),
    ("an agreed price", |terms| terms.lines.iter().any(|line| line.is_agreed)),
];

#[derive(Debug, Clone, Default)]
pub(crate) struct Coverage {
    pub seen: BTreeSet<&'static str>,
    has_booking: bool,
}

impl Coverage {
    /// Everything that a few seeds must see between them.
    pub fn required() -> Vec<&'static str> {
        let room_cases = ROOM_CASES.map(|(name, _)| name);
        COMMANDS.iter().copied().chain([LATE_SWITCH, COLD_ANSWER]).chain(room_cases).collect()
    }

    /// Called once for each entry.
    pub fn note(&mut self, commands: &[Command], outcomes: &[Outcome]) {
        for (command, outcome) in commands.iter().zip(outcomes) {
            self.has_booking |= matches!(outcome, Outcome::Booked(_));
            if let Outcome::BookingChanged(booking) = outcome {
                let met = ROOM_CASES.into_iter().filter(|(_, is_met)| is_met(&booking.terms));
                self.seen.extend(met.map(|(name, _)| name));
            }
            self.seen.extend(match (&command.verb, outcome) {
                (Verb::SetVersion(_), Outcome::Done) if self.has_booking => Some(LATE_SWITCH),
                (Verb::Hold(_), Outcome::Cold(_)) => Some(COLD_ANSWER),
                // A declined payment is the only success that is answered with a refusal.
                (_, Outcome::Refused(refusal)) if refusal.code != Code::PaymentDeclined => None,
                (_, Outcome::Replayed(_) | Outcome::Outdated | Outcome::Cold(_)) => None,
                (verb, _) => Some(name_of(verb)),
            });
        }
    }
}
