//! Searching the audit trail: by a name, an e-mail address or an id, by type, and by date.
//!
//! The trail has no personal data. Names and addresses are looked up as they are now, so an erased
//! user is shown by their id.

mod entry;
mod fields;
mod values;
mod words;

use holdfast_api_types::account::UserFilter;
use holdfast_api_types::hotel::HotelFilter;
use holdfast_api_types::page::Paging;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{
    ApiKeyId, BookingId, HoldId, HotelId, PartnerId, RatePlanId, RoomTypeId, UserId,
};
use holdfast_engine::zone::{self, Zone};
use holdfast_marketplace::audit::view::{AuditPage, AuditParams};
use holdfast_replication::feed::Kind;

use self::entry::Entry;
use super::{hotels, partners};
use crate::context::encoded;
use crate::limits::CONSOLE_SHORT_LIST_MAX;
use crate::prelude::*;

/// The filters by id that links and the search field set.
const BY_ID: [&str; 8] =
    ["hotel", "partner", "principal", "booking", "hold", "room_type", "rate_plan", "trace_id"];

#[derive(Template)]
#[template(path = "admin/audit.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    /// What the search field may mean: addresses and labels.
    choices: Vec<(String, String)>,
    found: Option<AuditPage>,
}

/// A filter by id that is in force.
struct Chip {
    name: &'static str,
    id: String,
    label: String,
    /// The address of the search without it.
    without: String,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::SearchAudit).await?;
    let (choices, found) = match ctx.param("q") {
        Some(typed) => (meanings(&ctx, typed.trim()).await?, None),
        None => (Vec::new(), Some(search(&ctx).await)),
    };
    let problem = match (&choices[..], found) {
        ([(address, _)], _) => return ctx.see(address),
        ([], None) => ctx.own_fault("?q", ctx.t("No hotel, partner or user matches this.")),
        (_, None) => return ctx.render(&Page { ctx: &ctx, choices, found: None }),
        (_, Some(Ok(found))) => {
            return ctx.render(&Page { ctx: &ctx, choices, found: Some(found) });
        }
        (_, Some(Err(problem))) => problem,
    };
    let ctx = ctx.with_problem(problem);
    ctx.render(&Page { ctx: &ctx, choices, found: None })
}

async fn search(ctx: &PageContext) -> Result<AuditPage, Problem> {
    let zone = Zone::find(zone::DEFAULT).ok_or_else(Problem::internal)?;
    let from = ctx.date_param("from")?;
    let to = ctx.date_param("to")?;
    if to.is_some() && to < from {
        return Err(ctx.own_fault("?to", ctx.t("The last day must not be before the first.")));
    }
    let end = to.map(|day| LogTimeMs(zone.instant(day.plus(1), 0).0.saturating_sub(1)));
    let instant = |at: LogTimeMs| {
        let at = jiff::Timestamp::from_millisecond(at.0.try_into().ok()?).ok()?;
        Some(at.to_string())
    };
    let params = AuditParams {
        since: from.and_then(|day| instant(zone.instant(day, 0))),
        until: end.and_then(instant),
        ..ctx.query(&[&BY_ID[..], &["type", "cursor"]].concat())?
    };
    Ok(ctx.state.search_audit(&params)?.run(|viewer, found| viewer.page(&found)).await?)
}

/// The searches that a text may mean, each with its label.
async fn meanings(ctx: &PageContext, typed: &str) -> Result<Vec<(String, String)>, Problem> {
    if let Some(name) = filter_of(typed) {
        return Ok(vec![(narrowed(ctx, name, typed), String::new())]);
    }
    let filter = UserFilter { email: Some(typed.to_owned()), ..UserFilter::default() };
    if let Some(account) = ctx.state.accounts.accounts(&filter, None, 1)?.0.first() {
        return Ok(vec![(narrowed(ctx, "principal", &account.user.id.to_string()), String::new())]);
    }
    let paging = Paging { limit: Some(CONSOLE_SHORT_LIST_MAX), ..Paging::default() };
    let named = HotelFilter { name: Some(typed.to_owned()), ..HotelFilter::default() };
    let hotels = hotels::found(ctx, named, paging.clone()).await?.items;
    let partners = partners::found(ctx, None, paging).await?.items;
    let hotels = hotels.iter().map(|it| ("hotel", it.id.to_string()));
    let all = hotels.chain(partners.iter().map(|it| ("partner", it.id.to_string())));
    Ok(all.map(|(name, id)| (narrowed(ctx, name, &id), label(ctx, name, &id))).collect())
}

/// The filter that takes this text, if it is an id.
fn filter_of(text: &str) -> Option<&'static str> {
    let is_trace = text.len() == 32 && text.bytes().all(|it| it.is_ascii_hexdigit());
    let is_actor = text.parse::<UserId>().is_ok() || text.parse::<ApiKeyId>().is_ok();
    let fits = [
        text.parse::<HotelId>().is_ok(),
        text.parse::<PartnerId>().is_ok(),
        is_actor,
        text.parse::<BookingId>().is_ok(),
        text.parse::<HoldId>().is_ok(),
        text.parse::<RoomTypeId>().is_ok(),
        text.parse::<RatePlanId>().is_ok(),
        is_trace,
    ];
    BY_ID.into_iter().zip(fits).find_map(|(name, fits)| fits.then_some(name))
}

/// This search from its first page, with one filter replaced; an empty value removes it.
fn narrowed(ctx: &PageContext, name: &str, value: &str) -> String {
    let kept = ctx.params().filter(|(key, _)| ![name, "q", "cursor"].contains(&key.as_str()));
    let set = (!value.is_empty()).then(|| (name.to_owned(), value.to_owned()));
    let pairs = kept.chain(set).map(|(key, it)| format!("{}={}", encoded(&key), encoded(&it)));
    format!("/admin/audit?{}", pairs.collect::<Vec<_>>().join("&"))
}

fn label(ctx: &PageContext, filter: &str, id: &str) -> String {
    let name = entry::name_of(ctx, id);
    match filter {
        "hotel" => ctx.t("Hotel: {0}").with(name),
        "partner" => ctx.t("Partner: {0}").with(name),
        "principal" => ctx.t("By {0}").with(name),
        _ => name,
    }
}

impl Page<'_> {
    fn chips(&self) -> Vec<Chip> {
        let chip = |name| {
            let id = self.ctx.param(name)?;
            let label = label(self.ctx, name, &id);
            let without = narrowed(self.ctx, name, "");
            Some(Chip { name, id, label, without })
        };
        BY_ID.into_iter().filter_map(chip).collect()
    }

    fn kinds(&self) -> Vec<(&'static str, String)> {
        Kind::ALL
            .iter()
            .map(|kind| (kind.name(), words::title(self.ctx, kind.name(), None)))
            .collect()
    }

    fn entries(&self, found: &AuditPage) -> Vec<Entry> {
        found.items.iter().map(|record| Entry::of(self.ctx, record)).collect()
    }
}
