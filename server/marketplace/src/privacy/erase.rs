//! Erases a person: decides whether that may be done, and does it in one transaction.
//!
//! **Invariant:** the keys, the account, its mails and the record of the erasure change in one log
//! entry, or not at all. Only what is stored under another spelling of an international address goes
//! in an entry before it. Booking facts never change.

use holdfast_api_types::error::Thing;
use holdfast_api_types::principal::Principal;
use holdfast_engine::command::Along;
use holdfast_engine::hold::Status as HoldStatus;
use holdfast_engine::ids::{BookingId, InvitationId, UserId};
use holdfast_engine::registry::{Note, Topic};

use crate::accounts::{AccountError, Identity};
use crate::erasure::Erasure;
use crate::privacy::Privacy;
use crate::privacy::find::PersonalRecords;
use crate::privacy::limits::ERASED_RECORDS_MAX;
use crate::registry::Transaction;
use crate::saved_searches::remove_saved_searches;
use crate::{Done, Error, Mailer, Marketplace};

/// Who is to be erased.
#[derive(Clone, Copy)]
pub enum Named<'a> {
    /// An account, and its address if that is verified.
    User(UserId),
    /// An e-mail address, and its account if it has one. For operators.
    Address(&'a str),
    /// The guest of a booking without an address. For those who manage its hotel.
    Booking(BookingId),
}

/// What goes with an erasure, and has to be searched for.
pub(crate) struct Traces {
    letters: Vec<u128>,
    invitations: Vec<InvitationId>,
}

impl Marketplace {
    /// Erases the caller. Searches whole tables.
    pub async fn erase_own_data(&self, caller: &Principal) -> Result<Done<()>, Error> {
        Ok(self.privacy.erase(caller, Named::User(caller.user), false).await?.with(()))
    }
}

impl Privacy {
    /// Refusals in order: nobody is found; then, unless `force`, [`AccountError::HasBookings`],
    /// [`AccountError::Unverified`], [`AccountError::HasOpenMoney`] and [`AccountError::LastOwner`].
    pub async fn erase(
        &self,
        by: &Principal,
        named: Named<'_>,
        force: bool,
    ) -> Result<Done<Erasure>, Error> {
        // Users cannot keep an operator waiting.
        let turn = if *by == Principal::operator() { None } else { Some(self.turn().await?) };
        self.app.catch_up().await?;
        let (user, address, spellings, owns_address) = match named {
            Named::User(id) => {
                let user = self.identity.user(id)?;
                (Some(id), user.address, self.identity.addresses_of(&user), user.is_verified)
            }
            Named::Booking(id) => {
                let acting = self.app.on_behalf_of(by);
                let found = acting.visible_booking(id).await?;
                acting.own_hotel(found.hotel.id).or(Err(Thing::Booking))?;
                let guest = self.app.own_guest_of(id);
                if found.booking.guest.guest != guest {
                    return Err(AccountError::HasAddress.into());
                }
                (None, guest, vec![guest], true)
            }
            Named::Address(email) => {
                let address = self.identity.address(email);
                let user = self.identity.user_at(address)?.map(|user| user.id);
                (user, address, self.app.sealer().guest_digests(email), true)
            }
        };
        let person = self.person(user, if owns_address { spellings.clone() } else { Vec::new() });
        let erasure = Erasure { user, address, owns_address, keys: person.keys.clone() };
        let mut planned = erasure.clone();
        let is_owed_refund = !force && self.is_owed_refund(&person).await?;
        let searched = self.search(turn, move |privacy| {
            let found = privacy.find(&person)?;
            if !force {
                privacy.check(&planned, &spellings, &found)?;
                if is_owed_refund || found.has_open_money {
                    return Err(AccountError::HasOpenMoney.into());
                }
            }
            // A booking that got its address later has a key of its own too, for its first receipts.
            let mut guests = person.addresses.clone();
            for booking in found.bookings.values().filter(|it| person.keys.contains(&it.guest.key))
            {
                let own = privacy.app.own_guest_of(booking.id);
                let keys = privacy.app.reader().guest_key_ids(own);
                guests.extend((!keys.is_empty()).then_some(own));
                planned.keys.extend(keys);
            }
            Ok(privacy.steps(&planned, &guests))
        });
        let mut done = None;
        for (step, traces) in searched.await? {
            let id = self.app.mint(0);
            let erased = self.app.transact(|transaction| {
                transaction.by_caller(by)?;
                if let Some(user) = user.filter(|_| !force) {
                    self.identity.check_dispensable(transaction, user)?;
                }
                write(&self.identity, transaction, id, &step, &traces)
            });
            done = Some(erased.await?);
            self.free_rooms(&step).await;
        }
        Ok(done.ok_or(Thing::User)?.with(erasure))
    }

    /// One erasure for each spelling that has something to erase, because a record names one digest.
    /// The account goes last, so that its user can ask again after a failure. Blocks.
    fn steps(&self, whole: &Erasure, owned: &[u128]) -> Vec<(Erasure, Traces)> {
        let others = owned.iter().copied().filter(|address| *address != whole.address);
        let mut steps = Vec::new();
        for address in others.chain([whole.address]) {
            let is_last = address == whole.address;
            let mut keys = self.app.reader().guest_key_ids(address);
            keys.retain(|key| whole.keys.contains(key));
            let user = whole.user.filter(|_| is_last);
            let step = Erasure { user, address, owns_address: whole.owns_address, keys };
            let traces = self.traces(&step);
            // Mails are found by any spelling.
            let has_letters = is_last && !traces.letters.is_empty();
            let has_traces = has_letters || !traces.invitations.is_empty();
            if user.is_some() || !step.keys.is_empty() || has_traces {
                steps.push((step, traces));
            }
        }
        steps
    }

    /// Applies an erasure that a restored state lacks. It was checked when it was first made.
    pub(crate) async fn erase_again(&self, id: u128, erasure: &Erasure) -> Result<(), Error> {
        let planned = erasure.clone();
        let traces = self.search(None, move |privacy| Ok(privacy.traces(&planned))).await?;
        let erased = self.app.transact(|transaction| match transaction.get::<Erasure>(id)? {
            // Another node was faster.
            Some(_) => Ok(()),
            None => write(&self.identity, transaction, id, erasure, &traces),
        });
        erased.await?;
        self.free_rooms(erasure).await;
        Ok(())
    }

    fn check(
        &self,
        erasure: &Erasure,
        spellings: &[u128],
        found: &PersonalRecords,
    ) -> Result<(), Error> {
        let now = self.app.now_ms();
        let is_paying =
            found.holds.iter().any(|hold| matches!(hold.status_at(now), HoldStatus::Confirming(_)));
        if found.has_open_stay || is_paying {
            return Err(AccountError::HasBookings.into());
        }
        // Only the account's own bookings count, so the answer tells nothing about other people's.
        let mut sealed = found.bookings.values().map(|booking| &booking.guest);
        let would_stay = !erasure.owns_address
            && sealed.any(|it| {
                spellings.contains(&it.guest)
                    && self.app.reader().guest_key(it.guest, it.key).is_some()
            });
        if would_stay { Err(AccountError::Unverified.into()) } else { Ok(()) }
    }

    /// Blocks.
    fn traces(&self, erasure: &Erasure) -> Traces {
        let owned = erasure.owns_address.then_some(erasure.address).into_iter();
        let invitations = owned.flat_map(|address| self.identity.invitations_to(address));
        Traces {
            letters: self.mailer.letters_to(erasure.address).take(ERASED_RECORDS_MAX).collect(),
            invitations: invitations.map(|(it, _)| it.id).take(ERASED_RECORDS_MAX).collect(),
        }
    }

    /// Holds and waitlist entries have no personal data and end by themselves, so a failure is
    /// ignored.
    async fn free_rooms(&self, erasure: &Erasure) {
        if let Some(user) = erasure.user {
            let _ = self.app.withdraw_guest(user).await;
        }
    }
}

/// Everything that an erasure changes, the first time and after a restore.
fn write(
    identity: &Identity,
    transaction: &mut Transaction<'_>,
    id: u128,
    erasure: &Erasure,
    traces: &Traces,
) -> Result<(), Error> {
    // The mirror and the audit trail know people by user id; a guest without one gets a new id.
    let mut note = Note::new(Topic::User, &erasure.user.unwrap_or(UserId(id)), "erased");
    if let Some(user) = erasure.user {
        // All records that are kept per user are removed here.
        remove_saved_searches(transaction, user)?;
        note.partner = Identity::erase_user(transaction, user)?;
    }
    identity.erase_invitations(transaction, &traces.invitations, erasure.user)?;
    for letter in &traces.letters {
        Mailer::erase_letter(transaction, *letter);
    }
    if !erasure.keys.is_empty() {
        transaction
            .along(Along::DestroyKeys { guest: erasure.address, keys: erasure.keys.clone() });
    }
    transaction.put(id, erasure);
    transaction.note(note);
    Ok(())
}
