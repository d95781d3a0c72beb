//! The start of each table of a file, with what each cell was taken for.

use crate::ari::format::csv::{Role, Scanned, Scanner, Table, shortened};
use crate::ari::format::limits::{PREVIEW_BYTES_MAX, PREVIEW_COLUMNS_MAX, PREVIEW_RUN_MAX};
use crate::import::{PreviewCell, PreviewRow};

/// What a row or a cell takes as JSON, besides its text.
const FRAME_BYTES: usize = 36;

#[derive(Default)]
pub struct Preview {
    pub rows: Vec<PreviewRow>,
    bytes: usize,
    /// Rows of values since the last other row.
    run: usize,
}

impl Preview {
    pub fn note(&mut self, scanned: &Scanned, scanner: &mut Scanner) {
        self.run = if matches!(scanned, Scanned::Row) { self.run + 1 } else { 0 };
        if self.run > PREVIEW_RUN_MAX || self.bytes > PREVIEW_BYTES_MAX {
            return;
        }
        let cell = |text: &str| PreviewCell { text: shortened(text), read_as: String::new() };
        let mut cells: Vec<_> = match scanned {
            Scanned::Refused(..) => return,
            Scanned::Sheet => scanner.sheet.iter().map(|sheet| cell(&sheet.name)).collect(),
            _ => scanner.cells().take(PREVIEW_COLUMNS_MAX).map(cell).collect(),
        };
        while cells.pop_if(|cell| cell.text.is_empty()).is_some() {}
        let is_header = matches!(scanned, Scanned::Header(_));
        for (at, cell) in
            cells.iter_mut().enumerate().filter(|it| is_header || !it.1.text.is_empty())
        {
            let fields = match scanned {
                Scanned::Header(table) => of_heading(table, at),
                Scanned::Row => of_value(scanner, at),
                _ => of_title(scanner),
            };
            cell.read_as = fields.unwrap_or_default().join(" ");
        }
        if let Scanned::Header(table) = scanned {
            for upper in self.rows.iter_mut().rev().take(table.rows - 1) {
                upper.is_header = true;
                upper.cells.iter_mut().for_each(|cell| cell.read_as.clear());
            }
        }
        self.bytes += cells.iter().fold(FRAME_BYTES, |sum, it| sum + FRAME_BYTES + it.text.len());
        self.rows.push(PreviewRow { row: scanner.row_number(), is_header, cells });
    }
}

fn of_heading(table: &Table, at: usize) -> Option<Vec<&'static str>> {
    let field = table.roles.get(at)?.field()?;
    Some(match table.labels.get(&at) {
        Some(label) => label.scope.parts().chain(label.topic().and_then(Role::field)).collect(),
        None => vec![field],
    })
}

fn of_value(scanner: &mut Scanner, at: usize) -> Option<Vec<&'static str>> {
    let (row, reading) = scanner.row()?;
    let role = match *row.table.roles.get(at)? {
        Role::Cell => row.role_of_cell(at, reading).ok()?,
        _ if row.kind.is_some_and(|kind| kind.at == at) => Role::Kind,
        role => role,
    };
    Some(match row.label_in(at, reading).ok()? {
        Some(label) => label.scope.parts().collect(),
        None => vec![role.field()?],
    })
}

fn of_title(scanner: &Scanner) -> Option<Vec<&'static str>> {
    let title = scanner.reading.caption.pending.last()?;
    let currency = title.currency().filter(|_| title.answer.is_none()).map(|_| "currency");
    (title.number == scanner.records.current.number)
        .then(|| title.scope().parts().chain(currency).collect())
}
