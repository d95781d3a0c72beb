//! Copies all rows to PostgreSQL, for a resynchronisation or a verification.
//!
//! Holds and bookings are those of a new snapshot. The other rows come from the state, so they need no
//! memory, and may be newer as those of a batch may. **Invariant:** a slow database keeps nothing
//! else waiting.

use holdfast_engine::ids::{HotelIx, RatePlanIx, RoomTypeIx};
use holdfast_engine::{Night, Reader};
use holdfast_marketplace::accounts::users::User;
use holdfast_marketplace::payments::late_steps;
use holdfast_marketplace::registry::ids_of;
use holdfast_replication::{Node, ScanError, Scanned};
use tokio::sync::mpsc;

use crate::Error;
use crate::database::{Comparison, Database, FILLING};
use crate::limits::CHUNK_BYTES;
use crate::rows::{Days, HoldRow, Rows};
use crate::table::Action;

/// Takes a snapshot, after the one that may be under way. Returns its index.
pub async fn take(node: &Node) -> Result<u64, Error> {
    Ok(Box::pin(node.snapshots().take()).await?.index)
}

/// Where the rows go.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Target {
    Staging,
    /// The same, but of sorted tables only the differences are kept. No transaction may be open.
    Differences,
    /// The tables themselves, which [`Database::begin_fill`] has prepared.
    Empty,
}

/// Returns the engine's first night afterwards, and the days that need partitions. The nights before
/// it lack their sold rooms.
pub async fn copy(
    node: &Node,
    index: u64,
    target: Target,
    database: &mut Database,
) -> Result<(Night, Days), Error> {
    let (full, mut chunks) = mpsc::channel(1);
    let rows = Rows { is_snapshot: true, ..Rows::new(database.version) };
    let source = node.clone();
    let scan = move || Chunks { rows, last_id: String::new(), full }.scan(&source, index);
    let scan = tokio::task::spawn_blocking(scan);
    let mut days = Days::new();
    let mut comparison = Comparison::default();
    if target == Target::Differences {
        database.publish_nights(node.reader()).await?;
    }
    while let Some(Chunk { rows, last_id }) = database.alive_during(chunks.recv()).await? {
        if target == Target::Empty {
            database.partition(FILLING, &rows.days).await?;
        }
        days = rows.days;
        for ((action, name), (table, bytes)) in rows.parts {
            let prefix = match target {
                Target::Staging | Target::Differences => "stage_",
                Target::Empty if days.contains_key(name) => FILLING,
                Target::Empty => "",
            };
            database.copy(prefix, &table, action, bytes).await?;
            if target == Target::Differences && table.is_sorted {
                comparison.advance(database, &table, Some(&last_id)).await?;
            }
        }
    }
    scan.await??;
    for table in database.state().iter().filter(|_| target != Target::Empty) {
        if target == Target::Differences && table.is_sorted {
            comparison.advance(database, table, None).await?;
        } else {
            let key = table.first(table.key, "#");
            database.run(&format!("ANALYZE stage_{} ({key})", table.name)).await?;
        }
    }
    // A night that has left the engine meanwhile may lack rows, which must not be deleted.
    Ok((database.publish_nights(node.reader()).await?, days))
}

/// It has rows of one sorted table at most.
struct Chunk {
    rows: Rows,
    /// The room type or rate plan whose nights came last.
    last_id: String,
}

struct Chunks {
    rows: Rows,
    last_id: String,
    full: mpsc::Sender<Chunk>,
}

impl Chunks {
    fn scan(mut self, node: &Node, index: u64) -> Result<(), Error> {
        let state = node.reader();
        node.snapshots().scan(index, |record| {
            match record {
                Scanned::Hold(it) => {
                    self.rows.hold(Action::Insert, it.terms.id, &HoldRow::of(state, it));
                }
                Scanned::Booking(it) => {
                    let updated = late_steps::updated(state, it);
                    self.rows.booking(Action::Insert, state, updated.as_ref().unwrap_or(it));
                }
            }
            self.send_from(CHUNK_BYTES)
        })?;
        self.catalogue(state)?;
        for id in ids_of::<User>(state, None) {
            self.rows.user(state, id)?;
            self.send_from(CHUNK_BYTES)?;
        }
        self.rows.imports(state, 0)?;
        Ok(self.send_from(0)?)
    }

    fn catalogue(&mut self, state: &Reader) -> Result<(), ScanError> {
        let (first_night, end) = state.window().unwrap_or_default();
        for hotel in (0..).map_while(|at| state.hotel(HotelIx(at))) {
            self.rows.hotel(Action::Insert, &hotel);
            self.send_from(CHUNK_BYTES)?;
        }
        let first = state.first_reported();
        // In the order of their ids, which is also that of the ids' texts.
        let mut rooms = Vec::from_iter((0..).map_while(|at| state.room_type(RoomTypeIx(at))));
        rooms.sort_unstable_by_key(|room| room.id);
        for room in rooms {
            self.rows.room_type(Action::Insert, state, &room);
            self.rows.cells(state, &room, first, end);
            self.last_id = room.id.to_string();
            self.send_from(CHUNK_BYTES)?;
        }
        self.send_from(0)?;
        let mut plans = Vec::from_iter((0..).map_while(|at| state.rate_plan(RatePlanIx(at))));
        plans.sort_unstable_by_key(|plan| plan.id);
        for plan in plans {
            self.rows.rate_plan(Action::Insert, state, &plan);
            self.rows.rates(state, &plan, first_night, end);
            self.last_id = plan.id.to_string();
            self.send_from(CHUNK_BYTES)?;
        }
        Ok(())
    }

    /// Passes the rows on if they have at least this many bytes, with the days of all rows so far.
    fn send_from(&mut self, bytes: usize) -> Result<(), ScanError> {
        if self.rows.bytes() < bytes {
            return Ok(());
        }
        let (parts, days) = (std::mem::take(&mut self.rows.parts), self.rows.days.clone());
        let rows = Rows { parts, days, ..Rows::default() };
        let chunk = Chunk { rows, last_id: self.last_id.clone() };
        self.full.blocking_send(chunk).map_err(|_| ScanError::Stopped)
    }
}
