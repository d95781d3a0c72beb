//! Issuing and voiding receipts.
//!
//! **Invariant:** no credit note stays valid when its receipt is void.

use holdfast_api_types::error::Thing;
use holdfast_api_types::error::receipt::ReceiptError;
use holdfast_api_types::receipt::{Buyer, HEAD_OFFICE, Reason, ReceiptId, ReceiptView};
use holdfast_engine::Feature;
use holdfast_engine::Idempotency;
use holdfast_engine::booking::{Booking, Sealed};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Currency;

use crate::bookings::Visible;
use crate::idempotency::Begun;
use crate::receipts::issued::{Document, Issued, next_id, note};
use crate::receipts::limits::{
    CREDIT_NOTES_SHARE, RECEIPT_MS_KEPT, RECEIPTS_PER_BOOKING_MAX, VOID_CREDIT_NOTES_MAX,
};
use crate::receipts::share::{self, Share};
use crate::receipts::stored::{
    Baht, Head, OfBooking, Parts, Receipt, Supplement, Voided, hotel_of,
};
use crate::receipts::{Receipts, seller};
use crate::registry::{Table, Transaction};
use crate::{Done, Error};

impl Receipts<'_> {
    /// A receipt for the money that the booking's valid receipts do not state yet. Without `buyer`,
    /// it names the buyer of the receipt that it replaces, or else the guest.
    pub async fn issue(
        self,
        id: BookingId,
        buyer: Option<&Buyer>,
        key: Idempotency,
    ) -> Result<Done<ReceiptView>, Error> {
        let applied = match self.app.begin(key)? {
            Begun::Stored(applied) => applied,
            Begun::First(_claim) => {
                // The log does not check what is read of the booking: see every refund so far.
                self.app.confirmed().await?;
                let found = self.app.on_behalf_of(self.caller).visible_booking(id).await?;
                let attempt = self.app.attempt(Some(key), |transaction| {
                    transaction.by_caller(self.caller)?;
                    let Visible { booking, hotel, .. } = &found;
                    let newest = self.app.reader().booking(id);
                    self.write(transaction, hotel, newest.as_ref().unwrap_or(booking), buyer)
                });
                attempt.await?.1
            }
        };
        let done: Done<Receipt> = applied.answer()?;
        Ok(done.with(self.view(&self.visible(Some(done.made.clone()))?)?))
    }

    /// For those who manage the hotel. A document that is void already stays as it is.
    pub async fn void(
        self,
        id: ReceiptId,
        reason: Reason,
        key: Idempotency,
    ) -> Result<Done<ReceiptView>, Error> {
        let applied = self.app.on_behalf_of(self.caller).transact(Some(key), |transaction| {
            let mut receipt = self.visible(transaction.get(id)?)?;
            let hotel = self.app.reader().hotel(hotel_of(id.0));
            let hotel = hotel.filter(|hotel| self.caller.manages(hotel));
            let hotel = hotel.ok_or(Error::NotFound(Thing::Receipt))?;
            if receipt.voided.is_none() {
                let at_ms = self.app.now_ms();
                receipt.voided = Some(Voided { at_ms, reason, replaced_by: None });
                write_void(transaction, &hotel, &receipt)?;
                // It brings an archived list back into memory, where the worker finds it.
                let list: OfBooking = transaction.get(receipt.booking)?.ok_or(Error::Internal)?;
                transaction.put(receipt.booking, &list);
            }
            transaction.answer(&receipt);
            Ok::<_, Error>(())
        });
        let done: Done<Receipt> = applied.await?.answer()?;
        Ok(done.with(self.view(&self.visible(Some(done.made.clone()))?)?))
    }

    fn write(
        self,
        transaction: &mut Transaction<'_>,
        hotel: &Hotel,
        booking: &Booking,
        buyer: Option<&Buyer>,
    ) -> Result<(), Error> {
        let issued = Issued::read(transaction, booking.id)?;
        let stated: Vec<Parts> = issued.stated().iter().map(|(_, parts)| *parts).collect();
        let Share { purpose, items, parts } =
            share::next(self.app.reader(), booking, &stated).ok_or(ReceiptError::NothingNew)?;
        let replaced = issued.unreplaced(None);
        if !replaced.is_empty() && !self.caller.acting().acts_for(hotel.partner) {
            return Err(ReceiptError::ReplacedByHotel.into());
        }
        let issued_ms = self.app.now_ms();
        // Later, an earlier receipt may be gone, and its money would be stated again.
        let is_in_time = issued_ms < booking.created_ms + RECEIPT_MS_KEPT;
        let has_room = issued.correcting(None).len() < RECEIPTS_PER_BOOKING_MAX;
        let id = next_id(transaction, hotel)?.filter(|_| is_in_time && has_room);
        let id = id.ok_or(ReceiptError::Limit)?;
        let most = self.app.capacity_of(Table::Receipts);
        transaction.check_room::<Receipt>(most - most / CREDIT_NOTES_SHARE)?;

        let buyer = self.buyer(booking, buyer, &replaced)?;
        let terms = &booking.terms;
        let seller = seller::current(hotel, transaction.get(hotel.id)?);
        let is_tax_invoice = seller.is_some()
            && terms.taxed_by(hotel).1.vat
            && buyer.as_ref().is_some_and(|(buyer, _)| buyer.address.is_some());
        let needs_baht = is_tax_invoice && terms.currency != Currency::THB;
        let baht = needs_baht.then(|| self.in_baht(terms.currency, &parts)).transpose()?;
        let head = Head { hotel: hotel.draft.name.clone(), zone: hotel.draft.zone.clone(), seller };
        let record = Receipt {
            id,
            booking: booking.id,
            owner: booking.principal,
            issued_ms,
            paid_ms: self.app.reader().has(Feature::PaymentClaims).then(|| share::paid_ms(booking)),
            letterhead: self.app.sealer().digest(&encode(&(hotel.id, &head))),
            buyer: buyer.and_then(|(buyer, key)| self.app.seal_like(key, id, &encode(&buyer))),
            is_tax_invoice,
            purpose,
            nights: (terms.check_in, terms.check_out),
            currency: terms.currency,
            items,
            parts,
            replaces: Vec::new(),
            voided: None,
        };
        let supplement = Supplement { baht, ..Supplement::default() };
        let receipt = issued.append(transaction, hotel, head, Document { record, supplement });
        transaction.answer(&receipt);
        Ok(())
    }

    /// With a record whose key is to encrypt the buyer. `None` if the guest is erased.
    fn buyer<'r>(
        self,
        booking: &'r Booking,
        named: Option<&Buyer>,
        replaced: &[&'r Receipt],
    ) -> Result<Option<(Buyer, &'r Sealed)>, Error> {
        // Of several, the last tax invoice.
        let earlier = replaced.iter().copied().max_by_key(|it| it.is_tax_invoice);
        let earlier = earlier.and_then(|it| self.buyer_of(it).zip(it.buyer.as_ref()));
        let guest: &Sealed = &booking.guest;
        let (mut buyer, key) = match (named, earlier, self.app.personal_of(booking)) {
            (Some(_), _, None) => return Err(ReceiptError::BuyerErased.into()),
            (Some(named), _, Some(_)) => (named.clone(), guest),
            (None, Some(earlier), _) => earlier,
            (None, None, Some(it)) => {
                (Buyer { name: it.guest.name, address: None, tax_id: None, branch: None }, guest)
            }
            (None, None, None) => return Ok(None),
        };
        if buyer.tax_id.is_some() && buyer.branch.is_none() {
            buyer.branch = Some(HEAD_OFFICE.to_owned());
        }
        Ok(Some((buyer, key)))
    }

    /// By the current reference rates.
    fn in_baht(self, currency: Currency, parts: &Parts) -> Result<Baht, Error> {
        // A node of an earlier build would show the tax invoice without them.
        self.app.require(Feature::TaxDocuments)?;
        let rates = self.app.fx_rates()?;
        let conversion =
            rates.conversion(currency, Currency::THB).ok_or(ReceiptError::NoBahtRate)?;
        Ok(Baht {
            total: conversion.of(share::total(parts)).ok_or(ReceiptError::NoBahtRate)?,
            vat: conversion.of(share::vat(parts)).ok_or(ReceiptError::NoBahtRate)?,
            rate: conversion.rate(),
            date: rates.date,
            source: rates.source,
        })
    }
}

/// Stores a document that has become void, and voids its credit notes in the same way.
fn write_void(
    transaction: &mut Transaction<'_>,
    hotel: &Hotel,
    voided: &Receipt,
) -> Result<(), Error> {
    let issued = Issued::read(transaction, voided.booking)?;
    let notes = || issued.documents.iter().filter(|it| it.corrects().is_some());
    let is_credit_note = notes().any(|it| it.record.id == voided.id);
    // Each one may be issued again.
    if is_credit_note && notes().filter(|it| !it.is_valid()).count() >= VOID_CREDIT_NOTES_MAX {
        return Err(ReceiptError::Limit.into());
    }
    let action = if is_credit_note { "credit_note_voided" } else { "receipt_voided" };
    transaction.put(ReceiptId(voided.id), voided);
    transaction.note(note(hotel, action, Some(ReceiptId(voided.id))));
    for own in issued.correcting(Some(voided.id)).into_iter().filter(|it| it.is_valid()) {
        transaction.put(
            ReceiptId(own.record.id),
            &Receipt { voided: voided.voided, ..own.record.clone() },
        );
        transaction.note(note(hotel, "credit_note_voided", Some(ReceiptId(own.record.id))));
    }
    Ok(())
}
