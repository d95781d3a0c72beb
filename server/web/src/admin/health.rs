//! The health of the deployment on one page, which asks for its content again while it is open.
//!
//! Where `deploy/` has an alert, it warns at the same threshold. **Invariant:** it needs no leader.

mod parts;

use futures_util::future::join;
use holdfast_api_types::mail::DeadLetterView;
use holdfast_api_types::overview::NodeHealth;
use holdfast_api_types::page::{Page as List, Paging};
use holdfast_api_types::payment::OpenPayment;

use self::parts::{Part, Tone};
use super::labels;
use crate::limits::{CONSOLE_SHORT_LIST_MAX, HEALTH_NODE_LAG_MAX, HEALTH_POLL_S};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/health.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    live: Live<'a>,
}

/// The part that is replaced.
#[derive(Template)]
#[template(path = "admin/live.html")]
struct Live<'a> {
    ctx: &'a PageContext,
    parts: Vec<Part>,
    nodes: Vec<NodeHealth>,
    outbox: Outbox,
}

/// What is left for people to do, and what takes long to count.
struct Outbox {
    dead_letters: List<DeadLetterView>,
    refunds: List<OpenPayment>,
    claims: List<OpenPayment>,
    webhooks_enabled: u64,
    webhooks_failing: u64,
}

pub fn router() -> Router {
    Router::new().route("/admin/health", get(page)).route("/admin/health/retry", post(retry))
}

async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::GetOverview).await?;
    let (overview, mirror) =
        Box::pin(join(ctx.state.inspector.overview(), parts::mirror(&ctx))).await;
    let overview = overview?;
    let owned_ctx = ctx.clone();
    let outbox = ctx.in_bulk(async move { Outbox::read(&owned_ctx) }).await?;
    let parts = vec![
        parts::cluster(&ctx, &overview.nodes),
        parts::backup(&ctx, overview.backup_age_s),
        mirror,
        parts::feed(&ctx),
        parts::mail(&ctx),
        parts::webhooks(&ctx, outbox.webhooks_enabled, outbox.webhooks_failing),
    ];
    let live = Live { ctx: &ctx, parts, nodes: overview.nodes, outbox };
    if ctx.is_htmx { ctx.render(&live) } else { ctx.render(&Page { ctx: &ctx, live }) }
}

impl Outbox {
    fn read(ctx: &PageContext) -> Result<Self, Problem> {
        let limit = Some(CONSOLE_SHORT_LIST_MAX);
        let paging = |name| Paging { limit, cursor: ctx.param(name), lang: None };
        let (webhooks_enabled, webhooks_failing) = ctx.state.webhooks.enabled_and_failing();
        Ok(Self {
            refunds: ctx.state.app.refunds_by_hand(&paging("refunds"))?,
            claims: ctx.state.app.open_claims(&paging("claims"))?,
            dead_letters: ctx.state.mailer.dead_letters(&paging("letters"))?,
            webhooks_enabled,
            webhooks_failing,
        })
    }
}

impl Live<'_> {
    /// The titles of what is not well.
    fn troubled(&self) -> String {
        let parts = self.parts.iter().filter(|it| matches!(it.tone, Tone::Warn | Tone::Bad));
        let refunds =
            (!self.outbox.refunds.items.is_empty()).then(|| self.ctx.t("Refunds to make"));
        let claims = &self.outbox.claims.items;
        let claims =
            (!claims.is_empty()).then(|| self.ctx.t("Transfers that hotels have not answered"));
        parts.map(|part| part.title).chain(refunds).chain(claims).collect::<Vec<_>>().join(", ")
    }

    /// The titles of what is not set up.
    fn absent(&self) -> String {
        let parts = self.parts.iter().filter(|it| matches!(it.tone, Tone::Off));
        parts.map(|part| part.title).collect::<Vec<_>>().join(", ")
    }

    /// With seconds, so that every update shows.
    fn now(&self) -> String {
        let now = in_thailand(self.ctx.state.now_ms());
        now.parse::<jiff::civil::DateTime>().map_or(now, |it| it.strftime("%T").to_string())
    }

    /// The class of its badge, and the text.
    fn state(&self, node: &NodeHealth) -> (&'static str, &'static str) {
        match node {
            NodeHealth { reachable: false, .. } => ("bad", self.ctx.t("Does not answer")),
            NodeHealth { leads: true, .. } => ("good", self.ctx.t("Leader")),
            _ if node.lag_entries > Some(HEALTH_NODE_LAG_MAX) => ("warn", self.ctx.t("Behind")),
            _ => ("good", self.ctx.t("Follower")),
        }
    }

    fn hotel_name(&self, refund: &OpenPayment) -> String {
        let id = refund.hotel_id.parse().ok();
        let hotel = id.and_then(|id| self.ctx.state.reader().hotel_by_id(id));
        hotel.map(|hotel| self.ctx.name(&hotel.draft.name).to_owned()).unwrap_or_default()
    }

    fn is_answering(&self, node: &NodeHealth) -> bool {
        node.node == self.ctx.state.node().status().node
    }

    fn kind(&self, letter: &DeadLetterView) -> &'static str {
        let ctx = self.ctx;
        match letter.kind {
            "account" => ctx.t("About an account"),
            "booking_confirmed" => ctx.t("Booking confirmed"),
            "booking_changed" => ctx.t("Booking changed"),
            "booking_cancelled" => ctx.t("Booking cancelled"),
            "payment" => ctx.t("Payment"),
            "pre_arrival" => ctx.t("Before arrival"),
            "waitlist_offer" => ctx.t("Waitlist"),
            "price_fall" => ctx.t("Lower price"),
            "suspect_price" => ctx.t("Please check your prices"),
            other => other,
        }
    }

    fn reason(&self, letter: &DeadLetterView) -> String {
        let ctx = self.ctx;
        match (letter.smtp_status, letter.reason) {
            (Some(status), _) => ctx.t("The mail server refused it with status {0}").with(status),
            (_, "interrupted") => ctx.t("It could not be delivered for three days").to_owned(),
            (_, "address") => ctx.t("The address cannot be used").to_owned(),
            _ => ctx.t("It cannot be read").to_owned(),
        }
    }
}

async fn retry(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may(Operation::RetryDeadLetters).await?;
    let done = ctx.state.mailer.retry_dead_letters(&caller, form.key(&caller, &())?).await?;
    ctx.done("/admin/health", ctx.t("Mails queued again: {0}.").with(done.made.queued))
}
