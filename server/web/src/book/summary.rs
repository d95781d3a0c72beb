//! A stay as guests read it: hotel, dates, rooms, the parts of its price, and what cancelling costs.
//!
//! It words what the contract's views say, and calculates no price or fee.

use std::iter::repeat_n;
use std::sync::Arc;

use askama::filters::HtmlSafe;
use holdfast_app::Error;
use holdfast_app::error::PaymentError;
use holdfast_contract::booking::{BookingStatus, BookingView};
use holdfast_contract::hold::LineView;
use holdfast_contract::money::Money;
use holdfast_contract::quote::{PolicyTier, PolicyView, QuoteView, StayQuote};
use holdfast_contract::stay::RoomsView;
use holdfast_engine::catalogue::{Hotel, RatePlan};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::RatePlanId;
use holdfast_engine::limits::HOLD_TTL_S_DEFAULT;
use holdfast_engine::stay::Stay;
use jiff::Timestamp;

use super::wish::ages;
use crate::ledger::fee_changed;
use crate::limits::LINKED_ROOMS_MAX;
use crate::prelude::*;

/// The card beside a page.
#[derive(Template)]
#[template(path = "book/summary.html")]
pub struct Summary<'a> {
    pub v: &'a Visit,
    pub hotel: Arc<Hotel>,
    pub stay: Stay,
    pub rooms: Vec<Room>,
}

/// One line of a stay, in words.
pub struct Room {
    pub name: String,
    pub plan: String,
    pub party: String,
    pub guests: RoomsView,
    pub quote: Option<StayQuote>,
}

/// Names with their values. It displays as a description list.
#[derive(Default, Template)]
#[template(path = "book/facts.html")]
pub struct Facts {
    /// The last member says whether the row stands out.
    rows: Vec<(String, String, bool)>,
}

/// The time that is left of a hold, which a script counts down.
#[derive(Template)]
#[template(path = "book/countdown.html")]
pub struct Countdown<'a> {
    v: &'a Visit,
    until_ms: u64,
    left_ms: u64,
}

impl HtmlSafe for Summary<'_> {}
impl HtmlSafe for Facts {}
impl HtmlSafe for Countdown<'_> {}

impl<'a> Summary<'a> {
    pub fn of(
        v: &'a Visit,
        hotel: Arc<Hotel>,
        stay: Stay,
        sold: (&[LineView], &QuoteView),
    ) -> Self {
        let rooms = sold.0.iter().zip(&sold.1.lines).map(|(line, priced)| {
            let guests = (line.quantity, line.adults, line.children_ages.as_slice());
            let room = Room::of(v, line.rate_plan_id.map(|id| id.0), guests);
            Room { quote: Some(priced.quote.clone()), ..room }
        });
        Self { v, hotel, stay, rooms: rooms.collect() }
    }

    pub fn of_booking(v: &'a Visit, booking: &BookingView) -> Result<Self, Problem> {
        let hotel = booking.hotel_id.parse().ok().and_then(|id| v.state.reader().hotel_by_id(id));
        let dates = booking.check_in.parse().ok().zip(booking.check_out.parse().ok());
        let (hotel, (check_in, check_out)) = hotel.zip(dates).ok_or_else(Problem::internal)?;
        Ok(Self::of(v, hotel, Stay { check_in, check_out }, (&booking.lines, &booking.quote)))
    }

    pub fn hotel_name(&self) -> &str {
        self.v.name(&self.hotel.draft.name)
    }

    /// The hotel's page for these dates, and for these guests unless they are a large group.
    pub fn hotel_address(&self) -> String {
        let Stay { check_in, check_out } = self.stay;
        let dates = format!("/hotels/{}?check_in={check_in}&check_out={check_out}", self.hotel.id);
        let each = self.rooms.iter().flat_map(|it| repeat_n(&it.guests, it.guests.quantity.into()));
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
        let (v, stay) = (self.v, self.stay);
        format!("{} · {}", v.stay(stay.check_in, stay.check_out), v.nights(stay.nights()))
    }

    fn check_in_time(&self) -> String {
        self.v.t("{0} or later").with(self.v.time_of_day(self.hotel.draft.check_in_minute))
    }

    fn check_out_time(&self) -> String {
        self.v.t("{0} or earlier").with(self.v.time_of_day(self.hotel.draft.check_out_minute))
    }

    /// The nights and amounts of all rooms; `None` unless each has a price.
    pub fn price(&self) -> Option<StayQuote> {
        let quotes: Option<Vec<_>> = self.rooms.iter().map(|room| room.quote.clone()).collect();
        quotes?.into_iter().reduce(StayQuote::plus)
    }

    fn parts(&self, price: &StayQuote) -> Facts {
        let (v, amounts) = (self.v, &price.amounts);
        Facts::default()
            .row(v.t("Rooms, {0}").with(v.nights(self.stay.nights())), v.money(&amounts.room))
            .unless_zero(v, v.t("Service charge"), &amounts.service_charge)
            .unless_zero(v, v.t("VAT"), &amounts.vat)
            .unless_zero(v, v.t("Provincial fee"), &amounts.provincial_fee)
            .total(v.t("Total"), v.money(&amounts.total))
    }

    fn nightly(&self, price: &StayQuote) -> Facts {
        let nights = price.nights.iter();
        nights.fold(Facts::default(), |all, it| {
            all.row(self.v.day(it.night.0), self.v.money(&it.total))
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
            (name, policy(self.v, &PolicyView { tiers, fee_after }))
        });
        policies.collect()
    }
}

/// One sentence for each fee from now on.
pub fn policy(v: &Visit, policy: &PolicyView) -> Vec<String> {
    let (now, after) = (v.state.now_ms(), &policy.fee_after);
    let ahead = policy.tiers.iter().filter(|it| time_of(&it.until.0.to_string()) >= now);
    let mut sentences: Vec<String> = ahead
        .filter(|tier| tier.fee != *after)
        .map(|PolicyTier { until, fee }| match fee.amount {
            0 => v.t("Cancel for free until {0} (hotel time).").with(v.instant(until.0)),
            _ => v
                .t("Until {0} (hotel time), cancelling costs {1}.")
                .with(v.instant(until.0))
                .with(v.money(fee)),
        })
        .collect();
    sentences.push(match (after.amount, sentences.is_empty()) {
        (0, _) => v.t("Cancel for free until check-in.").to_owned(),
        (_, true) => v.t("Not refundable: cancelling costs {0}.").with(v.money(after)),
        (_, false) => v.t("After that, cancelling costs {0}.").with(v.money(after)),
    });
    sentences
}

/// The log time of an instant in a view.
pub fn time_of(instant: &str) -> LogTimeMs {
    let ms = instant.parse::<Timestamp>().map_or(0, Timestamp::as_millisecond);
    LogTimeMs(ms.try_into().unwrap_or(0))
}

impl Room {
    /// `guests` are the number of rooms, and the adults and the children's ages in each.
    pub fn of(v: &Visit, plan: Option<RatePlanId>, guests: (u16, u8, &[u8])) -> Self {
        let (reader, (quantity, adults, children)) = (v.state.reader(), guests);
        let plan = plan.and_then(|id| reader.rate_plan_by_id(id));
        let room_type = plan.as_ref().and_then(|plan| reader.room_type(plan.room_type));
        let name = room_type.as_ref().map_or("", |it| v.name(&it.draft.name));
        let mut party = v.adults(adults);
        if !children.is_empty() {
            let with = v.t("{0}, {1} (aged {2})").with(party);
            party = with.with(v.children(children.len())).with(ages(children));
        }
        Self {
            name: format!("{quantity} × {name}"),
            plan: plan.map(|plan| plan_words(v, &plan)).unwrap_or_default(),
            party: if quantity > 1 { v.t("{0} in each room").with(party) } else { party },
            guests: RoomsView { quantity, adults, children_ages: children.to_vec() },
            quote: None,
        }
    }
}

fn plan_words(v: &Visit, plan: &RatePlan) -> String {
    let meals = v.meals(plan.draft.meal_plan);
    let name = v.name(&plan.draft.name);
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
    pub fn unless_zero(self, v: &Visit, name: impl Into<String>, money: &Money) -> Self {
        if money.amount == 0 { self } else { self.row(name, v.money(money)) }
    }
}

impl<'a> Countdown<'a> {
    pub fn to(v: &'a Visit, until: LogTimeMs) -> Self {
        Self { v, until_ms: until.0, left_ms: until.0.saturating_sub(v.state.now_ms().0) }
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

/// Whether the stay lies ahead or goes on, so that it can be changed.
pub fn is_active(booking: &BookingView) -> bool {
    matches!(booking.status, BookingStatus::Confirmed | BookingStatus::CheckedIn)
}

/// A refusal of a change or a cancellation, in a guest's words.
pub fn refusal(v: &Visit, error: Error) -> Problem {
    match error {
        Error::Payment(PaymentError::FeeChanged { .. }) => fee_changed(v),
        other => plainly(v, other.into()),
    }
}

/// A refusal of a stay without the names of the API's fields. It keeps its blockers.
pub fn plainly(v: &Visit, problem: Problem) -> Problem {
    let sentence = match problem.code.as_str() {
        "inventory.insufficient" => v.t("Not enough rooms are free on these nights."),
        "stay.closed" | "rate.missing" => v.t("The hotel does not sell this room on these nights."),
        "stay.restricted" => v.t("The hotel does not allow this stay."),
        "promo.not_valid" | "promo.exhausted" => v.t("The promotion code cannot be used here."),
        "price.changed" => v.t("The price has changed. Check the new one, and confirm again."),
        "booking.state" => {
            v.t("This is no longer possible for this booking. Please ask the hotel.")
        }
        "stay.too_short" => {
            return v.own_fault("/check_out", v.t("Check-out must be after check-in."));
        }
        _ => return problem,
    };
    let mut plain = v.own_problem(sentence);
    plain.status = problem.status;
    let blockers = problem.blockers.iter().cloned();
    plain.with_blockers(blockers.map(|it| it.in_language(v.language)).collect())
}
