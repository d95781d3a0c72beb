//! Reads the dates, times and numbers of forms and queries, with the parsers that files have.
//!
//! **Invariant:** what has two readings is refused at its field.

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::typed::{self, DecimalMark};
use holdfast_engine::Night;
use holdfast_engine::money::{Currency, iso4217};

use crate::prelude::*;

/// A whole number that fits into `T`.
pub(crate) fn whole<T: TryFrom<i64>>(text: &str) -> Option<T> {
    T::try_from(typed::number(text, 0, None).ok()?).ok()
}

/// A time as the API takes it.
pub(crate) fn clock_time(text: &str) -> Option<String> {
    typed::time(text).map(|(hour, minute)| format!("{hour:02}:{minute:02}"))
}

/// The mark for a number such as KWD `1.250`, which pages write so: as in a file with commas.
pub(crate) fn mark_of_pages(text: &str, decimals: u8) -> Option<DecimalMark> {
    DecimalMark::implied(b',', text, decimals)
}

/// Pages write `2,500`, so `2,50` is as likely a lost digit as a decimal comma.
fn may_lack_a_digit(text: &str) -> bool {
    let text = typed::plain(text);
    let number = text.trim_matches(|symbol: char| !symbol.is_ascii_digit());
    matches!(number.as_bytes(), [_, b',', _, _] | [_, _, b',', _, _])
}

impl PageContext {
    /// The date in the field `name`.
    pub(crate) fn read_date(&self, name: &str, text: &str) -> Result<Night, Problem> {
        typed::date(text, None).map_err(|refusal| {
            if refusal.code != "date.ambiguous" {
                return Problem::field(name, "date.invalid", refusal.message);
            }
            let detail = self.t("The date can be read in two ways. Write the month as a word.");
            self.own_fault(name, detail)
        })
    }

    /// The date in a parameter of the query; `None` if it is missing.
    pub(crate) fn date_param(&self, name: &str) -> Result<Option<Night>, Problem> {
        self.param(name).map(|text| self.read_date(&format!("?{name}"), &text)).transpose()
    }

    /// The amount in the field `name`, which is typed in major units, in minor units.
    pub(crate) fn read_amount(
        &self,
        name: &str,
        text: &str,
        currency: Currency,
    ) -> Result<i64, Problem> {
        // Amounts of a currency that was withdrawn are shown in minor units.
        let Some(decimals) = iso4217::exponent(currency) else {
            return typed::number(text, 0, None).map_err(|it| self.number_fault(name, 0, &it));
        };
        if may_lack_a_digit(text) {
            return Err(self.separator_fault(name, decimals));
        }
        let amount = typed::money(text, currency, mark_of_pages(text, decimals));
        amount.map_err(|refusal| self.number_fault(name, decimals, &refusal))
    }

    /// The percentage in the field `name`, in basis points.
    pub(crate) fn read_percent(&self, name: &str, text: &str) -> Result<i64, Problem> {
        typed::percent(text).map_err(|refusal| self.number_fault(name, 2, &refusal))
    }

    fn number_fault(&self, name: &str, decimals: u8, refusal: &Refusal) -> Problem {
        if refusal.code == "csv.thousands_separator" {
            return self.separator_fault(name, decimals);
        }
        self.own_fault(name, refusal.message.in_language(self.language))
    }

    fn separator_fault(&self, name: &str, decimals: u8) -> Problem {
        let detail = self.t("Enter a number without commas, with at most {0} decimals.");
        self.own_fault(name, detail.with(decimals))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_short_amount_with_a_decimal_comma_may_lack_a_digit() {
        for text in ["2,50", "฿12,50", "๒,๕๐ บาท"] {
            assert!(may_lack_a_digit(text), "{text}");
        }
        for text in ["2,500", "2.50", "950,00", "1.500,00", "2,5", ""] {
            assert!(!may_lack_a_digit(text), "{text}");
        }
    }
}
