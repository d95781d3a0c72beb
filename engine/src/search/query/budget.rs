//! The hotels that a search with a budget reads: the nearest ones of a circle, and a sample of any
//! other area.
//!
//! **Invariant**: the choice depends only on the lists of places and the question, so all pages of
//! a search are cut from the same hotels. After a hotel has moved, a node that has restarted has
//! other chunks than one that has not.

use super::SearchRequest;
use crate::limits::SEARCH_SKIPS_PER_HOTEL;
use crate::search::places::{Chunk, List, count_hotels};

impl SearchRequest<'_> {
    /// The chunks for about `most` hotels that the catalogue admits, and whether any were left out.
    pub(super) fn within_budget<'a>(
        &self,
        lists: &'a [List],
        most: usize,
    ) -> (Vec<&'a Chunk>, bool) {
        let mut chunks: Vec<&Chunk> =
            lists.iter().flat_map(|list| list.iter()).map(AsRef::as_ref).collect();
        if count_hotels(lists) <= most {
            return (chunks, false);
        }
        chunks.sort_by_cached_key(|chunk| chunk.turn(self.query.area));
        let mut admitted = 0;
        let mut seen = 0;
        let first_beyond = chunks.iter().position(|chunk| {
            let is_spent = admitted >= most;
            let more = chunk.hotels().filter(|(entry, _)| self.admits(entry).is_some()).count();
            admitted += more;
            seen += chunk.len();
            (is_spent && more > 0) || seen / SEARCH_SKIPS_PER_HOTEL > most
        });
        chunks.truncate(first_beyond.unwrap_or(usize::MAX));
        (chunks, first_beyond.is_some())
    }
}
