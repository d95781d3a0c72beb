//! From a chosen room to a hold, and the page that asks again: after signing in, when the price has
//! changed, or when the rooms have gone.
//!
//! That page reads the offers anew. Its address has the chosen rooms, never the reason for asking.

use holdfast_api_types::money::Money;
use holdfast_api_types::offer::OfferState;
use holdfast_marketplace::holds::preview::HoldPreview;

use super::stay_fields::StayFields;
use super::summary::{Room, Summary, plainly};
use crate::context::encoded;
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

pub async fn reserve(ctx: PageContext, form: Form) -> Answer {
    let fields = StayFields::of_form(&form);
    if ctx.user.is_none() {
        return sign_in_first(&ctx, &fields);
    }
    let caller = ctx.may_as_guest(Operation::CreateHold).await?;
    let draft = fields.hold(&ctx)?.check()?;
    let key = form.key(&caller, &draft.meaning())?;
    let problem = match ctx.state.on_behalf_of(&caller).hold(&draft, key).await {
        Ok(held) => return ctx.see(format!("/holds/{}", held.made.terms.id)),
        Err(error) => Problem::from(error).of_stay(&draft),
    };
    match problem.code.as_str() {
        "price.changed" | "inventory.insufficient" => ctx.see(fields.address()),
        _ => Err(plainly(&ctx, problem)),
    }
}

/// The visitor comes back to the rooms that they have chosen.
pub fn sign_in_first(ctx: &PageContext, fields: &StayFields) -> Answer {
    ctx.see(format!("/login?next={}", encoded(&fields.address())))
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may_as_guest(Operation::GetOffers).await?;
    let fields = StayFields::of_query(&ctx);
    let draft = fields.hold(&ctx)?.check()?;
    let seen = fields.total(&ctx)?;
    let preview = ctx.state.preview_hold(&draft).map_err(|error| plainly(&ctx, error.into()))?;
    let HoldPreview { hotel, state, quotes } = preview;
    let rooms = draft.lines.iter().zip(quotes).map(|(line, quote)| {
        let room = Room::of(&ctx, line.rate_plan, line.quantity, line.adults, &line.children);
        Room { quote, ..room }
    });
    let summary = Summary { ctx: &ctx, hotel, stay: draft.stay, rooms: rooms.collect() };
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
