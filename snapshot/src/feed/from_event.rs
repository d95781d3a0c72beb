//! Changes made from the engine's events.
//!
//! Decides which events are changes, what they are called, and who caused them. Some events are not
//! changes: archiving leaves a booking as it was, and a hotel is published again whenever its room
//! types or plans change. **Invariant**: the same entry gives the same changes on every node, at
//! any time.

mod catalogue;
pub(super) mod edits;
mod neighbours;

use holdfast_engine::booking::cause::Reason;
use holdfast_engine::booking::ledger::Kind as StepKind;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::Origin;
use holdfast_engine::event::{Before, Run};
use holdfast_engine::hold::{self, Terms};
use holdfast_engine::ids::{HotelId, HotelIx, PartnerId, RatePlanIx, RoomTypeIx};
use holdfast_engine::{Command, Event, Principal, Verb, Weekdays, booking, waitlist};

use super::record::{
    Booking, BookingStatus, Changed, Decision, Held, Hold, Lapsed, Line, Opaque, Oversubscribed,
    Paid, Payment, Retired, Rooms, Sale, Sealed, Settlement, Taken, Taxes, Terms as TermsRecord,
    Values, Waiting, Wish, Written,
};
use super::{By, Change, Position, PublicIds, What};

/// An entry and what applying it did.
#[derive(Debug, Clone, Copy)]
pub struct Applied<'a> {
    pub index: u64,
    /// Log time after the entry.
    pub at_ms: LogTimeMs,
    pub commands: &'a [Command],
    pub events: &'a [Event],
    /// See [`holdfast_engine::Writer::event_ends`].
    pub ends: &'a [usize],
}

/// The state lacks something that an event names. This is a defect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Unknown;

/// The hotel and the partner that a change is about.
type About = (Option<HotelId>, Option<PartnerId>);
/// `None` if the event is not a change.
type Found = Result<Option<(About, What)>, Unknown>;

impl PublicIds {
    /// Calls `put` with each change of an entry, in order. Returns how many events had to be left
    /// out because the state lacks what they name; that is 0 unless there is a defect.
    pub fn changes(&mut self, applied: &Applied<'_>, mut put: impl FnMut(&Change)) -> usize {
        let (mut before, mut unknown) = (None, 0);
        let mut events = applied.events.iter().enumerate();
        while let Some((at, event)) = events.next() {
            if let Event::Before(version) = event {
                before = Some(version);
                continue;
            }
            let command = applied.command_of(at);
            let joined = neighbours::join(applied.rest_of_command(at));
            let (more, event) = joined.as_ref().map_or((0, event), |(more, all)| (*more, all));
            // A joined change has the position of its last part.
            let at = events.by_ref().take(more).last().map_or(at, |(last, _)| last);
            match self.change(event, before.take(), command.map(|command| &command.verb)) {
                Ok(Some(((hotel, partner), what))) => {
                    let ordinal = u32::try_from(at).unwrap_or(u32::MAX);
                    let position = Position { index: applied.index, ordinal };
                    let by = command.filter(|_| !is_consequence(event)).map_or(By::SYSTEM, by);
                    put(&Change { position, at_ms: applied.at_ms, by, hotel, partner, what });
                }
                Ok(None) => {}
                Err(Unknown) => unknown += 1,
            }
        }
        unknown
    }

    fn at(&mut self, hotel: HotelIx) -> Result<About, Unknown> {
        let (hotel, partner) = self.hotel(hotel).ok_or(Unknown)?;
        Ok((Some(hotel), Some(partner)))
    }

    fn change(&mut self, event: &Event, before: Option<&Before>, verb: Option<&Verb>) -> Found {
        let found = match event {
            &Event::Held(ref terms, expires_ms) => {
                let held = Held { terms: self.terms(terms, false)?, expires_ms };
                (self.at(terms.hotel)?, What::HoldCreated(held))
            }
            Event::HoldChanged(hold) => {
                let what = match hold.status {
                    hold::Status::Active if matches!(verb, Some(Verb::DeclinePayment(_))) => {
                        What::HoldDeclined
                    }
                    hold::Status::Active => What::HoldExtended,
                    hold::Status::Confirming(_) => What::HoldPaying,
                    hold::Status::Released => What::HoldReleased,
                    hold::Status::Expired => What::HoldExpired,
                    // `Event::Booked` reports this.
                    hold::Status::Confirmed(_) => return Ok(None),
                };
                (self.at(hold.terms.hotel)?, what(self.hold(hold)?))
            }
            Event::Booked(booking) => self.booking(booking, None, What::BookingConfirmed)?,
            Event::BookingCancelled(booking) => {
                self.booking(booking, before, What::BookingCancelled)?
            }
            Event::BookingChanged(booking) => {
                let what = match booking.status {
                    booking::Status::Confirmed => What::BookingChanged,
                    booking::Status::CheckedIn => What::BookingCheckedIn,
                    booking::Status::CheckedOut(_) => What::BookingCheckedOut,
                    booking::Status::Cancelled(_) => What::BookingCancelled,
                    booking::Status::NoShow(_) => What::BookingNoShow,
                };
                self.booking(booking, before, what)?
            }
            Event::WaitlistChanged(entry) => self.waiting(entry)?,
            &Event::AriChanged { partner, room_type, rate_plan, from, to, days, ref runs } => {
                let (hotel, written) = self.written(room_type, rate_plan, days, runs)?;
                ((hotel, Some(partner)), What::InventoryChanged(Written { from, to, ..written }))
            }
            &Event::NightsEnded { room_type, rate_plan, ref runs } => {
                let (hotel, written) = self.written(room_type, rate_plan, Weekdays::ALL, runs)?;
                ((hotel, None), What::NightsEnded(written))
            }
            &Event::RoomsBlocked { room_type, ref runs } => {
                let (hotel, written) = self.written(room_type, None, Weekdays::ALL, runs)?;
                ((hotel, None), What::RoomsBlocked(written))
            }
            &Event::HistoryBegun { first } => ((None, None), What::HistoryBegun(Retired { first })),
            &Event::InventoryOversubscribed { room_type, night, deficit } => {
                let (room_type, hotel) = self.room_type(room_type).ok_or(Unknown)?;
                let what = Oversubscribed { room_type, night, deficit };
                (self.at(hotel)?, What::InventoryOversubscribed(what))
            }
            &Event::NightsRetired { first } => {
                ((None, None), What::NightsRetired(Retired { first }))
            }
            &Event::PaymentLapsed { hold, principal, intent } => {
                let lapsed = Lapsed { hold, owner: principal.into(), intent };
                ((None, None), What::PaymentLapsed(lapsed))
            }
            Event::Paid { booking, step } => (self.at(booking.terms.hotel)?, paid(booking, *step)?),
            &Event::TaxesChanged { version } => {
                ((None, None), What::TaxesChanged(Taxes { version }))
            }
            // `Before` belongs to the event that follows it.
            Event::BookingArchived(_)
            | Event::RecordArchived(_)
            | Event::Before(_)
            | Event::FeedConfirmed { .. } => {
                return Ok(None);
            }
            _ => return self.catalogue_change(event, before),
        };
        Ok(Some(found))
    }

    fn written(
        &mut self,
        room_type: RoomTypeIx,
        rate_plan: Option<RatePlanIx>,
        days: Weekdays,
        runs: &[Run],
    ) -> Result<(Option<HotelId>, Written), Unknown> {
        let (room_type, hotel) = self.room_type(room_type).ok_or(Unknown)?;
        let rate_plan = rate_plan.map(|plan| self.rate_plan(plan).ok_or(Unknown)).transpose()?;
        let from = runs.iter().map(|run| run.from).min().unwrap_or_default();
        let to = runs.iter().map(|run| run.to).max().unwrap_or_default();
        let values = Values { days: days.0, edits: edits::of(runs) };
        Ok((self.at(hotel)?.0, Written { room_type, rate_plan, from, to, values }))
    }

    fn terms(&mut self, terms: &Terms, nightly: bool) -> Result<TermsRecord, Unknown> {
        let mut lines = Vec::with_capacity(terms.lines.len());
        let mut numbers = unusual_numbers(terms).unwrap_or_default().into_iter();
        for (stay, line) in terms.dated_lines() {
            let has_own_dates = stay != terms.stay();
            lines.push(Line {
                room_type: self.room_type(line.room_type).ok_or(Unknown)?.0,
                rate_plan: self.rate_plan(line.rate_plan).ok_or(Unknown)?,
                rooms: line.quantity,
                adults: line.adults,
                check_in: has_own_dates.then_some(stay.check_in),
                check_out: has_own_dates.then_some(stay.check_out),
                room_numbers: numbers.next().unwrap_or_default(),
                agreed_price: line.is_agreed,
                children: line.children.to_vec(),
                total: line.total(),
                nightly: if nightly { line.nightly_total() } else { Vec::new() },
            });
        }
        let promo = terms.promo().map(|taken| Taken { promo: taken.promo, off: taken.off });
        Ok(TermsRecord {
            hold: terms.id,
            owner: terms.principal.into(),
            check_in: terms.check_in,
            check_out: terms.check_out,
            lines,
            total: terms.total,
            currency: terms.currency,
            tax_version: terms.tax_version,
            client_reference: terms.client_reference().map(str::to_owned),
            block: terms.block(),
            waitlist: terms.waitlist(),
            promo,
            sale: terms.sale().map(|sale| Sale {
                channel: terms.channel().to_owned(),
                override_restrictions: sale.overrides,
                complimentary: sale.complimentary,
            }),
        })
    }

    fn hold(&mut self, hold: &hold::Hold) -> Result<Hold, Unknown> {
        let terms = &hold.terms;
        let mut rooms = Vec::with_capacity(terms.lines.len());
        for line in &terms.lines {
            let (room_type, _) = self.room_type(line.room_type).ok_or(Unknown)?;
            rooms.push(Rooms { room_type, rooms: line.quantity });
        }
        Ok(Hold {
            id: terms.id,
            owner: terms.principal.into(),
            check_in: terms.check_in,
            check_out: terms.check_out,
            rooms,
            expires_ms: hold.expires_ms,
            extensions: hold.extensions,
        })
    }

    fn booking(
        &mut self,
        after: &booking::Booking,
        before: Option<&Before>,
        what: fn(Box<Changed<Booking>>) -> What,
    ) -> Result<(About, What), Unknown> {
        let before = match before {
            Some(Before::Booking(before)) => Some(self.booked(before)?),
            _ => None,
        };
        let booked = Booking { decision: decision(after), ..self.booked(after)? };
        let changed = Changed { after: booked, before };
        Ok((self.at(after.terms.hotel)?, what(changed.into())))
    }

    fn booked(&mut self, booking: &booking::Booking) -> Result<Booking, Unknown> {
        let (guest, payment) = (&booking.guest, &booking.payment);
        Ok(Booking {
            id: booking.id,
            version: booking.version,
            decision: None,
            status: status(booking.status),
            terms: self.terms(&booking.terms, true)?,
            guest: Sealed {
                guest: guest.guest,
                key: guest.key,
                bytes: Opaque(guest.bytes.clone()),
            },
            payment: Payment {
                intent: payment.intent,
                method: payment.method.clone(),
                provider_reference: payment.provider_reference.clone(),
                amount: payment.amount,
            },
            fee_floor: booking.fee_floor,
            created_ms: booking.created_ms,
        })
    }

    fn waiting(&mut self, entry: &waitlist::Entry) -> Result<(About, What), Unknown> {
        let (what, offer, booking): (fn(Waiting) -> What, _, _) = match entry.status {
            waitlist::Status::Waiting => (What::WaitlistJoined, None, None),
            waitlist::Status::Offered(hold) => (What::WaitlistOffered, Some(hold), None),
            waitlist::Status::Used(booking) => (What::WaitlistUsed, None, Some(booking)),
            waitlist::Status::Lapsed => (What::WaitlistLapsed, None, None),
            waitlist::Status::Cancelled => (What::WaitlistLeft, None, None),
            waitlist::Status::Closed => (What::WaitlistClosed, None, None),
        };
        let wish = &entry.wish;
        let mut lines = Vec::with_capacity(wish.lines.len());
        for line in &wish.lines {
            lines.push(Wish {
                room_type: self.room_type(line.room_type).ok_or(Unknown)?.0,
                rate_plan: self.rate_plan(line.rate_plan).ok_or(Unknown)?,
                rooms: line.quantity,
                adults: line.adults,
                children: line.children.clone(),
            });
        }
        let waiting = Waiting {
            id: entry.id,
            owner: wish.principal.into(),
            check_in: wish.stay.check_in,
            check_out: wish.stay.check_out,
            lines,
            offer,
            booking,
            created_ms: entry.created_ms,
        };
        Ok((self.at(wish.hotel)?, what(waiting)))
    }
}

impl Applied<'_> {
    /// The command that caused an event. `None` if the event was due before the first command.
    fn command_of(&self, event: usize) -> Option<&Command> {
        let ended = self.ends.partition_point(|&end| end <= event);
        self.commands.get(ended.checked_sub(1)?)
    }

    /// An event and the later ones that have the same cause.
    fn rest_of_command(&self, event: usize) -> &[Event] {
        let end = self.ends.get(self.ends.partition_point(|&end| end <= event));
        self.events.get(event..end.map_or(self.events.len(), |end| *end)).unwrap_or_default()
    }
}

/// Whether the event is a consequence of something else, so that the system caused it and not the
/// command's principal.
fn is_consequence(event: &Event) -> bool {
    match event {
        Event::Held(terms, _) => terms.waitlist().is_some(),
        Event::HoldChanged(hold) => hold.status == hold::Status::Expired,
        Event::WaitlistChanged(entry) => {
            !matches!(entry.status, waitlist::Status::Waiting | waitlist::Status::Cancelled)
        }
        Event::PaymentLapsed { .. }
        | Event::NightsRetired { .. }
        | Event::NightsEnded { .. }
        | Event::RoomsBlocked { .. }
        | Event::HistoryBegun { .. } => true,
        _ => false,
    }
}

/// The numbers of each line's rooms, unless they count from 1 in the order of the lines.
fn unusual_numbers(terms: &Terms) -> Option<Vec<Vec<u16>>> {
    let numbers = terms.stored_rooms().map(|_| terms.room_numbers())?;
    let is_usual = numbers.iter().flatten().zip(1_u16..).all(|(number, usual)| *number == usual);
    (!is_usual).then_some(numbers)
}

fn by(command: &Command) -> By {
    let principal = match &command.verb {
        // A partner's first request adds it.
        Verb::AddPartner(add) if command.origin.is_some() => Some(Principal::Partner(add.id.0)),
        verb => verb.principal(),
    };
    let by = principal.map_or(By::SYSTEM, By::from);
    let by = By { key: command.idempotency.map_or(0, |it| it.key), ..by };
    match command.origin.as_deref() {
        None => by,
        Some(&Origin { door, address, trace, actor, .. }) => {
            let actor = if actor == by.principal { 0 } else { actor };
            By { actor, door, address, trace, ..by }
        }
    }
}

fn paid(booking: &booking::Booking, number: u8) -> Result<What, Unknown> {
    let step = booking.payment.steps().get(usize::from(number)).ok_or(Unknown)?;
    Ok(What::PaymentChanged(Paid {
        booking: booking.id,
        step: number,
        kind: step.kind,
        state: step.state,
        amount: step.amount,
        by_hand: step.by_hand,
        paid: booking.payment.amount,
        currency: booking.terms.currency,
        reason: step.reason().map(str::to_owned),
        reverses: step.of.filter(|_| step.kind == StepKind::Reversal),
    }))
}

fn decision(booking: &booking::Booking) -> Option<Decision> {
    let decision = booking.decision()?;
    let reason = match &decision.reason {
        Reason::Staff(text) => Some(text.clone()),
        // A guest's own words are personal data.
        Reason::None | Reason::Guest(_) => None,
    };
    Some(Decision {
        initiator: decision.initiator,
        waived: decision.waived,
        override_restrictions: decision.overrides,
        agreed_price: decision.agrees_price,
        free_upgrade: decision.is_free_upgrade,
        reason,
    })
}

fn status(status: booking::Status) -> BookingStatus {
    let left = |left: booking::Settlement| Settlement {
        fee: left.fee,
        refund: left.refund,
        owed: left.owed,
    };
    match status {
        booking::Status::Confirmed => BookingStatus::Confirmed,
        booking::Status::CheckedIn => BookingStatus::CheckedIn,
        booking::Status::CheckedOut(departure) => BookingStatus::CheckedOut(departure.on),
        booking::Status::Cancelled(settlement) => BookingStatus::Cancelled(left(settlement)),
        booking::Status::NoShow(settlement) => BookingStatus::NoShow(left(settlement)),
    }
}
