//! Which methods can pay for a stay, and the end of a payment that the guest gives up.
//!
//! **Invariant:** a request to book and the list of the methods ask the same functions.

use holdfast_api_types::error::Error;
use holdfast_api_types::payment::payee::Payee;
use holdfast_api_types::payment::{Acceptance, PaymentOption};
use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::{Status, Strictness, Terms};
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::money::{Amount, Currency};

use crate::app::{App, OnBehalfOf};

impl App {
    pub fn promptpay_acceptance(&self, hotel: &Hotel, terms: &Terms) -> Result<Acceptance, Error> {
        if terms.total == Amount::ZERO {
            return Ok(Acceptance::Accepted);
        }
        if terms.deposit_due() == Amount::ZERO {
            return Ok(Acceptance::NeedsCard);
        }
        let has_payee = self.promptpay_payee(hotel)?.is_some() && terms.currency == Currency::THB;
        Ok(if has_payee { Acceptance::Accepted } else { Acceptance::NotTaken })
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
    /// Each of the deployment's methods, and whether it can pay for a stay. Paying at the hotel is
    /// listed only where the hotel offers it to this guest.
    pub fn payment_options(
        self,
        hotel: &Hotel,
        terms: &Terms,
    ) -> Result<Vec<PaymentOption>, Error> {
        let app = self.app;
        let mut options = Vec::new();
        for method in app.payments().methods() {
            let acceptance = match app.payments().provider(method) {
                None => app.promptpay_acceptance(hotel, terms)?,
                Some(provider) if provider.takes(terms.currency) => Acceptance::Accepted,
                Some(_) => Acceptance::NotTaken,
            };
            let has_card_page = app.has_card_page(method, terms.currency);
            options.push(PaymentOption { method, acceptance, has_card_page });
        }
        let acceptance = self.at_hotel_acceptance(hotel, terms)?;
        if acceptance != Acceptance::NotTaken {
            options.push(PaymentOption { method: AT_HOTEL, acceptance, has_card_page: false });
        }
        Ok(options)
    }

    /// For a guest. A hold from before the hotel allowed it would not count against the quota.
    pub(super) fn at_hotel_acceptance(
        self,
        hotel: &Hotel,
        terms: &Terms,
    ) -> Result<Acceptance, Error> {
        let is_offered = self.acting().is_guest()
            && terms.deposit_due() == Amount::ZERO
            && terms.strictness() != Strictness::None
            && self.app.payment_settings(hotel)?.pay_at_hotel;
        Ok(match is_offered {
            true if self.has_verified_address()? => Acceptance::Accepted,
            true => Acceptance::NeedsCard,
            false => Acceptance::NotTaken,
        })
    }

    /// Stops waiting for the card or the transfer of a hold, if it waits for its guest.
    pub async fn abandon_payment_of_hold(self, id: HoldId) -> Result<(), Error> {
        // Another node may have just begun the payment.
        self.app.catch_up().await?;
        let (hold, _) = self.visible_hold(Some(id))?;
        let Status::Confirming(payment) = hold.status_at(self.app.now_ms()) else { return Ok(()) };
        match Box::pin(self.abandon_payment(BookingId(payment.intent))).await {
            // A payment that waits for its provider, and not for the guest, goes on.
            Ok(_) | Err(Error::NotFound(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }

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
