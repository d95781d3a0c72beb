//! The documents of one booking as a transaction sees them, and the writing of one more.
//!
//! **Invariant:** a document is written in one transaction with the hotel's last number and the
//! booking's list, so no number is skipped or used twice, and no money is stated or credited twice.

use holdfast_api_types::receipt::ReceiptId;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::BookingId;
use holdfast_engine::registry::{Note, Topic};

use crate::receipts::limits::{LETTERHEAD_MS_LONGER, RECEIPT_MS_KEPT};
use crate::receipts::share;
use crate::receipts::stored::{
    Head, LastNumber, Letterhead, OfBooking, Parts, Receipt, Supplement, Voided, id_of, number_of,
};
use crate::registry::{Row, Transaction};
use crate::{Error, random};

/// A receipt or a credit note, with all that it says.
pub struct Document {
    pub record: Receipt,
    pub supplement: Supplement,
}

impl Document {
    /// The id of the receipt, if this is a credit note.
    pub fn corrects(&self) -> Option<u128> {
        self.supplement.credit.map(|credit| credit.receipt)
    }

    pub fn is_valid(&self) -> bool {
        self.record.voided.is_none()
    }
}

pub struct Issued {
    ids: Vec<u128>,
    /// Those that are still kept, oldest first.
    pub documents: Vec<Document>,
}

impl Issued {
    pub fn read(transaction: &mut Transaction<'_>, booking: BookingId) -> Result<Self, Error> {
        let ids = transaction.get::<OfBooking>(booking)?.unwrap_or_default().ids;
        let mut documents = Vec::new();
        for id in &ids {
            let Some(record) = transaction.get::<Receipt>(ReceiptId(*id))? else { continue };
            let supplement = transaction.get::<Supplement>(ReceiptId(*id))?.unwrap_or_default();
            documents.push(Document { record, supplement });
        }
        Ok(Self { ids, documents })
    }

    /// The credit notes of a receipt or, for `None`, the receipts.
    pub fn correcting(&self, receipt: Option<u128>) -> Vec<&Document> {
        self.documents.iter().filter(|it| it.corrects() == receipt).collect()
    }

    /// Those of [`Self::correcting`] that are void, and that no document replaces yet.
    pub fn unreplaced(&self, receipt: Option<u128>) -> Vec<&Receipt> {
        let records = self.correcting(receipt).into_iter().map(|it| &it.record);
        records.filter(|it| matches!(it.voided, Some(Voided { replaced_by: None, .. }))).collect()
    }

    /// The valid receipts, each with what it still states after its credit notes.
    pub fn stated(&self) -> Vec<(&Document, Parts)> {
        let mut stated = Vec::new();
        for receipt in self.correcting(None).into_iter().filter(|it| it.is_valid()) {
            let notes = self.correcting(Some(receipt.record.id));
            let credited = notes.iter().filter(|it| it.is_valid()).map(|it| it.record.parts);
            stated.push((receipt, share::less(&receipt.record.parts, &share::add(credited))));
        }
        stated
    }

    /// Writes a document whose id is from [`next_id`], in place of the void ones of its kind.
    pub fn append(
        &self,
        transaction: &mut Transaction<'_>,
        hotel: &Hotel,
        head: Head,
        mut document: Document,
    ) -> Receipt {
        let id = document.record.id;
        let number = number_of(id);
        for earlier in self.unreplaced(document.corrects()) {
            let voided = earlier.voided.map(|it| Voided { replaced_by: Some(number), ..it });
            transaction.put(ReceiptId(earlier.id), &Receipt { voided, ..earlier.clone() });
            document.record.replaces.push(number_of(earlier.id));
        }
        let is_credit_note = document.corrects().is_some();
        let Document { record, supplement } = document;
        // Readers find the record last, when all that belongs to it is there.
        let head_until_ms = record.issued_ms + RECEIPT_MS_KEPT + LETTERHEAD_MS_LONGER;
        transaction.put(record.letterhead, &Letterhead { head, until_ms: head_until_ms });
        let until_ms = record.expires_ms();
        if is_credit_note || supplement.baht.is_some() {
            transaction.put(ReceiptId(id), &Supplement { until_ms, ..supplement });
        }
        transaction.put(hotel.id, &LastNumber(number));
        let mut ids = self.ids.clone();
        ids.push(id);
        transaction.put(record.booking, &OfBooking { ids, until_ms });
        transaction.put(ReceiptId(id), &record);
        let action = if is_credit_note { "credit_note_issued" } else { "receipt_issued" };
        transaction.note(note(hotel, action, Some(ReceiptId(id))));
        record
    }
}

/// An id with the hotel's next number; `None` if its numbers are used up.
pub fn next_id(transaction: &mut Transaction<'_>, hotel: &Hotel) -> Result<Option<u128>, Error> {
    let LastNumber(last) = transaction.get(hotel.id)?.unwrap_or_default();
    let tail = (random::bits() as u64) << 16 | u64::from(hotel.id.group());
    Ok(last.checked_add(1).map(|number| id_of(hotel.ix, number, tail)))
}

/// For the audit trail, and for the worker that issues credit notes.
pub fn note(hotel: &Hotel, action: &str, receipt: Option<ReceiptId>) -> Note {
    let note = Note::new(Topic::Partner, &hotel.partner, action).of(hotel.partner);
    Note { hotel: Some(hotel.id), after: receipt.map(|id| id.to_string()), ..note }
}
