//! Changes of bookings. A request becomes an edit for each room, each edit lays out that room's
//! nights, and these are checked, priced and charged. docs/guides/changes.md has the laws.
//!
//! It only reads: apply validates with it, and the server answers dry runs. **Invariant**: what a change
//! does not name is neither checked nor priced again.

mod blockers;
mod edit;
mod fees;
mod layout;
mod matching;
mod party;
mod prices;
mod promotion;
mod request;

use self::layout::Layout;
pub use self::request::{Move, RoomChange, StayRequest};
use super::supplements::Tariff;
use super::{Stay, time_of_sale};
use crate::booking::cause::{Cause, Fee, Initiator};
use crate::booking::rooms::Rooms;
use crate::booking::{Booking, Status};
use crate::catalogue::Hotel;
use crate::civil::{LogTimeMs, Night};
use crate::command::Principal;
use crate::hold::Terms;
use crate::ids::RatePlanIx;
use crate::limits::{BOOKING_LINES_MAX, BOOKING_NIGHTS_MAX, BOOKING_TERMS_BYTES_MAX, MAX_STAY_MAX};
use crate::money::Amount;
use crate::quote::Taxes;
use crate::refusal::{Code, Refusal};
use crate::rules::Feature;
use crate::state::Shared;
use crate::zone::Zone;
use crate::{codec, released};

/// A requested change, with all that decides it.
#[derive(Debug, Clone, Copy)]
pub struct Change<'a> {
    pub shared: &'a Shared,
    pub hotel: &'a Hotel,
    /// The zone that the stay was made in.
    pub zone: &'a Zone,
    pub booking: &'a Booking,
    pub wanted: &'a StayRequest,
    pub cause: &'a Cause,
    pub principal: Principal,
    /// Log time.
    pub now: LogTimeMs,
    /// Whether it is in an entry of the first release.
    pub is_legacy: bool,
}

/// What a change makes of a booking.
#[derive(Debug, Clone)]
pub struct Changed {
    pub terms: Terms,
    /// The new [`Booking::fee_floor`].
    pub fee_floor: Amount,
    pub fee: Fee,
    /// Whether a room has moved for less than today's price.
    pub is_free_upgrade: bool,
}

impl Change<'_> {
    /// Refusals in order: malformed, the booking's state, no such room, then for each room its state and
    /// dates, no such room type or plan, and fixed dates; no room is left, all blockers at once, price
    /// out of range, too large.
    pub fn check(&self) -> Result<Changed, Refusal> {
        if !self.wanted.is_well_formed(self.shared.rules(), self.principal) {
            return Err(Code::Malformed.into());
        }
        if self.shared.has(Feature::Rooms) {
            self.check_rooms()
        } else {
            released::change::check(self)
        }
    }

    /// The numbers of the rooms in the order of the request's lines, or else of the booking's. `None` before
    /// [`Feature::Rooms`], and for some requests that are refused.
    #[must_use]
    pub fn order(&self) -> Option<Vec<u16>> {
        let terms = &self.booking.terms;
        match self.wanted.lines {
            _ if !self.shared.has(Feature::Rooms) => None,
            Some(_) => self.edits(&terms.numbered_rooms()).ok().map(|edits| edits.order),
            None => Some(terms.room_order()),
        }
    }

    fn check_rooms(&self) -> Result<Changed, Refusal> {
        if self.booking.ended_ms().is_some() {
            return Err(Code::BookingState.into());
        }
        let before = self.rooms_before();
        let edits = self.edits(&before)?;
        let mut nights = 0;
        let layouts = edits.rooms.into_iter().map(|(rooms, edit)| {
            let layout = self.lay_out(rooms, &edit)?;
            nights += layout.after.nights.len();
            if nights > BOOKING_NIGHTS_MAX { Err(Code::BookingTooLarge.into()) } else { Ok(layout) }
        });
        let layouts = layouts.collect::<Result<Vec<_>, Refusal>>()?;
        self.check_whole(&layouts)?;
        self.check_blockers(&layouts)?;
        let mut priced = self.priced(&layouts, true)?;
        if !self.promo_affords(&priced) {
            priced = self.priced(&layouts, false)?;
        }
        let fee = self.charge(&mut priced);
        let (terms, fee_floor) = if priced.iter().all(|it| it.after == it.before) {
            (Terms::clone(&self.booking.terms), self.booking.fee_floor)
        } else {
            (self.terms_of(&priced)?, sum(priced.iter().map(|it| it.after.fee_floor)))
        };
        let is_free_upgrade = priced.iter().any(|it| it.is_free_upgrade);
        Ok(Changed { terms, fee_floor, fee, is_free_upgrade })
    }

    /// The booking's rooms, with what its lines leave to the booking, the hotel or the plan.
    fn rooms_before(&self) -> Vec<Rooms> {
        let terms = &self.booking.terms;
        let mut all = terms.numbered_rooms().into_owned();
        if terms.stored_rooms().is_some() {
            return all;
        }
        let (province, profile) = terms.taxed_by(self.hotel);
        let taxes = self.shared.taxes_by(terms.tax_version, province, profile, terms.check_in);
        for (rooms, line) in all.iter_mut().zip(&terms.lines) {
            rooms.conditions.deadlines = line.deadlines(terms.check_in, self.zone);
            let tariff = self.tariff(line.rate_plan).ok();
            for night in rooms.nights.iter_mut() {
                night.taxes.get_or_insert(taxes);
                night.meals = night.meals.or(tariff.as_ref().map(|it| it.plan.draft.meal_plan));
            }
            if let Some(tariff) = tariff.filter(|_| !line.keeps_supplements() && !line.is_agreed) {
                self.estimate_supplements(rooms, &tariff);
            }
        }
        self.divide_fee_floor(&mut all);
        all
    }

    /// The rules about all rooms together.
    fn check_whole(&self, layouts: &[Layout]) -> Result<(), Code> {
        let terms = &self.booking.terms;
        let stays = layouts.iter().filter(|it| !it.after.is_given_up).map(|it| it.after.stay());
        let stay = stays.reduce(Stay::spanning).ok_or(Code::BookingState)?;
        let moves_arrival =
            self.booking.status == Status::CheckedIn && stay.check_in != terms.check_in;
        // Amounts in two currencies cannot be added.
        let mixes_currencies =
            terms.currency != self.hotel.draft.currency && layouts.iter().any(Layout::takes_more);
        if moves_arrival || mixes_currencies {
            Err(Code::BookingState)
        } else if stay.nights() > MAX_STAY_MAX {
            Err(Code::StayTooLong)
        } else {
            Ok(())
        }
    }

    fn terms_of(&self, layouts: &[Layout]) -> Result<Terms, Code> {
        let mut rooms: Vec<_> = layouts.iter().map(|it| it.after.clone()).collect();
        rooms.dedup_by(|next, kept| kept.absorb(next));
        let mut terms = self.booking.terms.with_rooms(rooms).ok_or(Code::PriceOutOfRange)?;
        terms.set_promo(self.promo_taken(layouts));
        let fits = terms.lines.len() <= BOOKING_LINES_MAX
            && codec::encode(&terms).len() <= BOOKING_TERMS_BYTES_MAX;
        if fits { Ok(terms) } else { Err(Code::BookingTooLarge) }
    }

    /// The time by which dates and restrictions are judged.
    pub(crate) fn sold_ms(&self) -> LogTimeMs {
        let first = self.wanted.first_night(&self.booking.terms);
        time_of_sale(self.shared, self.hotel, self.principal, first, self.now)
    }

    /// The first night that is not over.
    fn today(&self) -> Night {
        self.hotel.zone.night_at(self.sold_ms())
    }

    fn is_guests_wish(&self) -> bool {
        self.cause.initiator == Initiator::Guest
    }

    fn tariff(&self, plan: RatePlanIx) -> Result<Tariff<'_>, Code> {
        Tariff::of(self.shared, self.hotel, plan).ok_or(Code::NotFound)
    }

    /// The hotel's charges of today, by the version of the tax table that the booking was made under.
    fn taxes_today(&self, rooms: &Rooms) -> Taxes {
        self.shared.taxes_at(self.booking.terms.tax_version, self.hotel, rooms.check_in)
    }
}

fn sum(amounts: impl Iterator<Item = Amount>) -> Amount {
    amounts.fold(Amount::ZERO, Amount::saturating_add)
}
