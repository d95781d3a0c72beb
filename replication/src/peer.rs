//! Connections between nodes. Both ends identify themselves, then exchange frames.
//!
//! Requests share a connection. Each goes to a handler on the other node, and its answers come back
//! in order. What they mean is decided elsewhere.
//!
//! A node has up to four connections to each peer, one per [`Purpose`], so that a snapshot or a
//! long queue of entries never delays a heartbeat or a vote.
//!
//! **Invariant**: no request is read before both sides agree on cluster, node and purpose. Every
//! request ends exactly once: with an answer, or with an error if its connection fails.

pub(crate) mod frame;
pub(crate) mod hello;
pub(crate) mod link;
pub(crate) mod listen;
pub(crate) mod message;
pub(crate) mod pem;
pub(crate) mod tcp;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod tls;

/// What a connection is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub(crate) enum Purpose {
    /// Entries of all groups, pipelined.
    Entries = 1,
    /// Heartbeats, votes, transfers: small and urgent.
    Pulse = 2,
    /// Snapshots and questions: large and not urgent.
    Snapshots = 3,
    /// Commands forwarded to the leader, and read indexes.
    Commands = 4,
}

impl Purpose {
    const ALL: [Self; 4] = [Self::Entries, Self::Pulse, Self::Snapshots, Self::Commands];

    fn from_byte(byte: u8) -> Option<Self> {
        Self::ALL.into_iter().find(|&purpose| purpose as u8 == byte)
    }
}
