//! Which refusals of a mail are about the whole account.
//!
//! Amazon SES gives them the same status as a refusal of one mail, so only their text tells.

/// How the text begins, and what it means.
const OF_ACCOUNT: [(&str, &str); 4] = [
    ("Throttling failure", "the sending rate or the daily quota is exceeded"),
    ("Access denied: User", "the account's policy does not allow sending"),
    ("Sending paused", "sending is paused"),
    ("Sending suspended", "sending is suspended"),
];

/// Why no mail from `sender` is taken; `None` if the refusal may be about one mail.
pub fn of_account(text: &str, sender: &str) -> Option<&'static str> {
    let text = text.trim_start_matches("Message rejected: ");
    // In the sandbox, the same text names a recipient.
    if text.starts_with("Email address is not verified") {
        let mut words = text.split([' ', ',', '<', '>']);
        let names_sender = words.any(|word| word.eq_ignore_ascii_case(sender));
        return names_sender.then_some("the sender is not verified");
    }
    OF_ACCOUNT.iter().find(|(start, _)| text.starts_with(start)).map(|(_, why)| *why)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_of_one_recipient_does_not_pause_the_others() {
        let unverified = "Message rejected: Email address is not verified. In region X:";
        for (text, is_of_account) in [
            ("Throttling failure: Maximum sending rate exceeded.".to_owned(), true),
            ("Access denied: User `arn' is not authorized".to_owned(), true),
            (format!("{unverified} ann@example.com, Desk <desk@example.com>"), true),
            (format!("{unverified} frontdesk@example.com"), false),
            ("5.7.1 <a@example.com>: Recipient address rejected: Access denied".to_owned(), false),
        ] {
            assert_eq!(of_account(&text, "desk@example.com").is_some(), is_of_account, "{text}");
        }
    }
}
