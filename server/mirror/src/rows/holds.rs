//! The row of a hold.
//!
//! It is made from the changes themselves, because the engine forgets a hold soon after its end.
//! **Invariant:** a hold's changes and its record in a snapshot give the same row.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::{Hold, Status};
use holdfast_engine::ids::{BookingId, HoldId, HotelId};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::{Night, Reader};
use holdfast_replication::feed::{Change, Owner, What};

use crate::table::{Action, table};

/// What is known of a hold. Whatever is `None` stays as it is in the table.
#[derive(Default)]
pub struct HoldRow {
    made: Option<Made>,
    status: &'static str,
    booking: Option<BookingId>,
    expires_ms: Option<LogTimeMs>,
    ended_ms: Option<LogTimeMs>,
}

struct Made {
    hotel: Option<HotelId>,
    owner: Owner,
    stay: (Night, Night),
    rooms: u32,
    total: (Amount, Currency),
    at_ms: LogTimeMs,
    channel: String,
    complimentary: bool,
}

/// An ended hold is history, unless a restore has lost its booking.
const CURRENT: &str = "t.ended_at IS NULL
    OR t.booking_id IS NOT NULL AND NOT EXISTS (SELECT FROM payments WHERE booking_id = t.booking_id)";

table! {
    HOLDS { name: "holds", current: CURRENT }
    fn hold(id: HoldId, hold: &HoldRow);
    id: Text = id,
    hotel_id: Text = hold.made.as_ref().map(|it| it.hotel),
    owner_id: Text = hold.made.as_ref().map(|it| it.owner),
    status: Text = hold.status,
    check_in: Date = hold.made.as_ref().map(|it| it.stay.0),
    check_out: Date = hold.made.as_ref().map(|it| it.stay.1),
    rooms: Int4 = hold.made.as_ref().map(|it| it.rooms),
    total_minor: Int8 = hold.made.as_ref().map(|it| it.total.0),
    currency: Text = hold.made.as_ref().map(|it| it.total.1),
    booking_id: Text = hold.booking,
    created_at: Timestamptz = hold.made.as_ref().map(|it| it.at_ms),
    expires_at: Timestamptz = hold.expires_ms,
    ended_at: Timestamptz = hold.ended_ms,
    channel: Text = hold.made.as_ref().map(|it| &it.channel),
    complimentary: Bool = hold.made.as_ref().map(|it| it.complimentary),
}

impl HoldRow {
    pub fn of(state: &Reader, hold: &Hold) -> Self {
        let terms = &hold.terms;
        let made = Some(Made {
            hotel: state.hotel(terms.hotel).map(|it| it.id),
            owner: terms.principal.into(),
            stay: (terms.check_in, terms.check_out),
            rooms: terms.rooms(),
            total: (terms.total, terms.currency),
            at_ms: terms.created_ms,
            channel: terms.channel().to_owned(),
            complimentary: terms.is_complimentary(),
        });
        let (status, booking) = match hold.status {
            Status::Active => ("active", None),
            Status::Confirming(_) => ("confirming", None),
            Status::Confirmed(booking) => ("confirmed", Some(booking)),
            Status::Released => ("released", None),
            Status::Expired => ("expired", None),
        };
        Self { made, status, booking, expires_ms: Some(hold.expires_ms), ended_ms: hold.ended_ms }
    }

    /// Takes the next change of this hold.
    pub fn apply(&mut self, change: &Change) {
        let now = Some(change.at_ms);
        (self.status, self.expires_ms, self.ended_ms) = match &change.what {
            What::HoldCreated(held) => {
                let terms = &held.terms;
                self.made = Some(Made {
                    hotel: change.hotel,
                    owner: terms.owner,
                    stay: (terms.check_in, terms.check_out),
                    rooms: terms.lines.iter().map(|line| u32::from(line.rooms)).sum(),
                    total: (terms.total, terms.currency),
                    at_ms: change.at_ms,
                    channel: terms.channel().to_owned(),
                    complimentary: terms.is_complimentary(),
                });
                ("active", Some(held.expires_ms), None)
            }
            What::HoldExtended(it) | What::HoldDeclined(it) => {
                ("active", Some(it.expires_ms), None)
            }
            What::HoldPaying(it) => ("confirming", Some(it.expires_ms), None),
            What::HoldReleased(it) => ("released", Some(it.expires_ms), now),
            What::HoldExpired(it) => ("expired", Some(it.expires_ms), now),
            What::BookingConfirmed(booking) => {
                self.booking = Some(booking.after.id);
                ("confirmed", self.expires_ms, now)
            }
            _ => return,
        };
    }

    /// Never a plain insert: an expired hold can be made again under its id.
    pub fn action(&self) -> Action {
        if self.made.is_some() { Action::Upsert } else { Action::Patch }
    }
}
