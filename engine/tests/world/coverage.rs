//! Counts which commands and sub-commands were generated, and which were accepted.
//!
//! **Invariant**: one list gives both the expected names and an exhaustive match, so a new variant
//! does not compile until it is expected.

use std::collections::BTreeSet;

use holdfast_engine::booking::ledger::Kind;
use holdfast_engine::command::{Act, Along, Cold, Pay};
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
        self.generated.extend(command_names(verb));
        if is_accepted(verb, outcome) {
            self.accepted.extend(command_names(verb));
        }
        self.accepted.len() > accepted_before
    }

    /// One sentence for each kind of command that was never accepted.
    pub fn gaps(&self) -> Vec<String> {
        let missing = ALL_NAMES.iter().filter(|name| !self.accepted.contains(**name));
        missing
            .map(|name| {
                let stage = if self.generated.contains(*name) { "accepted" } else { "generated" };
                format!("{name} was never {stage}")
            })
            .collect()
    }
}
