//! What a guest would pay for a stay under a rate plan, saved or not.
//!
//! It chooses the stay and a night's listed price, and shows the quote.

use askama::filters::HtmlSafe;
use holdfast_api_types::quote::StayQuote;
use holdfast_engine::Night;
use holdfast_engine::catalogue::RatePlanDraft;
use holdfast_engine::money::{Amount, Currency};
use holdfast_marketplace::catalogue::example::ExampleStay;

use super::rate_plans::Subject;
use crate::input::whole;
use crate::limits::PRICE_NIGHTS_SOUGHT;
use crate::prelude::*;

const NIGHTS: u16 = 3;
const ADULTS: u8 = 2;
/// Days from today to check-in, unless a deadline needs more.
const DAYS_AHEAD: u16 = 30;
/// A night's price if the calendar has none, in major units.
const SAMPLE_PRICE: &str = "1000";

/// What the partner wants to try, as it is typed; empty for the usual.
#[derive(Clone, Copy)]
pub struct Trial<'a> {
    pub price: &'a str,
    pub adults: &'a str,
}

#[derive(Template)]
#[template(path = "partner/catalogue/example.html")]
pub struct Example<'a> {
    ctx: &'a PageContext,
    currency: Currency,
    /// Or why there is none.
    quoted: Result<Quoted, &'static str>,
}

impl HtmlSafe for Example<'_> {}

struct Quoted {
    check_in: Night,
    adults: u8,
    /// The price of each night, and where it comes from.
    night: Amount,
    source: &'static str,
    quote: StayQuote,
}

impl<'a> Example<'a> {
    /// `draft` is `None` while the plan's form has a fault.
    pub fn of(
        ctx: &'a PageContext,
        subject: &Subject,
        draft: Option<RatePlanDraft>,
        trial: Trial<'_>,
    ) -> Self {
        let draft = draft.ok_or(ctx.t("Complete or correct the plan’s fields to see an example."));
        let quoted = draft.and_then(|draft| quoted(ctx, subject, &draft, trial));
        Self { ctx, currency: subject.hotel.draft.currency, quoted }
    }

    fn stay(&self, quoted: &Quoted) -> [String; 2] {
        let ctx = self.ctx;
        let check_in = quoted.check_in;
        let dates = ctx.stay(check_in, check_in.plus(NIGHTS));
        [dates, format!("{} · {}", ctx.nights(NIGHTS), ctx.adults(quoted.adults))]
    }

    fn rest(&self, quote: &StayQuote) -> Amount {
        Amount(quote.amounts.total.amount.saturating_sub(quote.deposit.amount))
    }
}

fn quoted(
    ctx: &PageContext,
    subject: &Subject,
    draft: &RatePlanDraft,
    trial: Trial<'_>,
) -> Result<Quoted, &'static str> {
    let Subject { hotel, room_type, .. } = subject;
    let most = room_type.draft.max_adults;
    let ahead = draft.policy.tiers.first().map_or(0, |tier| tier.until_days.saturating_add(1));
    let check_in = hotel.zone.night_at(ctx.state.now_ms()).plus(ahead.max(DAYS_AHEAD));
    let adults = if trial.adults.is_empty() { Some(ADULTS.min(most)) } else { whole(trial.adults) };
    let adults = adults.filter(|adults| (1..=most).contains(adults));
    let adults = adults.ok_or(ctx.t("The room does not take this number of adults."))?;
    let (price, source) = price(ctx, subject, draft, trial.price, check_in)?;
    let unsold = ctx.t("With these settings the night has no price, and cannot be booked.");
    let stay = ExampleStay { check_in, nights: NIGHTS, adults, price };
    let (night, quote) = ctx.state.example_quote(hotel, room_type, draft, &stay).ok_or(unsold)?;
    Ok(Quoted { check_in, adults, night, source, quote })
}

/// The price in the calendar, which for a derived plan is its parent's, and where it comes from.
fn price(
    ctx: &PageContext,
    subject: &Subject,
    draft: &RatePlanDraft,
    typed: &str,
    from: Night,
) -> Result<(Amount, &'static str), &'static str> {
    let own = subject.plan.as_ref().map(|plan| plan.ix);
    let plan = draft.derived_from.map(|it| it.parent).or(own).filter(|_| typed.is_empty());
    let rates = plan.map(|ix| ctx.state.reader().rates(ix, from, from.plus(PRICE_NIGHTS_SOUGHT)));
    if let Some(price) = rates.into_iter().flatten().find_map(|(_, rate)| rate.price()) {
        return Ok((price, ctx.t("From a price in your calendar.")));
    }
    let (text, source) = match typed {
        "" => (SAMPLE_PRICE, ctx.t("From a sample price: the calendar has none yet.")),
        _ => (typed, ctx.t("From the price that you typed.")),
    };
    let price = ctx.read_amount("price", text, subject.hotel.draft.currency).ok();
    let price = price.map(Amount).filter(|price| price.is_price());
    Ok((price.ok_or(ctx.t("Type the price as a number, such as 1,500.00."))?, source))
}
