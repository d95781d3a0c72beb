//! Watches: what is stored of a saved search so that a fall of its price can be noticed.
//!
//! Their ids begin with a shelf, a rough place, so the registry's order is their index.
//! **Invariant:** a watch that reaches a hotel lies on one of [`Spot::shelves`].

use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::{DAY_MS, LogTimeMs};
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{SavedSearchId, UserId};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::search::Area;
use holdfast_engine::{Night, Reader};

use crate::registry::{Row, Table, ids_of};
use crate::search::FoundOffer;

/// Micro-degrees of the side of a shelf's square. Part of the format, as the next three.
const SQUARE_E6: i32 = 1_000_000;
/// The shelf of areas that are two squares wide or more. Provinces have their codes, which are lower.
const WIDE: u32 = 256;
/// Squares of one latitude, with a spare one at each end.
const COLUMNS: i32 = 363;
/// The bits of a watch's id that follow its shelf.
const ID_BITS: u32 = 96;

/// A saved search whose price is watched, until its check-in is past in every time zone.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Watch {
    pub user: UserId,
    pub reach: Reach,
    /// Check-in and check-out.
    pub nights: (Night, Night),
    /// The lowest price when it was saved or last mailed; `None` if it has found nothing so far.
    pub known: Option<Price>,
}

/// The total of a stay, in its hotel's currency.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Price {
    pub amount: Amount,
    pub currency: Currency,
}

/// Contains the area of a search. The tags are stored: append only.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub enum Reach {
    Province(u8),
    /// Micro-degrees, inclusive.
    Box {
        west: i32,
        south: i32,
        east: i32,
        north: i32,
    },
}

/// Where a hotel is.
#[derive(Debug, Clone, Copy)]
pub struct Spot {
    province: u8,
    lat_e6: i32,
    lon_e6: i32,
}

/// The watches of a province, those with their centre in one square, or the wide ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shelf(u32);

/// A user gets no mail about prices until then. Stored by the user's id.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Pause(pub LogTimeMs);

impl Row for Watch {
    type Id = u128;
    const TABLE: Table = Table::PriceWatches;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(LogTimeMs(u64::from(self.nights.0.plus(2).0) * DAY_MS))
    }
}

impl Row for Pause {
    type Id = UserId;
    const TABLE: Table = Table::PriceMailPauses;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.0)
    }
}

impl Price {
    pub fn of(offer: &FoundOffer) -> Self {
        Self { amount: offer.found.total, currency: offer.hotel.draft.currency }
    }
}

impl Reach {
    pub(super) fn of(area: Area) -> Self {
        if let Area::Province(code) = area {
            return Self::Province(code);
        }
        let (west, south, east, north) = area.bounds();
        Self::Box { west, south, east, north }
    }

    pub fn contains(self, spot: Spot) -> bool {
        match self {
            Self::Province(code) => code == spot.province,
            Self::Box { west, south, east, north } => {
                (west..=east).contains(&spot.lon_e6) && (south..=north).contains(&spot.lat_e6)
            }
        }
    }

    pub(super) fn shelf(self) -> Shelf {
        match self {
            Self::Province(code) => Shelf(code.into()),
            Self::Box { west, south, east, north }
                if (east - west).max(north - south) < 2 * SQUARE_E6 =>
            {
                Shelf::square(south.midpoint(north), west.midpoint(east))
            }
            Self::Box { .. } => Shelf(WIDE),
        }
    }
}

impl Spot {
    pub fn of(hotel: &Hotel) -> Self {
        let draft = &hotel.draft;
        Self { province: draft.province, lat_e6: draft.lat_e6, lon_e6: draft.lon_e6 }
    }

    /// Its province, the wide areas, and its square with the eight around it.
    pub fn shelves(self) -> impl Iterator<Item = Shelf> {
        let steps = [-SQUARE_E6, 0, SQUARE_E6];
        let row = move |up| steps.map(|right| Shelf::square(self.lat_e6 + up, self.lon_e6 + right));
        [Shelf(self.province.into()), Shelf(WIDE)]
            .into_iter()
            .chain(steps.into_iter().flat_map(row))
    }
}

impl Shelf {
    /// The ids of its watches.
    pub fn ids(self, state: &Reader) -> impl Iterator<Item = u128> {
        let first = u128::from(self.0) << ID_BITS;
        let ids = ids_of::<Watch>(state, first.checked_sub(1));
        ids.take_while(move |id| id >> ID_BITS == u128::from(self.0))
    }

    /// The end of a search's id has all its random bits.
    pub(super) fn id_for(self, search: SavedSearchId) -> u128 {
        (u128::from(self.0) << ID_BITS) | (search.0 & ((1 << ID_BITS) - 1))
    }

    fn square(lat_e6: i32, lon_e6: i32) -> Self {
        let row = lat_e6.div_euclid(SQUARE_E6) + 91;
        let column = lon_e6.div_euclid(SQUARE_E6) + 181;
        Self(WIDE + 1 + (row * COLUMNS + column).unsigned_abs())
    }
}
