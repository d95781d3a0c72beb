//! The codes, signs and names by which people write a currency.

use holdfast_engine::money::{Currency, iso4217};

use super::plain;
use super::words::is_one_of;

const DOLLARS_AND_PESOS: &str = "USD AUD CAD HKD NZD SGD TWD BND FJD XCD MXN ARS CLP COP UYU";

/// Spellings without their final dot, and the codes that they may stand for.
const SIGNS: [(&[&str], &str); 28] = [
    (&["฿", "บาท", "บ", "บาทถ้วน", "บาทไทย", "baht", "bath", "bht", "bt", "thai baht"], "THB"),
    (&["€", "euro", "euros", "ยูโร"], "EUR"),
    (&["$", "dollar", "dollars", "ดอลลาร์"], DOLLARS_AND_PESOS),
    (&["US$", "$US", "US dollar", "US dollars", "ดอลลาร์สหรัฐ"], "USD"),
    (&["A$", "AU$"], "AUD"),
    (&["C$", "CA$"], "CAD"),
    (&["S$", "SG$"], "SGD"),
    (&["HK$"], "HKD"),
    (&["MX$"], "MXN"),
    (&["NT$"], "TWD"),
    (&["NZ$"], "NZD"),
    (&["R$"], "BRL"),
    (&["£"], "GBP"),
    (&["¥", "￥"], "JPY CNY"),
    (&["JP¥", "円", "yen", "เยน"], "JPY"),
    (&["CN¥", "元", "RMB", "yuan", "หยวน"], "CNY"),
    (&["₩", "won"], "KRW"),
    (&["₫", "đ", "VNĐ", "dong"], "VND"),
    (&["₹"], "INR"),
    (&["Rs"], "INR LKR NPR PKR MUR"),
    (&["Rp", "rupiah"], "IDR"),
    (&["RM", "ringgit"], "MYR"),
    (&["₱"], "PHP"),
    (&["₭", "kip", "กีบ"], "LAK"),
    (&["៛", "riel"], "KHR"),
    (&["₪"], "ILS"),
    (&["KD"], "KWD"),
    (&["kr"], "DKK NOK SEK ISK"),
];

/// The currency that a code in any case, a sign or a name stands for, if it is only one: not `$`.
pub fn currency(text: &str) -> Option<Currency> {
    let text = plain(text);
    of_code(&text).or_else(|| iso4217::find(codes_of_sign(&text)?))
}

/// The same, but a sign of several currencies stands for `usual` if it can, and else for the first.
pub fn currency_near(sign: &str, usual: Option<Currency>) -> Option<Currency> {
    let first = || iso4217::find(codes_of_sign(sign)?.split(' ').next()?);
    usual.filter(|it| may_stand_for(sign, *it)).or_else(|| of_code(sign)).or_else(first)
}

pub fn is_currency(sign: &str) -> bool {
    of_code(sign).is_some() || codes_of_sign(sign).is_some()
}

pub(super) fn may_stand_for(sign: &str, currency: Currency) -> bool {
    of_code(sign) == Some(currency)
        || codes_of_sign(sign).is_some_and(|codes| codes.split(' ').any(|it| it == currency.code()))
}

fn of_code(text: &str) -> Option<Currency> {
    let letters: [u8; 3] = text.trim_end_matches('.').as_bytes().try_into().ok()?;
    let currency = Currency(letters.map(|letter| letter.to_ascii_uppercase()));
    iso4217::exponent(currency).map(|_| currency)
}

fn codes_of_sign(text: &str) -> Option<&'static str> {
    let sign = text.trim_end_matches('.');
    SIGNS.iter().find(|(spellings, _)| is_one_of(sign, spellings)).map(|(_, codes)| *codes)
}
