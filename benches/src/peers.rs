//! Other databases doing the same work, each with a private instance.

pub mod etcd;
pub mod postgres;
pub mod redis;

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
