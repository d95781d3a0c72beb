//! The date picker of a hotel: two months with the lowest price of each night and its closed days.
//!
//! Its days are the buttons of a form: the first press names the arrival, the second the departure.
//! A script only saves the loading of the page in between.

use holdfast_api_types::calendar::DayView;
use holdfast_api_types::offer::OfferState;
use holdfast_engine::Night;
use holdfast_engine::calendar::Span;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::limits::CALENDAR_DAYS_MAX;

use super::query_string::QueryString;
use super::trip::Trip;
use super::{hotel, labels};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/search/calendar.html")]
pub struct Calendar<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    /// The hidden fields.
    kept: QueryString,
    /// The chosen arrival, while the departure is open.
    arrival: Option<Night>,
    months: Vec<Month>,
    earlier: Option<Night>,
    later: Option<Night>,
    adults: u8,
    /// Says what to do next.
    prompt: String,
}

impl askama::filters::HtmlSafe for Calendar<'_> {}

struct Month {
    first: Night,
    /// From Monday to Sunday.
    weeks: Vec<Vec<Option<Day>>>,
}

struct Day {
    night: Night,
    number: i8,
    /// The price, or a word for why there is none.
    note: String,
    /// The same for screen readers.
    spoken: String,
    is_open: bool,
    is_chosen: bool,
}

/// The calendar alone, for the script.
pub async fn part(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    ctx.may_anyone(Operation::GetCalendar).await?;
    let (hotel, mut trip) = hotel::open(&ctx, id)?;
    trip.read(&ctx)?;
    ctx.render(&Calendar::of(&ctx, &hotel, &trip)?)
}

impl<'a> Calendar<'a> {
    pub fn of(ctx: &'a PageContext, hotel: &'a Hotel, trip: &Trip) -> Result<Self, Problem> {
        let end = ctx.state.reader().window().map_or(trip.today, |(_, end)| end).max(trip.today);
        // A button comes after the hidden field of its name.
        let night = |name: &str| {
            ctx.read_date(name, &ctx.params().filter(|it| it.0 == name).last()?.1).ok()
        };
        let arrival = night("arrive").filter(|it| (trip.today..end).contains(it));
        let first = first_of(night("month").unwrap_or(trip.stay.check_in).clamp(trip.today, end));
        let second = month_after(first);
        let after = month_after(month_after(first));
        let arrival = arrival.filter(|it| it.plus(CALENDAR_DAYS_MAX) >= after);
        let from = arrival.map_or(first, |arrival| arrival.min(first));
        let rooms = trip.room_choices();
        let adults = trip.adults.div_ceil(rooms.1.unwrap_or(rooms.0));
        let adults = u8::try_from(adults).unwrap_or(u8::MAX);
        let span = Span { hotel: hotel.ix, from, to: after.minus(1), adults };
        let days = ctx.state.calendar_of(hotel, span, ctx.language)?.days;
        let picker = Picker { ctx, trip, from, days: &days, arrival };
        let kept = hotel::query(ctx, trip).with("month", first);
        Ok(Self {
            ctx,
            hotel,
            kept: arrival.into_iter().fold(kept, |kept, arrival| kept.with("arrive", arrival)),
            arrival,
            months: vec![picker.month(first, second), picker.month(second, after)],
            earlier: (first > trip.today).then(|| first_of(first.minus(1))),
            later: (after <= end).then_some(second),
            adults,
            prompt: picker.prompt(),
        })
    }

    /// Whether the guest is using it.
    pub fn is_in_use(&self) -> bool {
        self.ctx.param("month").is_some()
    }

    fn weekdays(&self) -> Vec<&'static str> {
        (1..=7_i8).map(|number| self.ctx.weekday(number)).collect()
    }

    /// The name of a day's button: a day after the arrival ends the stay, any other begins it anew.
    fn role_of(&self, day: &Day) -> &'static str {
        if self.arrival.is_some_and(|arrival| day.night > arrival) { "depart" } else { "arrive" }
    }
}

/// Decides which days can be pressed.
struct Picker<'a> {
    ctx: &'a PageContext,
    trip: &'a Trip,
    /// The night of the first of `days`.
    from: Night,
    days: &'a [DayView],
    arrival: Option<Night>,
}

impl Picker<'_> {
    fn view(&self, night: Night) -> Option<&DayView> {
        self.days.get(usize::from(night.0.checked_sub(self.from.0)?))
    }

    fn month(&self, first: Night, end: Night) -> Month {
        let blanks = (0..first.weekday()).map(|_| None);
        let mut days = blanks.chain(first.until(end).map(|night| self.day(night))).peekable();
        let mut weeks = Vec::new();
        while days.peek().is_some() {
            weeks.push((0..7).map(|_| days.next().flatten()).collect());
        }
        Month { first, weeks }
    }

    fn day(&self, night: Night) -> Option<Day> {
        let ctx = self.ctx;
        let view = self.view(night)?;
        let stay = self.trip.stay;
        let note = match (&view.price, view.state) {
            (Some(price), _) => labels::whole(price),
            (None, OfferState::HeldOut | OfferState::SoldOut) => ctx.t("Full").to_owned(),
            (None, _) => "–".to_owned(),
        };
        let (is_open, is_chosen) = match self.arrival {
            Some(arrival) if night > arrival => (self.may_leave(arrival, night), false),
            Some(arrival) => (view.can_arrive, night == arrival),
            None => (view.can_arrive, (stay.check_in..=stay.check_out).contains(&night)),
        };
        let price = view.price.as_ref().map(|price| labels::rounded(ctx, price));
        let state = price.or_else(|| view.reason_label.clone()).unwrap_or_default();
        let spoken = format!("{}, {state}", ctx.day(night));
        Some(Day { night, number: night.date().day(), note, spoken, is_open, is_chosen })
    }

    /// By the calendar, which looks at each day alone. The offers have the last word.
    fn may_leave(&self, arrival: Night, departure: Night) -> bool {
        let lengths = self.view(arrival).and_then(|it| Some(it.min_stay?..=it.max_stay?));
        lengths.is_some_and(|lengths| lengths.contains(&(departure.0 - arrival.0)))
            && self.view(departure).is_some_and(|it| it.can_depart)
            && arrival.until(departure).all(|it| self.view(it).is_some_and(|it| it.available > 0))
    }

    fn prompt(&self) -> String {
        let ctx = self.ctx;
        let Some(arrival) = self.arrival else {
            return ctx.t("Choose the day you arrive.").to_owned();
        };
        let text = ctx.t("You arrive on {0}. Now choose the day you leave.").with(ctx.day(arrival));
        match self.view(arrival).and_then(|it| it.min_stay).filter(|nights| *nights > 1) {
            Some(nights) => {
                format!("{text} {}", ctx.t("Stay at least {0}.").with(ctx.nights(nights)))
            }
            None => text,
        }
    }
}

fn first_of(night: Night) -> Night {
    night.minus(u16::from(night.date().day().unsigned_abs()) - 1)
}

fn month_after(first: Night) -> Night {
    first.plus(first.date().days_in_month().unsigned_abs().into())
}
