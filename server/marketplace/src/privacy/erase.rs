//! Erases a person: decides whether that may be done, and does it in one transaction.
//!
//! **Invariant:** the keys, the account, its mails and the record of the erasure change in one log
//! entry, or not at all. Only what is stored under another address, or another spelling of it, goes
//! in an entry before it. Booking facts never change.

use std::collections::BTreeMap;

use holdfast_api_types::error::Thing;
use holdfast_api_types::principal::Principal;
use holdfast_engine::command::Along;
use holdfast_engine::hold::Status as HoldStatus;
use holdfast_engine::ids::{BookingId, InvitationId, UserId};
use holdfast_engine::registry::{Note, Topic};

use crate::accounts::{AccountError, Identity};
use crate::erasure::Erasure;
use crate::privacy::Privacy;
use crate::privacy::find::{Person, PersonalRecords};
use crate::privacy::limits::ERASED_RECORDS_MAX;
use crate::privacy::other_keys::{OtherKeys, erase_other_keys};
use crate::registry::Transaction;
use crate::saved_searches::remove_saved_searches;
use crate::{Done, Error, Mailer, Marketplace};

/// Who is to be erased.
#[derive(Clone, Copy)]
pub enum Named<'a> {
    /// An account, and its address if that is proved.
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
    other_keys: OtherKeys,
}

impl Marketplace {
    /// Erases the caller. Searches whole tables.
    pub async fn erase_own_data(&self, caller: &Principal) -> Result<Done<()>, Error> {
        Ok(self.privacy.erase(caller, Named::User(caller.own_id()), false).await?.with(()))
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
                (
                    Some(id),
                    user.address,
                    self.identity.addresses_of(&user),
                    self.app.ownership(id)?.has_whole_address(),
                )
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
                privacy.check(&person, &spellings, &found)?;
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
            let mut steps = privacy.steps_for_other_addresses(&person, &guests)?;
            steps.extend(privacy.steps(&planned, &guests)?);
            Ok((steps, found.bookings))
        });
        let (steps, bookings) = searched.await?;
        // First, because a repetition after a failure would no longer find these bookings.
        for booking in bookings.values() {
            self.app.delete_card_of(booking).await?;
        }
        let mut done = None;
        for (step, traces) in steps {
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
    fn steps(&self, whole: &Erasure, owned: &[u128]) -> Result<Vec<(Erasure, Traces)>, Error> {
        let others = owned.iter().copied().filter(|address| *address != whole.address);
        let mut steps = Vec::new();
        for address in others.chain([whole.address]) {
            let is_last = address == whole.address;
            let mut keys = self.app.reader().guest_key_ids(address);
            keys.retain(|key| whole.keys.contains(key));
            let user = whole.user.filter(|_| is_last);
            let step = Erasure { user, address, owns_address: whole.owns_address, keys };
            let traces = self.traces(&step)?;
            // Mails are found by any spelling.
            let has_letters = is_last && !traces.letters.is_empty();
            let has_traces = has_letters || !traces.invitations.is_empty();
            if user.is_some() || !step.keys.is_empty() || has_traces {
                steps.push((step, traces));
            }
        }
        Ok(steps)
    }

    /// For the addresses that the account or its bookings have had, which may be other people's. Blocks.
    fn steps_for_other_addresses(
        &self,
        person: &Person,
        owned: &[u128],
    ) -> Result<Vec<(Erasure, Traces)>, Error> {
        let former = &person.ownership.addresses;
        let mut others = BTreeMap::from_iter(former.keys().map(|it| (*it, Vec::new())));
        for (address, key) in self.unshared(&self.other_keys(person)?)? {
            others.entry(address).or_default().push(key);
        }
        let mut others = Vec::from_iter(others.into_iter().filter(|(it, _)| !owned.contains(it)));
        // A repetition after a failure finds bookings by the account's former addresses, so those go last.
        others.sort_by_key(|(address, _)| former.contains_key(address));
        let steps = others.into_iter().map(|(address, keys)| Erasure {
            user: None,
            address,
            owns_address: false,
            keys,
        });
        steps.map(|step| self.traces(&step).map(|traces| (step, traces))).collect()
    }

    /// Applies an erasure that a restored state lacks. It was checked when it was first made.
    pub(crate) async fn erase_again(&self, id: u128, erasure: &Erasure) -> Result<(), Error> {
        let planned = erasure.clone();
        let traces = self.search(None, move |privacy| privacy.traces(&planned)).await?;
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
        person: &Person,
        spellings: &[u128],
        found: &PersonalRecords,
    ) -> Result<(), Error> {
        let now = self.app.now_ms();
        let is_paying =
            found.holds.iter().any(|hold| matches!(hold.status_at(now), HoldStatus::Confirming(_)));
        if found.has_open_stay || is_paying {
            return Err(AccountError::HasBookings.into());
        }
        let is_verified =
            person.user.is_some_and(|id| self.identity.user(id).is_ok_and(|user| user.is_verified));
        let is_proved = !person.addresses.is_empty() || person.ownership.is_proved();
        let would_stay = match (is_proved, is_verified) {
            (true, _) => false,
            // Its own bookings are erased, but those that others have made need the proof.
            (false, true) => self
                .find(&self.person(None, spellings.to_vec()))?
                .bookings
                .keys()
                .any(|id| !found.bookings.contains_key(id)),
            // Only the account's own bookings count, so the answer tells nothing about other people's.
            (false, false) => found.bookings.values().any(|it| {
                spellings.contains(&it.guest.guest) && self.app.has_key(it.id, &it.guest)
            }),
        };
        if would_stay { Err(AccountError::Unverified.into()) } else { Ok(()) }
    }

    /// Blocks.
    fn traces(&self, erasure: &Erasure) -> Result<Traces, Error> {
        let mut person = self.person(erasure.user, vec![erasure.address]);
        person.keys.clone_from(&erasure.keys);
        let owned = erasure.owns_address.then_some(erasure.address).into_iter();
        let invitations = owned.flat_map(|address| self.identity.invitations_to(address));
        Ok(Traces {
            letters: self.mailer.letters_to(erasure.address).take(ERASED_RECORDS_MAX).collect(),
            invitations: invitations.map(|(it, _)| it.id).take(ERASED_RECORDS_MAX).collect(),
            other_keys: self.other_keys(&person)?,
        })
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
        note.partner = identity.erase_user(transaction, user)?;
    }
    identity.erase_invitations(transaction, &traces.invitations, erasure.user)?;
    erase_other_keys(transaction, &traces.other_keys)?;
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
