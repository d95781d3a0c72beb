//! Tests of the engine's invariants, through its public API only.
//!
//! One binary, one file per invariant. Nothing here sleeps or reads a clock, and random choices
//! follow a seed.

mod admission;
mod bounds;
mod bytes;
mod calendar;
mod capacities;
mod capture;
mod cold;
mod determinism;
mod dry_run;
mod expiry;
mod explain;
mod full;
mod hostile;
mod laws;
mod legacy;
mod lookups;
mod memory;
mod mix;
mod model;
mod outcomes;
mod owners;
mod packed;
mod promotions;
mod records;
mod reports;
mod rules;
mod search;
mod stress;
mod verify;
mod versions;
mod world;
