//! A hotel's files: download its values, check a file by a dry run, and then import it.

use std::sync::Arc;

use axum::body::Body;
use holdfast_api_types::ari::format::{Choices, Export};
use holdfast_api_types::ari::{ExportFormat, Selected};
use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::FileType;
use holdfast_api_types::instant;
use holdfast_api_types::page::Paging;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelId, ImportId};
use holdfast_marketplace::imports::{Job, Review, ReviewRequest, Verdict};
use http::header;

use super::labels::label;
use super::understood;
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
                ctx.t("What the row is for: a name, your own code, or the id as downloaded"),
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

/// The template, or all values as a workbook or as CSV.
pub async fn spreadsheet(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ReadAri).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    match export(&ctx, &caller, &hotel).await {
        Ok(response) => Ok(response),
        Err(problem) => show(&ctx.with_problem(problem), hotel).await,
    }
}

async fn export(ctx: &PageContext, caller: &Principal, hotel: &Hotel) -> Answer {
    let named = hotel.id.to_string();
    let from = ctx.date_param("from")?.map(|night| night.to_string());
    let to = ctx.date_param("to")?.map(|night| night.to_string());
    let from = from.as_deref();
    let to = to.as_deref();
    let selected = Selected { hotel: Some(&named), room_type: None, from, to };
    let selection = ctx.state.on_behalf_of(caller).select_calendars(selected)?;
    let is_daily = ctx.param("daily").is_some();
    let today = ctx.state.app.sellable_nights(hotel).from;
    if ctx.param("template").is_some() {
        let language = ctx.language;
        let write = move || holdfast_workbooks::template(&selection, language);
        let bytes = ctx.state.write_workbook(caller, write).await?;
        return Ok(download_workbook(&format!("rates-{today}"), bytes));
    }
    let name = format!("calendar-{today}");
    if ctx.param("format").is_some_and(|format| format == "xlsx") {
        let write = move || holdfast_workbooks::export(&selection, is_daily);
        return Ok(download_workbook(&name, ctx.state.write_workbook(caller, write).await?));
    }
    let export = Export::new(ExportFormat::Spreadsheet, is_daily, 0);
    Ok(download(&name, ctx.state.export_body(caller, selection, export)?))
}

pub fn download(name: &str, body: Body) -> Response {
    attachment(&format!("{name}.csv"), "text/csv;charset=utf-8", body)
}

pub fn download_workbook(name: &str, bytes: Vec<u8>) -> Response {
    attachment(&format!("{name}.xlsx"), holdfast_workbooks::XLSX, bytes.into())
}

fn attachment(file_name: &str, media_type: &str, body: Body) -> Response {
    let headers = [
        (header::CONTENT_TYPE, media_type.to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment;filename={file_name}")),
    ];
    (headers, body).into_response()
}

/// Keeps the file, and begins its dry run.
pub async fn upload(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let request = request_of(&ctx, id).await?;
    let choices = Choices { dates: understood::choices(&form).dates, ..Choices::default() };
    let file = form.file()?;
    // Under any other name, the content shows what it is.
    let file_type = FileType::of_file_name(&file.name).unwrap_or(FileType::Csv);
    let imports = Arc::clone(&ctx.state.imports);
    let work =
        async move { imports.upload_for_review(&request, file_type, file.content, choices).await };
    let review = ctx.state.detached(work).await?;
    ctx.see(address_of(id, &review))
}

/// Begins another dry run of a kept file, with the answers and corrections of its sender.
pub async fn check_again(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let request = request_of(&ctx, id).await?;
    let Review { upload, job, .. } = review_of(&form)?;
    let choices = understood::choices(&form);
    let imports = Arc::clone(&ctx.state.imports);
    let work = async move { imports.review_corrected(&request, upload, job, choices).await };
    let review = ctx.state.detached(work).await?;
    ctx.see(address_of(id, &review))
}

/// Imports the file of a dry run: all rows or none, unless the form says otherwise.
pub async fn apply(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let request = request_of(&ctx, id).await?;
    let shown = review_of(&form)?;
    let is_all_or_none = !form.flag("good_rows");
    let accepts_warnings = form.flag("anyway");
    let imports = Arc::clone(&ctx.state.imports);
    let work = async move {
        imports.import_reviewed(&request, shown, is_all_or_none, accepts_warnings).await
    };
    match ctx.state.detached(work).await? {
        Verdict::Queued(job) => ctx.see(format!("/partner/hotels/{id}/import/{job}")),
        Verdict::Warned => {
            Err(ctx.own_fault("anyway", ctx.t("Read the warnings, and tick this box to go on.")))
        }
        Verdict::ReviewAgain(review) => ctx.see(address_of(id, &review) + "&again=1"),
    }
}

async fn request_of(ctx: &PageContext, id: HotelId) -> Result<ReviewRequest, Problem> {
    let caller = ctx.may(Operation::CreateImport).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    Ok(ReviewRequest { caller, hotel, language: ctx.language })
}

/// The dry run on whose page the form was.
fn review_of(form: &Form) -> Result<Review, Problem> {
    let upload = form.text("file").parse().map_err(|_| ImportError::UploadUnknown)?;
    let job = form.text("job").parse().map_err(|_| Problem::not_found("import"))?;
    Ok(Review { upload, job, digest: form.text("seen").to_owned() })
}

/// The address of a dry run's page.
fn address_of(id: HotelId, review: &Review) -> String {
    let Review { upload, job, digest } = review;
    format!("/partner/hotels/{id}/import/{job}?file={upload}&seen={digest}")
}
