//! Finds bookings in the whole marketplace: for an admin, and for a guest who has lost theirs.
//!
//! Telephone numbers are sealed and have no index, so an admin who types one reads all bookings.
//! **Invariant:** a guest's look-up is answered before anything is searched, so neither its answer
//! nor its time tells who has booked.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::booking::spoken::{self, Spoken};
use holdfast_api_types::language::Language;
use holdfast_api_types::page::{Page, Paging, cut, search_text};
use holdfast_engine::Feature;
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::{BookingId, HotelIx};
use holdfast_engine::lookup::Lookup;
use tokio::time::timeout;

use super::Privacy;
use super::find::unreadable_archive;
use super::limits::PERSON_SEARCH_WAIT_MAX;
use crate::Error;
use crate::accounts::Network;
use crate::bookings::view::{current_transfer, show_booking};
use crate::payments::late_steps::with_late_steps;

impl Privacy {
    /// Mails a booking's token to its address, if a booking or a PromptPay code has both this
    /// reference and this address. The guest can ask again if the mail is lost.
    pub async fn look_up_booking(
        &self,
        reference: String,
        email: &str,
        language: Language,
        from: Network,
    ) -> Result<(), Error> {
        self.app.require(Feature::Visitors)?;
        if self.identity.admit_lookup(&reference, email, from).await? {
            let addresses = self.app.sealer().guest_digests(email);
            tokio::spawn(self.clone().mail_if_found(reference, addresses, language));
        }
        Ok(())
    }

    async fn mail_if_found(
        self,
        reference: String,
        addresses: Vec<u128>,
        language: Language,
    ) -> Result<(), Error> {
        let person = self.person(None, addresses);
        if person.keys.is_empty() {
            return Ok(());
        }
        let turn = timeout(PERSON_SEARCH_WAIT_MAX, self.looking_up.clone().acquire_owned());
        let Ok(turn) = turn.await else {
            tracing::warn!(
                "too many bookings are looked up at once: a guest gets no link and has to ask again. \
                 Check the requests to /v1/bookings/lookup if this goes on"
            );
            return Ok(());
        };
        let found = self.search(turn.ok(), move |privacy| {
            privacy.by_reference(&reference, |booking| person.has(booking))
        });
        if let Some(booking) = found.await? {
            self.identity.mail_booking_token(&booking, language).await;
        }
        Ok(())
    }

    /// By id, reference, e-mail address or telephone number; newest first, archived ones included.
    /// A PromptPay code that has made no booking is found by its reference. For admins.
    pub async fn find_bookings(
        &self,
        text: &str,
        paging: &Paging,
    ) -> Result<Page<BookingView>, Error> {
        let (before, most) = paging.by_id()?;
        let text = search_text(Some(text.trim()))?;
        let searched = self.search(Some(self.turn().await?), move |privacy| {
            let app = &privacy.app;
            let id = text.parse::<BookingId>().ok();
            let reference = spoken::reference(&text);
            let person = privacy.person(None, app.sealer().guest_digests(&text));
            let spoken = Spoken::new(&text);
            let has_phone = |booking: &Booking| {
                app.personal_of(booking).is_some_and(|it| spoken.is_phone_of(&it.guest))
            };
            let named =
                Lookup::reference(&id.map_or_else(|| reference.clone(), BookingId::reference));
            let lookups =
                (!spoken.may_be_phone()).then(|| person.lookups().chain([named]).collect());
            let found = privacy.newest_bookings(lookups, most + 1, |booking| {
                before.is_none_or(|before| booking.id.0 < before)
                    && (Some(booking.id) == id
                        || booking.id.reference() == reference
                        || person.has(booking)
                        || (spoken.may_be_phone() && has_phone(booking)))
            })?;
            if let Some(transfer) = app.unbooked_transfer(&reference)?.filter(|_| found.is_empty())
            {
                let hotel = app.hotel_of(&transfer.booking.terms)?;
                let view = current_transfer(app, &hotel, &transfer, app.awaits(&transfer));
                return Ok(Page { items: vec![view], next_cursor: None });
            }
            let views = found.iter().filter_map(|booking| {
                let hotel = app.hotel_of(&booking.terms).ok()?;
                Some((booking.id.0.to_be_bytes(), show_booking(app, &hotel, booking)))
            });
            Ok(cut(most, views))
        });
        searched.await
    }

    /// The hotel's booking with this reference, also in the archive, or its PromptPay code.
    pub async fn reference_at(
        &self,
        hotel: HotelIx,
        text: &str,
    ) -> Result<Option<BookingId>, Error> {
        let reference = spoken::reference(text);
        let found = self.search(None, move |it| {
            it.by_reference(&reference, |booking| booking.terms.hotel == hotel)
        });
        Ok(found.await?.map(|booking| booking.id))
    }

    /// A booking in memory or archived, or else what a PromptPay code would book. Blocks.
    fn by_reference(
        &self,
        reference: &str,
        is_wanted: impl Fn(&Booking) -> bool,
    ) -> Result<Option<Arc<Booking>>, Error> {
        let is_it = |it: &Booking| it.id.reference() == reference && is_wanted(it);
        let awaited = self.app.unbooked_transfer(reference)?.map(|it| Arc::new(it.booking));
        let booked =
            self.newest_bookings(Some(vec![Lookup::reference(reference)]), 1, is_it)?.pop();
        Ok(booked.or(awaited.filter(|it| is_it(it))))
    }

    /// The booking with this reference, for an operator.
    pub async fn booking_by_reference(&self, text: &str) -> Result<Option<BookingId>, Error> {
        self.app.catch_up().await?;
        let reference = spoken::reference(text);
        let found = self.search(None, move |it| {
            let lookups = vec![Lookup::reference(&reference)];
            it.newest_bookings(Some(lookups), 1, |booking| booking.id.reference() == reference)
        });
        Ok(found.await?.first().map(|booking| booking.id))
    }

    /// Among those of these lookups, or among all. Blocks.
    fn newest_bookings(
        &self,
        lookups: Option<Vec<Lookup>>,
        most: usize,
        is_wanted: impl Fn(&Booking) -> bool,
    ) -> Result<Vec<Arc<Booking>>, Error> {
        let mut found = BTreeMap::new();
        let mut consider = |booking: Arc<Booking>| {
            if is_wanted(&booking) {
                found.insert(booking.id, booking);
                if found.len() > most {
                    found.pop_first();
                }
            }
        };
        let node = self.app.node();
        let read = if let Some(lookups) = lookups {
            lookups.into_iter().try_for_each(|lookup| node.look_up_bookings(lookup, &mut consider))
        } else {
            self.app.reader().for_each_booking(|booking| consider(Arc::clone(booking)));
            node.for_each_archived(consider)
        };
        read.map_err(unreadable_archive)?;
        Ok(found.into_values().rev().map(|it| with_late_steps(self.app.reader(), it)).collect())
    }
}
