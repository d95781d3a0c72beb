//! Credit notes: what a booking's receipts state beyond the money that the hotel still has.
//!
//! Nothing remembers which refund has a note: the documents are compared with the ledger, so asking
//! again changes nothing. **Invariant:** the valid notes of a receipt never exceed any of its parts.

use holdfast_api_types::receipt::CreditReason;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::booking::{Booking, Payment};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::{Amount, ratio};

use crate::payments::late_steps::LateSteps;
use crate::receipts::issued::{Document, Issued, next_id};
use crate::receipts::share;
use crate::receipts::stored::{Baht, Credit, Letterhead, OfBooking, Parts, Receipt, Supplement};
use crate::registry::Transaction;
use crate::{App, Error};

/// Why a transaction has written no credit note.
enum Unwritten {
    NotDue,
    Failed(Error),
}

impl From<Error> for Unwritten {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

/// Issues every credit note that the booking lacks. Rules 2 must be in force.
pub async fn issue_due(app: &App, id: BookingId) -> Result<(), Error> {
    // The documents of a booking with late steps may be in the archive.
    if !app.has_row::<OfBooking>(id) && !app.has_row::<LateSteps>(id) {
        return Ok(());
    }
    let Some(known) = app.any_booking(id).await? else { return Ok(()) };
    loop {
        match app.transact(|transaction| write(app, transaction, &known)).await {
            Ok(_) => {}
            Err(Unwritten::NotDue) => return Ok(()),
            Err(Unwritten::Failed(error)) => return Err(error),
        }
    }
}

/// One credit note, for the newest receipt that still states anything.
fn write(app: &App, transaction: &mut Transaction<'_>, known: &Booking) -> Result<(), Unwritten> {
    let issued = Issued::read(transaction, known.id)?;
    // Read after the receipts, so that it has every payment that they state.
    let newest = app.reader().booking(known.id);
    let booking = newest.as_deref().unwrap_or(known);
    let stated = issued.stated();
    let all = share::total(&share::add(stated.iter().map(|(_, parts)| *parts)));
    let excess = all.saturating_sub(share::held(booking));
    let last = stated.into_iter().rfind(|(_, parts)| share::total(parts) > Amount::ZERO);
    let Some((corrected, before)) = last.filter(|_| excess > Amount::ZERO) else {
        return Err(Unwritten::NotDue);
    };
    let receipt = &corrected.record;
    let parts = share::divide(excess.min(share::total(&before)), &before).ok_or(Error::Internal)?;
    let hotel = app.hotel_of(&booking.terms)?;
    let id = next_id(transaction, &hotel)?.ok_or(Error::Internal)?;
    let letterhead = app.row::<Letterhead>(receipt.letterhead)?.ok_or(Error::Internal)?;
    let buyer = receipt.buyer.as_ref().and_then(|sealed| {
        let plain = app.open_beside(receipt.booking, sealed, receipt.id)?;
        app.seal_like(sealed, id, &plain)
    });
    let record = Receipt {
        id,
        issued_ms: app.now_ms(),
        paid_ms: None,
        buyer,
        items: share::spread(parts[0], receipt.items.clone()).ok_or(Error::Internal)?,
        parts,
        replaces: Vec::new(),
        ..receipt.clone()
    };
    let credit = Credit {
        receipt: receipt.id,
        receipt_issued_ms: receipt.issued_ms,
        before,
        reason: reason(&booking.payment),
    };
    let baht = corrected.supplement.baht.as_ref();
    let baht = baht.map(|whole| in_baht(whole, &receipt.parts, &before, &parts));
    let supplement = Supplement { credit: Some(credit), baht, until_ms: None };
    issued.append(transaction, &hotel, letterhead.head, Document { record, supplement });
    Ok(())
}

/// By the last step that took money away.
fn reason(payment: &Payment) -> CreditReason {
    let of_step = |step: &Step| match step.kind {
        kind if kind.refunds() && step.state == State::Done => Some(CreditReason::Refund),
        Kind::Dispute if step.state == State::Done => Some(CreditReason::Chargeback),
        Kind::Reversal => {
            let reversed = payment.steps().get(usize::from(step.of?))?;
            reversed.kind.takes().then_some(CreditReason::NotReceived)
        }
        _ => None,
    };
    let reversals = payment.steps().iter().enumerate().filter(|it| it.1.kind == Kind::Reversal);
    let steps = payment.entries().chain(reversals);
    let last = steps.filter(|it| of_step(it.1).is_some()).max_by_key(|it| (it.1.at_ms, it.0));
    // Without one, less was captured than authorised.
    last.and_then(|it| of_step(it.1)).unwrap_or(CreditReason::NotReceived)
}

/// A credit note's share of its tax invoice's baht. It is the difference between what is left before
/// and after it, so that the notes of a full refund add up to the invoice.
fn in_baht(whole: &Baht, invoice: &Parts, before: &Parts, credited: &Parts) -> Baht {
    let after = share::less(before, credited);
    let credit = |baht: Amount, pick: fn(&Parts) -> Amount| {
        let left = |parts: &Parts| ratio(baht, pick(parts).0, pick(invoice).0).unwrap_or_default();
        left(before).saturating_sub(left(&after))
    };
    Baht {
        total: credit(whole.total, share::total),
        vat: credit(whole.vat, share::vat),
        ..whole.clone()
    }
}
