//! `holdfast admin certs dev` and `holdfast admin cluster new|extend`: create the files of a trial
//! cluster.
//!
//! The authority's private key is stored beside the certificates. That is acceptable for a trial
//! only; a production deployment uses certificates from its own authority.
//!
//! **Invariant:** existing files are never overwritten.

use std::fs::{DirBuilder, OpenOptions};
use std::io::Write;
use std::net::SocketAddr;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use holdfast_marketplace::random;
use holdfast_replication::{WILDCARD_NAME, node_name};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

use crate::cli::output;
use crate::config::cluster::is_address;

/// Ports of the first node; the following nodes use the next ones.
const HTTP_FIRST: u64 = 8_080;
const OPS_FIRST: u64 = 9_090;
/// The last id that still has a port.
const NODE_MAX: u64 = u16::MAX as u64 - OPS_FIRST + 1;

#[derive(Debug, clap::Subcommand)]
pub enum CertsCall {
    /// Create a trial certificate authority and node certificates, or add nodes to an existing one
    Dev {
        /// The directory of the files
        #[arg(long, value_name = "DIR")]
        dir: PathBuf,
        /// Ids of the nodes
        #[arg(
            long,
            value_name = "ID,…",
            value_delimiter = ',',
            required_unless_present = "wildcard"
        )]
        #[arg(value_parser = clap::value_parser!(u64).range(1..))]
        nodes: Vec<u64>,
        /// Create wildcard.pem and wildcard.key, which serve every node; autopilot needs them
        #[arg(long)]
        wildcard: bool,
    },
}

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// Create keys, certificates and a configuration file for each node of a new cluster
    New {
        /// The directory of the files
        #[arg(long, value_name = "DIR")]
        dir: PathBuf,
        /// Address for traffic between nodes, once for each node; their ids are 1, 2, …
        #[arg(long, value_name = "HOST:PORT,…", value_delimiter = ',', required = true)]
        #[arg(value_parser = address)]
        nodes: Vec<String>,
        /// Do nothing if the directory has the configuration of these nodes already
        #[arg(long)]
        if_missing: bool,
        /// Let the cluster give the ids: the nodes are its seeds, and share one certificate
        #[arg(long)]
        autopilot: bool,
    },
    /// Create a certificate and a configuration file for a node that joins a trial cluster
    Extend {
        /// The directory of the files
        #[arg(long, value_name = "DIR")]
        dir: PathBuf,
        /// The new node's id; it must never have been used. With autopilot, it only names its files
        #[arg(long, value_name = "ID", value_parser = clap::value_parser!(u64).range(1..=NODE_MAX))]
        node: u64,
        /// The new node's address for traffic between nodes
        #[arg(long, value_name = "HOST:PORT", value_parser = address)]
        address: String,
    },
}

fn address(text: &str) -> Result<String, &'static str> {
    is_address(text).then(|| text.to_owned()).ok_or("must be like 10.0.0.1:7400")
}

/// The files that a command has created.
#[derive(Debug, serde::Serialize)]
pub struct Created {
    authority: PathBuf,
    nodes: Vec<NodeFiles>,
}

#[derive(Debug, serde::Serialize)]
struct NodeFiles {
    /// `None`: any node.
    node: Option<u64>,
    certificate: PathBuf,
    key: PathBuf,
    config: Option<PathBuf>,
}

impl NodeFiles {
    /// The paths of a node's certificate and key in `dir`, or those of the wildcard.
    fn in_dir(dir: &Path, node: Option<u64>) -> Self {
        let path = |kind: &str| dir.join(format!("{}.{kind}", file_stem(node)));
        Self { node, certificate: path("pem"), key: path("key"), config: None }
    }
}

fn file_stem(node: Option<u64>) -> String {
    node.map_or_else(|| "wildcard".to_owned(), |node| format!("node-{node}"))
}

impl Created {
    pub fn show(&self, json: bool) -> anyhow::Result<()> {
        let line = |NodeFiles { node, certificate, key, config }: &NodeFiles| match (config, node) {
            (Some(config), _) => format!("holdfast serve --config {}", config.display()),
            (None, Some(node)) => {
                format!("node {node}: {}, {}", certificate.display(), key.display())
            }
            (None, None) => format!("every node: {}, {}", certificate.display(), key.display()),
        };
        output::show(self, json, |it| it.nodes.iter().map(line).collect::<Vec<_>>().join("\n"))
    }
}

pub fn certs(call: CertsCall) -> anyhow::Result<Created> {
    let CertsCall::Dev { dir, nodes, wildcard } = call;
    let authority = Authority::of(&dir)?;
    let holders = nodes.into_iter().map(Some).chain(wildcard.then_some(None));
    let nodes: anyhow::Result<_> = holders.map(|node| authority.certify(&dir, node)).collect();
    Ok(Created { authority: dir.join("authority.pem"), nodes: nodes? })
}

pub fn run(call: Call) -> anyhow::Result<Created> {
    match call {
        // The last node's configuration is written last.
        Call::New { dir, nodes, if_missing: true, .. }
            if dir.join(format!("node-{}.toml", nodes.len())).exists() =>
        {
            Ok(Created { authority: dir.join("certs/authority.pem"), nodes: Vec::new() })
        }
        Call::New { dir, nodes, autopilot, .. } => new(&dir, &nodes, autopilot),
        Call::Extend { dir, node, address } => add(&dir, &first_node(&dir)?, &[(node, &address)]),
    }
}

/// What all nodes of one cluster share.
struct Shared {
    id: String,
    first_members: FirstMembers,
}

enum FirstMembers {
    /// The lines of `[cluster.voters]`.
    Voters(String),
    /// The value of `cluster.seeds`, with autopilot.
    Seeds(toml::Value),
}

fn new(dir: &Path, addresses: &[String], autopilot: bool) -> anyhow::Result<Created> {
    for name in ["signing.key", "deployment.key"] {
        let mut key = [0; 32];
        random::fill(&mut key);
        let text: String = key.iter().map(|byte| format!("{byte:02x}")).collect();
        write(&dir.join("keys").join(name), &text)?;
    }
    let nodes: Vec<(u64, &str)> = (1..).zip(addresses.iter().map(String::as_str)).collect();
    let voter = |(node, address): &(u64, &str)| format!("{node} = \"{address}\"\n");
    let first_members = if autopilot {
        certs(CertsCall::Dev { dir: dir.join("certs"), nodes: Vec::new(), wildcard: true })?;
        FirstMembers::Seeds(addresses.to_vec().into())
    } else {
        FirstMembers::Voters(nodes.iter().map(voter).collect())
    };
    let shared = Shared { id: format!("{:032x}", random::bits()), first_members };
    add(dir, &shared, &nodes)
}

/// Creates the configuration of each node, given with its address, and its certificate unless the
/// wildcard serves it.
fn add(dir: &Path, shared: &Shared, nodes: &[(u64, &str)]) -> anyhow::Result<Created> {
    let certs = dir.join("certs");
    let mut created = Created { authority: certs.join("authority.pem"), nodes: Vec::new() };
    for &(node, address) in nodes {
        let files = match shared.first_members {
            FirstMembers::Voters(_) => Authority::of(&certs)?.certify(&certs, Some(node))?,
            FirstMembers::Seeds(_) => NodeFiles::in_dir(&certs, None),
        };
        let config = Some(configure(dir, shared, node, address)?);
        created.nodes.push(NodeFiles { node: Some(node), config, ..files });
    }
    Ok(created)
}

/// The cluster's settings, read from the first node's configuration file.
fn first_node(dir: &Path) -> anyhow::Result<Shared> {
    let path = dir.join("node-1.toml");
    let text = std::fs::read_to_string(&path)
        .with_context(|| format!("{} does not exist: create the cluster first", path.display()))?;
    let file: toml::Table = text.parse()?;
    let cluster = file.get("cluster").and_then(toml::Value::as_table);
    let id = cluster.and_then(|cluster| cluster.get("id")).and_then(toml::Value::as_str);
    let voters = cluster.and_then(|cluster| cluster.get("voters"));
    let seeds = cluster.and_then(|cluster| cluster.get("seeds"));
    let first_members = match voters.and_then(toml::Value::as_table) {
        Some(voters) => Some(FirstMembers::Voters(voters.to_string())),
        None => seeds.cloned().map(FirstMembers::Seeds),
    };
    let (Some(id), Some(first_members)) = (id, first_members) else {
        bail!("{} has no complete [cluster] section", path.display());
    };
    Ok(Shared { id: id.to_owned(), first_members })
}

fn configure(dir: &Path, shared: &Shared, node: u64, address: &str) -> anyhow::Result<PathBuf> {
    let path = dir.join(format!("node-{node}.toml"));
    let data = std::path::absolute(dir)?.join(format!("node-{node}"));
    let id = &shared.id;
    let (place, certificate, voters) = match &shared.first_members {
        FirstMembers::Voters(voters) => (
            format!("node = {node}"),
            file_stem(Some(node)),
            format!("\n[cluster.voters]\n{voters}"),
        ),
        FirstMembers::Seeds(seeds) => (
            format!("autopilot = true\nseeds = {seeds}\naddress = \"{address}\""),
            file_stem(None),
            String::new(),
        ),
    };
    let http = HTTP_FIRST + node - 1;
    let ops = OPS_FIRST + node - 1;
    // A host name, such as a container's, may stand for another address at every start.
    let listen = match (address.parse::<SocketAddr>(), address.rsplit_once(':')) {
        (Err(_), Some(("localhost", port))) => format!("127.0.0.1:{port}"),
        (Err(_), Some((_, port))) => format!("0.0.0.0:{port}"),
        _ => address.to_owned(),
    };
    let text = format!(
        r#"data_dir = {data:?}
http = "127.0.0.1:{http}"
ops = "127.0.0.1:{ops}"

[cluster]
id = "{id}"
{place}
listen = "{listen}"
keys = "keys"

[cluster.tls]
authority = "certs/authority.pem"
certificate = "certs/{certificate}.pem"
key = "certs/{certificate}.key"
{voters}"#
    );
    write(&path, &text)?;
    Ok(path)
}

/// A trial certificate authority: certificate and private key in one directory.
struct Authority(Issuer<'static, KeyPair>);

impl Authority {
    /// Loads the authority in `dir`, or creates it.
    fn of(dir: &Path) -> anyhow::Result<Self> {
        let certificate = dir.join("authority.pem");
        let secret = dir.join("authority.key");
        let mut params = CertificateParams::new(Vec::new())?;
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.distinguished_name.push(DnType::CommonName, "Holdfast development authority");
        let key = if secret.exists() {
            KeyPair::from_pem(&std::fs::read_to_string(&secret)?)?
        } else {
            let key = KeyPair::generate()?;
            write(&secret, &key.serialize_pem())?;
            write(&certificate, &params.self_signed(&key)?.pem())?;
            key
        };
        Ok(Self(Issuer::new(params, key)))
    }

    /// Creates the certificate of a node, or the wildcard.
    fn certify(&self, dir: &Path, node: Option<u64>) -> anyhow::Result<NodeFiles> {
        let name = node.map_or_else(|| WILDCARD_NAME.to_owned(), node_name);
        let key = KeyPair::generate()?;
        let mut params = CertificateParams::new(vec![name.clone()])?;
        params.distinguished_name.push(DnType::CommonName, name);
        let files = NodeFiles::in_dir(dir, node);
        write(&files.key, &key.serialize_pem())?;
        write(&files.certificate, &params.signed_by(&key, &self.0)?.pem())?;
        Ok(files)
    }
}

/// Creates a file that only its owner can read.
fn write(path: &Path, text: &str) -> anyhow::Result<()> {
    if let Some(parent) = path.parent() {
        DirBuilder::new().recursive(true).mode(0o700).create(parent)?;
    }
    let made = OpenOptions::new().create_new(true).write(true).mode(0o600).open(path);
    let mut file = made.with_context(|| format!("cannot create {}", path.display()))?;
    file.write_all(text.as_bytes())?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Config, Flags};

    #[test]
    fn the_files_of_a_new_cluster_and_of_a_joining_node_are_valid() {
        let dir = tempfile::tempdir().unwrap();
        let nodes = ["127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403"].map(str::to_owned);
        new(dir.path(), &nodes, false).unwrap();
        let joins =
            Call::Extend { dir: dir.path().into(), node: 4, address: "127.0.0.1:7404".into() };
        run(joins).unwrap();
        let load = |node| {
            let file = dir.path().join(format!("node-{node}.toml"));
            Config::load(Some(&file), &Flags::default()).unwrap().cluster.unwrap()
        };
        let first = load(1);
        for node in 1..=4 {
            let cluster = load(node);
            assert_eq!((cluster.id, cluster.node), (first.id, node));
            assert_eq!(cluster.voters, first.voters);
            assert_eq!(cluster.listen.port(), 7_400 + u16::try_from(node).unwrap());
        }
        let again = new(dir.path(), &nodes, false).unwrap_err().to_string();
        assert!(again.contains("cannot create"), "{again}");
    }

    #[test]
    fn with_autopilot_the_first_nodes_are_seeds_and_all_share_the_wildcard() {
        let dir = tempfile::tempdir().unwrap();
        let addresses = ["a:7400", "b:7400", "127.0.0.1:7403"].map(str::to_owned);
        new(dir.path(), &addresses[..2], true).unwrap();
        let joins = Call::Extend { dir: dir.path().into(), node: 3, address: addresses[2].clone() };
        run(joins).unwrap();
        for (node, address) in (1..).zip(&addresses) {
            let file = dir.path().join(format!("node-{node}.toml"));
            let cluster = Config::load(Some(&file), &Flags::default()).unwrap().cluster.unwrap();
            cluster.tls.unwrap().check(cluster.node).unwrap();
            let autopilot = cluster.autopilot.unwrap();
            assert_eq!(autopilot.address.as_ref(), Some(address));
            assert!(autopilot.seeds.iter().eq(&addresses[..2]));
            assert_eq!(autopilot.votes, node <= 2);
        }
    }
}
