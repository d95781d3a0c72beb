//! Requests and answers between nodes. The input is the body of a frame, and is read as every kind
//! of message.
//!
//! Whatever is read is the same after a round trip, and no byte of it is ignored.

use holdfast_replication::wire::CODECS;

use crate::input::hex_lines;
use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "peer_messages", seeds, check, memory_max: MIB };

fn seeds() -> Vec<Vec<u8>> {
    let seeds = hex_lines(include_str!("../../seeds/peer_messages.hex"));
    for (name, read) in CODECS {
        assert!(seeds.iter().any(|seed| read(seed).is_ok()), "{name} has no seed");
    }
    seeds
}

fn check(input: &[u8]) -> bool {
    let mut accepted = false;
    for (name, read) in CODECS {
        let Ok(message) = read(input) else { continue };
        assert_eq!(read(&message.written).as_ref(), Ok(&message), "{name}");
        for other in [&input[..input.len() - 1], &[input, &[0]].concat()] {
            assert_ne!(read(other).as_ref(), Ok(&message), "{name} ignores its last byte");
        }
        accepted = true;
    }
    accepted
}
