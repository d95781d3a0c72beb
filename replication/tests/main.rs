//! The tests of a node on a real disk, in one binary.

mod archive;
mod ports;
mod snapshots;
