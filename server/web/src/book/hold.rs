//! A hold's page, where the guest gives their details and pays, and its extension and release.

use holdfast_api::doors::holds::view;
use holdfast_app::error::PaymentError;
use holdfast_app::{Error, instant};
use holdfast_contract::hold::{HoldStatus, HoldView};
use holdfast_engine::Code;
use holdfast_engine::command::Principal;
use holdfast_engine::hold::Status;
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::limits::HOLD_TTL_S_DEFAULT;
use http::{HeaderValue, header};

use super::pay::Ways;
use super::summary::{Countdown, Facts, Summary};
use super::wish::Wish;
use crate::cookies::Cookie;
use crate::limits::HOLD_S_REMEMBERED;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/hold.html")]
struct Page<'a> {
    v: &'a Visit,
    hold: &'a HoldView,
    summary: Summary<'a>,
    countdown: Countdown<'a>,
    ways: Ways,
    name: &'a str,
    email: &'a str,
}

/// A hold that is over, or is being paid for.
#[derive(Template)]
#[template(path = "book/hold_state.html")]
struct StatePage<'a> {
    v: &'a Visit,
    status: HoldStatus,
    summary: Summary<'a>,
    again: Wish,
    /// The form of a payment without an answer. Only the same values can continue it.
    unanswered: Option<Wish>,
}

/// A hold that waits for its guest to pay on the card provider's page.
#[derive(Template)]
#[template(path = "book/card.html")]
struct CardPage<'a> {
    v: &'a Visit,
    summary: Summary<'a>,
    countdown: Countdown<'a>,
    until: String,
    /// The provider's page.
    url: &'a str,
    abandon: String,
}

/// Also where a guest comes back from the card provider, whose answer then makes the booking.
pub async fn page(v: Visit, Id(id): Id<HoldId>) -> Answer {
    let caller = v.may_as_guest("get /v1/holds/{id}").await?;
    let (held, hotel) = v.state.on_behalf_of(&caller).visible_hold(Some(id))?;
    let status = held.status_at(v.state.now_ms());
    let mut card = None;
    if let Status::Confirming(payment) = status
        && let Some(checkout) = v.state.app().checkout(BookingId(payment.intent))?
    {
        let booking = BookingId(payment.intent);
        match Box::pin(v.state.app().continue_checkout(&checkout)).await {
            Ok(_) => return v.see(format!("/bookings/{booking}?new=1")),
            Err(Error::Payment(PaymentError::RequiresAction { url })) => {
                card = Some((booking, url));
            }
            Err(Error::Refused(refused)) if refused.refusal.code == Code::PaymentDeclined => {
                return v.done(format!("/holds/{id}"), declined(&v));
            }
            // The page says that the payment is in progress, and asks again.
            Err(_) => {}
        }
    }
    let until = instant::local(held.expires_ms, &hotel.zone);
    let hold = view(&v.state, &hotel, &held, status)?;
    let ways = Ways::of(&v, &hotel, &held.terms)?;
    let summary = Summary::of(&v, hotel, held.terms.stay(), (&hold.lines, &hold.quote));
    if let Some((booking, url)) = card {
        let mut reply = v.render(&CardPage {
            v: &v,
            summary,
            countdown: Countdown::to(&v, held.expires_ms),
            until: v.clock(until),
            url: &url,
            abandon: format!("/bookings/{booking}/abandon"),
        })?;
        if v.param("pay").is_some()
            && let Ok(refresh) = HeaderValue::try_from(format!("0; url={url}"))
        {
            reply.headers_mut().insert(header::REFRESH, refresh);
        }
        return Ok(reply);
    }
    match status {
        Status::Confirmed(booking) => v.see(format!("/bookings/{booking}")),
        Status::Confirming(payment) if hold.status == HoldStatus::AwaitingPayment => {
            v.see(format!("/bookings/{}?new=1", BookingId(payment.intent)))
        }
        Status::Active => {
            let user = v.user.as_ref();
            let mut reply = v.render(&Page {
                v: &v,
                hold: &hold,
                summary,
                countdown: Countdown::to(&v, held.expires_ms),
                ways,
                name: user.and_then(|it| it.name.as_deref()).unwrap_or_default(),
                email: user.map_or("", |it| &it.email),
            })?;
            v.frame.jar.set(reply.headers_mut(), Cookie::Held, &id.to_string(), HOLD_S_REMEMBERED);
            Ok(reply)
        }
        _ => {
            let is_open = v.problem().is_some_and(|it| it.status.is_server_error());
            let form = v.refused_form().filter(|form| is_open && form.action() == "/bookings");
            let (again, unanswered) = (Wish::again(&hold), form.map(Wish::posted));
            v.render(&StatePage { v: &v, status: hold.status, summary, again, unanswered })
        }
    }
}

pub async fn extend(v: Visit, Id(id): Id<HoldId>, form: Form) -> Answer {
    let caller = v.may_as_guest("post /v1/holds/{id}/extend").await?;
    let key = form.key(&caller, &HOLD_TTL_S_DEFAULT)?;
    match v.state.on_behalf_of(&caller).extend_hold(id, HOLD_TTL_S_DEFAULT, key).await {
        Ok(_) => v.done(format!("/holds/{id}"), v.t("You have more time.")),
        Err(error) => refused(&v, id, error),
    }
}

pub async fn release(v: Visit, Id(id): Id<HoldId>) -> Answer {
    let caller = v.may_as_guest("delete /v1/holds/{id}").await?;
    match v.state.on_behalf_of(&caller).release_hold(id).await {
        Ok(_) => v.see(format!("/holds/{id}")),
        Err(error) => refused(&v, id, error),
    }
}

/// If the hold has moved on since its page was shown, that page says best what became of it.
pub fn refused(v: &Visit, id: HoldId, error: Error) -> Answer {
    let problem = Problem::from(error).of_hold(Some(id));
    match problem.code.as_str() {
        "hold.expired" | "hold.released" | "hold.confirming" | "hold.already_confirmed" => {
            v.see(format!("/holds/{id}"))
        }
        "payment.declined" => Err(v.own_problem(declined(v))),
        _ => Err(problem),
    }
}

fn declined(v: &Visit) -> &'static str {
    v.t("The card was declined, and nothing was charged. Try another card or another way to pay.")
}

impl Visit {
    /// A reminder of rooms that wait for this guest, and their address; not on their own pages.
    pub(crate) fn unfinished(&self) -> Option<(String, String)> {
        let (id, user) = self.last_hold.zip(self.user.as_ref())?;
        let hold = self.state.reader().hold(id)?;
        let is_here = match hold.status_at(self.state.now_ms()) {
            Status::Active => false,
            Status::Confirming(payment) => {
                self.path().ends_with(&BookingId(payment.intent).to_string())
            }
            _ => return None,
        };
        let is_own = hold.terms.principal == Principal::Guest(user.principal.user.0);
        if is_here || !is_own || self.path().starts_with("/holds") {
            return None;
        }
        let hotel = self.state.reader().hotel(hold.terms.hotel)?;
        let until = self.clock(instant::local(hold.expires_ms, &hotel.zone));
        let text = self.t("Until {0}, rooms are held for you at {1}.");
        Some((text.with(until).with(self.name(&hotel.draft.name)), format!("/holds/{id}")))
    }
}

impl Page<'_> {
    fn action(&self, verb: &str) -> String {
        format!("/holds/{}/{verb}", self.hold.id.0)
    }

    /// What is paid when.
    fn schedule(&self) -> Facts {
        let (v, quote) = (self.v, &self.hold.quote);
        let mut rest = quote.amounts.total.clone();
        rest.amount = rest.amount.saturating_sub(quote.deposit.amount);
        let later = match self.hold.balance_due_on {
            Some(on) => {
                v.t("Charged to the card on {0}, or else due at the hotel").with(v.date(on.0))
            }
            None => v.t("To pay at the hotel").to_owned(),
        };
        Facts::default()
            .total(v.t("To pay now"), v.money(&quote.deposit))
            .unless_zero(v, later, &rest)
    }
}

impl StatePage<'_> {
    fn title(&self) -> &'static str {
        match self.status {
            HoldStatus::Released => self.v.t("You have released these rooms"),
            HoldStatus::Expired => self.v.t("The time to book has run out"),
            _ => self.v.t("Your payment is in progress"),
        }
    }
}
