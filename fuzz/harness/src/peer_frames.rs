//! Frames between nodes, and the handshake. The input is all that arrives on a connection.
//!
//! Frames and errors are the same however the bytes are cut, and the frames are written as they
//! arrived. An announced length reserves no memory.

use std::io::Read;

use holdfast_replication::wire::copy_frames;

use crate::input::{hex_lines, trickle};
use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "peer_frames", seeds, check, memory_max: MIB };

fn seeds() -> Vec<Vec<u8>> {
    let mut seeds = hex_lines(include_str!("../../seeds/peer_frames.hex"));
    seeds.push(seeds.concat());
    seeds
}

fn check(input: &[u8]) -> bool {
    let whole = copy(input);
    assert_eq!(copy(trickle(input)), whole, "the cuts matter");
    let (copied, error) = whole;
    assert!(input.starts_with(&copied), "a frame has changed");
    assert_eq!(copied == input, error.is_none(), "{error:?}");
    error.is_none()
}

fn copy(connection: impl Read + Unpin) -> (Vec<u8>, Option<String>) {
    let mut copied = Vec::new();
    let error = copy_frames(connection, &mut copied).err();
    (copied, error.map(|error| error.to_string()))
}
