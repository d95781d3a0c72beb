//! PromptPay: who is paid, and the text of the QR code.
//!
//! The text is a merchant-presented code by EMVCo's *QR Code Specification for Payment Systems*,
//! with the credit transfer of the Thai QR Payment standard in field 29. **Invariant:** a text is
//! returned only after it was read back, and names its payee and an amount above 0.

use crc::{CRC_16_IBM_3740, Crc};
use holdfast_api_types::payment::payee::Payee;
use holdfast_engine::money::{Amount, Currency, iso4217};

const CREDIT_TRANSFER: &str = "A000000677010111";
/// The merchant category of hotels in ISO 18245.
const LODGING: &str = "7011";
/// The number of the baht in ISO 4217.
const BAHT: &str = "764";
/// The polynomial 0x1021, beginning with 0xFFFF.
const CHECKSUM: Crc<u16> = Crc::<u16>::new(&CRC_16_IBM_3740);

/// The section `[payments.promptpay]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptPay {
    /// Who is paid for hotels that name nobody.
    pub payee: Option<Payee>,
    /// How long the rooms wait for the money, in seconds.
    pub window_s: u32,
}

/// What a code says.
#[derive(Debug, Clone, Copy)]
pub struct Code<'a> {
    pub payee: &'a Payee,
    /// Satang.
    pub amount: Amount,
    /// Up to 25 letters and digits.
    pub reference: &'a str,
    /// Both are cut to the ASCII that fits.
    pub name: &'a str,
    pub city: &'a str,
}

impl Code<'_> {
    /// `None` for an amount that a code cannot have: without one, the payer could type any.
    pub fn text(&self) -> Option<String> {
        let amount = iso4217::decimal(self.amount, Currency::THB);
        if self.amount <= Amount::ZERO || amount.len() > 13 {
            return None;
        }
        let proxy = match self.payee.as_str().strip_prefix('+') {
            Some(number) => field("01", &format!("00{number}")),
            None => field("02", self.payee.as_str()),
        };
        let fields = [
            field("00", "01"),
            // For one payment.
            field("01", "12"),
            field("29", &(field("00", CREDIT_TRANSFER) + &proxy)),
            field("52", LODGING),
            field("53", BAHT),
            field("54", &amount),
            field("58", "TH"),
            field("59", &ascii(self.name, 25, "HOTEL")),
            field("60", &ascii(self.city, 15, "THAILAND")),
            field("62", &field("05", self.reference)),
        ];
        let text = fields.concat() + "6304";
        let text = format!("{text}{:04X}", CHECKSUM.checksum(text.as_bytes()));
        (read(&text)? == (self.payee.as_str().to_owned(), &*amount, self.reference)).then_some(text)
    }
}

fn field(tag: &str, value: &str) -> String {
    format!("{tag}{:02}{value}", value.len())
}

fn ascii(text: &str, most: usize, otherwise: &str) -> String {
    let is_plain = |it: &char| it.is_ascii_alphanumeric() || " &'-.".contains(*it);
    let text: String = text.chars().filter(is_plain).collect();
    let text: String = text.trim().chars().take(most).collect();
    if text.is_empty() { otherwise.to_owned() } else { text.trim_end().to_owned() }
}

/// Payee, amount and reference of a code with the right checksum.
fn read(text: &str) -> Option<(String, &str, &str)> {
    let checked = text.get(..text.len().checked_sub(4)?)?;
    let checksum = u16::from_str_radix(value(text, "63")?, 16).ok()?;
    let account = value(text, "29").filter(|it| value(it, "00") == Some(CREDIT_TRANSFER))?;
    let payee = match value(account, "01") {
        Some(number) => format!("+{}", number.strip_prefix("00")?),
        None => value(account, "02")?.to_owned(),
    };
    let found = (payee, value(text, "54")?, value(value(text, "62")?, "05")?);
    (checksum == CHECKSUM.checksum(checked.as_bytes())).then_some(found)
}

fn value<'t>(mut fields: &'t str, tag: &str) -> Option<&'t str> {
    loop {
        let length = fields.get(2..4)?.parse().ok()?;
        let (value, rest) = fields.get(4..)?.split_at_checked(length)?;
        if fields.starts_with(tag) {
            return Some(value);
        }
        fields = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_api_types::payment::payee::InvalidPayee;

    #[test]
    fn a_payee_is_a_thai_mobile_number_in_e164_or_a_tax_id_with_its_check_digit() {
        for text in ["+66812345678", "+66612345678", "0105556000009"] {
            assert!(text.parse::<Payee>().is_ok(), "{text}");
        }
        let others = ["0812345678", "+66 81 234 5678", "+660812345678", "+6621234567"];
        for text in others.into_iter().chain(["0105556000008", "+81812345678", "", "+"]) {
            assert_eq!(text.parse::<Payee>(), Err(InvalidPayee), "{text}");
        }
    }

    #[test]
    fn a_code_always_has_an_amount_a_name_and_a_city() {
        let payee = "+66812345678".parse().unwrap();
        let city = "Phra Nakhon Si Ayutthaya";
        let code = Code {
            payee: &payee, amount: Amount(5), reference: "A1", name: "โรงแรม", city
        };
        let text = code.text().unwrap();
        let found = ["54", "59", "60"].map(|tag| value(&text, tag).unwrap());
        assert_eq!(found, ["0.05", "HOTEL", "Phra Nakhon Si"]);
        assert_eq!(read(&text.replace("0.05", "0.06")), None);
        for amount in [0, -1, 1_000_000_000_000] {
            assert_eq!(Code { amount: Amount(amount), ..code }.text(), None);
        }
    }
}
