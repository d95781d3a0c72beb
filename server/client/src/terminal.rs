//! The look of the tables and progress bars that the tools print.

use std::time::Duration;

use comfy_table::{CellAlignment, ContentArrangement, Table, presets};
use indicatif::{ProgressBar, ProgressStyle};

/// A plain table whose columns from `numbers_from` on are numbers.
pub fn table(header: &[&str], numbers_from: usize) -> Table {
    let mut table = Table::new();
    table
        .load_style(presets::UTF8_FULL_CONDENSED)
        .set_content_arrangement(ContentArrangement::Disabled)
        .set_header(header.iter().copied());
    for column in table.column_iter_mut().skip(numbers_from) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    table
}

/// A bar on standard error. It is hidden without a terminal, and cleared when it is dropped.
pub fn progress_bar(template: &str, length: u64) -> ProgressBar {
    let style = ProgressStyle::with_template(template);
    ProgressBar::new(length).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}

/// The same, but it is redrawn even while nothing happens.
pub fn ticking_bar(template: &str, length: u64) -> ProgressBar {
    let bar = progress_bar(template, length);
    bar.enable_steady_tick(Duration::from_millis(250));
    bar
}
