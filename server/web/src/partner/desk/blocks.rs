//! Rooms that are set aside for groups: the list, and one block with its pickup.
//!
//! A form has a number for each room type; those without one are not in the block.

use axum::extract::Path;
use holdfast_api_types::block::{BlockBody, BlockFields};
use holdfast_api_types::page::{Page as Listed, of_ids};
use holdfast_engine::Night;
use holdfast_engine::block::{Block, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{BlockId, HotelId};
use holdfast_engine::limits::{BLOCK_LINES_MAX, LINE_QUANTITY_MAX};
use holdfast_marketplace::catalogue::check_version;

use super::stays::room_name;
use super::table::{Cell, Row, Table};
use super::{in_hotel, no_page};
use crate::field::{Field, Fields};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/blocks.html")]
struct List<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    blocks: Listed<Block>,
}

#[derive(Template)]
#[template(path = "partner/desk/block.html")]
struct One<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    block: &'a Block,
}

/// The fields of a new block, or of one that is changed.
#[derive(Template)]
#[template(path = "partner/desk/block_fields.html")]
struct Editor<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    f: &'a Fields<'a>,
    block: Option<&'a Block>,
}

impl askama::filters::HtmlSafe for Editor<'_> {}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/blocks", get(list).post(add))
        .route("/partner/hotels/{id}/blocks/{block}", get(one))
        .route("/partner/blocks/{id}/change", post(change))
        .route("/partner/blocks/{id}/release", post(release))
}

async fn list(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListBlocks).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let reader = ctx.state.reader();
    // Newest first.
    let ids = reader.blocks_of(hotel.ix).into_iter().map(|id| (u128::MAX - id.0, id));
    let Listed { items, next_cursor } = of_ids(&ctx.query(&["cursor"])?, ids)?;
    let items = items.into_iter().filter_map(|id| reader.block(id)).collect();
    ctx.render(&List { ctx: &ctx, hotel: &hotel, blocks: Listed { items, next_cursor } })
}

async fn one(ctx: PageContext, ids: Path<(String, String)>) -> Answer {
    let caller = ctx.may(Operation::GetBlock).await?;
    let (hotel, id) = in_hotel(&ctx, &caller, ids)?;
    let (block, _) = ctx.state.on_behalf_of(&caller).own_block(id)?;
    if block.hotel != hotel.ix {
        return Err(no_page());
    }
    ctx.render(&One { ctx: &ctx, hotel: &hotel, block: &block })
}

async fn add(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateBlock).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let hotel = by.own_hotel(id)?;
    let fields = fields(&ctx, &hotel, &form)?;
    let added = by.add_block(&hotel, &fields, form.key(&caller, &fields.meaning())?).await;
    let block = added.map_err(|error| worded(&ctx, error.into()))?.made;
    ctx.done(format!("{}/{}", form.action(), block.id), ctx.t("The block is saved."))
}

async fn change(ctx: PageContext, Id(id): Id<BlockId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::UpdateBlock).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let (block, hotel) = by.own_block(id)?;
    check_version(Some(form.version()?), block.version)?;
    let changed = by.change_block(&block, &hotel, &fields(&ctx, &hotel, &form)?).await;
    changed.map_err(|error| worded(&ctx, error.into()))?;
    ctx.done(form.page(), ctx.t("The block is saved."))
}

async fn release(ctx: PageContext, Id(id): Id<BlockId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ReleaseBlock).await?;
    ctx.state.on_behalf_of(&caller).release_block(id, None).await?;
    ctx.done(form.page(), ctx.t("The block is released."))
}

fn fields(ctx: &PageContext, hotel: &Hotel, form: &Form) -> Result<BlockFields, Problem> {
    let mut lines = Vec::new();
    for kind in hotel.room_types.iter().filter_map(|ix| ctx.state.reader().room_type(*ix)) {
        let name = format!("/rooms/{}", kind.id);
        let Some(rooms) = form.number(&name)?.filter(|rooms| *rooms != 0) else { continue };
        if !(1..=i64::from(LINE_QUANTITY_MAX)).contains(&rooms) {
            return Err(
                ctx.own_fault(&name, ctx.t("Enter up to {0} rooms.").with(LINE_QUANTITY_MAX))
            );
        }
        lines.push(json!({"room_type_id": kind.id.to_string(), "rooms": rooms}));
    }
    if !(1..=BLOCK_LINES_MAX).contains(&lines.len()) {
        let detail = ctx.t("Enter a number of rooms for 1 to {0} room types.");
        return Err(ctx.own_problem(detail.with(BLOCK_LINES_MAX)));
    }
    let body: BlockBody = form.body(json!({
        "name": form.text("/name"),
        "from": form.date("/from")?.unwrap_or_default(),
        "to": form.date("/to")?.unwrap_or_default(),
        "lines": lines,
        "status": form.text("/status"),
        "release_at": form.date("/release_at")?,
    }))?;
    let fields = body.check()?;
    if fields.stay.check_out <= fields.stay.check_in {
        return Err(ctx.own_fault("/to", ctx.t("Choose a day after the arrival.")));
    }
    if fields.release_on.is_some_and(|day| day <= hotel.zone.night_at(ctx.state.now_ms())) {
        return Err(ctx.own_fault("/release_at", ctx.t("Choose a day after today.")));
    }
    Ok(fields)
}

/// Names the room type of each night that is short.
fn worded(ctx: &PageContext, problem: Problem) -> Problem {
    if problem.code != "inventory.insufficient" {
        return problem;
    }
    let mut blockers = problem.in_language(ctx.language).blockers.clone();
    for blocker in &mut blockers {
        let id = blocker.layer.strip_prefix("room_type:").and_then(|id| id.parse().ok());
        if let Some(kind) = id.and_then(|id| ctx.state.reader().room_type_by_id(id)) {
            blocker.detail = format!("{} ({})", blocker.detail, ctx.name(&kind.draft.name));
        }
    }
    let detail = ctx.t("Too few rooms are free on these nights. Nothing was saved.");
    ctx.own_problem(detail).with_blockers(blockers)
}

/// The label of the block's status, and the class of its badge.
fn badge(ctx: &PageContext, block: &Block) -> (String, &'static str) {
    let (code, tone) = match block.status {
        Status::Tentative => ("tentative", "warn"),
        Status::Definite => ("definite", "good"),
        Status::Released => ("released", "over"),
    };
    (ctx.status("block", code), tone)
}

fn rooms(ctx: &PageContext, block: &Block) -> String {
    let lines = block.draft.lines.iter();
    let lines = lines.map(|line| format!("{} × {}", line.rooms, room_name(ctx, line.room_type)));
    lines.collect::<Vec<_>>().join(", ")
}

impl List<'_> {
    fn editor<'b>(&'b self, f: &'b Fields<'b>) -> Editor<'b> {
        Editor { ctx: self.ctx, hotel: self.hotel, f, block: None }
    }

    fn has_room_types(&self) -> bool {
        self.ctx.state.room_types_of(self.hotel).next().is_some()
    }
}

impl One<'_> {
    fn editor<'b>(&'b self, f: &'b Fields<'b>) -> Editor<'b> {
        Editor { ctx: self.ctx, hotel: self.hotel, f, block: Some(self.block) }
    }

    fn pickup(&self) -> Table {
        let ctx = self.ctx;
        let block = self.block;
        let draft = &self.block.draft;
        let nights = draft.stay.check_in.until(draft.stay.check_out);
        let rows = nights.flat_map(|night| {
            draft.lines.iter().map(move |line| {
                let counts =
                    [block.picked_up(line.room_type, night), block.left(line.room_type, night)];
                let label = format!("{} · {}", ctx.day(night), room_name(ctx, line.room_type));
                Row::new(label, counts.map(|count| Cell::count(count.into())).into())
            })
        });
        Table {
            id: "pickup",
            caption: ctx.t("Night by night"),
            corner: ctx.t("Night of"),
            columns: vec![
                ("taken", ctx.t("Taken by the group")),
                ("left", ctx.t("Still set aside")),
            ],
            rows: rows.collect(),
        }
    }
}

impl Editor<'_> {
    fn name(&self) -> &str {
        self.block.map_or("", |block| &block.draft.name)
    }

    fn dates(&self) -> [Field; 3] {
        let ctx = self.ctx;
        let draft = self.block.map(|block| &block.draft);
        let date =
            |name, label, day: Option<Night>| self.f.input(name, label).kind("date").values(day);
        [
            date("/from", ctx.t("Arrival"), draft.map(|it| it.stay.check_in)).required(),
            date("/to", ctx.t("Departure"), draft.map(|it| it.stay.check_out)).required(),
            date("/release_at", ctx.t("Release on (optional)"), draft.and_then(|it| it.release_on))
                .hint(ctx.t("On this day, rooms that are not taken go back on sale.")),
        ]
    }

    fn rooms(&self) -> Vec<Field> {
        let lines = || self.block.iter().flat_map(|block| &block.draft.lines);
        let fields = self.ctx.state.room_types_of(self.hotel).map(|kind| {
            let rooms = lines().find(|line| line.room_type == kind.ix).map(|line| line.rooms);
            let field =
                self.f.input(format!("/rooms/{}", kind.id), self.ctx.name(&kind.draft.name));
            field.kind("number").attr("min", 0).attr("max", LINE_QUANTITY_MAX).values(rooms)
        });
        fields.collect()
    }

    fn status(&self) -> &'static str {
        if self.block.is_none_or(|block| block.draft.definite) { "definite" } else { "tentative" }
    }
}
