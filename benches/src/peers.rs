//! Other databases doing the same work, each with a private instance.

pub mod postgres;
pub mod redis;

use std::io;
use std::os::unix::fs::chown;
use std::path::Path;

/// Successful and refused holds in one load.
pub struct Peer {
    pub rate: f64,
    pub latencies: crate::report::Latencies,
}

/// New values for every night of a year of these room types.
#[derive(Debug, Clone, Copy)]
pub struct Year {
    pub room_types: u32,
    /// No two passes have the same price for a night.
    pub pass: u32,
}

impl Year {
    pub const NIGHTS: u32 = 365;

    pub fn nights(self) -> u64 {
        (self.room_types * Self::NIGHTS).into()
    }

    /// Allotment, and price in minor units.
    pub const fn values(self, night: u32) -> (u32, u32) {
        (401 + self.pass % 100, 100_001 + self.pass * 1_000 + night)
    }

    /// Room type, night, allotment and price.
    fn rows(self) -> impl Iterator<Item = [String; 4]> {
        (0..self.room_types * Self::NIGHTS).map(move |at| {
            let (rooms, price) = self.values(at % Self::NIGHTS);
            [at / Self::NIGHTS, at % Self::NIGHTS, rooms, price].map(|it| it.to_string())
        })
    }
}

/// An unprivileged account for PostgreSQL, which refuses to run as root.
#[derive(Debug, Clone, Copy)]
pub struct Account {
    pub uid: u32,
    pub gid: u32,
}

impl Account {
    /// `None` if this process is not root and needs none.
    pub fn find() -> Option<Self> {
        let status = std::fs::read_to_string("/proc/self/status").ok()?;
        let is_root = status.lines().any(|line| line.starts_with("Uid:\t0\t"));
        let passwd = std::fs::read_to_string("/etc/passwd").ok()?;
        let of = |name: &str| {
            let line = passwd.lines().find(|line| line.split(':').next() == Some(name))?;
            let mut fields = line.split(':').skip(2);
            Some(Self { uid: fields.next()?.parse().ok()?, gid: fields.next()?.parse().ok()? })
        };
        is_root.then(|| of("postgres").or_else(|| of("nobody"))).flatten()
    }

    pub fn own(self, path: &Path) -> io::Result<()> {
        chown(path, Some(self.uid), Some(self.gid))
    }
}
