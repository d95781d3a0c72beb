//! Issuing and voiding receipts.
//!
//! **Invariant:** a receipt is written in one transaction with the hotel's last number and the
//! booking's list, so no number is skipped or used twice, and no money is stated twice.

use holdfast_app::bookings::Visible;
use holdfast_app::idempotency::Begun;
use holdfast_app::registry::{Row, Transaction};
use holdfast_app::{Done, random};
use holdfast_contract::problem::Problem;
use holdfast_contract::receipt::{Buyer, Reason, ReceiptId, ReceiptView};
use holdfast_engine::Idempotency;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;
use holdfast_engine::ids::BookingId;
use holdfast_engine::registry::{Note, Topic};

use crate::limits::{
    LETTERHEAD_MS_LONGER, RECEIPT_MS_KEPT, RECEIPTS_MAX, RECEIPTS_PER_BOOKING_MAX,
};
use crate::share::{self, Share};
use crate::stored::{
    Head, LastNumber, Letterhead, OfBooking, Receipt, Voided, hotel_of, id_of, number_of,
};
use crate::{Receipts, font, seller};

impl Receipts<'_> {
    /// A receipt for the money that the booking's valid receipts do not state yet. Without `buyer`,
    /// it names the guest.
    pub async fn issue(
        self,
        id: BookingId,
        buyer: Option<&Buyer>,
        key: Idempotency,
    ) -> Result<Done<ReceiptView>, Problem> {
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
        let done = applied.answer()?;
        Ok(done.with(self.view(&done.made)?))
    }

    /// For those who manage the hotel. A receipt that is void already stays as it is.
    pub async fn void(
        self,
        id: ReceiptId,
        reason: Reason,
        key: Idempotency,
    ) -> Result<Done<ReceiptView>, Problem> {
        let applied = self.app.on_behalf_of(self.caller).transact(Some(key), |transaction| {
            let mut receipt = self.visible(transaction.get(id.0)?)?;
            let hotel = self.app.reader().hotel(hotel_of(id.0));
            let hotel = hotel.filter(|hotel| self.caller.acting().acts_for(hotel.partner));
            let hotel = hotel.ok_or_else(|| Problem::not_found("receipt"))?;
            if receipt.voided.is_none() {
                let at_ms = self.app.now_ms();
                receipt.voided = Some(Voided { at_ms, reason, replaced_by: None });
                transaction.put(id.0, &receipt);
                transaction.note(note(&hotel, "receipt_voided", Some(id)));
            }
            transaction.answer(&receipt);
            Ok::<_, Problem>(())
        });
        let done = applied.await?.answer()?;
        Ok(done.with(self.view(&done.made)?))
    }

    fn write(
        self,
        transaction: &mut Transaction<'_>,
        hotel: &Hotel,
        booking: &Booking,
        buyer: Option<&Buyer>,
    ) -> Result<(), Problem> {
        let mut list = transaction.get::<OfBooking>(booking.id.0)?.unwrap_or_default();
        let (mut stated, mut replaced) = (Vec::new(), Vec::new());
        for id in &list.ids {
            let Some(earlier) = transaction.get::<Receipt>(*id)? else { continue };
            match earlier.voided {
                None => stated.push(earlier.parts),
                Some(Voided { replaced_by: None, .. }) => replaced.push(earlier),
                Some(_) => {}
            }
        }
        let (Share { purpose, items, parts }, issued_ms) = (
            share::next(self.app.reader(), booking, &stated).ok_or_else(Problem::nothing_new)?,
            self.app.now_ms(),
        );
        if !replaced.is_empty() && !self.caller.acting().acts_for(hotel.partner) {
            return Err(Problem::replaced_by_hotel());
        }
        let LastNumber(last) = transaction.get(hotel.id.0)?.unwrap_or_default();
        // Later, an earlier receipt may be gone, and its money would be stated again.
        let is_in_time = issued_ms < booking.created_ms + RECEIPT_MS_KEPT;
        let has_room = list.ids.len() < RECEIPTS_PER_BOOKING_MAX;
        let number = last.checked_add(1).filter(|_| is_in_time && has_room);
        let number = number.ok_or_else(Problem::no_more_receipts)?;
        transaction.check_room::<Receipt>(RECEIPTS_MAX)?;

        let id =
            id_of(hotel.ix, number, (random::bits() as u64) << 16 | u64::from(hotel.id.group()));
        let buyer = self.buyer(booking, buyer)?;
        let (terms, seller) =
            (&booking.terms, seller::current(hotel, transaction.get(hotel.id.0)?));
        let is_tax_invoice = seller.is_some()
            && terms.taxed_by(hotel).1.vat
            && buyer.as_ref().is_some_and(|it| it.address.is_some());
        let head = Head { hotel: hotel.draft.name.clone(), zone: hotel.draft.zone.clone(), seller };
        let receipt = Receipt {
            id,
            booking: booking.id,
            owner: booking.principal,
            issued_ms,
            letterhead: self.app.sealer().digest(&encode(&(hotel.id, &head))),
            buyer: buyer.and_then(|it| self.app.seal_beside(booking, id, &encode(&it))),
            is_tax_invoice,
            purpose,
            nights: (terms.check_in, terms.check_out),
            currency: terms.currency,
            items,
            parts,
            replaces: replaced.iter().map(|it| number_of(it.id)).collect(),
            voided: None,
        };
        for mut earlier in replaced {
            earlier.voided = earlier.voided.map(|it| Voided { replaced_by: Some(number), ..it });
            transaction.put(earlier.id, &earlier);
        }
        list.ids.push(id);
        list.until_ms = receipt.expires_ms();
        let until_ms = issued_ms + RECEIPT_MS_KEPT + LETTERHEAD_MS_LONGER;
        transaction.put(receipt.letterhead, &Letterhead { head, until_ms });
        transaction.put(hotel.id.0, &LastNumber(number));
        transaction.put(booking.id.0, &list);
        transaction.put(id, &receipt);
        transaction.note(note(hotel, "receipt_issued", Some(ReceiptId(id))));
        transaction.answer(&receipt);
        Ok(())
    }

    /// `None` if the guest is erased.
    fn buyer(self, booking: &Booking, named: Option<&Buyer>) -> Result<Option<Buyer>, Problem> {
        let buyer = match (self.app.personal_of(booking), named) {
            (None, None) => return Ok(None),
            (None, Some(_)) => return Err(Problem::buyer_erased()),
            (Some(_), Some(named)) => named.clone(),
            (Some(it), None) => {
                Buyer { name: it.guest.name, address: None, tax_id: None, branch: None }
            }
        };
        font::check("/buyer/name", &buyer.name)?;
        font::check("/buyer/address", buyer.address.as_deref().unwrap_or_default())?;
        Ok(Some(buyer))
    }
}

/// For the audit trail.
pub(crate) fn note(hotel: &Hotel, action: &str, receipt: Option<ReceiptId>) -> Note {
    let note = Note::new(Topic::Partner, &hotel.partner, action).of(hotel.partner);
    Note { hotel: Some(hotel.id), after: receipt.map(|id| id.to_string()), ..note }
}
