//! One hotel as an admin reviews it, and the decisions about it and about its changes.
//!
//! **Invariant:** an approval names the version or the change that the page showed.

use holdfast_api_types::hotel::{HotelBody, Status};
use holdfast_api_types::moderation::{ApprovalBody, ReturnBody, Verdict};
use holdfast_api_types::organisation::Status as PartnerStatus;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::ids::{ChangeId, HotelId};
use holdfast_marketplace::Error;
use holdfast_marketplace::catalogue::moderation::Change;
use holdfast_marketplace::catalogue::partners::Organisation;

use super::{labels, partners};
use crate::limits::{CONSOLE_SHORT_LIST_MAX, PRICE_NIGHTS_SOUGHT};
use crate::listing::point;
use crate::photos::Photo;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/review.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    body: HotelBody,
    status: Status,
    organisation: Organisation,
    owners: Vec<String>,
    change: Option<Change>,
    photos: Vec<Photo>,
}

struct Room {
    name: String,
    guests: u8,
    plans: String,
}

pub fn router() -> Router {
    Router::new()
        .route("/admin/hotels/{id}", get(page))
        .route("/admin/hotels/{id}/approve", post(approve))
        .route("/admin/hotels/{id}/return", post(return_hotel))
        .route("/admin/hotels/{id}/suspend", post(suspend))
        .route("/admin/changes/{id}/approve", post(approve_change))
        .route("/admin/changes/{id}/return", post(return_change))
}

async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListAllHotels).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    ctx.render(&Page {
        ctx: &ctx,
        hotel: &hotel,
        body: HotelBody::of(&hotel.draft),
        status: hotel.status.into(),
        organisation: ctx.state.app.organisation(hotel.partner)?,
        owners: partners::owners(&ctx, hotel.partner)?,
        change: ctx.state.app.change_of(&hotel),
        photos: ctx.photos(&hotel),
    })
}

impl Page<'_> {
    fn waiting_change(&self) -> Option<&Change> {
        self.change.as_ref().filter(|change| change.is_waiting())
    }

    fn returned_because(&self) -> Option<&str> {
        self.change.as_ref()?.returned_because()
    }

    fn has_night_to_sell(&self) -> bool {
        self.ctx.state.has_night_to_sell(self.hotel, PRICE_NIGHTS_SOUGHT)
    }

    fn point(&self) -> String {
        point(self.hotel.draft.lat_e6, self.hotel.draft.lon_e6)
    }

    fn rooms(&self) -> Vec<Room> {
        let ctx = self.ctx;
        let rooms = ctx.state.room_types_of(self.hotel).map(|room| {
            let plans = ctx.state.rate_plans_of(&room).take(CONSOLE_SHORT_LIST_MAX);
            let plans: Vec<_> = plans.map(|plan| ctx.name(&plan.draft.name).to_owned()).collect();
            let name = ctx.name(&room.draft.name).to_owned();
            Room { name, guests: room.draft.max_occupancy, plans: plans.join(" · ") }
        });
        rooms.collect()
    }
}

async fn approve(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ApproveHotel).await?;
    let ApprovalBody { version } = form.body(json!({"version": form.number("/version")?}))?;
    let key = Some(form.key(&caller, &version)?);
    let by = ctx.state.on_behalf_of(&caller);
    // Another admin may have been first.
    if by.own_hotel(id)?.status != HotelStatus::Live {
        by.set_hotel_status(id, version, HotelStatus::Live, key).await?;
    }
    ctx.done(form.page(), ctx.t("The hotel is approved and on sale."))
}

async fn return_hotel(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ReturnHotel).await?;
    let reason = ReturnBody { reason: form.text("/reason").to_owned() }.reason()?;
    ctx.state.on_behalf_of(&caller).return_hotel(id, &reason, form.key(&caller, &reason)?).await?;
    ctx.done(form.page(), ctx.t("The hotel is returned to the partner, with your reason."))
}

async fn suspend(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::SuspendHotel).await?;
    let key = Some(form.key(&caller, &())?);
    let by = ctx.state.on_behalf_of(&caller);
    by.set_hotel_status(id, None, HotelStatus::Suspended, key).await?;
    ctx.done(form.page(), ctx.t("The hotel is suspended. Guests cannot find it."))
}

async fn approve_change(ctx: PageContext, Id(id): Id<ChangeId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ApproveChange).await?;
    let key = form.key(&caller, &Verdict::Approved)?;
    let done = ctx.state.on_behalf_of(&caller).moderate(id, Verdict::Approved, key).await;
    done.map_err(|error| overtaken(&ctx, error))?;
    ctx.done(form.page(), ctx.t("The change is approved."))
}

async fn return_change(ctx: PageContext, Id(id): Id<ChangeId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ReturnChange).await?;
    let verdict = ReturnBody { reason: form.text("/reason").to_owned() }.check()?;
    let key = form.key(&caller, &verdict)?;
    let done = ctx.state.on_behalf_of(&caller).moderate(id, verdict, key).await;
    done.map_err(|error| overtaken(&ctx, error))?;
    ctx.done(form.page(), ctx.t("The change is returned to the partner, with your reason."))
}

/// A change that no longer waits is not found.
fn overtaken(ctx: &PageContext, error: Error) -> Problem {
    if !matches!(error, Error::NotFound(_)) {
        return error.into();
    }
    ctx.own_problem(
        ctx.t("This change was replaced or decided after you opened the page. Look again."),
    )
}
