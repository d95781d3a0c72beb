//! An inverted index of hotel names. Its lists are in the order of the suggestions, so a query ends
//! once it has enough of them.
//!
//! **Invariant:** it finds what a comparison with every name would find.

use std::collections::HashMap;

use holdfast_api_types::gazetteer::{Key, Kind, Query, SCORE_BYTES, Score};
use holdfast_engine::ids::HotelIx;

const STARS_MAX: u8 = 5;

/// The sort key of a suggested hotel: among equals, the older one comes first.
pub type HotelRank = ([u8; SCORE_BYTES], HotelIx);

/// What the rank of a hotel depends on.
#[derive(PartialEq)]
pub struct Entry {
    pub names: [Key; 2],
    pub stars: u8,
}

#[derive(Default)]
pub struct Index {
    entries: HashMap<HotelIx, Entry>,
    /// Sorted hotels, by stars and gram.
    lists: HashMap<(u8, u64), Vec<HotelIx>>,
}

impl Entry {
    fn lists(&self) -> impl Iterator<Item = (u8, u64)> {
        self.names.iter().flat_map(Key::grams).map(|gram| (self.stars, gram))
    }

    fn score(&self, query: &Query) -> Option<[u8; SCORE_BYTES]> {
        Score::best(&self.names, query, Kind::Hotel, self.stars.into()).map(Score::to_bytes)
    }
}

impl Index {
    /// `None` removes the hotel.
    pub fn put(&mut self, hotel: HotelIx, entry: Option<Entry>) {
        if self.entries.get(&hotel) == entry.as_ref() {
            return;
        }
        for key in self.entries.remove(&hotel).iter().flat_map(Entry::lists) {
            let list = self.lists.entry(key).or_default();
            if let Ok(at) = list.binary_search(&hotel) {
                list.remove(at);
            }
            if list.is_empty() {
                self.lists.remove(&key);
            }
        }
        let Some(entry) = entry else { return };
        for key in entry.lists() {
            let list = self.lists.entry(key).or_default();
            if list.last() < Some(&hotel) {
                list.push(hotel);
            } else if let Err(at) = list.binary_search(&hotel) {
                list.insert(at, hotel);
            }
        }
        self.entries.insert(hotel, entry);
    }

    /// The best `most` matches from a rank on, in order.
    pub fn find(&self, query: &Query, from: HotelRank, most: usize) -> Vec<HotelRank> {
        let mut found = Vec::new();
        for (matched, grams) in query.grams() {
            for stars in (0..=STARS_MAX).rev() {
                let score = Score::new(matched, Kind::Hotel, stars.into()).to_bytes();
                if score < from.0 || found.len() == most {
                    continue;
                }
                let lists =
                    grams.iter().map(|gram| Some(self.lists.get(&(stars, *gram))?.as_slice()));
                let Some(lists) = lists.collect() else { continue };
                let first = if score == from.0 { from.1 } else { HotelIx(0) };
                let has_score = |hotel: &HotelIx| {
                    self.entries.get(hotel).is_some_and(|it| it.score(query) == Some(score))
                };
                let hotels = in_all(lists, first).filter(has_score).take(most - found.len());
                found.extend(hotels.map(|hotel| (score, hotel)));
            }
        }
        found
    }
}

/// The intersection of sorted lists, from `next` on.
fn in_all(mut lists: Vec<&[HotelIx]>, mut next: HotelIx) -> impl Iterator<Item = HotelIx> {
    lists.sort_unstable_by_key(|list| list.len());
    std::iter::from_fn(move || {
        let mut at = 0;
        while let Some(list) = lists.get_mut(at) {
            *list = &list[list.partition_point(|hotel| *hotel < next)..];
            let first = *list.first()?;
            at = if first == next || at == 0 { at + 1 } else { 0 };
            next = first;
        }
        next.0 += 1;
        Some(HotelIx(next.0 - 1))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORDS: [&str; 11] = [
        "Baan",
        "Phuket",
        "Puket",
        "Sea",
        "Seaside",
        "Inn",
        "A",
        "Bangsaen",
        "บ้านสวน",
        "สวน",
        "เกาะช้าง",
    ];

    fn entry(number: usize) -> Option<Entry> {
        let word = |step: usize| WORDS[number / step % WORDS.len()];
        let names = [[word(1), word(3), word(7)].join(" "), word(5).to_owned()];
        let names = names.map(|name| Key::new(&name));
        (!number.is_multiple_of(13)).then_some(Entry { names, stars: (number % 6) as u8 })
    }

    #[test]
    fn page_by_page_it_finds_what_a_comparison_with_every_name_finds() {
        let mut index = Index::default();
        for number in (0..400).rev() {
            // Each hotel gets another name once, or goes off sale.
            index.put(HotelIx(number as u32 % 200), entry(number));
        }
        let mut ways = std::collections::BTreeSet::new();
        for text in ["baan", "inn sea", "easid", "pangsaen puget", "สวนเกาะ", "ช้าง", "a a", "-"]
        {
            for typed in 1..=text.chars().count() {
                let query = Query::new(&String::from_iter(text.chars().take(typed)));
                let rank = |at| Some((entry(at as usize)?.score(&query)?, HotelIx(at)));
                let mut expected = Vec::from_iter((0..200).filter_map(rank));
                expected.sort_unstable();
                ways.extend(expected.iter().map(|rank| rank.0[0]));
                let mut from = ([0; SCORE_BYTES], HotelIx(0));
                for page in expected.chunks(7) {
                    assert_eq!(index.find(&query, from, 7), page, "{query:?}");
                    from = *page.last().unwrap();
                    from.1.0 += 1;
                }
                assert_eq!(index.find(&query, from, 7), [], "{query:?}");
            }
        }
        assert_eq!(ways.len(), 6, "every way to match");
        (0..200).for_each(|at| index.put(HotelIx(at), None));
        assert!(index.lists.is_empty());
    }
}
