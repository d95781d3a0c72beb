//! Mails that could not be sent, for admins (docs/operating/mail.md).

use serde::Serialize;
use utoipa::ToSchema;

/// A mail that is no longer tried.
#[derive(Debug, Serialize, ToSchema)]
pub struct DeadLetterView {
    /// The part of its `Message-ID` before the `@`, unless the server replaces that header.
    pub id: String,
    /// `account`, `booking_confirmed`, `booking_changed`, `booking_cancelled`, `booking_no_show`,
    /// `payment`, `pre_arrival`, `waitlist_offer`, `price_fall` or `suspect_price`.
    pub kind: &'static str,
    pub booking_id: Option<String>,
    /// The address to which it would go now; `null` if it is no longer needed.
    pub recipient: Option<String>,
    /// `refused` by the server, `interrupted` for three days, an unusable `address`, or `unreadable`.
    pub reason: &'static str,
    /// The server's last status, if it refused; 554 for a refusal by SES's API.
    pub smtp_status: Option<u16>,
    /// How often it was tried.
    pub attempts: u32,
    pub created_at: String,
    /// When it was given up.
    #[schema(format = DateTime)]
    pub failed_at: String,
}

/// Dead letters that are tried again.
#[derive(Debug, Serialize, ToSchema)]
pub struct RetriedView {
    /// How many.
    pub queued: u32,
}
