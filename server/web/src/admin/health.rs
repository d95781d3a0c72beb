//! The health of the deployment on one page, which asks for its content again while it is open.
//!
//! Where `deploy/` has an alert, it warns at the same threshold. **Invariant:** it needs no leader.

mod parts;

use futures_util::future::join;
use holdfast_api::doors::overview::gathered;
use holdfast_app::payment::by_hand::Open;
use holdfast_contract::mail::DeadLetterView;
use holdfast_contract::overview::NodeHealth;
use holdfast_contract::page::{Page as List, Paging, cut};
use holdfast_contract::payment::OpenPayment;
use holdfast_engine::money::Amount;

use self::parts::{Part, Tone};
use super::labels;
use crate::limits::{CONSOLE_SHORT_LIST_MAX, HEALTH_NODE_LAG_MAX, HEALTH_POLL_S};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/health.html")]
struct Page<'a> {
    v: &'a Visit,
    live: Live<'a>,
}

/// The part that is replaced.
#[derive(Template)]
#[template(path = "admin/live.html")]
struct Live<'a> {
    v: &'a Visit,
    parts: Vec<Part>,
    nodes: Vec<NodeHealth>,
    outbox: Outbox,
}

/// What is left for people to do, and what takes long to count.
struct Outbox {
    dead_letters: List<DeadLetterView>,
    /// With the hotel's name.
    refunds: List<(OpenPayment, String)>,
    webhooks_enabled: u64,
    webhooks_failing: u64,
}

pub fn router() -> Router {
    Router::new().route("/admin/health", get(page)).route("/admin/health/retry", post(retry))
}

async fn page(v: Visit) -> Answer {
    v.may("get /v1/admin/overview").await?;
    let (overview, mirror) = Box::pin(join(gathered(&v.state), parts::mirror(&v))).await;
    let (overview, visit) = (overview?, v.clone());
    let outbox = v.in_bulk(async move { Outbox::read(&visit) }).await?;
    let parts = vec![
        parts::cluster(&v, &overview.nodes),
        parts::backup(&v, overview.backup_age_s),
        mirror,
        parts::feed(&v),
        parts::mail(&v),
        parts::webhooks(&v, outbox.webhooks_enabled, outbox.webhooks_failing),
    ];
    let live = Live { v: &v, parts, nodes: overview.nodes, outbox };
    if v.is_htmx { v.render(&live) } else { v.render(&Page { v: &v, live }) }
}

impl Outbox {
    fn read(v: &Visit) -> Result<Self, Problem> {
        let limit = Some(CONSOLE_SHORT_LIST_MAX);
        let paging = |name| Paging { limit, cursor: v.param(name), lang: None };
        let (after, most) = paging("refunds").by_id()?;
        let open = v.state.app().rows::<Open>(after);
        let open = open.filter(|(_, open)| open.to_refund() > Amount::ZERO);
        let refunds = open.filter_map(|(id, open)| {
            let hotel = v.state.reader().hotel(open.hotel)?;
            let name = v.name(&hotel.draft.name).to_owned();
            Some((id.to_be_bytes(), (OpenPayment::of(&open, &hotel, false), name)))
        });
        let (webhooks_enabled, webhooks_failing) = v.state.webhooks().enabled_and_failing();
        Ok(Self {
            dead_letters: v.state.mailer().dead_letters(&paging("letters"))?,
            refunds: cut(most, refunds),
            webhooks_enabled,
            webhooks_failing,
        })
    }
}

impl Live<'_> {
    /// The titles of what is not well.
    fn troubled(&self) -> String {
        let parts = self.parts.iter().filter(|it| matches!(it.tone, Tone::Warn | Tone::Bad));
        let refunds = (!self.outbox.refunds.items.is_empty()).then(|| self.v.t("Refunds to make"));
        parts.map(|part| part.title).chain(refunds).collect::<Vec<_>>().join(", ")
    }

    /// The titles of what is not set up.
    fn absent(&self) -> String {
        let parts = self.parts.iter().filter(|it| matches!(it.tone, Tone::Off));
        parts.map(|part| part.title).collect::<Vec<_>>().join(", ")
    }

    /// With seconds, so that every update shows.
    fn now(&self) -> String {
        let now = in_thailand(self.v.state.now_ms());
        now.parse::<jiff::civil::DateTime>().map_or(now, |it| it.strftime("%T").to_string())
    }

    /// The class of its badge, and the text.
    fn state(&self, node: &NodeHealth) -> (&'static str, &'static str) {
        match node {
            NodeHealth { reachable: false, .. } => ("bad", self.v.t("Does not answer")),
            NodeHealth { leads: true, .. } => ("good", self.v.t("Leader")),
            _ if node.lag_entries > Some(HEALTH_NODE_LAG_MAX) => ("warn", self.v.t("Behind")),
            _ => ("good", self.v.t("Follower")),
        }
    }

    fn is_answering(&self, node: &NodeHealth) -> bool {
        node.node == self.v.state.node().status().node
    }

    fn kind(&self, letter: &DeadLetterView) -> &'static str {
        let v = self.v;
        match letter.kind {
            "account" => v.t("About an account"),
            "booking_confirmed" => v.t("Booking confirmed"),
            "booking_changed" => v.t("Booking changed"),
            "booking_cancelled" => v.t("Booking cancelled"),
            "payment" => v.t("Payment"),
            "pre_arrival" => v.t("Before arrival"),
            "waitlist_offer" => v.t("Waitlist"),
            "price_fall" => v.t("Lower price"),
            other => other,
        }
    }

    fn reason(&self, letter: &DeadLetterView) -> String {
        let v = self.v;
        match (letter.smtp_status, letter.reason) {
            (Some(status), _) => v.t("The mail server refused it with status {0}").with(status),
            (_, "interrupted") => v.t("It could not be delivered for three days").to_owned(),
            (_, "address") => v.t("The address cannot be used").to_owned(),
            _ => v.t("It cannot be read").to_owned(),
        }
    }
}

async fn retry(v: Visit, form: Form) -> Answer {
    let caller = v.may("post /v1/admin/dead-letters/retry").await?;
    let done = v.state.mailer().retry_dead_letters(&caller, form.key(&caller, &())?).await?;
    v.done("/admin/health", v.t("Mails queued again: {0}.").with(done.made.queued))
}
