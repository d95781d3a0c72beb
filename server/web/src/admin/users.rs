//! Finding and locking users. Roles are for operators, so the page only shows them.

use holdfast_api_types::account::UsersQuery;
use holdfast_api_types::page::Page as List;
use holdfast_engine::ids::{PartnerId, UserId};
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
    let (ctx, list) = match found(&ctx) {
        Ok(list) => (ctx, list),
        Err(problem) => (ctx.with_problem(problem), List { items: Vec::new(), next_cursor: None }),
    };
    let partner = ctx.param("partner_id").and_then(|id| id.parse().ok());
    ctx.render(&Page { ctx: &ctx, list, partner: partner.map(|id| labels::partner_name(&ctx, id)) })
}

pub async fn set_locked<const LOCKED: bool>(
    ctx: PageContext,
    Id(id): Id<UserId>,
    form: Form,
) -> Answer {
    let caller = ctx.may(if LOCKED { Operation::LockUser } else { Operation::UnlockUser }).await?;
    ctx.state.accounts.set_locked(&caller, id, LOCKED, Some(form.key(&caller, &())?)).await?;
    ctx.done(
        form.page(),
        if LOCKED {
            ctx.t("The user is locked and signed out.")
        } else {
            ctx.t("The user can sign in again.")
        },
    )
}

fn found(ctx: &PageContext) -> Result<List<Row>, Problem> {
    let filter = ctx.query::<UsersQuery>(&["email", "role", "partner_id"])?.check()?;
    Ok(ctx.state.list_users(&filter, &ctx.query(&["cursor"])?)?.map(|account| {
        let affiliation = account.user.affiliation;
        let role = match affiliation {
            Affiliation::Guest => ctx.t("Guest"),
            Affiliation::Member(_, rank) => ctx.rank(rank),
            Affiliation::Admin => ctx.t("Admin"),
        };
        let partner = affiliation.partner().map(|id| (id, labels::partner_name(ctx, id)));
        Row { role, partner, since: ctx.date(in_thailand(account.user.created_ms)), account }
    }))
}

impl Row {
    fn lock_action(&self) -> String {
        let user = &self.account.user;
        format!("/admin/users/{}/{}", user.id, if user.is_locked { "unlock" } else { "lock" })
    }
}
