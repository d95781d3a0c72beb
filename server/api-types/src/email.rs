//! The forms of an e-mail address: the normal form, the one for mail, and those that are stored.
//!
//! What counts as an address is decided in `email/check.rs`; any text has these forms, because
//! released builds took more. **Invariant:** all spellings of an address name the same mailbox, and
//! they include the one under which it is stored.

mod check;

use std::borrow::Cow;

use idna::uts46::{AsciiDenyList, DnsLength, Hyphens, Uts46};
use unicode_normalization::UnicodeNormalization;

pub(crate) use self::check::{check_known, check_new};

/// A host name as the DNS has it: in lower case and Punycode (UTS 46). `None` if it is none.
pub fn ascii_domain(domain: &str) -> Option<String> {
    // As in digests. UTS 46 alone would make another domain of a final capital sigma.
    let lower = domain.to_lowercase();
    let idna = Uts46::new();
    let ascii = idna.to_ascii(
        lower.as_bytes(),
        AsciiDenyList::STD3,
        Hyphens::CheckFirstLast,
        DnsLength::Verify,
    );
    ascii.ok().map(Cow::into_owned)
}

/// The address for a mail's envelope and headers. Unless its name is international too, it needs
/// no SMTPUTF8.
pub fn with_ascii_domain(email: &str) -> String {
    let international = email.rsplit_once('@').filter(|(_, domain)| !domain.is_ascii());
    international
        .and_then(|(name, domain)| Some(format!("{name}@{}", ascii_domain(domain)?)))
        .unwrap_or_else(|| email.to_owned())
}

/// Two addresses are the same if this is: lower case, NFC, and the domain in Unicode.
pub fn normal_form(email: &str) -> String {
    let lower: String = email.trim().to_lowercase().nfc().collect();
    let normal = lower.rsplit_once('@').and_then(|(name, domain)| {
        let (unicode, _) = idna::domain_to_unicode(&ascii_domain(domain)?);
        // UTS 46 splits the Thai vowel sara am, which people type as one character.
        Some(format!("{name}@{}", unicode.replace("\u{e4d}\u{e32}", "\u{e33}")))
    });
    normal.unwrap_or(lower)
}

/// The spelling under which a new record is stored: the normal form, but a domain that was typed
/// in Punycode stays so, because released builds look for it there.
pub fn stored_spelling(email: &str) -> String {
    let typed = email.trim().to_lowercase();
    if typed.is_ascii() {
        return typed;
    }
    let normal = normal_form(email);
    if typed == with_ascii_domain(&normal) { typed } else { normal }
}

/// The spellings under which records of an address may be stored, each once. The first is the one
/// of released builds: as typed, in lower case.
pub fn spellings(email: &str) -> Vec<String> {
    let mut spellings = vec![email.trim().to_lowercase()];
    let normal = normal_form(email);
    let punycode = with_ascii_domain(&normal);
    let decomposed: String = normal.nfd().collect();
    for spelling in [normal, punycode, decomposed] {
        if !spellings.contains(&spelling) {
            spellings.push(spelling);
        }
    }
    spellings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_spelling_has_the_same_normal_form_and_finds_the_others() {
        let typed = [
            " Anna@München.example",
            "anna@XN--MNCHEN-3YA.example",
            "anna@mu\u{308}nchen.example",
            "anna@ｍünchen.example",
        ];
        for email in typed {
            assert_eq!(normal_form(email), "anna@münchen.example");
            for other in typed {
                assert!(spellings(email).contains(&stored_spelling(other)), "{email} {other}");
            }
        }
        assert_ne!(normal_form("a@straße.example"), normal_form("a@strasse.example"));
        assert_eq!(normal_form(&with_ascii_domain("a@น้ำ.ไทย")), "a@น้ำ.ไทย");
    }

    #[test]
    fn this_build_and_released_builds_find_each_others_records() {
        for email in
            ["Pat@Example,com", "a@München.example", "a@xn--mnchen-3ya.example", "ก@น้ำ.ไทย"]
        {
            assert_eq!(stored_spelling(email), email.to_lowercase());
            assert_eq!(spellings(email)[0], email.to_lowercase());
        }
        assert_eq!(spellings("a@ｂ.example")[0], "a@ｂ.example");
        assert!(spellings("josé@b.example").contains(&"jose\u{301}@b.example".to_owned()));
        assert_eq!(spellings("Pat@Example.com"), ["pat@example.com"]);
    }

    #[test]
    fn only_an_international_domain_changes_for_mail() {
        assert_eq!(with_ascii_domain("Anna@München.example"), "Anna@xn--mnchen-3ya.example");
        assert_eq!(with_ascii_domain("สมชาย@a.ไทย"), "สมชาย@a.xn--o3cw4h");
        assert_eq!(with_ascii_domain("Pat@Example.com"), "Pat@Example.com");
    }
}
