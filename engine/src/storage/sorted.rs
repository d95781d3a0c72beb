//! An ordered set of small items, for indexes with an entry for every booking. It takes about half the
//! memory of a `BTreeSet`, whose nodes are small and a third empty.
//!
//! **Invariant**: no leaf is empty, and each is filed under an item that is not after its first, and
//! after all of the leaf before. No call moves more than one leaf.

use std::collections::BTreeMap;
use std::ops::Bound;

use super::growth;

/// Items of a leaf. One less than a round number, as [`growth()`] leaves it.
const LEAF_MAX: usize = 127;

#[derive(Debug)]
pub struct Sorted<T>(BTreeMap<T, Vec<T>>);

impl<T> Default for Sorted<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T: Ord + Copy> From<Vec<T>> for Sorted<T> {
    fn from(mut items: Vec<T>) -> Self {
        items.sort_unstable();
        items.dedup();
        Self(
            items
                .chunks(LEAF_MAX)
                .filter_map(|leaf| Some((*leaf.first()?, leaf.to_vec())))
                .collect(),
        )
    }
}

impl<T: Ord + Copy> Sorted<T> {
    pub fn insert(&mut self, item: T) {
        let leaf = match self.0.range_mut(..=item).next_back() {
            Some((_, leaf)) => leaf,
            None => {
                let first = self.0.pop_first().map(|(_, leaf)| leaf);
                self.0.entry(item).or_insert(first.unwrap_or_default())
            }
        };
        // The search would wait for one line after the other.
        leaf.iter()
            .step_by((64 / size_of::<T>()).max(1))
            .for_each(|it| crate::prefetch::prefetch(it));
        let Err(position) = leaf.binary_search(&item) else { return };
        leaf.reserve_exact(growth(leaf.len(), leaf.capacity()));
        leaf.insert(position, item);
        if leaf.len() > LEAF_MAX {
            let later = leaf.split_off(leaf.len() / 2);
            *leaf = leaf.as_slice().into();
            self.0.extend(later.first().copied().zip(Some(later)));
        }
    }

    pub fn remove(&mut self, item: T) {
        let Some((&key, leaf)) = self.0.range_mut(..=item).next_back() else { return };
        if let Ok(position) = leaf.binary_search(&item) {
            leaf.remove(position);
        }
        if leaf.is_empty() {
            self.0.remove(&key);
        } else if leaf.len() < leaf.capacity() / 4 {
            leaf.shrink_to_fit();
        }
    }

    /// The items from a bound on, in order.
    pub fn starting(&self, from: Bound<T>) -> impl Iterator<Item = T> {
        let first = match from {
            Bound::Included(item) | Bound::Excluded(item) => self.0.range(..=item).next_back(),
            Bound::Unbounded => None,
        };
        let leaves = self.0.range((
            first.map_or(Bound::Unbounded, |(key, _)| Bound::Included(key)),
            Bound::Unbounded,
        ));
        leaves.flat_map(|(_, leaf)| leaf).copied().skip_while(move |item| match from {
            Bound::Included(first) => *item < first,
            Bound::Excluded(before) => *item <= before,
            Bound::Unbounded => false,
        })
    }
}

#[cfg(all(test, not(holdfast_checked)))]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(24))]

        #[test]
        fn it_has_what_a_tree_has(
            first in prop::collection::vec(0..900u16, 0..400),
            steps in prop::collection::vec((0..900u16, 1..300u16, any::<bool>()), 1..20),
        ) {
            let mut tree = BTreeSet::from_iter(first.clone());
            let mut sorted = Sorted::from(first);
            for (from, count, is_in) in steps {
                for item in from..from + count {
                    _ = if is_in { tree.insert(item) } else { tree.remove(&item) };
                    if is_in { sorted.insert(item) } else { sorted.remove(item) }
                }
                for bound in [Bound::Unbounded, Bound::Included(from), Bound::Excluded(count)] {
                    prop_assert!(sorted.starting(bound).eq(tree.range((bound, Bound::Unbounded)).copied()));
                }
            }
        }
    }
}
