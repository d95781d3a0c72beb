//! A hotel's room types: their list with the rate plans, and adding, editing and removing one.

use std::sync::Arc;

use holdfast_api_types::limits::LIST_ITEMS_MAX;
use holdfast_api_types::page::{Page, Paging, of_positions};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::room_type::{RoomTypeBody, beds_of};
use holdfast_api_types::words::amenities;
use holdfast_engine::catalogue::{Hotel, HotelStatus, RatePlan, RoomType, RoomTypeDraft};
use holdfast_engine::ids::HotelId;

use super::editor::{Editor, Saved};
use super::labels::Labels;
use super::typed::{COUNT, Typed};
use super::{Within, address};
use crate::limits::{BEDS_ADDED_MAX, ROOM_TYPES_SHOWN_MAX};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/catalogue/list.html")]
struct List<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    hotel: &'a Hotel,
    room_types: Page<Arc<RoomType>>,
}

#[derive(Template)]
#[template(path = "partner/catalogue/room_type.html")]
struct Edit<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    hotel: &'a Hotel,
    /// `None` for a new one.
    room_type: Option<&'a RoomType>,
    e: Editor<'a>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/rooms", get(list))
        .route("/partner/hotels/{id}/rooms/new", get(new).post(add))
        .route("/partner/hotels/{id}/rooms/{item}", get(page).post(save))
        .route("/partner/hotels/{id}/rooms/{item}/remove", post(remove))
}

/// The room type of a path, if it is that hotel's and the caller manages it.
pub fn own(
    ctx: &PageContext,
    caller: &Principal,
    Within(hotel, id): &Within,
) -> Result<(Arc<RoomType>, Arc<Hotel>), Problem> {
    let found =
        id.parse().ok().and_then(|id| ctx.state.on_behalf_of(caller).own_room_type(id).ok());
    found.filter(|(_, of)| of.id == *hotel).ok_or_else(|| Problem::not_found("room_type"))
}

async fn list(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListRoomTypes).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let paging = Paging { limit: Some(ROOM_TYPES_SHOWN_MAX), ..ctx.query(&["cursor"])? };
    let room_types =
        of_positions(&paging, ctx.state.room_types_of(&hotel).map(|it| (it.ix.0, it)))?;
    ctx.render(&List { ctx: &ctx, say: Labels(&ctx), hotel: &hotel, room_types })
}

async fn new(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListRoomTypes).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let e = Editor::new(&ctx, ctx.path(), saved(None), None);
    ctx.render(&Edit { ctx: &ctx, say: Labels(&ctx), hotel: &hotel, room_type: None, e })
}

async fn page(ctx: PageContext, within: Within) -> Answer {
    let caller = ctx.may(Operation::GetRoomType).await?;
    let (found, hotel) = own(&ctx, &caller, &within)?;
    let mut saved = saved(Some(&found.draft));
    saved.each("/code", ctx.state.room_type_code(&found));
    let e = Editor::new(&ctx, ctx.path(), saved, Some(found.version));
    ctx.render(&Edit { ctx: &ctx, say: Labels(&ctx), hotel: &hotel, room_type: Some(&found), e })
}

async fn add(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateRoomType).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let body = read(&ctx, &form, &hotel, None)?;
    let key = form.key(&caller, &body.meaning()?)?;
    let added = ctx.state.on_behalf_of(&caller).add_room_type(id, &body, key).await?.made;
    let next = address(&hotel, format_args!("/rooms/plans/{}", added.id));
    ctx.done(next, ctx.t("The room type is added. Now give it a rate plan."))
}

async fn save(ctx: PageContext, within: Within, form: Form) -> Answer {
    let caller = ctx.may(Operation::UpdateRoomType).await?;
    let (found, hotel) = own(&ctx, &caller, &within)?;
    let body = read(&ctx, &form, &hotel, Some(&found.draft))?;
    let code = ctx.state.room_type_code(&found);
    if body.check()? != found.draft || form.optional("/code") != code.as_deref() {
        let version = Some(form.version()?);
        ctx.state.on_behalf_of(&caller).change_room_type(found.id, version, &body).await?;
    }
    ctx.done(address(&hotel, "/rooms"), ctx.t("Saved."))
}

async fn remove(ctx: PageContext, within: Within) -> Answer {
    let caller = ctx.may(Operation::DeleteRoomType).await?;
    let (found, hotel) = own(&ctx, &caller, &within)?;
    ctx.state.on_behalf_of(&caller).remove_room_type(found.id).await?;
    ctx.done(address(&hotel, "/rooms"), ctx.t("The room type is removed."))
}

fn bed_rows(draft: Option<&RoomTypeDraft>) -> usize {
    (draft.map_or(0, |it| beds_of(&it.beds).len()) + BEDS_ADDED_MAX).min(LIST_ITEMS_MAX)
}

/// A new room type begins as one for two adults and a child.
fn saved(draft: Option<&RoomTypeDraft>) -> Saved {
    let mut saved = Saved::default();
    saved.set("/max_adults", draft.map_or(2, |it| it.max_adults));
    saved.set("/max_children", draft.map_or(1, |it| it.max_children));
    saved.set("/max_occupancy", draft.map_or(3, |it| it.max_occupancy));
    let beds = draft.map(|it| beds_of(&it.beds)).unwrap_or_default();
    for number in 0..bed_rows(draft) {
        let bed = beds.get(number);
        saved.each(&format!("/beds/{number}/kind"), bed.map(|bed| &bed.kind));
        saved.set(format_args!("/beds/{number}/count"), bed.map_or(1, |bed| bed.count));
    }
    if let Some(draft) = draft {
        saved.text("/name", &draft.name);
        saved.each("/size_m2", Some(draft.size_m2).filter(|size| *size > 0));
        saved.each("/amenities", amenities(draft.amenities));
    }
    saved
}

fn read(
    ctx: &PageContext,
    form: &Form,
    hotel: &Hotel,
    before: Option<&RoomTypeDraft>,
) -> Result<RoomTypeBody, Problem> {
    let mut typed = Typed::new(ctx, form, hotel.draft.currency);
    let adults = typed.whole("/max_adults", 1..=*COUNT.end());
    let children = typed.whole("/max_children", 0..=COUNT.end() - 1);
    // A room with children has an adult.
    let least = adults.unwrap_or(1).max(children.unwrap_or(0) + 1);
    let guests = typed.whole("/max_occupancy", least..=*COUNT.end());
    let mut beds = Vec::new();
    for at in (0..LIST_ITEMS_MAX).map(|number| format!("/beds/{number}")) {
        if let Some(kind) = form.optional(&format!("{at}/kind")) {
            beds.push(json!({"kind": kind, "count": typed.whole(&format!("{at}/count"), 1..=20)}));
        }
    }
    let changes = json!({
        "name": typed.text("/name"),
        "code": form.text("/code"),
        "max_adults": adults,
        "max_children": children,
        "max_occupancy": guests,
        "beds": beds,
        "size_m2": typed.optional("/size_m2", 0..=10_000),
        "amenities": form.all("/amenities"),
    });
    typed.finish(before.map(RoomTypeBody::of), changes)
}

impl List<'_> {
    fn plans(&self, room_type: &RoomType) -> Vec<Arc<RatePlan>> {
        self.ctx.state.rate_plans_of(room_type).collect()
    }
}

impl Edit<'_> {
    fn title(&self) -> &str {
        self.room_type.map_or(self.ctx.t("Add a room type"), |it| self.ctx.name(&it.draft.name))
    }

    fn beds(&self) -> std::ops::Range<usize> {
        0..bed_rows(self.room_type.map(|it| &it.draft))
    }

    fn amenities(&self) -> u64 {
        self.room_type.map_or(0, |it| it.draft.amenities)
    }
}
