//! The list of all partners' hotels, by name, status and partner.

use std::sync::Arc;

use holdfast_app::App;
use holdfast_contract::hotel::Status;
use holdfast_contract::organisation::partner_id;
use holdfast_contract::page::{self, Page as List, Paging};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelIx, PartnerId};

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
    v: &'a Visit,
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

pub async fn page(v: Visit) -> Answer {
    v.may("get /v1/admin/hotels").await?;
    let partner = v.param("partner").as_deref().map(partner_id).transpose()?;
    let filter = Filter { name: v.param("q"), status: v.param("status"), partner };
    let list = found(&v, filter, v.query(&["cursor"])?).await?.map(|hotel| Row {
        status: hotel.status.into(),
        is_changed: is_changed(v.state.app(), &hotel),
        province: v.province(hotel.draft.province),
        partner: labels::partner_name(&v, hotel.partner),
        hotel,
    });
    let is_plain = v.params().next().is_none();
    let queues = if is_plain { waiting::queues(&v, false).await? } else { Vec::new() };
    let partner = partner.map(|id| labels::partner_name(&v, id));
    v.render(&Page { v: &v, queues, list, partner })
}

/// Oldest first.
pub async fn found(v: &Visit, filter: Filter, paging: Paging) -> Result<List<Arc<Hotel>>, Problem> {
    let app = v.state.app().clone();
    let read = async move {
        let (reader, is_named) = (app.reader(), labels::containing(filter.name.as_deref()));
        let has_status = |hotel: &Hotel| match filter.status.as_deref() {
            None => true,
            Some(CHANGED) => is_changed(&app, hotel),
            Some(word) => STATUSES.contains(&(word, hotel.status.into())),
        };
        let walk = (0..reader.hotels_count())
            .filter_map(|at| Some((at, reader.hotel(HotelIx(at))?)))
            .filter(|(_, hotel)| filter.partner.is_none_or(|id| id == hotel.partner))
            .filter(|(_, hotel)| has_status(hotel))
            .filter(|(_, hotel)| is_named(&hotel.draft.name.en) || is_named(&hotel.draft.name.th));
        page::of_positions(&paging, walk)
    };
    v.in_bulk(read).await
}

fn is_changed(app: &App, hotel: &Hotel) -> bool {
    app.change_of(hotel).is_some_and(|change| change.verdict.is_none())
}

impl Page<'_> {
    fn statuses(&self) -> Vec<(&'static str, String)> {
        let statuses = STATUSES.map(|(word, status)| (word, self.v.status("hotel", status)));
        statuses.into_iter().chain([(CHANGED, self.v.t("Changed listing").to_owned())]).collect()
    }
}
