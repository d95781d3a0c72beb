//! The list of all partners' hotels, by name, status and partner.

use std::sync::Arc;

use holdfast_api_types::hotel::{HotelFilter, Status};
use holdfast_api_types::organisation::partner_id;
use holdfast_api_types::page::{Page as List, Paging};
use holdfast_engine::catalogue::Hotel;

use super::labels;
use super::waiting::{self, Queue};
use crate::prelude::*;

/// In place of a status: a change of the listing waits.
const CHANGED: &str = "changed";
const STATUSES: [(&str, Status); 4] = [
    ("pending", Status::Pending),
    ("live", Status::Live),
    ("suspended", Status::Suspended),
    ("draft", Status::Draft),
];

#[derive(Template)]
#[template(path = "admin/hotels.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    queues: Vec<Queue>,
    list: List<Row>,
    /// The name of the partner that the list is limited to.
    partner: Option<String>,
}

struct Row {
    hotel: Arc<Hotel>,
    status: Status,
    is_changed: bool,
    province: &'static str,
    partner: String,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::ListAllHotels).await?;
    let partner = ctx.param("partner").as_deref().map(partner_id).transpose()?;
    let word = ctx.param("status");
    let status = STATUSES.into_iter().find(|it| Some(it.0) == word.as_deref()).map(|it| it.1);
    let is_changed = (word.as_deref() == Some(CHANGED)).then_some(true);
    let list = if word.is_some() && status.is_none() && is_changed.is_none() {
        List { items: Vec::new(), next_cursor: None }
    } else {
        let filter = HotelFilter { name: ctx.param("q"), status, is_changed, partner };
        found(&ctx, filter, ctx.query(&["cursor"])?).await?
    };
    let list = list.map(|hotel| Row {
        status: hotel.status.into(),
        is_changed: ctx.state.app.has_change_waiting(&hotel),
        province: ctx.province(hotel.draft.province),
        partner: labels::partner_name(&ctx, hotel.partner),
        hotel,
    });
    let is_plain = ctx.params().next().is_none();
    let queues = if is_plain { waiting::queues(&ctx, false).await? } else { Vec::new() };
    let partner = partner.map(|id| labels::partner_name(&ctx, id));
    ctx.render(&Page { ctx: &ctx, queues, list, partner })
}

/// Oldest first.
pub async fn found(
    ctx: &PageContext,
    filter: HotelFilter,
    paging: Paging,
) -> Result<List<Arc<Hotel>>, Problem> {
    let app = ctx.state.app.clone();
    ctx.in_bulk(async move { app.find_hotels(&filter, &paging).map_err(Problem::from) }).await
}

impl Page<'_> {
    fn statuses(&self) -> Vec<(&'static str, String)> {
        let statuses = STATUSES.map(|(word, status)| (word, self.ctx.status("hotel", status)));
        statuses.into_iter().chain([(CHANGED, self.ctx.t("Changed listing").to_owned())]).collect()
    }
}
