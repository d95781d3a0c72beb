//! Finds what each sheet of an `.xlsx` hides, which calamine does not tell.

use std::collections::HashMap;
use std::mem::take;

use quick_xml::events::Event;

use crate::read::archive::attribute;
use crate::read::hidden::Hidden;

/// A sheet's name leads to a relationship, and that to a part, which is known by its file name.
#[derive(Default)]
pub struct Views {
    relationships: HashMap<String, String>,
    parts: HashMap<String, String>,
    hidden: HashMap<String, Hidden>,
    current: Hidden,
    /// From 1.
    row: u32,
}

impl Views {
    pub fn visit(&mut self, event: &Event<'_>) {
        let Event::Start(tag) = event else { return };
        let text = |name: &str| attribute(tag, name).unwrap_or_default();
        let number = |name: &str| text(name).parse::<u32>().ok();
        let is_hidden = |size: &str| matches!(&*text("hidden"), "1" | "true") || text(size) == "0";
        match tag.local_name().into_inner() {
            "row" => {
                self.row = number("r").unwrap_or(self.row.saturating_add(1));
                if is_hidden("ht") {
                    self.current.rows.add(self.row.saturating_sub(1), 1);
                }
            }
            "col" if is_hidden("width") => {
                let first = number("min").unwrap_or(1).saturating_sub(1);
                self.current.columns.add(first, number("max").unwrap_or(0).saturating_sub(first));
            }
            "sheetView" => self.current.zeros = matches!(&*text("showZeros"), "0" | "false"),
            "sheet" => {
                let id = tag.attributes().flatten().find(|it| it.key.local_name().as_ref() == "id");
                self.relationships.extend(id.map(|id| (text("name").into(), id.value.into())));
            }
            "Relationship" if text("Type").ends_with("/worksheet") => {
                self.parts.insert(text("Id").into(), file_name(&text("Target")));
            }
            _ => {}
        }
    }

    pub fn end_part(&mut self, path: &str) {
        let hidden = take(&mut self.current);
        if take(&mut self.row) > 0 {
            self.hidden.insert(file_name(path), hidden);
        }
    }

    pub fn take(&mut self, sheet: &str) -> Hidden {
        let part = self.relationships.get(sheet).and_then(|id| self.parts.get(id));
        part.and_then(|part| self.hidden.remove(part)).unwrap_or_default()
    }
}

fn file_name(path: &str) -> String {
    path.rsplit(['/', '\\']).next().unwrap_or(path).to_ascii_lowercase()
}
