//! Finding users. Locks and roles are for operators, so the page only shows them.

use holdfast_api::doors::accounts;
use holdfast_contract::account::UsersQuery;
use holdfast_contract::page::Page as List;
use holdfast_engine::ids::PartnerId;
use holdfast_identity::users::{Account, Rank, Standing};

use super::labels;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/users.html")]
struct Page<'a> {
    v: &'a Visit,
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

pub async fn page(v: Visit) -> Answer {
    v.may("get /v1/admin/users").await?;
    if v.uses_issuer() {
        return v.see("/admin");
    }
    let (v, list) = match found(&v) {
        Ok(list) => (v, list),
        Err(problem) => (v.with_problem(problem), List { items: Vec::new(), next_cursor: None }),
    };
    let partner = v.param("partner_id").and_then(|id| id.parse().ok());
    v.render(&Page { v: &v, list, partner: partner.map(|id| labels::partner_name(&v, id)) })
}

fn found(v: &Visit) -> Result<List<Row>, Problem> {
    let filter = v.query::<UsersQuery>(&["email", "role", "partner_id"])?.check()?;
    Ok(accounts::page(&v.state, &filter, &v.query(&["cursor"])?)?.map(|account| {
        let standing = account.user.standing;
        let role = match standing {
            Standing::Guest => v.t("Guest"),
            Standing::Member(_, Rank::Owner) => v.t("Owner"),
            Standing::Member(_, Rank::Staff) => v.t("Staff"),
            Standing::Admin => v.t("Admin"),
        };
        let partner = standing.partner().map(|id| (id, labels::partner_name(v, id)));
        Row { role, partner, since: v.date(in_thailand(account.user.created_ms)), account }
    }))
}
