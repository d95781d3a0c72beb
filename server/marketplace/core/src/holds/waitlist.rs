//! The waitlist: join for rooms that cannot be held now, and leave.

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_engine::command::{Hold, JoinWaitlist, LeaveWaitlist};
use holdfast_engine::ids::WaitId;
use holdfast_engine::waitlist::Entry;
use holdfast_engine::{Command, Idempotency, Outcome, Verb};

use crate::app::{Applied, Done, OnBehalfOf};

impl OnBehalfOf<'_> {
    /// Joins the hotel's waitlist for the rooms in `draft`; an offer is valid for `draft.ttl_s`
    /// seconds.
    pub async fn join_waitlist(
        self,
        draft: &HoldDraft,
        key: Idempotency,
    ) -> Result<Done<Arc<Entry>>, Error> {
        let join = || {
            let request = self.resolve(draft)?;
            let id = WaitId(self.app.mint(request.hotel.id.group()));
            let wish = Hold { ttl_s: draft.ttl_s, ..request.hold };
            Ok::<_, Error>(Verb::JoinWaitlist(JoinWaitlist { id, wish }))
        };
        entry_of(self.app.submit_keyed(key, join).await?)
    }

    /// The entry, if the caller made it or manages the hotel.
    pub fn waitlist_entry(self, id: WaitId) -> Result<Arc<Entry>, Error> {
        let reader = self.app.reader();
        reader
            .waitlist_entry(id)
            .and_then(|entry| Some((reader.hotel(entry.wish.hotel)?, entry)))
            .filter(|(hotel, entry)| self.acting().may_touch(entry.wish.principal, hotel.partner))
            .map(|(_, entry)| entry)
            .ok_or(Error::NotFound(Thing::Waitlist))
    }

    /// Leaves the waitlist; an offer that was not booked is released.
    pub async fn leave_waitlist(self, id: WaitId) -> Result<Done<Arc<Entry>>, Error> {
        self.waitlist_entry(id)?;
        let verb = Verb::LeaveWaitlist(LeaveWaitlist { id, principal: self.acting() });
        entry_of(self.app.submit(Command::plain(verb), None).await?)
    }
}

fn entry_of(applied: Applied) -> Result<Done<Arc<Entry>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::Waitlist(entry) => Ok(entry),
        other => Err(other),
    })
}
