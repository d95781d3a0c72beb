//! A hotel's files: download its values, check a file by a dry run, and then import it.
//!
//! **Invariant:** a file is imported at most once, and only if, when it is queued, it would change
//! what its dry run has shown.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use futures_util::TryStreamExt;
use holdfast_app::principal::Principal;
use holdfast_app::{instant, origin, waits};
use holdfast_contract::ari::{DateOrder, Selected};
use holdfast_contract::import::{Fault, FileType};
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;
use holdfast_engine::ids::{HotelId, ImportId, UploadId};
use holdfast_http::pages::digest_of_hotel;
use holdfast_imports::limits::JOBS_LOOK_EVERY;
use holdfast_imports::{Job, Order, Reading, Source};
use http::header;
use tokio::time::{sleep, timeout};

use super::rows::Nights;
use super::sheet::sellable;
use super::terms::label;
use crate::limits::{IMPORT_WAIT_MS_MAX, IMPORTS_LISTED_MAX};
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
    v.render(&Page { v, hotel: &hotel, nights: sellable(v, &hotel), jobs })
}

pub async fn spreadsheet(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/ari").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let (named, from, to) = (id.to_string(), v.param("from"), v.param("to"));
    let (from, to) = (from.as_deref(), to.as_deref());
    let asked = Selected { hotel: Some(&named), room_type: None, from, to };
    match holdfast_http::pages::spreadsheet(&v.state, &caller, asked, v.param("daily").is_some()) {
        Ok(body) => Ok(download(&format!("calendar-{}", sellable(&v, &hotel).from), body)),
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
    let file = form.file()?;
    let file_type = FileType::of_file_name(&file.name).ok_or_else(|| {
        v.own_fault("file", v.t("This kind of file cannot be read. Save it as “CSV UTF-8”."))
    })?;
    let (imports, partner) = (Arc::clone(v.state.imports()), hotel.partner);
    let kept = detached(&v, async move { imports.keep(partner, file_type, file.content).await });
    let upload = kept.await?;
    let seen = digest_of_hotel(&v.state, &caller, &id.to_string()).await?;
    v.see(check(&v, (caller, hotel), (upload, dates(&form)), seen).await?.1)
}

/// Begins a dry run against the values with the digest `seen`, and returns it with its address.
async fn check(
    v: &Visit,
    whose: (Arc<Principal>, Arc<Hotel>),
    (upload, dates): (UploadId, Option<DateOrder>),
    seen: String,
) -> Result<(ImportId, String), Problem> {
    let (id, query) = (whose.1.id, format!("file={upload}&dates={}&seen={seen}", v.code(dates)));
    let job = begin(v, whose, (upload, dates), Some(seen)).await?;
    Ok((job, format!("/partner/hotels/{id}/import/{job}?{query}")))
}

/// Imports the file of a dry run.
pub async fn apply(v: Visit, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = v.may("post /v1/hotels/{id}/inventory/import").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let upload = form.text("file").parse().map_err(|_| Fault::UploadUnknown)?;
    // An upload that is gone has been imported by an earlier click, whose job is found below.
    if v.state.imports().has_upload(hotel.partner, upload)? {
        let now = digest_of_hotel(&v.state, &caller, &id.to_string()).await?;
        if now != form.text("seen") {
            let whose = (Arc::clone(&caller), Arc::clone(&hotel));
            let (again, address) = check(&v, whose, (upload, dates(&form)), now).await?;
            let shown = form.text("job").parse().map_err(|_| Problem::not_found("import"))?;
            let (was, is) = (report(&v, &caller, shown).await?, report(&v, &caller, again).await?);
            if is.is_none() || is != was {
                return v.see(address + "&again=1");
            }
        }
    }
    let job = begin(&v, (caller, hotel), (upload, dates(&form)), None).await?;
    v.see(format!("/partner/hotels/{id}/import/{job}"))
}

/// The hash of a dry run's report; `None` unless the run has ended and the report is complete.
async fn report(
    v: &Visit,
    caller: &Arc<Principal>,
    job: ImportId,
) -> Result<Option<blake3::Hash>, Problem> {
    let (imports, caller) = (Arc::clone(v.state.imports()), Arc::clone(caller));
    v.in_bulk(Box::pin(async move {
        let view = imports.view(&caller, job).await?;
        if view.failure.is_some() || view.report.is_none_or(|report| report.truncated) {
            return Ok(None);
        }
        let ((_, mut pieces), mut hasher) =
            (imports.report(&caller, job).await?, blake3::Hasher::new());
        while let Some(piece) = pieces.try_next().await.map_err(|_| Fault::Storage)? {
            hasher.update(&piece);
        }
        Ok(Some(hasher.finalize()))
    }))
    .await
}

fn dates(form: &Form) -> Option<DateOrder> {
    serde_json::from_value(form.text("dates").into()).ok()
}

/// Queues a job, and gives a small one the time to end. With a digest in `checked`, it is a dry run.
async fn begin(
    v: &Visit,
    (caller, hotel): (Arc<Principal>, Arc<Hotel>),
    (upload, dates): (UploadId, Option<DateOrder>),
    checked: Option<String>,
) -> Result<ImportId, Problem> {
    let reading = Reading::new("identity", Some(hotel.draft.currency), dates);
    let (state, language, reading) = (v.state.clone(), v.language, reading.ok_or(Fault::Encoding)?);
    detached(v, async move {
        // The key is the file's, not the form's: a second tab finds the job of the first.
        let digest = state.sealer().digest(&encode(&("import", hotel.id, upload, &checked)));
        let dry_run = checked.is_some();
        let key = &|meaning: &[u8]| {
            Idempotency::of(caller.acting(), digest, state.sealer().digest(meaning) >> 8)
        };
        let order = Order { principal: &caller, hotel: &hotel, reading, dry_run, language, key };
        let id = state.imports().accept(order, Source::Uploaded(upload)).await?.made;
        let ended = async {
            while state.imports().view(&caller, id).await.is_ok_and(|it| it.ended_at.is_none()) {
                sleep(JOBS_LOOK_EVERY).await;
            }
        };
        // Otherwise its page shows the progress.
        let _ = timeout(Duration::from_millis(IMPORT_WAIT_MS_MAX), ended).await;
        Ok(id)
    })
    .await
}

/// Work with files ends in order even if the browser disconnects.
pub async fn detached<T: Send + 'static>(
    v: &Visit,
    work: impl Future<Output = Result<T, Problem>> + Send + 'static,
) -> Result<T, Problem> {
    let task = v.state.shared_runtime().spawn(origin::inherit(Box::pin(work)));
    waits::outside(task).await.map_err(|_| Problem::internal())?
}
