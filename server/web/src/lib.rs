//! Pages for guests, partners and admins, rendered on the server (`docs/guides/pages.md`, ADR 0051).
//!
//! A page calls use cases and shows the contract's views; it never calls the API. **Invariant:**
//! every page works without JavaScript, and every action is a POST with a token of its browser
//! or, to unsubscribe, of a mail.

mod admin;
pub mod assets;
mod book;
mod cookies;
mod desk;
mod features;
pub mod field;
mod find;
pub mod form;
mod frame;
mod grid;
mod issuer_session;
pub mod layout;
mod ledger;
pub mod limits;
mod listing;
pub mod photos;
pub mod prelude;
mod rooms;
pub mod settings;
mod sign_in;
mod upload;
pub mod visit;
pub mod words;

use std::sync::Arc;

use holdfast_http::pages::{Rules, Site};
use holdfast_http::state::AppState;

pub use self::settings::Settings;

/// All pages and their assets.
pub fn site(state: AppState, rules: Rules, settings: Settings) -> Site {
    let pages = sign_in::router()
        .merge(find::router())
        .merge(book::router())
        .merge(rooms::router())
        .merge(grid::router())
        .merge(desk::router())
        .merge(admin::router());
    let frame = Arc::new(frame::Frame::new(state, rules, settings, pages.clone()));
    let around = axum::middleware::from_fn_with_state(Arc::clone(&frame), frame::around);
    Site {
        router: pages.route_layer(around).merge(assets::router()),
        refusal: Box::new(move |uri, headers, problem| frame.refusal(uri, headers, problem)),
    }
}
