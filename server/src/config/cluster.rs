//! The `[cluster]` section of a configuration file: which cluster a node belongs to, and how nodes
//! reach each other.
//!
//! It rejects settings that cannot work before anything is opened. A node without this section is
//! standalone.

mod autopilot;
mod credentials;
mod shared_secret;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_api_types::secret::Secret;
use holdfast_replication::limits::VOTERS_MAX;
use holdfast_replication::{PemError, Timers, TlsFiles};
use serde::Deserialize;

pub use self::autopilot::Autopilot;
use self::credentials::FileTls;
use crate::data_dir::SharedKeys;

const LISTEN_DEFAULT: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 7400);

/// A node's cluster settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cluster {
    /// 128 random bits, chosen once for the cluster; nodes of another cluster are refused.
    pub id: u128,
    /// This node's id, from 1; never reused for another disk. 0 if autopilot gives it.
    pub node: u64,
    /// Address for traffic between nodes. Default `127.0.0.1:7400`.
    pub listen: SocketAddr,
    /// The initial voters: id and `host:port` for traffic between nodes. A node that joins later
    /// lists the voters that already exist.
    pub voters: BTreeMap<u64, String>,
    /// Directory with the keys that all nodes share; copied when the data directory is created.
    pub keys: Option<PathBuf>,
    /// The same keys, if the configuration has them as values instead.
    pub key_values: Option<SharedKeys>,
    /// TLS between nodes; `None` is allowed only if all nodes run on one machine.
    pub tls: Option<TlsFiles>,
    pub autopilot: Option<Autopilot>,
    pub timers: Timers,
    /// Whether newer formats and rules wait for `holdfast admin version switch`.
    pub hold_versions: bool,
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            id: 0,
            node: 0,
            listen: LISTEN_DEFAULT,
            voters: BTreeMap::new(),
            keys: None,
            key_values: None,
            tls: None,
            autopilot: None,
            timers: Timers::default(),
            hold_versions: false,
        }
    }
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct File {
    id: String,
    node: Option<u64>,
    listen: Option<SocketAddr>,
    voters: Option<BTreeMap<String, String>>,
    keys: Option<PathBuf>,
    signing_key: Option<Secret>,
    deployment_key: Option<Secret>,
    tls: Option<FileTls>,
    #[serde(default)]
    autopilot: bool,
    seeds: Option<Vec<String>>,
    address: Option<String>,
    role: Option<autopilot::Role>,
    stable_after_ms: Option<u64>,
    remove_after_ms: Option<u64>,
    heartbeat_ms: Option<u64>,
    election_timeout_ms: Option<u64>,
    #[serde(default)]
    hold_versions: bool,
}

/// Why a `[cluster]` section cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cluster.id must be 32 hexadecimal digits, the same on all nodes and not all zero")]
    Id,
    #[error(
        "cluster.node and the ids in cluster.voters must be whole numbers from 1; found {found}"
    )]
    Node { found: String },
    #[error("cluster.voters names {found} nodes; it must name 1 to {VOTERS_MAX}")]
    Voters { found: usize },
    #[error("cluster.voters gives node {node} the address {address}; it must be host:port")]
    Address { node: u64, address: String },
    #[error("cluster.voters gives nodes {one} and {other} the same address {address}")]
    SameAddress { one: u64, other: u64, address: String },
    #[error(
        "cluster.keys is missing: all nodes share the keys that sign tokens and encrypt guests' \
         data (`holdfast admin cluster new` creates them). As values, they are \
         cluster.signing_key and cluster.deployment_key"
    )]
    Keys,
    #[error(
        "cluster.listen is {listen}, which other machines can reach, so nodes need certificates: \
         add [cluster.tls] (`holdfast admin certs dev` creates trial certificates)"
    )]
    Plain { listen: SocketAddr },
    #[error("{key} is missing; it is required unless cluster.autopilot is true")]
    Missing { key: &'static str },
    #[error("{key} {why}")]
    Value { key: &'static str, why: String },
    #[error(transparent)]
    Pem(#[from] PemError),
}

impl File {
    /// Checks the section; relative paths are relative to the configuration file.
    pub fn check(self, beside: &Path) -> Result<Cluster, Error> {
        let id = u128::from_str_radix(&self.id, 16).ok().filter(|id| *id != 0);
        let id = id.filter(|_| self.id.len() == 32).ok_or(Error::Id)?;
        let voters = self.voters.clone().map(voters).transpose()?;
        if self.node == Some(0) {
            return Err(Error::Node { found: "0".into() });
        }
        let listen = self.listen.unwrap_or(LISTEN_DEFAULT);
        let autopilot = self.autopilot(listen, voters.as_ref())?;
        let timers = self.timers()?;
        let (node, voters) = match autopilot {
            Some(_) => (0, BTreeMap::new()),
            None => (
                self.node.ok_or(Error::Missing { key: "cluster.node" })?,
                voters.ok_or(Error::Missing { key: "cluster.voters" })?,
            ),
        };
        let is_only_voter = voters.len() == 1 && voters.contains_key(&node);
        let key_values = self.key_values()?;
        if self.keys.is_none() && key_values.is_none() && !is_only_voter {
            return Err(Error::Keys);
        }
        if self.tls.is_none() && !listen.ip().is_loopback() {
            return Err(Error::Plain { listen });
        }
        Ok(Cluster {
            id,
            node,
            listen,
            voters,
            keys: self.keys.map(|keys| beside.join(keys)),
            key_values,
            tls: self.tls.map(|tls| tls.check(beside)).transpose()?,
            autopilot,
            timers,
            hold_versions: self.hold_versions,
        })
    }

    fn timers(&self) -> Result<Timers, Error> {
        let usual = Timers::default();
        let heartbeat = millis("cluster.heartbeat_ms", self.heartbeat_ms, 10..=500)?;
        let heartbeat = heartbeat.unwrap_or(usual.heartbeat);
        let key = "cluster.election_timeout_ms";
        let election_timeout = millis(key, self.election_timeout_ms, 30..=10_000)?;
        let election_timeout = election_timeout.unwrap_or(usual.election_timeout);
        if election_timeout < 3 * heartbeat {
            let why = format!("must be at least three heartbeats, which is {:?}", 3 * heartbeat);
            return Err(Error::Value { key, why });
        }
        Ok(Timers { heartbeat, election_timeout })
    }
}

fn millis(
    key: &'static str,
    found: Option<u64>,
    allowed: RangeInclusive<u64>,
) -> Result<Option<Duration>, Error> {
    if let Some(found) = found.filter(|found| !allowed.contains(found)) {
        let why = format!("must be {} to {}; found {found}", allowed.start(), allowed.end());
        return Err(Error::Value { key, why });
    }
    Ok(found.map(Duration::from_millis))
}

/// Whether it is a host and a port.
pub fn is_address(text: &str) -> bool {
    let (host, port) = text.rsplit_once(':').unwrap_or_default();
    !host.is_empty() && port.parse().is_ok_and(|port: u16| port > 0)
}

fn voters(named: BTreeMap<String, String>) -> Result<BTreeMap<u64, String>, Error> {
    if named.is_empty() || named.len() > VOTERS_MAX {
        return Err(Error::Voters { found: named.len() });
    }
    let mut voters: BTreeMap<u64, String> = BTreeMap::new();
    for (id, address) in named {
        let node = id.parse().ok().filter(|node| *node > 0);
        let node = node.ok_or(Error::Node { found: id })?;
        if !is_address(&address) {
            return Err(Error::Address { node, address });
        }
        if let Some((one, _)) = voters.iter().find(|(_, other)| **other == address) {
            return Err(Error::SameAddress { one: *one, other: node, address });
        }
        if voters.insert(node, address).is_some() {
            // For example `1` and `01`.
            return Err(Error::Node { found: format!("{node} twice") });
        }
    }
    Ok(voters)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = r#"
        id = "0123456789abcdef0123456789abcdef"
        node = 2
        keys = "keys"
        [voters]
        1 = "127.0.0.1:7401"
        2 = "127.0.0.1:7402"
        3 = "127.0.0.1:7403"
    "#;

    fn checked(text: &str) -> Result<Cluster, Error> {
        toml::from_str::<File>(text).unwrap().check(Path::new("/etc/holdfast"))
    }

    #[test]
    fn a_cluster_of_three_is_valid_and_its_paths_are_relative_to_the_file() {
        let cluster = checked(GOOD).unwrap();
        assert_eq!((cluster.node, cluster.voters.len()), (2, 3));
        assert_eq!(cluster.id, 0x0123_4567_89ab_cdef_0123_4567_89ab_cdef);
        assert_eq!(cluster.listen, LISTEN_DEFAULT);
        assert_eq!(cluster.keys, Some("/etc/holdfast/keys".into()));
    }

    #[test]
    fn impossible_cluster_settings_are_refused_with_a_reason() {
        for (old, new, says) in [
            ("0123456789abcdef0123456789abcdef", "beef", "32 hexadecimal digits"),
            ("0123456789abcdef0123456789abcdef", "0".repeat(32).as_str(), "not all zero"),
            ("node = 2", "node = 0", "from 1; found 0"),
            ("3 = \"", "03 = \"127.0.0.1:1\"\n3 = \"", "3 twice"),
            ("3 = \"", "three = \"", "found three"),
            ("127.0.0.1:7403", "127.0.0.1", "must be host:port"),
            ("127.0.0.1:7403", "127.0.0.1:7401", "nodes 1 and 3 the same address"),
            ("keys = \"keys\"", "", "cluster.keys is missing"),
            ("node = 2", "node = 2\nlisten = \"0.0.0.0:7400\"", "add [cluster.tls]"),
            ("node = 2", "", "cluster.node is missing"),
            ("node = 2", "node = 2\nheartbeat_ms = 0", "must be 10 to 500; found 0"),
            ("node = 2", "node = 2\nelection_timeout_ms = 250", "at least three heartbeats"),
        ] {
            let error = checked(&GOOD.replacen(old, new, 1)).unwrap_err().to_string();
            assert!(error.contains(says), "{new}: {error}");
        }
    }

    #[test]
    fn a_duplicate_node_is_an_error_in_the_file() {
        let twice = GOOD.replacen("3 = \"", "2 = \"127.0.0.1:1\"\n3 = \"", 1);
        let error = toml::from_str::<File>(&twice).unwrap_err().to_string();
        assert!(error.contains("duplicate key"), "{error}");
    }
}
