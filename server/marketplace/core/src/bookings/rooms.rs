//! Lists the rooms of a booking, and gives one up. [`super::change`] changes one.

use holdfast_api_types::booking::{BookingStatus, BookingView};
use holdfast_api_types::change::ChangeDraft;
use holdfast_api_types::error::refused::product_ids;
use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::money::{Expected, Money};
use holdfast_api_types::room::{GiveUpDraft, RoomDraft, RoomNightView, RoomView};

use holdfast_engine::booking::rooms::{RoomNight, Rooms};
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::split;
use holdfast_engine::stay::time_of_sale;
use holdfast_engine::{Night, Reader};

use super::change::Change;
use super::view::show_booking;
use crate::app::{App, Done, OnBehalfOf};

impl App {
    /// The rooms of a booking that has this status, by number, after the number `after`.
    pub fn show_rooms(
        &self,
        booking: &Booking,
        status: BookingStatus,
        after: u16,
    ) -> Result<impl Iterator<Item = RoomView>, Error> {
        let terms = &booking.terms;
        let today = self.hotel_of(terms)?.zone.night_at(self.now_ms());
        let personal = self.personal_of(booking);
        let mut all = terms.numbered_rooms().into_owned();
        if terms.stored_rooms().is_none() {
            // An earlier release has retained this for the booking as a whole.
            let shares =
                split(booking.balance().retained, &Vec::from_iter(all.iter().map(Rooms::total)));
            for (rooms, share) in all.iter_mut().zip(shares.unwrap_or_default()) {
                rooms.fee_floor = rooms.total().saturating_add(share);
            }
        }
        let each = all.into_iter().flat_map(move |rooms| {
            rooms
                .numbers
                .clone()
                .filter(move |number| *number > after)
                .map(move |it| rooms.only(it..it + 1))
        });
        Ok(each.map(move |room| RoomView {
            guest_name: (personal.as_ref()).map(|it| {
                it.extras.name_of(room.numbers.start).unwrap_or(&it.guest.name).to_owned()
            }),
            ..room_view(self.reader(), booking, &room, status_of(booking, status, &room, today))
        }))
    }
}

/// The desk checks a booking in and out as a whole, so a room with other dates goes by those.
fn status_of(
    booking: &Booking,
    status: BookingStatus,
    room: &Rooms,
    today: Night,
) -> BookingStatus {
    match status {
        _ if room.is_given_up => BookingStatus::Cancelled,
        BookingStatus::CheckedIn if today < room.check_in => BookingStatus::Confirmed,
        BookingStatus::CheckedIn
            if room.stay().check_out < today.plus(1).min(booking.terms.check_out) =>
        {
            BookingStatus::CheckedOut
        }
        status => status,
    }
}

fn room_view(reader: &Reader, booking: &Booking, room: &Rooms, status: BookingStatus) -> RoomView {
    let money = |amount| Money::new(amount, booking.terms.currency);
    let meals = |night: &RoomNight| {
        let of_plan = || Some(reader.rate_plan(night.rate_plan)?.draft.meal_plan);
        night.meals.or_else(of_plan).map(Into::into).unwrap_or_default()
    };
    let nights = room.dated_nights().filter(|_| !room.is_given_up).map(|(date, night)| {
        let ids = product_ids(reader, night.room_type, night.rate_plan);
        RoomNightView {
            date: date.to_string(),
            room_type_id: ids.room_type.map(|id| id.to_string()).unwrap_or_default(),
            rate_plan_id: ids.rate_plan.map(|id| id.to_string()).unwrap_or_default(),
            meal_plan: meals(night),
            total: money(night.parts.total),
        }
    });

    RoomView {
        number: room.numbers.start,
        status,
        guest_name: None,
        adults: room.adults,
        children_ages: room.children.clone(),
        check_in: room.check_in.to_string(),
        check_out: room.stay().check_out.to_string(),
        total: money(room.total()),
        retained: money(room.retained()),
        meal_plan: room.nights.first().map(meals).unwrap_or_default(),
        date_changes: room.conditions.date_changes.into(),
        agreed: room.nights.iter().any(|night| night.is_agreed),
        nights: nights.collect(),
    }
}

impl OnBehalfOf<'_> {
    /// Gives up the nights of a room that are not over. Before the arrival, giving up the last room cancels
    /// the booking. Returns the booking, and the log's answer if the log was asked. A repetition changes
    /// nothing.
    pub async fn give_up_room(
        self,
        id: BookingId,
        version: Option<u32>,
        draft: &GiveUpDraft,
    ) -> Result<(BookingView, Option<Done<()>>), Error> {
        if !draft.dry_run {
            // Which command is sent depends on the other rooms.
            self.app.catch_up().await?;
        }
        let found = self.visible_booking(id).await?;
        let booking = &found.booking;
        let show = |booking: &Booking| show_booking(self.app, &found.hotel, booking);
        let room = booking.terms.room(draft.number).ok_or(Error::NotFound(Thing::Room))?;
        let terms = &booking.terms;
        let sold_ms = time_of_sale(
            self.app.reader(),
            &found.hotel,
            self.acting(),
            terms.check_in,
            self.app.now_ms(),
        );
        let has_left = found.is_active()
            && terms.stored_rooms().is_some()
            && room.stay().check_out <= found.hotel.zone.night_at(sold_ms);
        if room.is_given_up || has_left || matches!(booking.status, Status::Cancelled(_)) {
            return Ok((show(booking), None));
        }
        let mut cause = draft.cause.clone();
        if booking.status == Status::Confirmed && booking.terms.rooms() == 1 {
            if draft
                .expected_total
                .is_some_and(|total| total != booking.terms.total && total.0 != 0)
            {
                return Err(super::change::price_changed(self.app, &booking.terms));
            }
            cause.is_for_last_room = terms.stored_rooms().is_some();
            let version = version.or(Some(booking.version));
            let (view, done) =
                Box::pin(self.request_cancellation(id, version, &cause, draft.dry_run)).await?;
            return Ok((BookingView { dry_run: draft.dry_run, ..view }, done));
        }
        let currency = booking.terms.currency;
        let wanted = ChangeDraft {
            room: Some(RoomDraft { number: draft.number, gives_up: true, ..RoomDraft::default() }),
            expected_total: draft
                .expected_total
                .map(|amount| Expected { amount, currency: currency.code().into() }),
            cause,
            ..ChangeDraft::default()
        };
        let change = Change { by: self, found: &found, version, draft: &wanted };
        if draft.dry_run {
            return Ok((BookingView { dry_run: true, ..show(&change.preview()?) }, None));
        }
        let done = Box::pin(change.submit(None)).await?;
        Ok((show(&done.made), Some(done.with(()))))
    }
}
