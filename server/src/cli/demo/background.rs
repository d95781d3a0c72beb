//! `holdfast serve --demo`: a node of any cluster loads the demo's data while it serves.
//!
//! **Invariant:** it begins only where there is no hotel yet, apart from the probe's.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::path::PathBuf;

use holdfast_api_types::principal::org_of;
use holdfast_api_types::words::property_type_word;
use holdfast_engine::ids::HotelIx;
use holdfast_http::state::AppState;
use tokio::time::sleep;

use super::{PARTNERS, Plan, SEED_DEFAULT, VISITORS, load_missing, partner};
use crate::limits::{DEMO_RETRY_EVERY, SETTLE_LOOK_EVERY};
use crate::serve::Server;

pub struct Loader {
    state: AppState,
    http: SocketAddr,
    data_dir: PathBuf,
    plan: Plan,
}

impl Loader {
    pub fn new(server: &Server, hotels: u64) -> Self {
        let config = server.config();
        // The visitors' addresses do not exist, and bounces harm a sender's reputation.
        let sends_mail = config.mail.as_ref().is_some_and(|mail| mail.directory().is_none());
        let visitors = if sends_mail { 0 } else { VISITORS };
        Self {
            state: server.state().clone(),
            http: server.http(),
            data_dir: config.data_dir.clone(),
            // The progress would come between the lines of the log.
            plan: Plan { seed: SEED_DEFAULT, hotels, visitors, quiet: true },
        }
    }

    /// Loads what is missing, and then waits to be dropped.
    pub async fn run(self) -> Infallible {
        while !self.state.readiness.is_ready() {
            sleep(SETTLE_LOOK_EVERY).await;
        }
        if has_only_other_hotels(&self.state) {
            tracing::error!(
                "the demo's data is not loaded, because there are other hotels. Guests are not \
                 affected. Start the node without --demo"
            );
        } else {
            self.load().await;
        }
        std::future::pending().await
    }

    async fn load(&self) {
        let Self { state, http, data_dir, plan } = self;
        while let Err(error) = Box::pin(load_missing(state, *http, data_dir, *plan)).await {
            tracing::warn!(
                error = format!("{error:#}"),
                "cannot load the demo's data, so guests find only a part of it. The node retries"
            );
            sleep(DEMO_RETRY_EVERY).await;
        }
        tracing::info!("the demo's data is loaded");
    }
}

/// Hotels that people add to a demo do not stop it.
fn has_only_other_hotels(state: &AppState) -> bool {
    let reader = state.reader();
    let has_begun =
        (1..=PARTNERS).any(|number| !reader.hotels_of(org_of(&partner(number))).is_empty());
    let mut hotels = (0..reader.hotels_count()).filter_map(|ix| reader.hotel(HotelIx(ix)));
    !has_begun && hotels.any(|hotel| property_type_word(hotel.draft.property_type) != "test")
}
