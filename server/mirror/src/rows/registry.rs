//! The rows of users and imports, which are records of the registry.

use holdfast_engine::Reader;
use holdfast_engine::ids::{ImportId, UserId};
use holdfast_marketplace::accounts::users::User;
use holdfast_marketplace::imports::Job;
use holdfast_marketplace::registry::{Row, RowId, decode_row, ids_of};

use super::{Rows, word};
use crate::Error;
use crate::binary::Fits;
use crate::table::{Action, table};

table! {
    USERS { name: "users" }
    fn account(user: &User);
    id: Text = user.id,
    role: Text = user.affiliation.role().name(),
    partner_id: Text = user.affiliation.partner(),
    verified: Bool = user.is_verified,
    locked: Bool = user.is_locked,
    created_at: Timestamptz = user.created_ms,
    profile_sealed: Bytea = user.sealed_profile(),
}

table! {
    IMPORTS { name: "imports", current: "t.ended_at IS NULL" }
    fn import(id: ImportId, job: &Job);
    id: Text = id,
    hotel_id: Text = job.hotel,
    status: Text = word(job.status()),
    dry_run: Bool = job.dry_run,
    bytes: Int8 = job.file.bytes,
    lines: Int8 = job.progress.counts.0.lines,
    applied: Int8 = job.progress.counts.0.applied,
    rejected: Int8 = job.progress.counts.0.rejected,
    failure: Text = job.end.as_ref().and_then(|end| Some(&end.failure.0.as_ref()?.code)),
    created_at: Timestamptz = job.created_ms,
    ended_at: Timestamptz = job.end.as_ref().map(|end| end.at_ms),
}

impl Rows {
    pub fn user(&mut self, state: &Reader, id: UserId) -> Result<(), Error> {
        match read::<User>(state, id)? {
            Some(user) => self.account(Action::Upsert, &user),
            None if self.is_snapshot => {}
            None => id.put(self.begin(&USERS, Action::Delete)),
        }
        Ok(())
    }

    /// The imports that changed after a log index. They are not in the feed, but there are few.
    pub fn imports(&mut self, state: &Reader, after: u64) -> Result<(), Error> {
        for id in ids_of::<Job>(state, None) {
            let version = state.registry().version(Job::key(id));
            if version.is_some_and(|it| it.index > after)
                && let Some(job) = read::<Job>(state, id)?
            {
                self.import(Action::Upsert, id, &job);
            }
        }
        Ok(())
    }
}

fn read<R: Row>(state: &Reader, id: R::Id) -> Result<Option<R>, Error> {
    let row = state.registry().get(R::key(id)).map(|it| decode_row(&it.value.bytes));
    row.transpose()
        .map_err(|_| Error::Lacking(format!("record {:x} of {:?}", id.to_bits(), R::TABLE)))
}
