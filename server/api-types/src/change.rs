//! Changes of bookings; fields that are left out do not change.

use holdfast_engine::Night;
use holdfast_engine::codec::{Appended, Encode};
use holdfast_engine::limits::BOOKING_LINES_MAX;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::booking::{GuestBody, check_requests};
use super::cause::{Initiator, Sum, check_reason};
use super::check::Check;
use super::hold::{LineBody, check_lines};
use super::money::{Money, MoneyBody, check_expected};
use super::stay::check_night;
use crate::booking::draft::GuestData;
use crate::booking::extras::Extras;
use crate::cause::draft::CauseDraft;
use crate::hold::draft::{LineDraft, meaning_of};
use crate::money::Expected;
use crate::problem::Problem;
use crate::room::RoomDraft;

/// The changes of a booking.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChangeBody {
    #[schema(example = "2027-04-13", format = Date)]
    pub check_in: Option<String>,
    #[schema(example = "2027-04-16", format = Date)]
    pub check_out: Option<String>,
    /// The new list of all lines. They are matched to the booking's rooms so that as much as possible
    /// stays as it was sold. Of equal rooms, the last one goes.
    #[schema(min_items = 1, max_items = 64)]
    pub lines: Option<Vec<LineBody>>,
    pub guest: Option<GuestBody>,
    #[schema(max_length = 1_000)]
    pub requests: Option<String>,
    /// Who books, if that is not the guest. Mails go to `guest.email` either way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 200)]
    pub booker_name: Option<String>,
    /// A name for each room, in the order of the lines; an empty one stands for the guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 50)]
    pub room_guests: Option<Vec<String>>,
    /// When the guest expects to arrive, by the hotel's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "18:30", max_length = 5)]
    pub arrival_time: Option<String>,
    /// The new total that you have agreed to pay; if it differs, the change is refused with the
    /// actual total.
    #[schema(value_type = Option<MoneyBody>)]
    pub expected_total: Option<Money>,
    /// For hotels and admins. The default is `guest` if you made the booking, and otherwise your
    /// side. Only at the guest's wish are nights retained that are no longer free to cancel. A move
    /// that names `hotel` or `marketplace` keeps its conditions, and costs the lower of the two prices.
    pub initiated_by: Option<Initiator>,
    /// For hotels and admins: a lower `balance.retained` than the policy's; 0 waives it.
    pub fee: Option<Sum>,
    /// The `balance.retained` that a dry run has shown. If it is another now, nothing changes.
    pub expected_fee: Option<Sum>,
    /// The guest and the hotel read it. That of a hotel or an admin stays in the audit trail, so
    /// leave personal data out.
    #[schema(max_length = 500)]
    pub reason: Option<String>,
    /// For hotels and admins: passes closures and rules about the stay, but never the count of rooms.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub override_restrictions: bool,
}

/// Options of a change.
#[derive(Debug, Clone, Copy, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ChangeParams {
    /// Change nothing; return what the change would cost now.
    #[serde(default)]
    pub dry_run: bool,
}

impl ChangeBody {
    pub fn check(&self) -> Result<ChangeDraft, Problem> {
        Check::one(|check| self.draft(check))
    }

    pub(crate) fn draft(&self, check: &mut Check) -> ChangeDraft {
        let night = |pointer, text: &Option<String>, check: &mut Check| {
            text.as_ref().map(|text| check_night(pointer, text, check))
        };
        ChangeDraft {
            room: None,
            overrides: self.override_restrictions,
            check_in: night("/check_in", &self.check_in, check),
            check_out: night("/check_out", &self.check_out, check),
            lines: self.lines.as_ref().map(|lines| check_lines(lines, BOOKING_LINES_MAX, check)),
            guest: self.guest.as_ref().map(|guest| guest.check(check)),
            requests: self.requests.as_ref().map(|text| check_requests(text, check)),
            extras: Extras::check(
                self.booker_name.as_deref(),
                self.room_guests.as_deref(),
                self.arrival_time.as_deref(),
                check,
            ),
            expected_total: check_expected(self.expected_total.as_ref(), check),
            cause: CauseDraft {
                initiator: self.initiated_by.map(Into::into),
                fee: self.fee.as_ref().map(|fee| fee.check("/fee", check)),
                expected_fee: (self.expected_fee.as_ref())
                    .map(|fee| fee.check("/expected_fee", check)),
                reason: check_reason("/reason", self.reason.as_deref(), check),
                is_for_last_room: false,
            },
        }
    }
}

/// The requested changes; fields that are `None` do not change.
#[derive(Debug, Default)]
pub struct ChangeDraft {
    pub check_in: Option<Night>,
    pub check_out: Option<Night>,
    pub lines: Option<Vec<LineDraft>>,
    pub guest: Option<GuestData>,
    pub requests: Option<String>,
    pub extras: Extras,
    pub expected_total: Option<Expected>,
    pub cause: CauseDraft,
    /// In place of the dates and the lines.
    pub room: Option<RoomDraft>,
    pub overrides: bool,
}

impl ChangeDraft {
    /// The meaning of the request; equal if and only if two requests ask for the same.
    pub fn meaning(&self) -> impl Encode + use<> {
        let lines = self.lines.as_deref().map(meaning_of);
        let guest = self.guest.as_ref().map(GuestData::meaning);
        let total = self.expected_total.as_ref().map(Expected::meaning);
        let stay = (self.check_in, self.check_out, lines);
        let released = (stay, guest, self.requests.clone(), total, self.cause.clone());
        let of_rooms = (self.room.is_some() || self.overrides)
            .then(|| ("rooms", self.room.clone(), self.overrides));
        Appended(Appended(released, self.extras.meaning()), of_rooms)
    }
}
