//! What requests say about who pays, and what a booking shows of it (docs/guides/payments.md).

pub mod draft;

use std::fmt;

use holdfast_engine::booking::Booking;
use holdfast_engine::booking::cause::Initiator as EngineInitiator;
use holdfast_engine::money::Amount;
use serde::de::value::{F64Deserializer, MapAccessDeserializer};
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use utoipa::{IntoParams, ToSchema};

use self::draft::{CauseDraft, StatedAmount};
use crate::check::Check;
use crate::limits::{AMOUNT_MAX, REASON_CHARS_MAX, REASON_TEXT_BYTES_MAX};
use crate::message;
use crate::money::{Money, MoneyBody};
use crate::problem::Problem;
use crate::shape::Shaped;
use crate::text::check_line;
use crate::variants::same_variants;

/// Whose wish a cancellation or a change is. Only the guest's own wish costs a fee.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Initiator {
    Guest,
    Hotel,
    Marketplace,
}

same_variants!(Initiator, EngineInitiator: Guest, Hotel, Marketplace);

/// An amount in the booking's currency: its minor units, alone or with the currency.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[serde(untagged)]
pub enum Sum {
    Minor(u64),
    #[schema(value_type = MoneyBody)]
    Money(Money),
}

impl<'de> Deserialize<'de> for Sum {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_any(SumVisitor)
    }
}

/// Chooses the variant by the JSON type, so that errors describe the intended one.
struct SumVisitor;

impl<'de> Visitor<'de> for SumVisitor {
    type Value = Sum;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number of minor units, or an object with `amount` and `currency`")
    }

    fn visit_u64<E: serde::de::Error>(self, amount: u64) -> Result<Sum, E> {
        Ok(Sum::Minor(amount))
    }

    /// `2.0` is a whole number here as everywhere.
    fn visit_f64<E: serde::de::Error>(self, amount: f64) -> Result<Sum, E> {
        u64::deserialize(Shaped(F64Deserializer::<E>::new(amount))).map(Sum::Minor)
    }

    fn visit_map<A: MapAccess<'de>>(self, entries: A) -> Result<Sum, A::Error> {
        Money::deserialize(MapAccessDeserializer::new(entries)).map(Sum::Money)
    }
}

impl Sum {
    pub fn check(&self, pointer: &str, check: &mut Check) -> StatedAmount {
        match self {
            Self::Minor(amount) => minor_units(*amount),
            Self::Money(Money { amount, currency }) => StatedAmount {
                amount: Amount(check.range(pointer, *amount, 0..=AMOUNT_MAX)),
                currency: Some(currency.to_string()),
            },
        }
    }
}

/// A number that is too large is more than any booking allows, and is refused for that.
fn minor_units(amount: u64) -> StatedAmount {
    Amount(i64::try_from(amount).unwrap_or(i64::MAX)).into()
}

/// `None` if it is empty, as a form sends it. Line breaks become spaces.
pub fn check_reason(pointer: &str, text: Option<&str>, check: &mut Check) -> Option<String> {
    let text = text?.lines().collect::<Vec<_>>().join(" ");
    if text.chars().count() > REASON_CHARS_MAX {
        let detail = message!("must have at most {most} characters", most = REASON_CHARS_MAX);
        check.fault(pointer, "text.too_long", detail);
        return None;
    }
    let text = check_line(pointer, &text, 0..=usize::MAX, check);
    if text.len() > REASON_TEXT_BYTES_MAX {
        let detail = message!("must have at most {most} bytes", most = REASON_TEXT_BYTES_MAX);
        check.fault(pointer, "text.too_long", detail);
    }
    Some(text).filter(|text| !text.is_empty())
}

/// Options of a cancellation.
#[derive(Debug, Clone, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct CancelParams {
    /// Change nothing; return what the cancellation would cost now.
    #[serde(default)]
    pub dry_run: bool,
    /// For hotels and admins. The default is `guest` if you made the booking, and otherwise your
    /// side. If you relay a guest's wish, say `guest`: only then does the policy's fee apply.
    #[param(inline)]
    pub initiated_by: Option<Initiator>,
    /// For hotels and admins: a lower fee than the policy's, in minor units; 0 waives it.
    pub fee: Option<u64>,
    /// The fee that you were shown, in minor units. If it is another now, nothing is cancelled.
    pub expected_fee: Option<u64>,
    /// The guest and the hotel read it. That of a hotel or an admin stays in the audit trail, so
    /// leave personal data out.
    #[param(max_length = 500)]
    pub reason: Option<String>,
}

impl CancelParams {
    pub fn check(&self) -> Result<CauseDraft, Problem> {
        Check::one(|check| CauseDraft {
            initiator: self.initiated_by.map(Into::into),
            fee: self.fee.map(minor_units),
            expected_fee: self.expected_fee.map(minor_units),
            reason: check_reason("?reason", self.reason.as_deref(), check),
            is_for_last_room: false,
        })
    }
}

/// Options of a no-show.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NoShowBody {
    /// A lower fee than the policy's; 0 waives it.
    pub fee: Option<Sum>,
    /// The guest reads it, and it stays in the audit trail, so leave personal data out.
    #[schema(max_length = 500)]
    pub reason: Option<String>,
}

impl NoShowBody {
    pub fn check(&self) -> Result<CauseDraft, Problem> {
        Check::one(|check| CauseDraft {
            fee: self.fee.as_ref().map(|fee| fee.check("/fee", check)),
            reason: check_reason("/reason", self.reason.as_deref(), check),
            ..CauseDraft::default()
        })
    }
}

/// Who asked for the change that made this version of a booking.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ChangeView {
    pub initiated_by: Initiator,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What the policy would have retained besides.
    pub waived: Money,
}

impl ChangeView {
    /// `reason` is the booking's, in plain text.
    pub fn of(booking: &Booking, reason: Option<String>) -> Option<Self> {
        let decision = booking.decision()?;
        let waived = Money::new(decision.waived, booking.terms.currency);
        Some(Self { initiated_by: decision.initiator.into(), reason, waived })
    }
}
