//! Finding users. Locks and roles are for operators, so the page only shows them.

use holdfast_api_types::account::UsersQuery;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::page::Page as List;
use holdfast_engine::ids::PartnerId;
use holdfast_marketplace::accounts::users::{Account, Affiliation};

use super::labels;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/users.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    list: List<Row>,
    /// The name of the partner that the list is limited to.
    partner: Option<String>,
}

struct Row {
    account: Account,
    role: &'static str,
    partner: Option<(PartnerId, String)>,
    since: String,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::ListUsers).await?;
    if ctx.uses_issuer() {
        return ctx.see("/admin");
    }
    let (ctx, list) = match found(&ctx) {
        Ok(list) => (ctx, list),
        Err(problem) => (ctx.with_problem(problem), List { items: Vec::new(), next_cursor: None }),
    };
    let partner = ctx.param("partner_id").and_then(|id| id.parse().ok());
    ctx.render(&Page { ctx: &ctx, list, partner: partner.map(|id| labels::partner_name(&ctx, id)) })
}

fn found(ctx: &PageContext) -> Result<List<Row>, Problem> {
    let filter = ctx.query::<UsersQuery>(&["email", "role", "partner_id"])?.check()?;
    Ok(ctx.state.list_users(&filter, &ctx.query(&["cursor"])?)?.map(|account| {
        let affiliation = account.user.affiliation;
        let role = match affiliation {
            Affiliation::Guest => ctx.t("Guest"),
            Affiliation::Member(_, Rank::Owner) => ctx.t("Owner"),
            Affiliation::Member(_, Rank::Staff) => ctx.t("Staff"),
            Affiliation::Admin => ctx.t("Admin"),
        };
        let partner = affiliation.partner().map(|id| (id, labels::partner_name(ctx, id)));
        Row { role, partner, since: ctx.date(in_thailand(account.user.created_ms)), account }
    }))
}
