//! How the file of an import was read, and the form that answers its questions or corrects it.

use askama::filters::HtmlSafe;
use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::ari::format::{Charset, Choices};
use holdfast_api_types::import::{
    ColumnMeaning, ImportView, PreviewCell, Question, Understood, UnderstoodColumn,
};
use holdfast_api_types::typed::{self, DecimalMark};
use serde::de::DeserializeOwned;

use super::labels::{column_letters, meaning_label};
use crate::field::{Field, Fields};
use crate::prelude::*;

/// Precedes a heading in the name of its field.
const COLUMN: &str = "column:";
/// The same for the dates of a season.
const DATES: &str = "season:";

#[derive(Template)]
#[template(path = "partner/calendar/understood.html")]
pub struct Summary<'a> {
    pub ctx: &'a PageContext,
    pub understood: &'a Understood,
}

#[derive(Template)]
#[template(path = "partner/calendar/correction.html")]
pub struct Correction<'a> {
    ctx: &'a PageContext,
    f: Fields<'a>,
    file: String,
    job: &'a str,
    /// What must be answered before the file can be read.
    questions: Vec<Field>,
    others: Vec<Field>,
}

impl HtmlSafe for Summary<'_> {}
impl HtmlSafe for Correction<'_> {}

/// What a form says about a file.
pub fn choices(form: &Form) -> Choices {
    let columns = form.fields().filter_map(|(name, meaning)| {
        let heading = name
            .strip_prefix(COLUMN)
            .or(name.strip_prefix(DATES))
            .filter(|_| Choices::is_meaning(meaning))?;
        Some((heading.to_owned(), meaning.to_owned()))
    });
    Choices {
        charset: word(form, "charset"),
        dates: word(form, "dates"),
        decimal: word(form, "decimal"),
        sheet: Some(form.raw("sheet").to_owned()).filter(|name| !name.is_empty()),
        columns: columns.collect(),
    }
}

fn word<T: DeserializeOwned>(form: &Form, name: &str) -> Option<T> {
    serde_json::from_value(form.text(name).into()).ok()
}

impl Summary<'_> {
    /// What holds for the whole file, each with its name.
    fn facts(&self) -> Vec<(&'static str, String)> {
        let Self { ctx, understood } = *self;
        let sheets = |is_read: bool| {
            let sheets = understood.sheets.iter().filter(|sheet| sheet.is_read == is_read);
            let names: Vec<_> = sheets.map(|sheet| sheet.name.as_str()).collect();
            Some(names.join(", ")).filter(|_| !names.is_empty())
        };
        let grid = ctx.t("A grid, whose headings say what each value is for");
        let facts = [
            (ctx.t("Encoding"), understood.charset.map(|it| charset_label(ctx, it).to_owned())),
            (
                ctx.t("In your file, 01/04/2027 means"),
                understood.dates.map(|it| order_label(ctx, it).to_owned()),
            ),
            (ctx.t("Decimal mark"), understood.decimal.map(|it| mark_label(ctx, it).to_owned())),
            (ctx.t("Sheets that were read"), sheets(true)),
            (ctx.t("Sheets that were skipped"), sheets(false)),
            (ctx.t("Row with the headings"), understood.header_row.map(|row| row.to_string())),
            (ctx.t("Layout"), understood.is_grid.then(|| grid.to_owned())),
        ];
        facts.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// The name of each, an example, and what became of it.
    fn columns(&self) -> Vec<(String, &str, String)> {
        let ctx = self.ctx;
        let columns = self.understood.columns.iter().map(|column| {
            let meaning = match (column.meaning, &column.field) {
                (ColumnMeaning::Asked, _) => ctx.t("Not decided yet").to_owned(),
                (_, Some(field)) => meaning_label(ctx, field),
                (_, None) => ctx.t("Ignored").to_owned(),
            };
            (column_name(column), column.sample.as_str(), meaning)
        });
        columns.collect()
    }

    /// The letters of the columns that the preview has.
    fn letters(&self) -> Vec<String> {
        let width = self.understood.preview.iter().map(|row| row.cells.len()).max();
        (1..=width.unwrap_or(0)).map(column_letters).collect()
    }

    fn read_as(&self, cell: &PreviewCell) -> String {
        let labels = cell.read_as.split_whitespace().map(|field| meaning_label(self.ctx, field));
        labels.collect::<Vec<_>>().join(" · ")
    }

    /// Where each row is, and how it begins.
    fn skipped(&self) -> Vec<(String, &str)> {
        let rows = self.understood.skipped_rows.iter().map(|skipped| {
            let row = format!("{} {}", self.ctx.t("Row"), skipped.row);
            let sheet = skipped.sheet.as_ref().map(|name| format!("{name}, ")).unwrap_or_default();
            (sheet + &row, skipped.text.as_str())
        });
        rows.collect()
    }
}

impl<'a> Correction<'a> {
    /// For a dry run whose `file` is still kept, and which was begun with the choices `chosen`.
    pub fn of(
        ctx: &'a PageContext,
        job: &'a ImportView,
        file: &str,
        chosen: &Choices,
    ) -> Option<Self> {
        let understood = job.understood.as_ref().filter(|_| job.dry_run)?;
        let mut form = Self {
            ctx,
            f: ctx.form(format!("/partner/hotels/{}/import/check", job.hotel_id)),
            file: file.to_owned(),
            job: &job.id,
            questions: Vec::new(),
            others: Vec::new(),
        };
        let cause = job.failure.as_ref().map_or("", |failure| failure.code.as_str());
        let from_file = ctx.t("What the file shows");

        let dates = form.f.select("dates", ctx.t("In your file, 01/04/2027 means"));
        let dates = dates.option("", ctx.t("What the other dates in the file show"));
        let orders =
            [DateOrder::Dmy, DateOrder::Mdy].map(|it| (ctx.code(it), order_label(ctx, it)));
        form.add(dates.options(orders).value(ctx.code(chosen.dates)), cause.starts_with("date."));

        let marks = [DecimalMark::Point, DecimalMark::Comma];
        let decimal = form.f.select("decimal", ctx.t("Decimal mark")).option("", from_file);
        let decimal = decimal.options(marks.map(|it| (ctx.code(it), mark_label(ctx, it))));
        let is_asked = matches!(cause, "csv.thousands_separator" | "csv.decimal_conflict");
        form.add(decimal.value(ctx.code(chosen.decimal)), is_asked);

        if understood.sheets.is_empty() {
            let charset = form.f.select("charset", ctx.t("Encoding")).option("", from_file);
            let charset =
                charset.options(Charset::ALL.map(|it| (it.name(), charset_label(ctx, it))));
            form.add(charset.value(ctx.code(chosen.charset)), cause.starts_with("text."));
        } else {
            let names: Vec<_> = understood.sheets.iter().map(|it| (&it.name, &it.name)).collect();
            let sheet = form.f.select("sheet", ctx.t("Sheet to read"));
            let sheet = sheet.option("", ctx.t("Every sheet with a table")).options(names);
            let name = chosen.sheet.as_deref().unwrap_or_default();
            form.add(sheet.value(name), cause.contains("sheet"));
        }

        for question in &understood.questions {
            form.add(form.question(question), question.answer.is_none());
        }
        let is_date = |it: &UnderstoodColumn| matches!(it.field.as_deref(), Some("date" | "from"));
        let has_dates = understood.columns.iter().any(is_date);
        let is_own = |column: &&UnderstoodColumn| {
            understood.questions.iter().all(|it| it.subject != column.heading)
        };
        for column in understood.columns.iter().filter(is_own) {
            let is_asked = column.meaning == ColumnMeaning::Asked;
            let may_be_season = is_asked && !has_dates && typed::is_number(&column.sample);
            let field = form.column(column);
            form.add(if is_asked && !may_be_season { field.required() } else { field }, is_asked);
            if may_be_season {
                let label = ctx.t("Or the dates of the season {0}").with(column_name(column));
                let dates = form.f.input(format!("{DATES}{}", column.heading), label);
                form.add(dates.hint(ctx.t("For example: 1 May - 31 Oct 2027")), true);
            }
        }
        Some(form)
    }

    fn add(&mut self, field: Field, is_asked: bool) {
        if is_asked { self.questions.push(field) } else { self.others.push(field) }
    }

    fn question(&self, question: &Question) -> Field {
        let ctx = self.ctx;
        let subject = match question.subject.as_str() {
            "#hidden" => ctx.t("Values that are hidden or struck through"),
            "#repeated" => ctx.t("A row replaces another"),
            "#numbers" => ctx.t("Values of a grid"),
            "Weekend" => ctx.t("The nights of the weekend"),
            text => text,
        };
        let mut field = self.f.select(format!("{COLUMN}{}", question.subject), subject);
        if let Some(cause) = &question.cause {
            let hint =
                format!("{} {}: {}", ctx.t("Row"), cause.line, cause.detail.replace('`', ""));
            field = field.hint(hint).option("", ctx.t("Choose its meaning")).required();
        }
        let own = question.answer.iter().filter(|it| !question.answers.contains(it));
        for answer in question.answers.iter().chain(own) {
            field = match answer.as_str() {
                Choices::IGNORE => {
                    field.option(answer, ctx.t("It does not matter: import the values as they are"))
                }
                Choices::SKIP => field.option(answer, ctx.t("Leave its values out")),
                _ => field.option(answer, meaning_label(ctx, answer)),
            };
        }
        field.value(question.answer.as_deref().unwrap_or_default())
    }

    fn column(&self, column: &UnderstoodColumn) -> Field {
        let ctx = self.ctx;
        let name = format!("{COLUMN}{}", column.heading);
        let mut field = if column.meaning == ColumnMeaning::Asked {
            let question = ctx.t("What does the column {0} mean?").with(column_name(column));
            self.f.select(name, question).option("", ctx.t("Choose its meaning"))
        } else {
            let meaning = column.field.as_deref().unwrap_or(Choices::IGNORE);
            self.f.select(name, column_name(column)).value(meaning)
        };
        if !column.sample.is_empty() {
            field = field.hint(ctx.t("For example: {0}").with(&column.sample));
        }
        let likely = column.candidates.iter().map(String::as_str);
        let field = likely.fold(field, |field, it| field.option(it, meaning_label(ctx, it)));
        let field = field.option(Choices::IGNORE, ctx.t("Ignore this column"));
        let rest = Choices::fields().filter(|it| column.candidates.iter().all(|other| other != it));
        rest.fold(field, |field, it| field.option(it, meaning_label(ctx, it)))
    }
}

/// As a spreadsheet names it, with its heading if it has one.
fn column_name(column: &UnderstoodColumn) -> String {
    let letters = column_letters(column.number);
    if column.heading == format!("#{}", column.number) {
        return letters;
    }
    format!("{letters} ({})", column.heading)
}

fn order_label(ctx: &PageContext, order: DateOrder) -> &'static str {
    match order {
        DateOrder::Dmy => ctx.t("1 April (day first)"),
        DateOrder::Mdy => ctx.t("4 January (month first)"),
    }
}

fn mark_label(ctx: &PageContext, mark: DecimalMark) -> &'static str {
    match mark {
        DecimalMark::Point => ctx.t("A point, as in 1,500.50"),
        DecimalMark::Comma => ctx.t("A comma, as in 1.500,50"),
    }
}

fn charset_label(ctx: &PageContext, charset: Charset) -> &'static str {
    match charset {
        Charset::Utf8 => "UTF-8",
        Charset::Utf16 => "UTF-16",
        Charset::Windows874 => ctx.t("Thai (Windows-874)"),
        Charset::Windows1252 => ctx.t("Western European (Windows-1252)"),
    }
}
