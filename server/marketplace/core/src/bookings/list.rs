//! Lists of bookings: the caller's own, and those of a hotel. Archived bookings are in neither.
//!
//! Guests' data is encrypted and has no index, so a search for words decrypts the bookings that the
//! other filters leave, a bounded number for each page.

use std::sync::Arc;

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::desk::{DeskQuery, cursor_of};
use holdfast_api_types::email::spellings;
use holdfast_api_types::gazetteer::fold;
use holdfast_api_types::page::Page;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;

use super::view::show_booking;
use crate::app::{App, OnBehalfOf};
use crate::limits::LISTED_BOOKINGS_MAX;

impl OnBehalfOf<'_> {
    /// The caller's bookings before a position, newest first, and the position for the next page.
    pub fn own_bookings(
        self,
        before: Option<usize>,
        limit: usize,
    ) -> (Vec<BookingView>, Option<usize>) {
        let reader = self.app.reader();
        let listed = reader.bookings_of(self.acting(), before, limit);
        let views = listed.bookings.iter().filter_map(|id| {
            let booking = reader.booking(*id)?;
            let hotel = reader.hotel(booking.terms.hotel)?;
            Some(show_booking(self.app, &hotel, &booking))
        });
        (views.collect(), listed.next)
    }
}

impl App {
    /// One page of a hotel's bookings that match the query. With words, run it as bulk work.
    pub fn hotel_bookings(&self, hotel: &Hotel, query: &DeskQuery) -> Page<Arc<Booking>> {
        let words = fold(&query.words);
        let mut items = Vec::new();
        let mut last = None;
        let positions = self.reader().bookings_of_hotel(hotel.ix, query.dates, query.after);
        for (examined, (check_in, id)) in positions.enumerate() {
            // A booking whose check-in has just changed is listed at its new position.
            let booking = self.reader().booking(id).filter(|booking| {
                booking.terms.check_in == check_in
                    && query.means(booking)
                    && (words.is_empty() || has_words(self, booking, &words))
            });
            if examined == LISTED_BOOKINGS_MAX || (booking.is_some() && items.len() == query.limit)
            {
                return Page {
                    items,
                    next_cursor: last.map(|(check_in, id)| cursor_of(check_in, id)),
                };
            }
            items.extend(booking);
            last = Some((check_in, id));
        }
        Page { items, next_cursor: None }
    }
}

/// Whether each of the folded words is a part of a reference, or of the guest's data.
fn has_words(app: &App, booking: &Booking, words: &str) -> bool {
    let mut texts = vec![booking.id.reference()];
    texts.extend(booking.terms.client_reference().map(str::to_owned));
    if let Some(personal) = app.personal_of(booking) {
        let guest = personal.guest;
        let digits = guest.phone.map(|phone| phone.replace(|it: char| !it.is_numeric(), ""));
        texts.extend(spellings(&guest.email));
        texts.extend([guest.name].into_iter().chain(digits).chain(guest.phone_e164));
    }
    let text = fold(&texts.join(" "));
    words.split(' ').all(|word| text.contains(word))
}
