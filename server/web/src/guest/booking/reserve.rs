//! From a chosen room to a hold, and the page that asks again: after signing in, when the price has
//! changed, or when the rooms have gone.
//!
//! That page reads the offers anew. Its address has the wish, never the reason for asking.

use holdfast_api_types::hold::draft::{HoldDraft, LineDraft};
use holdfast_api_types::money::Money;
use holdfast_api_types::offer::{OfferState, OfferView};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::offers::OffersRequest;
use holdfast_engine::party::Party;
use holdfast_marketplace::search::offers::offers_view;

use super::summary::{Room, Summary, plainly};
use super::wish::Wish;
use crate::context::encoded;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/reserve.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    summary: Summary<'a>,
    /// With today's total.
    wish: Wish,
    state: OfferState,
    /// The total that the guest saw, and today's, if they differ.
    prices: Option<(Money, Money)>,
}

pub async fn reserve(ctx: PageContext, form: Form) -> Answer {
    let wish = Wish::posted(&form);
    if ctx.user.is_none() {
        return sign_in_first(&ctx, &wish);
    }
    let caller = ctx.may_as_guest("post /v1/holds").await?;
    let draft = wish.hold(&ctx)?.check()?;
    let key = form.key(&caller, &draft.meaning())?;
    let problem = match ctx.state.on_behalf_of(&caller).hold(&draft, key).await {
        Ok(held) => return ctx.see(format!("/holds/{}", held.made.terms.id)),
        Err(error) => Problem::from(error).of_stay(&draft),
    };
    match problem.code.as_str() {
        "price.changed" | "inventory.insufficient" => ctx.see(wish.address()),
        _ => Err(plainly(&ctx, problem)),
    }
}

/// The visitor comes back to the rooms that they have chosen.
pub fn sign_in_first(ctx: &PageContext, wish: &Wish) -> Answer {
    ctx.see(format!("/login?next={}", encoded(&wish.address())))
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may_as_guest("get /v1/hotels/{id}/offers").await?;
    let wish = Wish::asked(&ctx);
    let (draft, seen) = (wish.hold(&ctx)?.check()?, wish.total(&ctx)?);
    let id = draft.hotel.ok_or_else(|| Problem::not_found("hotel"))?;
    let (hotel, _) = ctx.state.app.visible_hotel(None, id)?;
    let (mut rooms, mut state) = (Vec::new(), OfferState::Available);
    for line in &draft.lines {
        let offer = offer(&ctx, &hotel, &draft, line)?;
        let alike = draft.lines.iter().filter(|other| other.room_type == line.room_type);
        let wanted: u32 = alike.map(|other| u32::from(other.quantity)).sum();
        state = match (state, offer.state) {
            (OfferState::Available, OfferState::Available) if offer.available < wanted => {
                OfferState::SoldOut
            }
            (OfferState::Closed, _) | (_, OfferState::Available) => state,
            (_, worse) => worse,
        };
        let room = Room::of(&ctx, line.rate_plan, (line.quantity, line.adults, &line.children));
        rooms.push(Room { quote: offer.quote, ..room });
    }
    let summary = Summary { ctx: &ctx, hotel, stay: draft.stay, rooms };
    let total = summary.price().map(|price| price.amounts.total);
    let wish = wish.for_total(total.as_ref());
    let prices = seen.zip(total).filter(|(seen, total)| seen != total);
    ctx.render(&Page { ctx: &ctx, summary, wish, state, prices })
}

fn offer(
    ctx: &PageContext,
    hotel: &Hotel,
    draft: &HoldDraft,
    line: &LineDraft,
) -> Result<OfferView, Problem> {
    let (reader, unknown) = (ctx.state.reader(), || Problem::not_found("rate_plan"));
    let plan = line.rate_plan.and_then(|id| reader.rate_plan_by_id(id)).ok_or_else(unknown)?;
    let party = Party::alike(line.quantity, line.adults, &line.children);
    let asked =
        OffersRequest { hotel, stay: draft.stay, party: &party, code: draft.promo.as_ref() };
    let offers = ctx.state.app.offers(asked).map_err(|error| plainly(ctx, error.into()))?;
    let place = (plan.room_type.0, plan.ix.0);
    let page = offers.page(1, |(room_type, other)| (room_type.ix.0, other.ix.0) < place);
    let found = offers_view(&offers, &page, None, reader, ctx.language).items.pop();
    found.filter(|offer| offer.rate_plan_id == plan.id.to_string()).ok_or_else(unknown)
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
