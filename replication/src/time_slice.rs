//! Lets the threads that requests wait for take a processor from background work at once.
//!
//! From Linux 6.12 on, a waking thread with a shorter time slice preempts one with a longer slice.
//! That needs no privilege, and gives it no larger share of the processor. Earlier kernels ignore it.

use std::cell::Cell;

thread_local! {
    static IS_REQUESTED: Cell<bool> = const { Cell::new(false) };
}

/// Asks once for the shortest slice for this thread. The threads that it starts get the usual one.
pub fn shorten() {
    if !IS_REQUESTED.replace(true) {
        #[cfg(target_os = "linux")]
        if let Err(error) = linux::shorten() {
            tracing::debug!(%error, "a thread keeps the usual time slice");
        }
    }
}

#[cfg(target_os = "linux")]
#[allow(unsafe_code)] // Two system calls that rustix lacks.
mod linux {
    use std::io;

    use libc::{SYS_sched_getattr, SYS_sched_setattr, sched_attr, syscall};

    const SHORTEST_SLICE_NS: u64 = 100_000;

    pub(super) fn shorten() -> io::Result<()> {
        let mut attributes = attributes()?;
        // An operator chose these, and the flag below would take them from new threads.
        if attributes.sched_policy != libc::SCHED_OTHER as u32 || attributes.sched_nice < 0 {
            return Ok(());
        }
        attributes.sched_runtime = SHORTEST_SLICE_NS;
        attributes.sched_flags = libc::SCHED_FLAG_RESET_ON_FORK as u64;
        // SAFETY: the kernel reads `size` bytes, which it has itself set to at most the structure's.
        match unsafe { syscall(SYS_sched_setattr, 0, &raw const attributes, 0) } {
            0 => Ok(()),
            _ => Err(io::Error::last_os_error()),
        }
    }

    fn attributes() -> io::Result<sched_attr> {
        // SAFETY: the structure has only integers, and the kernel writes no more than its size.
        unsafe {
            let mut attributes: sched_attr = std::mem::zeroed();
            match syscall(SYS_sched_getattr, 0, &raw mut attributes, size_of::<sched_attr>(), 0) {
                0 => Ok(attributes),
                _ => Err(io::Error::last_os_error()),
            }
        }
    }

    #[test]
    fn only_the_thread_that_asks_gets_a_short_slice_and_it_keeps_its_priority() {
        let now = || attributes().map(|it| (it.sched_runtime, it.sched_nice)).unwrap();
        let asking = std::thread::spawn(move || {
            rustix::process::setpriority_process(Some(rustix::thread::gettid()), 19).unwrap();
            let (usual, _) = now();
            super::shorten();
            // A kernel without such slices reports none.
            assert_eq!(now(), (usual.min(SHORTEST_SLICE_NS), 19));
            assert_eq!(std::thread::spawn(now).join().unwrap(), (usual, 19));
        });
        asking.join().unwrap();
    }
}
