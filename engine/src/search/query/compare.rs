//! Sort keys and price filters: totals are compared in one currency.
//!
//! **Invariant**: amounts of different currencies never meet as bare numbers. A hotel without a
//! reference rate passes the price filters, and sorts after all that have one.

use std::cell::OnceCell;

use super::{Candidate, Filters, Query, SearchRequest, Sort};
use crate::money::fx::Conversion;
use crate::money::{Amount, Currency};
use crate::search::places::{Entry, Sale};
use crate::state::Reader;

/// The least sort key of a hotel without a rate. Other keys are below 2⁶⁰.
const UNRATED: i64 = 1 << 62;
/// The bits of such a key that order the hotels of one currency. The 15 above name the currency.
const UNRATED_BITS: u32 = 47;

/// The currency of a search's price filters and sort keys.
#[derive(Clone, Copy)]
pub struct Comparison<'a> {
    pub currency: Currency,
    /// From another currency to this one. Called only when such a hotel's price is compared.
    pub conversion: &'a dyn Fn(Currency) -> Option<Conversion>,
}

impl Comparison<'_> {
    pub(super) const BAHT: Self = Self { currency: Currency::THB, conversion: &|_| None };
}

/// A comparison during one search.
pub(super) struct Scale<'a> {
    reader: &'a Reader,
    comparison: Comparison<'a>,
    is_baht: bool,
    /// Neither the order nor a filter depends on prices.
    is_unused: bool,
    from_baht: OnceCell<Option<Conversion>>,
}

impl<'a> Scale<'a> {
    pub(super) fn new(reader: &'a Reader, query: &Query, comparison: Comparison<'a>) -> Self {
        let is_unused =
            matches!(query.sort, Sort::Stars | Sort::Distance) && !query.filters.has_price();
        let is_baht = comparison.currency == Currency::THB;
        Self { reader, comparison, is_baht, is_unused, from_baht: OnceCell::new() }
    }

    /// A hotel's total in the search's currency; without a rate, the hotel's currency.
    #[inline]
    fn compared(&self, entry: &Entry, total: Amount) -> Result<Amount, Currency> {
        if (self.is_baht && entry.sale == Sale::Home) || self.is_unused {
            return Ok(total);
        }
        self.converted(entry, total)
    }

    #[inline(never)]
    fn converted(&self, entry: &Entry, total: Amount) -> Result<Amount, Currency> {
        let hotel = (entry.sale != Sale::Home).then(|| self.reader.hotel(entry.hotel)).flatten();
        let from = hotel.map_or(Currency::THB, |hotel| hotel.draft.currency);
        if from == self.comparison.currency {
            return Ok(total);
        }
        let ask = || (self.comparison.conversion)(from);
        let conversion =
            if from == Currency::THB { *self.from_baht.get_or_init(ask) } else { ask() };
        conversion.and_then(|conversion| conversion.of(total)).ok_or(from)
    }
}

impl SearchRequest<'_> {
    /// The sort key of a hotel at this total. `None` if the filters exclude its price.
    #[inline]
    pub(super) fn key(&self, candidate: &Candidate<'_>, total: Amount) -> Option<i64> {
        let query = self.query;
        match self.scale.compared(candidate.entry, total) {
            Ok(total) => query.filters.admits_price(total).then(|| query.key(candidate, total)),
            Err(currency) => Some(unrated(currency, query.key(candidate, total))),
        }
    }

    /// A lower bound of the hotel's sort key, from the sum of its listed prices: taxes only add to
    /// it, and conversions keep the order. `None` if there is none, or if the total decides whether
    /// the hotel is a result at all.
    #[inline]
    pub(super) fn least_key(
        &self,
        candidate: &Candidate<'_>,
        (rooms, sum): (u16, Amount),
    ) -> Option<i64> {
        if self.query.filters.has_price() || self.query.sort == Sort::PriceDesc {
            return None;
        }
        // Listed prices never come near the end of 64 bits. If they did, computing the offer would
        // fail later.
        let total = sum.checked_mul(i64::from(rooms)).filter(|total| total.0 < i64::MAX / 100)?;
        self.key(candidate, total)
    }
}

impl Query {
    fn key(&self, candidate: &Candidate<'_>, total: Amount) -> i64 {
        let (total, stars) = (total.0, i64::from(candidate.entry.stars));
        match self.sort {
            Sort::Recommended => total.saturating_mul(10) / worth(stars),
            Sort::Price => total,
            Sort::PriceDesc => -total,
            Sort::Stars => -stars,
            Sort::Distance => candidate.distance_m.map_or(0, i64::from),
        }
    }
}

/// What a stay is worth at a number of stars, in tenths of one at a single star. Prices at least
/// double with most stars, so a gentler curve would sort by price alone.
const fn worth(stars: i64) -> i64 {
    match stars {
        ..=1 => 10,
        2 => 20,
        3 => 55,
        4 => 130,
        _ => 300,
    }
}

impl Filters {
    /// Whether they name a lowest or a highest price.
    #[must_use]
    pub const fn has_price(&self) -> bool {
        self.min_price.is_some() || self.max_price.is_some()
    }

    fn admits_price(&self, total: Amount) -> bool {
        self.min_price.is_none_or(|least| least <= total)
            && self.max_price.is_none_or(|most| total <= most)
    }
}

/// Orders hotels without a rate by the code of their currency, and then by `key`.
fn unrated(currency: Currency, key: i64) -> i64 {
    let code = currency.0.iter().fold(0, |code, letter| (code << 5) | i64::from(letter & 31));
    let half = 1 << (UNRATED_BITS - 1);
    UNRATED | (code << UNRATED_BITS) | (key.clamp(-half, half - 1) + half)
}
