//! Gives the demo's hotels illustrations of the kind of place where they stand.

use std::collections::HashMap;

use holdfast_contract::problem::Problem;
use holdfast_http::state::AppState;
use holdfast_media::drawing::Setting;
use holdfast_tools::demo::Demo;
use holdfast_tools::demo::showcase::{APPLICANT, RESORT};

/// Leaves alone the hotels that have had a photo, and those that users have added.
pub async fn add(state: &AppState, demo: &Demo) -> anyhow::Result<()> {
    let places: HashMap<_, _> =
        demo.places().chain([(RESORT, "beach"), (APPLICANT, "city")]).collect();
    let added = state.media().illustrate(|hotel| {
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
