//! Addresses for nodes that are started later, or more than once.

use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::sync::Mutex;

/// The UDP port of the same number is the lock of a port. The kernel releases it with the process.
static LOCKS: Mutex<Vec<UdpSocket>> = Mutex::new(Vec::new());

/// A port below those that the kernel hands out, which no other test gets until this process ends.
pub fn free_address() -> SocketAddr {
    let reserve = |port: u16| {
        let address = SocketAddr::from(([127, 0, 0, 1], port));
        let lock = UdpSocket::bind(address).ok()?;
        TcpListener::bind(address).ok()?;
        LOCKS.lock().expect("not poisoned").push(lock);
        Some(address)
    };
    let first = 10_000 + u16::try_from(std::process::id() % 1_000).expect("small") * 8;
    (first..20_000).find_map(reserve).expect("a free port")
}
