//! The words for errors about accounts, organisations and keys.

use http::StatusCode;

use crate::error::account::{AccountError, TokenRefusal};
use crate::language::Message;
use crate::message;
use crate::problem::Problem;

impl From<TokenRefusal> for Problem {
    fn from(refused: TokenRefusal) -> Self {
        Self::unauthorized(refused.code(), Message::rendered(refused.to_string()))
    }
}

impl From<AccountError> for Problem {
    fn from(error: AccountError) -> Self {
        let wait = |code, detail: Message, seconds| {
            Self::new(StatusCode::TOO_MANY_REQUESTS, code, detail).retry_after(seconds)
        };
        match error {
            AccountError::Credentials => Self::unauthorized(
                "auth.invalid_credentials",
                "The e-mail address or the password is wrong.",
            ),
            AccountError::Locked { retry_after_s } => wait(
                "auth.locked",
                message!("Too many wrong passwords were tried. Wait, or reset the password."),
                retry_after_s,
            ),
            AccountError::Disabled => Self::new(
                StatusCode::FORBIDDEN,
                "auth.disabled",
                "This account is locked; contact the marketplace.",
            ),
            AccountError::TotpRequired => Self::unauthorized(
                "auth.totp_required",
                "Sign in with the code from your authenticator app.",
            ),
            AccountError::TotpWrong => Self::field(
                "/totp",
                "auth.totp_invalid",
                "is wrong or was used; enter the next code",
            ),
            AccountError::TotpState => Self::conflict(
                "auth.totp_state",
                "The second factor is on already, or its set-up has expired.",
            ),
            AccountError::NeedsVerification => {
                Self::conflict("user.unverified", "Verify the e-mail address first.")
            }
            AccountError::OwnLock => Self::forbidden("You cannot lock your own account."),
            AccountError::HasAddress => Self::conflict(
                "booking.has_address",
                "This booking has an e-mail address. Its guest is erased by that address.",
            ),
            AccountError::EmailTaken => Self::conflict(
                "auth.email_taken",
                "This address has an account. Sign in, or reset its password.",
            ),
            AccountError::SessionEnded => Self::unauthorized(
                "auth.revoked",
                "The refresh token is wrong, or its session has ended; sign in again.",
            ),
            AccountError::RefreshReused => Self::unauthorized(
                "auth.refresh_reused",
                "This refresh token was used before, so its session was ended; sign in again.",
            ),
            AccountError::MailToken => Self::field(
                "/token",
                "token.invalid",
                "is wrong, used or expired; request a new mail",
            ),
            AccountError::ProofRequired => Self::field(
                "/password",
                "field.required",
                "required unless you are signed in to this account; if you did not create it, \
                 reset its password",
            ),
            AccountError::NotInvited => {
                Self::forbidden("Sign in with the invited e-mail address, and verify it first.")
            }
            AccountError::RoleOfIssuer => {
                Self::forbidden("The sign-in service gives this user their role. Change it there.")
            }
            AccountError::PasswordRequired => Self::field(
                "/password",
                "field.required",
                "required unless you are signed in with the invited address",
            ),
            AccountError::TooOften { most, retry_after_s } => wait(
                "auth.too_often",
                message!("This can be done at most {most} times an hour; wait.", most),
                retry_after_s,
            ),
            AccountError::NotAGuest => Self::conflict(
                "user.has_role",
                "The user is an admin or already belongs to an organisation.",
            ),
            AccountError::LastOwner => Self::conflict(
                "partner.last_owner",
                "An organisation needs an owner; invite another one first.",
            ),
            AccountError::HasBookings => Self::conflict(
                "user.has_bookings",
                "A stay is not over, or is being paid for. Cancel it, or wait until after check-out. If somebody else has booked it, contact the marketplace.",
            ),
            AccountError::HasOpenMoney => Self::conflict(
                "user.has_open_money",
                "A refund, a payment or a dispute is still open. Wait until it is settled, or ask the hotel.",
            ),
            AccountError::Unverified => Self::conflict(
                "user.unverified",
                "Verify the e-mail address first, so that the bookings made under it are erased too.",
            ),
            AccountError::ExpiryPast => {
                Self::field("/expires_at", "instant.invalid", "must be in the future")
            }
            AccountError::Full { most } => {
                let detail =
                    message!("There may be at most {most} of these; remove one first.", most);
                Self::conflict("capacity.share_reached", detail).with("limit", most)
            }
        }
    }
}
