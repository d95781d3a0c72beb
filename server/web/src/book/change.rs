//! Changing a booking: other dates or rooms, with the difference shown first, and the guest's details.
//!
//! The preview is the page's query, so it changes nothing and can be reloaded.

use holdfast_api::doors::bookings::view;
use holdfast_app::bookings::Visible;
use holdfast_app::bookings::change::{Change, ChangeDraft};
use holdfast_app::principal::Principal;
use holdfast_contract::booking::BookingView;
use holdfast_contract::change::ChangeBody;
use holdfast_contract::hold::LineView;
use holdfast_contract::money::Money;
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::summary::{Facts, Summary, is_active, plainly, policy, refusal};
use super::wish::{Wish, ages};
use crate::ledger::expected_fee;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/change.html")]
struct Page<'a> {
    v: &'a Visit,
    booking: &'a BookingView,
    summary: Summary<'a>,
    /// Every rate plan of the hotel: its id, and its name with that of its room type.
    plans: Vec<(String, String)>,
    preview: Option<Preview<'a>>,
}

#[derive(Template)]
#[template(path = "book/details.html")]
struct GuestPage<'a> {
    v: &'a Visit,
    booking: &'a BookingView,
    summary: Summary<'a>,
}

/// The booking as it would be.
struct Preview<'a> {
    summary: Summary<'a>,
    money: Facts,
    policy: Vec<String>,
    /// With the new total.
    wish: Wish,
    /// What the hotel keeps besides the new total.
    fee: Amount,
}

/// The fields of one line, with their present values.
struct Line {
    name: String,
    plan: String,
    quantity: u16,
    adults: u8,
    ages: String,
}

pub async fn page(v: Visit, Id(id): Id<BookingId>) -> Answer {
    let caller = v.may_as_guest("get /v1/bookings/{id}").await?;
    let found = v.state.on_behalf_of(&caller).visible_booking(id).await?;
    let booking = &view(&v.state, &found.hotel, &found.booking);
    if found.archived || !is_active(booking) {
        return v.see(format!("/bookings/{id}"));
    }
    let wish = Wish::asked(&v).for_total(None);
    let tried = (!wish.0.is_empty()).then(|| dry_run(&v, &caller, &found, &wish)).transpose();
    let (v, after) = match tried {
        Ok(after) => (v, after),
        // A refused form says the same already.
        Err(_) if v.problem().is_some() => (v, None),
        Err(problem) => (v.with_problem(plainly(&v, problem)), None),
    };
    let preview = after.map(|after| Preview::of(&v, &found, &after, wish)).transpose()?;
    let products = v.state.reader().products_of(&found.hotel);
    let plans = products.iter().map(|(room, plan)| {
        (
            plan.id.to_string(),
            format!("{} · {}", v.name(&room.draft.name), v.name(&plan.draft.name)),
        )
    });
    let summary = Summary::of_booking(&v, booking)?;
    v.render(&Page { v: &v, booking, summary, plans: plans.collect(), preview })
}

fn draft(v: &Visit, wish: &Wish) -> Result<ChangeDraft, Problem> {
    let body = ChangeBody {
        check_in: wish.text("/check_in"),
        check_out: wish.text("/check_out"),
        lines: wish.lines(v)?,
        expected_total: wish.total(v)?,
        ..ChangeBody::default()
    };
    body.check()
}

fn dry_run(
    v: &Visit,
    caller: &Principal,
    found: &Visible,
    wish: &Wish,
) -> Result<Booking, Problem> {
    let by = v.state.on_behalf_of(caller);
    Ok(Change { by, found, version: None, draft: &draft(v, wish)? }.preview()?)
}

pub async fn stay(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may_as_guest("patch /v1/bookings/{id}").await?;
    let found = v.state.on_behalf_of(&caller).visible_booking(id).await?;
    let mut draft = draft(&v, &Wish::posted(&form))?;
    draft.cause.expected_fee = Some(expected_fee(&v, &form)?);
    submit(&v, &caller, (&found, &form), &draft).await?;
    v.done(format!("/bookings/{id}"), v.t("Your booking is changed."))
}

pub async fn guest_page(v: Visit, Id(id): Id<BookingId>) -> Answer {
    let caller = v.may_as_guest("get /v1/bookings/{id}").await?;
    let found = v.state.on_behalf_of(&caller).visible_booking(id).await?;
    let booking = &view(&v.state, &found.hotel, &found.booking);
    if found.archived || !is_active(booking) || booking.guest.is_none() {
        return v.see(format!("/bookings/{id}"));
    }
    v.render(&GuestPage { v: &v, booking, summary: Summary::of_booking(&v, booking)? })
}

pub async fn guest(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may_as_guest("patch /v1/bookings/{id}").await?;
    let body = json!({"guest": super::pay::guest(&form), "requests": form.text("/requests")});
    let draft = form.body::<ChangeBody>(body)?.check()?;
    let found = v.state.on_behalf_of(&caller).visible_booking(id).await?;
    submit(&v, &caller, (&found, &form), &draft).await?;
    v.done(format!("/bookings/{id}"), v.t("The guest's details are saved."))
}

async fn submit(
    v: &Visit,
    caller: &Principal,
    (found, form): (&Visible, &Form),
    draft: &ChangeDraft,
) -> Result<(), Problem> {
    let (by, key) = (v.state.on_behalf_of(caller), form.key(caller, &draft.meaning())?);
    let change = Change { by, found, version: Some(form.version()?), draft };
    Box::pin(change.submit(Some(key))).await.map_err(|error| refusal(v, error))?;
    Ok(())
}

impl<'a> Preview<'a> {
    fn of(v: &'a Visit, found: &Visible, changed: &Booking, wish: Wish) -> Result<Self, Problem> {
        let [before, after] =
            &[&*found.booking, changed].map(|it| view(&v.state, &found.hotel, it));
        let more = after.total.amount.saturating_sub(before.total.amount);
        let difference = Money { amount: more.saturating_abs(), ..after.total.clone() };
        let difference = match more {
            0 => v.t("The price stays the same").to_owned(),
            1.. => v.t("Costs {0} more").with(v.money(&difference)),
            _ => v.t("Costs {0} less").with(v.money(&difference)),
        };
        let mut money = Facts::default()
            .row(v.t("Total until now"), v.money(&before.total))
            .row(v.t("New total"), v.money(&after.total))
            .row(v.t("Price difference"), difference);
        if let Some(balance) = &after.balance {
            if let (Some(amount), Some(on)) = (&balance.scheduled, &balance.scheduled_on) {
                let name = v.t("Charged to the card on {0}").with(v.date(on));
                money = money.row(name, v.money(amount));
            }
            money = money
                .unless_zero(v, v.t("Not refunded, by the cancellation policy"), &balance.retained)
                .unless_zero(v, v.t("To pay at the hotel"), &balance.at_hotel);
            money = match (balance.due.amount, balance.refund.amount) {
                (0, 0) => money.total(v.t("To pay or get back now"), v.t("Nothing")),
                (0, _) => money.total(v.t("You get back"), v.money(&balance.refund)),
                _ => money.total(v.t("To pay now"), v.money(&balance.due)),
            };
        }
        let (summary, policy) = (Summary::of_booking(v, after)?, policy(v, &after.policy));
        let wish = wish.for_total(Some(&after.total));
        Ok(Self { summary, money, policy, wish, fee: changed.balance().retained })
    }
}

impl Page<'_> {
    fn earlier(&self) -> String {
        let stay = self.summary.stay;
        self.moved([stay.check_in.minus(1), stay.check_out.minus(1)])
    }

    fn later(&self) -> String {
        let stay = self.summary.stay;
        self.moved([stay.check_in.plus(1), stay.check_out.plus(1)])
    }

    fn moved(&self, [check_in, check_out]: [holdfast_engine::Night; 2]) -> String {
        format!("{}?/check_in={check_in}&/check_out={check_out}", self.v.path())
    }

    fn lines(&self) -> Vec<Line> {
        // A query has no empty values: ages that were removed must not come back.
        let is_typed = self.v.param("/lines/0/rate_plan_id").is_some();
        let line = |(at, line): (usize, &LineView)| Line {
            name: format!("/lines/{at}"),
            plan: line.rate_plan_id.map(|id| id.0.to_string()).unwrap_or_default(),
            quantity: line.quantity,
            adults: line.adults,
            ages: if is_typed { String::new() } else { ages(&line.children_ages) },
        };
        self.booking.lines.iter().enumerate().map(line).collect()
    }

    /// A plan that is no longer sold can be kept.
    fn plans_for(&self, line: &Line) -> Vec<(String, String)> {
        let is_sold = self.plans.iter().any(|(id, _)| *id == line.plan);
        let kept = (!is_sold).then(|| (line.plan.clone(), self.v.t("As booked").to_owned()));
        kept.into_iter().chain(self.plans.iter().cloned()).collect()
    }
}

impl Line {
    fn field(&self, name: &str) -> String {
        format!("{}/{name}", self.name)
    }
}
