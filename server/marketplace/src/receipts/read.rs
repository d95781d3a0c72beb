//! Receipts as their guests and hotels read them.
//!
//! **Invariant:** a view takes from the hotel only its id, and nothing from the booking.

use holdfast_api_types::error::Thing;
use holdfast_api_types::fx::FxUsed;
use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_api_types::page::{self, Page, Paging, cut};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::receipt::{
    BahtView, Buyer, CorrectedView, ItemView, Kind, ListParams, ReceiptId, ReceiptView, SellerView,
    Status, VoidView,
};
use holdfast_api_types::text::Text;
use holdfast_engine::codec::decode;
use holdfast_engine::ids::{BookingId, HotelId, HotelIx};
use holdfast_engine::money::{Amount, Currency, ratio};
use holdfast_engine::zone::Zone;

use crate::receipts::skipped::Skipped;
use crate::receipts::stored::{
    Item, LastNumber, Letterhead, OfBooking, Parts, Receipt, Supplement, hotel_of, id_of, number_of,
};
use crate::receipts::{baht, share};
use crate::{App, Error};

/// The receipts that one principal may see. Each module adds its use cases.
#[derive(Clone, Copy)]
pub struct Receipts<'a> {
    pub app: &'a App,
    pub caller: &'a Principal,
}

impl Receipts<'_> {
    /// For who made the booking, and who manages the hotel.
    pub fn read(self, id: ReceiptId) -> Result<ReceiptView, Error> {
        self.view(&self.visible(self.app.row(id)?)?)
    }

    /// Oldest first.
    pub async fn of_booking(
        self,
        id: BookingId,
        paging: &Paging,
    ) -> Result<Page<ReceiptView>, Error> {
        self.app.on_behalf_of(self.caller).visible_booking(id).await?;
        let (after, most) = paging.by_id()?;
        let ids = self.app.row::<OfBooking>(id)?.unwrap_or_default().ids;
        self.page(most, ids.into_iter().filter(|id| Some(*id) > after))
    }

    /// For an export: those of a booking that the caller may read, oldest first.
    pub fn readable_of(self, id: BookingId) -> Result<Vec<ReceiptView>, Error> {
        let mut views = Vec::new();
        for id in self.app.row::<OfBooking>(id)?.unwrap_or_default().ids {
            if let Ok(receipt) = self.visible(self.app.row(ReceiptId(id))?) {
                views.push(self.view(&receipt)?);
            }
        }
        Ok(views)
    }

    /// By number.
    pub fn of_hotel(self, id: HotelId, params: &ListParams) -> Result<Page<ReceiptView>, Error> {
        let hotel = self.app.on_behalf_of(self.caller).own_hotel(id)?.ix;
        let most = page::limit(params.limit)?;
        let cursor = params.cursor.as_deref().map(page::decode_cursor).transpose()?;
        let cursor = cursor.map(u128::from_be_bytes);
        if cursor.is_some_and(|id| hotel_of(id) != hotel) {
            return Err(page::foreign_cursor().into());
        }
        let after = cursor.max(Some(id_of(hotel, params.after_number.unwrap_or(0), u64::MAX)));
        let LastNumber(last) = self.app.row(id)?.unwrap_or_default();
        let skipped: Skipped = self.app.row(id)?.unwrap_or_default();
        let next = skipped.count_up_to(after.map_or(0, number_of)).saturating_add(1);
        let first = self.first_kept(hotel, &skipped, next, skipped.count_up_to(last))?;
        // More than the page needs, in case some expire meanwhile.
        let ids = self.numbered(
            hotel,
            skipped.number_of(first),
            skipped.number_of(first.saturating_add(2 * most as u32)),
        )?;
        self.page(most, ids.into_iter().filter(|id| Some(*id) > after))
    }

    fn numbered(self, hotel: HotelIx, first: u32, last: u32) -> Result<Vec<u128>, Error> {
        self.app.ids_within::<Receipt>(&(id_of(hotel, first, 0)..=id_of(hotel, last, u64::MAX)))
    }

    /// Documents expire in their order, so a bisection finds the first that is kept. It counts documents.
    fn first_kept(
        self,
        hotel: HotelIx,
        skipped: &Skipped,
        mut first: u32,
        mut last: u32,
    ) -> Result<u32, Error> {
        let mut nth = first;
        while first < last {
            let number = skipped.number_of(nth);
            match self.numbered(hotel, number, number)?.first() {
                Some(id) if self.app.row::<Receipt>(ReceiptId(*id))?.is_some() => last = nth,
                _ => first = nth + 1,
            }
            nth = first.midpoint(last);
        }
        Ok(first)
    }

    /// Fails rather than leave out a receipt that cannot be read.
    fn page(
        self,
        most: usize,
        ids: impl Iterator<Item = u128>,
    ) -> Result<Page<ReceiptView>, Error> {
        let kept =
            ids.filter_map(|id| Some((id.to_be_bytes(), self.app.row(ReceiptId(id)).transpose()?)));
        let Page { items, next_cursor } = cut(most, kept);
        let items = items.into_iter().map(|receipt| self.view(&receipt?));
        Ok(Page { items: items.collect::<Result<_, _>>()?, next_cursor })
    }

    pub(crate) fn visible(self, receipt: Option<Receipt>) -> Result<Receipt, Error> {
        let may_see = |receipt: &Receipt| {
            let hotel = self.app.reader().hotel(hotel_of(receipt.id));
            hotel.is_some_and(|it| {
                self.caller.may_touch(receipt.owner, &it)
                    && self.caller.may_see(receipt.booking, receipt.owner, &it)
            })
        };
        receipt
            .filter(|it| may_see(it) || self.is_own_as_visitor(it))
            .ok_or(Error::NotFound(Thing::Receipt))
    }

    /// May read the archive, as the receipt itself may.
    fn is_own_as_visitor(self, receipt: &Receipt) -> bool {
        let by = self.app.on_behalf_of(self.caller);
        let archived = || self.app.node().archived_blocking(receipt.booking).ok()?;
        by.own_ownership().is_some()
            && (self.app.reader().booking(receipt.booking).or_else(archived))
                .is_some_and(|booking| by.owns_as_visitor(&booking))
    }

    /// `None` once the guest is erased.
    pub(crate) fn buyer_of(self, receipt: &Receipt) -> Option<Buyer> {
        decode(&self.app.open_beside(receipt.booking, receipt.buyer.as_ref()?, receipt.id)?).ok()
    }

    pub(crate) fn view(self, receipt: &Receipt) -> Result<ReceiptView, Error> {
        let hotel = self.app.reader().hotel(hotel_of(receipt.id));
        let letterhead = self.app.row::<Letterhead>(receipt.letterhead)?;
        let Some((hotel, Letterhead { head, .. })) = hotel.zip(letterhead) else {
            tracing::error!(
                receipt = %ReceiptId(receipt.id),
                "a receipt lacks its hotel or letterhead, which is a bug. A guest or partner \
                 cannot read it. Report it"
            );
            return Err(Error::Internal);
        };
        let zone = Zone::find(&head.zone).unwrap_or_else(|| hotel.zone.clone());
        let Supplement { credit, baht: in_baht, .. } =
            self.app.row::<Supplement>(ReceiptId(receipt.id))?.unwrap_or_default();
        let signed =
            |amount: Amount| if credit.is_some() { amount.saturating_neg() } else { amount };
        let money = |amount: Amount| Money::new(signed(amount), receipt.currency);
        let without_vat = |parts: &Parts| {
            Money::new(share::total(parts).saturating_sub(share::vat(parts)), receipt.currency)
        };
        let (check_in, check_out) = receipt.nights;
        let all_nights = check_out.0.saturating_sub(check_in.0);
        let item = |Item { nights, rooms, amount }: &Item| {
            let nights = nights.unwrap_or(all_nights);
            let count = rooms.as_ref().map(|(count, _)| *count);
            let units = count.filter(|_| credit.is_none());
            let units = units.map(|count| i64::from(count) * i64::from(nights));
            ItemView {
                room_type_name: rooms.as_ref().map(|(_, name)| Text::from(name)),
                rooms_booked: count,
                nights: count.and(Some(nights)),
                unit_price: units.and_then(|units| ratio(*amount, 1, units)).map(money),
                net: money(*amount),
            }
        };
        let [room, service, vat, fee] = receipt.parts;
        let total = share::total(&receipt.parts);
        Ok(ReceiptView {
            id: ReceiptId(receipt.id).to_string(),
            number: number_of(receipt.id),
            kind: if credit.is_some() { Kind::CreditNote } else { Kind::Receipt },
            status: if receipt.voided.is_some() { Status::Voided } else { Status::Issued },
            tax_invoice: receipt.is_tax_invoice,
            issued_at: instant::local(receipt.issued_ms, &zone),
            paid_at: receipt.paid_ms.map(|at| instant::local(at, &zone)),
            hotel_id: hotel.id.to_string(),
            hotel_name: Text::from(&head.hotel),
            seller: head.seller.as_ref().map(SellerView::from),
            buyer: self.buyer_of(receipt),
            booking_id: receipt.booking.to_string(),
            booking_reference: receipt.booking.reference(),
            check_in: receipt.nights.0.to_string(),
            check_out: receipt.nights.1.to_string(),
            purpose: receipt.purpose,
            lines: receipt.items.iter().map(item).collect(),
            net: money(room),
            service_charge: money(service),
            provincial_fee: money(fee),
            vat: money(vat),
            total: money(total),
            total_in_words: (receipt.currency == Currency::THB)
                .then(|| baht::words(total.0.unsigned_abs())),
            in_baht: in_baht.map(|it| BahtView {
                fx: FxUsed { rate: it.rate, date: it.date.to_string(), source: it.source },
                vat: Money::new(signed(it.vat), Currency::THB),
                total: Money::new(signed(it.total), Currency::THB),
            }),
            corrects: credit.map(|it| CorrectedView {
                id: ReceiptId(it.receipt).to_string(),
                number: number_of(it.receipt),
                issued_at: instant::local(it.receipt_issued_ms, &zone),
                reason: it.reason,
                value_before: without_vat(&it.before),
                value_after: without_vat(&share::less(&it.before, &receipt.parts)),
            }),
            replaces: receipt.replaces.clone(),
            voided: receipt.voided.map(|it| VoidView {
                at: instant::local(it.at_ms, &zone),
                reason: it.reason,
                replaced_by: it.replaced_by,
            }),
        })
    }
}

/// The address and the key of each buyer on a booking's receipts.
pub(crate) fn keys_of_buyers(app: &App, id: BookingId) -> Result<Vec<(u128, u128)>, Error> {
    let mut keys = Vec::new();
    for id in app.row::<OfBooking>(id)?.unwrap_or_default().ids {
        keys.extend(
            app.row::<Receipt>(ReceiptId(id))?.and_then(|it| it.buyer).map(|it| (it.guest, it.key)),
        );
    }
    Ok(keys)
}
