//! Why a use case about accounts failed, and why a token is refused.

use crate::error::Error;

/// Nothing was changed, unless the variant says so.
#[derive(Debug, Clone, Copy)]
pub enum AccountError {
    /// The address is unknown or the password is wrong. The attempt was counted.
    Credentials,
    /// Too many wrong passwords.
    Locked {
        retry_after_s: u32,
    },
    /// An operator has locked the account.
    Disabled,
    EmailTaken,
    /// An invitation is for another address than that of the caller's account.
    NotInvited,
    /// The external issuer's claims give the user their role.
    RoleOfIssuer,
    /// The refresh token is not ours, or its session has ended.
    SessionEnded,
    /// The refresh token was used before. Its session was ended.
    RefreshReused,
    /// A token from a mail is wrong, used or expired.
    MailToken,
    PasswordRequired,
    /// A token to verify an address comes without the account's credential.
    ProofRequired,
    /// The password is right, and the account has a second factor.
    TotpRequired,
    /// The code of the second factor is wrong or used. The attempt was counted.
    TotpWrong,
    /// A second factor is in use already, or none is being set up.
    TotpState,
    /// Only the reader of an address's mail may do this with its account.
    NeedsVerification,
    /// An admin would lock themselves out.
    OwnLock,
    /// The booking has an e-mail address, under which its guest is erased.
    HasAddress,
    /// It can be done `most` times an hour.
    TooOften {
        most: u16,
        retry_after_s: u32,
    },
    /// The user is an admin, or belongs to an organisation.
    NotAGuest,
    /// The organisation would have no owner.
    LastOwner,
    /// The person has a stay that is not over, or is paying for one.
    HasBookings,
    /// The person owes money or is owed some, or a payment of theirs is pending or disputed.
    HasOpenMoney,
    /// The user has booked under an address that they have not verified.
    Unverified,
    /// An expiry is not in the future.
    ExpiryPast,
    /// There are `most` of them already.
    Full {
        most: usize,
    },
}

/// Refuses one more if there are `most` already.
pub fn check_room(count: usize, most: usize) -> Result<(), Error> {
    if count < most { Ok(()) } else { Err(AccountError::Full { most }.into()) }
}

/// Why a token is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenRefusal {
    #[error("The token was not issued by this deployment, or it was changed.")]
    Invalid,
    #[error("The token has expired; get a new one.")]
    Expired,
    #[error("The token is not valid yet (`nbf`); wait, or correct your issuer's clock.")]
    NotYetValid,
    #[error("The token is for another audience (`aud`); get one for this deployment.")]
    Audience,
    #[error("The token's key (`kid`) is unknown; get a new token.")]
    UnknownKey,
    #[error("The token has critical extensions (`crit`), which are not supported.")]
    Critical,
    #[error("The session has ended, or the API key is wrong or was revoked.")]
    Revoked,
}

impl TokenRefusal {
    /// The code of the problem.
    pub fn code(self) -> &'static str {
        match self {
            Self::Invalid => "auth.invalid",
            Self::Expired => "auth.expired",
            Self::NotYetValid => "auth.not_yet_valid",
            Self::Audience => "auth.audience",
            Self::UnknownKey => "auth.unknown_key",
            Self::Critical => "auth.critical",
            Self::Revoked => "auth.revoked",
        }
    }
}
