//! The record of a booking.
//!
//! A decision stands before the status, behind a tag that no status has. **Invariant**: a booking
//! without a decision has the bytes that it had before there were decisions.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::super::fields::{Field, Value};
use super::{BookingStatus, Decision, Payment, Sealed, Terms};
use crate::Malformed;
use crate::format::Fields;

const DECISION: u8 = 128;

/// One version of a booking.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Booking {
    pub id: BookingId,
    pub version: u32,
    /// The decision that this change carries out. The booking as it was before has none.
    pub decision: Option<Decision>,
    pub status: BookingStatus,
    pub terms: Terms,
    pub guest: Sealed,
    pub payment: Payment,
    /// The least fee for a cancellation, left by an earlier change.
    pub fee_floor: Amount,
    pub created_ms: LogTimeMs,
}

impl Field for Booking {
    fn put(&self, out: &mut Vec<u8>) {
        self.id.put(out);
        self.version.put(out);
        if let Some(decision) = &self.decision {
            out.push(DECISION);
            decision.put(out);
        }
        self.status.put(out);
        self.terms.put(out);
        self.guest.put(out);
        self.payment.put(out);
        self.fee_floor.put(out);
        self.created_ms.put(out);
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            id: Field::take(from)?,
            version: Field::take(from)?,
            decision: take_decision(from)?,
            status: Field::take(from)?,
            terms: Field::take(from)?,
            guest: Field::take(from)?,
            payment: Field::take(from)?,
            fee_floor: Field::take(from)?,
            created_ms: Field::take(from)?,
        })
    }

    fn show(&self) -> Value {
        let mut fields = vec![
            ("id", self.id.show()),
            ("version", self.version.show()),
            ("status", self.status.show()),
            ("terms", self.terms.show()),
            ("guest", self.guest.show()),
            ("payment", self.payment.show()),
            ("fee_floor", self.fee_floor.show()),
            ("created_ms", self.created_ms.show()),
        ];
        if let Some(decision) = &self.decision {
            fields.push(("decision", decision.show()));
        }
        Value::Record(fields)
    }
}

fn take_decision(from: &mut Fields<'_>) -> Result<Option<Decision>, Malformed> {
    if from.0.first() != Some(&DECISION) {
        return Ok(None);
    }
    u8::take(from)?;
    Decision::take(from).map(Some)
}
