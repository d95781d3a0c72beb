//! A hotel's files: download its values, check a file by a dry run, and then import it.

use std::sync::Arc;

use axum::body::Body;
use holdfast_app::{instant, origin, waits};
use holdfast_ari::Export;
use holdfast_contract::ari::{DateOrder, ExportFormat, Selected};
use holdfast_contract::calendar_edit::Nights;
use holdfast_contract::import::{Fault, FileType};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelId, ImportId};
use holdfast_imports::{Job, Review, ReviewedFile, Verdict};
use http::header;

use super::terms::label;
use crate::limits::IMPORTS_LISTED_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "grid/import.html")]
struct Page<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    nights: Nights,
    jobs: Vec<(ImportId, Job)>,
}

impl Page<'_> {
    fn begun(&self, job: &Job) -> String {
        self.v.instant(instant::local(job.created_ms, &self.hotel.zone))
    }

    /// The names of columns, with what they hold.
    fn columns(&self) -> Vec<(&'static str, &'static str)> {
        let v = self.v;
        let places = [
            ("hotel, room_type, rate_plan", v.t("What the row is for. Keep these as downloaded.")),
            ("from, to", v.t("The first and the last night")),
            ("days", v.t("Only these days of the week, such as “fri sat”")),
            ("release_days, release_time", v.t("End of sales")),
        ];
        let values = "price allotment closed overbook out_of_order closed_to_arrival \
            closed_to_departure min_stay_arrival max_stay_arrival min_stay_through \
            max_stay_through min_advance max_advance occupancy_prices";
        places.into_iter().chain(values.split(' ').map(|name| (name, label(v, name)))).collect()
    }
}

pub async fn page(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/imports/{id}").await?;
    show(&v, v.state.on_behalf_of(&caller).own_hotel(id)?).await
}

async fn show(v: &Visit, hotel: Arc<Hotel>) -> Answer {
    let (imports, own) = (Arc::clone(v.state.imports()), Arc::clone(&hotel));
    let newest = async move { Ok(imports.newest(&own, IMPORTS_LISTED_MAX)) };
    let jobs = v.in_bulk(newest).await?;
    v.render(&Page { v, hotel: &hotel, nights: v.state.app().sellable_nights(&hotel), jobs })
}

pub async fn spreadsheet(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/ari").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let (named, from, to) = (id.to_string(), v.param("from"), v.param("to"));
    let (from, to) = (from.as_deref(), to.as_deref());
    let asked = Selected { hotel: Some(&named), room_type: None, from, to };
    let export = Export::new(ExportFormat::Spreadsheet, v.param("daily").is_some(), 0);
    let selection = v.state.on_behalf_of(&caller).select_calendars(asked).map_err(Problem::from);
    let today = v.state.app().sellable_nights(&hotel).from;
    match selection.and_then(|selection| v.state.export_body(&caller, selection, export)) {
        Ok(body) => Ok(download(&format!("calendar-{today}"), body)),
        Err(problem) => show(&v.with_problem(problem), hotel).await,
    }
}

pub fn download(name: &str, body: Body) -> Response {
    let headers = [
        (header::CONTENT_TYPE, "text/csv;charset=utf-8".to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment;filename={name}.csv")),
    ];
    (headers, body).into_response()
}

/// Keeps the file, and begins its dry run.
pub async fn upload(v: Visit, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = v.may("post /v1/hotels/{id}/inventory/import").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let dates = dates(&form);
    let file = form.file()?;
    let file_type = FileType::of_file_name(&file.name).ok_or_else(|| {
        v.own_fault("file", v.t("This kind of file cannot be read. Save it as “CSV UTF-8”."))
    })?;
    let (imports, partner) = (Arc::clone(v.state.imports()), hotel.partner);
    let kept = detached(&v, async move { imports.keep(partner, file_type, file.content).await });
    let upload = kept.await?;
    let file = ReviewedFile { caller, hotel, upload, dates, language: v.language };
    let imports = Arc::clone(v.state.imports());
    let reviewed = file.clone();
    let review = detached(&v, async move { imports.review(&reviewed).await }).await?;
    v.see(address_of(&v, &file, &review))
}

/// Imports the file of a dry run.
pub async fn apply(v: Visit, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = v.may("post /v1/hotels/{id}/inventory/import").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let upload = form.text("file").parse().map_err(|_| Fault::UploadUnknown)?;
    let file = ReviewedFile { caller, hotel, upload, dates: dates(&form), language: v.language };
    let job = form.text("job").parse().map_err(|_| Problem::not_found("import"))?;
    let shown = Review { job, digest: form.text("seen").to_owned() };
    let imports = Arc::clone(v.state.imports());
    let reviewed = file.clone();
    match detached(&v, async move { imports.import_reviewed(&reviewed, shown).await }).await? {
        Verdict::Queued(job) => v.see(format!("/partner/hotels/{id}/import/{job}")),
        Verdict::ReviewAgain(review) => v.see(address_of(&v, &file, &review) + "&again=1"),
    }
}

/// The address of a dry run's page.
fn address_of(v: &Visit, file: &ReviewedFile, review: &Review) -> String {
    let query = format!("file={}&dates={}&seen={}", file.upload, v.code(file.dates), review.digest);
    format!("/partner/hotels/{}/import/{}?{query}", file.hotel.id, review.job)
}

fn dates(form: &Form) -> Option<DateOrder> {
    serde_json::from_value(form.text("dates").into()).ok()
}

/// Work with files ends in order even if the browser disconnects.
pub async fn detached<T: Send + 'static>(
    v: &Visit,
    work: impl Future<Output = Result<T, Problem>> + Send + 'static,
) -> Result<T, Problem> {
    let task = v.state.shared_runtime().spawn(origin::inherit(Box::pin(work)));
    waits::outside(task).await.map_err(|_| Problem::internal())?
}
