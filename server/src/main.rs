//! The binary `holdfast`: passes the command line to the library and returns its exit code.

use std::process::ExitCode;

use holdfast_server::allocator::{self, Allocator};

/// Holds and bookings are small allocations that live for weeks: huge pages and tight packing save
/// a quarter of the time of every command (docs/adr/0009-memory-of-live-records.md).
#[global_allocator]
static ALLOCATOR: Allocator = Allocator;

#[allow(unsafe_code)] // The allocator's setting.
fn main() -> ExitCode {
    // SAFETY: no thread was started yet.
    unsafe { allocator::keep_freed_memory() };
    holdfast_server::cli::main()
}
