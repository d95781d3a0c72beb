//! A booking's money and a hotel's payment settings as replies show them.

use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::{
    OpenPayment, PaymentSettingsView, PaymentStatus, PaymentStep, PaymentView, step_result,
};
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::Amount;
use holdfast_engine::zone::Zone;

use crate::payments::by_hand::Open;
use crate::payments::hotel::Settings;
use crate::payments::intent_text;
use crate::payments::plan::{self, Standing};

pub fn payment_view(booking: &Booking, zone: &Zone) -> PaymentView {
    let (payment, standing) = (&booking.payment, plan::standing(booking));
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
        status: standing.into(),
        captured: money(account.received),
        refunded: money(account.refunded),
        charged_back: money(account.charged_back),
        goodwill: money(account.goodwill),
        written_off: money(account.written_off),
        owed_to_guest: money(account.owed_to_guest),
        owed_by_guest: money(account.owed_by_guest),
        steps: payment.steps().iter().enumerate().map(step).collect(),
        to_refund: open(plan::to_refund(booking)),
        due: open(plan::due(booking)),
        expires_at: None,
        qr_payload: None,
        qr_svg: None,
    }
}

pub fn payment_settings_view(settings: &Settings) -> PaymentSettingsView {
    let promptpay = settings.promptpay.as_ref().map(|payee| payee.as_str().to_owned());
    PaymentSettingsView {
        promptpay,
        balance_days: settings.balance_days,
        version: settings.version,
    }
}

pub fn open_payment_view(open: &Open, hotel: &Hotel, is_awaited: bool) -> OpenPayment {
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
        to_refund: Money::new(open.to_refund(), open.currency),
        due: Money::new(open.due(), open.currency),
    }
}

impl From<Standing> for PaymentStatus {
    fn from(standing: Standing) -> Self {
        match standing {
            Standing::NotRequired => Self::NotRequired,
            Standing::Authorised => Self::Authorised,
            Standing::Pending => Self::Pending,
            Standing::Captured => Self::Captured,
            Standing::PartlyRefunded => Self::PartlyRefunded,
            Standing::Refunded => Self::Refunded,
            Standing::Due => Self::Due,
            Standing::Failed => Self::Failed,
            Standing::ToRefund => Self::ToRefund,
            Standing::Disputed => Self::Disputed,
        }
    }
}
