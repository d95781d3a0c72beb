//! Who is staying, as fields of a form: for a guest who books or changes, and for the front desk.

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::limits::ROOM_GUESTS_MAX;

use super::summary::Summary;
use crate::prelude::*;

/// The values of `guest/booking/guest_fields.html`.
#[derive(Default)]
pub struct GuestFields {
    pub name: String,
    pub email: String,
    pub phone: Option<String>,
    pub requests: Option<String>,
    pub booker_name: Option<String>,
    pub arrival_time: Option<String>,
    /// The label and the name of each room, if there are several.
    pub rooms: Vec<(String, String)>,
}

impl GuestFields {
    pub fn new(summary: &Summary<'_>, names: &[String]) -> Self {
        let each = summary.each_room().into_iter();
        let rooms = each.take(ROOM_GUESTS_MAX).enumerate().map(|(at, (number, room))| {
            let label = summary
                .ctx
                .t("Guest in room {0}, {1} (optional)")
                .with(number)
                .with(&room.room_type);
            (label, names.get(at).cloned().unwrap_or_default())
        });
        let rooms =
            Some(rooms.collect::<Vec<_>>()).filter(|all| all.len() > 1 || !names.is_empty());
        Self { rooms: rooms.unwrap_or_default(), ..Self::default() }
    }

    /// `None` if the guest is erased.
    pub fn of(summary: &Summary<'_>, booking: &BookingView) -> Option<Self> {
        let BookingView { guest, requests, booker_name, room_guests, arrival_time, .. } =
            booking.clone();
        let rooms = Self::new(summary, &room_guests.unwrap_or_default()).rooms;
        guest.map(|it| Self {
            name: it.name,
            email: it.email,
            phone: it.phone,
            requests,
            booker_name,
            arrival_time,
            rooms,
        })
    }
}

/// A request's `body` with these fields of the form. Only the front desk may leave the address out.
pub fn with_guest(ctx: &PageContext, form: &Form, mut body: Value) -> Value {
    let email = Some(form.text("/guest/email")).filter(|it| !it.is_empty() || !ctx.is_portal());
    let names = (0..ROOM_GUESTS_MAX).map(|at| form.text(&format!("/room_guests/{at}")));
    let members = [
        (
            "guest",
            json!({"name": form.text("/guest/name"), "email": email, "phone": form.optional("/guest/phone")}),
        ),
        ("booker_name", json!(form.text("/booker_name"))),
        ("room_guests", names.collect()),
        ("arrival_time", json!(form.time("/arrival_time").unwrap_or_default())),
    ];
    if let Some(body) = body.as_object_mut() {
        body.extend(members.map(|(name, value)| (name.to_owned(), value)));
    }
    body
}

/// What a booking says besides its guests, each with its label.
pub fn extras(ctx: &PageContext, booking: &BookingView) -> Vec<(String, String)> {
    let others = [
        (ctx.t("Booked by"), &booking.booker_name),
        (ctx.t("Time of arrival"), &booking.arrival_time),
    ];
    others.into_iter().filter_map(|(label, it)| Some((label.to_owned(), it.clone()?))).collect()
}
