//! One offer in words: its price in parts, what cancelling costs, or why it cannot be booked.
//!
//! **Invariant:** its form asks for exactly the rooms, the guests and the total that it shows.

use std::collections::BTreeMap;

use holdfast_api_types::money::Money;
use holdfast_api_types::offer::{OfferState, OfferView};
use holdfast_api_types::quote::StayQuote;
use holdfast_api_types::stay::RoomsView;
use holdfast_engine::catalogue::{Hotel, RatePlan};
use holdfast_engine::money::Amount;
use holdfast_engine::money::fx::Rates;
use holdfast_engine::party::Party;

use super::labels;
use super::trip::{Trip, guests, joined};
use crate::guest::booking::summary::date_rule;
use crate::limits::OFFER_NIGHTS_LISTED_MAX;
use crate::prelude::*;

/// What all offers for one number of rooms share.
#[derive(Clone, Copy)]
pub struct Terms<'a> {
    pub ctx: &'a PageContext,
    pub hotel: &'a Hotel,
    pub trip: &'a Trip,
    pub party: &'a Party,
    pub rates: &'a Rates,
}

pub struct Offer {
    /// Of the rate plan.
    pub id: String,
    pub name: String,
    pub meals: &'static str,
    pub available: u32,
    /// `2 left`, or why there is no price.
    pub state: Option<String>,
    pub reason: Option<String>,
    pub price: Option<Price>,
    pub can_wait: bool,
    /// The hidden fields of its form.
    pub fields: Vec<(String, String)>,
}

pub struct Price {
    minor: i64,
    pub total: String,
    pub approx: Option<String>,
    /// They add up to the total.
    pub parts: Vec<(&'static str, String)>,
    /// So do they, if the stay is short enough to list them.
    pub nights: Vec<(String, String)>,
    pub notes: Vec<String>,
    pub deposit: Option<String>,
    /// Who sleeps where, if there are several rooms.
    pub shares: Vec<String>,
    pub is_free: bool,
    /// What cancelling costs now.
    pub cancellation: String,
    pub date_rule: Option<String>,
    /// What it costs at each time to come.
    pub fees: Vec<(String, String)>,
}

impl Offer {
    pub fn of(terms: Terms<'_>, plan: &RatePlan, view: &OfferView) -> Self {
        let ctx = terms.ctx;
        let state = match (view.state, &view.earliest_expiry) {
            (OfferState::Available, _) => labels::left(ctx, view.available),
            (OfferState::HeldOut, Some(at)) => {
                Some(ctx.t("Held, may come back {0}").with(ctx.clock(at)))
            }
            (OfferState::SoldOut, _) if view.available > 0 => {
                Some(ctx.t("Only {0} left, too few for your party").with(view.available))
            }
            (OfferState::Closed, _) => Some(ctx.t("Not available").to_owned()),
            _ => Some(view.state_label.to_owned()),
        };
        let blocker = view.blockers.first().filter(|_| view.state == OfferState::Closed);
        let reason = blocker.map(|it| match &it.night {
            Some(night) if it.code.starts_with("stay.") || it.code.starts_with("rate.") => {
                format!("{}: {}", ctx.day(night), it.detail)
            }
            _ => it.detail.clone(),
        });
        Self {
            id: view.rate_plan_id.clone(),
            name: ctx.name(&view.rate_plan_name).to_owned(),
            meals: ctx.meals(view.meal_plan),
            available: view.available,
            state,
            reason,
            price: view.quote.as_ref().map(|quote| Price::of(terms, plan, view, quote)),
            can_wait: matches!(view.state, OfferState::HeldOut | OfferState::SoldOut),
            fields: fields(terms, view),
        }
    }

    pub fn action(&self) -> &'static str {
        if self.can_wait { "/waitlist" } else { "/holds" }
    }

    /// By price; then those with a waitlist; then the rest.
    pub fn rank(&self) -> (i64, bool) {
        (self.price.as_ref().map_or(i64::MAX, |price| price.minor), !self.can_wait)
    }
}

impl Price {
    fn of(terms: Terms<'_>, plan: &RatePlan, view: &OfferView, quote: &StayQuote) -> Self {
        let ctx = terms.ctx;
        let amounts = &quote.amounts;
        let parts = [
            (ctx.t("Room price"), &amounts.room),
            (ctx.t("Service charge"), &amounts.service_charge),
            (ctx.t("VAT"), &amounts.vat),
            (ctx.t("Provincial fee"), &amounts.provincial_fee),
        ];
        let notes = [
            (ctx.t("The price includes {0} for children."), &amounts.extras),
            (ctx.t("Your code takes {0} off. That is already deducted."), &amounts.promo),
        ];
        let parts = parts.into_iter();
        let notes = notes.into_iter();
        let is_listed = (2..=OFFER_NIGHTS_LISTED_MAX).contains(&quote.nights.len());
        let nights = quote.nights.iter().filter(|_| is_listed);
        let deposit = Some(&quote.deposit).filter(|it| it.amount < amounts.total.amount);
        let (cancellation, fees) = cancellation(terms, plan, view, quote);
        Self {
            minor: amounts.total.amount,
            total: ctx.money(&amounts.total),
            approx: approx(terms, &amounts.total).map(|approx| ctx.money(&approx)),
            parts: parts.filter(|it| it.1.amount > 0).map(|it| (it.0, ctx.money(it.1))).collect(),
            nights: nights.map(|it| (ctx.day(it.night.0), ctx.money(&it.total))).collect(),
            notes: notes
                .filter(|it| it.1.amount > 0)
                .map(|it| it.0.with(ctx.money(it.1)))
                .collect(),
            deposit: deposit.map(|due| match due.amount {
                0 => ctx.t("Nothing to pay now").to_owned(),
                _ => ctx.t("Pay {0} now, and the rest later").with(ctx.money(due)),
            }),
            shares: if terms.party.rooms() > 1 { shares(ctx, &view.party) } else { Vec::new() },
            is_free: view.free_cancellation_until.is_some(),
            cancellation,
            date_rule: date_rule(ctx, plan.draft.date_changes),
            fees,
        }
    }
}

/// Rooms that differ only in the ages of their children share a line.
fn shares(ctx: &PageContext, party: &[RoomsView]) -> Vec<String> {
    let mut alike: BTreeMap<(u8, usize), u16> = BTreeMap::new();
    for rooms in party {
        *alike.entry((rooms.adults, rooms.children_ages.len())).or_default() += rooms.quantity;
    }
    let lines = alike.into_iter().rev().map(|((adults, children), rooms)| {
        let text = if rooms == 1 { ctx.t("{0} for {1}") } else { ctx.t("{0}, each for {1}") };
        text.with(ctx.rooms(rooms)).with(guests(ctx, adults.into(), children))
    });
    lines.collect()
}

fn approx(Terms { hotel, trip, rates, .. }: Terms<'_>, total: &Money) -> Option<Money> {
    let to = trip.currency.filter(|to| *to != hotel.draft.currency)?;
    Some(Money::new(rates.conversion(hotel.draft.currency, to)?.of(Amount(total.amount))?, to))
}

/// What cancelling costs now, and from then on. Deadlines that have passed are left out.
fn cancellation(
    Terms { ctx, hotel, trip, .. }: Terms<'_>,
    plan: &RatePlan,
    view: &OfferView,
    quote: &StayQuote,
) -> (String, Vec<(String, String)>) {
    let total = &quote.amounts.total;
    let now = ctx.state.now_ms();
    let deadlines = plan.draft.policy.deadlines(trip.stay.check_in, &hotel.zone);
    let tiers = quote.cancellation.iter().zip(deadlines.iter());
    let tiers: Vec<_> = tiers.filter(|(_, until)| **until >= now).map(|(tier, _)| tier).collect();
    let refunds = tiers.iter().any(|tier| tier.fee.amount < total.amount);
    let headline = match (&view.free_cancellation_until, tiers.first()) {
        (Some(until), _) => ctx.t("Free cancellation until {0}").with(ctx.instant(until.0)),
        (None, Some(tier)) if refunds => {
            let text = ctx.t("Cancelling costs {0} until {1}");
            text.with(ctx.money(&tier.fee)).with(ctx.instant(tier.until.0))
        }
        (None, _) => ctx.t("No refund if you cancel").to_owned(),
    };
    if !refunds {
        return (headline, Vec::new());
    }
    let fees = tiers.iter().map(|tier| {
        let fee =
            if tier.fee.amount == 0 { ctx.t("No fee").to_owned() } else { ctx.money(&tier.fee) };
        (ctx.t("Until {0}").with(ctx.instant(tier.until.0)), fee)
    });
    (headline, fees.chain([(ctx.t("After that").to_owned(), ctx.money(total))]).collect())
}

/// The body of a hold, or of an entry in the waitlist, by JSON pointer.
fn fields(
    Terms { ctx, hotel, trip, party, .. }: Terms<'_>,
    view: &OfferView,
) -> Vec<(String, String)> {
    let mut fields = Vec::new();
    let mut add = |name: &str, value: String| fields.push((name.to_owned(), value));
    add("/hotel_id", hotel.id.to_string());
    add("/check_in", trip.stay.check_in.to_string());
    add("/check_out", trip.stay.check_out.to_string());
    let even: Vec<RoomsView> = party.even().iter().map(RoomsView::from).collect();
    for (at, line) in (if view.party.is_empty() { &even } else { &view.party }).iter().enumerate() {
        add(&format!("/lines/{at}/room_type_id"), view.room_type_id.clone());
        add(&format!("/lines/{at}/rate_plan_id"), view.rate_plan_id.clone());
        add(&format!("/lines/{at}/quantity"), line.quantity.to_string());
        add(&format!("/lines/{at}/adults"), line.adults.to_string());
        add(&format!("/lines/{at}/children_ages"), joined(&line.children_ages, ","));
    }
    if let Some(code) = ctx.param("promo_code") {
        add("/promo_code", code);
    }
    if let Some(total) = view.quote.as_ref().map(|quote| &quote.amounts.total) {
        add("/expected_total/amount", total.amount.to_string());
        add("/expected_total/currency", total.currency.to_string());
    }
    fields
}
