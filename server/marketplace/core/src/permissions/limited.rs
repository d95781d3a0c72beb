//! What callers may do who have less than their role: clerks, viewers, visitors, and the token of a
//! booking.
//!
//! **Invariant:** a new operation is closed to all of them until it is named here. An operation for
//! clerks or viewers must find its hotel through [`Principal::manages`] or [`Principal::may_touch`].

use holdfast_api_types::error::permission::PermissionError;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::{Credential, Principal};

use super::Operation::{self, *};

/// Reads of one hotel, for clerks and viewers.
const HOTEL: &[Operation] = &[
    GetPartner,
    ListHotels,
    ListRoomTypes,
    GetRoomType,
    ListRatePlans,
    GetRatePlan,
    ListPhotos,
    GetPhoto,
    GetSeller,
    GetInventory,
    ReadAri,
    GetAriDigest,
    ListBlocks,
    GetBlock,
    ListHotelHolds,
    ListHotelWaitlist,
    GetWaitlistEntry,
    GetHold,
    ListHotelBookings,
    GetBooking,
    ListRooms,
    GetBookingHistory,
    ListOpenPayments,
    ListBookingReceipts,
    GetReceipt,
];

/// A hotel's revenue, for viewers.
const REPORTS: &[Operation] = &[GetDailyReport, GetPaceReport, GetSummaryReport, ListHotelReceipts];

/// The desk's own work, for clerks.
const DESK: &[Operation] = &[
    CheckIn,
    CheckOut,
    ReportNoShow,
    UndoDeskStep,
    ResendConfirmation,
    ConfirmTransfer,
    RejectClaim,
    RecordPayment,
    RecordRefund,
];

/// From a hold to a booking. The waitlist is left out, because no quota counts its offers.
const SALE: &[Operation] = &[
    CreateHold,
    GetHold,
    ExtendHold,
    ReleaseHold,
    ListPaymentMethods,
    AbandonPayment,
    CreateBooking,
];

/// What one does with a booking of one's own.
const BOOKING: &[Operation] = &[
    GetBooking,
    ListRooms,
    ChangeBooking,
    CancelBooking,
    ChangeRoom,
    GiveUpRoom,
    ClaimTransfer,
    GetSlip,
    IssueReceipt,
    ListBookingReceipts,
    GetReceipt,
];

pub(super) fn check(operation: Operation, caller: &Principal) -> Result<(), PermissionError> {
    use PermissionError::{LimitedRole, NoAccount};
    let (allowed, refusal): (&[&[Operation]], _) = match (&caller.credential, &caller.assignment) {
        (Credential::Visitor, _) => (&[SALE, BOOKING, &[ListBookings, ExportAccount]], NoAccount),
        (Credential::BookingLink { may_change: true, .. }, _) => {
            (&[BOOKING, &[ListBookings]], NoAccount)
        }
        (Credential::BookingLink { .. }, _) => {
            (&[&[GetBooking, ListRooms, ListBookings]], NoAccount)
        }
        (_, None) => return Ok(()),
        // These are about the user's own account.
        _ if ["/v1/me", "/v1/auth/"].iter().any(|it| operation.path().starts_with(it)) => {
            return Ok(());
        }
        (_, Some(it)) if it.rank == Rank::FrontDesk => (&[HOTEL, DESK, SALE, BOOKING], LimitedRole),
        (_, Some(_)) => (&[HOTEL, REPORTS], LimitedRole),
    };
    let is_public = operation.access().roles().is_none();
    if is_public || allowed.iter().any(|it| it.contains(&operation)) {
        Ok(())
    } else {
        Err(refusal)
    }
}
