//! Hostile clients: each gets exactly the defined answer, and other clients do not notice.
//!
//! `table.rs` runs every row of `rows/` against the real binary, and `floods.rs` runs attacks that
//! need many requests; a probe measures the node beside each kind. The other files test slow
//! clients, unread answers and a node short of descriptors. No input can harm any software.

mod crowd;
mod floods;
mod frames;
mod node;
mod probe;
mod refused;
mod rows;
mod slow;
mod table;
mod transport;
mod wire;

use holdfast_testkit::{described, server};
