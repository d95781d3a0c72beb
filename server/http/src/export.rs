//! Sends an export as a streamed body, for the API and for pages.
//!
//! **Invariant:** it counts as a stream of its organisation, and reads one calendar in a turn.

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::ari::format::limits::TURN_BYTES;
use holdfast_api_types::ari::format::{Export, Selection};
use holdfast_api_types::organisation::Status;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::sheet::{Format, Sheet};
use holdfast_engine::ids::PartnerId;
use holdfast_marketplace::{Error, waits};
use holdfast_workbooks::{XLSX, sheet_as_csv, sheet_as_xlsx};
use http::header;
use tokio::task::yield_now;

use crate::auth::Principal;
use crate::bulk_streams::StreamPermit;
use crate::reply_queue::{self, Gone, Replies};
use crate::state::AppState;
use crate::stream_bounds::Bounds;

impl AppState {
    /// A place for a stream of this organisation, or of an admin.
    pub fn open_stream(&self, org: Option<PartnerId>) -> Result<StreamPermit, Problem> {
        // No organisation has these ids.
        const PENDING: PartnerId = PartnerId(0);
        const ADMINS: PartnerId = PartnerId(1);
        self.streams.open(match org {
            // Anybody can found an organisation, so all pending ones have one share in common.
            Some(org) if self.app.partner_status(org) == Status::Pending => PENDING,
            org => org.unwrap_or(ADMINS),
        })
    }

    /// The body is written while the client reads it.
    pub fn export_body(
        &self,
        principal: &Principal,
        selection: Selection,
        export: Export,
    ) -> Result<Body, Problem> {
        let (replies, body) =
            reply_queue::channel(&Bounds::default(), self.open_stream(principal.org)?);
        self.lanes.bulk().handle().spawn(write(self.clone(), selection, export, replies));
        Ok(body)
    }

    /// The reply with a table as a file: a workbook, or else CSV. `make` may block.
    pub async fn download(
        &self,
        principal: &Principal,
        format: Format,
        make: impl FnOnce() -> Result<Sheet, Error> + Send + 'static,
    ) -> Result<Response, Problem> {
        let write = move || {
            let sheet = make()?;
            let (kind, extension, file) = match format {
                Format::Xlsx => (XLSX, "xlsx", sheet_as_xlsx(&sheet)?),
                _ => ("text/csv;charset=utf-8", "csv", sheet_as_csv(&sheet)?),
            };
            let name = format!("attachment;filename={}.{extension}", sheet.name);
            let headers = [
                (header::CONTENT_TYPE, kind),
                (header::CONTENT_DISPOSITION, &name),
                (header::CACHE_CONTROL, "no-store"),
            ];
            Ok((headers, file).into_response())
        };
        self.write_workbook(principal, write).await
    }

    /// Runs a function of `holdfast_workbooks` off the async threads. A workbook is made whole
    /// before it is sent.
    pub async fn write_workbook<T: Send + 'static>(
        &self,
        principal: &Principal,
        write: impl FnOnce() -> Result<T, Problem> + Send + 'static,
    ) -> Result<T, Problem> {
        let place = self.open_stream(principal.org)?;
        let written = self.lanes.bulk().handle().spawn_blocking(move || {
            // The place is kept until the work has ended, even if its request has.
            let _place = place;
            write()
        });
        waits::outside(written).await.map_err(|_| Problem::internal())?
    }
}

async fn write(
    state: AppState,
    selection: Selection,
    mut export: Export,
    replies: Replies,
) -> Result<(), Gone> {
    let mut text = export.head();
    for calendar in selection.calendars() {
        let turn = state.streams.turn().await;
        export.write(&calendar, &mut text);
        drop(turn);
        if text.len() >= TURN_BYTES {
            replies.send(std::mem::take(&mut text)).await?;
        }
        yield_now().await;
    }
    replies.send(text).await?;
    replies.taken().await
}
