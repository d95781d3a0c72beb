//! The console's first page: what waits for a decision, and today's numbers.

use holdfast_api_types::hotel::Status;
use holdfast_api_types::overview::Overview;

use super::labels;
use super::waiting::{self, Queue};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/overview.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    queues: Vec<Queue>,
    overview: Overview,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::GetOverview).await?;
    let overview = ctx.state.inspector.overview().await?;
    ctx.render(&Page { ctx: &ctx, queues: waiting::queues(&ctx, true).await?, overview })
}

impl Page<'_> {
    fn today(&self) -> [(&'static str, u64); 5] {
        let ctx = self.ctx;
        let today = &self.overview.today;
        [
            (ctx.t("Bookings"), today.bookings),
            (ctx.t("Cancellations"), today.cancellations),
            (ctx.t("Holds made"), today.holds),
            (ctx.t("Holds open now"), self.overview.live_holds),
            (ctx.t("Refused requests"), today.refusals.values().sum()),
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
