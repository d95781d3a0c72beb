//! What admins see of the money in the marketplace's account at Stripe.

use holdfast_engine::codec::{Decode, Encode};
use serde::Serialize;
use utoipa::ToSchema;

use crate::money::Money;
use crate::text::Text;

/// `step`: a capture, charge or refund has had no result for an hour.
// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DifferenceKind {
    Payment,
    Refund,
    Step,
}

/// Money about which Stripe and a booking's ledger disagree.
#[derive(Debug, Serialize, ToSchema)]
pub struct DifferenceView {
    pub kind: DifferenceKind,
    pub booking_id: String,
    /// Stripe's id of the payment or refund.
    pub provider_reference: String,
    /// What has moved there. It is missing if the key cannot see it, and for a `step`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub at_provider: Option<Money>,
    /// What the ledger has. It is missing if there is no such booking.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub in_ledger: Option<Money>,
    /// When it was first found, or the step began.
    #[schema(format = DateTime)]
    pub since: String,
}

/// One page of the differences.
#[derive(Debug, Serialize, ToSchema)]
pub struct DifferencesView {
    /// When Stripe's lists were last compared; `null` before the first time.
    #[schema(format = DateTime)]
    pub compared_at: Option<String>,
    pub items: Vec<DifferenceView>,
    /// The `cursor` of the next page; `null` on the last.
    pub next_cursor: Option<String>,
}

/// What Stripe has moved for the bookings of one hotel, in one currency.
#[derive(Debug, Serialize, ToSchema)]
pub struct Holding {
    pub hotel_id: String,
    /// The hotel's name now.
    pub hotel_name: Text,
    /// Captures and charges.
    pub received: Money,
    /// Also in Stripe's dashboard.
    pub refunded: Money,
    /// By disputes that are open or lost.
    pub charged_back: Money,
    /// `received − refunded − charged_back`, before Stripe's fees and your payouts.
    pub held: Money,
    /// The part of `held` whose stays are not over, and which may still be refunded.
    pub held_for_future_stays: Money,
}

/// The holdings of all hotels that have any.
#[derive(Debug, Serialize, ToSchema)]
pub struct HoldingsView {
    #[schema(max_items = 1_048_576)]
    pub items: Vec<Holding>,
}
