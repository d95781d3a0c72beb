//! The parameters of an import and of its report.

use holdfast_api_hot::ari::options;
use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::ari::format::limits::LABEL_BYTES_MAX;
use holdfast_api_types::ari::format::{Charset, Choices};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::typed::DecimalMark;
use holdfast_marketplace::imports::Instructions;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

/// Options of an import.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Params {
    /// Change nothing; report what would change, night by night.
    #[serde(default)]
    pub dry_run: bool,
    /// Write nothing unless every line can be written.
    #[serde(default)]
    all_or_none: bool,
    /// The currency of all prices. By default, it is the hotel's.
    #[param(example = "THB")]
    pub currency: Option<String>,
    /// The order of dates such as `01/04/2027` in a table. By default, the file's other dates must
    /// show it. A file that contradicts it is refused.
    #[param(inline)]
    pub dates: Option<DateOrder>,
    /// The decimal mark in a table. By default, the file's numbers must show it. A file that
    /// contradicts it is refused.
    #[param(inline)]
    decimal: Option<DecimalMark>,
    /// The encoding of a text file. By default, its content shows it.
    #[param(inline)]
    charset: Option<Charset>,
    /// The only sheet of a workbook to read. By default, every sheet with a table is read.
    #[param(max_length = 128)]
    sheet: Option<String>,
    /// What a column means, as `Heading:field` or `Heading:ignore`; once for each column. After an
    /// import, the hotel's later files are read in the same way.
    #[serde(default)]
    #[param(max_items = 64)]
    columns: Vec<String>,
    /// The `digest` of `GET /v1/ari/digest?hotel={id}`, read before the dry run. The file is
    /// refused with 412 unless the hotel still has this digest when the file is queued.
    #[param(pattern = "^[0-9a-f]{16}$")]
    pub digest: Option<String>,
}

/// Options of a report.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ReportParams {
    /// `xlsx` is a workbook with the first 50,000 rows. Default: `csv`.
    #[param(inline)]
    pub format: Option<ReportFormat>,
}

/// The format of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ReportFormat {
    Csv,
    Xlsx,
}

impl Params {
    pub fn instructions(&self) -> Result<Instructions, Problem> {
        if self.sheet.as_ref().is_some_and(|name| name.len() > LABEL_BYTES_MAX) {
            return Err(Problem::field("?sheet", "field.invalid", "must be the name of a sheet"));
        }
        let choices = Choices {
            charset: self.charset,
            dates: None,
            decimal: self.decimal,
            sheet: self.sheet.clone(),
            columns: options::columns(&self.columns)?,
        };
        Ok(Instructions::new(choices, self.all_or_none))
    }
}
