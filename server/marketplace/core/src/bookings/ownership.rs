//! The bookings that belong to an account although a visitor has made them.
//!
//! **Invariant:** an account reaches the bookings of an address only if one request has shown both a
//! token from that address's mail and the account's credential. Such an address is *proved*.

use std::collections::BTreeMap;

use holdfast_api_types::error::Error;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::command::Principal as Booker;
use holdfast_engine::ids::{BookingId, HoldId, UserId};
use holdfast_engine::lookup::Lookup;
use holdfast_engine::visitor::is_visitor;

use crate::app::{App, OnBehalfOf};
use crate::bookings::keys::grant_id;
use crate::limits::ADOPTED_HOLDS_MAX;
use crate::registry::{Row, Table, Transaction};

const STILL: LogTimeMs = LogTimeMs(u64::MAX);

#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct Ownership {
    /// The digests of the account's present and former addresses, each with the time until which it was proved.
    pub addresses: BTreeMap<u128, LogTimeMs>,
    /// Those of them that another account had proved before, each with the time at which it gave it up.
    inherited: BTreeMap<u128, LogTimeMs>,
    /// The token was used without the credential, perhaps by another person than the account's.
    pub is_verified_by_token_alone: bool,
    /// The holds that the account has paid for, each with its visitor.
    holds: Vec<(HoldId, Booker)>,
}

impl Row for Ownership {
    type Id = UserId;
    const TABLE: Table = Table::Ownerships;
}

/// When an account last gave up this proved address.
#[derive(Encode, Decode)]
struct GivenUp(LogTimeMs);

impl Row for GivenUp {
    type Id = u128;
    const TABLE: Table = Table::AddressesGivenUp;
}

impl Ownership {
    pub fn is_proved(&self) -> bool {
        self.addresses.values().any(|until| *until == STILL)
    }

    /// Whether all that was ever kept under its present address is the account's.
    pub fn has_whole_address(&self) -> bool {
        self.is_proved() && self.inherited.keys().all(|it| self.addresses.get(it) != Some(&STILL))
    }

    pub(crate) fn is_verified(&self) -> bool {
        self.is_verified_by_token_alone || self.is_proved()
    }

    /// The account's address has these spellings, and its token was used.
    pub fn verify(
        &mut self,
        transaction: &mut Transaction<'_>,
        spellings: &[u128],
        with_credential: bool,
    ) -> Result<(), Error> {
        self.is_verified_by_token_alone = !with_credential;
        for &address in spellings.iter().filter(|_| with_credential) {
            let own_until = self.addresses.insert(address, STILL);
            if let Some(GivenUp(at)) = transaction.get(address)?
                && own_until < Some(at)
            {
                self.inherited.insert(address, at);
            }
        }
        Ok(())
    }

    /// What is booked for this address from now on is not the account's.
    pub fn give_up(
        &mut self,
        transaction: &mut Transaction<'_>,
        spellings: &[u128],
        now: LogTimeMs,
    ) {
        for address in spellings {
            let until = self.addresses.entry(*address).or_default();
            if *until == STILL {
                *until = now;
                transaction.put(*address, &GivenUp(now));
            }
        }
    }

    /// Together they find all of the account's bookings that others have made.
    pub fn lookups(&self) -> impl Iterator<Item = Lookup> {
        let visitors = self.holds.iter().map(|(_, visitor)| Lookup::principal(*visitor));
        self.addresses.keys().copied().map(Lookup::address).chain(visitors)
    }

    /// Whether the account may act on the booking as its visitor.
    pub(super) fn includes(&self, app: &App, booking: &Booking) -> bool {
        self.has_adopted(booking)
            || (self.is_addressee(app, booking)
                && app.visitor_for(booking.guest.guest, booking.id, booking.principal).is_some())
    }

    /// Whether the account has signed in between the booking's hold and its payment.
    pub fn has_adopted(&self, booking: &Booking) -> bool {
        self.holds.contains(&(booking.terms.id, booking.principal))
    }

    /// Whether the booking's address was the account's when the booking got it, and is not erased.
    pub fn is_addressee(&self, app: &App, booking: &Booking) -> bool {
        let address = booking.guest.guest;
        let Some(until) = self.addresses.get(&address) else { return false };
        let since = self.inherited.get(&address);
        app.addressed_ms(booking).is_ok_and(|at| at <= *until && since < Some(&at))
            && app.has_key(booking.id, &booking.guest)
    }
}

impl App {
    pub fn ownership(&self, user: UserId) -> Result<Ownership, Error> {
        Ok(self.row(user)?.unwrap_or_default())
    }

    /// The visitor for whom the reader of a booking's address may act, if any.
    pub fn visitor_for(&self, address: u128, id: BookingId, booker: Booker) -> Option<u128> {
        let Booker::Guest(guest) = booker else { return None };
        (is_visitor(guest) && !self.is_withdrawn(grant_id(id, address))).then_some(guest)
    }
}

impl OnBehalfOf<'_> {
    /// `None` unless the caller is a guest with an account.
    pub fn own_ownership(self) -> Option<Ownership> {
        self.app.row(self.principal.account().filter(|_| self.acting().is_guest())?).ok()?
    }

    pub fn owns_as_visitor(self, booking: &Booking) -> bool {
        self.acting() != booking.principal
            && self.own_ownership().is_some_and(|it| it.includes(self.app, booking))
    }

    pub fn may_see(self, booking: &Booking, hotel: &Hotel) -> bool {
        self.principal.may_see(booking.id, booking.principal, hotel)
            || self.owns_as_visitor(booking)
    }

    pub fn may_change(self, booking: &Booking, hotel: &Hotel) -> bool {
        self.principal.may_touch(booking.principal, hotel) || self.owns_as_visitor(booking)
    }

    /// The principal in commands about this booking.
    pub(super) fn acting_on(self, booking: &Booking) -> Booker {
        if self.owns_as_visitor(booking) { booking.principal } else { self.acting() }
    }

    /// Gives an account the booking that will come of this visitor's hold.
    pub async fn give_hold_to(self, hold: HoldId, account: UserId) -> Result<(), Error> {
        self.visible_hold(Some(hold))?;
        let given = self.transact(None, |transaction| {
            let mut ownership: Ownership = transaction.get(account)?.unwrap_or_default();
            ownership.holds.retain(|(other, _)| *other != hold);
            ownership.holds.insert(0, (hold, self.acting()));
            ownership.holds.truncate(ADOPTED_HOLDS_MAX);
            transaction.put(account, &ownership);
            Ok::<_, Error>(())
        });
        given.await.map(drop)
    }
}
