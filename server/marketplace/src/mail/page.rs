//! A worded mail, and its form as a MIME message with a text and an HTML part.
//!
//! Both parts are made from the same values. **Invariant:** the template escapes all of them, and
//! the HTML loads nothing from anywhere.

use std::time::{Duration, UNIX_EPOCH};

use askama::Template;
use holdfast_api_types::email::with_ascii_domain;
use holdfast_engine::civil::LogTimeMs;
use lettre::address::Envelope;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, MultiPart};
use lettre::{Address, Message};

use super::calendar::Calendar;
use super::decisions::Decision;
use super::letter::{Content, Fault};
use super::words::Words;
use super::{Mailer, Settings};
use crate::accounts::{Purpose, Written};
use crate::saved_searches::price_fall::about_price_fall;
use crate::saved_searches::unsubscribe_token;
use crate::seal::Sealer;

pub struct Page {
    pub to: String,
    pub words: Words,
    pub subject: String,
    pub text: String,
    /// A token or an id to copy; empty for none.
    pub code: String,
    pub sections: Vec<Section>,
    pub closing: String,
    pub calendar: Option<Calendar>,
}

/// Where on the pages the reader goes on.
pub struct Link {
    label: &'static str,
    address: String,
    /// Where the reader can stop such mails, without signing in.
    unsubscribe: Option<String>,
}

pub struct Section {
    pub title: &'static str,
    pub rows: Vec<(String, String)>,
}

#[derive(Template)]
#[template(path = "mail.txt")]
struct Text<'a> {
    page: &'a Page,
    link: Option<&'a Link>,
}

#[derive(Template)]
#[template(path = "mail.html")]
struct Html<'a> {
    page: &'a Page,
    link: Option<&'a Link>,
}

impl Mailer {
    /// `None` if what it is about is gone, or who it is for.
    pub(super) fn page(&self, id: u128, content: &Content) -> Result<Option<Page>, Fault> {
        Ok(match *content {
            Content::Booking { id, .. }
            | Content::Arrival(id)
            | Content::Step { id, owner: None, .. }
                if self.is_unreadable(id) =>
            {
                return Err(Fault::Unreadable);
            }
            Content::Booking { id, event, owner } => self.about_booking(id, event, owner),
            Content::SuspectPrice(ref price) => self.about_suspect_price(price),
            Content::Arrival(id) => self.about_arrival(id),
            Content::Notice(ref notice) => self.about_notice(notice),
            Content::AddressChanged { id, ref before } => self.about_new_address(id, before),
            Content::Decision { hotel, ref decision, owner } => {
                self.about_decision(hotel, decision, owner)
            }
            Content::Transfer { id, stage, owner } => self.about_transfer(id, stage, owner),
            Content::Offer { hold, guest } => self.about_offer(hold, guest),
            Content::Payment { id, trouble } => self.about_payment(id, trouble),
            Content::Step { id, number, state, owner } => self.about_step(id, number, state, owner),
            Content::Note { id, hotel, action, ref amount, owner } => {
                self.about_note(id, hotel, action, amount, owner)
            }
            Content::PriceFall { user, ref falls } => {
                about_price_fall(&self.app, &self.identity, user, falls)?
            }
            Content::Account(ref sealed) => {
                let Written { to, language, subject, text, token: code, closing } =
                    sealed.open(self.app.sealer(), id).or(Err(Fault::Unreadable))?;
                let words = Words(language);
                let sections = Vec::new();
                Some(Page { to, words, subject, text, code, sections, closing, calendar: None })
            }
        })
    }
}

/// The label and the path of the page that takes a mailed token.
pub fn page_for_token(words: Words, token: &str) -> Option<(&'static str, String)> {
    let (label, path) = match Purpose::of(token)? {
        Purpose::Verification => (words.t("Verify the address"), "/verify"),
        Purpose::Reset => (words.t("Set a new password"), "/password/reset"),
        Purpose::Invitation => (words.t("Accept"), "/invitations/accept"),
        Purpose::Booking => (words.t("See the booking"), "/bookings/open"),
        Purpose::Refresh | Purpose::Cookie | Purpose::ApiKey | Purpose::Visitor => return None,
    };
    Some((label, format!("{path}?token={token}")))
}

impl Page {
    /// The link for a mail with this content, to the pages at `site`.
    pub fn link(&self, site: &str, content: &Content, sealer: &Sealer) -> Option<Link> {
        let words = self.words;
        let booking = |id| (words.t("See the booking"), format!("/bookings/{id}"));
        let (label, path) = match *content {
            Content::Booking { id, owner: Some(_), .. }
            | Content::Step { id, owner: Some(_), .. }
            | Content::Note { id, owner: Some(_), .. }
            | Content::Transfer { id, owner: Some(_), .. } => {
                (words.t("Open the portal"), format!("/partner/bookings/{id}"))
            }
            Content::Booking { id, .. }
            | Content::Arrival(id)
            | Content::Payment { id, .. }
            | Content::Step { id, .. }
            | Content::Transfer { id, .. }
            | Content::Note { id, .. } => booking(id),
            Content::Decision { hotel, decision: Decision::Awaited, .. } => {
                (words.t("Open the console"), format!("/admin/hotels/{hotel}"))
            }
            Content::Decision { hotel, .. } => {
                (words.t("Open the portal"), format!("/partner/hotels/{hotel}"))
            }
            Content::SuspectPrice(ref price) => (words.t("Check and undo"), price.path_to_undo()),
            Content::Offer { hold, .. } => (words.t("Book now"), format!("/holds/{hold}")),
            Content::PriceFall { .. } => {
                (words.t("Your saved searches"), "/saved-searches".to_owned())
            }
            Content::Notice(_) | Content::AddressChanged { .. } => return None,
            Content::Account(_) => page_for_token(words, &self.code)?,
        };
        Some(Link {
            label,
            address: format!("{site}{path}"),
            unsubscribe: match *content {
                Content::PriceFall { user, .. } => {
                    Some(format!("{site}/unsubscribe?token={}", unsubscribe_token(sealer, user)))
                }
                _ => None,
            },
        })
    }

    /// Every attempt has the same `Message-ID`, by which mail programs drop a repetition. Amazon
    /// SES replaces it.
    pub fn message(
        &self,
        settings: &Settings,
        id: u128,
        at: LogTimeMs,
        link: Option<&Link>,
    ) -> Result<Message, Fault> {
        let from = &settings.from;
        let to: Address = with_ascii_domain(&self.to).parse().or(Err(Fault::Address))?;
        let envelope = Envelope::new(Some(from.email.clone()), vec![to.clone()]);
        let header = |name, value: &str| {
            HeaderValue::new(HeaderName::new_from_ascii_str(name), value.to_owned())
        };
        let mut head = Message::builder()
            .envelope(envelope.or(Err(Fault::Address))?)
            .from(from.clone())
            .to(to.into())
            .subject(&self.subject)
            .date(UNIX_EPOCH + Duration::from_millis(at.0))
            .message_id(Some(format!("<{id:032x}@{}>", from.email.domain())))
            .raw_header(header("Content-Language", self.words.tag()))
            .raw_header(header("Auto-Submitted", "auto-generated"));
        if let Some(address) = link.and_then(|link| link.unsubscribe.as_ref()) {
            head = head.raw_header(header("List-Unsubscribe", &format!("<{address}>")));
            // RFC 8058 allows one click only over HTTPS.
            if address.starts_with("https:") {
                head =
                    head.raw_header(header("List-Unsubscribe-Post", "List-Unsubscribe=One-Click"));
            }
        }
        let text = Text { page: self, link }.render().or(Err(Fault::Unreadable))?;
        let html = Html { page: self, link }.render().or(Err(Fault::Unreadable))?;
        let text = if settings.is_demo {
            // Any other encoding would break a link for somebody who reads the file in an editor.
            let lines = String::from_iter(text.lines().flat_map(|line| [line, "\r\n"]));
            Body::dangerous_pre_encoded(lines.into_bytes(), ContentTransferEncoding::EightBit)
        } else {
            Body::new(text)
        };
        let mut body = MultiPart::alternative_plain_html(text, html);
        if let Some(Calendar { method, text }) = &self.calendar {
            let kind =
                ContentType::parse(&format!("text/calendar; charset=utf-8; method={method}"));
            let file = Attachment::new("booking.ics".to_owned());
            let file = file.body(text.clone(), kind.or(Err(Fault::Unreadable))?);
            body = MultiPart::mixed().multipart(body).singlepart(file);
        }
        head.multipart(body).or(Err(Fault::Unreadable))
    }
}

#[cfg(test)]
mod tests {
    use holdfast_api_types::language::Language;
    use holdfast_engine::ids::{BookingId, UserId};

    use super::*;

    #[test]
    fn only_a_mail_about_prices_says_where_to_unsubscribe() {
        let page = Page {
            to: "ann@example.com".into(),
            words: Words(Language::En),
            subject: String::new(),
            text: String::new(),
            code: String::new(),
            sections: Vec::new(),
            closing: String::new(),
            calendar: None,
        };
        let settings = Settings::for_demo().unwrap().unwrap();
        let headers = |site: &str, content: &Content| {
            let link = page.link(site, content, &Sealer::new(&[1; 32]));
            let message = page.message(&settings, 1, LogTimeMs(0), link.as_ref()).unwrap();
            ["List-Unsubscribe", "List-Unsubscribe-Post"]
                .map(|name| message.headers().get_raw(name).is_some())
        };
        let fall = Content::PriceFall { user: UserId(1), falls: Vec::new() };
        assert_eq!(headers("https://example.com", &fall), [true, true]);
        assert_eq!(headers("http://example.com", &fall), [true, false]);
        assert_eq!(headers("https://example.com", &Content::Arrival(BookingId(1))), [false, false]);
    }
}
