//! The lists of a backup's bundles, with the log entries that need each of them.
//!
//! The lists are numbered. Each has what has changed, and overrides the earlier ones.
//! **Invariant**: a range may include entries that do not need the bundle, but never lacks one.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use holdfast_blobs::on_disks::BundleId;
use holdfast_blobs::{Store, StoreError, Written};
use holdfast_snapshot::backup::index_of;

use crate::sealed;

const FOLDER: &str = "file-lists";

/// The end of the range of a bundle that the newest state needs.
pub(super) const OPEN: u64 = u64::MAX;

/// Bundles, with the indexes of the entries after which the state needs them.
pub(super) type Needed = BTreeMap<BundleId, Range<u64>>;

/// All lists together.
#[derive(Default)]
pub(super) struct Ledger {
    pub bundles: Needed,
    /// The newest entry that the writer of a list had applied.
    pub index: u64,
    /// The names of all lists, in order.
    pub lists: Vec<String>,
    pub damaged: Vec<String>,
}

impl Ledger {
    pub async fn read(place: &Store) -> Result<Self, StoreError> {
        match Self::read_once(place).await {
            // A writer has just replaced the lists by one.
            Err(StoreError::NotFound { .. }) => Self::read_once(place).await,
            read => read,
        }
    }

    async fn read_once(place: &Store) -> Result<Self, StoreError> {
        let mut ledger = Self::default();
        for listed in place.list(FOLDER, None).await? {
            let object = place.get(&listed.name).await?;
            match sealed::open(&listed.name, &object).and_then(decode) {
                Some((index, bundles)) => {
                    ledger.index = ledger.index.max(index);
                    ledger.bundles.extend(bundles);
                }
                None => ledger.damaged.push(listed.name.clone()),
            }
            ledger.lists.push(listed.name);
        }
        Ok(ledger)
    }

    /// Any entry may need a stored bundle that no list has. Returns whether there is one.
    pub fn adopt(&mut self, stored: &BTreeSet<BundleId>) -> bool {
        let listed = self.bundles.len();
        for id in stored {
            self.bundles.entry(*id).or_insert(0..OPEN);
        }
        self.bundles.len() > listed
    }

    /// Writes the next list. `false` if another writer was faster: read the lists again.
    pub async fn append(
        &mut self,
        place: &Store,
        index: u64,
        changes: Needed,
    ) -> Result<bool, StoreError> {
        let last = self.lists.iter().rev().find_map(|name| index_of(name));
        let name = format!("{FOLDER}/{:020}.hflist", last.map_or(0, |it| it.saturating_add(1)));
        let index = self.index.max(index);
        let object = sealed::seal(&name, &encode(index, &changes));
        if place.put_once(&name, object).await? == Written::Before {
            return Ok(false);
        }
        self.index = index;
        self.bundles.extend(changes);
        self.lists.push(name);
        Ok(true)
    }

    /// Replaces the lists by one that has all bundles. `false` as in [`Self::append`].
    pub async fn compact(&mut self, place: &Store, index: u64) -> Result<bool, StoreError> {
        let earlier = self.lists.len();
        let all = std::mem::take(&mut self.bundles);
        if !self.append(place, index, all).await? {
            return Ok(false);
        }
        let newest = self.lists.split_off(earlier);
        for name in std::mem::replace(&mut self.lists, newest) {
            place.remove(&name).await?;
        }
        self.damaged.clear();
        Ok(true)
    }
}

fn encode(index: u64, bundles: &Needed) -> Vec<u8> {
    let mut body = index.to_le_bytes().to_vec();
    for (bundle, needed) in bundles {
        body.extend(bundle.id.to_le_bytes());
        body.extend([bundle.part, needed.start, needed.end].into_iter().flat_map(u64::to_le_bytes));
    }
    body
}

fn decode(mut body: &[u8]) -> Option<(u64, Needed)> {
    let index = sealed::take_u64(&mut body)?;
    let mut bundles = Needed::new();
    while !body.is_empty() {
        let id = u128::from_le_bytes(sealed::take(&mut body)?);
        let part = sealed::take_u64(&mut body)?;
        let start = sealed::take_u64(&mut body)?;
        bundles.insert(BundleId { id, part }, start..sealed::take_u64(&mut body)?);
    }
    Some((index, bundles))
}
