//! The public listener: all doors and their description.

use std::sync::Arc;

use utoipa::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use super::connection::Routes;
use super::direct::Direct;
use super::envelope::{self, Envelope};
use super::operations::Operations;
use super::pages::{Rules, Site};
use super::query::known::Known;
use super::{ari, describe, docs, doors, identity};
use crate::state::AppState;

fn all() -> OpenApiRouter<AppState> {
    OpenApiRouter::with_openapi(docs::Base::openapi())
        .merge(doors::router())
        .merge(ari::router())
        .merge(identity::router())
}

/// The description of all doors.
pub fn document() -> serde_json::Value {
    describe::finish(&all().into_openapi())
}

/// The router of the public listener, and the short path beside it.
pub fn router(state: AppState) -> Routes {
    with_pages(state, |_| None)
}

/// The same, with the pages that `site` makes.
pub fn with_pages(state: AppState, site: impl FnOnce(Rules) -> Option<Site>) -> Routes {
    let (router, document) = all().split_for_parts();
    let described = describe::finish(&document);
    let operations = Arc::new(Operations::of(&described));
    let site = site(Rules(Arc::clone(&operations)));
    let (pages, refusal) = site.map(|site| (site.router, site.refusal)).unzip();
    let envelope = Envelope::new(state.clone(), operations, Known::of(&document), refusal);
    let origins = state.settings().transport.origins.clone();
    let clock = state.clone();
    let router = router
        .merge(docs::router(described, move || clock.now_ms()))
        .merge(doors::photos::files::router())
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_description_is_openapi_3_1_and_every_operation_has_a_summary() {
        let document = document();
        assert_eq!(document["openapi"], "3.1.0");
        let paths = document["paths"].as_object().unwrap();
        assert!(paths.contains_key("/v1/ari") && paths.contains_key("/v1/hotels/{id}"));
        for (path, item) in paths {
            for (method, operation) in item.as_object().unwrap() {
                assert!(operation["summary"].is_string(), "{method} {path}");
                assert!(operation["responses"].is_object(), "{method} {path}");
            }
        }
    }
}
