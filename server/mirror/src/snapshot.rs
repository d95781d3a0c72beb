//! Copies a new snapshot into the staging tables, for a resynchronisation or a verification.
//!
//! **Invariant:** the rows are read from a file, so a slow database keeps nothing else waiting.

use holdfast_engine::ids::{HotelIx, RatePlanIx, RoomTypeIx};
use holdfast_engine::{Night, Reader};
use holdfast_marketplace::accounts::users::User;
use holdfast_marketplace::payments::late_steps;
use holdfast_marketplace::registry::ids_of;
use holdfast_replication::{Node, ScanError, Scanned};
use tokio::sync::mpsc;

use crate::Error;
use crate::database::Database;
use crate::limits::CHUNK_BYTES;
use crate::rows::{Days, HoldRow, Rows};
use crate::table::Action;

/// Takes a snapshot, after the one that may be under way. Returns its index.
pub async fn take(node: &Node) -> Result<u64, Error> {
    Ok(Box::pin(node.snapshots().take()).await?.index)
}

/// Which nights of the inventory are staged.
#[derive(Clone, Copy)]
pub enum Nights {
    Current,
    /// Also the retired ones that the engine remembers, without their sold rooms.
    Remembered,
}

/// Returns the snapshot's first night, and the days that need partitions.
pub async fn stage(
    node: &Node,
    index: u64,
    nights: Nights,
    database: &Database,
) -> Result<(Night, Days), Error> {
    let node = node.clone();
    let (full, mut chunks) = mpsc::channel(1);
    let rows = Rows::new(database.version);
    let scan = move || Chunks { rows, nights, full }.scan(&node, index);
    let scan = tokio::task::spawn_blocking(scan);
    while let Some(rows) = database.alive_during(chunks.recv()).await? {
        for ((action, _), (table, bytes)) in rows.parts {
            if action != Action::Delete {
                database.copy("stage_", &table, action, bytes).await?;
            }
        }
    }
    let (first_night, days) = scan.await??;
    for table in database.state() {
        let key = table.first(table.key, "#");
        database.run(&format!("ANALYZE stage_{} ({key})", table.name)).await?;
    }
    database.run(&format!("SET holdfast.first_night = '{first_night}'")).await?;
    Ok((first_night, days))
}

struct Chunks {
    rows: Rows,
    nights: Nights,
    full: mpsc::Sender<Rows>,
}

impl Chunks {
    fn scan(mut self, node: &Node, index: u64) -> Result<(Night, Days), Error> {
        // Stays need only ids from it, and those never change.
        let live = node.reader();
        let state = node.snapshots().scan(index, |record| {
            match record {
                Scanned::Hold(it) => {
                    self.rows.hold(Action::Insert, it.terms.id, &HoldRow::of(live, it));
                }
                Scanned::Booking(it) => {
                    let updated = late_steps::updated(live, it);
                    self.rows.booking(Action::Insert, live, updated.as_ref().unwrap_or(it));
                }
            }
            self.send_from(CHUNK_BYTES)
        })?;
        let (first_night, end) = state.window().unwrap_or_default();
        self.catalogue(&state, first_night, end)?;
        for id in ids_of::<User>(&state, None) {
            self.rows.user(&state, id)?;
            self.send_from(CHUNK_BYTES)?;
        }
        self.rows.imports(&state, 0)?;
        self.send_from(0)?;
        Ok((first_night, self.rows.days))
    }

    fn catalogue(
        &mut self,
        state: &Reader,
        first_night: Night,
        end: Night,
    ) -> Result<(), ScanError> {
        for hotel in (0..).map_while(|at| state.hotel(HotelIx(at))) {
            self.rows.hotel(Action::Insert, &hotel);
            self.send_from(CHUNK_BYTES)?;
        }
        let first = match self.nights {
            Nights::Current => first_night,
            Nights::Remembered => state.first_reported(),
        };
        for room in (0..).map_while(|at| state.room_type(RoomTypeIx(at))) {
            self.rows.room_type(Action::Insert, state, &room);
            self.rows.cells(state, &room, first, end);
            self.send_from(CHUNK_BYTES)?;
        }
        for plan in (0..).map_while(|at| state.rate_plan(RatePlanIx(at))) {
            self.rows.rate_plan(Action::Insert, state, &plan);
            self.rows.rates(state, &plan, first_night, end);
            self.send_from(CHUNK_BYTES)?;
        }
        Ok(())
    }

    /// Passes the rows on if they have at least this many bytes.
    fn send_from(&mut self, bytes: usize) -> Result<(), ScanError> {
        if self.rows.bytes() < bytes {
            return Ok(());
        }
        let chunk = Rows { parts: std::mem::take(&mut self.rows.parts), ..Rows::default() };
        self.full.blocking_send(chunk).map_err(|_| ScanError::Stopped)
    }
}
