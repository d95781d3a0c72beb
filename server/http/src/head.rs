//! Checks a request's head before any handler sees it: one valid host, not too many lines, and a
//! valid path.
//!
//! **Invariant:** an accepted request names exactly one host, so no two readers of it can disagree.

use std::net::{IpAddr, Ipv6Addr};

use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use http::uri::Authority;
use http::{HeaderMap, HeaderValue, Request, StatusCode, Version, header};

use crate::limits::{HEADERS_MAX, HOST_BYTES_MAX};

/// The host of a request: a name in lower case, or an address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Host {
    Name(String),
    Address(IpAddr),
}

/// The host of a valid request; `None` for HTTP/1.0 without a host.
pub fn check<B>(request: &Request<B>) -> Result<Option<Host>, Problem> {
    if request.headers().len() > HEADERS_MAX {
        return Err(Problem::new(
            StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
            "request.head_too_large",
            message!("A request may have at most {most} header lines.", most = HEADERS_MAX),
        ));
    }
    let host = host(request)?;
    path(request.uri().path())?;
    coding(request.headers())?;
    Ok(host)
}

/// Whether a request is meant for the operations listener: by address, a loopback name, or a
/// configured name. Any other name could be an attacker's that resolves to this node, used by a
/// page in an operator's browser.
pub fn meant_for_operators(host: Option<&Host>, names: &[String]) -> Result<(), Problem> {
    let meant = match host {
        None | Some(Host::Address(_)) => true,
        Some(Host::Name(name)) => {
            name == "localhost" || name.ends_with(".localhost") || names.contains(name)
        }
    };
    if meant {
        return Ok(());
    }
    Err(Problem::new(
        StatusCode::MISDIRECTED_REQUEST,
        "request.misdirected",
        "This listener does not accept that host name; use its address, or add the name to \
         `ops.hosts`.",
    ))
}

/// A configured name in the form of [`Host::Name`]; `None` if it is invalid.
pub fn host_name(text: &str) -> Option<String> {
    match parse(text)? {
        Host::Name(name) if !text.contains(':') => Some(name),
        Host::Name(_) | Host::Address(_) => None,
    }
}

fn host<B>(request: &Request<B>) -> Result<Option<Host>, Problem> {
    let wrong = |detail: &'static str| Err(Problem::bad_request("request.host", detail));
    let mut lines = request.headers().get_all(header::HOST).iter();
    let line = lines.next();
    let another = lines.next();
    if another.is_some() {
        return wrong("The request has more than one `Host` header.");
    }
    let line = line.map(|line| line.to_str().ok().and_then(|text| Some((text, parse(text)?))));
    let asked = request.uri().authority().map(Authority::as_str).map(|text| (text, parse(text)));
    match (line, asked) {
        (Some(None), _) | (_, Some((_, None))) => {
            wrong("The request's host must be a name or an address, with an optional port.")
        }
        (Some(Some((line, host))), Some((asked, Some(_)))) => {
            if line.eq_ignore_ascii_case(asked) {
                return Ok(Some(host));
            }
            wrong("The host in the request's target differs from `Host`.")
        }
        (None, Some(_)) if request.version() == Version::HTTP_11 => {
            wrong("An HTTP/1.1 request requires a `Host` header.")
        }
        (Some(Some((_, host))), None) | (None, Some((_, Some(host)))) => Ok(Some(host)),
        (None, None) if request.version() == Version::HTTP_10 => Ok(None),
        (None, None) => wrong("The request names no host."),
    }
}

/// `host [":" port]` of RFC 9110, without percent-encoding and sub-delimiters, which no host here
/// has.
fn parse(text: &str) -> Option<Host> {
    if text.len() > HOST_BYTES_MAX {
        return None;
    }
    let (host, port) = match text.strip_prefix('[') {
        Some(rest) => {
            let (address, port) = rest.split_once(']')?;
            (Host::Address(address.parse::<Ipv6Addr>().ok()?.into()), port)
        }
        None => {
            let end = text.find(':').unwrap_or(text.len());
            let (name, port) = text.split_at_checked(end)?;
            let fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
            if name.is_empty() || !name.bytes().all(fits) {
                return None;
            }
            let address = name.parse::<std::net::Ipv4Addr>();
            let named = || Host::Name(name.trim_end_matches('.').to_ascii_lowercase());
            (address.map_or_else(|_| named(), |address| Host::Address(address.into())), port)
        }
    };
    match port.strip_prefix(':') {
        None if port.is_empty() => Some(host),
        Some(port) if port.bytes().all(|byte| byte.is_ascii_digit()) => {
            (port.is_empty() || port.parse::<u16>().is_ok()).then_some(host)
        }
        None | Some(_) => None,
    }
}

/// The length of a body must be unambiguous: a reader that determines it differently would find
/// another request in it.
fn coding(headers: &HeaderMap) -> Result<(), Problem> {
    let mut codings = headers.get_all(header::TRANSFER_ENCODING).iter();
    let coding = codings.next();
    let another = codings.next();
    let chunked = |coding: &HeaderValue| coding.as_bytes().eq_ignore_ascii_case(b"chunked");
    if another.is_none() && coding.is_none_or(chunked) {
        return Ok(());
    }
    Err(Problem::bad_request(
        "request.framing",
        "`Transfer-Encoding` must be a single `chunked`, or absent.",
    ))
}

/// Percent-encoding must be valid text without control characters.
fn path(path: &str) -> Result<(), Problem> {
    if !path.contains('%') {
        return Ok(());
    }
    let wrong = |detail: &'static str| Err(Problem::bad_request("request.path", detail));
    let mut decoded = Vec::with_capacity(path.len());
    let mut bytes = path.bytes();
    while let Some(byte) = bytes.next() {
        if byte != b'%' {
            decoded.push(byte);
            continue;
        }
        let digit = |byte: Option<u8>| char::from(byte?).to_digit(16);
        let (Some(high), Some(low)) = (digit(bytes.next()), digit(bytes.next())) else {
            return wrong("In a path `%` must be followed by two hexadecimal digits.");
        };
        decoded.push(u8::try_from(high * 16 + low).unwrap_or(0));
    }
    match String::from_utf8(decoded) {
        Ok(text) if text.chars().any(char::is_control) => {
            wrong("The path contains a control character.")
        }
        Ok(_) => Ok(()),
        Err(_) => wrong("The path's percent-encoding is not valid UTF-8."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(version: Version, target: &str, hosts: &[&str]) -> Request<()> {
        let mut request = Request::builder().version(version).uri(target);
        for host in hosts {
            request = request.header("host", *host);
        }
        request.body(()).unwrap()
    }

    fn code(request: &Request<()>) -> Option<String> {
        check(request).err().map(|problem| problem.code.clone())
    }

    #[test]
    fn a_request_names_exactly_one_well_formed_host() {
        let http1 = |hosts: &[&str]| code(&request(Version::HTTP_11, "/x", hosts));
        for good in [
            "a",
            "a:80",
            "a.example:",
            "A.Example.:8080",
            "127.0.0.1:1",
            "[::1]",
            "[2001:db8::1]:443",
            "a_b-c.d",
        ] {
            assert_eq!(http1(&[good]), None, "{good}");
        }
        let long = "a".repeat(HOST_BYTES_MAX + 1);
        for bad in [
            "", " ", ":80", "a b", "a:x", "a:65536", "a:-1", "u@a", "a/b", "[::1", "::1", "[x]",
            "a%41", "a,b", "[::1]x", "a:80:80", "a?b", "a#b", "http://a", &long,
        ] {
            assert_eq!(http1(&[bad]).as_deref(), Some("request.host"), "{bad}");
        }
        assert_eq!(http1(&[&"a".repeat(HOST_BYTES_MAX)]), None);
        assert_eq!(http1(&[]).as_deref(), Some("request.host"));
        assert_eq!(http1(&["a", "a"]).as_deref(), Some("request.host"));
        assert_eq!(code(&request(Version::HTTP_10, "/x", &[])), None);
        assert_eq!(
            code(&request(Version::HTTP_10, "/x", &["a b"])).as_deref(),
            Some("request.host")
        );
    }

    #[test]
    fn an_authority_and_a_host_that_differ_are_refused() {
        for (version, hosts, good) in [
            (Version::HTTP_2, &[][..], true),
            (Version::HTTP_2, &["A.example:80"], true),
            (Version::HTTP_2, &["a.example"], false),
            (Version::HTTP_2, &["b.example:80"], false),
            (Version::HTTP_11, &["a.example:80"], true),
            (Version::HTTP_11, &["b.example:80"], false),
            (Version::HTTP_11, &[], false),
        ] {
            let found = code(&request(version, "http://a.example:80/x", hosts));
            assert_eq!(found.is_none(), good, "{version:?} {hosts:?}");
        }
        assert!(code(&request(Version::HTTP_2, "/x", &[])).is_some());
        assert!(code(&request(Version::HTTP_2, "/x", &["a"])).is_none());
    }

    #[test]
    fn header_lines_are_accepted_at_their_limit_and_refused_beyond() {
        let with = |lines: usize| {
            let mut request = request(Version::HTTP_2, "http://a/x", &[]);
            for line in 0..lines {
                let name = http::HeaderName::try_from(format!("x-{line}")).unwrap();
                request.headers_mut().insert(name, HeaderValue::from_static("1"));
            }
            code(&request)
        };
        assert_eq!(with(HEADERS_MAX), None);
        assert_eq!(with(HEADERS_MAX + 1).as_deref(), Some("request.head_too_large"));
    }

    #[test]
    fn a_body_may_be_chunked_only_once() {
        let with = |codings: &[&'static str]| {
            let mut request = request(Version::HTTP_11, "/x", &["a"]);
            for coding in codings {
                let value = HeaderValue::from_static(coding);
                request.headers_mut().append(header::TRANSFER_ENCODING, value);
            }
            code(&request)
        };
        assert_eq!(with(&["Chunked"]), None);
        for bad in [&["gzip, chunked"][..], &["chunked, chunked"], &["chunked", "chunked"], &["x"]]
        {
            assert_eq!(with(bad).as_deref(), Some("request.framing"), "{bad:?}");
        }
    }

    #[test]
    fn a_path_is_text_without_control_characters() {
        for good in ["/", "/a%20b", "/%E0%B8%81", "/%2F", "/%25"] {
            assert!(path(good).is_ok(), "{good}");
        }
        for bad in ["/%", "/%2", "/%zz", "/%E0%B8", "/%ff", "/%00", "/a%0Ab", "/%7f", "/%C2%80"] {
            assert_eq!(path(bad).unwrap_err().code, "request.path", "{bad}");
        }
    }

    #[test]
    fn the_operations_listener_accepts_addresses_loopback_and_configured_names() {
        let names = ["ops.example".to_owned()];
        let meant = |text: &str| meant_for_operators(parse(text).as_ref(), &names).is_ok();
        for good in
            ["localhost:9090", "a.localhost", "127.0.0.1", "10.1.2.3:9090", "[::1]", "OPS.example."]
        {
            assert!(meant(good), "{good}");
        }
        for bad in [
            "evil.example",
            "localhost.example",
            "ops.example.evil",
            "xlocalhost",
            "127.0.0.1.example",
        ] {
            assert!(!meant(bad), "{bad}");
        }
        assert!(meant_for_operators(None, &names).is_ok());
        assert_eq!(host_name("Ops.Example"), Some("ops.example".to_owned()));
        for bad in ["ops.example:80", "127.0.0.1", "a b", ""] {
            assert_eq!(host_name(bad), None, "{bad}");
        }
    }
}
