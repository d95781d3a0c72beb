//! The handle for operators who look at the members of a group and change them.

use std::sync::Arc;

use super::forward::Forwarder;
use super::members::Members;
use crate::member::{Change, ChangeError, MemberStatus};

/// The members of a node's group.
#[derive(Clone)]
pub struct Membership {
    pub(super) members: Arc<Members>,
    pub(super) forwarder: Arc<Forwarder>,
}

impl Membership {
    /// The members, with what the leader knows about each.
    pub async fn list(&self) -> Vec<MemberStatus> {
        self.forwarder.members().await
    }

    /// Changes the members of the group or its leader. A follower forwards the change
    /// to the leader.
    pub async fn change(&self, change: Change) -> Result<(), ChangeError> {
        if !self.members.replica.in_cluster {
            return Err(ChangeError::Refused("this node runs alone: it has no `[cluster]`".into()));
        }
        self.forwarder.change(change).await
    }

    /// Call this before an orderly stop. If this node leads and another voter can take over, that
    /// one leads when this returns. Commands that arrive meanwhile are forwarded to it.
    pub async fn transfer_leadership(&self) {
        let replica = &self.members.replica;
        if !replica.in_cluster || !replica.leads() {
            return;
        }
        match self.members.transfer_leadership(None).await {
            Ok(()) => tracing::info!("leadership was transferred"),
            Err(error) => tracing::warn!(
                %error,
                "leadership could not be transferred before the stop: the other nodes elect a \
                 leader within about a second. Guests' writes wait until then. Check that the \
                 other voters are up"
            ),
        }
    }
}
