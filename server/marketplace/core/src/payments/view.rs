//! A booking's money, open payments and a hotel's payment settings as replies show them.

use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_api_types::page::{Page, Paging, cut};
use holdfast_api_types::payment::{
    OpenPayment, PaymentSettingsView, PaymentStatus, PaymentStep, PaymentView, step_result,
};
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::Amount;
use holdfast_engine::zone::Zone;

use crate::payments::by_hand::Open;
use crate::payments::hotel_settings::Settings;
use crate::payments::{intent_text, plan, refunds};
use crate::{App, Error, OnBehalfOf};

pub fn payment_view(booking: &Booking, zone: &Zone) -> PaymentView {
    let payment = &booking.payment;
    let money = |amount| Money::new(amount, booking.terms.currency);
    let account = booking.account();
    let open = |amount: Amount| (amount > Amount::ZERO).then(|| money(amount));
    let step = |(number, step): (usize, &Step)| PaymentStep {
        number,
        kind: step.kind.name(),
        result: step_result(step.kind, step.state),
        amount: money(step.amount),
        by_hand: step.by_hand,
        at: (step.state != State::Pending).then(|| instant::local(step.at_ms, zone)),
        reference: Some(step.reference.clone())
            .filter(|it| !it.is_empty() && !step.kind.is_correction()),
        reason: step.reason().map(str::to_owned),
        reverses: step.of.filter(|_| step.kind == Kind::Reversal),
    };
    PaymentView {
        intent: intent_text(payment.intent),
        method: payment.method.clone(),
        reference: payment.provider_reference.clone(),
        amount: money(payment.authorised()),
        status: plan::status(booking),
        captured: money(account.received),
        refunded: money(account.refunded),
        charged_back: money(account.charged_back),
        goodwill: money(account.goodwill),
        written_off: money(account.written_off),
        owed_to_guest: money(account.owed_to_guest),
        owed_by_guest: money(account.owed_by_guest),
        steps: payment.steps().iter().enumerate().map(step).collect(),
        to_refund: open(refunds::to_refund(booking)),
        due: open(plan::due(booking)),
        expires_at: None,
        qr_payload: None,
        qr_svg: None,
        claim: None,
    }
}

pub fn payment_settings_view(settings: &Settings) -> PaymentSettingsView {
    let promptpay = settings.promptpay.as_ref().map(|payee| payee.as_str().to_owned());
    PaymentSettingsView {
        promptpay,
        balance_days: settings.balance_days,
        pay_at_hotel: settings.pay_at_hotel,
        version: settings.version,
    }
}

fn open_payment_view(app: &App, open: &Open, hotel: &Hotel) -> OpenPayment {
    let transfer = open.awaited.and_then(|_| app.transfer(open.booking).ok()?);
    let is_awaited = transfer.as_ref().is_some_and(|transfer| app.awaits(transfer));
    let claim = transfer.and_then(|transfer| transfer.open_claim());
    OpenPayment {
        booking_id: open.booking.to_string(),
        reference: open.booking.reference(),
        hotel_id: hotel.id.to_string(),
        status: match open.awaited {
            _ if open.to_refund() > Amount::ZERO => PaymentStatus::ToRefund,
            _ if open.due() > Amount::ZERO => PaymentStatus::Due,
            Some(_) if is_awaited => PaymentStatus::AwaitingPayment,
            _ => PaymentStatus::Expired,
        },
        awaited: open.awaited.map(|(amount, _)| Money::new(amount, open.currency)),
        expires_at: open.awaited.map(|(_, until)| instant::local(until, &hotel.zone)),
        claimed_at: claim.map(|claim| instant::local(claim.at_ms, &hotel.zone)),
        to_refund: Money::new(open.to_refund(), open.currency),
        due: Money::new(open.due(), open.currency),
    }
}

impl App {
    /// What has to be refunded by hand, hotel by hotel. For admins. It reads all open payments.
    pub fn refunds_by_hand(&self, paging: &Paging) -> Result<Page<OpenPayment>, Error> {
        self.open_of_all_hotels(paging, |open| open.to_refund() > Amount::ZERO)
    }

    /// The claims that no hotel has answered, in the same way.
    pub fn open_claims(&self, paging: &Paging) -> Result<Page<OpenPayment>, Error> {
        self.open_of_all_hotels(paging, |open| open.is_claimed)
    }

    fn open_of_all_hotels(
        &self,
        paging: &Paging,
        is_wanted: fn(&Open) -> bool,
    ) -> Result<Page<OpenPayment>, Error> {
        let (after, most) = paging.by_id()?;
        Ok(self
            .open_payments_page(most, self.rows::<Open>(after).filter(|(_, open)| is_wanted(open))))
    }

    fn open_payments_page(
        &self,
        most: usize,
        rows: impl Iterator<Item = (u128, Open)>,
    ) -> Page<OpenPayment> {
        let views = rows.filter_map(|(id, open)| {
            let hotel = self.reader().hotel(open.hotel)?;
            Some((id.to_be_bytes(), open_payment_view(self, &open, &hotel)))
        });
        cut(most, views)
    }
}

impl OnBehalfOf<'_> {
    /// The bookings of a hotel whose money needs a person. For those who manage the hotel. Run it as
    /// bulk work.
    pub fn open_payments(
        self,
        hotel: HotelId,
        paging: &Paging,
    ) -> Result<Page<OpenPayment>, Error> {
        let hotel = self.own_hotel(hotel)?;
        let (after, most) = paging.by_id()?;
        Ok(self.app.open_payments_page(most, self.app.open_payments(&hotel, after)))
    }
}
