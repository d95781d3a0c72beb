//! Suggestions of destinations while typing.
//!
//! Owns their order, and the removal of duplicates (a town and the district named after it). A
//! linear search of about two thousand places takes a fifth of a millisecond. **Invariant**: of two
//! destinations with the same name in the same place, at most one is suggested.

use std::cmp::Reverse;
use std::collections::HashMap;

use super::{Destination, Key, Kind, Match, Query};

/// Bytes of a [`Score`] in a cursor.
pub const SCORE_BYTES: usize = 6;

/// The sort key of a suggestion; smaller comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Score {
    matched: Match,
    kind: u8,
    weight: Reverse<u32>,
}

impl Score {
    /// `weight` decides between equal matches: inhabitants of a town, rooms of a hotel.
    #[must_use]
    pub fn new(matched: Match, kind: Kind, weight: u32) -> Self {
        Self { matched, kind: precedence(kind), weight: Reverse(weight) }
    }

    /// The best score among several names (Thai, English, aliases).
    #[must_use]
    pub fn best<'a>(
        names: impl IntoIterator<Item = &'a Key>,
        query: &Query,
        kind: Kind,
        weight: u32,
    ) -> Option<Self> {
        let matched = names.into_iter().filter_map(|name| name.matches(query)).min()?;
        Some(Self::new(matched, kind, weight))
    }

    /// Bytes that sort like the scores.
    #[must_use]
    pub fn to_bytes(self) -> [u8; SCORE_BYTES] {
        let [a, b, c, d] = (!self.weight.0).to_be_bytes();
        [self.matched as u8, self.kind, a, b, c, d]
    }
}

/// Which kind comes first if two match equally well; beaches and towns are equal.
fn precedence(kind: Kind) -> u8 {
    match kind {
        Kind::Province => 0,
        Kind::City | Kind::Area => 1,
        Kind::District => 2,
        Kind::Hotel => 3,
    }
}

/// The prepared names of all destinations.
#[derive(Debug)]
pub(super) struct Index {
    entries: Vec<Entry>,
}

#[derive(Debug)]
struct Entry {
    names: Vec<Key>,
    /// The destination that is suggested instead if both match.
    twin: Option<usize>,
}

impl Index {
    pub(super) fn new(
        destinations: &[Destination],
        twins: &HashMap<String, String>,
        aliases: &[(&'static str, &'static str)],
        by_id: &HashMap<String, usize>,
    ) -> Self {
        let mut entries: Vec<Entry> = destinations
            .iter()
            .map(|place| Entry {
                names: names(place),
                twin: twins.get(&place.id).and_then(|id| by_id.get(id)).copied(),
            })
            .collect();
        for (alias, id) in aliases {
            if let Some(entry) = by_id.get(*id).and_then(|at| entries.get_mut(*at)) {
                entry.names.push(Key::new(alias));
            }
        }
        Self { entries }
    }

    /// All suggestions, best first, then by id.
    pub(super) fn search<'d>(
        &self,
        query: &Query,
        destinations: &'d [Destination],
    ) -> Vec<(Score, &'d Destination)> {
        let scored: HashMap<usize, Score> = self
            .entries
            .iter()
            .zip(destinations)
            .enumerate()
            .filter_map(|(at, (entry, place))| {
                Some((at, Score::best(&entry.names, query, place.kind, place.weight)?))
            })
            .collect();
        let offered_as_twin = |at: usize, score: &Score| {
            let twin = self.entries.get(at).and_then(|entry| entry.twin);
            twin.and_then(|twin| scored.get(&twin)).is_some_and(|t| t.matched <= score.matched)
        };
        let mut found: Vec<(Score, &Destination)> = scored
            .iter()
            .filter(|(at, score)| !offered_as_twin(**at, score))
            .filter_map(|(at, score)| Some((*score, destinations.get(*at)?)))
            .collect();
        found.sort_unstable_by_key(|(score, place)| (*score, place.id.as_str()));
        found
    }
}

/// Both names, and the official spelling. Districts of Bangkok already have "khet" in their name.
fn names(place: &Destination) -> Vec<Key> {
    let th = place.name_th;
    let en = place.name_en;
    let mut names = vec![Key::new(en), Key::new(th)];
    match (place.kind, th.strip_prefix("เขต")) {
        (Kind::Province, _) => {
            names.extend([Key::new(&format!("จังหวัด{th}")), Key::new(&format!("{en} Province"))]);
        }
        (Kind::District, Some(bare)) => {
            names.extend([Key::new(bare), Key::new(&format!("{en} District"))]);
        }
        (Kind::District, None) => {
            names.extend([Key::new(&format!("อำเภอ{th}")), Key::new(&format!("{en} District"))]);
        }
        (Kind::City | Kind::Area | Kind::Hotel, _) => {}
    }
    names
}
