//! The record of a step in the ledger of a booking.
//!
//! **Invariant**: only a correction has the last two fields, so the other kinds have the bytes that
//! they had before there were corrections.

use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::{Amount, Currency};

use super::super::fields::{Field, Value, choices};
use crate::Malformed;
use crate::format::Fields;

/// A step in the ledger of a booking.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Paid {
    pub booking: BookingId,
    pub step: u8,
    pub kind: Kind,
    pub state: State,
    pub amount: Amount,
    pub by_hand: bool,
    /// What the guest has paid and not got back, after this step.
    pub paid: Amount,
    pub currency: Currency,
    /// Why a correction was made.
    pub reason: Option<String>,
    /// The number of the step that a reversal takes back.
    pub reverses: Option<u8>,
}

impl Field for Paid {
    fn put(&self, out: &mut Vec<u8>) {
        self.booking.put(out);
        self.step.put(out);
        self.kind.put(out);
        self.state.put(out);
        self.amount.put(out);
        self.by_hand.put(out);
        self.paid.put(out);
        self.currency.put(out);
        if self.kind.is_correction() {
            self.reason.put(out);
            self.reverses.put(out);
        }
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        let mut paid = Self {
            booking: Field::take(from)?,
            step: Field::take(from)?,
            kind: Field::take(from)?,
            state: Field::take(from)?,
            amount: Field::take(from)?,
            by_hand: Field::take(from)?,
            paid: Field::take(from)?,
            currency: Field::take(from)?,
            reason: None,
            reverses: None,
        };
        if paid.kind.is_correction() {
            paid.reason = Field::take(from)?;
            paid.reverses = Field::take(from)?;
        }
        Ok(paid)
    }

    fn show(&self) -> Value {
        let mut fields = vec![
            ("booking", self.booking.show()),
            ("step", self.step.show()),
            ("kind", self.kind.show()),
            ("state", self.state.show()),
            ("amount", self.amount.show()),
            ("by_hand", self.by_hand.show()),
            ("paid", self.paid.show()),
            ("currency", self.currency.show()),
        ];
        if self.kind.is_correction() {
            fields.extend([("reason", self.reason.show()), ("reverses", self.reverses.show())]);
        }
        Value::Record(fields)
    }
}

choices!(Kind {
    Capture = 0, "capture";
    Charge = 1, "charge";
    Refund = 2, "refund";
    Dispute = 3, "dispute";
    Inquiry = 4, "inquiry";
    ProviderRefund = 5, "provider_refund";
    Goodwill = 6, "goodwill";
    WriteOff = 7, "write_off";
    Reversal = 8, "reversal";
});

choices!(State {
    Pending = 0, "pending";
    Done = 1, "done";
    Failed = 2, "failed";
});
