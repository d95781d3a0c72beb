//! Guests without an account: their session, and their way back to a booking.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::account::check_email;
use crate::booking::spoken;
use crate::check::Check;
use crate::problem::Problem;

/// The token of a session without an account.
#[derive(Serialize, ToSchema)]
pub struct VisitorView {
    /// For the `Authorization` header. It is no JWT, and cannot be refreshed.
    pub access_token: String,
    /// Always `Bearer`.
    pub token_type: &'static str,
    /// The lifetime of the token, in seconds.
    pub expires_in_s: u64,
}

/// The booking to get back to.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LookupBody {
    /// The booking's reference. Case, spaces and hyphens do not matter.
    pub reference: String,
    /// The address that the booking was made with.
    pub email: String,
}

impl LookupBody {
    /// The reference in its standard form, and the address.
    pub fn check(&self) -> Result<(String, String), Problem> {
        Check::one(|check| (spoken::reference(&self.reference), check_email(&self.email, check)))
    }
}
