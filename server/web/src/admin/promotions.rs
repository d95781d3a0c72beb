//! A partner's promotion codes, in the console and in the partner's portal.
//!
//! **Invariant:** in the portal, the partner is the user's organisation, whatever the request names.

mod edit;

use std::fmt::Display;
use std::sync::Arc;

use holdfast_api::doors::promos;
use holdfast_app::principal::{Principal, Role};
use holdfast_contract::money::Money;
use holdfast_contract::page::Page as List;
use holdfast_contract::promo::{Discount, PromoView, PromosParams};
use holdfast_engine::ids::PartnerId;

use super::{labels, partners};
use crate::limits::CONSOLE_SHORT_LIST_MAX;
use crate::prelude::*;

const CONSOLE: &str = "/admin/promotions";
const PORTAL: &str = "/partner/promotions";

/// Whose promotions a page is about.
struct Whose {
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
    v: &'a Visit,
    title: &'a str,
    content: &'a dyn Display,
    partner: PartnerId,
    name: &'a str,
}

#[derive(Template)]
#[template(path = "admin/in_portal.html")]
struct InPortal<'a> {
    v: &'a Visit,
    title: &'a str,
    content: &'a dyn Display,
}

#[derive(Template)]
#[template(path = "admin/promotions.html")]
struct Codes<'a> {
    v: &'a Visit,
    base: &'a str,
    list: List<PromoView>,
}

#[derive(Template)]
#[template(path = "admin/promoters.html")]
struct Partners<'a> {
    v: &'a Visit,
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

impl Whose {
    /// By the page's path, if the user may use `operation`.
    async fn of(v: &Visit, operation: &'static str) -> Result<Self, Problem> {
        let Some(rest) = v.path().strip_prefix(CONSOLE) else {
            let caller = v.may(operation).await?;
            let partner = caller.org.ok_or_else(|| Problem::not_found("partner"))?;
            return Ok(Self { caller, partner, name: None, base: PORTAL.to_owned() });
        };
        v.may("get /v1/admin/partners").await?;
        let caller = v.may(operation).await?;
        let partner = promos::whose(&caller, rest.split('/').nth(1), "")?;
        let name = Some(v.state.app().organisation(partner)?.partner.name);
        Ok(Self { caller, partner, name, base: format!("{CONSOLE}/{partner}") })
    }

    fn render(&self, v: &Visit, title: &str, content: &dyn Display) -> Answer {
        match &self.name {
            Some(name) => v.render(&InConsole { v, title, content, partner: self.partner, name }),
            None => v.render(&InPortal { v, title, content }),
        }
    }
}

async fn choose(v: Visit) -> Answer {
    v.may("get /v1/admin/partners").await?;
    v.render(&Partners { v: &v, list: partners::found(&v, None, v.query(&["cursor"])?).await? })
}

impl Partners<'_> {
    /// The first few.
    fn codes(&self, row: &partners::Row) -> String {
        let found = self.v.state.reader().promos_of(row.id, None, CONSOLE_SHORT_LIST_MAX + 1);
        let codes = found.iter().take(CONSOLE_SHORT_LIST_MAX).map(|promo| promo.code.as_str());
        let more = (found.len() > CONSOLE_SHORT_LIST_MAX).then_some("…");
        codes.chain(more).collect::<Vec<_>>().join(", ")
    }
}

async fn codes(v: Visit) -> Answer {
    if v.path() == PORTAL && v.role() == Some(Role::Admin) {
        return v.see(CONSOLE);
    }
    let whose = Whose::of(&v, "get /v1/promo-codes").await?;
    let partner_id = Some(whose.partner.to_string());
    let params = PromosParams { partner_id, ..v.query(&["cursor"])? };
    let list = promos::listed(&v.state, &whose.caller, &params)?;
    whose.render(&v, v.t("Promotions"), &Codes { v: &v, base: &whose.base, list })
}

impl Codes<'_> {
    fn discount(&self, promo: &PromoView) -> String {
        match promo.discount {
            Discount::PercentBp(bp) => format!("{}%", percent(bp)),
            Discount::Fixed(amount) => {
                self.v.money(&Money { amount, currency: promo.currency.as_str().into() })
            }
        }
    }

    fn conditions(&self, promo: &PromoView) -> Vec<String> {
        let v = self.v;
        let period = |first: &Option<String>, last: &Option<String>| match (first, last) {
            (Some(first), Some(last)) => Some(format!("{} – {}", v.date(first), v.date(last))),
            (Some(first), None) => Some(v.t("from {0}").with(v.date(first))),
            (None, Some(last)) => Some(v.t("until {0}").with(v.date(last))),
            (None, None) => None,
        };
        let hotels = promo.hotel_ids.len();
        let all = [
            period(&promo.book_from, &promo.book_until).map(|it| v.t("Booked: {0}").with(it)),
            period(&promo.stay_from, &promo.stay_until).map(|it| v.t("Stays: {0}").with(it)),
            (promo.min_nights > 1).then(|| v.t("At least {0}").with(v.nights(promo.min_nights))),
            Some(match hotels {
                0 => v.t("All hotels").to_owned(),
                _ => v.plural(hotels, v.t("{0} hotel"), v.t("{0} hotels")),
            }),
        ];
        all.into_iter().flatten().collect()
    }

    /// Holds count as bookings do, as they do for the limits.
    fn used(&self, promo: &PromoView) -> [String; 2] {
        let (v, held, booked) = (self.v, &promo.reserved, &promo.committed);
        let amount = held.money.amount.saturating_add(booked.money.amount);
        let given = v.money(&Money { amount, ..booked.money.clone() });
        let of = |used: String, most: Option<String>| match most {
            Some(most) => v.t("{0} of {1}").with(used).with(most),
            None => used,
        };
        [
            of(labels::count(held.uses + booked.uses), promo.uses_max.map(labels::count)),
            of(given, promo.money_max.as_ref().map(|most| v.money(most))),
        ]
    }
}
