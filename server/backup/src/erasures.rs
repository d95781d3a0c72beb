//! The erasures in a backup, which a restore of an earlier state applies again.
//!
//! Each object has those since the one before it. **Invariant**: they never expire, and are written
//! no later than the log that contains them.

use holdfast_blobs::{Store, StoreError};
use holdfast_engine::Reader;
use holdfast_marketplace_core::erasure::{Erasure, List};
use holdfast_marketplace_core::registry::{Row, decode_row, ids_of};
use holdfast_snapshot::backup::index_of;

const FOLDER: &str = "erasures";

/// Where a restore finds erasures, besides its own backup.
#[derive(Debug, Default)]
pub struct Sources {
    /// Later backups of the same deployment.
    pub places: Vec<Store>,
    /// Whether to restore even if some are damaged or missing.
    pub accept_loss: bool,
}

/// Uploads those that the place lacks. `known` is how many it had after the last call, so that
/// the store is asked only after a new one.
pub(crate) async fn write(
    state: &Reader,
    place: &Store,
    known: &mut usize,
) -> Result<(), StoreError> {
    if state.registry().count(Erasure::TABLE as u8) == *known {
        return Ok(());
    }
    let listed = place.list(FOLDER, None).await?;
    let after = listed.iter().filter_map(|it| index_of(&it.name)).max().unwrap_or(0);
    // Entries after this one may be half applied.
    let through = state.applied_index();
    let mut list = List::default();
    let mut total = 0;
    let mut last = after;
    for id in ids_of::<Erasure>(state, None) {
        let record = state.registry().get(Erasure::key(id));
        let Some(record) = record.filter(|it| it.version.index <= through) else { continue };
        total += 1;
        // One that cannot be read is counted, so the list shows that it is incomplete.
        if record.version.index > after
            && let Ok(erasure) = decode_row::<Erasure>(&record.value.bytes)
        {
            last = last.max(record.version.index);
            list.erasures.insert(id, erasure);
        }
    }
    if last > after {
        list.total = total as u64;
        place.put_once(&format!("{FOLDER}/{last:020}.hferase"), list.to_bytes()).await?;
    }
    *known = total;
    Ok(())
}

/// The erasures of all these places together, and the problems as text.
pub async fn read(places: &[&Store]) -> Result<(List, Vec<String>), StoreError> {
    let mut all = List::default();
    let mut wrong = Vec::new();
    for place in places {
        for listed in place.list(FOLDER, None).await? {
            match List::from_bytes(&place.get(&listed.name).await?) {
                Some(list) => {
                    all.total = all.total.max(list.total);
                    all.erasures.extend(list.erasures);
                }
                None => wrong.push(format!("{} at {place} is damaged", listed.name)),
            }
        }
    }
    let missing = all.total.saturating_sub(all.erasures.len() as u64);
    if missing > 0 {
        wrong.push(format!("{FOLDER}/ lacks {missing} of {} erasures", all.total));
    }
    Ok((all, wrong))
}
