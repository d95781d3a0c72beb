//! The users of an organisation, and invitations to it. Staff see their colleagues; owners change.

use holdfast_api_types::organisation::{
    InvitationBody, InvitationView, MemberBody, MemberView, Rank,
};
use holdfast_api_types::page::Page as Listed;
use holdfast_engine::ids::{InvitationId, UserId};
use holdfast_http::pages::ClientNetwork;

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

#[derive(Template)]
#[template(path = "partner/desk/member.html")]
struct MemberPage<'a> {
    ctx: &'a PageContext,
    member: MemberView,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/users", get(page).post(invite))
        .route("/partner/users/{id}", get(member).post(change))
        .route("/partner/users/{id}/remove", post(remove))
        .route("/partner/invitations/{id}/withdraw", post(withdraw))
}

async fn page(ctx: PageContext) -> Answer {
    let caller = ctx.may(Operation::ListMembers).await?;
    let org = caller.org.ok_or_else(no_page)?;
    let members = ctx.state.list_members(org, &ctx.query(&["cursor"])?)?;
    let mut invitations = Vec::new();
    if ctx.may(Operation::ListInvitations).await.is_ok() {
        invitations.extend(ctx.state.list_invitations(org)?.into_iter().map(|(_, view)| view));
    }
    ctx.render(&Page { ctx: &ctx, own_id: caller.own_id().to_string(), members, invitations })
}

async fn invite(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    let caller = ctx.may_with_password(Operation::CreateInvitation, &form, from).await?;
    let body: InvitationBody = form.body(json!({
        "email": form.text("/email"),
        "role": form.text("/role"),
        "hotels": form.all("/hotels"),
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

async fn remove(
    ctx: PageContext,
    Id(id): Id<UserId>,
    ClientNetwork(from): ClientNetwork,
    form: Form,
) -> Answer {
    let caller = ctx.may_with_password(Operation::RemoveMember, &form, from).await?;
    ctx.state.accounts.remove_member(&caller, id).await?;
    ctx.done(form.page(), ctx.t("The user is no longer in your organisation."))
}

async fn member(ctx: PageContext, Id(id): Id<UserId>) -> Answer {
    let caller = ctx.may(Operation::UpdateMember).await?;
    let member = ctx.state.member(&caller, id)?;
    ctx.render(&MemberPage { ctx: &ctx, member })
}

async fn change(
    ctx: PageContext,
    Id(id): Id<UserId>,
    ClientNetwork(from): ClientNetwork,
    form: Form,
) -> Answer {
    let caller = ctx.may_with_password(Operation::UpdateMember, &form, from).await?;
    let mut body: MemberBody =
        form.body(json!({"role": form.text("/role"), "hotels": form.all("/hotels")}))?;
    // The boxes of a former clerk are still ticked.
    body.hotels
        .take_if(|_| body.role.is_some_and(|it| !it.is_limited()) && form.flag("was_limited"));
    ctx.state.accounts.change_member(&caller, id, &body).await?;
    ctx.done("/partner/users", ctx.t("Saved."))
}

impl PageContext {
    fn ranks(&self) -> [(String, &'static str); 4] {
        [Rank::FrontDesk, Rank::Viewer, Rank::Staff, Rank::Owner]
            .map(|it| (self.code(it), self.rank(it)))
    }

    /// The hotels of the user's organisation: each id with its name.
    pub(super) fn hotel_options(&self) -> Vec<(String, String)> {
        let reader = self.state.reader();
        let org = self.user.as_ref().and_then(|user| user.principal.org);
        let all = org.map(|org| reader.hotels_of(org)).unwrap_or_default();
        let hotels = all.iter().filter_map(|ix| reader.hotel(*ix));
        hotels.map(|it| (it.id.to_string(), self.name(&it.draft.name).to_owned())).collect()
    }

    pub(super) fn hotel_names(&self, ids: &[String]) -> String {
        ids.iter().map(|id| self.hotel_name(id)).collect::<Vec<_>>().join(" · ")
    }
}
