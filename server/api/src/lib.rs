//! The handlers of the public and the operators' API, and their OpenAPI description.
//!
//! A handler (a door) parses the request, checks permissions, reads the state or submits one
//! command, and formats the reply. `holdfast-http` does everything around it.

mod describe;
mod docs;
pub mod doors;
mod identity;
pub mod inspection;
#[cfg(test)]
mod meanings;
pub mod ops;

use holdfast_http::ari;
use holdfast_http::pages::{Rules, Site};
use holdfast_http::query::known::Known;
use holdfast_http::routes::{self, Api, Routes};
use holdfast_http::state::AppState;
use utoipa::OpenApi;
use utoipa_axum::router::OpenApiRouter;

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

/// The routes of the public listener.
pub fn router(state: AppState) -> Routes {
    with_pages(state, &|_| None)
}

/// The same, with the pages that `site` makes.
pub fn with_pages(state: AppState, site: &dyn Fn(Rules) -> Option<Site>) -> Routes {
    let (router, document) = all().split_for_parts();
    let description = describe::finish(&document);
    let clock = state.clone();
    let router = router
        .merge(docs::router(description.clone(), move || clock.now_ms()))
        .merge(doors::photos::files::router());
    let api = Api { router, description: &description, parameters: Known::of(&document) };
    routes::public(state, api, site)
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
