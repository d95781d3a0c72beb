//! What nearly every page uses.

pub use askama::Template;
pub use axum::response::{IntoResponse, Response};
pub use axum::routing::{get, post};
pub use holdfast_api_types::problem::Problem;
pub use holdfast_http::pages::Id;
pub use holdfast_marketplace::permissions::Operation;
pub use serde_json::{Value, json};

pub use crate::context::PageContext;
pub use crate::form::Form;
pub use crate::words::{With, in_thailand, percent};

pub type Router = axum::Router<holdfast_http::state::AppState>;

/// What a page or an action returns. A problem is shown on the page that the form was on.
pub type Answer = Result<Response, Problem>;
