//! Finds what is held about a person, for an export and before an erasure.
//!
//! It reads the archive, on a thread that may block, and for one user at a time. **Invariant:** a
//! booking whose key was destroyed is no longer found by its address.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet};
use std::fmt::Display;
use std::sync::Arc;

use holdfast_api_types::error::Unavailable;
use holdfast_api_types::organisation::Invitee;
use holdfast_api_types::payment::claim::SlipView;
use holdfast_engine::Principal as Booker;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::hold::Hold;
use holdfast_engine::ids::{BookingId, UserId};
use holdfast_engine::lookup::Lookup;
use holdfast_engine::waitlist::Entry;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::timeout;

use crate::accounts::teams::Invitation;
use crate::bookings::ownership::Ownership;
use crate::payments::by_hand::Open;
use crate::privacy::Privacy;
use crate::privacy::limits::{EXPORT_ITEMS_MAX, EXPORT_SLIPS_MAX, PERSON_SEARCH_WAIT_MAX};
use crate::{App, Error};

/// Who is searched for.
#[derive(Clone)]
pub(crate) struct Person {
    pub user: Option<UserId>,
    /// The id under which they book while an issuer's claims give them a role.
    pub alias: Option<UserId>,
    /// The digests of their address's spellings, if it is known to be theirs.
    pub addresses: Vec<u128>,
    /// The ids of that address's keys.
    pub keys: Vec<u128>,
    /// What their account has booked as a visitor.
    pub ownership: Ownership,
    app: App,
}

/// What a search has found. Each list has at most [`EXPORT_ITEMS_MAX`] items.
#[derive(Default)]
pub(crate) struct PersonalRecords {
    /// Those that the person has made as a guest, and those under their address.
    pub bookings: BTreeMap<BookingId, Arc<Booking>>,
    /// The number of older bookings that are left out.
    pub more_bookings: usize,
    /// Newest first, like the next two.
    pub holds: Vec<Hold>,
    pub waitlist: Vec<Arc<Entry>>,
    pub invitations: Vec<(Invitation, Invitee)>,
    pub slips: Vec<SlipView>,
    /// Whether a stay is not over, even one that is left out.
    pub has_open_stay: bool,
    /// Whether the ledger of a booking in memory is not settled.
    pub has_open_money: bool,
}

impl Person {
    fn ids(&self) -> impl Iterator<Item = UserId> {
        self.user.into_iter().chain(self.alias)
    }

    /// Together they find all bookings that the person [has](Self::has).
    pub(super) fn lookups(&self) -> impl Iterator<Item = Lookup> {
        let user = self.ids().map(|user| Lookup::principal(Booker::Guest(user.0)));
        self.addresses
            .iter()
            .copied()
            .map(Lookup::address)
            .chain(user)
            .chain(self.ownership.lookups())
    }

    pub(super) fn has(&self, booking: &Booking) -> bool {
        let sealed = &booking.guest;
        self.ids().any(|user| booking.principal == Booker::Guest(user.0))
            || (self.addresses.contains(&sealed.guest)
                && self.keys.contains(&sealed.key)
                && !self.app.is_erased_for(booking.id, sealed.key))
            || self.ownership.is_addressee(&self.app, booking)
            || self.ownership.has_adopted(booking)
    }
}

impl Privacy {
    pub(crate) fn person(&self, user: Option<UserId>, addresses: Vec<u128>) -> Person {
        let keys = addresses.iter().flat_map(|it| self.app.reader().guest_key_ids(*it)).collect();
        let ownership = user.and_then(|user| self.app.ownership(user).ok()).unwrap_or_default();
        Person { user, alias: None, addresses, keys, ownership, app: self.app.clone() }
    }

    /// Waits until other users' searches have ended.
    pub(crate) async fn turn(&self) -> Result<OwnedSemaphorePermit, Error> {
        let turn = timeout(PERSON_SEARCH_WAIT_MAX, self.searching.clone().acquire_owned());
        let turn = turn.await.ok().and_then(Result::ok);
        turn.ok_or(Error::Unavailable(Unavailable::Busy { retry_after_s: 1 }))
    }

    /// Runs `work` where it may block. The turn lasts until it ends, even if the caller is gone.
    pub(crate) async fn search<T: Send + 'static>(
        &self,
        turn: Option<OwnedSemaphorePermit>,
        work: impl FnOnce(&Self) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let privacy = self.clone();
        let searched = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            work(&privacy)
        });
        // The panic hook has logged the cause.
        searched.await.or(Err(Error::Internal))?
    }

    /// Blocks.
    pub(crate) fn find(&self, person: &Person) -> Result<PersonalRecords, Error> {
        let reader = self.app.reader();
        let mut found = PersonalRecords::default();
        let mut seen = HashSet::new();
        for lookup in person.lookups() {
            let read = self.app.node().look_up_bookings(lookup, |booking| {
                if person.has(&booking) && seen.insert(booking.id) {
                    found.has_open_money |=
                        booking.has_open_money_after_stay() && reader.booking(booking.id).is_some();
                    self.add(&mut found, booking);
                }
            });
            read.map_err(unreadable_archive)?;
        }
        for user in person.ids() {
            found.holds.extend(reader.holds_by(Booker::Guest(user.0)));
            found.waitlist.extend(reader.waitlist_entries_by(Booker::Guest(user.0)));
        }
        for address in &person.addresses {
            found.invitations.extend(self.identity.invitations_to(*address));
        }
        found.slips =
            self.app.slips(|booking| person.has(booking)).take(EXPORT_SLIPS_MAX).collect();
        keep_newest(&mut found.holds, |hold| hold.terms.id.0);
        keep_newest(&mut found.waitlist, |entry| entry.id.0);
        keep_newest(&mut found.invitations, |(invitation, _)| invitation.id.0);
        Ok(found)
    }

    /// Whether a hotel's list has a refund for the person. Only the list knows of a transfer that
    /// has booked nothing, and a search does not count the money of an archived booking.
    pub(crate) async fn is_owed_refund(&self, person: &Person) -> Result<bool, Error> {
        let owed: Vec<BookingId> = self
            .app
            .rows::<Open>(None)
            .filter_map(|(_, open)| open.may_be_owed().then_some(open.booking))
            .collect();
        for id in owed {
            let mut booking = self.app.any_booking(id).await?;
            if booking.is_none() {
                booking = self.app.transfer(id)?.map(|transfer| Arc::new(transfer.booking));
            }
            if booking.is_some_and(|booking| person.has(&booking)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn add(&self, found: &mut PersonalRecords, booking: Arc<Booking>) {
        found.has_open_stay |= self.is_open(&booking);
        found.bookings.insert(booking.id, booking);
        if found.bookings.len() > EXPORT_ITEMS_MAX {
            found.bookings.pop_first();
            found.more_bookings += 1;
        }
    }

    /// Hotels do not always check guests out, so a stay also ends with its check-out day.
    fn is_open(&self, booking: &Booking) -> bool {
        let terms = &booking.terms;
        matches!(booking.status, Status::Confirmed | Status::CheckedIn)
            && self.app.reader().hotel(terms.hotel).is_some_and(|hotel| {
                terms.zone(&hotel).night_at(self.app.now_ms()) <= terms.check_out
            })
    }
}

pub(super) fn unreadable_archive(error: impl Display) -> Error {
    tracing::error!(
        %error,
        "the archive cannot be searched: guests get 500 for an export or an erasure at this node. \
         Check the disk that holds the archive"
    );
    Error::Internal
}

/// Ids begin with the time.
fn keep_newest<T>(items: &mut Vec<T>, id: impl Fn(&T) -> u128) {
    items.sort_unstable_by_key(|item| Reverse(id(item)));
    items.truncate(EXPORT_ITEMS_MAX);
}
