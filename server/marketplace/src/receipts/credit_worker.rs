//! The leader's worker that finds the bookings which lack a credit note, and archives the
//! documents of old ones.
//!
//! It stores nothing. A node that becomes leader goes through all receipts that are in memory, and
//! meanwhile and afterwards looks at those whose ledger or documents change. **Invariant:** the
//! thread that applies the log never waits for it, and it writes nothing before rules 2.

use std::collections::BTreeSet;

use holdfast_api_types::receipt::ReceiptId;
use holdfast_engine::Event;
use holdfast_engine::Feature;
use holdfast_engine::ids::BookingId;
use holdfast_engine::registry::Topic;
use holdfast_replication::Follower;
use tokio::time::sleep;

use crate::jobs::{Changes, Job, OnLoss};
use crate::payments::late_steps::LateSteps;
use crate::receipts::archive;
use crate::receipts::limits::{
    CREDIT_BOOKINGS_PER_LOOK, CREDIT_CHANGES_MAX, CREDIT_NOTES_AGAIN_AFTER, CREDIT_NOTES_LOOK_EVERY,
};
use crate::receipts::stored::{OfBooking, Receipt};
use crate::registry::ids_of;
use crate::{App, clock};

/// Clones share the changes.
#[derive(Debug, Clone, Default)]
pub struct CreditNotes(Changes<Change>);

#[derive(Debug, Clone, Copy)]
enum Change {
    Ledger(BookingId),
    /// A receipt can be issued in the moment of a refund, and a credit note can be voided.
    Document(ReceiptId),
}

impl Change {
    fn of(event: &Event) -> Option<Self> {
        match event {
            Event::Paid { booking, .. } | Event::BookingArchived(booking) => {
                Some(Self::Ledger(booking.id))
            }
            Event::Noted(note) => match note.subject.parse() {
                Ok(id) if note.topic == Topic::Payment => Some(Self::Ledger(id)),
                _ => note.after.as_deref()?.parse().ok().map(Self::Document),
            },
            _ => None,
        }
    }

    fn booking(self, app: &App) -> Option<BookingId> {
        match self {
            Self::Ledger(id) => Some(id),
            Self::Document(id) => Some(app.row::<Receipt>(id).ok()??.booking),
        }
    }
}

impl CreditNotes {
    /// The function that the node calls with the events of each entry. It calls `other` too.
    pub fn follower(&self, other: Follower) -> Follower {
        self.0.follower(CREDIT_CHANGES_MAX, Change::of, other)
    }

    /// Works while this node leads.
    pub fn job(self, app: App) -> Job {
        let term = move || self.clone().lead(app.clone());
        Job::on_leader("credit_notes", CREDIT_NOTES_LOOK_EVERY, OnLoss::FinishStep, term)
    }

    async fn lead(self, app: App) {
        let mut is_scanning = false;
        let mut scanned = None;
        let mut again = BTreeSet::new();
        let mut retry_at = clock::timer();
        while app.node().leads() && app.reader().has(Feature::TaxDocuments) {
            let changes = self.0.take();
            if changes.is_none() {
                is_scanning = true;
                scanned = None;
                again.extend(ids_of::<LateSteps>(app.reader(), None));
            }
            let mut ids = bookings_of(&app, changes.unwrap_or_default());
            if is_scanning {
                let next = with_receipts(&app, scanned);
                scanned = next.last().copied();
                is_scanning = scanned.is_some();
                ids.extend(next);
            }
            if retry_at <= clock::timer() {
                ids.append(&mut again);
            }
            for id in ids {
                let Err(error) = Box::pin(archive::settle(&app, id)).await else { continue };
                if again.is_empty() {
                    retry_at = clock::timer() + CREDIT_NOTES_AGAIN_AFTER;
                    tracing::warn!(
                        ?error, booking = %id,
                        "a credit note could not be checked or issued, and is tried again: a guest's \
                         receipt may state too much until then. If this goes on, check the node's \
                         archive and the room in its registry"
                    );
                }
                again.insert(id);
            }
            sleep(CREDIT_NOTES_LOOK_EVERY).await;
        }
        self.0.stop_collecting();
    }
}

fn bookings_of(app: &App, changes: Vec<Change>) -> BTreeSet<BookingId> {
    changes.into_iter().filter_map(|change| change.booking(app)).collect()
}

/// The next bookings that have receipts, by id.
fn with_receipts(app: &App, after: Option<BookingId>) -> Vec<BookingId> {
    let ids = ids_of::<OfBooking>(app.reader(), after);
    ids.take(CREDIT_BOOKINGS_PER_LOOK).collect()
}
