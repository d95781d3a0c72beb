//! The business that a hotel's receipts name as their seller.
//!
//! **Invariant:** a hotel that moves to another organisation does not take its seller along.

use holdfast_api_types::error::receipt::ReceiptError;
use holdfast_api_types::receipt::{HotelSellerView, Seller, SellerView};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;

use crate::catalogue::check_version;
use crate::receipts::Receipts;
use crate::receipts::font::Face;
use crate::receipts::issued::note;
use crate::receipts::stored::OfHotel;
use crate::{Done, Error};

impl Receipts<'_> {
    /// For those who manage the hotel.
    pub fn seller(self, id: HotelId) -> Result<HotelSellerView, Error> {
        let hotel = self.app.on_behalf_of(self.caller).own_hotel(id)?;
        Ok(view(&hotel, self.app.row(id)?))
    }

    /// For later receipts. `version` is the one that the caller has read; `None` for any.
    pub async fn set_seller(
        self,
        id: HotelId,
        version: Option<u32>,
        seller: &Seller,
    ) -> Result<Done<HotelSellerView>, Error> {
        for (pointer, text) in [("/name", &seller.name), ("/address", &seller.address)] {
            for (language, text) in [("th", &text.th), ("en", &text.en)] {
                if !Face::Regular.draws(text) {
                    let pointer = format!("{pointer}/{language}");
                    return Err(ReceiptError::Unprintable { pointer }.into());
                }
            }
        }
        let set = self.app.transact(|transaction| {
            transaction.by_caller(self.caller)?;
            let hotel = self.app.on_behalf_of(self.caller).own_hotel(id)?;
            let before = view(&hotel, transaction.get(id)?).version;
            check_version(version, before)?;
            let after =
                OfHotel { version: before + 1, partner: hotel.partner, seller: seller.clone() };
            transaction.put(id, &after);
            transaction.note(note(&hotel, "seller_changed", None));
            Ok(view(&hotel, Some(after)))
        });
        set.await
    }
}

pub(crate) fn current(hotel: &Hotel, stored: Option<OfHotel>) -> Option<Seller> {
    stored.filter(|it| it.partner == hotel.partner).map(|it| it.seller)
}

fn view(hotel: &Hotel, stored: Option<OfHotel>) -> HotelSellerView {
    HotelSellerView {
        hotel_id: hotel.id.to_string(),
        version: stored.as_ref().map_or(1, |it| it.version),
        seller: current(hotel, stored).as_ref().map(SellerView::from),
    }
}
