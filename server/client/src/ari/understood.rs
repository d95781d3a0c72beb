//! Says in one line how a table was read, and which flags would answer an open question.

use holdfast_api_types::import::{ColumnMeaning, Understood};
use serde_json::json;

pub fn describe(understood: &Understood) -> String {
    let settings = [
        ("charset", json!(understood.charset)),
        ("separator", json!(understood.separator)),
        ("dates", json!(understood.dates)),
        ("decimal", json!(understood.decimal)),
        ("header in row", json!(understood.header_row)),
    ];
    let settled = settings.iter().filter(|(_, value)| !value.is_null());
    let mut parts: Vec<_> = settled.map(|(name, value)| format!("{name} {value}")).collect();
    for sheet in &understood.sheets {
        let verb = if sheet.is_read { "read" } else { "skipped" };
        parts.push(format!("sheet {} {verb}", json!(sheet.name)));
    }
    parts.extend(understood.is_grid.then(|| "a grid".to_owned()));
    for column in &understood.columns {
        let heading = json!(column.heading);
        match (column.meaning, &column.field) {
            (ColumnMeaning::Asked, _) => {
                let choices = [&column.candidates[..], &["ignore".to_owned()][..]].concat();
                parts.push(format!("{heading} needs --column HEADING={}", choices.join("|")));
            }
            (_, Some(field)) if *field == column.heading => {}
            (_, Some(field)) => parts.push(format!("{heading} is {field}")),
            (_, None) => parts.push(format!("{heading} is ignored")),
        }
    }
    for question in understood.questions.iter().filter(|it| it.answer.is_none()) {
        parts.push(format!(
            "{} needs --column HEADING={}",
            json!(question.subject),
            question.answers.join("|")
        ));
    }
    parts.extend(
        understood.warnings.iter().map(|it| format!("warning for row {} ({})", it.line, it.detail)),
    );
    if understood.skipped_count > 0 {
        parts.push(format!("rows skipped: {}", understood.skipped_count));
    }
    // It quotes the file, which must not control the terminal.
    format!("Understood: {}.", parts.join(", ")).replace(char::is_control, " ")
}
