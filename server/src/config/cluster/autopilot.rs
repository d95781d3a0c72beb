//! The keys of `[cluster]` with which a node joins by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Duration;

use holdfast_replication::limits::VOTERS_MAX;
use serde::Deserialize;

use super::{Error, File, is_address, millis};

const STABLE_AFTER_DEFAULT: Duration = Duration::from_secs(10);
const REMOVE_AFTER_DEFAULT: Duration = Duration::from_secs(60);

/// The fields are those of [`holdfast_replication::Autopilot`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Autopilot {
    /// `None`: a learner that takes the IP address from which it reaches the seeds.
    pub address: Option<String>,
    pub seeds: BTreeSet<String>,
    pub votes: bool,
    pub stable_after: Duration,
    pub remove_after: Duration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Role {
    Voter,
    Learner,
}

fn refuse<T>(key: &'static str, why: impl Into<String>) -> Result<T, Error> {
    Err(Error::Value { key, why: why.into() })
}

impl File {
    /// `voters` and `node`, as a cluster without autopilot has them, stand in for seeds and address.
    pub(super) fn autopilot(
        &self,
        listen: SocketAddr,
        voters: Option<&BTreeMap<u64, String>>,
    ) -> Result<Option<Autopilot>, Error> {
        if !self.autopilot {
            return match self.seeds.is_some() && voters.is_none() {
                true => refuse("cluster.seeds", "needs cluster.autopilot = true"),
                false => Ok(None),
            };
        }
        let seeds: BTreeSet<String> = match &self.seeds {
            Some(seeds) => seeds.iter().cloned().collect(),
            None => voters.into_iter().flat_map(BTreeMap::values).cloned().collect(),
        };
        if !(1..=VOTERS_MAX).contains(&seeds.len()) {
            return refuse("cluster.seeds", format!("must name 1 to {VOTERS_MAX} nodes"));
        }
        if let Some(seed) = seeds.iter().find(|seed| !is_address(seed)) {
            return refuse("cluster.seeds", format!("must be host:port; found {seed}"));
        }
        let as_voter = || voters?.get(&self.node?).cloned();
        let of_listener = || (!listen.ip().is_unspecified()).then(|| listen.to_string());
        let address = self.address.clone().or_else(as_voter).or_else(of_listener);
        if let Some(address) = address.as_ref().filter(|address| !is_address(address)) {
            return refuse("cluster.address", format!("must be host:port; found {address}"));
        }
        let is_seed = address.as_ref().is_some_and(|address| seeds.contains(address));
        if address.is_none() && self.role != Some(Role::Learner) {
            let why = format!(
                "is missing, and cluster.listen ({listen}) names no IP address. Only a node with \
                 cluster.role = \"learner\" finds its address by itself"
            );
            return refuse("cluster.address", why);
        }
        if is_seed && self.role == Some(Role::Learner) {
            return refuse(
                "cluster.role",
                "cannot be learner on a seed: seeds are the first voters",
            );
        }
        let stable_after = millis("cluster.stable_after_ms", self.stable_after_ms, 0..=3_600_000)?;
        let remove_after =
            millis("cluster.remove_after_ms", self.remove_after_ms, 1_000..=86_400_000)?;
        Ok(Some(Autopilot {
            address,
            seeds,
            votes: self.role.map_or(is_seed, |role| role == Role::Voter),
            stable_after: stable_after.unwrap_or(STABLE_AFTER_DEFAULT),
            remove_after: remove_after.unwrap_or(REMOVE_AFTER_DEFAULT),
        }))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const SEEDS: &str = "seeds = ['127.0.0.1:7400', 'b:7400']";

    fn checked(lines: &[&str]) -> Result<Autopilot, String> {
        let fixed = format!("id = '{}'\nkeys = 'keys'\nautopilot = true\n", "7".repeat(32));
        let file: File = toml::from_str(&(fixed + &lines.join("\n"))).unwrap();
        file.check(Path::new("/")).map(|it| it.autopilot.unwrap()).map_err(|it| it.to_string())
    }

    #[test]
    fn seeds_vote_and_other_nodes_only_if_their_role_says_so() {
        assert!(checked(&[SEEDS]).unwrap().votes);
        assert!(!checked(&[SEEDS, "address = 'c:7400'"]).unwrap().votes);
        assert!(checked(&[SEEDS, "address = 'c:7400'", "role = 'voter'"]).unwrap().votes);
    }

    #[test]
    fn an_existing_cluster_only_has_to_switch_autopilot_on() {
        let autopilot = checked(&["node = 2", "voters = { 1 = 'a:1', 2 = 'b:1' }"]).unwrap();
        assert_eq!(autopilot.address.as_deref(), Some("b:1"));
        assert_eq!(
            (Vec::from_iter(autopilot.seeds), autopilot.votes),
            (vec!["a:1".into(), "b:1".into()], true)
        );
    }

    #[test]
    fn settings_that_cannot_work_are_refused_with_their_key() {
        for (lines, says) in [
            (&[][..], "cluster.seeds must name 1 to 9"),
            (&["seeds = ['a']"], "cluster.seeds must be host:port; found a"),
            (&[SEEDS, "address = 'c'"], "cluster.address must be host:port"),
            (&[SEEDS, "listen = '0.0.0.0:7400'"], "cluster.address is missing"),
            (&[SEEDS, "role = 'learner'"], "cannot be learner on a seed"),
            (&[SEEDS, "remove_after_ms = 5"], "cluster.remove_after_ms must be 1000 to"),
        ] {
            let error = checked(lines).unwrap_err();
            assert!(error.contains(says), "{error}");
        }
    }
}
