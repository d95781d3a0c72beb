//! Adding, editing and removing a rate plan, with an example quote beside its form.
//!
//! In these paths, the id of a room type stands for a new plan of it.

use std::ops::Range;
use std::sync::Arc;

use holdfast_app::catalogue::rate_plans::parent_of;
use holdfast_app::principal::Principal;
use holdfast_contract::rate_plan::RatePlanBody;
use holdfast_engine::catalogue::{Hotel, RatePlan, RatePlanDraft, RoomType};
use holdfast_engine::ids::RatePlanId;
use holdfast_engine::limits::{OCCUPANCIES_MAX, POLICY_TIERS_MAX};

use super::editor::Editor;
use super::example::{Asked, Example};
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
#[template(path = "rooms/rate_plan.html")]
struct Edit<'a> {
    v: &'a Visit,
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

async fn page(v: Visit, within: Within) -> Answer {
    let caller = v.may("get /v1/rate-plans/{id}").await?;
    let subject = Subject::own(&v, &caller, &within)?;
    let draft = subject.plan.as_ref().map_or_else(plan_form::usual, |plan| plan.draft.clone());
    let saved = plan_form::saved(&v, &draft, subject.hotel.draft.currency);
    let e = Editor::new(&v, v.path(), saved, subject.plan.as_ref().map(|plan| plan.version));
    let shown = e.form.refused().map_or(Ok(draft), |form| subject.tried(&v, form));
    let [price, adults] = ["price", "adults"].map(|name| v.param(name).unwrap_or_default());
    let example = Example::of(&v, &subject, shown.ok(), Asked { price: &price, adults: &adults });
    let (say, hotel) = (Labels(&v), &*subject.hotel);
    v.render(&Edit { v: &v, say, hotel, subject: &subject, e, example })
}

/// The example for what is typed so far. It changes nothing.
async fn example(v: Visit, within: Within, form: Form) -> Answer {
    let caller = v.may("get /v1/rate-plans/{id}").await?;
    let subject = Subject::own(&v, &caller, &within)?;
    let asked = Asked { price: form.text("price"), adults: form.text("adults") };
    v.render(&Example::of(&v, &subject, subject.tried(&v, &form).ok(), asked))
}

async fn save(v: Visit, within: Within, form: Form) -> Answer {
    let is_new = within.1.parse::<RatePlanId>().is_err();
    let operation =
        if is_new { "post /v1/room-types/{id}/rate-plans" } else { "put /v1/rate-plans/{id}" };
    let principal = v.may(operation).await?;
    let (caller, subject) =
        (v.state.on_behalf_of(&principal), Subject::own(&v, &principal, &within)?);
    let body = subject.body(&v, &form, Value::Null)?;
    let (draft, next) = (subject.check(&v, &body)?, address(&subject.hotel, "/rooms"));
    let Some(plan) = &subject.plan else {
        let key = form.key(&principal, &body.meaning()?)?;
        caller.add_rate_plan(subject.room_type.id, key, |_| Ok::<_, Problem>(draft)).await?;
        return v.done(next, v.t("The rate plan is added."));
    };
    if draft != plan.draft {
        caller
            .change_rate_plan(plan.id, Some(form.version()?), |_| Ok::<_, Problem>(draft))
            .await?;
    }
    v.done(next, v.t("Saved."))
}

async fn remove(v: Visit, within: Within) -> Answer {
    let caller = v.may("delete /v1/rate-plans/{id}").await?;
    let Subject { hotel, plan, .. } = Subject::own(&v, &caller, &within)?;
    let plan = plan.ok_or_else(|| Problem::not_found("rate_plan"))?;
    v.state.on_behalf_of(&caller).remove_rate_plan(plan.id).await?;
    v.done(address(&hotel, "/rooms"), v.t("The rate plan is removed."))
}

impl Subject {
    fn own(v: &Visit, caller: &Principal, within: &Within) -> Result<Self, Problem> {
        let Ok(id) = within.1.parse() else {
            let (room_type, hotel) = room_types::own(v, caller, within)?;
            return Ok(Self { hotel, room_type, plan: None });
        };
        let caller = v.state.on_behalf_of(caller);
        let (hotel, (plan, room_type)) = (caller.own_hotel(within.0)?, caller.own_rate_plan(id)?);
        if room_type.hotel != hotel.ix {
            return Err(Problem::not_found("rate_plan"));
        }
        Ok(Self { hotel, room_type, plan: Some(plan) })
    }

    /// The plan as it is typed, with the members of `instead` in place of its own.
    fn body(&self, v: &Visit, form: &Form, instead: Value) -> Result<RatePlanBody, Problem> {
        let mut typed = Typed::new(v, form, self.hotel.draft.currency);
        let changes = joined(plan_form::read(&mut typed), instead);
        typed.finish(self.plan.as_ref().map(|plan| plan_form::body_of(v, &plan.draft)), changes)
    }

    fn check(&self, v: &Visit, body: &RatePlanBody) -> Result<RatePlanDraft, Problem> {
        body.check(|id| parent_of(v.state.app(), self.hotel.ix, id))
    }

    /// The typed plan for an example, which does not wait for a name.
    fn tried(&self, v: &Visit, form: &Form) -> Result<RatePlanDraft, Problem> {
        self.check(v, &self.body(v, form, json!({"name": {"th": "-", "en": "-"}}))?)
    }
}

impl Edit<'_> {
    fn title(&self) -> &str {
        let plan = self.subject.plan.as_ref();
        plan.map_or(self.v.t("Add a rate plan"), |plan| self.v.name(&plan.draft.name))
    }

    /// The hotel's other plans, as sources of prices.
    fn parents(&self) -> Options {
        let (v, own) = (self.v, self.subject.plan.as_ref().map(|plan| plan.ix));
        let others = self.hotel.offerings.iter().filter(|it| Some(it.rate_plan) != own);
        let options = others.filter_map(|offering| {
            let plan = v.state.reader().rate_plan(offering.rate_plan)?;
            let room_type = v.state.reader().room_type(offering.room_type)?;
            let name = format!("{}: {}", v.name(&room_type.draft.name), v.name(&plan.draft.name));
            Some((plan.id.to_string(), name))
        });
        let calendar = (String::new(), v.t("The calendar: I enter them myself").to_owned());
        std::iter::once(calendar).chain(options).collect()
    }

    fn tiers(&self) -> Range<usize> {
        0..POLICY_TIERS_MAX
    }

    fn occupancies(&self) -> Range<usize> {
        0..OCCUPANCIES_MAX
    }
}
