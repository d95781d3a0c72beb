//! Booking requests and replies, with guests' personal data before encryption and after decryption.

pub mod draft;
pub mod extras;
pub mod spoken;

use holdfast_engine::booking::{Booking, Settlement, Status as EngineStatus};
use holdfast_engine::money::Amount;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use unicode_segmentation::UnicodeSegmentation;
use utoipa::ToSchema;

use self::draft::{BookingDraft, PaymentMeans, Personal};
use self::extras::Extras;
use super::cause::{ChangeView, Initiator};
use super::check::Check;
use super::hold::draft::HoldDraft;
use super::hold::{HoldBody, LineView, Names};
use super::money::{Expected, Money, MoneyBody, check_expected};
use super::payment::{PaymentBody, PaymentView};
use super::quote::{PolicyTier, PolicyView, QuoteView};
use super::text::check_line;
use super::{email, phone};
use crate::limits::{NAME_GRAPHEMES_MAX, PERSONAL_BYTES_MAX, REQUESTS_GRAPHEMES_MAX};
use crate::problem::Problem;
use crate::{instant, message};

/// Confirms and pays for a hold, or for a stay that is not held yet.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BookingBody {
    /// The hold's id. Required unless the request has `stay`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "hold_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub hold_id: Option<String>,
    /// In place of `hold_id`: the rooms to hold and book in this one request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stay: Option<HoldBody>,
    pub guest: GuestBody,
    pub payment: PaymentBody,
    /// Free-text requests to the hotel.
    #[schema(max_length = 1_000)]
    pub requests: Option<String>,
    /// Who books, if that is not the guest. Mails go to `guest.email` either way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 200)]
    pub booker_name: Option<String>,
    /// A name for each room, in the order of the lines; an empty one stands for the guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 50)]
    pub room_guests: Option<Vec<String>>,
    /// When the guest expects to arrive, by the hotel's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "18:30", max_length = 5)]
    pub arrival_time: Option<String>,
    /// The total that the guest has agreed to pay.
    #[schema(value_type = Option<MoneyBody>)]
    pub expected_total: Option<Money>,
    /// If the hold has expired, hold the rooms again at today's price, up to `expected_total`,
    /// which is then required.
    #[serde(default)]
    pub revive: bool,
}

/// The guest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GuestBody {
    #[schema(example = "สมชาย ใจดี")]
    pub name: String,
    /// Only a hotel or an admin may leave it out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "somchai@example.com")]
    pub email: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "+66 81 234 5678")]
    pub phone: Option<String>,
}

/// The guest, as stored and returned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Guest {
    #[schema(example = "สมชาย ใจดี")]
    pub name: String,
    /// Empty if the hotel has booked without one.
    #[schema(example = "somchai@example.com")]
    pub email: String,
    /// As entered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "081 234 5678 ext. 9")]
    pub phone: Option<String>,
    /// The phone number in E.164 format without extension, if a numbering plan knows it; numbers
    /// without a country code are read as Thai.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "+66812345678")]
    pub phone_e164: Option<String>,
}

impl From<draft::GuestData> for Guest {
    fn from(guest: draft::GuestData) -> Self {
        let draft::GuestData { name, email, phone, phone_e164 } = guest;
        Self { name, email, phone, phone_e164 }
    }
}

impl BookingBody {
    pub fn check(&self) -> Result<BookingDraft, Problem> {
        let mut check = Check::new();
        let personal = Personal {
            guest: self.guest.check(&mut check),
            requests: self.requests.as_ref().map(|text| check_requests(text, &mut check)),
            reads_thai: false,
            extras: Extras::check(
                self.booker_name.as_deref(),
                self.room_guests.as_deref(),
                self.arrival_time.as_deref(),
                &mut check,
            )
            .over(Extras::default()),
        };
        if personal.check_size().is_err() {
            let detail = message!(
                "guest and requests may have at most {most} bytes together",
                most = PERSONAL_BYTES_MAX
            );
            check.fault("/guest", "text.too_long", detail);
        }
        self.payment.check(&mut check);
        if self.revive && self.expected_total.is_none() {
            check.fault("/expected_total", "field.required", "required with `revive`");
        }
        let expected_total = check_expected(self.expected_total.as_ref(), &mut check);
        let stay = self.check_stay(expected_total.as_ref(), &mut check);
        check.finish()?;

        Ok(BookingDraft {
            hold: self.hold_id.as_ref().and_then(|id| id.parse().ok()),
            expected_total: expected_total.filter(|_| stay.is_none()),
            stay,
            personal,
            revive: self.revive,
            payment: PaymentMeans {
                method: self.payment.method.clone(),
                token: self.payment.token.clone().unwrap_or_default(),
                return_url: self.payment.return_url.clone(),
            },
        })
    }

    /// The stay to hold. It takes over `expected_total`, so that a wrong price holds no rooms.
    fn check_stay(&self, expected: Option<&Expected>, check: &mut Check) -> Option<Box<HoldDraft>> {
        let Some(stay) = &self.stay else {
            if self.hold_id.is_none() {
                check.fault("/hold_id", "field.missing", "is missing");
            }
            return None;
        };
        for (pointer, is_unexpected) in [
            ("/hold_id", self.hold_id.is_some()),
            ("/revive", self.revive),
            ("/expected_total", self.expected_total.is_some() && stay.expected_total.is_some()),
        ] {
            if is_unexpected {
                check.fault(pointer, "field.unexpected", "cannot be combined with this `stay`");
            }
        }
        match stay.check() {
            Ok(mut draft) => {
                draft.expected_total = draft.expected_total.or_else(|| expected.cloned());
                Some(Box::new(draft))
            }
            Err(problem) => {
                for error in &problem.errors {
                    let pointer = format!("/stay{}", error.pointer);
                    check.fault(&pointer, &error.code, error.message.clone());
                }
                None
            }
        }
    }
}

impl GuestBody {
    pub fn check(&self, check: &mut Check) -> draft::GuestData {
        let email = self.email.as_ref().map(|it| email::check_new("/guest/email", it, check));
        let phone = self.phone.as_ref().map(|phone| phone.trim().to_owned());
        let phone_e164 = phone.as_ref().and_then(|it| phone::check("/guest/phone", it, check));
        let name = check_line("/guest/name", &self.name, 1..=NAME_GRAPHEMES_MAX, check);
        draft::GuestData { name, email: email.unwrap_or_default(), phone, phone_e164 }
    }
}

pub fn check_requests(text: &str, check: &mut Check) -> String {
    let text = text.replace("\r\n", "\n");
    let mut one = |line| check_line("/requests", line, 0..=usize::MAX, check);
    let joined = text.split('\n').map(&mut one).collect::<Vec<_>>().join("\n");
    if joined.graphemes(true).count() > REQUESTS_GRAPHEMES_MAX {
        let detail = message!("must have at most {most} characters", most = REQUESTS_GRAPHEMES_MAX);
        check.fault("/requests", "text.too_long", detail);
    }
    joined
}

/// The status of a booking.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BookingStatus {
    Confirmed,
    CheckedIn,
    CheckedOut,
    Cancelled,
    NoShow,
    /// Not a booking yet: the rooms wait for a PromptPay transfer.
    AwaitingPayment,
    /// It never became one.
    Expired,
}

impl From<EngineStatus> for BookingStatus {
    fn from(status: EngineStatus) -> Self {
        match status {
            EngineStatus::Confirmed => Self::Confirmed,
            EngineStatus::CheckedIn => Self::CheckedIn,
            EngineStatus::CheckedOut(_) => Self::CheckedOut,
            EngineStatus::Cancelled(_) => Self::Cancelled,
            EngineStatus::NoShow(_) => Self::NoShow,
        }
    }
}

/// The cost of a cancellation or a no-show.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct SettlementView {
    /// The time of the cancellation; on a dry run, the time for which the amounts are valid.
    #[schema(format = DateTime)]
    pub at: String,
    pub fee: Money,
    /// The part of the payment that exceeds the fee.
    pub refund: Money,
    /// The part of the fee that has not been paid.
    pub owed: Money,
    /// Whose wish it was; absent if an earlier release recorded it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub initiated_by: Option<Initiator>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What the policy would have cost beyond the fee.
    pub waived: Money,
    /// Whether this was a dry run, which cancels nothing.
    pub dry_run: bool,
}

/// What the guest still has to pay, and what is refunded, after a change.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BalanceView {
    /// Payable now: the part of the deposit that has not been paid, which a card is charged by
    /// itself. After check-out, all that is left.
    pub due: Money,
    /// To the guest. Never so much that less remains than the fee for cancelling would have been at
    /// the time of the change.
    pub refund: Money,
    /// Payable by the guest at the hotel.
    pub at_hotel: Money,
    /// Charged to the card on `scheduled_on`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scheduled: Option<Money>,
    /// The date at the hotel on which the balance after the deposit is charged.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub scheduled_on: Option<String>,
    /// Fees that earlier changes kept in addition to the total, for nights removed when that was no
    /// longer free. Cancelling never costs more than this plus the total.
    pub retained: Money,
}

/// A booking.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BookingView {
    #[schema(example = "bkg_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// Short reference for use at the front desk.
    #[schema(example = "7K2M9Q4TXB")]
    pub reference: String,
    pub status: BookingStatus,
    pub hotel_id: String,
    pub hold_id: String,
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    pub lines: Vec<LineView>,
    pub quote: QuoteView,
    pub total: Money,
    pub policy: PolicyView,
    /// `null` after the guest's data has been erased.
    pub guest: Option<Guest>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests: Option<String>,
    /// Who books, if that is not the guest. Mails go to `guest.email` either way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 200)]
    pub booker_name: Option<String>,
    /// A name for each room, in the order of the lines; an empty one stands for the guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 50)]
    pub room_guests: Option<Vec<String>>,
    /// When the guest expects to arrive, by the hotel's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "18:30", max_length = 5)]
    pub arrival_time: Option<String>,
    pub payment: PaymentView,
    /// Outstanding payments and refunds of an active booking, and after check-out while there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub balance: Option<BalanceView>,
    /// Whether this was a dry run, which changes nothing; the booking is shown as it would be.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub dry_run: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cancellation: Option<SettlementView>,
    /// Present if a change of dates, rooms or guests made this version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub change: Option<ChangeView>,
    /// The amounts to settle after a no-show.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub no_show: Option<SettlementView>,
    /// When the guest left.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = DateTime)]
    pub departed_at: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_reference: Option<String>,
    /// The booking's promotion; the quote contains the discount.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub promo_code: Option<String>,
    /// The block that the rooms came from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub block_id: Option<String>,
    pub channel: String,
    pub complimentary: bool,
    /// The same as the `ETag`; 0 until a transfer has made the booking.
    pub version: u32,
    #[schema(format = DateTime)]
    pub created_at: String,
    /// When the status last changed.
    #[schema(format = DateTime)]
    pub changed_at: String,
}

impl BookingView {
    /// The tiers of its policy that tell something: those that had not passed when it was made, and
    /// that cost less than the last fee. A rate that is not refundable has none.
    pub fn deadlines(&self) -> Vec<&PolicyTier> {
        let time = |text: &str| text.parse::<Timestamp>().ok();
        let ahead = self
            .policy
            .tiers
            .iter()
            .filter(|it| time(&it.until.0.to_string()) >= time(&self.created_at));
        ahead.filter(|tier| tier.fee != self.policy.fee_after).collect()
    }
}

impl SettlementView {
    pub fn of(
        ended: Settlement,
        by: Option<ChangeView>,
        booking: &Booking,
        names: &Names<'_>,
    ) -> Self {
        let currency = booking.terms.currency;
        Self {
            at: instant::local(ended.at_ms, &names.zone),
            fee: Money::new(ended.fee, currency),
            refund: Money::new(ended.refund, currency),
            owed: Money::new(ended.owed, currency),
            initiated_by: by.as_ref().map(|by| by.initiated_by),
            waived: by.as_ref().map_or(Money::new(Amount::ZERO, currency), |by| by.waived.clone()),
            reason: by.and_then(|by| by.reason),
            dry_run: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(change: impl FnOnce(&mut serde_json::Value)) -> Vec<String> {
        let mut value = serde_json::json!({
            "hold_id": "hold_1", "guest": {"name": "สมชาย", "email": "a@b.c"},
            "payment": {"method": "mock", "token": "tok_ok"}
        });
        change(&mut value);
        let body: BookingBody = serde_json::from_value(value).unwrap();
        match body.check() {
            Ok(_) => Vec::new(),
            Err(problem) => problem.errors.iter().map(|error| error.pointer.clone()).collect(),
        }
    }

    #[test]
    fn a_booking_names_either_a_hold_or_a_stay() {
        let stay = |adults: u8| {
            serde_json::json!({
                "hotel_id": "htl_1", "check_in": "2027-04-13", "check_out": "2027-04-15",
                "lines": [{"room_type_id": "rt_1", "rate_plan_id": "rp_1", "adults": adults}],
            })
        };
        let only = |stay: serde_json::Value| {
            faults(|body| {
                body["hold_id"].take();
                body["stay"] = stay;
            })
        };
        assert!(only(stay(2)).is_empty());
        assert_eq!(only(stay(0)), ["/stay/lines/0/adults"]);
        assert_eq!(only(serde_json::Value::Null), ["/hold_id"]);
        assert_eq!(faults(|body| body["stay"] = stay(2)), ["/hold_id"]);
    }

    /// Release 0.2.0 has stored the meanings of requests with their names as they were sent.
    #[test]
    fn names_follow_joined_lines_in_the_booking_but_not_in_the_requests_meaning() {
        let line = |adults: u8| serde_json::json!({"room_type_id": "rt_1", "rate_plan_id": "rp_1", "adults": adults});
        let body = serde_json::json!({
            "stay": {
                "hotel_id": "htl_1", "check_in": "2027-04-13", "check_out": "2027-04-15",
                "lines": [line(1), line(2), line(1)],
            },
            "guest": {"name": "A", "email": "a@b.c"}, "room_guests": ["A", "B", "C"],
            "payment": {"method": "mock", "token": "tok_ok"},
        });
        let draft = serde_json::from_value::<BookingBody>(body).unwrap().check().unwrap();
        assert_eq!(draft.personal.extras.name_of(2), Some("B"));
        assert_eq!(draft.personal_by_rooms().extras.name_of(2), Some("C"));
    }

    #[test]
    fn personal_data_has_a_maximum_length() {
        assert!(faults(|_| {}).is_empty());
        assert_eq!(faults(|body| body["guest"]["name"] = " ".into()), ["/guest/name"]);
        assert_eq!(faults(|body| body["guest"]["email"] = "x".into()), ["/guest/email"]);
        assert_eq!(faults(|body| body["guest"]["phone"] = "x".into()), ["/guest/phone"]);
        assert_eq!(faults(|body| body["payment"]["token"] = "".into()), ["/payment/token"]);
        let requests = |length: usize| {
            move |body: &mut serde_json::Value| body["requests"] = "ข".repeat(length).into()
        };
        assert!(faults(requests(REQUESTS_GRAPHEMES_MAX)).is_empty());
        assert_eq!(faults(requests(REQUESTS_GRAPHEMES_MAX + 1)), ["/requests"]);
        let lines = vec!["ข"; REQUESTS_GRAPHEMES_MAX * 2].join("\n");
        assert!(!faults(|body| body["requests"] = lines.into()).is_empty());
    }
}
