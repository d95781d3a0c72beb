//! Hourly limits, counted by all nodes together, on what anybody can ask for and what leaves
//! something behind: mails, accounts, entries in the audit trail.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{self, Decode, Encode};
use holdfast_engine::ids::{BookingId, PartnerId, SessionId, UserId};

use crate::accounts::limits::{
    FOUNDINGS_PER_HOUR_MAX, LOOKUPS_PER_HOUR_MAX, MAILS_PER_HOUR_MAX, REFRESHES_PER_HOUR_MAX,
    REGISTRATIONS_PER_HOUR_MAX, TOTP_CODES_PER_HOUR_MAX,
};
use crate::accounts::lockout::seconds_until;
use crate::accounts::{AccountError, Identity, Network};
use crate::registry::{Row, Table, Transaction};
use crate::{App, Error};

const HOUR_MS: u64 = 3_600_000;

/// What is counted. Mails name the digest of their address.
#[derive(Clone, Copy, PartialEq, Eq, Encode)]
pub enum Counted {
    ResetMails(u128),
    VerificationMails(u128),
    Invitations(PartnerId, u128),
    Registrations(Network),
    Refreshes(SessionId),
    /// Changes of the password that end the tokens to reset it.
    ResetsEnded(u128),
    Lookups(Network),
    /// By the digest of the reference and the address together.
    LookupMails(u128),
    TotpCodes(UserId),
    Confirmations(BookingId),
    /// From all approved organisations, or from all others.
    InvitationMails {
        address: u128,
        is_approved: bool,
    },
    BookingMails(u128),
    Notices(u128),
    AddressNotices(u128),
    Foundings(Network),
    /// By the visitors' network.
    SignOuts(u128),
    Slips(BookingId),
    /// By the import, or else by the hotel.
    SuspectPrices(u128, UserId),
}

/// How often it has happened in the hour that began with the first time.
#[derive(Encode, Decode)]
pub struct Tally {
    pub count: u16,
    pub until_ms: LogTimeMs,
}

impl Row for Tally {
    type Id = u128;
    const TABLE: Table = Table::Tallies;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.until_ms)
    }
}

impl Identity {
    pub(crate) fn count(
        &self,
        transaction: &mut Transaction<'_>,
        what: Counted,
    ) -> Result<(), Error> {
        count(&self.app, transaction, what)
    }

    pub(crate) fn tally_id(&self, what: Counted) -> u128 {
        id_of(&self.app, what)
    }
}

/// Counts one more, or refuses it.
pub fn count(app: &App, transaction: &mut Transaction<'_>, what: Counted) -> Result<(), Error> {
    count_after(app, transaction, what, 0)
}

/// The same after `earlier` ones in this transaction, which does not read its own writes.
pub fn count_after(
    app: &App,
    transaction: &mut Transaction<'_>,
    what: Counted,
    earlier: u16,
) -> Result<(), Error> {
    let most = match what {
        Counted::Foundings(_) => FOUNDINGS_PER_HOUR_MAX,
        Counted::Registrations(_) | Counted::SignOuts(_) => REGISTRATIONS_PER_HOUR_MAX,
        Counted::Refreshes(_) => REFRESHES_PER_HOUR_MAX,
        Counted::ResetsEnded(_) | Counted::SuspectPrices(..) => 1,
        Counted::Lookups(_) => LOOKUPS_PER_HOUR_MAX,
        Counted::TotpCodes(_) => TOTP_CODES_PER_HOUR_MAX,
        Counted::Slips(_) => crate::limits::SLIPS_PER_HOUR_MAX,
        _ => MAILS_PER_HOUR_MAX,
    };
    let id = id_of(app, what);
    let now = app.now_ms();
    let tally = transaction.get(id)?.unwrap_or(Tally { count: 0, until_ms: now + HOUR_MS });
    if tally.count + earlier >= most {
        return Err(AccountError::TooOften {
            most,
            retry_after_s: seconds_until(tally.until_ms, now),
        }
        .into());
    }
    transaction.put(id, &Tally { count: tally.count + earlier + 1, ..tally });
    Ok(())
}

fn id_of(app: &App, what: Counted) -> u128 {
    app.sealer().digest(&codec::encode(&("tally", what)))
}
