//! Memory that is reserved for the allocator at startup.
//!
//! It owns one mapping for the life of the process. The first touch of a page costs time in the
//! kernel, and on a virtual machine also in the host, which would delay some command. Background
//! threads therefore touch the reserved pages while the node starts.

#![allow(unsafe_code)] // A mapping, advice about it, and its hand-over to the allocator.

use std::ffi::c_void;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{io, ptr, thread};

use rustix::mm::{Advice, MapFlags, ProtFlags, madvise, mmap_anonymous};
use rustix::system::sysinfo;

use crate::config::MIB;
use crate::limits::{MEMORY_RESERVE_PERCENT_MAX, MEMORY_TOUCH_BYTES, MEMORY_TOUCH_THREADS_MAX};

/// Why memory could not be reserved.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "memory_reserve_mib is {wanted}; this machine has {} MiB, of which at most \
         {MEMORY_RESERVE_PERCENT_MAX} % can be reserved",
        total
    )]
    TooMuch { wanted: u64, total: u64 },
    #[error("cannot reserve memory: {0}")]
    System(#[from] io::Error),
    #[error("the allocator cannot use {mib} MiB; reserve 64 or more, or 0 for none")]
    Refused { mib: u64 },
}

/// Threads that touch the reserved memory in the order in which the allocator will use it.
#[derive(Debug)]
pub struct Touching(Vec<thread::JoinHandle<io::Result<()>>>);

impl Touching {
    /// Waits until all pages have been touched.
    pub fn wait(self) -> io::Result<()> {
        for thread in self.0 {
            thread.join().map_err(|_| io::Error::other("touching memory panicked"))??;
        }
        Ok(())
    }
}

/// The size of a reserve, if this machine has room for it.
pub fn bytes_of(mib: u64) -> Result<usize, Error> {
    let total = total_mib();
    if u128::from(mib) * 100 > u128::from(total) * u128::from(MEMORY_RESERVE_PERCENT_MAX) {
        return Err(Error::TooMuch { wanted: mib, total });
    }
    usize::try_from(mib * MIB).map_err(|_| Error::TooMuch { wanted: mib, total })
}

/// Reserves `mib` MiB for the allocator and starts to touch them; 0 does nothing. Call it once per
/// process. Nobody has to wait: the first use of an untouched page is only slower.
pub fn reserve(mib: u64) -> Result<Touching, Error> {
    if mib == 0 {
        return Ok(Touching(Vec::new()));
    }
    let bytes = bytes_of(mib)?;
    let start = map(bytes)?;
    // Pinned: pages are never returned one by one, because the host would have to provide them
    // again.
    let committed = true;
    let pinned = true;
    let zero = true;
    let any_node = -1;
    let for_all = false;
    // SAFETY: `start..start + bytes` was just mapped, is zeroed and writable, is used by nothing
    // else and is never unmapped. The allocator accepts a null pointer for the arena id.
    let taken = unsafe {
        libmimalloc_sys::mi_manage_os_memory_ex(
            start,
            bytes,
            committed,
            pinned,
            zero,
            any_node,
            for_all,
            ptr::null_mut(),
        )
    };
    if !taken {
        return Err(Error::Refused { mib });
    }
    touch(start, bytes).map_err(Error::System)
}

fn map(bytes: usize) -> io::Result<*mut c_void> {
    let access = ProtFlags::READ | ProtFlags::WRITE;
    // SAFETY: a new mapping at an address that the kernel chooses overlaps no existing one.
    let start = unsafe { mmap_anonymous(ptr::null_mut(), bytes, access, MapFlags::PRIVATE) }?;
    // SAFETY: the advice covers exactly the new mapping. Without huge pages everything still works.
    let _ = unsafe { madvise(start, bytes, Advice::LinuxHugepage) };
    Ok(start)
}

/// Each thread takes the next piece until none is left.
fn touch(start: *mut c_void, bytes: usize) -> io::Result<Touching> {
    let next = Arc::new(AtomicUsize::new(0));
    let threads = thread::available_parallelism()?.get().min(MEMORY_TOUCH_THREADS_MAX);
    let address = start.expose_provenance();
    let spawn = |_| {
        let next = next.clone();
        let work = move || {
            loop {
                // Relaxed: each piece is taken once, and touching does not change its contents.
                let from = next.fetch_add(MEMORY_TOUCH_BYTES, Ordering::Relaxed);
                if from >= bytes {
                    return Ok(());
                }
                let length = MEMORY_TOUCH_BYTES.min(bytes - from);
                let piece = ptr::with_exposed_provenance_mut(address + from);
                // SAFETY: the piece lies in the mapping, which is never unmapped. Populating keeps
                // the pages' contents, so other threads may use them at the same time.
                unsafe { madvise(piece, length, Advice::LinuxPopulateWrite) }?;
            }
        };
        thread::Builder::new().name("holdfast-memory".to_owned()).spawn(work)
    };
    Ok(Touching((0..threads).map(spawn).collect::<io::Result<_>>()?))
}

fn total_mib() -> u64 {
    let info = sysinfo();
    info.totalram.saturating_mul(u64::from(info.mem_unit)) / MIB
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;

    #[test]
    fn reserving_more_memory_than_the_machine_has_is_refused() {
        let error = reserve(total_mib()).unwrap_err().to_string();
        assert!(error.contains("memory_reserve_mib"), "{error}");
    }

    #[test]
    fn by_default_no_memory_is_reserved() {
        let Touching(threads) = reserve(Config::default().memory_reserve_mib).unwrap();
        assert!(threads.is_empty(), "every reserve has threads that touch it");
    }

    #[test]
    fn reserved_memory_is_touched() {
        let bytes = 256 * usize::try_from(MIB).unwrap();
        let start = map(bytes).unwrap();
        assert!(pages_absent(start, bytes) > 0, "all of a new mapping is in memory already");
        touch(start, bytes).unwrap().wait().unwrap();
        assert_eq!(pages_absent(start, bytes), 0);
    }

    #[test]
    fn the_allocator_uses_reserved_memory() {
        // SAFETY: any size may be asked for, and the blocks are neither read nor written.
        let allocate = |bytes| unsafe { libmimalloc_sys::mi_malloc(bytes) };
        // A node has allocated before it reserves. So the allocator has a GiB of addresses of its
        // own, which it uses up first.
        assert!(!allocate(1).is_null());
        reserve(64).unwrap().wait().unwrap();
        let bytes = 16 * usize::try_from(MIB).unwrap();
        // Only a block of the reserve is in memory before its first use.
        assert!((0..128).any(|_| pages_absent(allocate(bytes), bytes) == 0));
    }

    /// Pages of the mapping that are not in memory, from the process's page table. The resident
    /// size of the whole process would not do: other tests free memory at the same time.
    fn pages_absent(start: *mut c_void, bytes: usize) -> usize {
        let page = rustix::param::page_size();
        let mut entries = vec![0; bytes / page * 8];
        let table = std::fs::File::open("/proc/self/pagemap").unwrap();
        let offset = u64::try_from(start.addr() / page * 8).unwrap();
        std::os::unix::fs::FileExt::read_exact_at(&table, &mut entries, offset).unwrap();
        // Eight bytes per page, little-endian; the highest bit means "present"
        // (proc_pid_pagemap(5)).
        entries.chunks_exact(8).filter(|entry| entry[7] & 0x80 == 0).count()
    }
}
