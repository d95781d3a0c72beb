//! Partner organisations: their list, each one's page, and approval and suspension.

use std::sync::Arc;

use holdfast_api_types::account::UserFilter;
use holdfast_api_types::hotel::Status as HotelStatus;
use holdfast_api_types::organisation::{PartnersQuery, Rank, Status};
use holdfast_api_types::page::{self, Page as List, Paging};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::PartnerId;
use holdfast_marketplace::catalogue::partners::Organisation;

use super::labels;
use crate::limits::CONSOLE_SHORT_LIST_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/partners.html")]
struct All<'a> {
    ctx: &'a PageContext,
    list: List<Row>,
}

#[derive(Template)]
#[template(path = "admin/organisation.html")]
struct One<'a> {
    ctx: &'a PageContext,
    row: Row,
    owners: Vec<String>,
    /// The first few.
    hotels: Vec<(Arc<Hotel>, HotelStatus)>,
}

pub struct Row {
    pub id: PartnerId,
    pub name: String,
    pub status: Status,
    pub hotels: usize,
    pub since: String,
}

pub fn router() -> Router {
    Router::new()
        .route("/admin/partners", get(all))
        .route("/admin/partners/{id}", get(one))
        .route("/admin/partners/{id}/approve", post(approve))
        .route("/admin/partners/{id}/suspend", post(suspend))
}

impl Row {
    fn of(ctx: &PageContext, Organisation { partner, status }: Organisation) -> Self {
        Self {
            id: partner.id,
            hotels: ctx.state.reader().hotels_of(partner.id).len(),
            since: ctx.date(in_thailand(partner.created_ms)),
            name: partner.name,
            status,
        }
    }
}

async fn all(ctx: PageContext) -> Answer {
    ctx.may(Operation::ListPartners).await?;
    let PartnersQuery { status, .. } = ctx.query(&["status"])?;
    let list = found(&ctx, status, ctx.query(&["cursor"])?).await?;
    ctx.render(&All { ctx: &ctx, list })
}

/// Those whose name contains the page's parameter `q`, by id.
pub async fn found(
    ctx: &PageContext,
    status: Option<Status>,
    paging: Paging,
) -> Result<List<Row>, Problem> {
    let app = ctx.state.app.clone();
    let name = ctx.param("q");
    let read = async move {
        app.find_organisations(status, name.as_deref(), &paging).map_err(Problem::from)
    };
    Ok(ctx.in_bulk(read).await?.map(|it| Row::of(ctx, it)))
}

async fn one(ctx: PageContext, Id(id): Id<PartnerId>) -> Answer {
    ctx.may(Operation::ListPartners).await?;
    let row = Row::of(&ctx, ctx.state.organisation(id)?);
    let reader = ctx.state.reader();
    let all = reader.hotels_of(id);
    let hotels = all.iter().take(CONSOLE_SHORT_LIST_MAX).filter_map(|ix| reader.hotel(*ix));
    let hotels = hotels.map(|hotel| (Arc::clone(&hotel), hotel.status.into())).collect();
    ctx.render(&One { ctx: &ctx, row, owners: owners(&ctx, id)?, hotels })
}

/// The e-mail addresses of the first few owners.
pub fn owners(ctx: &PageContext, partner: PartnerId) -> Result<Vec<String>, Problem> {
    let filter = UserFilter { partner: Some(partner), ..UserFilter::default() };
    let (team, _) = ctx.state.accounts.accounts(&filter, None, page::limit(None)?)?;
    let owners = team.into_iter().filter(|it| it.user.affiliation.rank() == Some(Rank::Owner));
    Ok(owners.take(CONSOLE_SHORT_LIST_MAX).map(|it| it.profile.email).collect())
}

async fn approve(ctx: PageContext, Id(id): Id<PartnerId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ApprovePartner).await?;
    ctx.state.on_behalf_of(&caller).approve_partner(id, Some(form.key(&caller, &())?)).await?;
    ctx.done(form.page(), ctx.t("The partner is approved."))
}

async fn suspend(ctx: PageContext, Id(id): Id<PartnerId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::SuspendPartner).await?;
    ctx.state.on_behalf_of(&caller).suspend_partner(id, Some(form.key(&caller, &())?)).await?;
    ctx.done(form.page(), ctx.t("The partner is suspended, and its hotels are off sale."))
}
