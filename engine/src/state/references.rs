//! Client references: the names that clients give their holds and bookings. Each stays taken until
//! long after the check-out, even if its hold or booking has ended. Callers have validated.
//!
//! **Invariant**: references are counted per principal, so that none can use up the table for all.

use std::collections::HashMap;

use super::Writer;
use crate::civil::Night;
use crate::codec::{Decode, Encode};
use crate::command::{Due, Principal, Stop};
use crate::hold::Terms;
use crate::ids::{BookingId, HoldId};
use crate::limits::REFERENCE_DAYS_KEPT;
use crate::refusal::{Code, Refusal};

/// What a client reference belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Reference {
    pub(crate) hold: HoldId,
    pub(crate) booking: Option<BookingId>,
    /// The night after which it may be forgotten, for a booking or a hold that ended without one.
    pub(crate) until: Option<Night>,
}

impl Reference {
    /// For a hold that is live or on the waitlist.
    pub(super) fn live(hold: HoldId) -> Self {
        Self { hold, booking: None, until: None }
    }

    /// For a booking, or a hold that ended or was never made: kept until long after check-out.
    pub(super) fn kept(hold: HoldId, booking: Option<BookingId>, check_out: Night) -> Self {
        Self { hold, booking, until: Some(check_out.plus(REFERENCE_DAYS_KEPT)) }
    }
}

/// Number of references of each principal.
#[derive(Debug, Default)]
pub(super) struct NamesOf(HashMap<Principal, usize>);

impl NamesOf {
    pub(super) fn add(&mut self, principal: Principal) {
        *self.0.entry(principal).or_default() += 1;
    }

    fn remove(&mut self, principal: Principal) {
        if let Some(count) = self.0.get_mut(&principal) {
            *count = count.saturating_sub(1);
            if *count == 0 {
                self.0.remove(&principal);
            }
        }
    }

    fn of(&self, principal: Principal) -> usize {
        self.0.get(&principal).copied().unwrap_or(0)
    }
}

impl Writer {
    /// Stores the principal's reference `name`, if given, with what it belongs to now.
    pub(super) fn put_reference(
        &mut self,
        principal: Principal,
        name: Option<&str>,
        known: Reference,
    ) {
        let Some(name) = name else { return };
        let name = (principal, name.to_owned());
        if let Some(until) = known.until {
            self.references_until.entry(until).or_default().push(name.clone());
        }
        if self.references.insert(name, known).is_none() {
            self.names_of.add(principal);
        }
    }

    /// Keeps the reference of a booking, or of a hold that ended without one.
    pub(super) fn keep_reference(&mut self, terms: &Terms, booking: Option<BookingId>) {
        let kept = Reference::kept(terms.id, booking, terms.check_out);
        self.put_reference(terms.principal, terms.client_reference(), kept);
    }

    /// Frees the reference of a hold that ended in a legacy entry.
    pub(super) fn free_reference(&mut self, terms: &Terms) {
        if let Some(name) = terms.client_reference()
            && self.references.remove(&(terms.principal, name.to_owned())).is_some()
        {
            self.names_of.remove(terms.principal);
        }
    }

    /// Refuses a reference that is taken, unless `hold` itself had it before it ended, and one that
    /// there is no place for.
    pub(crate) fn check_reference(
        &self,
        principal: Principal,
        reference: &str,
        hold: HoldId,
    ) -> Result<(), Stop<Refusal>> {
        let known = self.references.get(&(principal, reference.to_owned()));
        if self.is_legacy
            && let Some(known) = known
        {
            self.check_settled(Due::Hold(known.hold))?;
        }
        match known {
            None if !self.is_legacy
                && self.names_of.of(principal) >= self.bounds.names_of(principal) =>
            {
                Err(Code::ReferenceLimit.into())
            }
            None if self.references.len() >= self.bounds.references => {
                Err(Code::CapacityReached.into())
            }
            None => Ok(()),
            Some(known) if known.hold == hold && known.booking.is_none() => Ok(()),
            Some(known) => Err(Refusal {
                hold: Some(known.hold),
                booking: known.booking,
                ..Code::ReferenceDuplicate.into()
            }
            .into()),
        }
    }

    /// Forgets references that are old enough, at most `max`. Returns how many entries it handled.
    pub(super) fn forget_references(&mut self, max: u32) -> u32 {
        let today = self.now_ms.night();
        let mut forgotten = 0;
        while let Some(mut entry) = self.references_until.first_entry() {
            if *entry.key() >= today || forgotten >= max {
                break;
            }
            while forgotten < max
                && let Some(name) = entry.get_mut().pop()
            {
                // The check-out may have changed since: then another night lists it too.
                let known = self.references.get(&name).and_then(|known| known.until);
                if known == Some(*entry.key()) && self.references.remove(&name).is_some() {
                    self.names_of.remove(name.0);
                }
                forgotten += 1;
            }
            if entry.get().is_empty() {
                entry.remove();
            }
        }
        forgotten
    }

    /// The digest of all references, a part of the state's digest.
    pub(crate) fn digest_references(&self) -> u128 {
        let mut total = 0u128;
        self.references.for_each(|(principal, name), reference| {
            let mut bytes = Vec::new();
            let record = (*principal, name.clone(), reference.hold, reference.booking);
            crate::codec::encode_into(&record, &mut bytes);
            total = total.wrapping_add(xxhash_rust::xxh3::xxh3_128(&bytes));
        });
        total
    }
}
