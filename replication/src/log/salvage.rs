//! Recovers what is left of a damaged log after the operator has accepted the loss.
//!
//! This is the only place that deletes unreadable entries. A group keeps its entries up to the
//! first missing or damaged one, and nothing after it.

use std::path::Path;
use std::sync::Arc;

use super::database::Database;
use super::disk_reader::{DiskReader, LogDamage};
use super::error::{LogError, storage_error};
use super::guard::{self, GuardError, Mark, Marks};
use super::record::Damage;
use super::rocks::{DB, WriteBatch};
use super::{keys, record, rocks};
use crate::GroupId;
use crate::raft_types::{LogId, Vote};

/// Truncates each group after its last intact entry and returns the marks of what is left.
pub(super) fn salvage(log_dir: &Path, guard_path: &Path) -> Result<Marks, LogError> {
    // A missing or damaged guard is part of the accepted loss. One that cannot be read now, or only
    // by a later build, is not lost, so it must not be replaced.
    let marks = match guard::read(guard_path) {
        Ok(marks) => marks.unwrap_or_default(),
        Err(GuardError::Damaged) => Marks::new(),
        Err(GuardError::Io(error)) => return Err(error.into()),
        Err(error @ GuardError::Version(_)) => return Err(error.into()),
    };
    if !rocks::exists(log_dir) {
        tracing::warn!(
            "the log is missing: starting with an empty one, because --accept-loss was given. \
             Guests' bookings in it are lost. Restore a backup instead, if you have one"
        );
        return Ok(Marks::new());
    }
    let db = rocks::open(log_dir, false).map_err(storage_error)?;
    let found = groups(&db)?;
    let db = Arc::new(Database::new(db));
    let mut left = Marks::new();
    for group in found {
        let mark = cut(&db, group)?;
        let acknowledged = marks.get(&group).and_then(|mark| mark.last).map(|last| last.index);
        let kept = mark.last.map(|last| last.index);
        tracing::warn!(
            group = group.0,
            ?kept,
            ?acknowledged,
            "the log is damaged: only the entries up to `kept` remain, because --accept-loss was \
             given. Guests' later bookings are lost. Compare with the payment provider's records, \
             and inform those guests"
        );
        left.insert(group, mark);
    }
    db.close();
    Ok(left)
}

/// All groups that have a key.
fn groups(db: &DB) -> Result<Vec<GroupId>, LogError> {
    let mut found = Vec::new();
    let mut rows = db.raw_iterator();
    rows.seek_to_first();
    while let Some(&[g0, g1, ..]) = rows.key() {
        let group = GroupId(u16::from_be_bytes([g0, g1]));
        found.push(group);
        let Some(after) = group.0.checked_add(1) else { break };
        rows.seek(after.to_be_bytes());
    }
    rows.status().map_err(storage_error)?;
    Ok(found)
}

fn cut(database: &Arc<Database>, group: GroupId) -> Result<Mark, LogError> {
    let disk = DiskReader::new(database.clone(), group);
    let Some(db) = database.get() else { return Ok(Mark::default()) };
    let db = &*db;
    let purged = read_id(db, &keys::purged(group))?;
    let begin = super::tail::next(purged);
    let mut last = purged;
    // The scan stops at the first missing or damaged entry, where the log is truncated. Entries
    // that cannot be read now, or only by a later build, are not lost, so they are an error.
    let scanned = disk.scan(begin..u64::MAX, |entry| {
        last = Some(entry.log_id);
        Ok(())
    });
    if let Err(
        damage @ (LogDamage::Storage(_)
        | LogDamage::Closed
        | LogDamage::Entry { damage: Damage::Version(_), .. }),
    ) = scanned
    {
        return Err(LogError::of_damage(group.0, damage));
    }
    if last.is_none() {
        return forget(db, group);
    }
    let committed = read_id(db, &keys::committed(group))?;
    let vote = vote_at_least(read_vote(db, group)?, last);

    let mut batch = WriteBatch::default();
    let mut value = Vec::new();
    let from = keys::entry(group, super::tail::next(last));
    batch.delete_range(from.as_slice(), keys::entries_end(group).as_slice());
    let key = keys::committed(group);
    match committed.filter(|id| super::tail::next(Some(*id)) <= super::tail::next(last)) {
        Some(_) => {}
        // If a later entry was committed, so was the last one that is left.
        None => match last.filter(|_| committed.is_some()) {
            Some(last) => {
                record::put_log_id(&key, &last, &mut value);
                batch.put(key, &value);
            }
            None => batch.delete(key),
        },
    }
    if let Some(vote) = vote {
        let key = keys::vote(group);
        record::put_vote(&key, &vote, &mut value);
        batch.put(key, &value);
    }
    db.write_opt(batch, &rocks::synced()).map_err(storage_error)?;
    Ok(Mark { last, vote })
}

/// Deletes a group that has lost its first entry: nothing of it can be used.
fn forget(db: &DB, group: GroupId) -> Result<Mark, LogError> {
    let mut batch = WriteBatch::default();
    batch.delete_range(keys::entry(group, 0).as_slice(), keys::entries_end(group).as_slice());
    for key in [keys::vote(group), keys::committed(group), keys::purged(group)] {
        batch.delete(key);
    }
    db.write_opt(batch, &rocks::synced()).map_err(storage_error)?;
    Ok(Mark::default())
}

fn read_id(db: &DB, key: &keys::MetaKey) -> Result<Option<LogId>, LogError> {
    let value = db.get(key).map_err(storage_error)?;
    whole(value.map(|value| record::get_log_id(key, &value)), "position")
}

fn read_vote(db: &DB, group: GroupId) -> Result<Option<Vote>, LogError> {
    let key = keys::vote(group);
    let value = db.get(key).map_err(storage_error)?;
    whole(value.map(|value| record::get_vote(&key, &value)), "vote")
}

/// A damaged position or vote counts as missing, which is safe. One of a later build is an error.
fn whole<T>(read: Option<Result<T, Damage>>, what: &'static str) -> Result<Option<T>, LogError> {
    match read {
        Some(Err(damage @ Damage::Version(_))) => {
            Err(LogError::of_damage(0, LogDamage::Meta { what, damage }))
        }
        read => Ok(read.and_then(Result::ok)),
    }
}

/// The vote, raised to the term of the last entry: a node that has an entry of a term has
/// voted in it.
fn vote_at_least(vote: Option<Vote>, last: Option<LogId>) -> Option<Vote> {
    let implied = last.map(|last| Vote { leader_id: last.leader_id, committed: false });
    match (vote, implied) {
        (Some(vote), Some(implied)) if implied.leader_id > vote.leader_id => Some(implied),
        (vote, implied) => vote.or(implied),
    }
}
