//! The photos and room types that wait for an admin, or all of one hotel, and the decisions on them.

use holdfast_api_types::moderation::{AdditionId, AdditionView, ReturnBody};
use holdfast_api_types::page::Page as List;

use crate::photos::Photo;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/additions.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    list: List<AdditionView>,
}

pub fn router() -> Router {
    Router::new()
        .route("/admin/additions", get(page))
        .route("/admin/additions/{id}/approve", post(approve))
        .route("/admin/additions/{id}/take-down", post(take_down))
}

async fn page(ctx: PageContext) -> Answer {
    let caller = ctx.may(Operation::ListAdditions).await?;
    let list = match ctx.param("hotel").and_then(|id| id.parse().ok()) {
        Some(id) => {
            let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
            List { items: ctx.state.additions_of(&caller, &hotel), next_cursor: None }
        }
        None => ctx.state.additions_waiting(&caller, &ctx.query(&["cursor"])?)?,
    };
    ctx.render(&Page { ctx: &ctx, list })
}

async fn approve(ctx: PageContext, Id(id): Id<AdditionId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ApproveAddition).await?;
    ctx.state.review_addition(&caller, id, None, form.key(&caller, &())?).await?;
    ctx.done(form.page(), ctx.t("It is approved, and guests see it."))
}

async fn take_down(ctx: PageContext, Id(id): Id<AdditionId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::TakeDownAddition).await?;
    let reason = ReturnBody { reason: form.text("/reason").to_owned() }.reason()?;
    let key = form.key(&caller, &reason)?;
    ctx.state.review_addition(&caller, id, Some(reason), key).await?;
    ctx.done(form.page(), ctx.t("It is taken down. The partner gets your reason."))
}

impl Page<'_> {
    fn photo(&self, item: &AdditionView) -> Option<Photo> {
        Photo::of(item.photo.as_ref()?, self.ctx.language, self.ctx.t("No description"))
    }
}
