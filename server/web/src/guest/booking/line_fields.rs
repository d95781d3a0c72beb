//! The rooms of a stay as fields of a query: a rate plan, a number of rooms and their party in each
//! line. [`super::stay_fields`] reads them.

use std::fmt::Display;

use holdfast_api_types::hold::LineView;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::Currency;
use holdfast_marketplace::OnBehalfOf;

use super::stay_fields::ages;
use crate::field::{Field, Fields};
use crate::prelude::*;

/// The values of `guest/booking/line_fields.html`.
pub struct LineFields {
    /// The rate plans to choose from: each id, and its name with that of its room type.
    pub plans: Vec<(String, String)>,
    pub lines: Vec<Line>,
    pub may_override: bool,
    /// The currency of an agreed price, if the user may agree one.
    agreed_in: Option<Currency>,
}

pub struct Line {
    at: usize,
    /// The numbers of its rooms, or its position while they have none.
    pub numbers: String,
    /// Empty in a line that is not used yet.
    pub plan: String,
    pub quantity: u16,
    pub adults: u8,
    pub ages: String,
}

impl LineFields {
    /// The lines of a booking, and `spare` ones for further rooms.
    pub fn new(ctx: &PageContext, hotel: &Hotel, booked: &[LineView], spare: usize) -> Self {
        let products = ctx.state.reader().products_of(hotel);
        let plans = products.iter().map(|(room, plan)| {
            (
                plan.id.to_string(),
                format!("{} · {}", ctx.name(&room.draft.name), ctx.name(&plan.draft.name)),
            )
        });
        // A query has no empty values: ages that were removed must not come back.
        let is_typed = ctx.param("/lines/0/rate_plan_id").is_some();
        let lines = (0..booked.len() + spare).map(|at| match booked.get(at) {
            None => Line {
                at,
                numbers: (at + 1).to_string(),
                plan: String::new(),
                quantity: 1,
                adults: 2,
                ages: String::new(),
            },
            Some(line) => Line {
                at,
                numbers: (at + 1).to_string(),
                plan: line.rate_plan_id.map(|id| id.0.to_string()).unwrap_or_default(),
                quantity: line.quantity,
                adults: line.adults,
                ages: if is_typed { String::new() } else { ages(&line.children_ages) },
            },
        });
        Self {
            plans: plans.collect(),
            lines: lines.collect(),
            may_override: false,
            agreed_in: None,
        }
    }

    /// Adds the fields for the exceptions that this caller may make.
    #[must_use]
    pub fn with_exceptions(self, by: OnBehalfOf<'_>, currency: Currency) -> Self {
        Self {
            may_override: by.may_override(),
            agreed_in: by.may_agree_price().then_some(currency),
            ..self
        }
    }

    pub fn agreed_price(
        &self,
        ctx: &PageContext,
        form: &Fields<'_>,
        name: impl Display,
    ) -> Option<Field> {
        let label = ctx.t("Agreed price ({0}, optional)").with(self.agreed_in?.code());
        let hint = ctx.t("For one room and all its nights, with taxes.");
        Some(form.input(name, label).attr("inputmode", "decimal").hint(hint))
    }

    /// A plan that is no longer sold can be kept, and a spare line can stay empty.
    pub fn plans_for(&self, ctx: &PageContext, line: &Line) -> Vec<(String, String)> {
        let is_sold = self.plans.iter().any(|(id, _)| *id == line.plan);
        let label = if line.plan.is_empty() { ctx.t("No room") } else { ctx.t("As booked") };
        let first = (!is_sold).then(|| (line.plan.clone(), label.to_owned()));
        first.into_iter().chain(self.plans.iter().cloned()).collect()
    }
}

impl Line {
    pub fn field(&self, name: &str) -> String {
        format!("/lines/{}/{name}", self.at)
    }

    /// Whether it is folded away until somebody wants another room.
    pub fn is_spare(&self, ctx: &PageContext) -> bool {
        self.numbers != "1"
            && self.plan.is_empty()
            && ctx.param(&self.field("rate_plan_id")).is_none()
    }
}
