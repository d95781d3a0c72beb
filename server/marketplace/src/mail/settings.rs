//! The section `[mail]`.
//!
//! **Invariant:** neither an error nor `Debug` shows the password.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use holdfast_api_types::email::with_ascii_domain;
use http::uri::Authority;
use lettre::message::Mailbox;
use lettre::transport::smtp::authentication::Credentials;
use serde::Deserialize;

/// Who sends, and how.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub(super) from: Mailbox,
    pub(super) transport: Transport,
    /// Relative to the data directory.
    pub(super) dir: PathBuf,
    /// The scheme and host of the pages, to which mails link; `None` for no links.
    pub site: Option<String>,
    /// Mails are files for a person to read, and link to this node. Those about accounts are
    /// written at once, as without `[mail]`.
    pub is_demo: bool,
}

impl Settings {
    /// Adds the mails about bookings to the files in the outbox.
    pub fn for_demo() -> Result<Option<Self>, Error> {
        let from = Some("Holdfast demo <no-reply@demo.example>".to_owned());
        let settings = File { from, ..File::default() }.check()?;
        Ok(settings.map(|settings| Self { is_demo: true, ..settings }))
    }

    pub fn uses_ses(&self) -> bool {
        self.transport == Transport::Ses
    }

    /// Where mails are written, relative to the data directory; `None` if they go to a server.
    pub fn directory(&self) -> Option<&Path> {
        (self.transport == Transport::Files).then_some(self.dir.as_path())
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Transport {
    /// Mails are files in `dir`.
    Files,
    Smtp(Server),
    Ses,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Server {
    pub host: String,
    pub port: u16,
    pub security: Security,
    pub credentials: Option<Credentials>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Security {
    /// Only for a loopback address.
    Plain,
    StartTls,
    Tls,
}

/// The section as written.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    from: Option<String>,
    smtp: Option<String>,
    password: Option<String>,
    #[serde(default)]
    ses: bool,
    dir: Option<PathBuf>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("mail.from must be the sender's address, such as Holdfast <no-reply@example.com>")]
    From,
    #[error("mail.smtp must look like smtp://user@host:587 or smtps://user@host:465")]
    Smtp,
    #[error("mail.password and a user in mail.smtp must be given together")]
    Password,
    #[error("mail.ses and mail.smtp exclude each other: remove one")]
    TwoTransports,
}

impl File {
    /// `None` without a sender's address.
    pub fn check(self) -> Result<Option<Settings>, Error> {
        let Some(from) = self.from else {
            return if self.smtp.is_some() || self.ses { Err(Error::From) } else { Ok(None) };
        };
        let from = sender(&from).ok_or(Error::From)?;
        let transport = match (self.smtp, self.ses) {
            (Some(_), true) => return Err(Error::TwoTransports),
            (Some(url), false) => Transport::Smtp(server(&url, self.password)?),
            (None, true) => Transport::Ses,
            (None, false) => Transport::Files,
        };
        Ok(Some(Settings {
            from,
            transport,
            dir: self.dir.unwrap_or_else(|| "outbox".into()),
            site: None,
            is_demo: false,
        }))
    }
}

/// Every server must take it, so only its domain may be international.
fn sender(text: &str) -> Option<Mailbox> {
    let mailbox: Mailbox = text.parse().ok()?;
    let address =
        with_ascii_domain(&format!("{}@{}", mailbox.email.user(), mailbox.email.domain()));
    address.is_ascii().then_some(Mailbox::new(mailbox.name, address.parse().ok()?))
}

fn server(url: &str, password: Option<String>) -> Result<Server, Error> {
    let (scheme, rest) = url.split_once("://").ok_or(Error::Smtp)?;
    let (user, place) = rest.rsplit_once('@').map_or((None, rest), |it| (Some(it.0), it.1));
    let place: Authority = place.parse().or(Err(Error::Smtp))?;
    let host = place.host().trim_matches(['[', ']']).to_owned();
    let is_here = host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
    let (security, usual) = match scheme {
        "smtp" if is_here => (Security::Plain, 25),
        "smtp" => (Security::StartTls, 587),
        "smtps" => (Security::Tls, 465),
        _ => return Err(Error::Smtp),
    };
    let port = if place == place.host() { Some(usual) } else { place.port_u16() };
    let port = port.filter(|_| !host.is_empty()).ok_or(Error::Smtp)?;
    let credentials = match (user, password) {
        (Some(user), Some(password)) => Some(Credentials::new(user.to_owned(), password)),
        (None, None) => None,
        _ => return Err(Error::Password),
    };
    Ok(Server { host, port, security, credentials })
}

impl std::fmt::Debug for File {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.debug_struct("File").field("from", &self.from).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_senders_domain_is_sent_in_punycode() {
        let from = sender("Desk <desk@münchen.example>").unwrap();
        assert_eq!(from.email.domain(), "xn--mnchen-3ya.example");
        assert_eq!(from.name.as_deref(), Some("Desk"));
        assert_eq!(sender("desk@example,com"), None);
        assert_eq!(sender("สมชาย@example.com"), None);
    }

    #[test]
    fn ses_needs_a_sender_and_excludes_smtp() {
        let ses = || File { from: Some("a@example.com".into()), ses: true, ..File::default() };
        assert_eq!(ses().check().unwrap().unwrap().directory(), None);
        assert_eq!(File { from: None, ..ses() }.check(), Err(Error::From));
        let both = File { smtp: Some("smtp://127.0.0.1".into()), ..ses() };
        assert_eq!(both.check(), Err(Error::TwoTransports));
    }

    #[test]
    fn only_a_loopback_address_goes_without_tls() {
        for (url, expected) in [
            ("smtp://127.0.0.1", Ok((Security::Plain, 25))),
            ("smtp://[::1]:2525", Ok((Security::Plain, 2525))),
            ("smtp://10.0.0.1", Ok((Security::StartTls, 587))),
            ("smtps://mail.example", Ok((Security::Tls, 465))),
            ("smtp://mail.example:65536", Err(Error::Smtp)),
            ("https://mail.example", Err(Error::Smtp)),
            ("smtp://user@mail.example", Err(Error::Password)),
        ] {
            assert_eq!(server(url, None).map(|it| (it.security, it.port)), expected, "{url}");
        }
        let server = server("smtp://a@b.example@mail.example", Some("sesame".into())).unwrap();
        assert!(server.host == "mail.example" && !format!("{server:?}").contains("sesame"));
    }
}
