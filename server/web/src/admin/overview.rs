//! The console's first page: what waits for a decision, and today's numbers.

use holdfast_api::doors::overview::gathered;
use holdfast_contract::hotel::Status;
use holdfast_contract::overview::Overview;

use super::labels;
use super::waiting::{self, Queue};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/overview.html")]
struct Page<'a> {
    v: &'a Visit,
    queues: Vec<Queue>,
    overview: Overview,
}

pub async fn page(v: Visit) -> Answer {
    v.may("get /v1/admin/overview").await?;
    let overview = gathered(&v.state).await?;
    v.render(&Page { v: &v, queues: waiting::queues(&v, true).await?, overview })
}

impl Page<'_> {
    fn today(&self) -> [(&'static str, u64); 5] {
        let (v, today) = (self.v, &self.overview.today);
        [
            (v.t("Bookings"), today.bookings),
            (v.t("Cancellations"), today.cancellations),
            (v.t("Holds made"), today.holds),
            (v.t("Holds open now"), self.overview.live_holds),
            (v.t("Refused requests"), today.refusals.values().sum()),
        ]
    }

    fn hotels(&self) -> [(Status, u32); 4] {
        let hotels = &self.overview.hotels;
        [
            (Status::Live, hotels.live),
            (Status::Pending, hotels.pending),
            (Status::Draft, hotels.draft),
            (Status::Suspended, hotels.suspended),
        ]
    }

    fn is_a_node_silent(&self) -> bool {
        self.overview.nodes.iter().any(|node| !node.reachable)
    }
}
