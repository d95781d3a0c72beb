//! Which field the cells of a grid are.
//!
//! **Invariant:** where nothing says so, a number that could be a count of rooms is no price.

use holdfast_engine::money::Currency;

use super::headings::{is_status, meaning, shortened};
use super::row::is_blank;
use super::{Column, Party, Reading, Role, Row, UNSEEN_ZERO, values};
use crate::ari::Refusal;
use crate::typed;

const PRICE: Role = Role::PRICE;

/// Smaller whole numbers may be rooms. Beside a plan, only those that may be nights are in doubt.
const LEAST_LIKELY_PRICE: i64 = 300;
const LEAST_LIKELY_PRICE_OF_PLAN: i64 = 31;

/// A label such as `Rate` or `Min Stay` that says what the cells of its row are.
#[derive(Debug, Clone, Copy)]
pub struct Kind {
    pub at: usize,
    pub role: Role,
    pub currency: Option<Currency>,
}

impl Row<'_> {
    /// The label in the column of kinds, or else one that stands in place of a rate plan.
    pub(super) fn find_kind(&self, reading: &mut Reading) -> Option<Kind> {
        let own = self.table.find(Role::Kind);
        let at = own.or(self.table.position(Column::RatePlan))?;
        let text = Some(self.cell(at)).filter(|it| !it.is_empty())?;
        let (usual, currency) = meaning(text);
        let usual = if usual == Role::Field(Column::Available) { Role::RoomsLeft } else { usual };
        let role = reading.chosen(&shortened(text)).unwrap_or_else(|| reading.settled(text, usual));
        if role == Role::Unknown && own.is_some() && reading.scope_in(text, true).is_some() {
            return None;
        }
        let is_kind = role.is_value() || role == Role::Ignored;
        if own.is_some() {
            return Some(Kind { at, role: if is_kind { role } else { Role::Unknown }, currency });
        }
        // Here, `BAR` names a plan even if the hotel has none of that name.
        let is_plan = !is_kind
            || role == PRICE && typed::folded(text) == "bar"
            || self.hotel(reading).is_none_or(|hotel| hotel.has_rate_plan(text));
        (!is_plan).then_some(Kind { at, role, currency })
    }

    /// The position of the first cell from `start` on that makes a line.
    pub fn next_cell(&self, start: usize) -> Option<usize> {
        let is_value = |at: &usize| {
            self.table.roles[*at] == Role::Cell
                && !is_blank(
                    self.kind
                        .map(|kind| kind.role)
                        .or(self.table.topic.filter(|_| self.cell(*at) == UNSEEN_ZERO))
                        .unwrap_or(PRICE),
                    self.cell(*at),
                )
        };
        (start..self.table.roles.len().min(self.spans.len())).find(is_value)
    }

    /// An error is a question to the sender.
    pub fn role_of_cell(&self, at: usize, reading: &Reading) -> Result<Role, Refusal> {
        let text = self.cell(at);
        let label = self.table.labels.get(&at);
        let headed = label.and_then(|it| {
            it.topic().or((it.currency.is_some() || it.scope.party != Party::ANY).then_some(PRICE))
        });
        let headed =
            headed.map(|role| reading.without_doubt(role)).filter(|role| *role != Role::RoomsLeft);
        let declared = self.kind.map(|kind| kind.role).or(headed).or(self.table.chosen_kind);
        let role = declared.map_or_else(|| self.likely_role(text, reading), Ok)?;
        let has_status = || self.kind.is_some_and(|kind| is_status(self.cell(kind.at)));
        match role {
            Role::Unknown if has_status() && values::is_closed(text).is_some() => Ok(Role::Open),
            Role::Unknown | Role::RoomsLeft => {
                let label = self.kind.map(|kind| shortened(self.cell(kind.at)));
                Err(label.map_or_else(unsaid, |label| role.question(&label)))
            }
            PRICE
                if !text.starts_with(char::is_numeric) && values::is_closed(text) == Some(true) =>
            {
                Ok(Role::Field(Column::Closed))
            }
            _ => Ok(role),
        }
    }

    fn likely_role(&self, text: &str, reading: &Reading) -> Result<Role, Refusal> {
        let whole = typed::plain(text).parse::<i64>().ok().filter(|_| !typed::is_signed(text));
        let is_below = |least: i64| whole.is_some_and(|number| number < least);
        let topic = reading.caption.topic;
        if let Some(topic) = topic.filter(|topic| *topic != PRICE) {
            let is_likely = is_below(LEAST_LIKELY_PRICE);
            return is_likely.then(|| reading.without_doubt(topic)).ok_or_else(unsaid);
        }
        let plan = self.table.position(Column::RatePlan).map(|at| self.cell(at));
        let is_of_plan = plan.map_or(topic.is_some(), |plan| !plan.is_empty());
        let least = if is_of_plan { LEAST_LIKELY_PRICE_OF_PLAN } else { LEAST_LIKELY_PRICE };
        if is_below(least) { Err(unsaid()) } else { Ok(PRICE) }
    }
}

fn unsaid() -> Refusal {
    let detail = "The numbers of the grid can be prices, rooms or nights. Choose what they are, or \
                  add a column `Type` with `Price`, `Allotment` or `Min Stay` in each row.";
    Refusal::new("csv.grid", "", detail)
}
