//! Numbers in cells, read exactly: no rounding, and no guess at what a point or a comma means.

use crate::ari::Refusal;
use crate::message;

/// What may stand between groups of thousands.
const GROUPING: [char; 7] = ['.', ',', ' ', '\u{a0}', '\u{202f}', '\'', '’'];

/// Reads `text` in units of 10^-`decimals`, in a file with this separator.
pub fn scaled(text: &str, decimals: u8, separator: u8) -> Result<i64, Refusal> {
    let unit = 10_i64.pow(decimals.into());
    let too_large = || Refusal::new("field.range", "", "The number is too large.");
    if let Ok(whole) = text.parse::<i64>() {
        return whole.checked_mul(unit).ok_or_else(too_large);
    }
    let (sign, digits) = text.strip_prefix('-').map_or((1, text), |digits| (-1, digits));
    let (whole, fraction) = split(digits, decimals, separator)?;
    let (fraction, beyond) = fraction.split_at(fraction.len().min(decimals.into()));
    if beyond.bytes().any(|digit| digit != b'0') {
        let detail =
            message!("The number may have at most {most} decimal places.", most = decimals);
        return Err(Refusal::new("csv.number", "", detail));
    }
    let zeros = std::iter::repeat_n(b'0', usize::from(decimals) - fraction.len());
    let append = |sum: i64, digit: u8| sum.checked_mul(10)?.checked_add((digit - b'0').into());
    let value = whole.bytes().chain(fraction.bytes()).chain(zeros).try_fold(0, append);
    Ok(sign * value.ok_or_else(too_large)?)
}

/// A price in minor units. `1500.00` is refused: its writer surely meant major units.
pub fn minor(text: &str, separator: u8) -> Result<i64, Refusal> {
    text.parse().or_else(|_| {
        scaled(text, 2, separator)?;
        let detail = "Minor units have no decimal places; use the column `price` for major units.";
        Err(Refusal::new("csv.number", "", detail))
    })
}

/// The digits before and after the decimal mark.
fn split(text: &str, decimals: u8, separator: u8) -> Result<(&str, &str), Refusal> {
    let no_number =
        || Refusal::new("csv.number", "", "Write a plain number, such as 10 or 1500.00.");
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|it| it.is_ascii_digit());
    let (whole, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    let mut rest = rest.chars();
    let usual = if separator == b',' { '.' } else { ',' };
    let (mark, fraction) = rest.next().map_or((usual, "0"), |mark| (mark, rest.as_str()));
    // Three digits are decimals only for currencies such as KWD, and after the file's usual mark.
    // Files with tabs have no usual mark.
    let may_have_three = decimals >= 3 && mark == usual && separator != b'\t';
    let is_grouped = !is_digits(fraction) || fraction.len() == 3 && !may_have_three;
    if is_grouped && text.split(GROUPING).all(is_digits) {
        let detail = "The number seems to have a thousands separator; write it without one.";
        return Err(Refusal::new("csv.thousands_separator", "", detail));
    }
    let is_plain = !whole.is_empty() && !is_grouped && (mark == usual || mark == '.');
    is_plain.then_some((whole, fraction)).ok_or_else(no_number)
}
