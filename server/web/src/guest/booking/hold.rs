//! A hold's page, where the guest gives their details and pays, and its extension and release.

use holdfast_api_types::error::PaymentError;
use holdfast_api_types::hold::{HoldStatus, HoldView};
use holdfast_api_types::instant;
use holdfast_engine::Code;
use holdfast_engine::hold::Status;
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::limits::HOLD_TTL_S_DEFAULT;
use holdfast_marketplace::Error;
use holdfast_marketplace::holds::view::show_hold;
use http::{HeaderValue, header};

use super::guest_fields::GuestFields;
use super::pay::PaymentMethods;
use super::stay_fields::StayFields;
use super::summary::{Countdown, Facts, Summary};
use crate::cookies::Cookie;
use crate::limits::HOLD_S_REMEMBERED;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/hold.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hold: &'a HoldView,
    summary: Summary<'a>,
    countdown: Countdown<'a>,
    methods: PaymentMethods,
    who: GuestFields,
}

/// A hold that is over, or is being paid for.
#[derive(Template)]
#[template(path = "guest/booking/hold_state.html")]
struct StatePage<'a> {
    ctx: &'a PageContext,
    status: HoldStatus,
    summary: Summary<'a>,
    again: StayFields,
    /// The form of a payment without an answer. Only the same values can continue it.
    unanswered: Option<StayFields>,
}

/// A hold that waits for its guest to pay on the card provider's page.
#[derive(Template)]
#[template(path = "guest/booking/card.html")]
struct CardPage<'a> {
    ctx: &'a PageContext,
    summary: Summary<'a>,
    countdown: Countdown<'a>,
    until: String,
    /// The provider's page.
    url: &'a str,
    abandon: String,
}

/// Also where a guest comes back from the card provider, whose answer then makes the booking.
pub async fn page(ctx: PageContext, Id(id): Id<HoldId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::GetHold).await?;
    let (held, hotel) = ctx.state.on_behalf_of(&caller).visible_hold(Some(id))?;
    let status = held.status_at(ctx.state.now_ms());
    let mut card = None;
    if let Status::Confirming(payment) = status
        && let Some(checkout) = ctx.state.app.checkout(BookingId(payment.intent))?
    {
        let booking = BookingId(payment.intent);
        match Box::pin(ctx.state.app.continue_checkout(&checkout)).await {
            Ok(_) => return ctx.see(format!("/bookings/{booking}?new=1")),
            Err(Error::Payment(PaymentError::RequiresAction { url })) => {
                card = Some((booking, url));
            }
            Err(Error::Refused(refused)) if refused.refusal.code == Code::PaymentDeclined => {
                return ctx.done(format!("/holds/{id}"), declined(&ctx));
            }
            // The page says that the payment is in progress, and asks again.
            Err(_) => {}
        }
    }
    let until = instant::local(held.expires_ms, &hotel.zone);
    let hold = show_hold(&ctx.state.app, &hotel, &held, status)?;
    let options = ctx.state.on_behalf_of(&caller).payment_options(&hotel, &held.terms)?;
    let methods = PaymentMethods::of(&ctx, options);
    let summary = Summary::of(&ctx, &hotel, &held.terms);
    if let Some((booking, url)) = card {
        let mut reply = ctx.render(&CardPage {
            ctx: &ctx,
            summary,
            countdown: Countdown::to(&ctx, held.expires_ms),
            until: ctx.clock(until),
            url: &url,
            abandon: format!("/bookings/{booking}/abandon"),
        })?;
        if ctx.param("pay").is_some()
            && let Ok(refresh) = HeaderValue::try_from(format!("0; url={url}"))
        {
            reply.headers_mut().insert(header::REFRESH, refresh);
        }
        return Ok(reply);
    }
    match status {
        Status::Confirmed(booking) => ctx.see(format!("/bookings/{booking}")),
        Status::Confirming(payment) if hold.status == HoldStatus::AwaitingPayment => {
            ctx.see(format!("/bookings/{}?new=1", BookingId(payment.intent)))
        }
        Status::Active => {
            let user = ctx.user.as_ref();
            let who = GuestFields {
                name: user.and_then(|it| it.name.clone()).unwrap_or_default(),
                email: user.map(|it| it.email.clone()).unwrap_or_default(),
                ..GuestFields::new(&summary, &[])
            };
            let mut reply = ctx.render(&Page {
                ctx: &ctx,
                hold: &hold,
                summary,
                countdown: Countdown::to(&ctx, held.expires_ms),
                methods,
                who,
            })?;
            ctx.site.jar.set(reply.headers_mut(), Cookie::Held, &id.to_string(), HOLD_S_REMEMBERED);
            Ok(reply)
        }
        _ => {
            let is_open = ctx.problem().is_some_and(|it| it.status.is_server_error());
            let form = ctx.refused_form().filter(|form| is_open && form.action() == "/bookings");
            let again = StayFields::again(&hold);
            let unanswered = form.map(StayFields::of_form);
            ctx.render(&StatePage { ctx: &ctx, status: hold.status, summary, again, unanswered })
        }
    }
}

pub async fn extend(ctx: PageContext, Id(id): Id<HoldId>, form: Form) -> Answer {
    let caller = ctx.may_as_guest(Operation::ExtendHold).await?;
    let key = form.key(&caller, &HOLD_TTL_S_DEFAULT)?;
    match ctx.state.on_behalf_of(&caller).extend_hold(id, HOLD_TTL_S_DEFAULT, key).await {
        Ok(_) => ctx.done(format!("/holds/{id}"), ctx.t("You have more time.")),
        Err(error) => refused(&ctx, id, error),
    }
}

pub async fn release(ctx: PageContext, Id(id): Id<HoldId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::ReleaseHold).await?;
    match ctx.state.on_behalf_of(&caller).release_hold(id).await {
        Ok(_) => ctx.see(format!("/holds/{id}")),
        Err(error) => refused(&ctx, id, error),
    }
}

/// If the hold has moved on since its page was shown, that page says best what became of it.
pub fn refused(ctx: &PageContext, id: HoldId, error: Error) -> Answer {
    let problem = Problem::from(error).of_hold(Some(id));
    match problem.code.as_str() {
        "hold.expired" | "hold.released" | "hold.confirming" | "hold.already_confirmed" => {
            ctx.see(format!("/holds/{id}"))
        }
        "payment.declined" => Err(ctx.own_problem(declined(ctx))),
        _ => Err(problem),
    }
}

fn declined(ctx: &PageContext) -> &'static str {
    ctx.t("The card was declined, and nothing was charged. Try another card or another way to pay.")
}

impl PageContext {
    /// A reminder of rooms that wait for this guest, and their address; not on their own pages.
    pub(crate) fn unfinished(&self) -> Option<(String, String)> {
        let id = self.last_hold?;
        let hold = self.state.reader().hold(id)?;
        let is_here = match hold.status_at(self.state.now_ms()) {
            Status::Active => false,
            Status::Confirming(payment) => {
                self.path().ends_with(&BookingId(payment.intent).to_string())
            }
            _ => return None,
        };
        let is_own = self.guests().any(|guest| guest.acting() == hold.terms.principal);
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

    /// Where a guest goes on to pay at the hotel.
    fn account_address(&self) -> String {
        let again = StayFields::again(self.hold).address();
        match &self.ctx.user {
            Some(_) if self.ctx.is_visiting() => again,
            Some(_) => "/profile".to_owned(),
            None => format!("/login?next={}", crate::context::encoded(&again)),
        }
    }

    /// What is paid when.
    fn schedule(&self) -> Facts {
        let ctx = self.ctx;
        let quote = &self.hold.quote;
        let mut rest = quote.amounts.total.clone();
        rest.amount = rest.amount.saturating_sub(quote.deposit.amount);
        let later = match self.hold.balance_due_on {
            Some(on) => {
                ctx.t("Charged to the card on {0}, or else due at the hotel").with(ctx.date(on.0))
            }
            None => ctx.t("To pay at the hotel").to_owned(),
        };
        Facts::default()
            .total(ctx.t("To pay now"), ctx.money(&quote.deposit))
            .unless_zero(ctx, later, &rest)
    }
}

impl StatePage<'_> {
    fn title(&self) -> &'static str {
        match self.status {
            HoldStatus::Released => self.ctx.t("These rooms were released"),
            HoldStatus::Expired => self.ctx.t("The time to book has run out"),
            _ => self.ctx.t("Your payment is in progress"),
        }
    }
}
