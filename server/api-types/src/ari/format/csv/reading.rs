//! All that decides how a table is read, besides the table itself.

use std::collections::{BTreeMap, HashMap};

use super::caption::Caption;
use super::headings::{key, shortened};
use super::{Column, Role, SEPARATORS};
use crate::ari::format::choices::{Choices, Context};
use crate::ari::format::limits::LABEL_BYTES_MAX;
use crate::ari::format::options::Options;

#[derive(Clone)]
pub struct Reading {
    pub options: Options,
    pub context: Context,
    pub caption: Caption,
    /// The only sheet to read.
    pub sheet: Option<String>,
    /// A survey sees the whole file, so what is unknown need not be refused on sight.
    pub has_survey: bool,
    chosen: HashMap<String, Role>,
    remembered: HashMap<String, Role>,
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
            chosen: by_key(&choices.columns),
            remembered: by_key(&context.remembered_columns),
            context,
        }
    }

    /// What the sender has declared about a column.
    pub fn chosen(&self, label: &str) -> Option<Role> {
        if self.chosen.is_empty() { None } else { self.chosen.get(&key(label)).copied() }
    }

    /// The meaning of a heading at this hotel, given its `usual` one.
    pub fn settled(&self, heading: &str, usual: Role) -> Role {
        let is_field = usual != Role::RoomsLeft && Column::named(heading).is_some();
        let may_differ = !self.remembered.is_empty() && !is_field;
        let remembered = may_differ.then(|| self.remembered.get(&key(&shortened(heading))));
        remembered.flatten().copied().unwrap_or_else(|| self.without_doubt(usual))
    }

    /// While nothing is sold, all rooms are left.
    pub fn without_doubt(&self, role: Role) -> Role {
        let is_allotment = role == Role::RoomsLeft && self.context.is_unsold;
        if is_allotment { Role::Field(Column::Allotment) } else { role }
    }

    /// Notes what a title, or the name of a sheet, says about the rows below it.
    pub fn note_title(&mut self, text: &str) {
        let text = &text[..text.floor_char_boundary(LABEL_BYTES_MAX)];
        self.caption.note(text);
        if let Some(hotel) = self.context.hotels.find("", "") {
            let mut pieces = text.split(SEPARATORS).flat_map(|cell| cell.split(':'));
            self.caption.names_rate_plan |=
                pieces.any(|it| hotel.has_among_other_rate_plans(it) && !hotel.has_room_type(it));
        }
    }

    /// Whether it names a room type of the only hotel.
    pub fn is_room_type(&mut self, text: &str) -> bool {
        self.context.hotels.find("", "").is_some_and(|hotel| hotel.has_room_type(text))
    }
}

fn by_key(columns: &BTreeMap<String, String>) -> HashMap<String, Role> {
    let entry = |(heading, name): (&String, &String)| {
        (key(&shortened(heading)), Role::named(name).unwrap_or(Role::Unknown))
    };
    columns.iter().map(entry).filter(|(key, _)| !key.is_empty()).collect()
}
