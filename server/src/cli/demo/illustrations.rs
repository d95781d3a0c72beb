//! Gives the demo's hotels illustrations of the kind of place where they stand.

use std::collections::HashMap;

use holdfast_api_types::problem::Problem;
use holdfast_demo::Demo;
use holdfast_demo::showcase::{APPLICANT, RESORT};
use holdfast_http::state::AppState;
use holdfast_images::drawing::Setting;

/// Leaves alone the hotels that have had a photo, and those that users have added.
pub async fn add(state: &AppState, demo: &Demo) -> anyhow::Result<()> {
    let places: HashMap<_, _> =
        demo.places().chain([(RESORT, "beach"), (APPLICANT, "city")]).collect();
    let added = state.photos.illustrate(|hotel| {
        Some(match *places.get(hotel.draft.name.en.as_str())? {
            "beach" | "island" => Setting::Beach,
            "city" => Setting::City,
            "mountain" => Setting::Mountain,
            _ => Setting::River,
        })
    });
    let failed =
        |error| anyhow::anyhow!("cannot add illustrations: {}", Problem::from(error).detail);
    added.await.map_err(failed)
}
