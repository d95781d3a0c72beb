//! File descriptors: how many the process may open, and how they are shared out.
//!
//! **Invariant:** all connections together leave enough descriptors for the log, archive, snapshots
//! and backups, so clients can never keep the log from writing.

use holdfast_marketplace::limits::{OUTBOUND_CONNECTIONS_MAX, OUTBOUND_CONNECTIONS_MIN};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::limits::{
    CONNECTIONS_MAX, CONNECTIONS_MIN, DESCRIPTORS_IF_UNLIMITED, DESCRIPTORS_RESERVED,
    OPS_CONNECTIONS_MAX,
};

/// The most connections of each kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    /// The process's limit of open files.
    pub descriptors: usize,
    pub public: usize,
    pub ops: usize,
    /// From other nodes; 0 on a standalone node.
    pub peers: usize,
    /// To the receivers of webhooks: a few of the reserved ones, and what guests cannot use.
    pub outbound: usize,
}

/// The limit of open files is too low.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the limit of open files is {found}; a node needs at least {needed}: raise the hard limit \
     (`ulimit -Hn`, LimitNOFILE=)"
)]
pub struct TooFew {
    found: usize,
    needed: usize,
}

/// Raises the limit as far as allowed and shares it out. `peers`: connections from other nodes;
/// `others`: descriptors of the request threads, and of the operations listener with TLS.
pub fn take(peers: usize, others: usize) -> Result<Budget, TooFew> {
    share_out(raise(), peers + others).map(|budget| Budget { peers, ..budget })
}

/// Raises the soft limit to the hard one; returns the limit in force.
fn raise() -> usize {
    let limit = getrlimit(Resource::Nofile);
    let wanted = limit.maximum.or(Some(DESCRIPTORS_IF_UNLIMITED));
    if limit.current != wanted {
        let raised = Rlimit { current: wanted, maximum: limit.maximum };
        if let Err(error) = setrlimit(Resource::Nofile, raised) {
            tracing::warn!(
                %error,
                "cannot raise the limit of open files: the node accepts fewer connections. Guests \
                 may be turned away under load. Raise it where the node is started (LimitNOFILE, \
                 ulimit -n)"
            );
        }
    }
    let found = getrlimit(Resource::Nofile).current;
    found.map_or(usize::MAX, |found| usize::try_from(found).unwrap_or(usize::MAX))
}

fn share_out(descriptors: usize, peers: usize) -> Result<Budget, TooFew> {
    let needed = DESCRIPTORS_RESERVED + OPS_CONNECTIONS_MAX + peers + CONNECTIONS_MIN;
    if descriptors < needed {
        return Err(TooFew { found: descriptors, needed });
    }
    let left = descriptors - DESCRIPTORS_RESERVED - OPS_CONNECTIONS_MAX - peers;
    let public = left.min(CONNECTIONS_MAX);
    let outbound = (OUTBOUND_CONNECTIONS_MIN + (left - public)).min(OUTBOUND_CONNECTIONS_MAX);
    Ok(Budget { descriptors, public, ops: OPS_CONNECTIONS_MAX, peers, outbound })
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_replication::limits::{ARCHIVE_FILES_OPEN_MAX, LOG_FILES_OPEN_MAX};

    #[test]
    fn connections_leave_the_reserved_descriptors_free() {
        for peers in [0, 256] {
            for descriptors in [1_024, 4_096, 10_000, 11_000, 17_000, 65_536, usize::MAX] {
                let budget = share_out(descriptors, peers).unwrap();
                let outbound = budget.outbound - OUTBOUND_CONNECTIONS_MIN;
                let connections = budget.public + budget.ops + budget.peers + outbound;
                assert!(connections + DESCRIPTORS_RESERVED <= descriptors, "{budget:?}");
                assert!(budget.public >= CONNECTIONS_MIN && budget.public <= CONNECTIONS_MAX);
                assert_eq!(budget.ops, OPS_CONNECTIONS_MAX);
            }
        }
        assert_eq!(share_out(65_536, 256).unwrap().public, CONNECTIONS_MAX);
        assert_eq!(share_out(65_536, 256).unwrap().outbound, OUTBOUND_CONNECTIONS_MAX);
    }

    #[test]
    fn the_minimum_of_descriptors_is_enough_and_one_fewer_is_refused() {
        let fewest = DESCRIPTORS_RESERVED + OPS_CONNECTIONS_MAX + CONNECTIONS_MIN;
        assert_eq!(share_out(fewest, 0).unwrap().public, CONNECTIONS_MIN);
        let refused = share_out(fewest - 1, 0).unwrap_err();
        assert_eq!(refused, TooFew { found: fewest - 1, needed: fewest });
        assert!(refused.to_string().contains("LimitNOFILE"));
    }

    #[test]
    fn log_and_archive_need_no_more_files_than_are_reserved() {
        let kept = LOG_FILES_OPEN_MAX + ARCHIVE_FILES_OPEN_MAX;
        // For snapshots, backups, listeners and files that are being written.
        let others = ARCHIVE_FILES_OPEN_MAX / 2;
        let files = usize::try_from(kept + others).unwrap();
        assert!(files + OUTBOUND_CONNECTIONS_MIN <= DESCRIPTORS_RESERVED);
    }

    #[test]
    fn the_soft_limit_is_raised_to_the_hard_one() {
        let raised = raise();
        let limit = getrlimit(Resource::Nofile);
        assert_eq!(limit.current, limit.maximum.or(Some(DESCRIPTORS_IF_UNLIMITED)));
        assert!(limit.maximum.is_none_or(|hard| usize::try_from(hard).unwrap() == raised));
    }
}
