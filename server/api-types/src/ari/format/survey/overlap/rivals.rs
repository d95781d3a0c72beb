//! Two prices in one sheet for the same night, plan and party.

use std::collections::BTreeMap;

use holdfast_engine::Night;

use super::{Overlaps, Write};
use crate::ari::format::Choices;
use crate::ari::format::csv::{Doubt, HIDDEN, REPEATED, Reading};
use crate::message;

impl Overlaps {
    /// `writes` are in the order of the file.
    pub(super) fn check_rivals(&self, writes: &[Write], reading: &mut Reading) {
        // For each day of the week and first week of a run: its last week, and whose it is so far.
        let mut runs = BTreeMap::<(u16, u16), (u16, usize)>::new();
        // The nights that are left of each write.
        let mut left = vec![0; writes.len()];
        for (own, lower) in writes.iter().enumerate().filter(|it| it.1.value.is_some()) {
            let first_week = lower.from.until(lower.to.plus(1)).take(7);
            for Night(night) in first_week.filter(|night| lower.days.contains(*night)) {
                let day = night % 7;
                let [first, last] = [night / 7, (lower.to.0 - day) / 7];
                while let Some((&(_, from), &(to, other))) =
                    runs.range((day, 0)..=(day, last)).next_back()
                    && to >= first
                {
                    runs.remove(&(day, from));
                    runs.extend((from < first).then(|| ((day, from), (first - 1, other))));
                    runs.extend((to > last).then(|| ((day, last + 1), (to, other))));
                    left[other] -= to.min(last) - from.max(first) + 1;
                    let upper = &writes[other];
                    if upper.value != lower.value
                        && self.sheet(upper) == self.sheet(lower)
                        && let Some(doubt) = self.doubt([upper, lower], left[other] == 0, reading)
                    {
                        reading.doubt(
                            doubt.at(self.section(lower).table.sheet.as_ref(), lower.number.into()),
                        );
                    }
                }
                runs.insert((day, first), (last, own));
                left[own] += last - first + 1;
            }
        }
    }

    fn doubt(
        &self,
        both @ [upper, lower]: [&Write; 2],
        is_replaced: bool,
        reading: &mut Reading,
    ) -> Option<Doubt> {
        let [one, other] =
            both.map(|it| u64::from(it.number) - self.sheet(it).unwrap_or_default().0);
        let titles = both.map(|it| self.section(it).title.as_ref().map(|title| &title.text));
        let heading = |write: &Write, at: u16| self.section(write).table.label(at.into());
        let told_apart = |text: &str, answers| {
            let detail = message!(
                "Rows {one} and {other} have prices for the same night, and only `{text}` tells them apart. If you choose to ignore that, the lower row counts.",
                one,
                other,
                text
            );
            Some(Doubt::question(text, answers, detail))
        };
        if upper.is_hidden != lower.is_hidden {
            let detail = message!(
                "Rows {one} and {other} have prices for the same night, and one of them is hidden or struck through. Choose whether to leave such values out.",
                one,
                other
            );
            return Some(Doubt::question(HIDDEN, Doubt::IGNORE_OR_SKIP, detail));
        }
        if let Some(title) = titles[1].filter(|_| titles[0] != titles[1]) {
            return told_apart(title, Doubt::IGNORE_OR_SKIP);
        }
        if upper.remarks != lower.remarks {
            let name =
                [lower, upper].into_iter().find_map(|it| Some(heading(it, it.remarks?.0)))?;
            return told_apart(&name, Doubt::IGNORE);
        }
        // A peak within a season, or a weekend within a week, is meant to count.
        let is_inside =
            upper.from <= lower.from && lower.to <= upper.to && lower.days.0 & !upper.days.0 == 0;
        if one == other && !is_inside && reading.said(&heading(lower, lower.at)).is_none() {
            let [one, other] = both.map(|it| heading(it, it.at));
            let detail = message!(
                "The columns `{one}` and `{other}` share a night. If you choose to read both, the right one counts.",
                one,
                other
            );
            return Some(Doubt::question(&other, &["grid", Choices::IGNORE], detail));
        }
        if !is_replaced {
            return None;
        }
        let detail = message!("Row {other} leaves nothing of the price in row {one}.", one, other);
        let is_asked =
            reading.context.is_strict && reading.answer(REPEATED, Doubt::IGNORE).is_none();
        Some(if is_asked {
            Doubt::question(REPEATED, Doubt::IGNORE, detail)
        } else {
            Doubt::warning("csv.replaced", detail)
        })
    }
}
