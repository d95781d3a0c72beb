//! Which addresses are on the public internet, by IANA's registries of special-purpose addresses.
//!
//! **Invariant:** no IPv6 address that stands for an IPv4 address is public.

use std::net::IpAddr;

/// Networks with the lengths of their prefixes.
const SPECIAL_V4: [([u8; 4], u32); 14] = [
    ([0, 0, 0, 0], 8),
    ([10, 0, 0, 0], 8),
    // Shared by carriers, and used inside clouds.
    ([100, 64, 0, 0], 10),
    ([127, 0, 0, 0], 8),
    // Link-local, with the metadata services of clouds.
    ([169, 254, 0, 0], 16),
    ([172, 16, 0, 0], 12),
    ([192, 0, 0, 0], 24),
    ([192, 0, 2, 0], 24),
    ([192, 88, 99, 0], 24),
    ([192, 168, 0, 0], 16),
    ([198, 18, 0, 0], 15),
    ([198, 51, 100, 0], 24),
    ([203, 0, 113, 0], 24),
    // Multicast, reserved, and broadcast.
    ([224, 0, 0, 0], 3),
];

/// By their first 32 bits. All other IPv6 addresses are special.
const GLOBAL_V6: (u32, u32) = (0x2000_0000, 3);
/// Within those: protocols such as Teredo, documentation, 6to4, and documentation again.
const SPECIAL_V6: [(u32, u32); 4] =
    [(0x2001_0000, 23), (0x2001_0db8, 32), (0x2002_0000, 16), (0x3fff_0000, 20)];

pub fn is_public(address: IpAddr) -> bool {
    let is_in = |bits: u32, (network, length): (u32, u32)| (bits ^ network) >> (32 - length) == 0;
    match address {
        IpAddr::V4(v4) => {
            let mut special = SPECIAL_V4.iter().map(|it| (u32::from_be_bytes(it.0), it.1));
            !special.any(|network| is_in(v4.to_bits(), network))
        }
        IpAddr::V6(v6) => {
            let bits = (v6.to_bits() >> 96) as u32;
            is_in(bits, GLOBAL_V6) && !SPECIAL_V6.iter().any(|network| is_in(bits, *network))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_networks_are_not_public_and_their_neighbours_are() {
        let special = "0.0.0.0 10.255.255.255 100.64.0.0 100.127.255.255 127.0.0.1 169.254.0.1 \
            172.16.0.0 172.31.255.255 192.0.0.1 192.168.0.1 198.19.255.255 203.0.113.1 224.0.0.1 \
            255.255.255.255 :: ::1 ::ffff:10.0.0.1 64:ff9b::a00:1 2001::1 2001:db8::1 \
            2002:a00:1:: 3fff::1 fd00::1 fe80::1 ff02::1";
        let public = "1.0.0.0 9.255.255.255 11.0.0.0 100.63.255.255 100.128.0.0 172.15.255.255 \
            172.32.0.0 198.20.0.0 223.255.255.255 2001:200::1 2001:db9::1 2400::1";
        for (addresses, expected) in [(special, false), (public, true)] {
            for address in addresses.split(' ') {
                assert_eq!(is_public(address.parse().unwrap()), expected, "{address}");
            }
        }
    }
}
