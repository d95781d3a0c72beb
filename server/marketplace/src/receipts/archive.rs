//! Moves the documents of an archived booking to the archive.
//!
//! **Invariant:** whoever writes a document also writes its booking's list. So a list that is not in
//! memory has no document there, and lacks no credit note.

use holdfast_api_types::error::Error;
use holdfast_api_types::receipt::ReceiptId;
use holdfast_engine::command::Along;
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::ARCHIVE_MAX;

use super::credit;
use super::stored::{OfBooking, Receipt, Supplement};
use crate::App;
use crate::registry::Row;

/// Issues the credit notes that a booking lacks, and then archives its documents if it has left
/// memory. Rules 2 must be in force.
pub async fn settle(app: &App, id: BookingId) -> Result<(), Error> {
    let version = || app.reader().registry().version(OfBooking::key(id));
    let checked = version().filter(|_| app.reader().booking(id).is_none());
    credit::issue_due(app, id).await?;
    if checked.is_none() {
        return Ok(());
    }
    let archived = app.transact(|transaction| {
        let ids = transaction.get::<OfBooking>(id)?.unwrap_or_default().ids;
        // Otherwise a document has changed, and the worker comes back.
        if version() == checked {
            let keys = ids
                .iter()
                .flat_map(|id| [Receipt::key(ReceiptId(*id)), Supplement::key(ReceiptId(*id))]);
            let keys = keys.chain([OfBooking::key(id)]);
            let keys = keys.filter(|key| app.reader().registry().version(*key).is_some());
            transaction.along(Along::Archive(keys.take(ARCHIVE_MAX as usize).collect()));
        }
        Ok::<_, Error>(())
    });
    archived.await.map(drop)
}
