//! A hotel's overview: the checklist up to its submission, and what an admin has said.

use holdfast_api_types::organisation::Status;
use holdfast_api_types::principal::Role;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::catalogue::moderation::Change;
use holdfast_marketplace::receipts::Receipts;

use super::address;
use super::hotel::is_placed;
use super::labels::Labels;
use crate::limits::PRICE_NIGHTS_SOUGHT;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/catalogue/overview.html")]
struct Overview<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    hotel: &'a Hotel,
    organisation: Status,
    change: Option<Change>,
    steps: Vec<Step>,
}

struct Step {
    title: &'static str,
    about: &'static str,
    /// After the hotel's address.
    path: &'static str,
    is_done: bool,
    /// The hotel cannot be submitted without it.
    is_required: bool,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}", get(page))
        .route("/partner/hotels/{id}/submit", post(submit))
}

async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListRoomTypes).await?;
    let app = &ctx.state.app;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    if ctx.is_limited() {
        return ctx.see(address(&hotel, "/desk"));
    }
    let has_seller = Receipts { app, caller: &caller }.seller(id)?.seller.is_some();
    ctx.render(&Overview {
        ctx: &ctx,
        say: Labels(&ctx),
        hotel: &hotel,
        organisation: app.partner_status(hotel.partner),
        change: app.change_of(&hotel),
        steps: steps(&ctx, &hotel, has_seller),
    })
}

async fn submit(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::SubmitHotel).await?;
    let done = ctx.state.on_behalf_of(&caller).submit_hotel(id, form.key(&caller, &())?).await?;
    ctx.done(address(&done.made, ""), ctx.t("Your hotel is submitted."))
}

fn steps(ctx: &PageContext, hotel: &Hotel, has_seller: bool) -> Vec<Step> {
    let step = |path, title, about, is_done| Step {
        title,
        about,
        path,
        is_done,
        is_required: path == "/rooms",
    };
    let draft = &hotel.draft;
    let description = &hotel.draft.description;
    let contact = ctx.state.contact_of(hotel);
    vec![
        step(
            "/listing",
            ctx.t("Name, description and place"),
            ctx.t("Describe the hotel, and give its exact place on the map."),
            is_placed(draft) && !(description.th.is_empty() && description.en.is_empty()),
        ),
        step(
            "/contact",
            ctx.t("Address, contact and house rules"),
            ctx.t("Guests find them on your page and in their confirmation."),
            !contact.address.th.is_empty() && !contact.phone.is_empty(),
        ),
        step(
            "/facilities",
            ctx.t("Type, stars and amenities"),
            ctx.t("Guests filter their search by these."),
            draft.amenities != 0,
        ),
        step(
            "/terms",
            ctx.t("Times, taxes and children"),
            ctx.t("The usual terms apply until you change them."),
            true,
        ),
        step(
            "/rooms",
            ctx.t("Room types and rate plans"),
            ctx.t("At least one room type with a rate plan."),
            !hotel.offerings.is_empty(),
        ),
        step(
            "/calendar",
            ctx.t("Prices and rooms to sell"),
            ctx.t("A night can be booked once it has a price and rooms."),
            ctx.state.has_night_to_sell(hotel, PRICE_NIGHTS_SOUGHT),
        ),
        step(
            "/photos",
            ctx.t("Photos"),
            ctx.t("The first photo is shown in search results."),
            ctx.cover(hotel).is_some(),
        ),
        step(
            "/payments",
            ctx.t("Payments and receipts"),
            ctx.t("Where PromptPay transfers go, and the business that your receipts name."),
            has_seller,
        ),
    ]
}

impl Overview<'_> {
    fn has_unpayable_plan(&self) -> bool {
        let app = &self.ctx.state.app;
        app.reader()
            .products_of(self.hotel)
            .iter()
            .any(|(_, plan)| !app.can_be_paid(self.hotel, plan))
    }

    fn done(&self) -> usize {
        self.steps.iter().filter(|step| step.is_done).count()
    }

    fn is_ready(&self) -> bool {
        self.steps.iter().all(|step| step.is_done || !step.is_required)
    }

    fn has_night_to_sell(&self) -> bool {
        self.ctx.state.has_night_to_sell(self.hotel, PRICE_NIGHTS_SOUGHT)
    }

    fn reason(&self) -> Option<&str> {
        self.change.as_ref()?.returned_because()
    }
}
