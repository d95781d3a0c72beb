//! A hotel's rooms and prices by night: the calendar, and imports of files.

mod cell;
mod change;
mod changes;
mod form;
mod history;
mod import;
mod job;
mod labels;
mod nights;
mod page;
mod refusals;
mod restore;
mod sheet;
mod understood;

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/calendar", get(page::page).post(change::save))
        .route("/partner/hotels/{id}/calendar/nights", get(nights::read))
        .route("/partner/hotels/{id}/calendar/undo", post(change::undo))
        .route("/partner/hotels/{id}/calendar/history", get(history::page))
        .route("/partner/hotels/{id}/calendar/restore", get(restore::page).post(restore::restore))
        .route(
            "/partner/hotels/{id}/import/{job}/undo",
            get(restore::import_page).post(restore::undo_import),
        )
        .route("/partner/hotels/{id}/import", get(import::page).post(import::apply))
        .route("/partner/hotels/{id}/import/upload", post(import::upload))
        .route("/partner/hotels/{id}/import/check", post(import::check_again))
        .route("/partner/hotels/{id}/import/spreadsheet", get(import::spreadsheet))
        .route("/partner/hotels/{id}/import/{job}", get(job::page))
        .route("/partner/hotels/{id}/import/{job}/report", get(job::report))
}
