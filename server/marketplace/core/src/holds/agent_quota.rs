//! Puts the configured quota of agents into the log, where apply reads it.
//!
//! **Invariant:** all nodes apply the same quota to a hold, whatever their own configurations say.

use holdfast_api_types::error::Error;
use holdfast_engine::Feature;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::registry::AGENT_QUOTA;

use crate::app::App;
use crate::jobs::{Job, OnLoss};
use crate::limits::AGENT_QUOTA_LOOK_EVERY;
use crate::registry::{Row, Table};

/// Room-nights; 0 for no limit.
#[derive(Encode, Decode)]
struct AgentQuota(u32);

impl Row for AgentQuota {
    type Id = ();
    const TABLE: Table = Table::AgentQuota;
}

const _: () = assert!(Table::AgentQuota as u8 == AGENT_QUOTA.table && AGENT_QUOTA.id == 0);

impl App {
    /// Sets the room-nights that one agent may hold in one hotel; 0 for no limit. It does nothing
    /// while the log has the first rules, which know no agents.
    pub async fn set_agent_quota(&self, room_nights: u32) -> Result<(), Error> {
        if !self.reader().has(Feature::Agents) || self.reader().agent_quota() == room_nights {
            return Ok(());
        }
        let set = self.transact(|transaction| {
            transaction.put((), &AgentQuota(room_nights));
            Ok::<_, Error>(())
        });
        set.await.map(drop)
    }

    /// Keeps this quota in force while this node leads.
    pub fn agent_quota_job(&self, room_nights: u32) -> Job {
        let app = self.clone();
        Job::on_leader("agent_quota", AGENT_QUOTA_LOOK_EVERY, OnLoss::FinishStep, move || {
            let app = app.clone();
            async move {
                // The next round repeats it.
                let _ = app.set_agent_quota(room_nights).await;
            }
        })
    }
}
