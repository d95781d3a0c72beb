//! Hold requests and replies.

pub mod draft;

use std::borrow::Cow;
use std::fmt;

use compact_str::CompactString;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::{Hold, Sale, Status as EngineStatus, Terms};
use holdfast_engine::ids::{HoldId, HotelId, RatePlanId, RoomTypeId};
use holdfast_engine::limits::{
    ADULT_AGE, CHANNEL_BYTES_MAX, CHILDREN_MAX, HOLD_LINES_MAX, HOLD_TTL_S_DEFAULT, HOLD_TTL_S_MIN,
    LINE_QUANTITY_MAX, MAX_STAY_MAX, PRICE_MAX, REFERENCE_BYTES_MAX,
};
use holdfast_engine::zone::Zone;
use holdfast_engine::{Night, Reader};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use self::draft::{HoldDraft, LineDraft, NamedBlock};
use super::check::Check;
use super::money::{Money, MoneyBody, check_expected};
use super::promo::check_code;
use super::quote::QuoteView;
use super::shown::Shown;
use super::stay;
use super::text::check_line;
use crate::cause::Sum;
use crate::cause::draft::StatedAmount;
use crate::error::refused::{ProductIds, product_ids};
use crate::instant::Local;
use crate::message;
use crate::problem::Problem;

/// Rooms to hold: all lines on all nights, or nothing.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct HoldBody {
    #[schema(example = "htl_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub hotel_id: String,
    #[schema(example = "2027-04-13", format = Date)]
    pub check_in: String,
    #[schema(example = "2027-04-15", format = Date)]
    pub check_out: String,
    /// The rooms, in 1 to 16 lines.
    #[schema(min_items = 1, max_items = 16)]
    pub lines: Vec<LineBody>,
    /// Duration of the hold in seconds. Default and maximum: 15 minutes.
    #[schema(minimum = 1, maximum = 900)]
    pub ttl_s: Option<u32>,
    /// A promotion code of the hotel's partner; case does not matter.
    #[schema(example = "SONGKRAN", max_length = 32)]
    pub promo_code: Option<String>,
    /// The total that you have agreed to pay; if it differs, the hold is refused with the actual
    /// quote.
    #[schema(value_type = Option<MoneyBody>)]
    pub expected_total: Option<Money>,
    /// Your own reference for the hold; you must never have used it before.
    #[schema(max_length = 128)]
    pub client_reference: Option<String>,
    /// The group block from which to take all the rooms.
    pub block_id: Option<String>,
    /// How it was sold, such as `phone`: up to 32 lower-case letters, digits and underscores. Only
    /// for partners and admins. Default: `direct` for guests, `agent` for agents, otherwise `partner`.
    pub channel: Option<String>,
    /// Whether the stay is free of charge. Only for partners and admins, and not with `promo_code`.
    #[serde(default)]
    pub complimentary: bool,
    /// For hotels and admins: passes closures and rules about the stay, but never the count of rooms.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub override_restrictions: bool,
}

/// A number of rooms of one type on one rate plan.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LineBody {
    #[schema(example = "rt_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub room_type_id: String,
    #[schema(example = "rp_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub rate_plan_id: String,
    #[serde(default = "one")]
    #[schema(example = 1, minimum = 1, maximum = 1_000)]
    pub quantity: u16,
    /// Adults per room.
    #[schema(example = 2, minimum = 1)]
    pub adults: u8,
    /// Ages of the children in each room, in years.
    #[serde(default)]
    #[schema(example = json!([5, 8]))]
    pub children_ages: Vec<u8>,
    /// For hotels and admins, but not for clerks: the price of one room for all its nights, including
    /// taxes. It replaces the calendar's, and gets no discount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agreed_total: Option<Sum>,
    /// Only in a change: the line's own arrival.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub check_in: Option<String>,
    /// Only in a change: the line's own departure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub check_out: Option<String>,
    /// Only in a change, where it is ignored, so that the lines of a reply can be sent back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<MoneyBody>)]
    pub total: Option<Money>,
}

fn one() -> u16 {
    1
}

impl HoldBody {
    pub fn check(&self) -> Result<HoldDraft, Problem> {
        let mut check = Check::new();
        let draft = HoldDraft {
            hotel: self.hotel_id.parse().ok(),
            stay: stay::check_stay("/", (&self.check_in, &self.check_out), &mut check),
            lines: check_lines(&self.lines, HOLD_LINES_MAX, &mut check),
            ttl_s: check_ttl(self.ttl_s, &mut check),
            expected_total: check_expected(self.expected_total.as_ref(), &mut check),
            client_reference: self
                .client_reference
                .as_ref()
                .map(|text| check_reference(text, &mut check)),
            block: self.block_id.as_ref().map(|text| NamedBlock(text.parse().ok())),
            promo: check_code("/promo_code", self.promo_code.as_deref(), &mut check),
            sale: self.check_sale(&mut check),
        };
        check.finish()?;
        Ok(draft)
    }

    fn check_sale(&self, check: &mut Check) -> Sale {
        if self.channel.as_deref().is_some_and(|channel| !Sale::is_channel(channel)) {
            let detail = message!(
                "must have 1 to {most} lower-case letters, digits and underscores",
                most = CHANNEL_BYTES_MAX
            );
            check.fault("/channel", "field.invalid", detail);
        }
        if self.complimentary && self.promo_code.is_some() {
            check.fault("/promo_code", "field.unexpected", "a complimentary stay has no promotion");
        }
        for (position, line) in self.lines.iter().take(HOLD_LINES_MAX).enumerate() {
            let of_changes = [
                ("check_in", line.check_in.is_some()),
                ("check_out", line.check_out.is_some()),
                ("total", line.total.is_some()),
            ];
            for (field, _) in of_changes.into_iter().filter(|(_, is_named)| *is_named) {
                check.fault(
                    &format!("/lines/{position}/{field}"),
                    "field.unexpected",
                    "is only for a change of a booking",
                );
            }
            if self.complimentary && line.agreed_total.is_some() {
                check.fault(
                    &format!("/lines/{position}/agreed_total"),
                    "field.unexpected",
                    "a complimentary stay has no price",
                );
            }
        }
        Sale {
            channel: self.channel.clone(),
            complimentary: self.complimentary,
            overrides: self.override_restrictions,
        }
    }
}

/// Checks the lines of a hold or of a change.
pub fn check_lines(bodies: &[LineBody], most: usize, check: &mut Check) -> Vec<LineDraft> {
    if !(1..=most).contains(&bodies.len()) {
        let detail = message!("must have 1 to {most} lines", most);
        check.fault("/lines", "list.length", detail);
    }
    let mut lines = Vec::with_capacity(bodies.len().min(most));
    for (position, line) in bodies.iter().take(most).enumerate() {
        let at =
            |field: &'static str| fmt::from_fn(move |f| write!(f, "/lines/{position}/{field}"));
        check_children(&at("children_ages"), &line.children_ages, check);
        lines.push(LineDraft {
            room_type: line.room_type_id.parse().ok(),
            rate_plan: line.rate_plan_id.parse().ok(),
            quantity: check.range(&at("quantity"), line.quantity, 1..=LINE_QUANTITY_MAX),
            adults: check.range(&at("adults"), line.adults, 1..=u8::MAX),
            children: line.children_ages.clone(),
            agreed_total: line
                .agreed_total
                .as_ref()
                .map(|sum| check_agreed(&at("agreed_total").to_string(), sum, check)),
            check_in: line
                .check_in
                .as_ref()
                .map(|text| stay::check_night(&at("check_in").to_string(), text, check)),
            check_out: line
                .check_out
                .as_ref()
                .map(|text| stay::check_night(&at("check_out").to_string(), text, check)),
        });
    }
    lines
}

pub(crate) fn check_children(pointer: &impl fmt::Display, ages: &[u8], check: &mut Check) {
    if ages.len() > CHILDREN_MAX {
        check.fault(
            pointer,
            "list.too_long",
            message!("at most {most} per room", most = CHILDREN_MAX),
        );
    }
    if ages.iter().any(|age| *age >= ADULT_AGE) {
        check.fault(pointer, "field.range", stay::age_detail());
    }
}

pub(crate) fn check_agreed(pointer: &str, total: &Sum, check: &mut Check) -> StatedAmount {
    let total = total.check(pointer, check);
    check.range(pointer, total.amount.0, 0..=PRICE_MAX * i64::from(MAX_STAY_MAX));
    total
}

fn check_ttl(asked: Option<u32>, check: &mut Check) -> u32 {
    let bounds = HOLD_TTL_S_MIN..=HOLD_TTL_S_DEFAULT;
    check.range("/ttl_s", asked.unwrap_or(HOLD_TTL_S_DEFAULT), bounds)
}

fn check_reference(text: &str, check: &mut Check) -> String {
    let reference = check_line("/client_reference", text, 1..=REFERENCE_BYTES_MAX, check);
    if reference.len() > REFERENCE_BYTES_MAX {
        let detail = message!("must have at most {most} bytes", most = REFERENCE_BYTES_MAX);
        check.fault("/client_reference", "text.too_long", detail);
    }
    reference
}

/// Extends a hold.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ExtendBody {
    /// New duration in seconds from now. Default and maximum: 15 minutes.
    #[schema(minimum = 1, maximum = 900)]
    pub ttl_s: Option<u32>,
}

impl ExtendBody {
    pub fn check(&self) -> Result<u32, Problem> {
        let mut check = Check::new();
        let ttl_s = check_ttl(self.ttl_s, &mut check);
        check.finish()?;
        Ok(ttl_s)
    }
}

/// The status of a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum HoldStatus {
    Active,
    /// A payment is in progress.
    Confirming,
    /// The rooms wait for a PromptPay transfer.
    AwaitingPayment,
    /// The hold is a booking.
    Confirmed,
    Released,
    Expired,
}

/// One line of a hold or booking.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct LineView {
    #[schema(value_type = String)]
    pub room_type_id: Option<Shown<RoomTypeId>>,
    #[schema(value_type = String)]
    pub rate_plan_id: Option<Shown<RatePlanId>>,
    pub quantity: u16,
    /// Adults per room.
    pub adults: u8,
    /// Ages of the children in each room, in years.
    pub children_ages: Vec<u8>,
    /// Price of all rooms and nights of the line, including taxes.
    pub total: Money,
    /// Present if the line has other dates than its booking.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, format = Date)]
    pub check_in: Option<Shown<Night>>,
    /// Present with `check_in`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, format = Date)]
    pub check_out: Option<Shown<Night>>,
}

/// A hold.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HoldView {
    #[schema(value_type = String, example = "hold_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: Shown<HoldId>,
    pub status: HoldStatus,
    #[schema(value_type = String)]
    pub hotel_id: Shown<HotelId>,
    #[schema(value_type = String, format = Date)]
    pub check_in: Shown<Night>,
    #[schema(value_type = String, format = Date)]
    pub check_out: Shown<Night>,
    pub lines: Vec<LineView>,
    /// The guaranteed price of a booking made from this hold.
    pub quote: QuoteView,
    /// If it is booked by card, the rest after the deposit is charged on this date at the hotel.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, format = Date)]
    pub balance_due_on: Option<Shown<Night>>,
    /// When the hold expires; during a payment, the payment's deadline.
    #[schema(value_type = String, format = DateTime)]
    pub expires_at: Shown<Local>,
    pub extensions_left: u8,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booking_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_reference: Option<String>,
    /// The hold's promotion; the quote contains the discount.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub promo_code: Option<String>,
    /// The block that the rooms are taken from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub block_id: Option<String>,
    #[schema(value_type = String)]
    pub channel: CompactString,
    pub complimentary: bool,
    #[schema(value_type = String, format = DateTime)]
    pub created_at: Shown<Local>,
}

/// Public ids and other data that a hold refers to.
#[derive(Debug)]
pub struct Names<'a> {
    pub hotel: HotelId,
    /// The time zone of the hotel.
    pub zone: Cow<'a, Zone>,
    /// Room type and rate plan of each line, in order.
    pub lines: Vec<ProductIds>,
    /// How often a hold may be extended under the current settings.
    pub extensions_max: u8,
}

impl<'a> Names<'a> {
    /// Collects the ids for a stay at this hotel.
    pub fn of(reader: &Reader, hotel: &'a Hotel, terms: &Terms) -> Self {
        let ids =
            terms.lines.iter().map(|line| product_ids(reader, line.room_type, line.rate_plan));
        let extensions_max = reader.rules().hold_extensions_max();
        Self { hotel: hotel.id, zone: terms.zone(hotel), lines: ids.collect(), extensions_max }
    }

    pub fn lines_of(&self, terms: &Terms) -> Vec<LineView> {
        let named = terms.dated_lines().zip(&self.lines);
        named
            .map(|((stay, line), ids)| LineView {
                check_in: (stay != terms.stay()).then_some(Shown(stay.check_in)),
                check_out: (stay != terms.stay()).then_some(Shown(stay.check_out)),
                room_type_id: ids.room_type.map(Shown),
                rate_plan_id: ids.rate_plan.map(Shown),
                quantity: line.quantity,
                adults: line.adults,
                children_ages: line.children.to_vec(),
                total: Money::new(
                    line.quote.total.saturating_mul(i64::from(line.quantity)),
                    terms.currency,
                ),
            })
            .collect()
    }
}

impl HoldView {
    /// A new hold.
    pub fn new(terms: &Terms, expires_ms: LogTimeMs, names: &Names<'_>) -> Self {
        Self {
            id: Shown(terms.id),
            status: HoldStatus::Active,
            hotel_id: Shown(names.hotel),
            check_in: Shown(terms.check_in),
            check_out: Shown(terms.check_out),
            lines: names.lines_of(terms),
            quote: QuoteView::of(terms.into(), &names.zone, &names.lines),
            balance_due_on: None,
            expires_at: Shown(Local::of(expires_ms, &names.zone)),
            extensions_left: names.extensions_max,
            booking_id: None,
            client_reference: terms.client_reference().map(str::to_owned),
            promo_code: terms.promo().map(|taken| taken.code.to_string()),
            block_id: terms.block().map(|block| block.to_string()),
            channel: terms.channel().into(),
            complimentary: terms.is_complimentary(),
            created_at: Shown(Local::of(terms.created_ms, &names.zone)),
        }
    }

    /// A hold with a status: the current one for a read, the recorded one for the reply to a
    /// command.
    pub fn of(hold: &Hold, status: EngineStatus, names: &Names<'_>) -> Self {
        let (status, booking) = match status {
            EngineStatus::Active => (HoldStatus::Active, None),
            EngineStatus::Confirming(_) => (HoldStatus::Confirming, None),
            EngineStatus::Confirmed(booking) => (HoldStatus::Confirmed, Some(booking)),
            EngineStatus::Released => (HoldStatus::Released, None),
            EngineStatus::Expired => (HoldStatus::Expired, None),
        };
        Self {
            status,
            extensions_left: names.extensions_max.saturating_sub(hold.extensions),
            booking_id: booking.map(|booking| booking.to_string()),
            ..Self::new(&hold.terms, hold.expires_ms, names)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn faults(change: impl FnOnce(&mut serde_json::Value)) -> Vec<String> {
        let mut value = serde_json::json!({
            "hotel_id": "htl_1", "check_in": "2027-04-13", "check_out": "2027-04-15",
            "lines": [{"room_type_id": "rt_1", "rate_plan_id": "rp_1", "adults": 2}]
        });
        change(&mut value);
        let body: HoldBody = serde_json::from_value(value).unwrap();
        match body.check() {
            Ok(_) => Vec::new(),
            Err(problem) => problem.errors.iter().map(|error| error.pointer.clone()).collect(),
        }
    }

    #[test]
    fn bounds_are_kept_and_refused_one_past_them() {
        assert!(faults(|_| {}).is_empty());
        for (field, last_good, first_bad) in [("ttl_s", 900, 901), ("ttl_s", 1, 0)] {
            assert!(faults(|body| body[field] = last_good.into()).is_empty());
            assert_eq!(faults(|body| body[field] = first_bad.into()), [format!("/{field}")]);
        }
        for (field, last_good, first_bad) in
            [("quantity", 1_000, 1_001), ("quantity", 1, 0), ("adults", 1, 0)]
        {
            assert!(faults(|body| body["lines"][0][field] = last_good.into()).is_empty());
            let found = faults(|body| body["lines"][0][field] = first_bad.into());
            assert_eq!(found, [format!("/lines/0/{field}")]);
        }
        let line = |body: &serde_json::Value| body["lines"][0].clone();
        assert_eq!(faults(|body| body["lines"] = serde_json::json!([])), ["/lines"]);
        let many = |count| {
            move |body: &mut serde_json::Value| {
                body["lines"] = vec![line(body); count].into();
            }
        };
        assert!(faults(many(HOLD_LINES_MAX)).is_empty());
        assert_eq!(faults(many(HOLD_LINES_MAX + 1)), ["/lines"]);
        let reference = |length| {
            move |body: &mut serde_json::Value| {
                body["client_reference"] = "x".repeat(length).into();
            }
        };
        assert!(faults(reference(REFERENCE_BYTES_MAX)).is_empty());
        assert!(!faults(reference(REFERENCE_BYTES_MAX + 1)).is_empty());
    }

    #[test]
    fn adults_as_children_and_invalid_codes_are_refused() {
        let ages =
            |ages: serde_json::Value| faults(|body| body["lines"][0]["children_ages"] = ages);
        assert!(ages(serde_json::json!([0, 17])).is_empty());
        assert_eq!(ages(serde_json::json!([18])), ["/lines/0/children_ages"]);
        assert_eq!(ages(vec![3; CHILDREN_MAX + 1].into()), ["/lines/0/children_ages"]);
        assert!(faults(|body| body["promo_code"] = "songkran".into()).is_empty());
        assert_eq!(faults(|body| body["promo_code"] = "SONG KRAN".into()), ["/promo_code"]);
    }
}
