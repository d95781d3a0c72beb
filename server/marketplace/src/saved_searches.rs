//! The searches that users have saved (`docs/guides/saved-searches.md`, ADR 0049).
//!
//! All of one user are one record. **Invariant:** names and queries are stored only encrypted, and
//! a search's watch is written and removed in one transaction with the search.

pub mod limits;
pub mod price_fall;
mod unsubscribe;
mod watch;

use holdfast_api_types::error::Thing;
use holdfast_api_types::error::account::check_room;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::saved_search::{SavedSearchDraft, SavedSearchView};
use holdfast_api_types::search::request::SearchRequest;
use holdfast_engine::Idempotency;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{SavedSearchId, UserId};

pub use self::unsubscribe::{unsubscribe, unsubscribe_token};
pub use self::watch::{Pause, Price, Reach, Shelf, Spot, Watch};
use crate::accounts::limits::SAVED_SEARCHES_PER_USER_MAX;
use crate::accounts::sealed::Sealed;
use crate::registry::{Row, Table, Transaction};
use crate::{App, Done, Error};

/// A saved search, decrypted.
#[derive(Clone)]
pub struct SavedSearch {
    pub id: SavedSearchId,
    pub created_ms: LogTimeMs,
    pub draft: SavedSearchDraft,
    /// The id of its [`Watch`], which may have expired.
    pub watch: Option<u128>,
}

/// Oldest first; stored by the user's id.
#[derive(Default, Encode, Decode)]
struct List(Vec<Stored>);

#[derive(Encode, Decode)]
struct Stored {
    id: SavedSearchId,
    created_ms: LogTimeMs,
    /// A [`SavedSearchDraft`].
    draft: Sealed,
    watch: Option<u128>,
}

impl Row for List {
    type Id = UserId;
    const TABLE: Table = Table::SavedSearches;
}

/// A user's saved searches, oldest first. The user needs no account.
pub fn saved_searches_of(app: &App, user: UserId) -> Result<Vec<SavedSearch>, Error> {
    let List(stored) = app.row(user)?.unwrap_or_default();
    let opened = stored.into_iter().map(|Stored { id, created_ms, draft, watch }| {
        Ok(SavedSearch { id, created_ms, draft: draft.open(app.sealer(), id.0)?, watch })
    });
    opened.collect()
}

/// Removes all saved searches of a user, with their watches. A mail about them that still waits is
/// then not sent.
pub fn remove_saved_searches(transaction: &mut Transaction<'_>, user: UserId) -> Result<(), Error> {
    let List(stored) = transaction.get(user)?.unwrap_or_default();
    stored.iter().filter_map(|it| it.watch).for_each(|id| transaction.remove::<Watch>(id));
    transaction.remove::<List>(user);
    transaction.remove::<Pause>(user);
    Ok(())
}

/// `request` is the draft's query. Refuses what a search refuses, and one more than
/// [`SAVED_SEARCHES_PER_USER_MAX`].
pub async fn save_search(
    app: &App,
    caller: &Principal,
    draft: &SavedSearchDraft,
    request: &SearchRequest,
    key: Idempotency,
) -> Result<Done<SavedSearchView>, Error> {
    let user = caller.user;
    let id = SavedSearchId(app.mint(0));
    let applied = app.on_behalf_of(caller).transact(Some(key), |transaction| {
        let mut list: List = transaction.get(user)?.unwrap_or_default();
        check_room(list.0.len(), SAVED_SEARCHES_PER_USER_MAX)?;
        if list.0.is_empty() {
            transaction.check_capacity::<List>()?;
        }
        let known = app.cheapest(request)?.as_ref().map(Price::of);
        let reach = Reach::of(app.area_of(None, request.place)?);
        let watch = draft.notify.then(|| reach.shelf().id_for(id));
        if let Some(at) = watch {
            transaction.check_capacity::<Watch>()?;
            let nights = (request.stay.check_in, request.stay.check_out);
            transaction.put(at, &Watch { user, reach, nights, known });
        }
        let created_ms = app.now_ms();
        let draft = Sealed::new(app.sealer(), id.0, draft);
        list.0.push(Stored { id, created_ms, draft, watch });
        transaction.put(user, &list);
        transaction.answer(&(id, created_ms));
        Ok::<_, Error>(())
    });
    let done: Done<(SavedSearchId, LogTimeMs)> = applied.await?.answer()?;
    let (id, created_ms) = done.made;
    Ok(done.with(SavedSearchView::of(id, created_ms, draft)?))
}

/// Another user's search is not found.
pub async fn delete_saved_search(
    app: &App,
    caller: &Principal,
    id: SavedSearchId,
) -> Result<Done<()>, Error> {
    let user = caller.user;
    let deleted = app.transact(|transaction| {
        transaction.by_caller(caller)?;
        let mut list: List = transaction.get(user)?.unwrap_or_default();
        let at = list.0.iter().position(|it| it.id == id);
        let at = at.ok_or(Error::NotFound(Thing::SavedSearch))?;
        if let Some(watch) = list.0.remove(at).watch {
            transaction.remove::<Watch>(watch);
        }
        if list.0.is_empty() {
            transaction.remove::<List>(user);
        } else {
            transaction.put(user, &list);
        }
        Ok(())
    });
    deleted.await
}

#[cfg(test)]
mod tests {
    use holdfast_engine::codec::{decode, encode};

    use super::*;

    #[test]
    fn stored_searches_stay_readable() {
        assert_eq!([List::TABLE, Watch::TABLE, Pause::TABLE].map(|it| it as u8), [37, 38, 39]);
        let List(list) = decode(&encode(&vec![(1u128, 2u64, (0u64, 0u64), Some(3u128))])).unwrap();
        assert_eq!(
            (list[0].id, list[0].created_ms.0, list[0].watch),
            (SavedSearchId(1), 2, Some(3))
        );
        let draft: SavedSearchDraft = decode(&encode(&("name", "query", true))).unwrap();
        assert_eq!((&*draft.name, &*draft.query, draft.notify), ("name", "query", true));
        let reach = (1u32, 98_300_000, 7_800_000, 98_400_000, 7_900_000);
        let watch: Watch =
            decode(&encode(&(1u128, reach, (2u16, 3u16), Some((4i64, *b"THB"))))).unwrap();
        assert_eq!((watch.nights.1.0, watch.known.map(|it| it.amount.0)), (3, Some(4)));
        assert_eq!(watch.reach.shelf().id_for(SavedSearchId(5)), (36_110 << 96) | 5);
    }
}
