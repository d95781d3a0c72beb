//! The pre-arrival mail: which bookings get it now, and what it says.
//!
//! Nothing is scheduled, so nothing has to follow a change. The leader asks the engine's index for
//! the arrivals of the next days. **Invariant:** the mail is queued in one transaction with a mark
//! on its booking, and so once.

use bincode::{Decode, Encode};
use holdfast_api_types::message;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{BookingId, HotelIx};
use holdfast_engine::search::Filters;
use holdfast_engine::state::arrivals::{Dates, On};
use tokio::task::yield_now;
use tokio::time::sleep;

use super::Mailer;
use super::letter::{Content, Event, Letter};
use super::page::Page;
use crate::Error;
use crate::limits::{MAILS_WAITING_MAX, PROGRESS_CONFIRM_EVERY};
use crate::mail::limits::{
    ARRIVAL_BOOKED_MS_MIN, ARRIVAL_HOUR_END, ARRIVAL_HOUR_FIRST, ARRIVAL_MAILED_DAYS,
    ARRIVALS_AT_ONCE, ARRIVALS_LOOK_EVERY_MS, MAILS_LOOK_EVERY,
};
use crate::registry::{Row, Table, ids_of};

/// The mail was queued. Stored by the booking's id, while the booking awaits its guest.
#[derive(Encode, Decode)]
struct Mailed;

impl Row for Mailed {
    type Id = BookingId;
    const TABLE: Table = Table::ArrivalsMailed;
}

impl Mailer {
    /// Looks when this node begins to lead, and then in each quarter of an hour.
    pub(super) async fn keep_reminding(&self) {
        let mut done = None;
        loop {
            let quarter = Some(self.app.now_ms().0 / ARRIVALS_LOOK_EVERY_MS);
            if quarter == done {
                sleep(MAILS_LOOK_EVERY).await;
            } else if let Err(error) = self.remind().await {
                tracing::warn!(
                    ?error,
                    "reminders cannot be queued, which is tried again: guests and hotels get them \
                     late. Check the cluster and holdfast_mails_waiting if this goes on"
                );
                sleep(PROGRESS_CONFIRM_EVERY).await;
            } else {
                done = quarter;
            }
        }
    }

    async fn remind(&self) -> Result<(), Error> {
        // A new leader may not have applied all bookings yet.
        self.app.confirmed().await?;
        self.remind_of_claims().await?;
        let reader = self.app.reader();
        let now = self.app.now_ms();
        let mut due = Vec::new();
        let mut steps = 0;
        for hotel in (0..reader.hotels_count()).filter_map(|ix| reader.hotel(HotelIx(ix))) {
            let arrivals = dates(&hotel, now).map(|dates| {
                reader.bookings_of_hotel(hotel.ix, dates, None).map(|it| it.1).collect::<Vec<_>>()
            });
            let arrivals = arrivals.unwrap_or_default();
            steps += 1 + arrivals.len();
            let is_due = |id: &BookingId| {
                !self.app.has_row::<Mailed>(*id)
                    && self
                        .awaited(*id)
                        .is_some_and(|it| it.created_ms + ARRIVAL_BOOKED_MS_MIN <= now)
            };
            due.extend(arrivals.into_iter().filter(is_due));
            if steps >= ARRIVALS_AT_ONCE {
                steps = 0;
                yield_now().await;
            }
        }
        for some in due.chunks(ARRIVALS_AT_ONCE) {
            self.queue_arrivals(some, now).await?;
        }
        self.forget_arrivals().await
    }

    async fn queue_arrivals(&self, due: &[BookingId], now: LogTimeMs) -> Result<(), Error> {
        let queued = self.app.transact(|transaction| {
            transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
            for id in due {
                // Another leader may have queued it.
                if transaction.get::<Mailed>(*id)?.is_none() {
                    transaction.put(*id, &Mailed);
                    transaction.put(self.app.mint(0), &Letter::new(Content::Arrival(*id), now));
                }
            }
            Ok(())
        });
        queued.await.map(drop)
    }

    /// Removes the marks of bookings that can never be due again.
    async fn forget_arrivals(&self) -> Result<(), Error> {
        let mut after = None;
        loop {
            let marks = ids_of::<Mailed>(self.app.reader(), after);
            let mut some: Vec<_> = marks.take(ARRIVALS_AT_ONCE).collect();
            let Some(last) = some.last() else { return Ok(()) };
            after = Some(*last);
            some.retain(|id| self.awaited(*id).is_none());
            if !some.is_empty() {
                let removed = self.app.transact(|transaction| {
                    some.iter().for_each(|id| transaction.remove::<Mailed>(*id));
                    Ok::<_, Error>(())
                });
                removed.await?;
            }
            yield_now().await;
        }
    }

    fn awaited(&self, id: BookingId) -> Option<std::sync::Arc<Booking>> {
        self.app.reader().booking(id).filter(|booking| booking.status == Status::Confirmed)
    }

    /// The confirmation as it would be now, with other words and the hotel's position. `None` if
    /// the guest no longer comes, or the day has passed.
    pub(super) fn about_arrival(&self, id: BookingId) -> Option<Page> {
        let terms = self.awaited(id)?.terms.clone();
        let hotel = self.app.reader().hotel(terms.hotel)?;
        if terms.check_in < hotel.zone.night_at(self.app.now_ms()) {
            return None;
        }
        let mut page = self.about_booking(id, Event::Confirmed, None)?;
        let words = page.words;
        let draft = &hotel.draft;
        let [lat, lon] = [draft.lat_e6, draft.lon_e6].map(|e6| f64::from(e6) / 1e6);
        let position = (words.t("Position for maps").to_owned(), format!("{lat}, {lon}"));
        page.sections.first_mut()?.rows.push(position);
        let title = words.t("Your stay is coming up");
        let date = words.date(terms.check_in.date());
        Some(Page {
            subject: format!("{title}: {} ({})", words.name(&draft.name), id.reference()),
            text: message!("We look forward to seeing you on {date}.", date).in_language(words.0),
            calendar: None,
            ..page
        })
    }
}

/// The check-in dates whose guests are mailed `now`; `None` at night.
fn dates(hotel: &Hotel, now: LogTimeMs) -> Option<Dates> {
    let today = hotel.zone.night_at(now);
    let [first, end] =
        [ARRIVAL_HOUR_FIRST, ARRIVAL_HOUR_END].map(|hour| hotel.zone.instant(today, hour * 60));
    let is_mailed = (first..end).contains(&now) && hotel.draft.property_type != Filters::TEST_HOTEL;
    let from = today.plus(1);
    let to = today.plus(ARRIVAL_MAILED_DAYS);
    is_mailed.then_some(Dates { on: On::Arrival, from, to })
}
