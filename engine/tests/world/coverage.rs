//! Counts which commands and sub-commands were generated, and which were accepted.
//!
//! **Invariant**: one list gives both the expected names and an exhaustive match, so a new variant
//! does not compile until it is expected.

use std::collections::BTreeSet;

use holdfast_engine::booking::Status;
use holdfast_engine::booking::ledger::Kind;
use holdfast_engine::catalogue::DateChanges;
use holdfast_engine::command::{Act, Along, Cold, Hold, Pay, Tick};
use holdfast_engine::stay::StayRequest;
use holdfast_engine::{Code, Outcome, Verb};

trait VariantName {
    fn variant_name(&self) -> &'static str;
}

macro_rules! variants {
    ($($enum:ident: $($variant:ident),+;)+) => {
        const ALL_NAMES: &[&str] =
            &[$($(concat!(stringify!($enum), "::", stringify!($variant)),)+)+];

        $(impl VariantName for $enum {
            fn variant_name(&self) -> &'static str {
                match self {
                    $(Self::$variant { .. } => {
                        concat!(stringify!($enum), "::", stringify!($variant))
                    })+
                }
            }
        })+
    };
}

variants! {
    Verb: Genesis, Tick, Sweep, AddPartner, AddHotel, ChangeHotel, SetHotelStatus, AddRoomType,
        ChangeRoomType, AddRatePlan, ChangeRatePlan, Allot, Hold, Extend, Release, BeginPayment,
        DeclinePayment, Confirm, Cancel, CheckIn, CheckOut, NoShow, SetTaxes, AddBlock, ChangeBlock,
        ReleaseBlock, Modify, JoinWaitlist, LeaveWaitlist, RemoveRoomType, RemoveRatePlan, Archive,
        AddPromo, ChangePromo, RemovePromo, SetVersion, ConfirmFeed, Transact, Decide, Cold, Undo;
    Along: AddPartner, ChangeHotel, SetHotelStatus, Suspend, Resume, Transfer, Allot, Pay,
        DestroyKeys, AllotIfUnchanged, AddRoomType, ChangeRoomType, AddRatePlan, ChangeRatePlan,
        AllotStaged, AddHotel, Withhold, Archive;
    Pay: Record, Await, Arrive, Agreed;
    Kind: Capture, Charge, Refund, Dispute, Inquiry, ProviderRefund, Goodwill, WriteOff, Reversal;
    Act: Cancel, Modify, NoShow;
    Cold: Keep, Recall;
}

/// The change that goes with a transaction.
pub fn along_of(verb: &Verb) -> Option<&Along> {
    if let Verb::Transact(transact) = verb { transact.along.as_ref() } else { None }
}

/// The names of a command and its sub-commands, such as `Verb::Decide` and `Act::Cancel`.
pub fn command_names(verb: &Verb) -> Vec<&'static str> {
    let mut names = vec![verb.variant_name()];
    match verb {
        Verb::Decide(decide) => names.push(decide.act.variant_name()),
        Verb::Cold(cold) => names.push(cold.variant_name()),
        _ => names.extend(along_of(verb).map(Along::variant_name)),
    }
    if let Some(Along::Pay(pay)) = along_of(verb) {
        names.push(pay.variant_name());
        if let Pay::Record(record) = &**pay {
            names.push(record.step.kind.variant_name());
        }
    }
    names
}

fn change_of(verb: &Verb) -> Option<&StayRequest> {
    match verb {
        Verb::Modify(modify) => Some(&modify.wanted),
        Verb::Decide(decide) => match &decide.act {
            Act::Modify(modify) => Some(&modify.wanted),
            Act::Cancel(_) | Act::NoShow(_) => None,
        },
        _ => None,
    }
}

/// The uses of numbered rooms, which have no variants of their own, and whether this command is one.
fn room_cases(verb: &Verb, outcome: &Outcome) -> Vec<(&'static str, bool)> {
    let hold = if let Verb::Hold(hold) = verb { Some(hold) } else { None };
    let mut held_lines = hold.into_iter().flat_map(|hold| &hold.lines);
    let plan = if let Verb::ChangeRatePlan(change) = verb { Some(&change.draft) } else { None };
    let fixes_dates = plan.is_some_and(|plan| plan.date_changes == DateChanges::WhileFree);
    let wanted = change_of(verb).cloned().unwrap_or_default();
    let lines = wanted.lines.unwrap_or_default();
    let gives_up = wanted.room.as_ref().is_some_and(|room| room.gives_up);
    let room = wanted.room.filter(|_| !gives_up).unwrap_or_default();
    let moved = match outcome {
        Outcome::BookingChanged(booking) if room.moves.is_some() => Some(booking),
        _ => None,
    };
    let is_for_last_room = matches!(verb, Verb::Decide(decide) if decide.cause.is_for_last_room);
    vec![
        ("a hold that overrides", hold.is_some_and(Hold::overrides)),
        ("a hold at an agreed price", held_lines.any(|line| line.agreed_total.is_some())),
        ("a plan that fixes the dates", fixes_dates),
        ("a change that overrides", wanted.overrides),
        ("a line with dates", lines.iter().any(|line| line.stay.is_some())),
        ("a line at an agreed price", lines.iter().any(|line| line.agreed_total.is_some())),
        ("giving up a room", gives_up),
        ("giving up the last room", is_for_last_room),
        ("a room with other dates", room.check_in.or(room.check_out).is_some()),
        ("a room with other adults", room.adults.is_some()),
        ("a room with other children", room.children.is_some()),
        ("a room at an agreed price", room.agreed_total.is_some()),
        ("a move of all open nights", room.moves.is_some_and(|to| to.from.is_none())),
        ("a move from a given night", room.moves.is_some_and(|to| to.from.is_some())),
        ("a move that names its initiator", room.moves.is_some() && wanted.names_initiator),
        ("a move in house", moved.is_some_and(|booking| booking.status == Status::CheckedIn)),
        ("a move from a block", moved.is_some_and(|booking| booking.terms.block().is_some())),
    ]
}

fn is_accepted(verb: &Verb, outcome: &Outcome) -> bool {
    match outcome {
        // This refusal is the success of `DeclinePayment`.
        Outcome::Refused(refusal) => refusal.code == Code::PaymentDeclined,
        Outcome::Replayed(_) | Outcome::Outdated | Outcome::Cold(_) => false,
        Outcome::Allotted(_) => !matches!(along_of(verb), Some(Along::AllotStaged(_))),
        _ => true,
    }
}

#[derive(Debug, Default)]
pub struct Coverage {
    generated: BTreeSet<&'static str>,
    accepted: BTreeSet<&'static str>,
}

impl Coverage {
    /// Returns whether this is the first accepted command of its kind.
    pub fn record(&mut self, verb: &Verb, outcome: &Outcome) -> bool {
        let accepted_before = self.accepted.len();
        let mut names = command_names(verb);
        names.extend(room_cases(verb, outcome).iter().filter(|case| case.1).map(|case| case.0));
        self.generated.extend(names.iter().copied());
        if is_accepted(verb, outcome) {
            self.accepted.extend(names);
        }
        self.accepted.len() > accepted_before
    }

    /// The uses of numbered rooms that were never accepted.
    pub fn missing_room_cases(&self) -> BTreeSet<&'static str> {
        let cases = room_cases(&Verb::Tick(Tick), &Outcome::Done);
        cases.iter().map(|case| case.0).filter(|name| !self.accepted.contains(*name)).collect()
    }

    /// One sentence for each kind of command that was never accepted.
    pub fn gaps(&self) -> Vec<String> {
        let cases = self.missing_room_cases();
        let expected = ALL_NAMES.iter().chain(&cases);
        let missing = expected.filter(|name| !self.accepted.contains(**name));
        missing
            .map(|name| {
                let stage = if self.generated.contains(*name) { "accepted" } else { "generated" };
                format!("{name} was never {stage}")
            })
            .collect()
    }
}
