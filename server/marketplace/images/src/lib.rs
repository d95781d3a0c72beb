//! Decodes and resizes photos, and draws the demo's illustrations, without I/O.
//!
//! It is a crate of its own because its loops must be optimised in every build (ADR 0053).

pub mod drawing;
pub mod pixels;
