//! The steps of a booking's ledger as events show them.

use holdfast_api_types::money::Money;
use holdfast_api_types::payment::step_result;
use holdfast_replication::feed::record::Paid;
use serde::Serialize;
use utoipa::ToSchema;

/// A step of a booking's `payment.steps` that has begun or ended. Read the booking for its reason,
/// and for what is still open.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaymentEvent {
    booking_id: String,
    /// The booking's reference.
    reference: String,
    /// The step's position in `payment.steps`, from 0. Later events about it have the same.
    number: u8,
    /// `capture`, `charge`, `refund` or `dispute`. No money moves with `inquiry`, `goodwill`,
    /// `write_off` and `reversal`.
    kind: &'static str,
    /// `pending`, `done` or `failed`; for a dispute `open`, `lost` or `won`; for an inquiry `open`
    /// or `closed`.
    result: &'static str,
    /// The step's amount.
    amount: Money,
    /// Whether the money moved outside any provider.
    by_hand: bool,
    /// The number of the step that a reversal takes back.
    reverses: Option<u8>,
}

impl From<&Paid> for PaymentEvent {
    fn from(paid: &Paid) -> Self {
        Self {
            booking_id: paid.booking.to_string(),
            reference: paid.booking.reference(),
            number: paid.step,
            kind: paid.kind.name(),
            result: step_result(paid.kind, paid.state),
            amount: Money::new(paid.amount, paid.currency),
            by_hand: paid.by_hand,
            reverses: paid.reverses,
        }
    }
}
