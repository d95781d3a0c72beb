//! Takes a written number apart, and finds what its points and commas can mean.
//!
//! **Invariant:** thousands are grouped by one kind of separator, and only in their usual places.

use super::DecimalMark;
use super::currencies::is_currency;

const GROUPING: [char; 5] = ['.', ',', ' ', '\'', '’'];
/// What says that an amount has no fraction, as in `1,500.-`.
const WHOLE_ENDINGS: [&str; 5] = [".--", ",--", ".-", ",-", "/-"];
const PER_NIGHT: [&str; 5] = ["/night", "/ night", "per night", "/คืน", "ต่อคืน"];
/// Spreadsheets shorten numbers of twelve digits or more to the likes of `1.79E+11`, and lose digits.
const HIGHEST_EXPONENT: i16 = 10;
/// Below that of the smallest floating-point number.
const LOWEST_EXPONENT: i16 = -400;

/// A number as it is written.
pub(super) struct Numeral<'a> {
    pub is_negative: bool,
    /// The currency before and after it; empty where there is none.
    pub currencies: [&'a str; 2],
    /// Digits, and the separators between them.
    body: &'a str,
    pub exponent: Option<i16>,
    has_whole_ending: bool,
}

/// The decimal marks under which a number can be read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Marks {
    /// It has neither a point nor a comma.
    Any,
    Only(DecimalMark),
    /// It has this one sign before three digits, as in `1.500`, which may also group thousands.
    Doubtful(DecimalMark),
    Malformed,
}

impl<'a> Numeral<'a> {
    /// `text` is plain. `None` if anything but signs and currencies surrounds its digits.
    pub fn parse(text: &'a str) -> Option<Self> {
        let is_digit = |symbol: char| symbol.is_ascii_digit();
        let Some(mut start) = text.find(is_digit) else { return Self::accounting_zero(text) };
        let mut end = text.rfind(is_digit)? + 1;
        // The dot of `Rs.500` belongs to the currency, and that of `.50` to the number.
        let before_mark = text[..start].strip_suffix(['.', ',']);
        if before_mark.is_some_and(|it| !it.ends_with(char::is_alphabetic)) {
            start -= 1;
        }
        if matches!(&text[end..], "." | ",") {
            end += 1;
        }
        let (body, exponent) = match text[start..end].split_once(['e', 'E']) {
            Some((body, exponent)) => (body, Some(exponent.parse::<i16>().ok()?)),
            None => (&text[start..end], None),
        };
        let mut before = text[..start].trim_end();
        let mut after = &text[end..];
        let after_ending = WHOLE_ENDINGS.iter().find_map(|it| after.strip_prefix(it));
        after = after_ending.unwrap_or(after).trim_start();
        after = PER_NIGHT.iter().find_map(|it| after.strip_suffix(it)).unwrap_or(after).trim_end();
        let is_bracketed = take(&mut before, '(');
        if is_bracketed != take(&mut after, ')') {
            return None;
        }
        let is_negative = is_bracketed || take(&mut before, '-');
        if !is_negative {
            take(&mut before, '+');
        }
        let currencies = [before, after];
        let is_number = currencies.iter().all(|it| it.is_empty() || is_currency(it))
            && exponent.is_none_or(|it| (LOWEST_EXPONENT..=HIGHEST_EXPONENT).contains(&it))
            && body.chars().all(|it| is_digit(it) || GROUPING.contains(&it));
        let has_whole_ending = after_ending.is_some();
        is_number.then_some(Self { is_negative, currencies, body, exponent, has_whole_ending })
    }

    /// Accounting formats show zero as `฿ -`. A dash alone more often means that there is no value.
    fn accounting_zero(mut text: &'a str) -> Option<Self> {
        (take(&mut text, '-') && is_currency(text)).then_some(Self {
            is_negative: false,
            currencies: [text, ""],
            body: "0",
            exponent: None,
            has_whole_ending: false,
        })
    }

    pub fn marks(&self) -> Marks {
        let [point, comma] = [DecimalMark::Point, DecimalMark::Comma].map(|it| self.split(it));
        match (point, comma) {
            (None, None) => Marks::Malformed,
            (Some(_), None) => Marks::Only(DecimalMark::Point),
            (None, Some(_)) => Marks::Only(DecimalMark::Comma),
            _ if !self.body.contains(['.', ',']) => Marks::Any,
            _ => {
                let is_point = self.body.contains('.');
                let sign = if is_point { DecimalMark::Point } else { DecimalMark::Comma };
                if self.has_whole_ending {
                    Marks::Only(sign.other())
                } else {
                    Marks::Doubtful(sign)
                }
            }
        }
    }

    /// The whole part with its separators, and the digits of the fraction.
    pub fn split(&self, mark: DecimalMark) -> Option<(&'a str, &'a str)> {
        let (whole, fraction) = self.body.split_once(mark.symbol()).unwrap_or((self.body, ""));
        let is_whole = is_digits(whole) || (self.exponent.is_none() && is_grouped(whole));
        (is_whole && is_digits(fraction)).then_some((whole, fraction))
    }

    pub fn separator_count(&self) -> usize {
        self.body.matches(GROUPING).count()
    }

    pub fn ends_with_zero(&self) -> bool {
        self.body.ends_with('0')
    }
}

/// Removes `symbol` from either end of `text`, and says whether it was there.
fn take(text: &mut &str, symbol: char) -> bool {
    let whole = *text;
    let rest = whole.strip_prefix(symbol).or_else(|| whole.strip_suffix(symbol));
    *text = rest.unwrap_or(whole).trim();
    rest.is_some()
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// `1,234,567`, or `12,34,567` as in India.
fn is_grouped(whole: &str) -> bool {
    let Some(separator) = whole.chars().find(|it| !it.is_ascii_digit()) else { return false };
    let mut groups = whole.split(separator);
    let first = groups.next().unwrap_or_default();
    let last = groups.next_back().unwrap_or_default();
    let has_groups_of = |size: usize| {
        (1..=size).contains(&first.len()) && groups.clone().all(|group| group.len() == size)
    };
    whole.split(separator).all(is_digits)
        && !first.starts_with('0')
        && last.len() == 3
        && (has_groups_of(3) || (separator == ',' && has_groups_of(2)))
}
