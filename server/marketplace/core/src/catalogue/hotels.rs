//! Hotels: list, create, change, submit for approval, put on sale, suspend, transfer.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_api_types::gazetteer::containing;
use holdfast_api_types::hotel::{HotelBody, HotelFilter, Status};
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_engine::catalogue::{Hotel, HotelDraft, HotelStatus};
use holdfast_engine::command::{AddHotel, Along, ChangeHotel, SetHotelStatus};
use holdfast_engine::ids::{HotelId, PartnerId};
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::{Code, Command, Idempotency, Verb};

use super::{check_version, moderation, partners, ready};
use crate::app::{App, Done, OnBehalfOf};
use crate::idempotency::Begun;
use crate::inventory::columns;

impl App {
    /// A page of a partner's hotels, oldest first.
    pub fn hotels_of_partner(
        &self,
        partner: PartnerId,
        paging: &Paging,
    ) -> Result<Page<Arc<Hotel>>, Error> {
        let own = self.reader().hotels_of(partner);
        let own = own.iter().filter_map(|ix| Some((ix.0, self.reader().hotel(*ix)?)));
        Ok(page::of_positions(paging, own)?)
    }

    /// A page of the hotels of all partners, oldest first. With a name, run it as bulk work.
    pub fn find_hotels(
        &self,
        filter: &HotelFilter,
        paging: &Paging,
    ) -> Result<Page<Arc<Hotel>>, Error> {
        let is_named = containing(filter.name.as_deref());
        let is_wanted = |hotel: &Hotel| {
            filter.partner.is_none_or(|partner| partner == hotel.partner)
                && filter.status.is_none_or(|status| status == Status::from(hotel.status))
                && filter.is_changed.is_none_or(|wanted| wanted == self.has_change_waiting(hotel))
                && (is_named(&hotel.draft.name.en) || is_named(&hotel.draft.name.th))
        };
        let wanted = self.all_hotels().filter(|hotel| is_wanted(hotel));
        Ok(page::of_positions(paging, wanted.map(|hotel| (hotel.ix.0, hotel)))?)
    }
}

impl OnBehalfOf<'_> {
    /// Creates a hotel of a partner as a draft.
    pub async fn add_hotel(
        self,
        partner: PartnerId,
        draft: HotelDraft,
        key: Idempotency,
    ) -> Result<Done<Arc<Hotel>>, Error> {
        let applied = match self.app.begin(key)? {
            Begun::Stored(applied) => applied,
            Begun::First(_claim) => {
                self.make_known(partner).await?;
                // A partner's hotels are in the partner's Raft group.
                let id = HotelId(self.app.mint(partner.group()));
                let verb = Verb::AddHotel(AddHotel { id, partner, draft });
                self.app.submit(Command::keyed(key, verb), None).await?
            }
        };
        applied.of_kind(outcome_of!(Hotel))
    }

    /// Replaces the hotel's data; if the caller names a `version`, it must match. What a partner
    /// changes in the listing of an approved hotel waits for moderation.
    pub async fn change_hotel(
        self,
        id: HotelId,
        version: Option<u32>,
        body: &HotelBody,
    ) -> Result<Done<Arc<Hotel>>, Error> {
        let applied = self.transact(None, |transaction| {
            let found = self.own_hotel(id)?;
            check_version(version, found.version)?;
            let draft = self.moderated(transaction, &found, body.check()?)?;
            transaction.along(self.replace(&found, draft));
            Ok::<_, Error>(())
        });
        applied.await?.of_kind(outcome_of!(Hotel))
    }

    /// Replaces the data of this version of a hotel.
    pub(super) fn replace(self, hotel: &Hotel, draft: HotelDraft) -> Along {
        let version = Some(hotel.version);
        let change = ChangeHotel { hotel: hotel.ix, principal: self.acting(), version, draft };
        Along::ChangeHotel(Box::new(change))
    }

    /// Submits a draft for approval if guests could book it.
    pub async fn submit_hotel(
        self,
        id: HotelId,
        key: Idempotency,
    ) -> Result<Done<Arc<Hotel>>, Error> {
        let submit = || {
            let hotel = self.own_hotel(id)?;
            ready::check(self.app, &hotel)?;
            Ok::<_, Error>(Verb::SetHotelStatus(self.set_status(&hotel, HotelStatus::Pending)))
        };
        self.app.submit_keyed(key, submit).await.map_err(of_status)?.of_kind(outcome_of!(Hotel))
    }

    /// Puts a hotel on sale or suspends it; for admins. If they name a `version`, it must match.
    pub async fn set_hotel_status(
        self,
        id: HotelId,
        version: Option<u32>,
        status: HotelStatus,
        key: Option<Idempotency>,
    ) -> Result<Done<Arc<Hotel>>, Error> {
        let applied = self.transact(key, |transaction| {
            let hotel = self.own_hotel(id)?;
            check_version(version, hotel.version)?;
            if status == HotelStatus::Live {
                partners::check_approved(transaction, hotel.partner)?;
                ready::check(self.app, &hotel)?;
            } else {
                partners::keep_off_sale(transaction, &hotel)?;
            }
            let set = self.set_status(&hotel, status);
            transaction.along(Along::SetHotelStatus { set, version: hotel.version });
            Ok(())
        });
        applied.await.map_err(of_status)?.of_kind(outcome_of!(Hotel))
    }

    /// Gives a hotel to another organisation, which must be approved; for admins.
    pub async fn transfer_hotel(
        self,
        id: HotelId,
        to: PartnerId,
        key: Idempotency,
    ) -> Result<Done<Arc<Hotel>>, Error> {
        let applied = self.transact(Some(key), |transaction| {
            let hotel = self.own_hotel(id)?;
            self.app.organisation(to)?;
            partners::check_approved(transaction, to)?;
            if hotel.partner != to {
                moderation::discard(transaction, id)?;
                columns::forget(transaction, id)?;
                let note = Note::new(Topic::Transfer, &id, "transferred").of(hotel.partner);
                let note = note.changed(&hotel.partner.to_string(), &to.to_string());
                transaction.note(Note { hotel: Some(id), ..note });
            }
            transaction.along(Along::Transfer { hotel: hotel.ix, version: hotel.version, to });
            Ok::<_, Error>(())
        });
        applied.await?.of_kind(outcome_of!(Hotel))
    }

    fn set_status(self, hotel: &Hotel, status: HotelStatus) -> SetHotelStatus {
        SetHotelStatus { hotel: hotel.ix, principal: self.acting(), status }
    }
}

/// The engine has one code for a status that does not allow another one, and for an id that is taken.
/// Setting a status takes no id.
fn of_status(error: Error) -> Error {
    match error {
        Error::Refused(refused) if refused.refusal.code == Code::StateConflict => {
            Error::HotelStatus(refused.decided)
        }
        other => other,
    }
}
