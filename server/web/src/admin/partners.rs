//! Partner organisations: their list, each one's page, and approval and suspension.

use std::sync::Arc;

use holdfast_app::partners::{Organisation, Status};
use holdfast_contract::hotel::Status as HotelStatus;
use holdfast_contract::page::{self, Page as List, Paging};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::PartnerId;
use holdfast_identity::users::{Filter, Rank};

use super::labels;
use crate::limits::CONSOLE_SHORT_LIST_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/partners.html")]
struct All<'a> {
    v: &'a Visit,
    list: List<Row>,
}

#[derive(Template)]
#[template(path = "admin/organisation.html")]
struct One<'a> {
    v: &'a Visit,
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
    fn of(v: &Visit, Organisation { partner, status }: Organisation) -> Self {
        Self {
            id: partner.id,
            hotels: v.state.reader().hotels_of(partner.id).len(),
            since: v.date(in_thailand(partner.created_ms)),
            name: partner.name,
            status,
        }
    }
}

async fn all(v: Visit) -> Answer {
    v.may("get /v1/admin/partners").await?;
    let list = found(&v, v.param("status"), v.query(&["cursor"])?).await?;
    v.render(&All { v: &v, list })
}

/// Those whose name contains the page's parameter `q`, by id.
pub async fn found(
    v: &Visit,
    status: Option<String>,
    paging: Paging,
) -> Result<List<Row>, Problem> {
    let (app, is_named) = (v.state.app().clone(), labels::containing(v.param("q").as_deref()));
    let read = async move {
        let all = app.reader().partners().filter_map(|id| app.organisation(id).ok());
        let all = all.filter(|it| status.as_ref().is_none_or(|word| word == it.status.name()));
        let all = all.filter(|it| is_named(&it.partner.name));
        page::of_ids(&paging, all.map(|it| (it.partner.id.0, it)))
    };
    Ok(v.in_bulk(read).await?.map(|it| Row::of(v, it)))
}

async fn one(v: Visit, Id(id): Id<PartnerId>) -> Answer {
    v.may("get /v1/admin/partners").await?;
    let (row, reader) = (Row::of(&v, v.state.app().organisation(id)?), v.state.reader());
    let all = reader.hotels_of(id);
    let hotels = all.iter().take(CONSOLE_SHORT_LIST_MAX).filter_map(|ix| reader.hotel(*ix));
    let hotels = hotels.map(|hotel| (Arc::clone(&hotel), hotel.status.into())).collect();
    v.render(&One { v: &v, row, owners: owners(&v, id)?, hotels })
}

/// The e-mail addresses of the first few owners.
pub fn owners(v: &Visit, partner: PartnerId) -> Result<Vec<String>, Problem> {
    let filter = Filter { partner: Some(partner), ..Filter::default() };
    let (team, _) = v.state.identity().accounts(&filter, None, page::limit(None)?)?;
    let owners = team.into_iter().filter(|it| it.user.standing.rank() == Some(Rank::Owner));
    Ok(owners.take(CONSOLE_SHORT_LIST_MAX).map(|it| it.profile.email).collect())
}

async fn approve(v: Visit, Id(id): Id<PartnerId>, form: Form) -> Answer {
    let caller = v.may("post /v1/admin/partners/{id}/approve").await?;
    v.state.on_behalf_of(&caller).approve_partner(id, Some(form.key(&caller, &())?)).await?;
    v.done(form.page(), v.t("The partner is approved."))
}

async fn suspend(v: Visit, Id(id): Id<PartnerId>, form: Form) -> Answer {
    let caller = v.may("post /v1/admin/partners/{id}/suspend").await?;
    v.state.on_behalf_of(&caller).suspend_partner(id, Some(form.key(&caller, &())?)).await?;
    v.done(form.page(), v.t("The partner is suspended, and its hotels are off sale."))
}
