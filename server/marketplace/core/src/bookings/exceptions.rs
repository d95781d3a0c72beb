//! The exceptions that staff may make to their own rules and prices, and those that clerks may not.

use holdfast_api_types::cause::draft::StatedAmount;
use holdfast_api_types::error::Error;
use holdfast_api_types::error::permission::PermissionError;
use holdfast_engine::Feature;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::hold::Terms;
use holdfast_engine::money::Currency;

use crate::app::OnBehalfOf;

impl OnBehalfOf<'_> {
    /// Whether the caller can pass closures and rules about the stay.
    pub fn may_override(self) -> bool {
        self.acting().is_staff() && self.app.reader().has(Feature::Rooms)
    }

    pub fn may_agree_price(self) -> bool {
        self.may_override() && self.principal.assignment.is_none()
    }

    /// Whether the caller may add rooms, nights or guests to this stay.
    pub fn may_enlarge(self, terms: &Terms) -> bool {
        self.principal.assignment.is_none()
            || !(terms.is_complimentary() || terms.lines.iter().any(|line| line.is_agreed))
    }

    /// Checks an override and the agreed prices of a hold or a change.
    pub(crate) fn check_exceptions<'a>(
        self,
        overrides: bool,
        agreed: impl Iterator<Item = &'a StatedAmount>,
        currency: Currency,
    ) -> Result<(), Error> {
        let mut agreed = agreed.peekable();
        let agrees = agreed.peek().is_some();
        if !overrides && !agrees {
            return Ok(());
        }
        if !self.acting().is_staff() {
            return Err(Error::ExceptionByGuest);
        }
        self.app.require(Feature::Rooms)?;
        if agrees && !self.may_agree_price() {
            return Err(Error::Permission(PermissionError::LimitedRole));
        }
        if agreed.any(|total| total.of(currency).is_none()) {
            return Err(Error::AgreedCurrency(currency));
        }
        Ok(())
    }

    /// Compares room by room, because a paid room must not make up for an agreed one.
    pub(super) fn check_enlargement(self, before: &Terms, after: &Terms) -> Result<(), Error> {
        if self.may_enlarge(before) {
            return Ok(());
        }
        let guests = |rooms: &Rooms| usize::from(rooms.adults) + rooms.children.len();
        let old = before.numbered_rooms();
        let has_grown = |new: &Rooms| {
            new.numbers.clone().any(|number| {
                let old = old.get(old.partition_point(|it| it.numbers.end <= number));
                old.is_none_or(|old| {
                    // On other dates, the agreed price would be lost.
                    let is_agreed = old.nights.iter().any(|night| night.is_agreed);
                    new.nights.len() > old.nights.len()
                        || guests(new) > guests(old)
                        || (is_agreed && new.stay().within(old.stay()) != new.stay())
                })
            })
        };
        if after.numbered_rooms().iter().any(has_grown) {
            return Err(Error::Permission(PermissionError::EnlargedByClerk));
        }
        Ok(())
    }
}
