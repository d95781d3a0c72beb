//! From a chosen room to a hold, and the page that asks again: after signing in, when the price has
//! changed, or when the rooms have gone.
//!
//! That page reads the offers anew. Its address has the chosen rooms, never the reason for asking.

use holdfast_api_types::money::Money;
use holdfast_api_types::offer::OfferState;
use holdfast_http::pages::ClientNetwork;

use super::stay_fields::StayFields;
use super::summary::{Summary, plainly};
use crate::context::encoded;
use crate::cookies::Cookie;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/reserve.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    summary: Summary<'a>,
    /// With today's total.
    fields: StayFields,
    state: OfferState,
    /// The total that the guest saw, and today's, if they differ.
    prices: Option<(Money, Money)>,
}

pub async fn reserve(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    let fields = StayFields::of_form(&form);
    let (caller, token) = if ctx.user.is_some() {
        (ctx.may_as_guest(Operation::CreateHold).await?, None)
    } else {
        // There are no visitors during an upgrade, or if an external issuer decides who is a guest.
        let Ok((visitor, token)) = ctx.visit(&form, from).await else {
            return sign_in_first(&ctx, &fields);
        };
        (ctx.admit(Operation::CreateHold, Some(visitor.into())).await?, token)
    };
    let draft = fields.hold(&ctx)?.check()?;
    let key = form.key(&caller, &draft.meaning())?;
    let selves = Vec::from_iter(ctx.guests().filter(|it| Some(it) != ctx.linked.as_ref()));
    let problem =
        match Box::pin(ctx.state.on_behalf_of(&caller).reserve(&draft, key, &selves)).await {
            Ok(hold) => {
                let reply = ctx.see(format!("/holds/{hold}"))?;
                return Ok(ctx.with_token(Cookie::Visitor, token.as_deref(), reply));
            }
            Err(error) => Problem::from(error).of_stay(&draft),
        };
    match problem.code.as_str() {
        "price.changed" | "inventory.insufficient" => ctx.see(fields.address()),
        // Others in the same network may have used it up. An account has its own.
        "hold.quota_exceeded" | "payment.too_many_failures" if ctx.user.is_none() => Ok(ctx
            .with_notice(
                sign_in_first(&ctx, &fields)?,
                ctx.t("To reserve these rooms, sign in with a verified e-mail address."),
            )),
        _ => Err(plainly(&ctx, problem)),
    }
}

/// The visitor comes back to the rooms that they have chosen.
pub fn sign_in_first(ctx: &PageContext, fields: &StayFields) -> Answer {
    ctx.see(format!("/login?next={}", encoded(&fields.address())))
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::GetOffers).await?;
    let fields = StayFields::of_query(&ctx);
    let draft = fields.hold(&ctx)?.check().map_err(|problem| plainly(&ctx, problem))?;
    let seen = fields.total(&ctx)?;
    let (summary, state) = Summary::of_wish(&ctx, &draft)?;
    let total = summary.price().map(|price| price.amounts.total);
    let fields = fields.for_total(total.as_ref());
    let prices = seen.zip(total).filter(|(seen, total)| seen != total);
    ctx.render(&Page { ctx: &ctx, summary, fields, state, prices })
}

impl Page<'_> {
    fn title(&self) -> &'static str {
        match self.state {
            OfferState::Available if self.prices.is_some() => self.ctx.t("The price has changed"),
            OfferState::Available => self.ctx.t("Your room is available"),
            OfferState::HeldOut | OfferState::SoldOut => {
                self.ctx.t("Sorry, this room has been taken")
            }
            OfferState::Closed => self.ctx.t("Sorry, this room is not on sale for this stay"),
        }
    }
}
