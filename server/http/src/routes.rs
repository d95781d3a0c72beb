//! Puts the routers of the public listener into the envelope, and the short path beside them.

use std::sync::Arc;

use axum::Router;

pub use crate::connection::{LongLived, Routes};
use crate::direct::Direct;
use crate::envelope::{self, Envelope};
use crate::operations::{Operations, Outline};
use crate::pages::{Rules, Site};
use crate::query::known::Known;
use crate::state::AppState;

/// The API's router, and what its description says.
pub struct Api<'a> {
    pub router: Router<AppState>,
    pub outline: &'a Outline,
    pub parameters: Known,
}

/// Serves the API and the pages that `site` makes.
///
/// It is not generic, so that the envelope is compiled here and not in the calling crate.
pub fn public(state: AppState, api: Api<'_>, site: &dyn Fn(Rules) -> Option<Site>) -> Routes {
    let operations = Arc::new(Operations::of(api.outline));
    let site = site(Rules(Arc::clone(&operations)));
    let (pages, refusal) = site.map(|site| (site.router, site.refusal)).unzip();
    let envelope = Envelope::new(state.clone(), operations, api.parameters, refusal);
    let origins = state.settings().transport.origins.clone();
    let router = api
        .router
        .merge(pages.unwrap_or_default())
        .fallback(envelope::no_such_route)
        .method_not_allowed_fallback(envelope::no_such_method)
        .layer(envelope.clone())
        .with_state(state);
    let router = Routes::from(origins.layered(router));
    if !origins.is_empty() {
        // Every reply must pass the layer for other origins.
        return router;
    }
    Routes::new(move |request| match Direct::of(&request) {
        Some(door) => envelope.answer(request, door),
        None => router.answer(request),
    })
}
