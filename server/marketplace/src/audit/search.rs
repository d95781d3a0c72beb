//! Searches of the audit trail: all of it for admins and operators, and the histories of bookings
//! and rate plans for partners.
//!
//! **Invariant:** a history belongs to the partner that has the hotel now, whoever had it before.

use std::io;
use std::sync::LazyLock;

use futures_util::{Stream, StreamExt, stream};
use holdfast_api_types::error::events::EventError;
use holdfast_api_types::error::{Thing, Unavailable};
use holdfast_api_types::principal::Principal;
use holdfast_engine::ids::{BookingId, PartnerId, RatePlanId};

use crate::audit::params::{AuditParams, HistoryParams, RateHistoryParams};
use crate::audit::view::{DoorNames, Viewer};
use crate::audit::{self, Audit, ChangePage, Query, Span};
use crate::origin::OperationCode;
use crate::permissions::{Operation, operation_id, operator_calls};
use crate::{Error, Marketplace, waits};

/// The values of the field `door`: the name of every operation of both listeners, by its code.
pub static DOORS: LazyLock<DoorNames> = LazyLock::new(|| {
    let public = Operation::ALL.iter().map(|operation| (operation.code().0, operation.id()));
    let operators = operator_calls::CALLS.iter().map(|(path, method, _)| {
        let name = operation_id(method.as_str(), path);
        (OperationCode::operator(&name).0, name)
    });
    public.chain(operators).collect()
});

/// A search that its reader is allowed to make.
#[derive(Clone)]
pub struct AuditSearch {
    audit: Audit,
    viewer: Viewer,
    pub query: Query,
}

impl Marketplace {
    /// A search of the whole trail. The caller has checked that an admin or an operator asks.
    pub fn search_audit(&self, params: &AuditParams) -> Result<AuditSearch, Error> {
        self.search_audit_as(None, params)
    }

    /// The search for a booking's history, if the caller manages its hotel.
    pub async fn booking_history(
        &self,
        caller: &Principal,
        id: BookingId,
        params: HistoryParams,
    ) -> Result<AuditSearch, Error> {
        let visible = self.app.on_behalf_of(caller).visible_booking(id).await?;
        // A former partner of the hotel still sees the bookings that it made itself.
        if !caller.manages(&visible.hotel) {
            return Err(Thing::Booking.into());
        }
        let mut search = self.search_audit_as(caller.org, &params.into())?;
        search.query.filter.subjects.push(id.0);
        search.query.filter.hotel = Some(visible.hotel.id.0);
        search.query.filter.since_ms = Some(visible.booking.created_ms.0);
        Ok(search)
    }

    /// The same for a rate plan. A removed plan keeps its history.
    pub fn rate_plan_history(
        &self,
        caller: &Principal,
        id: RatePlanId,
        params: RateHistoryParams,
    ) -> Result<AuditSearch, Error> {
        let reader = self.app.reader();
        let room_type =
            reader.rate_plan_by_id(id).and_then(|plan| reader.room_type(plan.room_type));
        let hotel = room_type.and_then(|room_type| reader.hotel(room_type.hotel));
        let hotel = hotel.filter(|it| caller.manages(it)).ok_or(Thing::RatePlan)?;
        let mut search = self.search_audit_as(caller.org, &params.into())?;
        search.query.filter.subjects.push(id.0);
        search.query.filter.hotel = Some(hotel.id.0);
        Ok(search)
    }

    fn search_audit_as(
        &self,
        partner: Option<PartnerId>,
        params: &AuditParams,
    ) -> Result<AuditSearch, Error> {
        let viewer = Viewer { reader: self.app.reader().clone(), doors: &DOORS, partner };
        Ok(AuditSearch { audit: self.audit.clone(), query: params.check(viewer.doors)?, viewer })
    }
}

impl AuditSearch {
    /// Finds one page, and lets `show` convert it on a thread that may block.
    pub async fn run<T: Send + 'static>(
        self,
        show: impl FnOnce(Viewer, ChangePage) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let Self { audit, viewer, query } = self;
        // Searches queue for a long time, and must not keep guests' reads waiting.
        let found = waits::outside(audit.search(query, move |found| show(viewer, found))).await;
        found.map_err(search_error)
    }

    /// All matching changes as lines of JSON, read page after page as fast as they are taken. A
    /// failure after the first page ends the stream with an error, so that a part is never taken
    /// for the whole.
    pub async fn export(mut self) -> Result<impl Stream<Item = io::Result<Vec<u8>>> + Send, Error> {
        // Without later changes, so that it ends.
        self.query.span = self.query.span.within(Span::through(self.viewer.reader.applied_index()));
        self.query.limit = usize::MAX;
        let (first, rest) = self.next_lines().await?;
        let others = stream::try_unfold(rest, |rest: Option<Self>| async move {
            let Some(search) = rest else { return Ok(None) };
            let next = search.next_lines().await;
            next.map(Some).map_err(|_| io::Error::other("the audit trail cannot be read"))
        });
        Ok(stream::iter([Ok(first)]).chain(others))
    }

    /// The lines of one page, and the search for the rest.
    async fn next_lines(self) -> Result<(Vec<u8>, Option<Self>), Error> {
        let next = self.clone();
        let (lines, rest) = self.run(|viewer, found| (lines(&viewer, &found), found.rest)).await?;
        let rest = rest.map(|span| Self { query: Query { span, ..next.query }, ..next });
        Ok((lines, rest))
    }
}

fn lines(viewer: &Viewer, found: &ChangePage) -> Vec<u8> {
    let mut lines = Vec::new();
    for change in &found.changes {
        // Texts and JSON values, written to memory: this cannot fail.
        let _ = serde_json::to_writer(&mut lines, &viewer.record(change));
        lines.push(b'\n');
    }
    lines
}

pub(crate) fn search_error(error: audit::Error) -> Error {
    match error {
        audit::Error::Busy => Error::Unavailable(Unavailable::Busy { retry_after_s: 1 }),
        audit::Error::Incomplete => EventError::AuditIncomplete.into(),
        error => {
            tracing::error!(
                %error,
                "the audit trail cannot be read here. Guests are not affected. Ask another node, \
                 and check this one's disk"
            );
            Error::Internal
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_operations_have_the_same_number() {
        assert_eq!(DOORS.len(), Operation::ALL.len() + operator_calls::CALLS.len());
    }
}
