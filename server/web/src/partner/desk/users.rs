//! The users of an organisation, and invitations to it. Staff see their colleagues; owners change.

use holdfast_api_types::organisation::{InvitationBody, InvitationView, MemberView, Rank};
use holdfast_api_types::page::Page as Listed;
use holdfast_engine::ids::{InvitationId, UserId};

use super::no_page;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/users.html")]
struct Page<'a> {
    ctx: &'a PageContext,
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

async fn page(ctx: PageContext) -> Answer {
    let caller = ctx.may(Operation::ListMembers).await?;
    if ctx.uses_issuer() {
        return ctx.see("/partner");
    }
    let org = caller.org.ok_or_else(no_page)?;
    let members = ctx.state.list_members(org, &ctx.query(&["cursor"])?)?;
    let mut invitations = Vec::new();
    if ctx.may(Operation::ListInvitations).await.is_ok() {
        invitations.extend(ctx.state.list_invitations(org)?.into_iter().map(|(_, view)| view));
    }
    ctx.render(&Page { ctx: &ctx, own_id: caller.user.to_string(), members, invitations })
}

async fn invite(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateInvitation).await?;
    let body: InvitationBody = form.body(json!({
        "email": form.text("/email"),
        "role": form.text("/role"),
        "language": form.optional("/language"),
    }))?;
    let invitee = body.check(ctx.language)?;
    ctx.state.accounts.invite(&caller, &invitee, form.key(&caller, &invitee.meaning())?).await?;
    ctx.done(form.page(), ctx.t("The invitation is on its way."))
}

async fn withdraw(ctx: PageContext, Id(id): Id<InvitationId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::WithdrawInvitation).await?;
    ctx.state.accounts.withdraw(&caller, id).await?;
    ctx.done(form.page(), ctx.t("The invitation is withdrawn."))
}

async fn remove(ctx: PageContext, Id(id): Id<UserId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::RemoveMember).await?;
    ctx.state.accounts.remove_member(&caller, id).await?;
    ctx.done(form.page(), ctx.t("The user is no longer in your organisation."))
}

impl Page<'_> {
    fn rank(&self, rank: impl std::borrow::Borrow<Rank>) -> &'static str {
        let ctx = self.ctx;
        match rank.borrow() {
            Rank::Owner => ctx.t("Owner"),
            Rank::Staff => ctx.t("Staff"),
        }
    }
}
