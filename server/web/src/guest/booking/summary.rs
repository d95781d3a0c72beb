//! A stay as guests read it: hotel, dates, rooms, the parts of its price, and what cancelling costs.
//!
//! It words what the API's views say, and applies no rule about prices or fees.

use std::collections::BTreeMap;
use std::iter::repeat_n;
use std::sync::Arc;

use askama::filters::HtmlSafe;
use holdfast_api_types::booking::{BalanceView, BookingView};
use holdfast_api_types::error::PaymentError;
use holdfast_api_types::error::refused::product_ids;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::money::Money;
use holdfast_api_types::offer::OfferState;
use holdfast_api_types::quote::{PolicyTier, PolicyView, Priced, QuoteView, StayQuote};
use holdfast_api_types::stay::RoomsView;
use holdfast_engine::catalogue::{DateChanges, Hotel, MealPlan, RatePlan};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::RatePlanId;
use holdfast_engine::limits::HOLD_TTL_S_DEFAULT;
use holdfast_engine::stay::Stay;
use holdfast_engine::zone::Zone;
use holdfast_marketplace::Error;
use holdfast_marketplace::bookings::list::booked_nights;
use holdfast_marketplace::holds::preview::HoldPreview;
use jiff::Timestamp;

use super::stay_fields::ages;
use crate::ledger::fee_changed;
use crate::limits::LINKED_ROOMS_MAX;
use crate::prelude::*;

/// The card beside a page.
#[derive(Template)]
#[template(path = "guest/booking/summary.html")]
pub struct Summary<'a> {
    pub ctx: &'a PageContext,
    pub hotel: Arc<Hotel>,
    pub stay: Stay,
    /// The number of its nights that have a room.
    pub nights: usize,
    pub rooms: Vec<Room>,
    /// The numbers of the rooms in the order of the lines, once they are held.
    pub numbers: Option<Vec<u16>>,
}

/// One line of a stay, in words.
pub struct Room {
    pub room_type: String,
    /// With the number of rooms, and their dates if those are not the stay's.
    pub name: String,
    pub plan: String,
    pub party: String,
    pub guests: RoomsView,
    pub quote: Option<StayQuote>,
    pub date_changes: DateChanges,
}

/// Names with their values. It displays as a description list.
#[derive(Default, Template)]
#[template(path = "guest/booking/facts.html")]
pub struct Facts {
    /// The last member says whether the row stands out.
    rows: Vec<(String, String, bool)>,
}

/// The time that is left of a hold, which a script counts down.
#[derive(Template)]
#[template(path = "guest/booking/countdown.html")]
pub struct Countdown<'a> {
    ctx: &'a PageContext,
    until_ms: u64,
    left_ms: u64,
}

impl HtmlSafe for Summary<'_> {}
impl HtmlSafe for Facts {}
impl HtmlSafe for Countdown<'_> {}

impl<'a> Summary<'a> {
    /// A hold or a booking, as it was sold.
    pub fn of(ctx: &'a PageContext, hotel: &Arc<Hotel>, terms: &Terms) -> Self {
        let summary = Self::of_lines(ctx, hotel, terms.stay(), terms.into(), &terms.zone(hotel));
        Self { nights: booked_nights(terms), numbers: Some(terms.room_order()), ..summary }
    }

    pub fn of_lines(
        ctx: &'a PageContext,
        hotel: &Arc<Hotel>,
        stay: Stay,
        priced: Priced<'_>,
        zone: &Zone,
    ) -> Self {
        let reader = ctx.state.reader();
        let ids: Vec<_> =
            priced.lines.iter().map(|it| product_ids(reader, it.room_type, it.rate_plan)).collect();
        let quotes = QuoteView::of(priced, zone, &ids).lines;
        let rooms = priced.lines.iter().zip(quotes).map(|(line, quoted)| {
            let id = quoted.rate_plan_id.map(|id| id.0);
            let room = Room::of(ctx, id, line.quantity, line.adults, &line.children);
            let plan = reader.rate_plan(line.rate_plan);
            Room {
                name: format!("{}{}", room.name, own_dates(ctx, line.stay(stay.check_in), stay)),
                plan: plan.map(|plan| plan_words(ctx, &plan, line.meals)).unwrap_or_default(),
                quote: Some(quoted.quote),
                date_changes: line.date_changes,
                ..room
            }
        });
        let nights = stay.nights().into();
        Self { ctx, hotel: Arc::clone(hotel), stay, nights, rooms: rooms.collect(), numbers: None }
    }

    /// The rooms of a request to hold at today's prices, and whether they can be had.
    pub fn of_wish(ctx: &'a PageContext, draft: &HoldDraft) -> Result<(Self, OfferState), Problem> {
        let caller = ctx.user.as_ref().map(|user| &*user.principal);
        let preview =
            ctx.state.preview_hold(caller, draft).map_err(|error| plainly(ctx, error.into()))?;
        let HoldPreview { hotel, state, quotes } = preview;
        let rooms = draft.lines.iter().zip(quotes).map(|(line, quote)| {
            let room = Room::of(ctx, line.rate_plan, line.quantity, line.adults, &line.children);
            Room { quote, ..room }
        });
        let stay = draft.stay;
        let nights = stay.nights().into();
        Ok((Self { ctx, hotel, stay, nights, rooms: rooms.collect(), numbers: None }, state))
    }

    /// Each room once, with its number and the line on which it begins. Those lines come first.
    pub fn each_room(&self) -> Vec<(u16, &Room)> {
        let each = self.rooms.iter().flat_map(|it| repeat_n(it, it.guests.quantity.into()));
        match &self.numbers {
            Some(numbers) => numbers.iter().copied().zip(each).collect(),
            None => (1..u16::MAX).zip(each).collect(),
        }
    }

    pub fn hotel_name(&self) -> &str {
        self.ctx.name(&self.hotel.draft.name)
    }

    /// The hotel's page for these dates, and for these guests unless they are a large group.
    pub fn hotel_address(&self) -> String {
        let Stay { check_in, check_out } = self.stay;
        let dates = format!("/hotels/{}?check_in={check_in}&check_out={check_out}", self.hotel.id);
        let each = self.each_room().into_iter().map(|(_, room)| &room.guests);
        let each: Vec<_> = each.take(LINKED_ROOMS_MAX + 1).collect();
        if each.len() > LINKED_ROOMS_MAX {
            return dates;
        }
        let adults: usize = each.iter().map(|it| usize::from(it.adults)).sum();
        let children = each.iter().flat_map(|it| &it.children_ages).map(u8::to_string);
        let children = children.collect::<Vec<_>>().join(",");
        let name = if children.is_empty() { "" } else { "&children_ages=" };
        format!("{dates}&rooms={}&adults={adults}{name}{children}", each.len())
    }

    /// `Tue 13 Apr – Thu 15 Apr 2027 · 2 nights`.
    pub fn dates(&self) -> String {
        let ctx = self.ctx;
        let stay = self.stay;
        format!("{} · {}", ctx.stay(stay.check_in, stay.check_out), ctx.nights(self.nights))
    }

    fn check_in_time(&self) -> String {
        self.ctx.t("{0} or later").with(self.ctx.time_of_day(self.hotel.draft.check_in_minute))
    }

    fn check_out_time(&self) -> String {
        self.ctx.t("{0} or earlier").with(self.ctx.time_of_day(self.hotel.draft.check_out_minute))
    }

    /// The amounts of all rooms; `None` unless each has a price.
    pub fn price(&self) -> Option<StayQuote> {
        let quotes: Option<Vec<_>> = self.rooms.iter().map(|room| room.quote.clone()).collect();
        quotes?.into_iter().reduce(StayQuote::plus)
    }

    fn parts(&self, price: &StayQuote) -> Facts {
        let ctx = self.ctx;
        let amounts = &price.amounts;
        Facts::default()
            .row(ctx.t("Rooms, {0}").with(ctx.nights(self.nights)), ctx.money(&amounts.room))
            .unless_zero(ctx, ctx.t("Service charge"), &amounts.service_charge)
            .unless_zero(ctx, ctx.t("VAT"), &amounts.vat)
            .unless_zero(ctx, ctx.t("Provincial fee"), &amounts.provincial_fee)
            .total(ctx.t("Total"), ctx.money(&amounts.total))
    }

    /// By date, because lines can have different nights.
    fn nightly(&self) -> Facts {
        let mut totals = BTreeMap::new();
        for night in self.rooms.iter().filter_map(|it| it.quote.as_ref()).flat_map(|it| &it.nights)
        {
            let total = totals
                .entry(night.night.0)
                .or_insert_with(|| Money { amount: 0, ..night.total.clone() });
            total.amount = total.amount.saturating_add(night.total.amount);
        }
        totals.iter().fold(Facts::default(), |all, (night, total)| {
            all.row(self.ctx.day(night), self.ctx.money(total))
        })
    }

    /// What cancelling would cost: each room's name, if there are several, and its sentences.
    pub fn policies(&self) -> Vec<(Option<&str>, Vec<String>)> {
        let priced = self.rooms.iter().filter_map(|room| Some((room, room.quote.as_ref()?)));
        let policies = priced.map(|(room, quote)| {
            let tiers = quote.cancellation.iter();
            let tiers: Vec<_> =
                tiers.map(|it| PolicyTier { until: it.until, fee: it.fee.clone() }).collect();
            let total = quote.amounts.total.clone();
            let fee_after = if tiers.is_empty() { Money { amount: 0, ..total } } else { total };
            let name = (self.rooms.len() > 1).then_some(room.name.as_str());
            let mut sentences =
                fee_sentences(self.ctx, &PolicyView { tiers, fee_after }, &quote.amounts.total);
            sentences.extend(date_rule(self.ctx, room.date_changes));
            (name, sentences)
        });
        policies.collect()
    }
}

/// What cancelling a booking's remaining rooms costs. The fee for changes is named apart from that.
pub fn policy(ctx: &PageContext, booking: &BookingView) -> Vec<String> {
    let retained = booking.balance.as_ref().map(|it| &it.retained).filter(|it| it.amount > 0);
    let mut policy = booking.policy.clone();
    for fee in policy.tiers.iter_mut().map(|it| &mut it.fee).chain([&mut policy.fee_after]) {
        fee.amount = fee.amount.saturating_sub(retained.map_or(0, |it| it.amount)).max(0);
    }
    let mut sentences = fee_sentences(ctx, &policy, &booking.total);
    if let Some(fee) = retained {
        let text = ctx.t("Besides that, the fee for changes of {0} remains.");
        sentences.push(text.with(ctx.money(fee)));
    }
    sentences
}

/// One sentence for each fee from now on.
fn fee_sentences(ctx: &PageContext, policy: &PolicyView, total: &Money) -> Vec<String> {
    let now = ctx.state.now_ms();
    let after = &policy.fee_after;
    let ahead = policy.tiers.iter().filter(|it| time_of(&it.until.0.to_string()) >= now);
    let mut sentences: Vec<String> = ahead
        .filter(|tier| tier.fee != *after)
        .map(|PolicyTier { until, fee }| match fee.amount {
            0 => ctx.t("Cancel for free until {0} (hotel time).").with(ctx.instant(until.0)),
            _ => ctx
                .t("Until {0} (hotel time), cancelling costs {1}.")
                .with(ctx.instant(until.0))
                .with(ctx.money(fee)),
        })
        .collect();
    sentences.push(match (after.amount, sentences.is_empty()) {
        (0, _) => ctx.t("Cancel for free until check-in.").to_owned(),
        (fee, true) if fee < total.amount => ctx.t("Cancelling costs {0}.").with(ctx.money(after)),
        (_, true) => ctx.t("Not refundable: cancelling costs {0}.").with(ctx.money(after)),
        (_, false) => ctx.t("After that, cancelling costs {0}.").with(ctx.money(after)),
    });
    sentences
}

/// The condition for moving a stay, if its plan has one.
pub fn date_rule(ctx: &PageContext, rule: DateChanges) -> Option<String> {
    (rule == DateChanges::WhileFree)
        .then(|| ctx.t("The dates can be moved only while cancelling is free.").to_owned())
}

/// What that condition means once cancelling costs a fee.
pub fn fixed_dates(ctx: &PageContext) -> &'static str {
    if ctx.is_portal() {
        ctx.t(
            "This rate no longer lets the guest move the dates, unless you override restrictions.",
        )
    } else {
        ctx.t("Cancelling is no longer free, so only the hotel can move this stay to other dates.")
    }
}

/// ` (Tue 13 Apr – Thu 15 Apr)`, or nothing if the part is the whole stay.
pub fn own_dates(ctx: &PageContext, part: Stay, whole: Stay) -> String {
    if part == whole {
        return String::new();
    }
    format!(" ({} – {})", ctx.day(part.check_in), ctx.day(part.check_out))
}

/// The log time of an instant in a view.
pub fn time_of(instant: &str) -> LogTimeMs {
    let ms = instant.parse::<Timestamp>().map_or(0, Timestamp::as_millisecond);
    LogTimeMs(ms.try_into().unwrap_or(0))
}

impl Room {
    /// `adults` and the ages of the `children` are those in each room.
    pub fn of(
        ctx: &PageContext,
        plan: Option<RatePlanId>,
        quantity: u16,
        adults: u8,
        children: &[u8],
    ) -> Self {
        let reader = ctx.state.reader();
        let plan = plan.and_then(|id| reader.rate_plan_by_id(id));
        let room_type = plan.as_ref().and_then(|plan| reader.room_type(plan.room_type));
        let name = room_type.as_ref().map_or("", |it| ctx.name(&it.draft.name));
        let party = party(ctx, adults, children);
        Self {
            room_type: name.to_owned(),
            name: format!("{quantity} × {name}"),
            date_changes: plan.as_ref().map(|plan| plan.draft.date_changes).unwrap_or_default(),
            plan: plan.map(|plan| plan_words(ctx, &plan, None)).unwrap_or_default(),
            party: if quantity > 1 { ctx.t("{0} in each room").with(party) } else { party },
            guests: RoomsView { quantity, adults, children_ages: children.to_vec() },
            quote: None,
        }
    }
}

/// Who sleeps in one room.
pub fn party(ctx: &PageContext, adults: u8, children: &[u8]) -> String {
    if children.is_empty() {
        return ctx.adults(adults);
    }
    let text = ctx.t("{0}, {1} (aged {2})").with(ctx.adults(adults));
    text.with(ctx.children(children.len())).with(ages(children))
}

/// The plan's name with the meals that were `sold`, or else with its own.
pub fn plan_words(ctx: &PageContext, plan: &RatePlan, sold: Option<MealPlan>) -> String {
    let meals = ctx.meals(sold.unwrap_or(plan.draft.meal_plan));
    let name = ctx.name(&plan.draft.name);
    if name.contains(meals) { name.to_owned() } else { format!("{name} · {meals}") }
}

impl Facts {
    #[must_use]
    pub fn row(mut self, name: impl Into<String>, value: impl Into<String>) -> Self {
        self.rows.push((name.into(), value.into(), false));
        self
    }

    #[must_use]
    pub fn total(mut self, name: impl Into<String>, value: impl Into<String>) -> Self {
        self.rows.push((name.into(), value.into(), true));
        self
    }

    #[must_use]
    pub fn unless_zero(self, ctx: &PageContext, name: impl Into<String>, money: &Money) -> Self {
        if money.amount == 0 { self } else { self.row(name, ctx.money(money)) }
    }

    /// Adds what a card is charged later.
    #[must_use]
    pub fn scheduled(mut self, ctx: &PageContext, balance: &BalanceView) -> Self {
        if let (Some(amount), Some(on)) = (&balance.scheduled, &balance.scheduled_on) {
            let name = ctx.t("Charged to the card on {0}").with(ctx.date(on));
            self = self.row(name, ctx.money(amount));
        }
        self
    }
}

impl<'a> Countdown<'a> {
    pub fn to(ctx: &'a PageContext, until: LogTimeMs) -> Self {
        Self { ctx, until_ms: until.0, left_ms: until.0.saturating_sub(ctx.state.now_ms().0) }
    }

    /// Whether an extension would add time. A waitlist's offer may have more.
    pub fn is_short(&self) -> bool {
        self.left_ms <= u64::from(HOLD_TTL_S_DEFAULT) * 1_000
    }

    fn text(&self) -> String {
        let left_s = self.left_ms / 1_000;
        match (left_s / 3_600, left_s / 60 % 60, left_s % 60) {
            (0, minutes, seconds) => format!("{minutes}:{seconds:02}"),
            (hours, minutes, seconds) => format!("{hours}:{minutes:02}:{seconds:02}"),
        }
    }
}

/// A refusal of a change or a cancellation, in a guest's words.
pub fn refusal(ctx: &PageContext, error: Error) -> Problem {
    match error {
        Error::Payment(PaymentError::FeeChanged { .. }) => fee_changed(ctx),
        Error::Payment(PaymentError::FeeTooHigh { most, currency }) => {
            let detail = ctx.t(
                "Enter at most {0}. A fee can only be lowered, and only a guest's own wish costs one.",
            );
            ctx.own_fault("/fee", detail.with(ctx.amount(most, currency)))
        }
        other => plainly(ctx, other.into()),
    }
}

/// A refusal of a stay without the names of the API's fields. It keeps its blockers.
pub fn plainly(ctx: &PageContext, problem: Problem) -> Problem {
    let sentence = match problem.code.as_str() {
        "inventory.insufficient" => ctx.t("Not enough rooms are free on these nights."),
        "stay.closed" | "rate.missing" => {
            ctx.t("The hotel does not sell this room on these nights.")
        }
        "stay.restricted" => ctx.t("The hotel does not allow this stay."),
        "promo.not_valid" | "promo.exhausted" => ctx.t("The promotion code cannot be used here."),
        "price.changed" => ctx.t("The price has changed. Check the new one, and confirm again."),
        "booking.dates_fixed" => fixed_dates(ctx),
        "booking.too_large" => ctx.t("This booking has too many different rooms. Make a second one."),
        "booking.state" if ctx.is_portal() && ctx.has_numbered_rooms() => {
            ctx.t("This is no longer possible for this booking.")
        }
        "booking.state" if ctx.is_portal() => ctx.t("This is no longer possible. Once a guest has arrived, only the check-out can change; on the day of arrival, undo the check-in first."),
        "booking.state" => {
            ctx.t("This is no longer possible for this booking. Please ask the hotel.")
        }
        "list.length" => ctx.t("Choose at least one room."),
        "stay.too_short" => {
            return ctx.own_fault("/check_out", ctx.t("Check-out must be after check-in."));
        }
        _ => return problem,
    };
    let mut plain = ctx.own_problem(sentence);
    plain.status = problem.status;
    let blockers = problem.blockers.iter().cloned();
    plain.with_blockers(blockers.map(|it| it.in_language(ctx.language)).collect())
}
