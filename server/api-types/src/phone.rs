//! Telephone numbers: stored as entered, and in addition as E.164.
//!
//! It owns the accepted formats; `phonenumber` knows the numbering plans and receives only digits
//! and a plus sign. **Invariant**: a number that no plan knows is still accepted, because plans
//! change and hotels call guests in every country.

use phonenumber::{Mode, country};

use crate::check::Check;
use crate::limits::PHONE_CHARS_MAX;
use crate::message;

/// Digits of a number without its extension. E.164 allows at most 15, but people add prefixes.
const DIGITS: std::ops::RangeInclusive<usize> = 3..=20;
/// Maximum digits of an extension.
const EXTENSION_DIGITS_MAX: usize = 8;
/// What introduces an extension, in search order.
const EXTENSIONS: [&str; 7] = [";ext=", "extension", "ext", "ต่อ", "x", "#", ";"];

/// The text is not a telephone number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NoNumber;

/// Converts a number to E.164; a leading `00` is `+`, and numbers without either are Thai.
/// `Ok(None)` if no numbering plan knows it, `Err` if it is not a number.
pub fn read(text: &str) -> Result<Option<String>, NoNumber> {
    if text.chars().count() > PHONE_CHARS_MAX {
        return Err(NoNumber);
    }
    let plain: String = text.chars().map(plain).collect::<String>().to_lowercase();
    let (main, extension) = split(&plain);
    let dialled = |symbol: char| symbol.is_ascii_digit() || "+-(). /".contains(symbol);
    let digits = main.chars().filter(char::is_ascii_digit).count();
    let pluses = main.matches('+').count();
    let plus_leads = main.trim_start_matches(['(', ' ']).starts_with('+');
    let written_well = main.chars().all(dialled)
        && DIGITS.contains(&digits)
        && (pluses == 0 || (pluses == 1 && plus_leads));
    if !written_well || !extension.is_none_or(is_extension) {
        return Err(NoNumber);
    }
    let digits_of = |text: &str| text.chars().filter(char::is_ascii_digit).collect::<String>();
    // A trunk prefix in brackets is dialled only within the country.
    let international = digits_of(&main.replace("(0)", ""));
    let dialled = match international.strip_prefix("00") {
        _ if pluses == 1 => format!("+{international}"),
        // The library would take a third digit for a Thai carrier's: `0081 90…` would be `+1 90…`.
        Some(rest) => format!("+{rest}"),
        None => digits_of(main),
    };
    let known = phonenumber::parse(Some(country::TH), dialled).ok();
    let known = known.filter(phonenumber::is_valid);
    Ok(known.map(|number| number.format().mode(Mode::E164).to_string()))
}

/// The same for a field of a request.
pub(crate) fn check(pointer: &str, text: &str, check: &mut Check) -> Option<String> {
    read(text).unwrap_or_else(|NoNumber| {
        let detail = message!(
            "must be a telephone number: digits of any script, spaces and `+-()./`, with an \
             optional extension (`ext. 12`), at most {most} characters",
            most = PHONE_CHARS_MAX
        );
        check.fault(pointer, "phone.invalid", detail);
        None
    })
}

fn is_extension(text: &str) -> bool {
    let text = text.trim_matches(['.', ':', ' ']);
    (1..=EXTENSION_DIGITS_MAX).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Splits a text into number and extension.
fn split(text: &str) -> (&str, Option<&str>) {
    let found = EXTENSIONS.iter().find_map(|sign| text.split_once(sign));
    found.map_or((text, None), |(main, extension)| (main, Some(extension)))
}

/// Converts digits of the supported scripts, spaces and dashes to ASCII.
pub(crate) fn plain(symbol: char) -> char {
    let zeros = ['๐', '٠', '۰', '०', '၀', '០', '໐', '０'];
    let digit = zeros.iter().find_map(|zero| {
        let digit = u32::from(symbol).checked_sub(u32::from(*zero))?;
        char::from_digit(digit, 10)
    });
    match symbol {
        _ if digit.is_some() => digit.unwrap_or(symbol),
        '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{FF0D}' => '-',
        '\u{FF0B}' => '+',
        '\u{FF08}' => '(',
        '\u{FF09}' => ')',
        symbol if symbol.is_whitespace() && !symbol.is_control() => ' ',
        symbol => symbol,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn telephone_numbers_are_accepted_as_people_write_them() {
        for (text, e164) in [
            ("+66 81 234 5678", Some("+66812345678")),
            ("081-234-5678", Some("+66812345678")),
            ("๐๘๑ ๒๓๔ ๕๖๗๘", Some("+66812345678")),
            ("+66\u{A0}81\u{202F}234\u{2011}5678", Some("+66812345678")),
            ("+66 (0)81-234.5678", Some("+66812345678")),
            ("(+66) 81 234 5678", Some("+66812345678")),
            ("＋６６８１２３４５６７８", Some("+66812345678")),
            ("02 123 4567 ext. 89", Some("+6621234567")),
            ("02-123-4567 ต่อ 1234", Some("+6621234567")),
            ("021234567x12", Some("+6621234567")),
            ("+6621234567;ext=12", Some("+6621234567")),
            ("02 123 4567 #5", Some("+6621234567")),
            ("+1 (202) 456-1414", Some("+12024561414")),
            ("+44 20 7946 0958", Some("+442079460958")),
            ("0081 90 1234 5678", Some("+819012345678")),
            ("๐๐ ๘๑ ๙๐ ๑๒๓๔ ๕๖๗๘", Some("+819012345678")),
            ("(0044) (0)20 7946 0958", Some("+442079460958")),
            ("001 202 456 1414", Some("+12024561414")),
            ("0066 81 234 5678", Some("+66812345678")),
            // Unknown to every numbering plan, but accepted.
            ("191 000", None),
            ("+999 12 345 678", None),
        ] {
            assert_eq!(read(text), Ok(e164.map(str::to_owned)), "{text}");
        }
    }

    #[test]
    fn invalid_telephone_numbers_are_refused() {
        let long = "0".repeat(PHONE_CHARS_MAX + 1);
        for text in [
            "",
            "x",
            "12",
            "081x",
            "call me",
            "+66+81 234",
            "81+66",
            "08123ext",
            "08123 ext 123456789",
            "081\n234 5678",
            "081;phone-context=th",
            "+",
            "081-234-5678 ext 1 ext 2",
            &long,
        ] {
            assert_eq!(read(text), Err(NoNumber), "{text:?}");
        }
        // At the bounds.
        assert!(read(&"1".repeat(*DIGITS.end())).is_ok());
        assert!(read(&"1".repeat(*DIGITS.end() + 1)).is_err());
    }
}
