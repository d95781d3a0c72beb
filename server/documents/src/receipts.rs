//! Receipts as their guests and hotels read them.
//!
//! **Invariant:** a view takes from the hotel only its id, and nothing from the booking.

use holdfast_app::principal::Principal;
use holdfast_app::registry::ids_of;
use holdfast_app::{App, instant};
use holdfast_contract::money::Money;
use holdfast_contract::page::{self, Page, Paging, cut};
use holdfast_contract::problem::Problem;
use holdfast_contract::receipt::{
    ItemView, ListParams, ReceiptId, ReceiptView, SellerView, Status, VoidView,
};
use holdfast_contract::text::Text;
use holdfast_engine::codec::decode;
use holdfast_engine::ids::{BookingId, HotelId};
use holdfast_engine::money::Currency;
use holdfast_engine::zone::Zone;

use crate::stored::{Item, Letterhead, OfBooking, Receipt, hotel_of, id_of, number_of};
use crate::{baht, share};

/// The receipts that one principal may see. Each module adds its use cases.
#[derive(Clone, Copy)]
pub struct Receipts<'a> {
    pub app: &'a App,
    pub caller: &'a Principal,
}

impl Receipts<'_> {
    /// For who made the booking, and who manages the hotel.
    pub fn read(self, id: ReceiptId) -> Result<ReceiptView, Problem> {
        self.view(&self.visible(self.app.row(id.0)?)?)
    }

    /// Oldest first.
    pub async fn of_booking(
        self,
        id: BookingId,
        paging: &Paging,
    ) -> Result<Page<ReceiptView>, Problem> {
        self.app.on_behalf_of(self.caller).visible_booking(id).await?;
        let (after, most) = paging.by_id()?;
        let ids = self.app.row::<OfBooking>(id.0)?.unwrap_or_default().ids;
        self.page(most, ids.into_iter().filter(|id| Some(*id) > after))
    }

    /// For an export: those of a booking that the caller may read, oldest first.
    pub fn readable_of(self, id: BookingId) -> Result<Vec<ReceiptView>, Problem> {
        let mut views = Vec::new();
        for id in self.app.row::<OfBooking>(id.0)?.unwrap_or_default().ids {
            if let Ok(receipt) = self.visible(self.app.row(id)?) {
                views.push(self.view(&receipt)?);
            }
        }
        Ok(views)
    }

    /// By number.
    pub fn of_hotel(self, id: HotelId, params: &ListParams) -> Result<Page<ReceiptView>, Problem> {
        let hotel = self.app.on_behalf_of(self.caller).own_hotel(id)?.ix;
        let most = page::limit(params.limit)?;
        let cursor = params.cursor.as_deref().map(page::decode_cursor).transpose()?;
        let cursor = cursor.map(u128::from_be_bytes);
        if cursor.is_some_and(|id| hotel_of(id) != hotel) {
            return Err(page::foreign_cursor());
        }
        let after = cursor.max(Some(id_of(hotel, params.after_number.unwrap_or(0), u64::MAX)));
        let ids = ids_of::<Receipt>(self.app.reader(), after);
        self.page(most, ids.take_while(|id| hotel_of(*id) == hotel))
    }

    /// Fails rather than leave out a receipt that cannot be read.
    fn page(
        self,
        most: usize,
        ids: impl Iterator<Item = u128>,
    ) -> Result<Page<ReceiptView>, Problem> {
        let kept = ids.filter_map(|id| Some((id.to_be_bytes(), self.app.row(id).transpose()?)));
        let Page { items, next_cursor } = cut(most, kept);
        let items = items.into_iter().map(|receipt| self.view(&receipt?));
        Ok(Page { items: items.collect::<Result<_, _>>()?, next_cursor })
    }

    pub(crate) fn visible(self, receipt: Option<Receipt>) -> Result<Receipt, Problem> {
        let may_see = |receipt: &Receipt| {
            let hotel = self.app.reader().hotel(hotel_of(receipt.id));
            hotel.is_some_and(|it| self.caller.acting().may_touch(receipt.owner, it.partner))
        };
        receipt.filter(may_see).ok_or_else(|| Problem::not_found("receipt"))
    }

    pub(crate) fn view(self, receipt: &Receipt) -> Result<ReceiptView, Problem> {
        let hotel = self.app.reader().hotel(hotel_of(receipt.id));
        let letterhead = self.app.row::<Letterhead>(receipt.letterhead)?;
        let Some((hotel, Letterhead { head, .. })) = hotel.zip(letterhead) else {
            tracing::error!(
                receipt = %ReceiptId(receipt.id),
                "a receipt lacks its hotel or letterhead, which is a bug. A guest or partner \
                 cannot read it. Report it"
            );
            return Err(Problem::internal());
        };
        let zone = Zone::find(&head.zone).unwrap_or_else(|| hotel.zone.clone());
        let money = |amount| Money::new(amount, receipt.currency);
        let item = |Item { rooms, amount }: &Item| ItemView {
            room_type_name: rooms.as_ref().map(|(_, name)| Text::from(name)),
            rooms_booked: rooms.as_ref().map(|(rooms, _)| *rooms),
            net: money(*amount),
        };
        let buyer = receipt.buyer.as_ref().and_then(|it| self.app.open_beside(it, receipt.id));
        let ([room, service, vat, fee], total) = (receipt.parts, share::total(&receipt.parts));
        Ok(ReceiptView {
            id: ReceiptId(receipt.id).to_string(),
            number: number_of(receipt.id),
            status: if receipt.voided.is_some() { Status::Voided } else { Status::Issued },
            tax_invoice: receipt.is_tax_invoice,
            issued_at: instant::local(receipt.issued_ms, &zone),
            hotel_id: hotel.id.to_string(),
            hotel_name: Text::from(&head.hotel),
            seller: head.seller.as_ref().map(SellerView::from),
            buyer: buyer.and_then(|plain| decode(&plain).ok()),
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
            replaces: receipt.replaces.clone(),
            voided: receipt.voided.map(|it| VoidView {
                at: instant::local(it.at_ms, &zone),
                reason: it.reason,
                replaced_by: it.replaced_by,
            }),
        })
    }
}
