//! The client address of a request, behind trusted proxies.
//!
//! It owns the parsing of `X-Forwarded-For` and `Forwarded` (RFC 7239). **Invariant:** only a
//! trusted proxy can make a request count for another address than that of its connection.

use std::net::IpAddr;

use http::header::{FORWARDED, GetAll};
use http::{HeaderMap, HeaderValue};
use ipnet::IpNet;

use crate::limits::FORWARDED_HOPS_MAX;

const X_FORWARDED_FOR: &str = "x-forwarded-for";
/// Bits of an IPv6 address that identify a subscriber, who may choose the rest.
const IPV6_SUBSCRIBER_BITS: u32 = 64;

/// Addresses and networks of trusted proxies.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Networks(Vec<IpNet>);

impl Networks {
    pub fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }
}

/// Parses addresses and networks in CIDR form; fails with the first invalid text.
pub fn parse_networks(texts: &[String]) -> Result<Networks, String> {
    let parse = |text: &String| {
        let address = text.parse::<IpAddr>().map(|address| IpNet::from(address.to_canonical()));
        address.or_else(|_| text.parse::<IpNet>()).map_err(|_| text.clone())
    };
    texts.iter().map(parse).collect::<Result<_, _>>().map(Networks)
}

/// The client address of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ClientAddress(pub IpAddr);

impl ClientAddress {
    /// The address that limits count by: an IPv4 address, or the /64 of an IPv6 address, which
    /// belongs to one subscriber.
    pub fn subscriber(self) -> IpAddr {
        match self.0.to_canonical() {
            IpAddr::V4(address) => IpAddr::V4(address),
            IpAddr::V6(address) => {
                let mask = u128::MAX << (u128::BITS - IPV6_SUBSCRIBER_BITS);
                IpAddr::V6((address.to_bits() & mask).into())
            }
        }
    }
}

/// The client address of a request: that of its connection, or behind a trusted proxy the last
/// address in the forwarding headers that is not a trusted proxy.
///
/// A proxy appends to one header and may forward the other unchanged. So if both are present and
/// differ, neither is used, and nothing before an invalid address is used.
pub fn client_address(peer: IpAddr, headers: &HeaderMap, trusted: &Networks) -> ClientAddress {
    let peer = peer.to_canonical();
    if !trusted.contains(peer) {
        return ClientAddress(peer);
    }
    let named = |header: &str, read: fn(&str) -> Option<IpAddr>| {
        headers
            .contains_key(header)
            .then(|| last_untrusted(peer, headers.get_all(header), read, trusted))
    };
    let by_list = named(X_FORWARDED_FOR, address_of);
    let by_pairs = named(FORWARDED.as_str(), forwarded_for);
    match (by_list, by_pairs) {
        (Some(one), Some(other)) if one != other => ClientAddress(peer),
        (Some(found), _) | (None, Some(found)) => ClientAddress(found),
        (None, None) => ClientAddress(peer),
    }
}

/// Reads addresses from the right, which is the nearest hop, while they are trusted proxies.
fn last_untrusted(
    peer: IpAddr,
    lines: GetAll<'_, HeaderValue>,
    read: fn(&str) -> Option<IpAddr>,
    trusted: &Networks,
) -> IpAddr {
    let mut nearest = peer;
    let hops = lines.iter().rev().flat_map(|line| line.to_str().unwrap_or("?").rsplit(','));
    for hop in hops.take(FORWARDED_HOPS_MAX) {
        let Some(address) = read(hop.trim()) else { return nearest };
        nearest = address;
        if !trusted.contains(address) {
            return nearest;
        }
    }
    nearest
}

/// Parses an address with or without a port; IPv6 with a port is in brackets.
fn address_of(text: &str) -> Option<IpAddr> {
    let bracketed = text.strip_prefix('[').and_then(|rest| rest.split_once(']'));
    let address = match bracketed {
        Some((address, _port)) => address.parse().ok(),
        None => text
            .parse()
            .ok()
            .or_else(|| text.parse::<std::net::SocketAddr>().ok().map(|with_port| with_port.ip())),
    };
    address.map(|address: IpAddr| address.to_canonical())
}

/// The `for` value of one element of `Forwarded`.
fn forwarded_for(element: &str) -> Option<IpAddr> {
    let pair = element.split(';').find_map(|pair| {
        let (name, value) = pair.split_once('=')?;
        name.trim().eq_ignore_ascii_case("for").then_some(value.trim())
    })?;
    let bare = pair.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or(pair);
    address_of(bare)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(peer: &str, headers: &[(&'static str, &str)]) -> String {
        let trusted = ["10.0.0.0/8", "2001:db8::/32"].map(str::to_owned);
        let trusted = parse_networks(&trusted).unwrap();
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append(*name, value.parse().unwrap());
        }
        client_address(peer.parse().unwrap(), &map, &trusted).0.to_string()
    }

    #[test]
    fn only_a_trusted_proxy_can_name_another_address() {
        let forged = [("x-forwarded-for", "192.0.2.1"), ("forwarded", "for=192.0.2.1")];
        assert_eq!(of("198.51.100.9", &forged), "198.51.100.9");
        assert_eq!(of("127.0.0.1", &forged), "127.0.0.1");
        assert_eq!(of("10.0.0.1", &forged), "192.0.2.1");
        assert_eq!(of("::ffff:10.0.0.1", &forged), "192.0.2.1");
        assert_eq!(of("10.0.0.1", &[]), "10.0.0.1");
    }

    #[test]
    fn the_last_untrusted_address_counts_and_earlier_ones_do_not() {
        let list = |text: &str| of("10.0.0.1", &[("x-forwarded-for", text)]);
        assert_eq!(list("203.0.113.5, 192.0.2.1"), "192.0.2.1");
        assert_eq!(list("203.0.113.5, 192.0.2.1, 10.0.0.2, 10.3.4.5"), "192.0.2.1");
        assert_eq!(list("10.0.0.2, 10.0.0.3"), "10.0.0.2");
        assert_eq!(list("192.0.2.1:4711"), "192.0.2.1");
        assert_eq!(list("[2001:db9::7]:4711, 2001:db8::1"), "2001:db9::7");
        let lines = [("x-forwarded-for", "203.0.113.5"), ("x-forwarded-for", "192.0.2.1")];
        assert_eq!(of("10.0.0.1", &lines), "192.0.2.1");
    }

    #[test]
    fn an_invalid_address_ends_the_list_and_contradicting_headers_are_ignored() {
        let list = |text: &str| of("10.0.0.1", &[("x-forwarded-for", text)]);
        for nothing in ["", "unknown", "203.0.113.5, ,", "203.0.113.5, x", "203.0.113.5;"] {
            assert_eq!(list(nothing), "10.0.0.1", "{nothing:?}");
        }
        assert_eq!(list("203.0.113.5, x, 10.0.0.2"), "10.0.0.2");
        let differ = [("x-forwarded-for", "192.0.2.1"), ("forwarded", "for=192.0.2.2")];
        assert_eq!(of("10.0.0.1", &differ), "10.0.0.1");
        let both = [("x-forwarded-for", "192.0.2.1"), ("forwarded", "For=\"192.0.2.1:80\";by=x")];
        assert_eq!(of("10.0.0.1", &both), "192.0.2.1");
        let pairs = |text: &str| of("10.0.0.1", &[("forwarded", text)]);
        assert_eq!(pairs("for=203.0.113.5, for=\"[2001:db9::7]:1\";proto=https"), "2001:db9::7");
        assert_eq!(pairs("for=_hidden"), "10.0.0.1");
        assert_eq!(pairs("proto=https"), "10.0.0.1");
    }

    #[test]
    fn only_a_limited_number_of_hops_is_read() {
        let chain = |hops: usize| format!("192.0.2.1{}", ", 10.0.0.2".repeat(hops - 1));
        let found = |hops: usize| of("10.0.0.1", &[("x-forwarded-for", &chain(hops))]);
        assert_eq!(found(FORWARDED_HOPS_MAX), "192.0.2.1");
        assert_eq!(found(FORWARDED_HOPS_MAX + 1), "10.0.0.2");
    }

    #[test]
    fn a_subscriber_is_an_ipv4_address_or_an_ipv6_network_of_64_bits() {
        let subscriber = |text: &str| ClientAddress(text.parse().unwrap()).subscriber().to_string();
        assert_eq!(subscriber("192.0.2.1"), "192.0.2.1");
        assert_eq!(subscriber("::ffff:192.0.2.1"), "192.0.2.1");
        assert_eq!(subscriber("2001:db8:1:2:3:4:5:6"), "2001:db8:1:2::");
        assert_eq!(subscriber("2001:db8:1:2:ffff::"), subscriber("2001:db8:1:2::1"));
        assert_ne!(subscriber("2001:db8:1:2::1"), subscriber("2001:db8:1:3::1"));
    }
}
