//! The list of all partners' hotels, by name, status and partner.

use std::sync::Arc;

use holdfast_api_types::hotel::Status;
use holdfast_api_types::organisation::partner_id;
use holdfast_api_types::page::{Page as List, Paging};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::PartnerId;
use holdfast_marketplace::App;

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

/// Which hotels to list.
#[derive(Default)]
pub struct Filter {
    pub name: Option<String>,
    pub status: Option<String>,
    pub partner: Option<PartnerId>,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::ListAllHotels).await?;
    let partner = ctx.param("partner").as_deref().map(partner_id).transpose()?;
    let filter = Filter { name: ctx.param("q"), status: ctx.param("status"), partner };
    let list = found(&ctx, filter, ctx.query(&["cursor"])?).await?.map(|hotel| Row {
        status: hotel.status.into(),
        is_changed: is_changed(&ctx.state.app, &hotel),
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
    filter: Filter,
    paging: Paging,
) -> Result<List<Arc<Hotel>>, Problem> {
    let app = ctx.state.app.clone();
    let read = async move {
        let is_named = labels::containing(filter.name.as_deref());
        let has_status = |hotel: &Hotel| match filter.status.as_deref() {
            None => true,
            Some(CHANGED) => is_changed(&app, hotel),
            Some(word) => STATUSES.contains(&(word, hotel.status.into())),
        };
        let is_wanted = |hotel: &Hotel| {
            filter.partner.is_none_or(|id| id == hotel.partner)
                && has_status(hotel)
                && (is_named(&hotel.draft.name.en) || is_named(&hotel.draft.name.th))
        };
        app.find_hotels(&paging, is_wanted).map_err(Problem::from)
    };
    ctx.in_bulk(read).await
}

fn is_changed(app: &App, hotel: &Hotel) -> bool {
    app.change_of(hotel).is_some_and(|change| change.is_waiting())
}

impl Page<'_> {
    fn statuses(&self) -> Vec<(&'static str, String)> {
        let statuses = STATUSES.map(|(word, status)| (word, self.ctx.status("hotel", status)));
        statuses.into_iter().chain([(CHANGED, self.ctx.t("Changed listing").to_owned())]).collect()
    }
}
