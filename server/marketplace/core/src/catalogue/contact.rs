//! A hotel's address, phone, e-mail and house rules. No search reads them, so they are a record of
//! the registry. **Invariant:** they change in one transaction with the hotel's version.

use holdfast_api_types::contact::Contact;
use holdfast_api_types::error::Error;
use holdfast_api_types::hotel::HotelBody;
use holdfast_engine::Feature;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;

use crate::app::App;
use crate::registry::{Row, Table, Transaction};

impl Row for Contact {
    type Id = HotelId;
    const TABLE: Table = Table::Contacts;
}

impl App {
    pub fn contact_of(&self, hotel: &Hotel) -> Contact {
        self.row(hotel.id).ok().flatten().unwrap_or_default()
    }

    /// All that a partner has set.
    pub fn hotel_body(&self, hotel: &Hotel) -> HotelBody {
        self.contact_of(hotel).put_into(HotelBody::of(&hotel.draft))
    }

    pub(super) fn put_contact(
        &self,
        transaction: &mut Transaction<'_>,
        hotel: HotelId,
        body: &HotelBody,
    ) -> Result<(), Error> {
        let before: Contact = transaction.get(hotel)?.unwrap_or_default();
        let contact = body.contact(before.clone())?;
        if contact != before {
            self.require(Feature::CatalogueRecords)?;
            transaction.put(hotel, &contact);
        }
        Ok(())
    }
}
