//! How to reach a hotel, and the marketplace.

use askama::filters::HtmlSafe;
use holdfast_api_types::contact::Contact;
use holdfast_api_types::phone;
use holdfast_engine::catalogue::Hotel;

use crate::context::encoded;
use crate::prelude::*;

/// A hotel's address, phone, e-mail and house rules. It shows nothing if the hotel has none.
#[derive(Template)]
#[template(path = "contact.html")]
pub struct ContactCard<'a> {
    ctx: &'a PageContext,
    contact: Contact,
    for_driver: Option<String>,
}

impl HtmlSafe for ContactCard<'_> {}

impl PageContext {
    pub(crate) fn contact(&self, hotel: &Hotel) -> ContactCard<'_> {
        let contact = self.state.contact_of(hotel);
        let is_shown_already = self.name(&contact.address) == contact.address.th;
        ContactCard {
            ctx: self,
            for_driver: contact.for_driver(hotel).filter(|_| !is_shown_already),
            contact,
        }
    }

    /// The marketplace's terms and privacy notice: each address with its label.
    pub(crate) fn legal_links(&self) -> Vec<(String, String)> {
        let settings = &self.site.settings;
        let all = [
            (&settings.terms_url, self.t("Terms of use")),
            (&settings.privacy_url, self.t("Privacy notice")),
        ];
        all.into_iter().filter_map(|(url, label)| Some((url.clone()?, label.to_owned()))).collect()
    }

    /// The same after the marketplace's contact.
    pub(crate) fn footer_links(&self) -> Vec<(String, String)> {
        let settings = &self.site.settings;
        let email = settings.contact_email.iter().map(|it| (mailto(it), it.clone()));
        let phone = settings.contact_phone.iter().map(|it| (tel(it), it.clone()));
        email.chain(phone).chain(self.legal_links()).collect()
    }
}

/// An address may have a `?`, which would begin the headers of a mail.
pub fn mailto(address: &str) -> String {
    format!("mailto:{}", encoded(address).replace("%40", "@"))
}

fn tel(number: &str) -> String {
    format!("tel:{}", phone::read(number).ok().flatten().unwrap_or_else(|| number.replace(' ', "")))
}
