//! Sends an application to other nodes, and on to the leader that they name.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use futures_util::future::join_all;

use crate::GroupId;
use crate::limits::APPLICATION_WAIT_MAX;
use crate::member::Member;
use crate::network::peers::Peers;
use crate::network::remote_call::RemoteCall;
use crate::network::remote_call::application::{Application, Verdict};
use crate::peer::Purpose;
use crate::peer::link::Link;
use crate::runtime::timeout;

/// The nodes that an applicant has asked.
pub(super) struct Contacts {
    peers: Arc<Peers>,
    group: GroupId,
    /// By address and disk, because the ids of seeds are not known.
    links: BTreeMap<(String, u128), Link>,
    /// The last reason to wait that was logged.
    told: String,
}

impl Contacts {
    pub fn new(peers: Arc<Peers>, group: GroupId) -> Self {
        Self { peers, group, links: BTreeMap::new(), told: String::new() }
    }

    /// The verdict of each node, in order. If a node names the leader, it is the leader's verdict.
    pub async fn ask(
        &mut self,
        nodes: &[(u64, Member)],
        application: &Application,
    ) -> Vec<Verdict> {
        let links: Vec<Link> = nodes.iter().map(|(id, member)| self.link(*id, member)).collect();
        let mut verdicts = join_all(links.iter().map(|link| self.send(link, application))).await;
        let redirect = verdicts.iter().find(|verdict| matches!(verdict, Verdict::AskLeader(..)));
        if let Some(redirect @ Verdict::AskLeader(leader, member)) = redirect {
            let redirect = redirect.clone();
            let link = self.link(*leader, member);
            let verdict = self.send(&link, application).await;
            verdicts.iter_mut().filter(|it| **it == redirect).for_each(|it| *it = verdict.clone());
        }
        verdicts
    }

    /// Logs why this node waits, unless the reasons are the same as the last time.
    pub fn tell(&mut self, verdicts: &[Verdict]) {
        let reasons = verdicts.iter().filter_map(|verdict| match verdict {
            Verdict::Wait(why) => Some(why.as_str()),
            _ => None,
        });
        let mut reasons: Vec<&str> = reasons.collect();
        reasons.dedup();
        let why = reasons.join("; ");
        if why != self.told && !why.is_empty() {
            tracing::info!(why, "this node waits for its place in the cluster");
        }
        self.told = why;
    }

    fn link(&mut self, node: u64, member: &Member) -> Link {
        let link = self.links.entry((member.address.clone(), member.disk));
        link.or_insert_with(|| self.peers.new_link(node, member, Purpose::Commands)).clone()
    }

    async fn send(&self, link: &Link, application: &Application) -> Verdict {
        let asked = async {
            link.disk_now().await?;
            let request = RemoteCall::Apply(application.clone()).write();
            let answer = link.call(self.group).await?.ask(request).await?;
            Verdict::read(&answer).map_err(io::Error::other)
        };
        match timeout(APPLICATION_WAIT_MAX, asked).await {
            Ok(verdict) => verdict.unwrap_or_else(|error| Verdict::Wait(error.to_string())),
            Err(_) => Verdict::Wait(format!("{} does not answer", link.member())),
        }
    }
}
