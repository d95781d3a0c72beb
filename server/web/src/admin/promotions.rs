//! A partner's promotion codes, in the console and in the partner's portal.
//!
//! **Invariant:** in the portal, the partner is the user's organisation, whatever the request names.

mod edit;

use std::fmt::Display;
use std::sync::Arc;

use holdfast_api_types::money::Money;
use holdfast_api_types::page::Page as List;
use holdfast_api_types::principal::{Principal, Role};
use holdfast_api_types::promo::{Discount, PromoView, PromosParams};
use holdfast_engine::ids::PartnerId;

use super::{labels, partners};
use crate::limits::CONSOLE_SHORT_LIST_MAX;
use crate::prelude::*;

const CONSOLE: &str = "/admin/promotions";
const PORTAL: &str = "/partner/promotions";

/// Whose promotions a page is about.
struct Owner {
    caller: Arc<Principal>,
    partner: PartnerId,
    /// The partner's name, in the console.
    name: Option<String>,
    /// The path of the list.
    base: String,
}

#[derive(Template)]
#[template(path = "admin/in_console.html")]
struct InConsole<'a> {
    ctx: &'a PageContext,
    title: &'a str,
    content: &'a dyn Display,
    partner: PartnerId,
    name: &'a str,
}

#[derive(Template)]
#[template(path = "admin/in_portal.html")]
struct InPortal<'a> {
    ctx: &'a PageContext,
    title: &'a str,
    content: &'a dyn Display,
}

#[derive(Template)]
#[template(path = "admin/promotions.html")]
struct Codes<'a> {
    ctx: &'a PageContext,
    base: &'a str,
    list: List<PromoView>,
}

#[derive(Template)]
#[template(path = "admin/promoters.html")]
struct Partners<'a> {
    ctx: &'a PageContext,
    list: List<partners::Row>,
}

pub fn router() -> Router {
    let bases = [format!("{CONSOLE}/{{partner}}"), PORTAL.to_owned()];
    bases.iter().fold(Router::new().route(CONSOLE, get(choose)), |router, base| {
        router
            .route(base, get(codes).post(edit::create))
            .route(&format!("{base}/new"), get(edit::blank))
            .route(&format!("{base}/codes/{{code}}"), get(edit::page).post(edit::change))
            .route(&format!("{base}/codes/{{code}}/remove"), post(edit::remove))
    })
}

impl Owner {
    /// By the page's path, if the user may use `operation`.
    async fn of(ctx: &PageContext, operation: Operation) -> Result<Self, Problem> {
        let Some(rest) = ctx.path().strip_prefix(CONSOLE) else {
            let caller = ctx.may(operation).await?;
            let partner = caller.org.ok_or_else(|| Problem::not_found("partner"))?;
            return Ok(Self { caller, partner, name: None, base: PORTAL.to_owned() });
        };
        ctx.may(Operation::ListPartners).await?;
        let caller = ctx.may(operation).await?;
        let partner = ctx.state.on_behalf_of(&caller).promo_partner(rest.split('/').nth(1), "")?;
        let name = Some(ctx.state.app.organisation(partner)?.partner.name);
        Ok(Self { caller, partner, name, base: format!("{CONSOLE}/{partner}") })
    }

    fn render(&self, ctx: &PageContext, title: &str, content: &dyn Display) -> Answer {
        match &self.name {
            Some(name) => {
                ctx.render(&InConsole { ctx, title, content, partner: self.partner, name })
            }
            None => ctx.render(&InPortal { ctx, title, content }),
        }
    }
}

async fn choose(ctx: PageContext) -> Answer {
    ctx.may(Operation::ListPartners).await?;
    let list = partners::found(&ctx, None, ctx.query(&["cursor"])?).await?;
    ctx.render(&Partners { ctx: &ctx, list })
}

impl Partners<'_> {
    /// The first few.
    fn codes(&self, row: &partners::Row) -> String {
        let found = self.ctx.state.reader().promos_of(row.id, None, CONSOLE_SHORT_LIST_MAX + 1);
        let codes = found.iter().take(CONSOLE_SHORT_LIST_MAX).map(|promo| promo.code.as_str());
        let more = (found.len() > CONSOLE_SHORT_LIST_MAX).then_some("…");
        codes.chain(more).collect::<Vec<_>>().join(", ")
    }
}

async fn codes(ctx: PageContext) -> Answer {
    if ctx.path() == PORTAL && ctx.role() == Some(Role::Admin) {
        return ctx.see(CONSOLE);
    }
    let owner = Owner::of(&ctx, Operation::ListPromoCodes).await?;
    let partner_id = Some(owner.partner.to_string());
    let params = PromosParams { partner_id, ..ctx.query(&["cursor"])? };
    let list = ctx.state.on_behalf_of(&owner.caller).list_promos(&params)?;
    owner.render(&ctx, ctx.t("Promotions"), &Codes { ctx: &ctx, base: &owner.base, list })
}

impl Codes<'_> {
    fn discount(&self, promo: &PromoView) -> String {
        match promo.discount {
            Discount::PercentBp(bp) => format!("{}%", percent(bp)),
            Discount::Fixed(amount) => {
                self.ctx.money(&Money { amount, currency: promo.currency.as_str().into() })
            }
        }
    }

    fn conditions(&self, promo: &PromoView) -> Vec<String> {
        let ctx = self.ctx;
        let period = |first: &Option<String>, last: &Option<String>| match (first, last) {
            (Some(first), Some(last)) => Some(format!("{} – {}", ctx.date(first), ctx.date(last))),
            (Some(first), None) => Some(ctx.t("from {0}").with(ctx.date(first))),
            (None, Some(last)) => Some(ctx.t("until {0}").with(ctx.date(last))),
            (None, None) => None,
        };
        let hotels = promo.hotel_ids.len();
        let all = [
            period(&promo.book_from, &promo.book_until).map(|it| ctx.t("Booked: {0}").with(it)),
            period(&promo.stay_from, &promo.stay_until).map(|it| ctx.t("Stays: {0}").with(it)),
            (promo.min_nights > 1)
                .then(|| ctx.t("At least {0}").with(ctx.nights(promo.min_nights))),
            Some(match hotels {
                0 => ctx.t("All hotels").to_owned(),
                _ => ctx.plural(hotels, ctx.t("{0} hotel"), ctx.t("{0} hotels")),
            }),
        ];
        all.into_iter().flatten().collect()
    }

    /// Holds count as bookings do, as they do for the limits.
    fn used(&self, promo: &PromoView) -> [String; 2] {
        let ctx = self.ctx;
        let held = &promo.reserved;
        let booked = &promo.committed;
        let amount = held.money.amount.saturating_add(booked.money.amount);
        let given = ctx.money(&Money { amount, ..booked.money.clone() });
        let of = |used: String, most: Option<String>| match most {
            Some(most) => ctx.t("{0} of {1}").with(used).with(most),
            None => used,
        };
        [
            of(labels::count(held.uses + booked.uses), promo.uses_max.map(labels::count)),
            of(given, promo.money_max.as_ref().map(|most| ctx.money(most))),
        ]
    }
}
