//! Puts the routers of the public listener into the middleware, and the short path beside them.

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use futures_util::future::BoxFuture;

pub use crate::connection::{LongLived, Routes};
use crate::middleware::{self, Middleware};
use crate::operations::Operations;
use crate::pages::Site;
use crate::query::known::Known;
use crate::state::AppState;

/// A handler that is called without the router. A client cannot tell which way its request took.
pub type DirectHandler = fn(Request, AppState) -> BoxFuture<'static, Response>;

/// The API's router, and the query parameters of its routes.
pub struct Api {
    pub router: Router<AppState>,
    pub parameters: Known,
    pub direct_handler: fn(&Request) -> Option<DirectHandler>,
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
        .layer(layer.clone())
        .with_state(state);
    let router = Routes::from(origins.layered(router));
    if !origins.is_empty() {
        // Every reply must pass the layer for other origins.
        return router;
    }
    let direct_handler = api.direct_handler;
    Routes::new(move |request| match direct_handler(&request) {
        Some(handler) => layer.answer(request, handler),
        None => router.answer(request),
    })
}
