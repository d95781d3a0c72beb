//! Why the leader's work was interrupted. It is logged, and the work begins again from what is
//! stored.

use holdfast_replication::feed::FeedError;
use tokio::task::JoinError;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{0:?}")]
    App(crate::Error),
    #[error(transparent)]
    Feed(#[from] FeedError),
    #[error(transparent)]
    Task(#[from] JoinError),
    #[error("another node has taken over")]
    Replaced,
    #[error("this node's state is behind its change feed")]
    Behind,
}

impl From<crate::Error> for Error {
    fn from(error: crate::Error) -> Self {
        Self::App(error)
    }
}
