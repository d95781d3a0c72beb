//! The URL of a webhook, taken apart once for the check and for the call.
//!
//! **Invariant:** a host is an IP address in its usual form, or a name that cannot be read as one.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use http::Uri;

use crate::check::Check;
use crate::limits::WEBHOOK_URL_BYTES_MAX;
use crate::message;

/// An `http` or `https` URL without user, password or fragment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Url {
    pub text: String,
    pub is_https: bool,
    /// In lower case, and without the brackets of an IPv6 address.
    pub host: String,
    pub port: u16,
    /// The value of `Host`.
    pub authority: String,
    /// Path and query.
    pub target: String,
}

impl Url {
    pub fn parse(text: &str) -> Option<Self> {
        let is_plain = text.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#');
        if !is_plain || text.len() > WEBHOOK_URL_BYTES_MAX {
            return None;
        }
        let is_https = text.starts_with("https://");
        let uri: Uri = text.parse().ok().filter(|_| is_https || text.starts_with("http://"))?;
        let authority = uri.authority()?.as_str();
        let host = uri.host()?;
        let port = match authority.strip_prefix(host)? {
            "" if is_https => 443,
            "" => 80,
            rest => u16::try_from(crate::position::digits(rest.strip_prefix(':')?)?).ok()?,
        };
        let host = match host.strip_prefix('[') {
            Some(inner) => inner.strip_suffix(']')?.parse::<Ipv6Addr>().ok()?.to_string(),
            None if host.parse::<Ipv4Addr>().is_ok() || is_name(host) => host.to_ascii_lowercase(),
            None => return None,
        };
        let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
        let authority = authority.to_owned();
        let target = format!("{}{query}", uri.path());
        (port != 0).then(|| Self { text: text.to_owned(), is_https, host, port, authority, target })
    }

    /// The host, if it is an address.
    pub fn address(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    pub(super) fn check(text: &str, check: &mut Check) -> Self {
        Self::parse(text).unwrap_or_else(|| {
            let detail = message!(
                "must be an https URL of at most {most} ASCII characters, \
                 without user, password or fragment",
                most = WEBHOOK_URL_BYTES_MAX
            );
            check.fault("/url", "url.invalid", detail);
            Self::default()
        })
    }
}

/// Resolvers read a name that ends in a number as an address, so its last label begins with a letter.
fn is_name(host: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
    };
    let last = host.rsplit('.').next().unwrap_or_default();
    host.split('.').all(is_label) && last.starts_with(|first: char| first.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_is_taken_apart() {
        for (text, host, port, target) in [
            ("https://PMS.example", "pms.example", 443, "/"),
            ("http://pms.example?a=b", "pms.example", 80, "/?a=b"),
            ("https://192.0.2.1:8443/in?a=@", "192.0.2.1", 8443, "/in?a=@"),
            ("https://[2001:DB8::1]:1/in", "2001:db8::1", 1, "/in"),
        ] {
            let url = Url::parse(text).unwrap();
            assert_eq!((&*url.host, url.port, &*url.target), (host, port, target));
        }
    }

    #[test]
    fn a_url_that_could_be_read_in_two_ways_is_refused() {
        let hosts = ["", "u@a.example", "a.example@a.example", "a..example", "a.example."];
        let more = ["1", "1.2", "a.example:", "a.example:0", "a.example:65536", "a.example/#a"];
        for rest in hosts.into_iter().chain(more).chain(["a.example/ a", "ก.example"]) {
            assert_eq!(Url::parse(&format!("https://{rest}")), None, "{rest}");
        }
        assert_eq!(["ftp://a.example", "a.example", "/in"].map(Url::parse), [None, None, None]);
        let of = |bytes| Url::parse(&format!("{:a<bytes$}", "https://a.example/"));
        assert!(of(WEBHOOK_URL_BYTES_MAX).is_some() && of(WEBHOOK_URL_BYTES_MAX + 1).is_none());
    }
}
