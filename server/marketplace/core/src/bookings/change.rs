//! Changes dates, rooms or guest data of a booking in one step, or calculates what that would cost.

use std::sync::Arc;

use holdfast_api_types::booking::draft::Personal;
use holdfast_api_types::change::ChangeDraft;
use holdfast_api_types::error::Error;
use holdfast_engine::booking::cause::{Cause, Fee};
use holdfast_engine::booking::{Booking, fees};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::{Act, Along, Modify, Pay};
use holdfast_engine::stay::{StayRequest, check_change};
use holdfast_engine::{Code, Command, Idempotency, Refusal};

use super::cause::{check_fee, with_fee};
use super::personal::address_missing;
use super::{Visible, changed};
use crate::app::{Done, OnBehalfOf};
use crate::holds::{check_offered, expected_in, explain_quota, hold_line, rate_plan_of};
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
            Some(key) => match self.by.app.begin(key)? {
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
        let app = self.by.app;
        let currency = self.found.booking.terms.currency;
        let cause = self.by.cause(self.found, &self.draft.cause)?;
        let act = Act::Modify(Box::new(self.modify().await?));
        let fee = self.changed(&cause).ok().map(|(_, fee)| fee);
        let verb = app.verb(act, cause, fee, currency)?;
        self.keep_agreed().await?;
        changed(app.submit(Command { idempotency: key, ..Command::plain(verb) }, None).await?)
    }

    /// What the change would retain now; `None` if it would be refused.
    fn fee(&self) -> Option<Fee> {
        let cause = self.by.cause(self.found, &self.draft.cause).ok()?;
        self.changed(&cause).ok().map(|(_, fee)| fee)
    }

    /// A hotel sets its own prices, so its change of a guest's stay must not reach the guest's card.
    async fn keep_agreed(&self) -> Result<(), Error> {
        let booking = &self.found.booking;
        let ChangeDraft { check_in, check_out, lines, .. } = self.draft;
        let may_cost_more = check_in.is_some() || check_out.is_some() || lines.is_some();
        let is_kept = booking.payment.ledger.as_ref().is_some_and(|it| it.agreed.is_some());
        if may_cost_more && !is_kept && self.by.acting() != booking.principal {
            let kept = self.by.transact(None, |transaction| {
                transaction.along(Along::Pay(Pay::Agreed(booking.id).into()));
                Ok::<_, Error>(())
            });
            kept.await?;
        }
        Ok(())
    }

    async fn modify(&self) -> Result<Modify, Error> {
        let Self { by, found, version, draft } = *self;
        let app = by.app;
        let mut booking = found.booking.clone();
        if changes_personal(draft) && version != Some(booking.version) {
            // Missing fields come from the current state, which this node may not have yet. Confirm
            // it first, so that a concurrent change is not undone.
            app.catch_up().await?;
            booking = by.visible_booking(booking.id).await?.booking;
        }
        let version = version.or(changes_personal(draft).then_some(booking.version));
        let personal = changed_personal(draft, app.personal_of(&booking))?;
        personal.iter().try_for_each(|personal| by.check_personal(personal))?;
        let sealed = personal.map(|personal| app.seal(booking.id, &personal));
        let (guest, guest_key) = match sealed {
            Some(sealed) => (Some(sealed.sealed), sealed.key),
            None => (None, None),
        };
        Ok(Modify {
            booking: booking.id,
            principal: by.acting(),
            version,
            wanted: self.stay_request()?,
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
        let (booking, fee) = self.changed(&cause).map_err(|error| self.explained(error))?;
        check_fee(&cause, fee, booking.terms.currency)?;
        // A dry run keeps the version, so its decision takes the place of the one that made it.
        let version = booking.version;
        let before = Booking { version: version.saturating_sub(1), ..booking };
        Ok(Booking { version, ..cause.noted(&before, fee) })
    }

    /// The booking with its new terms, and what it then retains.
    fn changed(&self, cause: &Cause) -> Result<(Booking, Fee), Error> {
        let reader = self.by.app.reader();
        let now = self.by.app.now_ms();
        let booking: &Booking = &self.found.booking;
        let hotel: &Hotel = &self.found.hotel;
        let wanted = self.stay_request()?;
        let expected = expected_in(self.draft.expected_total.as_ref(), booking.terms.currency)?;
        let caller = self.by.acting();
        let terms = check_change(reader, hotel, booking, &wanted, caller, now)
            .map_err(|refusal| Error::judged(refusal, reader))?;
        if let Some(unpaid) = reader.unpaid_after(caller, booking, &terms, now) {
            reader
                .check_unpaid(caller, hotel, unpaid)
                .map_err(|refusal| Error::judged(refusal, reader))?;
        }
        if expected.is_some_and(|expected| expected != terms.total) {
            let refusal = Refusal { total: Some(terms.total), ..Code::PriceChanged.into() };
            return Err(Error::judged(refusal, reader));
        }
        let cancelling = fees::cancelling(booking, now, &booking.terms.zone(hotel));
        let (fee, fee_floor) = cause.changing(booking, terms.total, cancelling);
        Ok((Booking { terms: terms.into(), fee_floor, ..booking.clone() }, fee))
    }

    fn stay_request(&self) -> Result<StayRequest, Error> {
        let ChangeDraft { check_in, check_out, ref lines, .. } = *self.draft;
        let Some(lines) = lines else {
            return Ok(StayRequest { check_in, check_out, lines: None });
        };
        let mut found = Vec::with_capacity(lines.len());
        for (position, line) in lines.iter().enumerate() {
            let rate_plan = rate_plan_of(self.by.app, &self.found.hotel, line, position)?;
            if self.found.booking.terms.lines.iter().all(|it| it.room_type != rate_plan.room_type) {
                check_offered(self.by.app, line, position)?;
            }
            found.push(hold_line(line, &rate_plan));
        }
        Ok(StayRequest { check_in, check_out, lines: Some(found) })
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

/// The new guest data; `None` if it does not change. Missing parts come from `before`.
fn changed_personal(
    draft: &ChangeDraft,
    before: Option<Personal>,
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
    let personal = Personal {
        guest,
        requests: draft.requests.clone().or(requests),
        extras: draft.extras.clone().over(extras),
        reads_thai,
    };
    personal.check_size()?;
    Ok(Some(personal))
}

fn changes_personal(draft: &ChangeDraft) -> bool {
    draft.guest.is_some() || draft.requests.is_some() || !draft.extras.is_empty()
}
