//! Which methods can pay for a stay, and the end of a payment that the guest gives up.
//!
//! **Invariant:** a request to book and the page that offers the methods ask the same functions.

use holdfast_api_types::error::Error;
use holdfast_api_types::payment::payee::Payee;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::money::{Amount, Currency};

use crate::app::{App, OnBehalfOf};

/// Whether PromptPay can pay for a stay.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Acceptance {
    Accepted,
    /// Without a deposit, only a card guarantees the stay.
    NeedsCard,
    /// Nobody takes the hotel's transfers, or its prices are not in baht.
    NoPayee,
}

impl App {
    pub fn promptpay_acceptance(&self, hotel: &Hotel, terms: &Terms) -> Result<Acceptance, Error> {
        if terms.total == Amount::ZERO {
            return Ok(Acceptance::Accepted);
        }
        if terms.deposit_due() == Amount::ZERO {
            return Ok(Acceptance::NeedsCard);
        }
        let has_payee = self.promptpay_payee(hotel)?.is_some() && terms.currency == Currency::THB;
        Ok(if has_payee { Acceptance::Accepted } else { Acceptance::NoPayee })
    }

    /// Who gets a hotel's transfers: its own payee, or else the marketplace's.
    pub fn promptpay_payee(&self, hotel: &Hotel) -> Result<Option<Payee>, Error> {
        let own = self.payment_settings(hotel)?.promptpay;
        Ok(own.or_else(|| self.payments().promptpay()?.payee.clone()))
    }

    /// Whether a guest can enter a card on the own page of this method's provider.
    pub fn has_card_page(&self, method: &str, currency: Currency) -> bool {
        let provider = self.payments().provider(method);
        self.has_checkouts() && provider.is_some_and(|it| it.has_page() && it.takes(currency))
    }
}

impl OnBehalfOf<'_> {
    /// Stops waiting for the card or the transfer that would make this booking. Returns its hold.
    pub async fn abandon_payment(self, id: BookingId) -> Result<HoldId, Error> {
        if let Some(checkout) = self.app.checkout(id)? {
            Box::pin(self.abandon_checkout(&checkout)).await?;
            return Ok(checkout.hold);
        }
        let (transfer, _) = self.visible_transfer(id)?;
        self.abandon_transfer(&transfer).await?;
        Ok(transfer.booking.terms.id)
    }
}
