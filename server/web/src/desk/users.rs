//! The users of an organisation, and invitations to it. Staff see their colleagues; owners change.

use holdfast_api::doors::accounts;
use holdfast_contract::organisation::{InvitationBody, InvitationView, MemberView, Rank};
use holdfast_contract::page::Page as Listed;
use holdfast_engine::ids::{InvitationId, UserId};
use holdfast_identity::users::Filter;

use super::no_page;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/users.html")]
struct Page<'a> {
    v: &'a Visit,
    own_id: String,
    members: Listed<MemberView>,
    invitations: Vec<InvitationView>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/users", get(page).post(invite))
        .route("/partner/users/{id}/remove", post(remove))
        .route("/partner/invitations/{id}/withdraw", post(withdraw))
}

async fn page(v: Visit) -> Answer {
    let caller = v.may("get /v1/partner/users").await?;
    if v.uses_issuer() {
        return v.see("/partner");
    }
    let org = caller.org.ok_or_else(no_page)?;
    let filter = Filter { partner: Some(org), ..Filter::default() };
    let members = accounts::page(&v.state, &filter, &v.query(&["cursor"])?)?.map(MemberView::of);
    let mut invitations = Vec::new();
    if v.may("get /v1/partner/invitations").await.is_ok() {
        let open = v.state.identity().invitations(org)?.into_iter();
        invitations.extend(open.map(|(it, whom)| InvitationView::of((it.id, it.expires_ms), whom)));
    }
    v.render(&Page { v: &v, own_id: caller.user.to_string(), members, invitations })
}

async fn invite(v: Visit, form: Form) -> Answer {
    let caller = v.may("post /v1/partner/invitations").await?;
    let body: InvitationBody = form.body(json!({
        "email": form.text("/email"),
        "role": form.text("/role"),
        "language": form.optional("/language"),
    }))?;
    let invitee = body.check(v.language)?;
    v.state.identity().invite(&caller, &invitee, form.key(&caller, &invitee.meaning())?).await?;
    v.done(form.page(), v.t("The invitation is on its way."))
}

async fn withdraw(v: Visit, Id(id): Id<InvitationId>, form: Form) -> Answer {
    let caller = v.may("delete /v1/partner/invitations/{id}").await?;
    v.state.identity().withdraw(&caller, id).await?;
    v.done(form.page(), v.t("The invitation is withdrawn."))
}

async fn remove(v: Visit, Id(id): Id<UserId>, form: Form) -> Answer {
    let caller = v.may("delete /v1/partner/users/{id}").await?;
    v.state.identity().remove_member(&caller, id).await?;
    v.done(form.page(), v.t("The user is no longer in your organisation."))
}

impl Page<'_> {
    fn rank(&self, rank: impl std::borrow::Borrow<Rank>) -> &'static str {
        let v = self.v;
        match rank.borrow() {
            Rank::Owner => v.t("Owner"),
            Rank::Staff => v.t("Staff"),
        }
    }
}
