//! A booking's payment, what hotels report about money, and their payment settings
//! (docs/guides/payments.md).

pub mod claim;
pub mod marketplace;
pub mod payee;

use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::money::Amount;
use qrcode::render::svg;
use qrcode::{EcLevel, QrCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use self::claim::ClaimView;
use self::payee::Payee;
use crate::cause::draft::StatedAmount;
use crate::cause::{Sum, check_reason};
use crate::check::Check;
use crate::limits::{AMOUNT_MAX, BALANCE_DAYS_MAX, RETURN_URL_BYTES_MAX, WORD_BYTES_MAX};
use crate::message;
use crate::money::{Money, MoneyBody};
use crate::problem::Problem;

/// The payment.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PaymentBody {
    /// A deployment may have only some of them. `at_hotel` takes no token and no deposit. It is for
    /// hotels and admins, and for guests where a hold's payment methods accept it.
    #[schema(value_type = PaymentMethod, example = "mock")]
    pub method: String,
    /// For `stripe`, the id of a PaymentMethod. For `mock`: `tok_ok`, `tok_declined`, `tok_timeout`,
    /// `tok_slow`, `tok_lost`, `tok_partial` or `tok_dispute`. Not needed for `promptpay`, or for
    /// `stripe` with `return_url`: the guest then enters the card on Stripe's page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "tok_ok")]
    pub token: Option<String>,
    /// For `stripe`: the `http` or `https` URL to which the guest comes back from Stripe's page or
    /// from 3-D Secure. With it, the reply can be `payment.requires_action`. Without it, a card
    /// that needs 3-D Secure is declined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "https://app.example/paid", min_length = 1, max_length = 2_048)]
    pub return_url: Option<String>,
    /// The guest has agreed that the card is saved, and charged without them for the balance,
    /// changes and fees of this booking. Must be `true` with `return_url`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub later_charges_agreed: bool,
}

/// Payment methods.
#[derive(ToSchema)]
#[schema(rename_all = "snake_case")]
#[expect(dead_code, reason = "the words of `PaymentBody::method`")]
enum PaymentMethod {
    /// For testing; moves no money.
    Mock,
    Stripe,
    Promptpay,
    AtHotel,
    /// PromptPay on Stripe's page, which needs `return_url`.
    StripePromptpay,
}

/// The payment methods of this deployment, for one hold.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaymentOptions {
    /// Also those that cannot pay for this hold.
    pub methods: Vec<PaymentOption>,
}

/// A payment method, and whether it can pay for a hold.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
pub struct PaymentOption {
    #[schema(value_type = PaymentMethod)]
    pub method: &'static str,
    /// `accepted`, or the reason why it is not.
    pub acceptance: Acceptance,
    /// Whether the guest can enter a card on the provider's own page, so that no token is needed.
    pub has_card_page: bool,
}

/// Whether a method can pay for a stay. `needs_card`: nothing is due at booking, so only a card
/// guarantees the stay, or for `at_hotel` an account with a verified address. `not_taken`: not by this hotel, or not in its currency.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = PaymentAcceptance)]
#[serde(rename_all = "snake_case")]
pub enum Acceptance {
    Accepted,
    NeedsCard,
    NotTaken,
}

impl PaymentBody {
    pub(crate) fn check(&self, check: &mut Check) {
        let words =
            [("/payment/method", Some(&self.method)), ("/payment/token", self.token.as_ref())];
        for (pointer, word) in words {
            if word.is_some_and(|word| word.is_empty() || word.len() > WORD_BYTES_MAX) {
                let detail = message!("must have 1 to {most} bytes", most = WORD_BYTES_MAX);
                check.fault(pointer, "field.range", detail);
            }
        }
        let is_card =
            ![payee::PROMPTPAY, payee::STRIPE_PROMPTPAY, AT_HOTEL].contains(&&*self.method);
        if self.method == payee::STRIPE_PROMPTPAY && self.return_url.is_none() {
            check.fault("/payment/return_url", "field.required", "required with this method");
        }
        if is_card && self.token.is_none() && self.return_url.is_none() {
            check.fault("/payment/token", "field.required", "required with this method");
        }
        let Some(return_url) = &self.return_url else { return };
        if !is_web_address(return_url) {
            let detail = message!(
                "must be an http or https URL of at most {most} bytes",
                most = RETURN_URL_BYTES_MAX
            );
            check.fault("/payment/return_url", "field.range", detail);
        }
        if is_card && !self.later_charges_agreed {
            let pointer = "/payment/later_charges_agreed";
            check.fault(pointer, "field.required", "required with this method");
        }
    }
}

fn is_web_address(text: &str) -> bool {
    let is_absolute = |uri: http::Uri| {
        matches!(uri.scheme_str(), Some("http" | "https"))
            && uri.host().is_some_and(|host| !host.is_empty())
    };
    text.len() <= RETURN_URL_BYTES_MAX
        && text.bytes().all(|byte| byte.is_ascii_graphic())
        && text.parse::<http::Uri>().is_ok_and(is_absolute)
}

/// The state of a booking's money. `pending`: the provider is being asked. `due` and `failed`: the
/// guest pays the hotel directly. `to_refund`: the hotel refunds by hand.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PaymentStatus {
    NotRequired,
    AwaitingPayment,
    Expired,
    Authorised,
    Pending,
    Captured,
    PartlyRefunded,
    Refunded,
    Due,
    Failed,
    ToRefund,
    Disputed,
}

/// A booking's money. It changes without a new `version` of the booking.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaymentView {
    /// The payment's id at the provider.
    pub intent: String,
    pub method: String,
    /// The provider's own reference.
    pub reference: String,
    /// What was due at booking.
    pub amount: Money,
    pub status: PaymentStatus,
    /// All that the guest has paid so far.
    pub captured: Money,
    /// All that the guest has got back so far.
    pub refunded: Money,
    /// What the guest's bank has taken back, or holds while a dispute is open.
    pub charged_back: Money,
    /// What the hotel has given up of the price or the fee.
    pub goodwill: Money,
    /// What the guest will not pay: charged back, or given up as lost.
    pub written_off: Money,
    /// What the guest still gets back, from the provider or by hand.
    pub owed_to_guest: Money,
    /// What the guest still has to pay, now or later. At all times, `captured` − `refunded` −
    /// `charged_back` = price or fee − `goodwill` − `written_off` + `owed_to_guest` − `owed_by_guest`.
    pub owed_by_guest: Money,
    /// Every movement of money and every correction, oldest first.
    #[schema(max_items = 128)]
    pub steps: Vec<PaymentStep>,
    /// What the hotel has to return by hand.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_refund: Option<Money>,
    /// What the hotel has to collect, because no card will pay it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due: Option<Money>,
    /// Until when the rooms wait for a transfer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// While `awaiting_payment`: the text of the PromptPay code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub qr_payload: Option<String>,
    /// The same code as an SVG document.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub qr_svg: Option<String>,
    /// The guest has said that the transfer is made. Absent once money has arrived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub claim: Option<ClaimView>,
}

/// One movement of money, or a correction.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaymentStep {
    /// Its position in `steps`, from 0.
    pub number: usize,
    /// `capture`, `charge`, `refund` or `dispute`. No money moves with `inquiry`, `goodwill`,
    /// `write_off` and `reversal`.
    pub kind: &'static str,
    /// `pending`, `done` or `failed`; for a dispute `open`, `lost` or `won`; for an inquiry `open`
    /// or `closed`.
    pub result: &'static str,
    pub amount: Money,
    /// Whether the money moved outside any provider.
    pub by_hand: bool,
    /// When it ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = DateTime)]
    pub at: Option<String>,
    /// The provider's own reference, if it differs from the payment's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// Why a correction was made.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The number of the step that a reversal takes back. That step then counts in no sum.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reverses: Option<u8>,
}

/// The word for the state of a step.
pub const fn step_result(kind: Kind, state: State) -> &'static str {
    match (kind, state) {
        (Kind::Dispute | Kind::Inquiry, State::Pending) => "open",
        (Kind::Inquiry, _) => "closed",
        (Kind::Dispute, State::Done) => "lost",
        (Kind::Dispute, State::Failed) => "won",
        (_, State::Pending) => "pending",
        (_, State::Done) => "done",
        (_, State::Failed) => "failed",
    }
}

impl PaymentView {
    /// Shows the code that the guest scans.
    pub fn show_code(&mut self, text: &str) {
        let code = QrCode::with_error_correction_level(text, EcLevel::M).ok();
        self.qr_svg = code.map(|code| code.render::<svg::Color<'_>>().build());
        self.qr_payload = Some(text.to_owned());
        self.status = PaymentStatus::AwaitingPayment;
    }

    /// Adds money that came late, twice or with another amount.
    pub fn add_unbooked(&mut self, unbooked: Amount) {
        if unbooked > Amount::ZERO {
            let none = Money { amount: 0, ..self.amount.clone() };
            let sum = self.to_refund.get_or_insert(none);
            sum.amount = sum.amount.saturating_add(unbooked.0);
            if self.status != PaymentStatus::AwaitingPayment {
                self.status = PaymentStatus::ToRefund;
            }
        }
    }
}

/// Money that has moved outside any provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AmountBody {
    /// At least 1, and at most what is open.
    #[schema(value_type = MoneyBody)]
    pub amount: Money,
}

impl AmountBody {
    pub fn check(&self) -> Result<StatedAmount, Problem> {
        let Money { amount, currency } = &self.amount;
        let amount = Check::one(|check| check.range("/amount/amount", *amount, 0..=AMOUNT_MAX))?;
        Ok(StatedAmount { amount: Amount(amount), currency: Some(currency.to_string()) })
    }
}

/// An amount that the hotel gives up.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CorrectionBody {
    /// At least 1.
    pub amount: Sum,
    /// The guest reads it, and it stays in the audit trail, so leave personal data out.
    #[schema(max_length = 500)]
    pub reason: Option<String>,
}

impl CorrectionBody {
    pub fn check(&self) -> Result<(StatedAmount, Option<String>), Problem> {
        Check::one(|check| {
            let amount = self.amount.check("/amount", check);
            (amount, check_reason("/reason", self.reason.as_deref(), check))
        })
    }
}

/// Why a step is reversed.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReversalBody {
    /// The guest reads it, and it stays in the audit trail, so leave personal data out.
    #[schema(max_length = 500)]
    pub reason: Option<String>,
}

impl ReversalBody {
    pub fn check(&self) -> Result<Option<String>, Problem> {
        Check::one(|check| check_reason("/reason", self.reason.as_deref(), check))
    }
}

/// How a hotel is paid.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PaymentSettings {
    /// Who gets PromptPay transfers: a Thai mobile number in E.164, or a tax id of 13 digits.
    /// Without it, the marketplace does, if it has an id.
    #[schema(example = "+66812345678", pattern = r"^(\+66[689][0-9]{8}|[0-9]{13})$")]
    pub promptpay: Option<String>,
    /// After a deposit, the rest is charged to the card this many days before check-in. Without it,
    /// the guest pays the rest at the hotel.
    #[schema(maximum = 365)]
    pub balance_days: Option<u16>,
    /// Whether guests with a verified address can book a plan without a deposit, and pay at the
    /// hotel. Without it, the setting stays as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pay_at_hotel: Option<bool>,
}

/// Checked [`PaymentSettings`].
#[derive(Debug, Clone)]
pub struct PaymentSettingsDraft {
    pub promptpay: Option<Payee>,
    pub balance_days: Option<u16>,
    pub pay_at_hotel: Option<bool>,
}

impl PaymentSettings {
    pub fn check(&self) -> Result<PaymentSettingsDraft, Problem> {
        Check::one(|check| {
            let payee = self.promptpay.as_ref().map(|text| text.parse());
            if matches!(payee, Some(Err(_))) {
                let detail = "must be a Thai mobile number such as `+66812345678`, without spaces, \
                              or a tax id of 13 digits";
                check.fault("/promptpay", "payment.payee_invalid", detail);
            }
            let days = |days| check.range("/balance_days", days, 0..=BALANCE_DAYS_MAX);
            PaymentSettingsDraft {
                promptpay: payee.and_then(Result::ok),
                balance_days: self.balance_days.map(days),
                pay_at_hotel: self.pay_at_hotel,
            }
        })
    }
}

/// How a hotel is paid, as stored.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaymentSettingsView {
    /// Who gets PromptPay transfers; `null` for the marketplace.
    pub promptpay: Option<String>,
    /// Days before check-in on which the rest after a deposit is charged; `null`: it is paid at the
    /// hotel.
    pub balance_days: Option<u16>,
    /// Whether guests with a verified address can book a plan without a deposit, and pay at the hotel.
    pub pay_at_hotel: bool,
    pub version: u32,
}

/// A booking whose money needs a person.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct OpenPayment {
    pub booking_id: String,
    /// The booking's reference, which its PromptPay code has too.
    pub reference: String,
    pub hotel_id: String,
    /// `awaiting_payment`, `expired`, `to_refund` or `due`.
    pub status: PaymentStatus,
    /// The amount of a code that is not paid.
    pub awaited: Option<Money>,
    /// The end of that code's window.
    pub expires_at: Option<String>,
    /// When the guest said that the code is paid, if the hotel has not answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = DateTime)]
    pub claimed_at: Option<String>,
    /// What has to be returned by hand.
    pub to_refund: Money,
    /// What the guest owes and no card will pay: after a declined charge, a change, a cancellation,
    /// or check-out.
    pub due: Money,
}
