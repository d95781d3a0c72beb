//! The stay and the rooms that a guest asks for, as fields of a form or of a query.
//!
//! The same fields pass from a form to an address and back, so a choice outlasts signing in. The
//! API's types check their values.

use holdfast_api_types::cause::Sum;
use holdfast_api_types::hold::{HoldBody, HoldView, LineBody};
use holdfast_api_types::money::Money;
use holdfast_engine::limits::HOLD_LINES_MAX;
use holdfast_engine::money::{Amount, Currency};

use crate::input::whole;
use crate::prelude::*;

const AMOUNT: &str = "/expected_total/amount";
const CURRENCY: &str = "/expected_total/currency";

/// The fields that are named by a JSON pointer and are not empty.
#[derive(Clone)]
pub struct StayFields(pub Vec<(String, String)>);

impl StayFields {
    pub fn of_form(form: &Form) -> Self {
        Self::of(form.fields().map(|(name, value)| (name.to_owned(), value.trim().to_owned())))
    }

    pub fn of_query(ctx: &PageContext) -> Self {
        Self::of(ctx.params())
    }

    fn of(fields: impl Iterator<Item = (String, String)>) -> Self {
        Self(fields.filter(|(name, value)| name.starts_with('/') && !value.is_empty()).collect())
    }

    /// The same rooms again, for the same total.
    pub fn again(hold: &HoldView) -> Self {
        let stay = [
            ("/hotel_id", hold.hotel_id.0.to_string()),
            ("/check_in", hold.check_in.0.to_string()),
            ("/check_out", hold.check_out.0.to_string()),
            ("/promo_code", hold.promo_code.clone().unwrap_or_default()),
        ];
        let lines = hold.lines.iter().enumerate().flat_map(|(at, line)| {
            [
                ("room_type_id", line.room_type_id.map(|id| id.0.to_string()).unwrap_or_default()),
                ("rate_plan_id", line.rate_plan_id.map(|id| id.0.to_string()).unwrap_or_default()),
                ("quantity", line.quantity.to_string()),
                ("adults", line.adults.to_string()),
                ("children_ages", ages(&line.children_ages)),
            ]
            .map(|(name, value)| (format!("/lines/{at}/{name}"), value))
        });
        let stay = stay.map(|(name, value)| (name.to_owned(), value));
        Self::of(stay.into_iter().chain(lines)).for_total(Some(&hold.quote.amounts.total))
    }

    /// The same with another expected total, or without one.
    #[must_use]
    pub fn for_total(mut self, total: Option<&Money>) -> Self {
        self.0.retain(|(name, _)| name != AMOUNT && name != CURRENCY);
        if let Some(Money { amount, currency }) = total {
            self.0.push((AMOUNT.to_owned(), amount.to_string()));
            self.0.push((CURRENCY.to_owned(), currency.to_string()));
        }
        self
    }

    /// The page that shows whether these rooms can be had now, and at what price.
    pub fn address(&self) -> String {
        let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(&self.0).finish();
        format!("/holds/new?{query}")
    }

    pub fn text(&self, name: &str) -> Option<String> {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone())
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.iter().any(|(key, _)| key == name)
    }

    pub fn overrides(&self, ctx: &PageContext) -> bool {
        ctx.is_portal() && self.has("/override_restrictions")
    }

    /// A price or a fee, which only the portal's forms have.
    pub fn staff_amount(
        &self,
        ctx: &PageContext,
        name: &str,
        currency: Currency,
    ) -> Result<Option<Sum>, Problem> {
        let Some(text) = self.text(name).filter(|_| ctx.is_portal()) else { return Ok(None) };
        let amount = Amount(ctx.read_amount(name, &text, currency)?);
        Ok(Some(Sum::Money(Money::new(amount, currency))))
    }

    /// As the API takes it.
    pub fn date(&self, ctx: &PageContext, name: &str) -> Result<Option<String>, Problem> {
        let night = self.text(name).map(|text| ctx.read_date(name, &text)).transpose()?;
        Ok(night.map(|night| night.to_string()))
    }

    pub fn hold(&self, ctx: &PageContext) -> Result<HoldBody, Problem> {
        Ok(HoldBody {
            hotel_id: self.text("/hotel_id").unwrap_or_default(),
            check_in: self.date(ctx, "/check_in")?.unwrap_or_default(),
            check_out: self.date(ctx, "/check_out")?.unwrap_or_default(),
            lines: self.lines(ctx)?.unwrap_or_default(),
            promo_code: self.text("/promo_code"),
            expected_total: self.total(ctx)?,
            block_id: self.text("/block_id").filter(|_| ctx.is_portal()),
            override_restrictions: self.overrides(ctx),
            ..HoldBody::default()
        })
    }

    pub fn total(&self, ctx: &PageContext) -> Result<Option<Money>, Problem> {
        let currency = self.text(CURRENCY).unwrap_or_default().into();
        Ok(self.number(ctx, AMOUNT)?.map(|amount| Money { amount, currency }))
    }

    /// `None` if no line is named. A line of no rooms is left out, and a plan implies its room type.
    pub fn lines(&self, ctx: &PageContext) -> Result<Option<Vec<LineBody>>, Problem> {
        let mut lines = None;
        let reader = ctx.state.reader();
        // One more than is allowed, so that its `check` refuses it.
        for at in 0..=HOLD_LINES_MAX {
            let field = |name: &str| format!("/lines/{at}/{name}");
            let Some(rate_plan_id) = self.text(&field("rate_plan_id")) else { continue };
            let plan = rate_plan_id.parse().ok().and_then(|id| reader.rate_plan_by_id(id));
            let room_type = plan.and_then(|plan| reader.room_type(plan.room_type));
            let agreed_total = match room_type.as_ref().and_then(|it| reader.hotel(it.hotel)) {
                Some(hotel) => {
                    self.staff_amount(ctx, &field("agreed_total"), hotel.draft.currency)?
                }
                None => None,
            };
            let room_type_id =
                self.text(&field("room_type_id")).or_else(|| room_type.map(|it| it.id.to_string()));
            let line = LineBody {
                room_type_id: room_type_id.unwrap_or_default(),
                rate_plan_id,
                quantity: self.number(ctx, &field("quantity"))?.unwrap_or(1),
                adults: self.number(ctx, &field("adults"))?.unwrap_or(0),
                children_ages: self.ages(ctx, &field("children_ages"))?,
                agreed_total,
                ..LineBody::default()
            };
            lines.get_or_insert_with(Vec::new).extend(Some(line).filter(|it| it.quantity > 0));
        }
        Ok(lines)
    }

    pub fn number<T: TryFrom<i64>>(
        &self,
        ctx: &PageContext,
        name: &str,
    ) -> Result<Option<T>, Problem> {
        let fault = || ctx.own_fault(name, ctx.t("Enter a whole number."));
        self.text(name).map(|text| whole(&text).ok_or_else(fault)).transpose()
    }

    pub fn ages(&self, ctx: &PageContext, name: &str) -> Result<Vec<u8>, Problem> {
        let text = self.text(name).unwrap_or_default();
        let ages = text.split([',', ' ']).filter(|age| !age.is_empty()).map(whole::<u8>);
        let fault = || ctx.own_fault(name, ctx.t("Enter ages in years, such as 5, 8."));
        ages.collect::<Option<_>>().ok_or_else(fault)
    }
}

/// `8, 5`.
pub fn ages(ages: &[u8]) -> String {
    ages.iter().map(u8::to_string).collect::<Vec<_>>().join(", ")
}
