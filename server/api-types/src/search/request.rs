//! A search after its validation.

use holdfast_engine::ids::HotelId;
use holdfast_engine::money::Currency;
use holdfast_engine::money::fx::Rates;
use holdfast_engine::party::Party;
use holdfast_engine::search::{Area, Filters, Sort};
use holdfast_engine::stay::Stay;

/// A search.
#[derive(Debug, Clone)]
pub struct SearchRequest {
    pub place: SearchPlace,
    pub stay: Stay,
    pub party: Party,
    pub filters: Filters,
    /// `None` for the usual order: around a hotel by distance, elsewhere as recommended.
    pub sort: Option<Sort>,
    /// The sort key and id of the last hotel on the previous page.
    pub after: Option<(i64, HotelId)>,
    pub limit: usize,
    /// The guest's currency, in which prices are compared; `None` for the baht.
    pub currency: Option<Currency>,
    /// The reference rates of the previous page; `None` for the current ones.
    pub rates: Option<Rates>,
}

/// Where to look.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum SearchPlace {
    Area(Area),
    /// Around a hotel, whose location only the state knows.
    Hotel(HotelId),
}

impl SearchRequest {
    /// The currency of the price filters and of the order.
    pub fn compared_in(&self) -> Currency {
        self.currency.unwrap_or(Currency::THB)
    }
}
