//! Why a use case about accounts failed. The contract has the words.

use holdfast_app::error::Thing;

/// Nothing was changed, unless the variant says so.
#[derive(Debug, Clone)]
pub enum Error {
    App(holdfast_app::Error),
    /// The address is unknown or the password is wrong. The attempt was counted.
    Credentials,
    /// Too many wrong passwords.
    Locked {
        retry_after_s: u32,
    },
    /// An operator has locked the account.
    Disabled,
    EmailTaken,
    /// The refresh token is not ours, or its session has ended.
    SessionEnded,
    /// The refresh token was used before. Its session was ended.
    RefreshReused,
    /// A token from a mail is wrong, used or expired.
    MailToken,
    PasswordRequired,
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

impl From<holdfast_app::Error> for Error {
    fn from(error: holdfast_app::Error) -> Self {
        Self::App(error)
    }
}

/// The thing was not found.
impl From<Thing> for Error {
    fn from(thing: Thing) -> Self {
        Self::App(holdfast_app::Error::NotFound(thing))
    }
}

/// Refuses one more if there are `most` already.
pub fn check_room(count: usize, most: usize) -> Result<(), Error> {
    if count < most { Ok(()) } else { Err(Error::Full { most }) }
}
