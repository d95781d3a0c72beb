//! The headers that a decoder has passed, for wording the results of their rows.

use std::sync::Arc;

use super::{Column, Table};
use crate::ari::{PriceUnit, Refusal};

/// The tables of one file so far, in order.
#[derive(Debug, Clone, Default)]
pub struct Header {
    pub(crate) tables: Vec<Arc<Table>>,
}

impl Header {
    pub fn has_seq(&self) -> bool {
        self.tables.first().is_some_and(|table| table.position(Column::Seq).is_some())
    }

    pub fn unit(&self) -> PriceUnit {
        self.tables.iter().find_map(|table| table.unit).unwrap_or(PriceUnit::Minor)
    }

    /// Adds the sheet and the column to the refusal of the line with this number. Returns the
    /// line's row in its sheet; in a text file that is its number.
    pub fn locate(&self, number: u64, refusal: &mut Refusal) -> u64 {
        let above = self.tables.partition_point(|table| table.number < number);
        let Some(table) = self.tables[..above].last() else { return number };
        if let (Some(field), None) = (refusal.pointer.strip_prefix('/'), refusal.column) {
            let named =
                Column::ALL.iter().filter(|it| it.name().trim_end_matches("_minor") == field);
            let mut found = named.filter_map(|column| Some((column, table.position(*column)?)));
            if let Some((column, at)) = found.next() {
                refusal.pointer = column.pointer();
                refusal.column = Some(at + 1);
            }
        }
        table.place(number, refusal)
    }
}
