//! Amounts as people read them, in the standard currency format of Unicode CLDR 48.
//!
//! **Invariant:** the decimals are those of ISO 4217, not CLDR's, which would round away the minor
//! units of currencies such as LAK, MMK, IDR and HUF. A test compares every currency with ICU.

use holdfast_engine::money::{Amount, iso4217};

use super::Money;
use crate::language::Language;

impl Money {
    /// `฿1,234.50` in Thai, and `THB 1,234.50` with a no-break space in English. For a currency
    /// that ISO 4217 no longer lists, the minor units and the code.
    pub fn display(&self, language: Language) -> String {
        let Some(currency) = iso4217::find(&self.currency) else {
            return format!("{} {}", self.amount, self.currency);
        };
        let text = iso4217::text(Amount(self.amount), currency);
        let number = text.split(' ').next().unwrap_or_default();
        let (sign, digits) = number.split_at(usize::from(self.amount < 0));
        let symbol = symbol(&self.currency, language);
        // CLDR's `currencySpacing`: only a currency sign may touch the digits.
        let is_word = symbol.ends_with(|last: char| last.is_ascii_alphabetic() || last == '.');
        [sign, symbol, if is_word { "\u{a0}" } else { "" }, digits].concat()
    }
}

fn symbol(code: &str, language: Language) -> &str {
    match (code, language) {
        ("AUD", Language::En) => "A$",
        ("AUD", Language::Th) => "AU$",
        ("BRL", _) => "R$",
        ("CAD", _) => "CA$",
        ("CNY", _) => "CN¥",
        ("EUR", _) => "€",
        ("GBP", _) => "£",
        ("HKD", _) => "HK$",
        ("ILS", _) => "₪",
        ("INR", _) => "₹",
        ("JPY", _) => "¥",
        ("KRW", _) => "₩",
        ("MXN", _) => "MX$",
        ("NZD", _) => "NZ$",
        ("PHP", Language::En) => "₱",
        ("THB", Language::Th) => "฿",
        ("TWD", _) => "NT$",
        ("USD", Language::En) => "$",
        ("USD", Language::Th) => "US$",
        ("VND", _) => "₫",
        ("XAF", _) => "FCFA",
        ("XCD", _) => "EC$",
        ("XCG", _) => "Cg.",
        ("XOF", _) => "F\u{202f}CFA",
        ("XPF", _) => "CFPF",
        _ => code,
    }
}
