//! Adding, editing and removing a rate plan, with an example quote beside its form.
//!
//! In these paths, the id of a room type stands for a new plan of it.

use std::ops::Range;
use std::sync::Arc;

use holdfast_api_types::principal::Principal;
use holdfast_api_types::rate_plan::RatePlanBody;
use holdfast_engine::catalogue::{Hotel, RatePlan, RatePlanDraft, RoomType};
use holdfast_engine::ids::RatePlanId;
use holdfast_engine::limits::{OCCUPANCIES_MAX, POLICY_TIERS_MAX};

use super::editor::Editor;
use super::example::{Example, Trial};
use super::labels::{Labels, Options};
use super::typed::{Typed, joined};
use super::{Within, address, plan_form, room_types};
use crate::prelude::*;

/// A plan with what it belongs to.
pub struct Subject {
    pub hotel: Arc<Hotel>,
    pub room_type: Arc<RoomType>,
    /// `None` for a new one.
    pub plan: Option<Arc<RatePlan>>,
}

#[derive(Template)]
#[template(path = "partner/catalogue/rate_plan.html")]
struct Edit<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    hotel: &'a Hotel,
    subject: &'a Subject,
    e: Editor<'a>,
    example: Example<'a>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/rooms/plans/{item}", get(page).post(save))
        .route("/partner/hotels/{id}/rooms/plans/{item}/example", post(example))
        .route("/partner/hotels/{id}/rooms/plans/{item}/remove", post(remove))
}

async fn page(ctx: PageContext, within: Within) -> Answer {
    let caller = ctx.may(Operation::GetRatePlan).await?;
    let subject = Subject::own(&ctx, &caller, &within)?;
    let draft =
        subject.plan.as_ref().map_or_else(|| plan_form::usual(&ctx), |plan| plan.draft.clone());
    let mut saved = plan_form::saved(&ctx, &draft, subject.hotel.draft.currency);
    saved.each("/code", subject.plan.as_ref().and_then(|plan| ctx.state.rate_plan_code(plan)));
    let e = Editor::new(&ctx, ctx.path(), saved, subject.plan.as_ref().map(|plan| plan.version));
    let shown = e.form.refused().map_or(Ok(draft), |form| subject.tried(&ctx, form));
    let [price, adults] = ["price", "adults"].map(|name| ctx.param(name).unwrap_or_default());
    let example = Example::of(&ctx, &subject, shown.ok(), Trial { price: &price, adults: &adults });
    let say = Labels(&ctx);
    let hotel = &*subject.hotel;
    ctx.render(&Edit { ctx: &ctx, say, hotel, subject: &subject, e, example })
}

/// The example for what is typed so far. It changes nothing.
async fn example(ctx: PageContext, within: Within, form: Form) -> Answer {
    let caller = ctx.may(Operation::GetRatePlan).await?;
    let subject = Subject::own(&ctx, &caller, &within)?;
    let trial = Trial { price: form.text("price"), adults: form.text("adults") };
    ctx.render(&Example::of(&ctx, &subject, subject.tried(&ctx, &form).ok(), trial))
}

async fn save(ctx: PageContext, within: Within, form: Form) -> Answer {
    let is_new = within.1.parse::<RatePlanId>().is_err();
    let operation = if is_new { Operation::CreateRatePlan } else { Operation::UpdateRatePlan };
    let principal = ctx.may(operation).await?;
    let caller = ctx.state.on_behalf_of(&principal);
    let subject = Subject::own(&ctx, &principal, &within)?;
    let body = subject.body(&ctx, &form, Value::Null)?;
    let draft = ctx.state.check_rate_plan(subject.hotel.ix, &body)?;
    let next = address(&subject.hotel, "/rooms");
    let Some(plan) = &subject.plan else {
        let key = form.key(&principal, &body.meaning()?)?;
        caller.add_rate_plan(subject.room_type.id, &body, key).await?;
        return ctx.done(next, ctx.t("The rate plan is added."));
    };
    let code = ctx.state.rate_plan_code(plan);
    if draft != plan.draft || form.optional("/code") != code.as_deref() {
        caller.change_rate_plan(plan.id, Some(form.version()?), &body).await?;
    }
    ctx.done(next, ctx.t("Saved."))
}

async fn remove(ctx: PageContext, within: Within) -> Answer {
    let caller = ctx.may(Operation::DeleteRatePlan).await?;
    let Subject { hotel, plan, .. } = Subject::own(&ctx, &caller, &within)?;
    let plan = plan.ok_or_else(|| Problem::not_found("rate_plan"))?;
    ctx.state.on_behalf_of(&caller).remove_rate_plan(plan.id).await?;
    ctx.done(address(&hotel, "/rooms"), ctx.t("The rate plan is removed."))
}

impl Subject {
    fn own(ctx: &PageContext, caller: &Principal, within: &Within) -> Result<Self, Problem> {
        let Ok(id) = within.1.parse() else {
            let (room_type, hotel) = room_types::own(ctx, caller, within)?;
            return Ok(Self { hotel, room_type, plan: None });
        };
        let caller = ctx.state.on_behalf_of(caller);
        let hotel = caller.own_hotel(within.0)?;
        let (plan, room_type) = caller.own_rate_plan(id)?;
        if room_type.hotel != hotel.ix {
            return Err(Problem::not_found("rate_plan"));
        }
        Ok(Self { hotel, room_type, plan: Some(plan) })
    }

    /// The plan as it is typed, with the members of `instead` in place of its own.
    fn body(
        &self,
        ctx: &PageContext,
        form: &Form,
        instead: Value,
    ) -> Result<RatePlanBody, Problem> {
        let mut typed = Typed::new(ctx, form, self.hotel.draft.currency);
        let changes = joined(plan_form::read(&mut typed), instead);
        typed.finish(self.plan.as_ref().map(|plan| ctx.state.rate_plan_body(&plan.draft)), changes)
    }

    /// The typed plan for an example, which does not wait for a name.
    fn tried(&self, ctx: &PageContext, form: &Form) -> Result<RatePlanDraft, Problem> {
        let body = self.body(ctx, form, json!({"name": {"th": "-", "en": "-"}, "code": ""}))?;
        Ok(ctx.state.check_rate_plan(self.hotel.ix, &body)?)
    }
}

impl Edit<'_> {
    fn title(&self) -> &str {
        let plan = self.subject.plan.as_ref();
        plan.map_or(self.ctx.t("Add a rate plan"), |plan| self.ctx.name(&plan.draft.name))
    }

    /// The hotel's other plans, as sources of prices.
    fn parents(&self) -> Options {
        let ctx = self.ctx;
        let own = self.subject.plan.as_ref().map(|plan| plan.ix);
        let mut options = Vec::new();
        for room_type in ctx.state.room_types_of(self.hotel) {
            for plan in ctx.state.rate_plans_of(&room_type).filter(|it| Some(it.ix) != own) {
                let name =
                    format!("{}: {}", ctx.name(&room_type.draft.name), ctx.name(&plan.draft.name));
                options.push((plan.id.to_string(), name));
            }
        }
        let calendar = (String::new(), ctx.t("The calendar: I enter them myself").to_owned());
        std::iter::once(calendar).chain(options).collect()
    }

    fn tiers(&self) -> Range<usize> {
        0..POLICY_TIERS_MAX
    }

    fn occupancies(&self) -> Range<usize> {
        0..OCCUPANCIES_MAX
    }
}
