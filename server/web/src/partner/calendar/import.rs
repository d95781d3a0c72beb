//! A hotel's files: download its values, check a file by a dry run, and then import it.

use std::sync::Arc;

use axum::body::Body;
use holdfast_api_types::ari::format::Export;
use holdfast_api_types::ari::{DateOrder, ExportFormat, Selected};
use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::FileType;
use holdfast_api_types::instant;
use holdfast_api_types::page::Paging;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelId, ImportId};
use holdfast_marketplace::imports::{Job, Review, ReviewRequest, Verdict};
use http::header;

use super::labels::label;
use crate::limits::IMPORTS_LISTED_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/calendar/import.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    nights: Nights,
    jobs: Vec<(ImportId, Job)>,
}

impl Page<'_> {
    fn begun(&self, job: &Job) -> String {
        self.ctx.instant(instant::local(job.created_ms, &self.hotel.zone))
    }

    /// The names of columns, with what they hold.
    fn columns(&self) -> Vec<(&'static str, &'static str)> {
        let ctx = self.ctx;
        let places = [
            (
                "hotel, room_type, rate_plan",
                ctx.t("What the row is for. Keep these as downloaded."),
            ),
            ("from, to", ctx.t("The first and the last night")),
            ("days", ctx.t("Only these days of the week, such as “fri sat”")),
            ("release_days, release_time", ctx.t("End of sales")),
        ];
        let values = "price allotment closed overbook out_of_order closed_to_arrival \
            closed_to_departure min_stay_arrival max_stay_arrival min_stay_through \
            max_stay_through min_advance max_advance occupancy_prices";
        places.into_iter().chain(values.split(' ').map(|name| (name, label(ctx, name)))).collect()
    }
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListImports).await?;
    show(&ctx, ctx.state.on_behalf_of(&caller).own_hotel(id)?).await
}

async fn show(ctx: &PageContext, hotel: Arc<Hotel>) -> Answer {
    let imports = Arc::clone(&ctx.state.imports);
    let own = Arc::clone(&hotel);
    let paging = Paging { limit: Some(IMPORTS_LISTED_MAX), ..Paging::default() };
    let newest = async move { imports.of_hotel(&own, &paging).map_err(Problem::from) };
    let jobs = ctx.in_bulk(newest).await?.items;
    ctx.render(&Page { ctx, hotel: &hotel, nights: ctx.state.app.sellable_nights(&hotel), jobs })
}

pub async fn spreadsheet(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ReadAri).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let named = id.to_string();
    let from = ctx.param("from");
    let to = ctx.param("to");
    let from = from.as_deref();
    let to = to.as_deref();
    let selected = Selected { hotel: Some(&named), room_type: None, from, to };
    let export = Export::new(ExportFormat::Spreadsheet, ctx.param("daily").is_some(), 0);
    let selection =
        ctx.state.on_behalf_of(&caller).select_calendars(selected).map_err(Problem::from);
    let today = ctx.state.app.sellable_nights(&hotel).from;
    match selection.and_then(|selection| ctx.state.export_body(&caller, selection, export)) {
        Ok(body) => Ok(download(&format!("calendar-{today}"), body)),
        Err(problem) => show(&ctx.with_problem(problem), hotel).await,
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
pub async fn upload(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateImport).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let dates = dates(&form);
    let file = form.file()?;
    let file_type = FileType::of_file_name(&file.name).ok_or_else(|| {
        ctx.own_fault("file", ctx.t("This kind of file cannot be read. Save it as “CSV UTF-8”."))
    })?;
    let request = ReviewRequest { caller, hotel, dates, language: ctx.language };
    let imports = Arc::clone(&ctx.state.imports);
    let work = async move { imports.upload_for_review(&request, file_type, file.content).await };
    let review = ctx.state.detached(work).await?;
    ctx.see(address_of(&ctx, id, dates, &review))
}

/// Imports the file of a dry run.
pub async fn apply(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateImport).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let upload = form.text("file").parse().map_err(|_| ImportError::UploadUnknown)?;
    let job = form.text("job").parse().map_err(|_| Problem::not_found("import"))?;
    let shown = Review { upload, job, digest: form.text("seen").to_owned() };
    let dates = dates(&form);
    let request = ReviewRequest { caller, hotel, dates, language: ctx.language };
    let imports = Arc::clone(&ctx.state.imports);
    match ctx.state.detached(async move { imports.import_reviewed(&request, shown).await }).await? {
        Verdict::Queued(job) => ctx.see(format!("/partner/hotels/{id}/import/{job}")),
        Verdict::ReviewAgain(review) => ctx.see(address_of(&ctx, id, dates, &review) + "&again=1"),
    }
}

/// The address of a dry run's page.
fn address_of(ctx: &PageContext, id: HotelId, dates: Option<DateOrder>, review: &Review) -> String {
    let Review { upload, job, digest } = review;
    let dates = ctx.code(dates);
    format!("/partner/hotels/{id}/import/{job}?file={upload}&dates={dates}&seen={digest}")
}

fn dates(form: &Form) -> Option<DateOrder> {
    serde_json::from_value(form.text("dates").into()).ok()
}
