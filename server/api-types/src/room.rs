//! The rooms of a booking, and the change of one of them.

use holdfast_engine::Night;
use holdfast_engine::codec::Encode;
use holdfast_engine::money::Amount;
use holdfast_engine::stay::by_age;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::booking::BookingStatus;
use crate::cause::draft::StatedAmount;
use crate::cause::{CancelParams, Initiator, Sum};
use crate::change::{ChangeBody, ChangeDraft};
use crate::check::Check;
use crate::hold::{check_agreed, check_children};
use crate::limits::NAME_GRAPHEMES_MAX;
use crate::money::{Money, MoneyBody};
use crate::problem::Problem;
use crate::rate_plan::{DateChanges, MealPlan};
use crate::stay::check_night;
use crate::text::check_line;

/// A room of a booking.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RoomView {
    /// From 1. It never changes, and is not used again.
    pub number: u16,
    /// That of the booking, by the room's own dates. A room that was given up is `cancelled`, has no
    /// nights, and a total of 0.
    pub status: BookingStatus,
    /// The name for this room, or else the booking's guest; `null` after an erasure.
    pub guest_name: Option<String>,
    pub adults: u8,
    /// Ages of the children, in years.
    pub children_ages: Vec<u8>,
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    /// Its nights, including taxes.
    pub total: Money,
    /// What it costs besides, for what the guest gave up when that was no longer free.
    pub retained: Money,
    /// Of its first night.
    pub meal_plan: MealPlan,
    /// As it was sold.
    pub date_changes: DateChanges,
    /// Whether the hotel has agreed a price in place of the calendar's.
    pub agreed: bool,
    /// Its nights, in order.
    pub nights: Vec<RoomNightView>,
}

/// A night of a room.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RoomNightView {
    /// The date on which the night begins.
    #[schema(format = Date)]
    pub date: String,
    pub room_type_id: String,
    pub rate_plan_id: String,
    /// As it was sold.
    pub meal_plan: MealPlan,
    /// Including its share of service charge and taxes.
    pub total: Money,
}

/// The change of one room. What it does not name stays as it was sold.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RoomChangeBody {
    /// The first night of a move. Default: the room's first night that is not over.
    #[schema(example = "2027-04-14", format = Date)]
    pub from: Option<String>,
    /// Moves to this room type. Without `rate_plan_id`, to its only plan, or to the one that is like
    /// the room's present plan.
    pub room_type_id: Option<String>,
    /// Moves to this plan and its room type.
    pub rate_plan_id: Option<String>,
    #[schema(example = "2027-04-13", format = Date)]
    pub check_in: Option<String>,
    #[schema(example = "2027-04-16", format = Date)]
    pub check_out: Option<String>,
    #[schema(minimum = 1)]
    pub adults: Option<u8>,
    /// Ages of all its children, in years.
    pub children_ages: Option<Vec<u8>>,
    /// An empty name stands for the booking's guest.
    #[schema(max_length = 200)]
    pub guest_name: Option<String>,
    /// For hotels and admins, but not for clerks: the price of all the room's nights, including taxes.
    pub agreed_total: Option<Sum>,
    /// For hotels and admins: passes closures and rules about the stay, but never the count of rooms.
    #[serde(default)]
    pub override_restrictions: bool,
    /// The booking's new total that you have agreed to pay; if it differs, nothing changes.
    #[schema(value_type = Option<MoneyBody>)]
    pub expected_total: Option<Money>,
    /// For hotels and admins. A move that names `hotel` or `marketplace` keeps the room's conditions,
    /// and costs the lower of the old and the new price.
    pub initiated_by: Option<Initiator>,
    /// For hotels and admins: a lower `retained` for this room than the policy's; 0 waives it.
    pub fee: Option<Sum>,
    /// The `balance.retained` that a dry run has shown. If it is another now, nothing changes.
    pub expected_fee: Option<Sum>,
    /// The guest and the hotel read it. That of a hotel or an admin stays in the audit trail, so
    /// leave personal data out.
    #[schema(max_length = 500)]
    pub reason: Option<String>,
}

/// The change of one room after its validation.
#[derive(Clone, Default, PartialEq, Eq, Encode)]
pub struct RoomDraft {
    pub number: u16,
    pub gives_up: bool,
    pub from: Option<Night>,
    pub room_type_id: Option<String>,
    pub rate_plan_id: Option<String>,
    pub check_in: Option<Night>,
    pub check_out: Option<Night>,
    pub adults: Option<u8>,
    /// Sorted.
    pub children: Option<Vec<u8>>,
    pub guest_name: Option<String>,
    pub agreed_total: Option<StatedAmount>,
}

impl std::fmt::Debug for RoomDraft {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "RoomDraft({})", self.number)
    }
}

impl RoomChangeBody {
    pub fn check(&self, number: u16) -> Result<ChangeDraft, Problem> {
        Check::one(|check| {
            let of_booking = ChangeBody {
                override_restrictions: self.override_restrictions,
                expected_total: self.expected_total.clone(),
                initiated_by: self.initiated_by,
                fee: self.fee.clone(),
                expected_fee: self.expected_fee.clone(),
                reason: self.reason.clone(),
                ..ChangeBody::default()
            };
            ChangeDraft { room: Some(self.draft(number, check)), ..of_booking.draft(check) }
        })
    }

    fn draft(&self, number: u16, check: &mut Check) -> RoomDraft {
        if self.from.is_some() && self.room_type_id.is_none() && self.rate_plan_id.is_none() {
            check.fault(
                "/from",
                "field.unexpected",
                "is only for a move to another room type or plan",
            );
        }
        self.children_ages.iter().for_each(|ages| check_children(&"/children_ages", ages, check));
        RoomDraft {
            number,
            gives_up: false,
            from: self.from.as_ref().map(|text| check_night("/from", text, check)),
            room_type_id: self.room_type_id.clone(),
            rate_plan_id: self.rate_plan_id.clone(),
            check_in: self.check_in.as_ref().map(|text| check_night("/check_in", text, check)),
            check_out: self.check_out.as_ref().map(|text| check_night("/check_out", text, check)),
            adults: self.adults.map(|adults| check.range("/adults", adults, 1..=u8::MAX)),
            children: self.children_ages.as_ref().map(|ages| by_age(ages).to_vec()),
            guest_name: (self.guest_name.as_ref())
                .map(|name| check_line("/guest_name", name, 0..=NAME_GRAPHEMES_MAX, check)),
            agreed_total: self
                .agreed_total
                .as_ref()
                .map(|sum| check_agreed("/agreed_total", sum, check)),
        }
    }
}

/// Options for giving up a room.
#[derive(Debug, Clone, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct GiveUpParams {
    /// Change nothing; return what it would cost now.
    #[serde(default)]
    pub dry_run: bool,
    /// For hotels and admins. The default is `guest` if you made the booking, and otherwise your
    /// side. If you relay a guest's wish, say `guest`: only then does the policy's fee apply.
    #[param(inline)]
    pub initiated_by: Option<Initiator>,
    /// For hotels and admins: a lower fee for this room than the policy's, in minor units; 0 waives it.
    pub fee: Option<u64>,
    /// The `balance.retained` that a dry run has shown, or for the last room its `cancellation.fee`, in
    /// minor units. If it is another now, nothing changes.
    pub expected_fee: Option<u64>,
    /// The booking's `total` that a dry run has shown, in minor units. If it differs, nothing changes.
    pub expected_total: Option<u64>,
    /// The guest and the hotel read it. That of a hotel or an admin stays in the audit trail, so
    /// leave personal data out.
    #[param(max_length = 500)]
    pub reason: Option<String>,
}

/// A request to give up a room, after its validation.
#[derive(Debug, Clone, Default)]
pub struct GiveUpDraft {
    pub number: u16,
    pub cause: crate::cause::draft::CauseDraft,
    pub expected_total: Option<Amount>,
    pub dry_run: bool,
}

impl GiveUpParams {
    pub fn check(self, number: u16) -> Result<GiveUpDraft, Problem> {
        let Self { dry_run, initiated_by, fee, expected_fee, expected_total, reason } = self;
        let cause = CancelParams { dry_run, initiated_by, fee, expected_fee, reason }.check()?;
        let expected_total =
            expected_total.map(|total| total.try_into().map_or(Amount::MAX, Amount));
        Ok(GiveUpDraft { number, cause, expected_total, dry_run })
    }
}
