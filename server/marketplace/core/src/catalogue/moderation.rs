//! Moderation: what a partner changes in the listing of an approved hotel waits for an admin.
//!
//! A hotel has at most one such change. **Invariant:** a change's content never changes under its
//! id, so an admin approves exactly what they have read.

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::moderation::Verdict;
use holdfast_api_types::principal::Role;
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::{Hotel, HotelDraft, HotelStatus, Text};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{ChangeId, HotelId};
use holdfast_engine::registry::{Note, Topic};

use crate::app::{App, Done, OnBehalfOf};
use crate::registry::{Row, Table, Transaction};

/// The part of a hotel that is moderated: name, texts and place. Units as in [`HotelDraft`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Listing {
    pub name: Text,
    pub description: Text,
    pub province: u8,
    pub lat_e6: i32,
    pub lon_e6: i32,
}

/// A proposed listing; stored by hotel until it is approved or replaced.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Change {
    pub id: ChangeId,
    pub hotel: HotelId,
    /// The listing that guests see; for a decided change, the one they saw then.
    pub current: Listing,
    pub proposed: Listing,
    pub verdict: Option<Verdict>,
    pub created_ms: LogTimeMs,
}

/// The hotel of an undecided change, by the id of the change.
#[derive(Encode, Decode)]
struct Waiting(HotelId);

impl Row for Change {
    type Id = HotelId;
    const TABLE: Table = Table::Changes;
}

impl Row for Waiting {
    type Id = ChangeId;
    const TABLE: Table = Table::ChangesWaiting;
}

impl Listing {
    fn of(draft: &HotelDraft) -> Self {
        let HotelDraft { name, description, province, lat_e6, lon_e6, .. } = draft.clone();
        Self { name, description, province, lat_e6, lon_e6 }
    }

    pub fn put_into(self, draft: HotelDraft) -> HotelDraft {
        let Self { name, description, province, lat_e6, lon_e6 } = self;
        HotelDraft { name, description, province, lat_e6, lon_e6, ..draft }
    }
}

impl Change {
    pub fn is_waiting(&self) -> bool {
        self.verdict.is_none()
    }

    /// The admin's reason, if it was returned.
    pub fn returned_because(&self) -> Option<&str> {
        match self.verdict.as_ref()? {
            Verdict::Returned { reason } => Some(reason),
            Verdict::Approved => None,
        }
    }
}

impl App {
    pub fn count_changes_waiting(&self) -> usize {
        self.reader().registry().count(Table::ChangesWaiting as u8)
    }

    /// The hotel's change that waits or was returned.
    pub fn change_of(&self, hotel: &Hotel) -> Option<Change> {
        let change: Change = self.row(hotel.id).ok()??;
        Some(Change { current: Listing::of(&hotel.draft), ..change })
    }

    pub fn has_change_waiting(&self, hotel: &Hotel) -> bool {
        self.change_of(hotel).is_some_and(|change| change.is_waiting())
    }

    /// The changes that wait for an admin, oldest first, after the one with this id.
    pub fn changes_waiting(&self, after: Option<u128>) -> impl Iterator<Item = Change> {
        self.rows::<Waiting>(after.map(ChangeId)).filter_map(|(id, Waiting(hotel))| {
            let change = self.change_of(&*self.reader().hotel_by_id(hotel)?);
            change.filter(|change| change.id == id)
        })
    }
}

impl OnBehalfOf<'_> {
    /// The part of `draft` that takes effect at once; the rest is stored as the hotel's change.
    pub(super) fn moderated(
        self,
        transaction: &mut Transaction<'_>,
        hotel: &Hotel,
        draft: HotelDraft,
    ) -> Result<HotelDraft, Error> {
        let current = Listing::of(&hotel.draft);
        let proposed = Listing::of(&draft);
        let is_approved = matches!(hotel.status, HotelStatus::Live | HotelStatus::Suspended);
        if !is_approved || self.principal.role == Role::Admin || current == proposed {
            return Ok(draft);
        }
        let draft = current.clone().put_into(draft);
        let known = transaction.get::<Change>(hotel.id)?;
        // A system that sends its data again and again keeps its place in the queue.
        if known.is_some_and(|known| known.is_waiting() && known.proposed == proposed) {
            return Ok(draft);
        }
        discard(transaction, hotel.id)?;
        let id = ChangeId(self.app.mint(hotel.id.group()));
        let created_ms = self.app.now_ms();
        let change = Change { id, hotel: hotel.id, current, proposed, verdict: None, created_ms };
        transaction.put(hotel.id, &change);
        transaction.put(id, &Waiting(hotel.id));
        transaction.note(note(&id, hotel, "proposed"));
        Ok(draft)
    }

    /// Drops a hotel's change, whether it waits or was returned. If the caller names a `version` of
    /// the hotel, it must match.
    pub async fn withdraw_change(
        self,
        id: HotelId,
        version: Option<u32>,
    ) -> Result<Done<Arc<Hotel>>, Error> {
        let applied = self.transact(None, |transaction| {
            let hotel = self.own_hotel(id)?;
            super::check_version(version, hotel.version)?;
            if let Some(change) = transaction.get::<Change>(id)? {
                discard(transaction, id)?;
                transaction.note(note(&change.id, &hotel, "withdrawn"));
            }
            Ok::<_, Error>(())
        });
        let applied = applied.await?;
        Ok(applied.with(self.own_hotel(id)?))
    }

    /// Approves or returns a change that waits; for admins.
    pub async fn moderate(
        self,
        id: ChangeId,
        verdict: Verdict,
        key: Idempotency,
    ) -> Result<Done<Change>, Error> {
        let applied = self.transact(Some(key), |transaction| {
            let Waiting(hotel) = transaction.get(id)?.ok_or(Error::NotFound(Thing::Change))?;
            let change: Change = transaction.get(hotel)?.ok_or(Error::NotFound(Thing::Change))?;
            let hotel = self.own_hotel(hotel)?;
            let current = Listing::of(&hotel.draft);
            let change = Change { current, verdict: Some(verdict.clone()), ..change };
            transaction.answer(&change);
            discard(transaction, hotel.id)?;
            if let Verdict::Approved = verdict {
                transaction
                    .along(self.replace(&hotel, change.proposed.put_into(hotel.draft.clone())));
                transaction.note(note(&id, &hotel, "approved"));
            } else {
                transaction.put(hotel.id, &change);
                let after = change.returned_because().map(str::to_owned);
                transaction.note(Note { after, ..note(&id, &hotel, "returned") });
            }
            Ok::<_, Error>(())
        });
        applied.await?.answer()
    }
}

/// Removes the hotel's change, if it has one.
pub(super) fn discard(transaction: &mut Transaction<'_>, hotel: HotelId) -> Result<(), Error> {
    if let Some(change) = transaction.get::<Change>(hotel)? {
        transaction.remove::<Waiting>(change.id);
        transaction.remove::<Change>(hotel);
    }
    Ok(())
}

/// Tells the feed of a step in the moderation of what has this id.
pub fn note(id: &impl ToString, hotel: &Hotel, action: &str) -> Note {
    Note { hotel: Some(hotel.id), ..Note::new(Topic::Moderation, id, action).of(hotel.partner) }
}
