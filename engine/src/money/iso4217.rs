//! ISO 4217: the currencies that amounts can have, with the digits of their minor units.
//!
//! Lists the active codes that have minor units (also of funds; no precious metals, no test codes).
//! **Invariant**: no command reads this list. It changes with releases, because countries change
//! their currencies, and what apply computes must not change with it. Apply works with whole minor
//! units, however many digits they have, and accepts any currency that a door has accepted.

use super::{Amount, Currency};

/// Sorted by code, each with its exponent: an amount of 1 is `10^-exponent` units.
#[rustfmt::skip]
const CURRENCIES: &[(&str, u8)] = &[
    ("AED", 2), ("AFN", 2), ("ALL", 2), ("AMD", 2), ("AOA", 2), ("ARS", 2), ("AUD", 2),
    ("AWG", 2), ("AZN", 2), ("BAM", 2), ("BBD", 2), ("BDT", 2), ("BHD", 3), ("BIF", 0),
    ("BMD", 2), ("BND", 2), ("BOB", 2), ("BOV", 2), ("BRL", 2), ("BSD", 2), ("BTN", 2),
    ("BWP", 2), ("BYN", 2), ("BZD", 2), ("CAD", 2), ("CDF", 2), ("CHE", 2), ("CHF", 2),
    ("CHW", 2), ("CLF", 4), ("CLP", 0), ("CNY", 2), ("COP", 2), ("COU", 2), ("CRC", 2),
    ("CUP", 2), ("CVE", 2), ("CZK", 2), ("DJF", 0), ("DKK", 2), ("DOP", 2), ("DZD", 2),
    ("EGP", 2), ("ERN", 2), ("ETB", 2), ("EUR", 2), ("FJD", 2), ("FKP", 2), ("GBP", 2),
    ("GEL", 2), ("GHS", 2), ("GIP", 2), ("GMD", 2), ("GNF", 0), ("GTQ", 2), ("GYD", 2),
    ("HKD", 2), ("HNL", 2), ("HTG", 2), ("HUF", 2), ("IDR", 2), ("ILS", 2), ("INR", 2),
    ("IQD", 3), ("IRR", 2), ("ISK", 0), ("JMD", 2), ("JOD", 3), ("JPY", 0), ("KES", 2),
    ("KGS", 2), ("KHR", 2), ("KMF", 0), ("KPW", 2), ("KRW", 0), ("KWD", 3), ("KYD", 2),
    ("KZT", 2), ("LAK", 2), ("LBP", 2), ("LKR", 2), ("LRD", 2), ("LSL", 2), ("LYD", 3),
    ("MAD", 2), ("MDL", 2), ("MGA", 2), ("MKD", 2), ("MMK", 2), ("MNT", 2), ("MOP", 2),
    ("MRU", 2), ("MUR", 2), ("MVR", 2), ("MWK", 2), ("MXN", 2), ("MXV", 2), ("MYR", 2),
    ("MZN", 2), ("NAD", 2), ("NGN", 2), ("NIO", 2), ("NOK", 2), ("NPR", 2), ("NZD", 2),
    ("OMR", 3), ("PAB", 2), ("PEN", 2), ("PGK", 2), ("PHP", 2), ("PKR", 2), ("PLN", 2),
    ("PYG", 0), ("QAR", 2), ("RON", 2), ("RSD", 2), ("RUB", 2), ("RWF", 0), ("SAR", 2),
    ("SBD", 2), ("SCR", 2), ("SDG", 2), ("SEK", 2), ("SGD", 2), ("SHP", 2), ("SLE", 2),
    ("SOS", 2), ("SRD", 2), ("SSP", 2), ("STN", 2), ("SVC", 2), ("SYP", 2), ("SZL", 2),
    ("THB", 2), ("TJS", 2), ("TMT", 2), ("TND", 3), ("TOP", 2), ("TRY", 2), ("TTD", 2),
    ("TWD", 2), ("TZS", 2), ("UAH", 2), ("UGX", 0), ("USD", 2), ("USN", 2), ("UYI", 0),
    ("UYU", 2), ("UYW", 4), ("UZS", 2), ("VED", 2), ("VES", 2), ("VND", 0), ("VUV", 0),
    ("WST", 2), ("XAD", 2), ("XAF", 0), ("XCD", 2), ("XCG", 2), ("XOF", 0), ("XPF", 0),
    ("YER", 2), ("ZAR", 2), ("ZMW", 2), ("ZWG", 2),
];

/// The currency that a code names.
#[must_use]
pub fn find(code: &str) -> Option<Currency> {
    let at = CURRENCIES.binary_search_by_key(&code, |known| known.0).ok()?;
    let code = CURRENCIES.get(at)?.0;
    code.as_bytes().try_into().ok().map(Currency)
}

/// Digits of its minor unit; `None` for a code that is not (or no longer) in the list.
#[must_use]
pub fn exponent(currency: Currency) -> Option<u8> {
    // Byte by byte: three are too few for a call of `memcmp`, and CSV asks for every price.
    let at = CURRENCIES.binary_search_by(|known| known.0.bytes().cmp(currency.0)).ok()?;
    CURRENCIES.get(at).map(|known| known.1)
}

/// An amount as people write it: `1,177.00 THB`, `5,000 JPY`, `1.234 KWD`. For an unknown currency,
/// the number of minor units.
#[must_use]
pub fn text(amount: Amount, currency: Currency) -> String {
    let code = currency.code();
    if exponent(currency).is_none() {
        return format!("{amount} minor units of {code}");
    }
    let plain = decimal(amount, currency);
    let (sign, plain) = plain.split_at(usize::from(amount < Amount::ZERO));
    let (whole, part) = plain.split_at(plain.find('.').unwrap_or(plain.len()));
    let mut grouped = String::with_capacity(whole.len() * 2);
    for (at, digit) in whole.chars().enumerate() {
        if at > 0 && (whole.len() - at).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    format!("{sign}{grouped}{part} {code}")
}

/// An amount in major units, as programs read it: `1177.00`. For an unknown currency, the number
/// of minor units.
#[must_use]
pub fn decimal(amount: Amount, currency: Currency) -> String {
    let digits = usize::from(exponent(currency).unwrap_or(0));
    let width = usize::from(amount < Amount::ZERO) + 1 + digits;
    let mut text = format!("{:0width$}", amount.0);
    if digits > 0 {
        text.insert(text.len() - digits, '.');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exponent_of(code: &str) -> Option<u8> {
        exponent(find(code)?)
    }

    #[test]
    fn codes_are_in_order_and_each_names_itself() {
        assert!(CURRENCIES.is_sorted_by(|one, next| one.0 < next.0));
        for (code, digits) in CURRENCIES {
            assert_eq!(
                find(code).map(|found| found.0.as_slice().to_vec()),
                Some(code.as_bytes().into())
            );
            assert_eq!(exponent_of(code), Some(*digits));
        }
    }

    #[test]
    fn minor_units_are_those_of_the_standard_and_what_is_no_currency_is_none() {
        let known = [("THB", 2), ("JPY", 0), ("KRW", 0), ("VND", 0), ("KWD", 3), ("CLF", 4)];
        for (code, digits) in known {
            assert_eq!(exponent_of(code), Some(digits), "{code}");
        }
        // Not assigned, for tests, no currency, gold, two withdrawn, lower case, wrong lengths.
        for code in ["ZZZ", "XTS", "XXX", "XAU", "HRK", "ANG", "thb", "TH", "THBX", ""] {
            assert_eq!(find(code), None, "{code}");
        }
        assert_eq!(exponent(Currency(*b"ZZZ")), None);
    }

    #[test]
    fn golden_texts_have_the_digits_of_their_currency() {
        let text = |amount, code: &[u8; 3]| text(amount, Currency(*code));
        assert_eq!(text(Amount(117_700), b"THB"), "1,177.00 THB");
        assert_eq!(text(Amount(5), b"THB"), "0.05 THB");
        assert_eq!(text(Amount(-123_456_789), b"THB"), "-1,234,567.89 THB");
        assert_eq!(text(Amount(5_000), b"JPY"), "5,000 JPY");
        assert_eq!(text(Amount::ZERO, b"JPY"), "0 JPY");
        assert_eq!(text(Amount(1_234), b"KWD"), "1.234 KWD");
        assert_eq!(text(Amount(12), b"KWD"), "0.012 KWD");
        assert_eq!(text(Amount(i64::MIN), b"USD"), "-92,233,720,368,547,758.08 USD");
        assert_eq!(text(Amount(7), b"ZZZ"), "7 minor units of ZZZ");
    }
}
