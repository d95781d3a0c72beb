//! Puts the routers of the public listener into the middleware.

use std::sync::Arc;

use axum::Router;

pub use crate::connection::{LongLived, Routes};
use crate::middleware::{self, Middleware};
use crate::operations::Operations;
use crate::pages::Site;
use crate::query::known::Known;
use crate::state::AppState;

/// The API's router, and the query parameters of its routes.
pub struct Api {
    pub router: Router<AppState>,
    pub parameters: Known,
}

/// Serves the API and the pages of `site`.
///
/// It is not generic, so that the middleware is compiled here and not in the calling crate.
pub fn public(state: AppState, api: Api, site: Option<Site>) -> Routes {
    let operations = Arc::new(Operations::new(&api.parameters));
    let (pages, refusal) = site.map(|site| (site.router, site.refusal)).unzip();
    let layer = Middleware::new(state.clone(), operations, api.parameters, refusal);
    let origins = state.settings.transport.origins.clone();
    let router = api
        .router
        .merge(pages.unwrap_or_default())
        .fallback(middleware::no_such_route)
        .method_not_allowed_fallback(middleware::no_such_method)
        .layer(layer)
        .with_state(state);
    Routes::from(origins.layered(router))
}
