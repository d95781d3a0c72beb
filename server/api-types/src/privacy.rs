//! The export of a person's data.

use serde::Serialize;
use utoipa::ToSchema;

use crate::account::{SessionView, UserView};
use crate::booking::BookingView;
use crate::hold::HoldView;
use crate::organisation::Rank;
use crate::payment::claim::SlipView;
use crate::receipt::ReceiptView;
use crate::saved_search::SavedSearchView;
use crate::waitlist::WaitlistView;

/// Everything that is held about you.
#[derive(Serialize, ToSchema)]
pub struct ExportView {
    /// When this document was made.
    #[schema(format = DateTime)]
    pub exported_at: String,
    /// Your account; `null` for a token of the command line, or an issuer's user without a verified address.
    pub user: Option<UserView>,
    /// Whether your account has a second factor. Its secret is never shown again.
    pub totp_enabled: bool,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
    /// Your sign-ins.
    pub sessions: Vec<SessionView>,
    /// Those that you have made as a guest and, if your address is verified, all under that
    /// address. Newest first, archived ones included.
    pub bookings: Vec<BookingView>,
    /// The number of older bookings that are left out.
    pub more_bookings: u32,
    /// The receipts of the bookings that you have made, newest first.
    pub receipts: Vec<ReceiptView>,
    /// Your holds that are still kept, newest first.
    pub holds: Vec<HoldView>,
    /// Whether `holds` may lack some that have ended. A busy deployment keeps those on disk for a
    /// day or two, where they are found only by their ids. They have no name and no address.
    pub may_omit_ended_holds: bool,
    /// Your waitlist entries that are still kept, newest first.
    pub waitlist: Vec<WaitlistView>,
    /// Your saved searches, oldest first.
    pub saved_searches: Vec<SavedSearchView>,
    /// Open invitations to your address, if it is verified.
    pub invitations: Vec<InvitedView>,
    /// The slips of your PromptPay claims that no hotel has answered yet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false, max_items = 64)]
    pub slips: Vec<SlipView>,
}

/// An invitation that you have received.
#[derive(Serialize, ToSchema)]
pub struct InvitedView {
    #[schema(example = "inv_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// The organisation that invites you.
    pub partner_id: String,
    /// The role that you would have.
    pub role: Rank,
    pub expires_at: String,
}
