//! Access that a user or an API key hands on without a session: an upload URL, or the link of a booking.
//!
//! **Invariant:** it ends for good with a reset, a lock or a removal of that user, or when the key is revoked.

use holdfast_api_types::error::Error;
use holdfast_api_types::principal::{Credential, Principal};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::UserId;

use crate::app::App;
use crate::random;
use crate::registry::{Row, Table, Transaction};

/// Stored by the id of what is granted.
#[derive(Encode, Decode)]
pub(crate) struct Grant {
    by: UserId,
    salt: u128,
    until_ms: LogTimeMs,
}

/// Stored by the user or the key. Only grants with this salt count.
#[derive(Encode, Decode)]
struct Salt(u128);

impl Row for Grant {
    type Id = u128;
    const TABLE: Table = Table::Grants;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.until_ms)
    }
}

impl Row for Salt {
    type Id = UserId;
    const TABLE: Table = Table::GrantSalts;
}

pub fn grant(
    transaction: &mut Transaction<'_>,
    by: &Principal,
    id: u128,
    until_ms: LogTimeMs,
) -> Result<(), Error> {
    if by.credential == Credential::Token {
        transaction.remove::<Grant>(id);
        return Ok(());
    }
    let salt = transaction.get(by.own_id())?.unwrap_or_else(|| {
        let salt = Salt(random::bits());
        transaction.put(by.own_id(), &salt);
        salt
    });
    transaction.put(id, &Grant { by: by.own_id(), salt: salt.0, until_ms });
    Ok(())
}

/// Ends all grants of a user or a key.
pub fn withdraw(transaction: &mut Transaction<'_>, by: u128) {
    transaction.remove::<Salt>(UserId(by));
}

impl App {
    pub fn is_withdrawn(&self, id: u128) -> bool {
        let holds =
            |grant: Grant| matches!(self.row(grant.by), Ok(Some(Salt(salt))) if salt == grant.salt);
        !self.row(id).is_ok_and(|grant| grant.is_none_or(holds))
    }
}
