//! Changes dates, rooms or guest data of a booking in one step, or calculates what that would cost.

mod request;

use std::sync::Arc;

use holdfast_api_types::booking::draft::Personal;
use holdfast_api_types::change::ChangeDraft;
use holdfast_api_types::error::{Error, PaymentError};
use holdfast_api_types::limits::ROOM_GUESTS_MAX;
use holdfast_api_types::room::RoomDraft;
use holdfast_engine::booking::cause::{Cause, Fee};
use holdfast_engine::booking::{AT_HOTEL, Booking};
use holdfast_engine::command::{Act, Along, Modify, Pay};
use holdfast_engine::hold::Terms;
use holdfast_engine::money::Amount;
use holdfast_engine::stay::{self, Changed, StayRequest};
use holdfast_engine::{Code, Command, Idempotency, Refusal};

use super::cause::{check_fee, with_fee};
use super::personal::address_missing;
use super::{Visible, changed};
use crate::app::{App, Done, OnBehalfOf};
use crate::holds::{expected_in, explain_quota};
use crate::idempotency::Begun;

/// A request to change a booking.
pub struct Change<'a> {
    pub by: OnBehalfOf<'a>,
    pub found: &'a Visible,
    /// The version that the caller saw; `None` for any.
    pub version: Option<u32>,
    pub draft: &'a ChangeDraft,
}

impl Change<'_> {
    /// Applies the change completely or not at all. A refusal because of the price has the new one.
    pub async fn submit(&self, key: Option<Idempotency>) -> Result<Done<Arc<Booking>>, Error> {
        let currency = self.found.booking.terms.currency;
        let result = self.submit_one(key).await;
        result.map_err(|error| self.explained(with_fee(error, currency, || self.fee())))
    }

    async fn submit_one(&self, key: Option<Idempotency>) -> Result<Done<Arc<Booking>>, Error> {
        let _claim = match key {
            Some(key) => match self.by.begin(key)? {
                Begun::Stored(applied) => return changed(applied),
                Begun::First(claim) => Some(claim),
            },
            None => {
                // With a key, the log checks the version and stores the result, so that a retry
                // finds what the first attempt did.
                self.found.check_version(self.version)?;
                None
            }
        };
        self.found.check_open(self.by.app)?;
        if !self.depends_on_booking() || self.version == Some(self.found.booking.version) {
            return self.send(key).await;
        }
        // This node may not have the current booking yet, and a concurrent change must not be undone.
        self.by.app.catch_up().await?;
        let found = self.by.visible_booking(self.found.booking.id).await?;
        Change { found: &found, version: self.version.or(Some(found.booking.version)), ..*self }
            .send(key)
            .await
    }

    /// Whether the command, or the caller's right to it, is derived from the booking as it is.
    fn depends_on_booking(&self) -> bool {
        let has_dates =
            self.draft.lines.iter().flatten().any(|it| it.check_in.or(it.check_out).is_some());
        changes_personal(self.draft)
            || self.draft.room.as_ref().is_some_and(|room| !room.gives_up)
            || has_dates
            || self.by.principal.assignment.is_some()
    }

    async fn send(&self, key: Option<Idempotency>) -> Result<Done<Arc<Booking>>, Error> {
        let app = self.by.app;
        let currency = self.found.booking.terms.currency;
        let cause = self.by.cause(self.found, &self.draft.cause)?;
        let wanted = self.stay_request()?;
        let needs_result = !self.by.may_enlarge(&self.found.booking.terms) || self.cannot_prepay();
        let result = match self.changed(&wanted, &cause) {
            Err(error) if needs_result && self.found.check_version(self.version).is_ok() => {
                return Err(error);
            }
            // The log refuses it too, and stores that answer.
            result => result.ok(),
        };
        let modify = self.modify(wanted, &cause)?;
        if let Some(guest) = &modify.guest {
            Box::pin(self.by.record_new_address(&self.found.booking, guest)).await?;
        }
        let verb =
            app.verb(Act::Modify(modify.into()), cause, result.map(|it| it.fee), currency)?;
        self.keep_agreed().await?;
        changed(app.submit(Command { idempotency: key, ..Command::plain(verb) }, None).await?)
    }

    /// Whether the caller is a guest who pays at the hotel, for rooms without a deposit.
    fn cannot_prepay(&self) -> bool {
        let booking = &self.found.booking;
        booking.payment.method == AT_HOTEL
            && self.by.acting_on(booking).is_guest()
            && booking.terms.deposit_due() == Amount::ZERO
    }

    /// What the change would retain now; `None` if it would be refused.
    fn fee(&self) -> Option<Fee> {
        let cause = self.by.cause(self.found, &self.draft.cause).ok()?;
        Some(self.changed(&self.stay_request().ok()?, &cause).ok()?.fee)
    }

    /// A hotel sets its own prices, so its change of a guest's stay must not reach the guest's card.
    async fn keep_agreed(&self) -> Result<(), Error> {
        let booking = &self.found.booking;
        let ChangeDraft { check_in, check_out, lines, room, .. } = self.draft;
        let only_renames = |room: &RoomDraft| {
            RoomDraft { number: 0, guest_name: None, ..room.clone() } == RoomDraft::default()
        };
        let may_cost_more = check_in.is_some()
            || check_out.is_some()
            || lines.is_some()
            || room.as_ref().is_some_and(|room| !room.gives_up && !only_renames(room));
        let is_kept = booking.payment.ledger.as_ref().is_some_and(|it| it.agreed.is_some());
        if may_cost_more && !is_kept && self.by.acting_on(booking) != booking.principal {
            let kept = self.by.transact(None, |transaction| {
                transaction.along(Along::Pay(Pay::Agreed(booking.id).into()));
                Ok::<_, Error>(())
            });
            kept.await?;
        }
        Ok(())
    }

    fn modify(&self, wanted: StayRequest, cause: &Cause) -> Result<Modify, Error> {
        let Self { by, found, version, draft } = *self;
        let app = by.app;
        let booking = &found.booking;
        let order = draft
            .extras
            .room_guests
            .as_ref()
            .and_then(|_| self.ask_engine(&wanted, cause, |change| change.order()));
        let personal =
            changed_personal(draft, app.personal_of(booking), &order.unwrap_or_default())?;
        personal.iter().try_for_each(|personal| by.check_personal(personal))?;
        let sealed = personal.map(|personal| app.seal(booking.id, &personal));
        let (guest, guest_key) = match sealed {
            Some(sealed) => (Some(sealed.sealed), sealed.key),
            None => (None, None),
        };
        Ok(Modify {
            booking: booking.id,
            principal: by.acting_on(booking),
            version,
            wanted,
            guest,
            guest_key,
            expected_total: expected_in(draft.expected_total.as_ref(), booking.terms.currency)?,
        })
    }

    /// The booking as it would be after the change, without a log entry.
    pub fn preview(&self) -> Result<Booking, Error> {
        self.found.check_version(self.version)?;
        self.found.check_open(self.by.app)?;
        let cause = self.by.cause(self.found, &self.draft.cause)?;
        let wanted = self.stay_request()?;
        let changed = self.changed(&wanted, &cause).map_err(|error| self.explained(error))?;
        check_fee(&cause, changed.fee, changed.terms.currency)?;
        // A dry run keeps the version, so its decision takes the place of the one that made it.
        let version = self.found.booking.version;
        let before =
            Booking { version: version.saturating_sub(1), ..Booking::clone(&self.found.booking) };
        let noted = cause.noted_change(&before, &wanted, &changed);
        Ok(Booking { version, terms: changed.terms.into(), fee_floor: changed.fee_floor, ..noted })
    }

    fn ask_engine<T>(
        &self,
        wanted: &StayRequest,
        cause: &Cause,
        ask: fn(stay::Change<'_>) -> T,
    ) -> T {
        let Visible { booking, hotel, .. } = self.found;
        ask(stay::Change {
            shared: self.by.app.reader(),
            hotel,
            zone: &booking.terms.zone(hotel),
            booking,
            wanted,
            cause,
            principal: self.by.acting_on(booking),
            now: self.by.app.now_ms(),
            is_legacy: false,
        })
    }

    /// What the change makes of the booking, by this node's state.
    fn changed(&self, wanted: &StayRequest, cause: &Cause) -> Result<Changed, Error> {
        let reader = self.by.app.reader();
        let judged = |refusal| Error::judged(refusal, reader);
        let Visible { booking, hotel, .. } = self.found;
        let expected = expected_in(self.draft.expected_total.as_ref(), booking.terms.currency)?;
        let caller = self.by.acting_on(booking);
        let changed = self.ask_engine(wanted, cause, |change| change.check()).map_err(judged)?;
        self.by.check_enlargement(&booking.terms, &changed.terms)?;
        if self.cannot_prepay() && changed.terms.deposit_due() > Amount::ZERO {
            return Err(PaymentError::NeedsDeposit.into());
        }
        if let Some(unpaid) =
            reader.unpaid_after(caller, booking, &changed.terms, self.by.app.now_ms())
        {
            reader.check_unpaid(caller, hotel, unpaid).map_err(judged)?;
        }
        if expected.is_some_and(|expected| expected != changed.terms.total) {
            return Err(price_changed(self.by.app, &changed.terms));
        }
        Ok(changed)
    }

    /// Adds the booking's currency to a new total, and the limit to a quota.
    fn explained(&self, error: Error) -> Error {
        let Error::Refused(mut refused) = error else { return error };
        refused.price_in(self.found.booking.terms.currency);
        // No wait is promised, because only a payment may make room.
        explain_quota(self.by.app, &mut refused, &self.found.hotel, true);
        Error::Refused(refused)
    }
}

/// The refusal of another total than that of these terms.
pub(super) fn price_changed(app: &App, terms: &Terms) -> Error {
    let refusal = Refusal { total: Some(terms.total), ..Code::PriceChanged.into() };
    let mut error = Error::judged(refusal, app.reader());
    if let Error::Refused(refused) = &mut error {
        refused.price_in(terms.currency);
    }
    error
}

/// The new guest data; `None` if it does not change. Missing parts come from `before`. `order` has the
/// numbers of the rooms that `room_guests` names; it is empty if they count from 1.
fn changed_personal(
    draft: &ChangeDraft,
    before: Option<Personal>,
    order: &[u16],
) -> Result<Option<Personal>, Error> {
    if !changes_personal(draft) {
        return Ok(None);
    }
    let reads_thai = before.as_ref().is_some_and(|before| before.reads_thai);
    let (guest, requests, extras) =
        before.map(|it| (Some(it.guest), it.requests, it.extras)).unwrap_or_default();
    let had_address = guest.as_ref().is_some_and(|it| !it.email.is_empty());
    let guest = draft.guest.clone().or(guest).ok_or(Error::GuestErased)?;
    // The guest could no longer erase the booking by that address.
    if had_address && guest.email.is_empty() {
        return Err(address_missing());
    }
    let names_all = order.len() <= ROOM_GUESTS_MAX && order.iter().zip(1..).all(|(a, b)| *a == b);
    let mut named = draft.extras.clone();
    let names = named.room_guests.take_if(|_| !names_all);
    let mut extras = named.over(extras);
    if let Some(names) = names {
        for (position, number) in order.iter().copied().take(ROOM_GUESTS_MAX).enumerate() {
            extras.set_name(number, names.get(position).map_or("", String::as_str));
        }
    }
    if let Some(RoomDraft { number, guest_name: Some(name), .. }) = &draft.room {
        extras.set_name(*number, name);
    }
    let personal =
        Personal { guest, requests: draft.requests.clone().or(requests), extras, reads_thai };
    personal.check_size()?;
    Ok(Some(personal))
}

fn changes_personal(draft: &ChangeDraft) -> bool {
    draft.guest.is_some()
        || draft.requests.is_some()
        || !draft.extras.is_empty()
        || draft.room.as_ref().is_some_and(|room| room.guest_name.is_some())
}
