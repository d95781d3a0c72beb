//! The catalogue: partners, hotels, room types and rate plans, as the partners describe them.
//!
//! Records are immutable values behind `Arc`; a change publishes a new one in the same slot.
//! Readers get a complete record with one atomic load. **Invariant**: a filled slot is never
//! emptied.

mod age_bands;
mod deposit;
mod hotel;
mod occupancy;
pub mod policy;
mod rate_plan;
mod room_type;
pub(crate) mod stay_rules;
mod text;

pub use age_bands::{AgeBand, AgeBands, ChildCharge, Guests};
pub use deposit::Deposit;
pub use hotel::{Hotel, HotelDraft, HotelStatus, Offering, Partner, TaxProfile};
pub use occupancy::{Adjustment, Derivation, Occupancies, Occupancy, OccupancyPrice};
pub use policy::{Penalty, Policy, Tier};
pub use rate_plan::{DateChanges, MealPlan, RatePlan, RatePlanDraft};
pub use room_type::{RoomType, RoomTypeDraft};
pub use stay_rules::StayRules;
pub use text::Text;
