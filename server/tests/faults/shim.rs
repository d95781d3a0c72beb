//! A library that a node's process loads before libc. It shifts the wall clock, delays or fails
//! syncs, and kills the process at a chosen sync.
//!
//! The test writes the orders to a file, which this library maps. They stay in force when another
//! program replaces the process. **Invariant**: no clock but the wall clock changes.

#![allow(unsafe_code)] // Three libc functions are replaced; each says how.

use std::ffi::{c_int, c_long, c_void};
use std::os::fd::AsRawFd;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

const CLOCK_REALTIME: c_int = 0;
const SYS_CLOCK_GETTIME: c_long = 228;
const SYS_FSYNC: c_long = 74;
const SYS_FDATASYNC: c_long = 75;
const SYS_GETPID: c_long = 39;
const SYS_KILL: c_long = 62;
const SIGKILL: c_long = 9;
const EIO: c_int = 5;

#[repr(C)]
pub struct Timespec {
    s: i64,
    ns: i64,
}

struct Orders {
    /// How far the wall clock is shifted, in milliseconds.
    wall_clock_ms: AtomicI64,
    /// How much longer each sync takes, in microseconds; -1 makes it fail.
    sync_us: AtomicI64,
    /// The sync at which the process kills itself: 1 is the next one, 0 is none.
    dies_at: AtomicI64,
}

unsafe extern "C" {
    fn syscall(number: c_long, ...) -> c_long;
    fn mmap(
        at: *mut c_void,
        len: usize,
        prot: c_int,
        flags: c_int,
        fd: c_int,
        from: i64,
    ) -> *mut c_void;
    fn __errno_location() -> *mut c_int;
}

fn orders() -> Option<&'static Orders> {
    static ORDERS: OnceLock<Option<&'static Orders>> = OnceLock::new();
    *ORDERS.get_or_init(|| {
        let file = std::env::var_os("HOLDFAST_FAULT_ORDERS")?;
        let file = std::fs::File::options().read(true).write(true).open(file).ok()?;
        // SAFETY: a fresh mapping (readable, writable, shared) of a file of at least 24 bytes,
        // never unmapped.
        let mapped = unsafe { mmap(std::ptr::null_mut(), 24, 3, 1, file.as_raw_fd(), 0) };
        // SAFETY: the mapping is page-aligned, as long as the struct and never unmapped. The fields
        // are atomics, and the test writes whole numbers.
        (mapped as isize != -1).then(|| unsafe { &*mapped.cast::<Orders>() })
    })
}

/// Like libc's, but shifts the wall clock.
// SAFETY: the signature is libc's; the pointer is the caller's and goes to the kernel first.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn clock_gettime(clock: c_int, time: *mut Timespec) -> c_int {
    // SAFETY: as the caller promises to libc.
    let done = unsafe { syscall(SYS_CLOCK_GETTIME, c_long::from(clock), time) };
    if clock == CLOCK_REALTIME && done == 0 {
        // Relaxed: an independent number.
        let off = orders().map_or(0, |orders| orders.wall_clock_ms.load(Ordering::Relaxed));
        // SAFETY: the kernel has just written there.
        unsafe { (*time).s += off / 1_000 };
    }
    done as c_int
}

fn sync(number: c_long, fd: c_int) -> c_int {
    // Relaxed: an independent counter; it stays 0 if it was never set.
    if orders().is_some_and(|orders| orders.dies_at.load(Ordering::Relaxed) > 0)
        && orders().is_some_and(|orders| orders.dies_at.fetch_sub(1, Ordering::Relaxed) == 1)
    {
        // SAFETY: takes only numbers; the process ends here.
        unsafe { syscall(SYS_KILL, syscall(SYS_GETPID), SIGKILL) };
    }
    // Relaxed: as above.
    match orders().map_or(0, |orders| orders.sync_us.load(Ordering::Relaxed)) {
        0 => {}
        longer @ 1.. => std::thread::sleep(Duration::from_micros(longer as u64)),
        _ => {
            // SAFETY: errno of this thread, through the pointer libc gives for it.
            unsafe { *__errno_location() = EIO };
            return -1;
        }
    }
    // SAFETY: takes only numbers.
    unsafe { syscall(number, c_long::from(fd)) as c_int }
}

/// Like libc's, but may be delayed or fail.
// SAFETY: the signature is libc's.
#[unsafe(no_mangle)]
pub extern "C" fn fsync(fd: c_int) -> c_int {
    sync(SYS_FSYNC, fd)
}

/// Like `fsync`.
// SAFETY: the signature is libc's.
#[unsafe(no_mangle)]
pub extern "C" fn fdatasync(fd: c_int) -> c_int {
    sync(SYS_FDATASYNC, fd)
}
