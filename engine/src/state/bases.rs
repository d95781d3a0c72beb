//! Copies of hotels' terms, as stays keep them. Stays of a hotel that did not change between them
//! share one copy.
//!
//! Derived; not in any digest. **Invariant**: no result depends on which copy a stay has.

use std::sync::Arc;

use super::Writer;
use crate::catalogue::Hotel;
use crate::hold::{Basis, Terms};
use crate::ids::HotelIx;
use crate::prefetch::{prefetch, prefetch_count};

/// The latest copy of each hotel's terms.
#[derive(Debug, Default)]
pub(super) struct Bases(Vec<Option<Known>>);

#[derive(Debug)]
struct Known {
    basis: Arc<Basis>,
    /// The version of the hotel that they were last compared with; 0 if none.
    version: u32,
}

impl Bases {
    /// The hotel's copy if `is_right` accepts it, otherwise a new one from `make`.
    fn get(
        &mut self,
        hotel: HotelIx,
        is_right: impl FnOnce(&mut Known) -> bool,
        make: impl FnOnce() -> Known,
    ) -> Arc<Basis> {
        let at = hotel.at();
        if self.0.len() <= at {
            self.0.resize_with(at + 1, || None);
        }
        let Some(place) = self.0.get_mut(at) else { return make().basis };
        if let Some(known) = place
            && is_right(known)
        {
            return Arc::clone(&known.basis);
        }
        Arc::clone(&place.insert(make()).basis)
    }

    /// Prefetches the hotel's copy; called twice, because the second call follows a pointer.
    pub(super) fn prefetch<const AGAIN: bool>(&self, hotel: HotelIx) {
        match self.0.get(hotel.at()) {
            Some(Some(known)) if AGAIN => prefetch_count(&known.basis),
            Some(known) => prefetch(known),
            None => {}
        }
    }
}

impl Writer {
    /// The hotel's current terms, for a new stay.
    pub(crate) fn basis_of(&mut self, hotel: HotelIx) -> Option<Arc<Basis>> {
        let guard = self.shared.hotels.get(hotel.0)?;
        let Hotel { draft, version, .. } = &**guard.as_ref()?;
        // Every change of the draft has a version of its own, which is quicker to compare.
        let is_right = |known: &mut Known| {
            let is_right = known.version == *version || known.basis.is_of(draft);
            known.version = *version;
            is_right
        };
        let make = || Known { basis: Arc::new(Basis::of(draft)), version: *version };
        Some(self.bases.get(hotel, is_right, make))
    }

    /// Makes terms that were just decoded share the copy of their hotel's other stays, and the
    /// policies of their rate plans.
    pub(super) fn share_basis(&mut self, terms: &mut Arc<Terms>) {
        let Some(terms) = Arc::get_mut(terms) else { return };
        for line in terms.lines.iter_mut() {
            if let Some(Some(plan)) = self.shared.rate_plans.get(line.rate_plan.0).as_deref()
                && plan.draft.policy == line.policy
            {
                line.policy = Arc::clone(&plan.draft.policy);
            }
        }
        let hotel = terms.hotel;
        if let Some(read) = &mut terms.basis {
            let own = Arc::clone(read);
            let make = || Known { basis: Arc::clone(&own), version: 0 };
            *read = self.bases.get(hotel, |known| *known.basis == *own, make);
        }
    }
}
