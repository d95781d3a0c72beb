//! Finds a booking by a name or a number as somebody says it on the phone.

use super::draft::{GuestData, Personal};
use crate::email::spellings;
use crate::gazetteer::fold;
use crate::phone;

/// What callers put before a name. Thai has no space after it, and the longest comes first.
const THAI_TITLES: [&str; 4] = ["นางสาว", "นาง", "นาย", "คุณ"];
const TITLES: [&str; 6] = ["khun", "mr", "mrs", "ms", "miss", "dr"];

/// Consonants that romanisations confuse, in both scripts. The first names the class.
const SOUNDS: [&str; 8] =
    ["kgqกขฃคฅฆ", "cjจฉชฌ", "sxzซศษส", "tdดตถทธฎฏฐฑฒ", "pbบปผพภ", "fฝฟ", "mมำ", "nrlนณงรลฬฤ"];

/// A booking's reference in its standard form. References have no `O`, `I` or `L`.
pub fn reference(text: &str) -> String {
    let symbols = text.chars().map(phone::plain).filter(|it| it.is_alphanumeric());
    let standard = |symbol: char| match symbol.to_ascii_uppercase() {
        'O' => '0',
        'I' | 'L' => '1',
        other => other,
    };
    symbols.map(standard).collect()
}

/// What somebody searches for.
#[derive(Debug, Clone)]
pub struct Spoken {
    /// Folded, and without titles.
    words: Vec<String>,
    reference: String,
    /// Empty unless it is a telephone number, or a part of one.
    digits: String,
    e164: Option<String>,
}

impl Spoken {
    pub fn new(text: &str) -> Self {
        let folded = fold(text);
        let all = || folded.split_whitespace();
        let mut words: Vec<_> = all().filter_map(without_title).map(str::to_owned).collect();
        if words.is_empty() {
            words = all().map(str::to_owned).collect();
        }
        let number = phone::read(text);
        let digits = if number.is_ok() { digits(text) } else { String::new() };
        Self { words, reference: reference(text), digits, e164: number.ok().flatten() }
    }

    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    pub fn may_be_phone(&self) -> bool {
        !self.digits.is_empty()
    }

    /// Whether it is the guest's number or a part of it, with or without the country's code.
    pub fn is_phone_of(&self, guest: &GuestData) -> bool {
        let national = guest.phone_e164.as_ref().map(|it| it.replace("+66", "0"));
        let mut forms = [&guest.phone, &guest.phone_e164, &national].into_iter().flatten();
        (self.e164.is_some() && self.e164 == guest.phone_e164)
            || (self.may_be_phone() && forms.any(|it| digits(it).contains(&self.digits)))
    }

    /// Whether it is a part of the reference or of the number, or each of its words is a part of
    /// something that the booking has.
    pub fn is_in(
        &self,
        reference: &str,
        client_reference: Option<&str>,
        personal: Option<&Personal>,
    ) -> bool {
        // Fewer letters, such as those of a short name, are in some reference by chance.
        const REFERENCE_CHARS_MIN: usize = 5;
        if self.reference.len() >= REFERENCE_CHARS_MIN && reference.contains(&self.reference) {
            return true;
        }
        let mut texts = vec![fold(reference), fold(client_reference.unwrap_or_default())];
        if let Some(personal) = personal {
            let guest = &personal.guest;
            if self.may_be_phone() && self.is_phone_of(guest) {
                return true;
            }
            texts.extend(names(personal).map(|name| fold(name).replace(' ', "")));
            texts.extend(spellings(&guest.email).iter().map(|it| fold(it)));
            texts.extend(guest.phone.iter().chain(&guest.phone_e164).map(|it| digits(it)));
        }
        self.words.iter().all(|word| texts.iter().any(|text| text.contains(word)))
    }

    /// Whether each word sounds like one of a name in the booking, in Thai or Latin letters.
    pub fn sounds_like(&self, personal: &Personal) -> bool {
        names(personal).any(|name| {
            let known: Vec<_> =
                fold(name).split(' ').filter_map(without_title).map(sounds).collect();
            let is_known = |word: String| {
                !word.is_empty() && (known.contains(&word) || known.concat() == word)
            };
            self.words.iter().map(|word| sounds(word)).all(is_known)
        })
    }
}

fn names(personal: &Personal) -> impl Iterator<Item = &String> {
    let extras = &personal.extras;
    [&personal.guest.name]
        .into_iter()
        .chain(&extras.booker_name)
        .chain(extras.room_guests.iter().flatten())
}

fn without_title(word: &str) -> Option<&str> {
    let rest = THAI_TITLES.iter().find_map(|title| word.strip_prefix(title)).unwrap_or(word);
    (!rest.is_empty() && !TITLES.contains(&rest)).then_some(rest)
}

fn digits(text: &str) -> String {
    text.chars().map(phone::plain).filter(char::is_ascii_digit).collect()
}

/// The classes of a word's consonants, without repetitions.
fn sounds(word: &str) -> String {
    const SILENCER: char = '\u{E4C}';
    let word = word.replace("sh", "j").replace("ch", "j").replace('c', "k").replace("ng", "n");
    let mut letters: Vec<char> = Vec::new();
    for letter in word.chars() {
        if letter == SILENCER {
            // It stands on its consonant, or on that consonant's vowel.
            letters.pop_if(|it| matches!(it, '\u{E34}' | '\u{E38}'));
            letters.pop();
        } else {
            letters.push(letter);
        }
    }
    let class = |letter: char| SOUNDS.iter().find(|it| it.contains(letter))?.chars().next();
    let mut classes: Vec<char> = letters.into_iter().filter_map(class).collect();
    classes.dedup();
    classes.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn guest(name: &str, phone: &str) -> Personal {
        let e164 = phone::read(phone).ok().flatten();
        serde_json::from_value(
            json!({"name": name, "email": "", "phone": phone, "phone_e164": e164}),
        )
        .unwrap()
    }

    #[test]
    fn numbers_and_references_are_found_however_they_are_written() {
        for phone in ["+66 81 234 5678", "081-234-5678", "๐๘๑๒๓๔๕๖๗๘"] {
            let guest = guest("Somchai Jaidee", phone);
            let finds = |text| Spoken::new(text).is_in("7K2M0Q4T1B", None, Some(&guest));
            for text in [
                "0812345678",
                "081 234",
                "0066812345678",
                "+66 (0)81 234 5678",
                "๕๖๗๘",
                "7k2m-oq4t-lb",
                "Khun Somchai",
                "somchaijaidee",
                "jaidee 5678",
            ] {
                assert!(finds(text), "{text} in {phone}");
            }
            for text in ["0812345679", "7K2M0Q4T1C", "Khun Somsak", "Khun"] {
                assert!(!finds(text), "{text} in {phone}");
            }
        }
    }

    #[test]
    fn names_sound_alike_across_spellings_and_scripts() {
        for (said, name, is_alike) in [
            ("Somchay Chaidi", "Somchai Jaidee", true),
            ("somchai", "นายสมชาย ใจดี", true),
            ("คุณสมศักดิ์", "Somsak Rakthai", true),
            ("Siriphon", "ศิริพร", true),
            ("Siriporn", "Siriphon", true),
            ("Kathryn", "Catherine Smith", true),
            ("Somsak", "Somchai Jaidee", false),
            ("5678", "Oh", false),
        ] {
            assert_eq!(Spoken::new(said).sounds_like(&guest(name, "")), is_alike, "{said}");
        }
    }
}
