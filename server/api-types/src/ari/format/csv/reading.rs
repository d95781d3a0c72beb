//! All that decides how a table is read, besides the table itself.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use super::caption::Caption;
use super::doubt::{Doubt, WEEKEND};
use super::headings::{key, shortened};
use super::label::{Label, Surroundings};
use super::prices::Prices;
use super::table::SheetStart;
use super::title::{Place, Title};
use super::{Column, Role, Table};
use crate::ari::format::choices::{Choices, Context};
use crate::ari::format::limits::{LABEL_BYTES_MAX, LABELS_KEPT_MAX, QUESTIONS_LISTED_MAX};
use crate::ari::format::options::Options;
use crate::typed;

#[derive(Clone)]
pub struct Reading {
    pub options: Options,
    pub context: Context,
    pub caption: Caption,
    /// The only sheet to read.
    pub sheet: Option<String>,
    /// A survey sees the whole file, so what is unknown need not be refused on sight.
    pub has_survey: bool,
    pub prices: Prices,
    /// The first questions, and the first warnings.
    pub doubts: Vec<Doubt>,
    /// The answers that were used, by their subjects.
    pub answered: BTreeMap<String, String>,
    chosen: HashMap<String, String>,
    remembered: HashMap<String, String>,
    labels: HashMap<(String, bool), Arc<Label>>,
}

impl Reading {
    pub fn new(mut options: Options, choices: &Choices, context: Context) -> Self {
        options.charset = choices.charset.or(options.charset);
        options.dates = choices.dates.or(options.dates);
        options.decimal = choices.decimal.or(options.decimal);
        Self {
            options,
            caption: Caption::default(),
            sheet: choices.sheet.clone().filter(|_| options.is_workbook),
            has_survey: false,
            prices: Prices::default(),
            doubts: Vec::new(),
            answered: BTreeMap::new(),
            labels: HashMap::new(),
            chosen: by_key(&choices.columns),
            remembered: by_key(&context.remembered_columns),
            context,
        }
    }

    /// What the sender has declared about a column.
    pub fn chosen(&self, label: &str) -> Option<Role> {
        if self.chosen.is_empty() { None } else { of_column(self.chosen.get(&key(label))?) }
    }

    /// The meaning of a heading at this hotel, given its `usual` one.
    pub fn settled(&self, heading: &str, usual: Role) -> Role {
        let is_field = usual != Role::RoomsLeft && Column::named(heading).is_some();
        let may_differ = !self.remembered.is_empty() && !is_field;
        let remembered = may_differ.then(|| self.remembered.get(&key(&shortened(heading))));
        remembered
            .flatten()
            .and_then(|it| of_column(it))
            .unwrap_or_else(|| self.without_doubt(usual))
    }

    /// While nothing is sold, all rooms are left.
    pub fn without_doubt(&self, role: Role) -> Role {
        let is_allotment = role == Role::RoomsLeft && self.context.is_unsold;
        if is_allotment { Role::Field(Column::Allotment) } else { role }
    }

    /// What the sender has said about a text, now or for an earlier file.
    pub fn said(&self, subject: &str) -> Option<&str> {
        if self.chosen.is_empty() && self.remembered.is_empty() {
            return None;
        }
        let key = key(&shortened(subject));
        self.chosen.get(&key).or_else(|| self.remembered.get(&key)).map(String::as_str)
    }

    /// The same if it is one of these answers, and listed as used.
    pub fn answer(&mut self, subject: &str, answers: &[&str]) -> Option<Role> {
        let answer = self.said(subject).filter(|it| answers.contains(it))?.to_owned();
        Role::named(self.answered.entry(subject.to_owned()).or_insert(answer))
    }

    pub fn label(&mut self, text: &str, has_room_type: bool) -> Arc<Label> {
        let text = &text[..text.floor_char_boundary(LABEL_BYTES_MAX)];
        let key = (text.to_owned(), has_room_type);
        if let Some(label) = self.labels.get(&key) {
            return Arc::clone(label);
        }
        let mut label = self.read_label(text, has_room_type);
        if label.scope.periods.is_empty() && !label.lacks_year {
            label.scope.periods = self.caption.season(&label.name);
            label.has_unknown_words &= label.scope.periods.is_empty();
        }
        if self.labels.len() == LABELS_KEPT_MAX {
            self.labels.clear();
        }
        Arc::clone(self.labels.entry(key).or_insert(Arc::new(label)))
    }

    fn read_label(&mut self, text: &str, has_room_type: bool) -> Label {
        let hotel = self.context.hotels.find("", "");
        let around =
            Surroundings { hotel: hotel.as_deref(), years: self.caption.years, has_room_type };
        let mut label = Label::read(text, around);
        if let Some(is_weekend) = label.scope.is_weekend
            && let Some(answer) = self.said(WEEKEND).map(str::to_owned)
            && let Some(weekend) = typed::weekdays(&answer)
        {
            let week = typed::weekdays("daily").into_iter().flatten();
            label.scope.days =
                Some(week.filter(|day| weekend.contains(day) == is_weekend).collect());
            label.scope.is_weekend = None;
            self.answered.insert(WEEKEND.to_owned(), answer);
        }
        // Dates or days that the sender has given to it.
        if let Some(answer) = self.said(text).filter(|it| Role::named(it).is_none()) {
            let mut given = Label::read(answer, around);
            given.scope.complete(&label.scope);
            given.scope.is_weekend.take_if(|_| given.scope.days.is_some());
            label = Label { currency: label.currency, topics: label.topics, ..given };
        }
        label
    }

    pub fn set_caption(&mut self, caption: Caption) {
        if std::mem::replace(&mut self.caption, caption).basis() != self.caption.basis() {
            self.labels.clear();
        }
    }

    /// Notes what a title, or the name of a sheet, says about the rows below it.
    pub fn note_title(&mut self, text: &str, sheet: Option<&SheetStart>, number: u64) {
        let text = &text[..text.floor_char_boundary(LABEL_BYTES_MAX)];
        let label = Label::clone(&self.label(text, false));
        let start = shortened(text);
        let answer = self.answer(&start, Doubt::ANY);
        let basis = self.caption.basis();
        self.caption
            .note(Title { text: start, number, sheet: sheet.cloned(), label, answer }, text);
        if basis != self.caption.basis() {
            self.labels.clear();
        }
    }

    /// Accounts for a heading with nothing below it, which may be a remark about its table.
    pub fn note_aside(&mut self, table: &Table, at: usize) {
        let label = match table.labels.get(&at).filter(|_| table.is_value(at)) {
            Some(used) => Label { currency: used.currency, ..Label::default() },
            None => Label::clone(&self.label(&table.headings[at], true)),
        };
        let title = Title {
            text: table.label(at),
            number: table.number,
            sheet: table.sheet.clone(),
            label,
            answer: None,
        };
        let hotel = self.context.hotels.find("", "");
        if let Some(doubt) = title.doubt(Place::Below(table), hotel.as_deref()) {
            self.doubt(doubt);
        }
    }

    /// Accounts for the titles since the last row, now that it is known where they stand.
    pub fn settle_titles(&mut self, place: Place<'_>) {
        let titles = std::mem::take(&mut self.caption.pending);
        let hotel = self.context.hotels.find("", "");
        for title in &titles {
            if let Some(doubt) =
                title.doubt(place, hotel.as_deref()).filter(|_| !self.caption.is_skipping())
            {
                self.doubt(doubt);
            }
        }
        // "Other days" may end "Fri-Sat", or be a part of it.
        if let (Place::Above(table), Some(title)) = (place, titles.last())
            && self.caption.has_rows
            && titles.iter().all(|it| it.answer.is_none() && it.scope().is_empty())
            && self.caption.scope.parts().any(|part| part != "date" && !table.has_part(part))
            && title
                .sheet
                .as_ref()
                .is_none_or(|it| self.label(&it.name, false).scope != self.caption.scope)
        {
            self.doubt(title.question(Doubt::ANY).at(title.sheet.as_ref(), title.number));
        }
    }

    pub fn doubt(&mut self, doubt: Doubt) {
        let mut alike = self.doubts.iter().filter(|it| it.is_question() == doubt.is_question());
        let is_same = |it: &Doubt| {
            if it.is_question() { it.subject == doubt.subject } else { it.refusal == doubt.refusal }
        };
        if alike.clone().count() < QUESTIONS_LISTED_MAX && !alike.any(is_same) {
            self.doubts.push(doubt);
        }
    }

    /// Whether it names a room type of the only hotel.
    pub fn is_room_type(&mut self, text: &str) -> bool {
        self.context.hotels.find("", "").is_some_and(|hotel| hotel.has_room_type(text))
    }
}

fn of_column(answer: &str) -> Option<Role> {
    Role::named(answer).map(|role| if role == Role::Skipped { Role::Ignored } else { role })
}

fn by_key(columns: &BTreeMap<String, String>) -> HashMap<String, String> {
    let entry = |(heading, name): (&String, &String)| (key(&shortened(heading)), name.clone());
    columns.iter().map(entry).filter(|(key, _)| !key.is_empty()).collect()
}
