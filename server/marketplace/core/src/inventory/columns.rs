//! What the columns of a hotel's files mean, as its staff have chosen for earlier imports.
//!
//! **Invariant:** a hotel has one bounded record, which only the organisation that wrote it reads.

use std::collections::BTreeMap;

use holdfast_api_types::error::Error;
use holdfast_api_types::typed::folded;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{HotelId, PartnerId};

use crate::app::App;
use crate::limits::REMEMBERED_COLUMNS_MAX;
use crate::registry::{Row, Table, Transaction};

/// Has the id of its hotel.
#[derive(Encode, Decode)]
struct RememberedColumns {
    partner: PartnerId,
    /// Headings with their meanings, the newest first.
    columns: Vec<(String, String)>,
}

impl Row for RememberedColumns {
    type Id = HotelId;
    const TABLE: Table = Table::RememberedColumns;
}

impl App {
    /// From headings to their meanings.
    pub fn remembered_columns(&self, hotel: &Hotel) -> Result<BTreeMap<String, String>, Error> {
        let stored = self.row::<RememberedColumns>(hotel.id)?;
        let own = stored.filter(|stored| stored.partner == hotel.partner);
        Ok(own.into_iter().flat_map(|stored| stored.columns).collect())
    }
}

/// Adds meanings, which displace the oldest. A heading without a meaning is forgotten.
pub fn remember(
    transaction: &mut Transaction<'_>,
    hotel: HotelId,
    partner: PartnerId,
    chosen: &[(String, Option<String>)],
) -> Result<(), Error> {
    if chosen.is_empty() {
        return Ok(());
    }
    let stored = transaction.get::<RememberedColumns>(hotel)?;
    let earlier = stored.filter(|stored| stored.partner == partner).map(|stored| stored.columns);
    let columns = updated(earlier.unwrap_or_default(), chosen);
    transaction.put(hotel, &RememberedColumns { partner, columns });
    Ok(())
}

/// For a hotel that changes hands.
pub(crate) fn forget(transaction: &mut Transaction<'_>, hotel: HotelId) -> Result<(), Error> {
    if transaction.get::<RememberedColumns>(hotel)?.is_some() {
        transaction.remove::<RememberedColumns>(hotel);
    }
    Ok(())
}

fn updated(
    mut earlier: Vec<(String, String)>,
    chosen: &[(String, Option<String>)],
) -> Vec<(String, String)> {
    earlier.retain(|(old, _)| chosen.iter().all(|(new, _)| folded(new) != folded(old)));
    let new = chosen.iter().cloned().filter_map(|(heading, meaning)| Some((heading, meaning?)));
    new.chain(earlier).take(REMEMBERED_COLUMNS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_meaning_replaces_that_of_its_heading_or_else_the_oldest() {
        let full: Vec<_> =
            (0..REMEMBERED_COLUMNS_MAX).map(|at| (format!("c{at}"), "price".to_owned())).collect();
        let ignored = |heading: &str| [(heading.to_owned(), Some("ignore".to_owned()))];
        assert_eq!(updated(full.clone(), &ignored("C0"))[1..], full[1..]);
        assert_eq!(updated(full.clone(), &ignored("new"))[1..], full[..full.len() - 1]);
        assert_eq!(updated(full.clone(), &[("c0".to_owned(), None)]), full[1..]);
    }
}
