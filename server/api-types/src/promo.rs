//! Promotion requests and replies.

use holdfast_engine::codec::Encode;
use holdfast_engine::ids::{HotelId, PartnerId};
use holdfast_engine::limits::{MAX_STAY_MAX, PRICE_MAX, PROMO_HOTELS_MAX};
use holdfast_engine::money::{Amount, Currency, WHOLE_BP};
use holdfast_engine::promo::{Period, PromoCode};
use holdfast_engine::quote::Discount as EngineDiscount;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::check::Check;
use super::language::Language;
use super::money::{Money, MoneyBody, check_currency};
use super::stay::check_night;
use crate::language::Message;
use crate::limits::AMOUNT_MAX;
use crate::message;
use crate::problem::Problem;

/// Reads a promotion code, if there is one; adds an error if it is invalid.
pub fn check_code(pointer: &str, text: Option<&str>, check: &mut Check) -> Option<PromoCode> {
    match text.map(PromoCode::new)? {
        Ok(code) => Some(code),
        Err(error) => {
            check.fault(pointer, "promo.code_invalid", Message::rendered(error.to_string()));
            None
        }
    }
}

/// Reads the promotion code of a query.
pub fn asked_code(text: Option<&str>) -> Result<Option<PromoCode>, Problem> {
    Check::one(|check| check_code("?promo_code", text, check))
}

/// Exactly one of the two; deducted per room and stay, before service charge and taxes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Discount {
    /// Basis points of the price of all nights, including charges for children, 1 to 10,000.
    PercentBp(u16),
    /// Minor units, at least 1; never more than the room's price.
    Fixed(i64),
}

/// A promotion.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PromoBody {
    /// 1 to 32 characters of A–Z, 0–9, `-` and `_`; case does not matter. It cannot change, so
    /// updates may leave it out.
    #[schema(example = "SONGKRAN", max_length = 32)]
    pub code: Option<String>,
    pub discount: Discount,
    /// ISO 4217 currency of all amounts in this promotion. Default THB. Only hotels with this
    /// currency accept it.
    #[schema(example = "THB")]
    pub currency: Option<String>,
    /// First date on which it can be booked, local to the hotel; both dates are inclusive.
    #[schema(format = Date)]
    pub book_from: Option<String>,
    #[schema(format = Date)]
    pub book_until: Option<String>,
    /// First night of eligible stays; all nights must be within these dates, which are inclusive.
    #[schema(format = Date)]
    pub stay_from: Option<String>,
    #[schema(format = Date)]
    pub stay_until: Option<String>,
    /// Minimum nights of the stay. Default 1.
    #[schema(minimum = 1, maximum = 365)]
    pub min_nights: Option<u16>,
    /// Your hotels that accept it, at most 256; empty for all.
    #[serde(default)]
    #[schema(max_items = 256)]
    pub hotel_ids: Vec<String>,
    /// Maximum number of holds and bookings that use it. Default: unlimited.
    pub uses_max: Option<u32>,
    /// Maximum total discount over all uses. Default: unlimited.
    #[schema(value_type = Option<MoneyBody>)]
    pub money_max: Option<Money>,
    /// The promotion's partner; required for admins.
    pub partner_id: Option<String>,
}

impl PromoBody {
    pub fn check(&self) -> Result<PromoFields, Problem> {
        let mut check = Check::new();
        let currency = self.check_currency(&mut check);
        if self.hotel_ids.len() > PROMO_HOTELS_MAX {
            let detail =
                message!("must have at most {most} hotels; empty for all", most = PROMO_HOTELS_MAX);
            check.fault("/hotel_ids", "list.too_long", detail);
        }
        let money_max = self.money_max.as_ref().map(|most| {
            if most.currency != currency.code() {
                let detail = message!(
                    "must be in the promotion's currency, {currency}",
                    currency = currency.code()
                );
                check.fault("/money_max/currency", "currency.mismatch", detail);
            }
            Amount(check.range("/money_max/amount", most.amount, 0..=AMOUNT_MAX))
        });
        let fields = PromoFields {
            code: check_code("/code", self.code.as_deref(), &mut check),
            discount: match self.discount {
                Discount::PercentBp(share) => {
                    let most = u16::try_from(WHOLE_BP).unwrap_or(u16::MAX);
                    let share = check.range("/discount/percent_bp", share, 1..=most);
                    EngineDiscount::PercentBp(share)
                }
                Discount::Fixed(amount) => {
                    let amount = check.range("/discount/fixed", amount, 1..=PRICE_MAX);
                    EngineDiscount::Fixed(Amount(amount))
                }
            },
            currency,
            booking: check_period("book", &self.book_from, &self.book_until, &mut check),
            stay: check_period("stay", &self.stay_from, &self.stay_until, &mut check),
            min_nights: check.range("/min_nights", self.min_nights.unwrap_or(1), 1..=MAX_STAY_MAX),
            hotels: self.hotel_ids.iter().map(|text| text.parse().ok()).collect(),
            uses_max: self.uses_max,
            money_max,
        };
        check.finish()?;
        Ok(fields)
    }

    /// The given currency, otherwise that of the budget, otherwise the baht.
    fn check_currency(&self, check: &mut Check) -> Currency {
        let cap = self.money_max.as_ref().map(|most| most.currency.as_str());
        let Some(text) = self.currency.as_deref().or(cap) else { return Currency::THB };
        check_currency(text, check)
    }
}

/// Checks the fields `{name}_from` and `{name}_until`.
fn check_period(
    name: &str,
    from: &Option<String>,
    until: &Option<String>,
    check: &mut Check,
) -> Period {
    let until_pointer = format!("/{name}_until");
    let first = from.as_ref().map(|text| check_night(&format!("/{name}_from"), text, check));
    let last = until.as_ref().map(|text| check_night(&until_pointer, text, check));
    if first.zip(last).is_some_and(|(first, last)| first > last) {
        check.fault(&until_pointer, "date.order", "must not be before the first date");
    }
    Period { first, last }
}

/// The partner that a request names at `pointer`, or else the caller's `own`.
pub fn check_partner(
    pointer: &str,
    named: Option<&str>,
    own: Option<PartnerId>,
) -> Result<PartnerId, Problem> {
    let Some(named) = named else {
        let detail = "required for admins: the promotion's partner";
        return own.ok_or_else(|| Problem::field(pointer, "field.required", detail));
    };
    named.parse().map_err(|_| Problem::not_found("partner"))
}

/// Selects a partner, for admins.
#[derive(Debug, Clone, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct WhosePromo {
    /// The promotion's partner; required for admins.
    pub partner_id: Option<String>,
}

/// Pagination and partner.
#[derive(Debug, Clone, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct PromosParams {
    /// Page size, 1 to 200. Default 50.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    /// The promotions' partner; required for admins.
    pub partner_id: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// A number of uses, and their total discount.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct TallyView {
    pub uses: u64,
    pub money: Money,
}

/// The status of a promotion.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PromoStatus {
    Active,
    Removed,
}

/// A promotion with its current use.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PromoView {
    #[schema(example = "SONGKRAN")]
    pub code: String,
    pub partner_id: String,
    pub status: PromoStatus,
    pub discount: Discount,
    pub currency: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub book_from: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub book_until: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub stay_from: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub stay_until: Option<String>,
    pub min_nights: u16,
    /// Empty for all of the partner's hotels.
    pub hotel_ids: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uses_max: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub money_max: Option<Money>,
    /// Use by active holds.
    pub reserved: TallyView,
    /// Use by bookings that were not cancelled.
    pub committed: TallyView,
    #[schema(format = DateTime)]
    pub created_at: String,
    /// The same as the `ETag`; uses do not change it.
    pub version: u32,
}

/// The data of a promotion that a partner sets, with unresolved hotel ids.
#[derive(Debug, Clone)]
pub struct PromoFields {
    pub code: Option<PromoCode>,
    pub discount: EngineDiscount,
    pub currency: Currency,
    pub booking: Period,
    pub stay: Period,
    pub min_nights: u16,
    /// `None` if the text is not a valid id.
    pub hotels: Vec<Option<HotelId>>,
    pub uses_max: Option<u32>,
    /// Minor units.
    pub money_max: Option<Amount>,
}

impl PromoFields {
    /// The code, which a new promotion must have.
    pub fn required_code(&self) -> Result<PromoCode, Problem> {
        let missing = || Problem::field("/code", "field.missing", "a promotion requires a code");
        self.code.clone().ok_or_else(missing)
    }

    /// The meaning of the request, independent of the order of hotels; equal if and only if two
    /// requests ask for the same.
    pub fn meaning(&self) -> impl Encode + use<> {
        let code = self.code.as_ref().map(|code| code.as_str().to_owned());
        let mut hotels = self.hotels.clone();
        hotels.sort_unstable();
        hotels.dedup();
        let caps = (self.uses_max, self.money_max);
        let when = (self.booking, self.stay, self.min_nights);
        (code, self.discount, self.currency, when, hotels, caps)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn faults(change: impl FnOnce(&mut serde_json::Value)) -> Vec<String> {
        let mut value = json!({"code": "save", "discount": {"percent_bp": 1_000}});
        change(&mut value);
        let body: PromoBody = serde_json::from_value(value).unwrap();
        match body.check() {
            Ok(_) => Vec::new(),
            Err(problem) => problem.errors.iter().map(|error| error.pointer.clone()).collect(),
        }
    }

    #[test]
    fn bounds_are_kept_and_refused_one_past_them() {
        assert!(faults(|_| {}).is_empty());
        for (field, good, bad, pointer) in [
            (
                "discount",
                json!({"percent_bp": 1}),
                json!({"percent_bp": 0}),
                "/discount/percent_bp",
            ),
            (
                "discount",
                json!({"percent_bp": 10_000}),
                json!({"percent_bp": 10_001}),
                "/discount/percent_bp",
            ),
            ("discount", json!({"fixed": 1}), json!({"fixed": 0}), "/discount/fixed"),
            ("min_nights", json!(365), json!(366), "/min_nights"),
            ("min_nights", json!(1), json!(0), "/min_nights"),
            ("code", json!("x".repeat(32)), json!("x".repeat(33)), "/code"),
            ("code", json!("A-b_9"), json!("A b"), "/code"),
            ("currency", json!("USD"), json!("baht"), "/currency"),
            ("currency", json!("JPY"), json!("ZZZ"), "/currency"),
            ("hotel_ids", json!(vec!["x"; 256]), json!(vec!["x"; 257]), "/hotel_ids"),
        ] {
            assert!(faults(|body| body[field] = good.clone()).is_empty(), "{field} {good}");
            assert_eq!(faults(|body| body[field] = bad.clone()), [pointer], "{field} {bad}");
        }
    }

    #[test]
    fn dates_are_in_order_and_money_is_in_one_currency() {
        let dates = |field: &'static str, from: &'static str, until: &'static str| {
            faults(move |body| {
                body[format!("{field}_from")] = from.into();
                body[format!("{field}_until")] = until.into();
            })
        };
        for field in ["book", "stay"] {
            assert!(dates(field, "2027-04-13", "2027-04-13").is_empty());
            let pointer = format!("/{field}_until");
            assert_eq!(dates(field, "2027-04-14", "2027-02-29")[0], pointer);
            assert_eq!(dates(field, "2027-04-14", "2027-04-13"), [pointer]);
        }
        let money =
            |amount: i64, currency: &'static str| json!({"amount": amount, "currency": currency});
        assert!(faults(|body| body["money_max"] = money(0, "USD")).is_empty());
        assert!(faults(|body| body["money_max"] = money(AMOUNT_MAX, "THB")).is_empty());
        for out in [-1, AMOUNT_MAX + 1] {
            let found = faults(|body| body["money_max"] = money(out, "THB"));
            assert_eq!(found, ["/money_max/amount"]);
        }
        let mixed = faults(|body| {
            body["currency"] = "THB".into();
            body["money_max"] = money(1, "USD");
        });
        assert_eq!(mixed, ["/money_max/currency"]);
    }
}
