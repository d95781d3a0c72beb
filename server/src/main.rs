//! The binary `holdfast`: passes the command line to the library and returns its exit code.

mod allocator;

use std::process::ExitCode;

/// Holds and bookings are small allocations that live for weeks: huge pages and tight packing save
/// a quarter of the time of every command (docs/adr/0009-memory-of-live-records.md).
#[global_allocator]
static ALLOCATOR: allocator::Allocator = allocator::Allocator;

fn main() -> ExitCode {
    holdfast_server::cli::main()
}
