//! An amount of baht in Thai words, as receipts and cheques state it.
//!
//! A last digit 1 is `เอ็ด` in every number above ten, also after `ร้อย` or `ล้าน`, and so is that
//! of a count of millions. Less than one baht has no word for baht. `docs/guides/receipts.md` says why.

const DIGITS: [&str; 10] = ["ศูนย์", "หนึ่ง", "สอง", "สาม", "สี่", "ห้า", "หก", "เจ็ด", "แปด", "เก้า"];
const PLACES: [&str; 6] = ["", "สิบ", "ร้อย", "พัน", "หมื่น", "แสน"];

/// `10_150` is `หนึ่งร้อยเอ็ดบาทห้าสิบสตางค์`.
pub fn words(satang: u64) -> String {
    match (satang / 100, satang % 100) {
        (baht, 0) => format!("{}บาทถ้วน", number(baht)),
        (0, satang) => format!("{}สตางค์", number(satang)),
        (baht, satang) => format!("{}บาท{}สตางค์", number(baht), number(satang)),
    }
}

fn number(value: u64) -> String {
    if value == 0 {
        return DIGITS[0].to_owned();
    }
    let digits = value.to_string();
    let mut text = String::new();
    for (digit, power) in digits.bytes().zip((0..digits.len()).rev()) {
        let digit = usize::from(digit - b'0');
        let place = power % PLACES.len();
        if digit > 0 {
            text += match (digit, place) {
                (1, 0) if !text.is_empty() => "เอ็ด",
                (1, 1) => "",
                (2, 1) => "ยี่",
                _ => DIGITS[digit],
            };
            text += PLACES[place];
        }
        if place == 0 && power > 0 {
            text += "ล้าน";
        }
    }
    text
}

#[cfg(test)]
mod tests {
    #[test]
    fn amounts_are_worded_as_the_examples_say() {
        for (satang, words) in [
            (0, "ศูนย์บาทถ้วน"),
            (1, "หนึ่งสตางค์"),
            (50, "ห้าสิบสตางค์"),
            (100, "หนึ่งบาทถ้วน"),
            (101, "หนึ่งบาทหนึ่งสตางค์"),
            (1_011, "สิบบาทสิบเอ็ดสตางค์"),
            (2_121, "ยี่สิบเอ็ดบาทยี่สิบเอ็ดสตางค์"),
            (10_100, "หนึ่งร้อยเอ็ดบาทถ้วน"),
            (435_923, "สี่พันสามร้อยห้าสิบเก้าบาทยี่สิบสามสตางค์"),
            (67_891_200, "หกแสนเจ็ดหมื่นแปดพันเก้าร้อยสิบสองบาทถ้วน"),
            (100_000_000, "หนึ่งล้านบาทถ้วน"),
            (100_000_100, "หนึ่งล้านเอ็ดบาทถ้วน"),
            (1_000_000_000, "สิบล้านบาทถ้วน"),
            (2_100_000_000, "ยี่สิบเอ็ดล้านบาทถ้วน"),
            (10_100_000_000, "หนึ่งร้อยเอ็ดล้านบาทถ้วน"),
            (100_000_000_000_000, "หนึ่งล้านล้านบาทถ้วน"),
        ] {
            assert_eq!(super::words(satang), words, "{satang}");
        }
    }
}
