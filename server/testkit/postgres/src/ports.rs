//! Ports of the loopback address for servers that are started later, or more than once.
//!
//! They lie below those that the kernel hands out. **Invariant:** no two test processes that run at
//! the same time get the same port.

use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::sync::Mutex;

const FIRST: u16 = 20_000;
const COUNT: u16 = 12_000;

/// The UDP port of the same number is the lock of a port. The kernel releases it with the process.
static LOCKS: Mutex<Vec<UdpSocket>> = Mutex::new(Vec::new());

/// Free TCP ports, which are reserved until this process ends.
pub fn free_ports(count: usize) -> Vec<SocketAddr> {
    // Processes begin at different ports, so that one is seldom used again soon.
    let start = u16::try_from(std::process::id() * 16 % u32::from(COUNT)).unwrap();
    let ports = (0..COUNT).map(|step| FIRST + (start + step) % COUNT);
    let found: Vec<_> = ports.filter_map(reserve).take(count).collect();
    assert_eq!(found.len(), count, "too few ports are free");
    found
}

fn reserve(port: u16) -> Option<SocketAddr> {
    let address = SocketAddr::from(([127, 0, 0, 1], port));
    let lock = UdpSocket::bind(address).ok()?;
    TcpListener::bind(address).ok()?;
    LOCKS.lock().unwrap().push(lock);
    Some(address)
}
