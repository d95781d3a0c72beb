//! What autopilot needs from the server: this node's address, a place for its id, and whether a
//! backup forbids an empty start.

use std::io;
use std::net::{SocketAddr, ToSocketAddrs, UdpSocket};
use std::path::PathBuf;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use holdfast_objects::Place;
use holdfast_replication::{Autopilot, Host};
use holdfast_snapshot::backup::MANIFESTS;

use super::Error;
use crate::config::Config;
use crate::data_dir::{self, DataDir};

pub(super) fn options(
    config: &Config,
    data_dir: &DataDir,
    backup: Option<Place>,
) -> Result<Option<Autopilot>, Error> {
    let Some(cluster) = &config.cluster else { return Ok(None) };
    let Some(settings) = &cluster.autopilot else { return Ok(None) };
    let address = match &settings.address {
        Some(address) => address.clone(),
        None => address_towards(&settings.seeds, cluster.listen).map_err(Error::Address)?,
    };
    Ok(Some(Autopilot {
        address,
        seeds: settings.seeds.clone(),
        votes: settings.votes,
        stable_after: settings.stable_after,
        remove_after: settings.remove_after,
        host: Arc::new(Machine { data_dir: data_dir.root().to_owned(), backup }),
    }))
}

/// The listener's port at the IP address from which this machine reaches a seed.
fn address_towards<'a>(
    seeds: impl IntoIterator<Item = &'a String>,
    listen: SocketAddr,
) -> io::Result<String> {
    // Connecting a UDP socket only chooses the route: it sends nothing.
    let socket = UdpSocket::bind((listen.ip(), 0))?;
    let mut seeds = seeds.into_iter().filter_map(|seed| seed.to_socket_addrs().ok()).flatten();
    if !seeds.any(|seed| socket.connect(seed).is_ok()) {
        return Err(io::Error::other("no seed has an IP address with a route"));
    }
    Ok(SocketAddr::new(socket.local_addr()?.ip().to_canonical(), listen.port()).to_string())
}

struct Machine {
    data_dir: PathBuf,
    backup: Option<Place>,
}

impl Host for Machine {
    fn store_id(&self, node: u64) -> io::Result<()> {
        data_dir::store_node_id(&self.data_dir, node).map_err(io::Error::other)
    }

    fn objection_to_founding(&self) -> BoxFuture<'_, Option<String>> {
        Box::pin(async {
            match self.backup.as_ref()?.list(MANIFESTS, None).await {
                Ok(snapshots) if snapshots.is_empty() => None,
                Ok(_) => Some(
                    "every seed is empty, but backup.to has a backup, so no empty cluster is founded. \
                     Restore it on the first seed with `holdfast admin backup restore`, and the other \
                     nodes join that one: docs/backup.md has the steps. To start with nothing instead, \
                     give backup.to another place"
                        .into(),
                ),
                Err(error) => Some(format!(
                    "every seed is empty, and backup.to cannot be read ({error:#}). No empty cluster \
                     is founded while there may be a backup to restore"
                )),
            }
        })
    }
}
