//! A hotel's cheapest offer when the price depends on how the party is split into rooms.

use super::{Candidate, Found, SearchRequest, found};
use crate::catalogue::{Hotel, Offering};
use crate::money::Amount;
use crate::party::{Guests, Share, split_steps};
use crate::quote;
use crate::state::Reader;

impl Reader {
    /// The cheapest offering for such a party, each with its own cheapest split; the first of equal
    /// ones. `None` if the filters exclude its price.
    pub(super) fn split_offer(
        &self,
        asked: &SearchRequest<'_>,
        candidate: &Candidate<'_>,
    ) -> Option<Found> {
        let query = asked.query;
        let hotel = self.hotel(candidate.entry.hotel)?;
        let mut room_type = None;
        let mut best: Option<(Amount, usize, u32, Vec<Share>)> = None;
        for (at, offering) in candidate.offerings.iter().enumerate() {
            if !query.admits(offering) || !(asked.payable)(candidate.entry, offering) {
                continue;
            }
            let rooms = self.rooms_once(asked, offering, &mut room_type);
            if rooms < u32::from(asked.rooms) {
                continue;
            }
            let Some(opened) = self.open(asked, offering, || Some(&hotel)) else { continue };
            let free = || self.is_free_still(query, || Some(&hotel), offering);
            if query.filters.free_cancellation && !free() {
                continue;
            }
            let found = self.cheapest_split(asked, (&hotel, offering), opened);
            let Some((split, total)) = found else { continue };
            if best.as_ref().is_none_or(|best| total < best.0) {
                best = Some((total, at, rooms, split));
            }
        }
        let (total, at, available, split) = best?;
        let offering = *candidate.offerings.get(at)?;
        found(asked, candidate, (offering, available), (total, Some(split)))
    }

    /// The cheapest split for one offering. The caller knows the sum of its listed prices and
    /// whether a night has an entry in the overlay.
    fn cheapest_split(
        &self,
        asked: &SearchRequest<'_>,
        (hotel, offering): (&Hotel, &Offering),
        (sum, overlaid): (Amount, bool),
    ) -> Option<(Vec<Share>, Amount)> {
        let SearchRequest { query, taxes, .. } = asked;
        let draft = &hotel.draft;
        let taxes = taxes.now(draft.province, query.stay.check_in).under(draft.tax_profile);
        let total = |sum| Some(quote::parts(sum, offering.tax_inclusive, taxes)?.total);
        let bands = &draft.age_bands;
        let takes = |guests: &Guests| {
            let counted = bands.count(guests.adults, &guests.children);
            offering.takes(counted.adults, counted.children)
        };
        let children = query.party.even().iter().any(|share| !share.guests.children.is_empty());
        if offering.flat && !overlaid && (!children || bands.0.is_empty()) {
            // Every split costs the same, and if any fits, the even one does.
            let one = total(sum)?;
            return query.party.evenly(|guests| takes(guests).then_some(one));
        }
        let cost = |guests: &Guests| {
            if takes(guests) { total(self.list_sum(query, hotel, offering, guests)?) } else { None }
        };
        let bounds = (offering.max_adults, split_steps(hotel.offerings.len()));
        query.party.cheapest(|age| bands.class(age), bounds, cost)
    }
}
