//! Which methods can pay for a stay, and the end of a payment that the guest gives up.
//!
//! **Invariant:** a request to book and the list of the methods ask the same functions.

use std::borrow::Cow;

use holdfast_api_types::error::Error;
use holdfast_api_types::payment::payee::{Payee, STRIPE_PROMPTPAY};
use holdfast_api_types::payment::{Acceptance, PaymentOption};
use holdfast_api_types::principal::Principal;
use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::catalogue::{Hotel, Offering, RatePlan};
use holdfast_engine::hold::{Status, Strictness, Terms};
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::search::places::{Entry, Sale};

use crate::app::{App, OnBehalfOf};
use crate::payments::PaymentProvider;

pub(super) fn acceptance(provider: &dyn PaymentProvider, terms: &Terms) -> Acceptance {
    match provider.takes(terms.currency) {
        true if provider.keeps_card()
            || terms.deposit_due() > Amount::ZERO
            || terms.total == Amount::ZERO =>
        {
            Acceptance::Accepted
        }
        true => Acceptance::NeedsCard,
        false => Acceptance::NotTaken,
    }
}

impl App {
    /// Whether some method lets a guest book this plan.
    pub fn can_be_paid(&self, hotel: &Hotel, plan: &RatePlan) -> bool {
        let currency = hotel.draft.currency;
        if self.payments().takes_cards(currency) {
            return true;
        }
        if plan.draft.deposit.is_nothing() {
            return self.payment_settings(hotel).is_ok_and(|it| it.pay_at_hotel);
        }
        let has_payee = || {
            self.payments().promptpay().is_some()
                && matches!(self.promptpay_payee(hotel), Ok(Some(_)))
        };
        currency == Currency::THB && (self.pays_any_deposit_in_baht() || has_payee())
    }

    /// The hotel with only the offerings that the caller has a way to pay for. Its own staff can book any.
    pub(crate) fn as_offered<'a>(
        &self,
        caller: Option<&Principal>,
        hotel: &'a Hotel,
    ) -> Cow<'a, Hotel> {
        if self.payments().takes_cards(hotel.draft.currency)
            || caller.is_some_and(|it| it.manages(hotel))
        {
            return Cow::Borrowed(hotel);
        }
        let is_payable = |it: &Offering| {
            self.reader().rate_plan(it.rate_plan).is_some_and(|plan| self.can_be_paid(hotel, &plan))
        };
        let offerings = hotel.offerings.iter().copied().filter(is_payable).collect();
        Cow::Owned(Hotel { offerings, ..hotel.clone() })
    }

    fn pays_any_deposit_in_baht(&self) -> bool {
        let all = self.payments();
        all.provider(STRIPE_PROMPTPAY).is_some()
            || all.promptpay().is_some_and(|it| it.payee.is_some())
    }

    /// The same for a search, which reads a hotel's records only if the answer depends on them.
    pub(crate) fn payable(&self) -> impl Fn(&Entry, &Offering) -> bool {
        let takes_cards = self.payments().takes_cards(Currency::THB);
        let pays_deposits = self.pays_any_deposit_in_baht();
        move |entry, offering| {
            let is_in_baht = entry.sale == Sale::Home;
            (is_in_baht && takes_cards)
                || self.reader().rate_plan(offering.rate_plan).is_some_and(|plan| {
                    (is_in_baht && pays_deposits && !plan.draft.deposit.is_nothing())
                        || self
                            .reader()
                            .hotel(entry.hotel)
                            .is_some_and(|it| self.can_be_paid(&it, &plan))
                })
        }
    }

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
                Some(provider) => acceptance(provider, terms),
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
